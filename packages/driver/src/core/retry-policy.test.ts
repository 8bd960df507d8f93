import { ERRORS, type ErrorCode, type Failure } from "@volley/engine/lib/errors.js";
import { describe, expect, it } from "vitest";
import { LOSS_REASONS, type LossReason, type TaskDescription } from "./events.js";
import { classifyFailure, exhausted, isCharged, lossFailure, withTaskDetails } from "./retry-policy.js";

const ORDER: TaskDescription = { taskId: 5, jobId: 1, stageId: 2, partition: 3, attempt: 1, speculative: false };

function failure(code: ErrorCode, more: Partial<Failure> = {}): Failure {
  return { code, message: "boom", details: {}, ...more };
}

describe("judge", () => {
  it.each(Object.keys(ERRORS) as (keyof typeof ERRORS)[])("follows the table for %s", (code) => {
    const expected = code === "CANCELLED" || ERRORS[code].retry ? "retry" : "failJob";
    const dependsOnHost = /^(FILE_NOT_FOUND|PACKAGE_UNAVAILABLE|DRIVER_UNREACHABLE|TLS_REFUSED|UNAUTHORIZED)$/.test(
      code,
    );
    expect(classifyFailure(failure(code))).toBe(dependsOnHost ? "retryElsewhere" : expected);
  });

  it("treats a failure that names a map output as a fetch failure, regardless of its code", () => {
    const fetch = { shuffleId: 0, mapPartition: 1, executorId: "a" };
    expect(classifyFailure(failure("FETCH_FAILED", { fetch }))).toBe("fetchFailed");
    expect(classifyFailure(failure("BLOCK_CORRUPT", { fetch }))).toBe("fetchFailed");
    expect(classifyFailure(failure("FETCH_FAILED"))).toBe("retry");
  });
});

it.each(Object.keys(LOSS_REASONS) as LossReason[])(
  "counts the loss reason %s as a task failure according to the table, and only for tasks that started",
  (reason) => {
    expect(isCharged(reason, true)).toBe(LOSS_REASONS[reason].charged);
    expect(isCharged(reason, false)).toBe(false);
  },
);

it("adds task details to a failure and keeps those that the executor reported", () => {
  const annotated = withTaskDetails(
    failure("USER_FUNCTION_FAILED", { details: { operator: "map", partition: undefined, attempt: 7 } }),
    ORDER,
    { executorId: "a", host: "one" },
  );
  expect(annotated.details).toEqual({
    stageId: 2,
    partition: 3,
    attempt: 7,
    executorId: "a",
    host: "one",
    operator: "map",
  });
});

it("reports how often a partition failed because its executor was lost", () => {
  const lost = lossFailure(ORDER, { executorId: "a", host: "one" }, "exited", "signal 9");
  expect(exhausted(lost, 4).message).toBe(
    "partition 3 of stage 2 failed 4 times; the last time executor a was lost (its process exited on its own (user code, out of memory, a signal)): signal 9",
  );
  const user = failure("USER_FUNCTION_FAILED");
  expect(exhausted(user, 4)).toBe(user);
});
