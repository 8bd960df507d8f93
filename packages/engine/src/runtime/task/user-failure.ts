/**
 * Converts a value thrown in a stage program into the failure that the driver reports, with the user function (site),
 * partition, attempt and record.
 */

import { type ErrorCode, VolleyError } from "../../lib/errors.js";
import { describeRecord } from "../../lib/text/show-value.js";
import { describeThrown } from "../../lineage/describe-thrown.js";
import { describePosition, type InputPosition } from "./input-position.js";
import type { RowFailureDetails } from "./row-failure.js";
import type { TaskIo } from "./task-io.js";

/** Errors with these codes are not thrown by a user function, so they are reported unchanged. */
const PASSED_THROUGH: ReadonlySet<ErrorCode> = new Set<ErrorCode>([
  "CANCELLED",
  "CAPTURE_MODIFIED",
  "SHARED_DATA_MODIFIED",
  "FETCH_FAILED",
  "BLOCK_LOST",
  "BLOCK_CORRUPT",
  "OUT_OF_MEMORY",
  "FILE_NOT_FOUND",
  "FILE_UNREADABLE",
  "FILE_NOT_TEXT",
  "FILE_UNSUPPORTED",
  "FILE_DAMAGED",
  "INPUT_INCOMPLETE",
  "OUTPUT_FAILED",
  "PROCESS_FAILED",
  "INTERNAL",
]);

export function isTaskError(error: unknown): boolean {
  return VolleyError.is(error) && PASSED_THROUGH.has(error.code);
}

/**
 * `site` is the user function's index in the stage, or undefined outside user code. An error that already has task
 * details is returned unchanged.
 */
export function userFailure(
  error: unknown,
  io: TaskIo,
  site: number | undefined,
  record: unknown,
  ofRow: RowFailureDetails = {},
  position?: InputPosition,
): unknown {
  const locate = () =>
    record !== undefined && position && { inputFile: position.path, inputPosition: describePosition(position) };
  if (VolleyError.is(error)) {
    if (error.details.partition !== undefined || PASSED_THROUGH.has(error.code)) return error;
    return new VolleyError(error.code, error.message, {
      ...(error.cause === undefined ? {} : { cause: error.cause }),
      details: {
        ...error.details,
        ...ofRow,
        ...failureDetails(io, site, record),
        inputFile: record === undefined ? undefined : io.state.inputFile,
        ...locate(),
      },
    });
  }
  if (site === undefined) {
    return new VolleyError("INTERNAL", `a stage program failed outside of user code: ${describeThrown(error)}`, {
      cause: error,
      details: failureDetails(io, site, record),
    });
  }
  return new VolleyError("USER_FUNCTION_FAILED", describeThrown(error), {
    cause: error,
    details: {
      ...failureDetails(io, site, record),
      ...ofRow,
      inputFile: io.state.inputFile,
      ...locate(),
    },
  });
}

function failureDetails(io: TaskIo, site: number | undefined, record: unknown) {
  return {
    site,
    stageId: io.stageId,
    partition: io.partition,
    attempt: io.attempt,
    executorId: io.executorId,
    record: record === undefined ? undefined : describeRecord(record),
  };
}
