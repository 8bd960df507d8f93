/** The options of reading and saving Delta tables. */

import { type DeltaLogOptions, type PartitionSelection, VolleyError } from "volley";
import { checkOptions, isRecord, type OptionRules, ticksOfTime } from "volley/extend";

const isLocation = (value: unknown) => value instanceof URL || (typeof value === "string" && value !== "");

const isPartitionValue = (value: unknown) =>
  value === null || value instanceof Date || ["string", "number", "bigint", "boolean"].includes(typeof value);

function isSelection(value: unknown): value is PartitionSelection {
  if (!isRecord(value)) return false;
  return Object.values(value).flat().every(isPartitionValue);
}

const SELECTION = 'an object with the values of partition columns, such as { day: "2026-01-05" }';
const SAVE_MODES: readonly unknown[] = ["errorIfExists", "overwrite", "overwritePartitions", "append", "ignore"];

/** The options of all saves to a Delta table. Their callers check those without a rule. */
export const DELTA_SAVE_OPTIONS = {
  mode: [(value) => SAVE_MODES.includes(value), `one of ${SAVE_MODES.map((mode) => `"${mode}"`).join(", ")}`],
  partitionBy: undefined,
  // Without a column, it would select the whole table.
  replaceWhere: [(value) => isSelection(value) && Object.keys(value).length > 0, SELECTION],
  mergeSchema: [(value) => typeof value === "boolean", "true or false"],
  signal: [(value) => value instanceof AbortSignal, "an AbortSignal"],
} satisfies OptionRules;

export const DELTA_LOG_OPTIONS = {
  partitions: [isSelection, SELECTION],
  version: [(value) => Number.isSafeInteger(value) && (value as number) >= 0, "an integer of at least 0"],
  timestamp: [(value) => ticksOfTime(value, 1n) !== undefined, "a Date or text in ISO 8601"],
  allowedRoots: [(value) => Array.isArray(value) && value.every(isLocation), "an array of paths or URLs"],
} satisfies OptionRules;

/** Throws INVALID_ARGUMENT unless the options are valid. */
export function checkDeltaLogOptions(options: DeltaLogOptions, method: string): void {
  checkOptions(options, method, DELTA_LOG_OPTIONS);
  if (options.version !== undefined && options.timestamp !== undefined)
    throw new VolleyError("INVALID_ARGUMENT", `${method} takes either version or timestamp, not both`);
}

/** What a reader needs of a table's log. */
export interface DeltaSnapshotOptions extends DeltaLogOptions {
  /** Whether to read the statistics of the data files. */
  readonly withStatistics?: boolean | undefined;
}
