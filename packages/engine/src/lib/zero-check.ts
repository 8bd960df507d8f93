/** Detects a fold whose answer depends on the partitions, because its function or its zero cannot merge partial results. */

// biome-ignore lint/correctness/noNodejsModules: it is a pure comparison that knows all built-in values
import { isDeepStrictEqual } from "node:util";

/** Partial results can be large, and a wrong function shows in nearly any of them. */
export const CHECKED_RESULTS_MAX = 8;

/** Whether merging a partial result into the zero has returned the same value. */
export function isUnchanged(result: unknown, merged: unknown): boolean {
  return merged === result || isDeepStrictEqual(merged, result);
}
