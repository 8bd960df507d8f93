/** Detects a fold whose answer depends on the partitions, because its function or its zero cannot merge partial results. */

import { isReference } from "./values/plain-object.js";
import { rowsEqual } from "./values/rows-equal.js";

/** Partial results can be large, and a wrong function shows in nearly any of them. */
export const CHECKED_RESULTS_MAX = 8;

/** A right function may round, as one does that merges means by their weights. */
const RELATIVE_ERROR_MAX = 1e-9;
/** Below this depth, which a cycle reaches, values must be equal exactly. */
const DEPTH_MAX = 6;

/** Whether merging a partial result into the zero has returned the same value, apart from rounding. */
export function isUnchanged(result: unknown, merged: unknown, depth = 0): boolean {
  if (merged === result || rowsEqual(merged, result)) return true;
  if (typeof result === "number" && typeof merged === "number")
    return Math.abs(merged - result) <= RELATIVE_ERROR_MAX * Math.min(Math.abs(merged), Math.abs(result));
  if (!isReference(result) || !isReference(merged) || depth === DEPTH_MAX) return false;
  if (Object.getPrototypeOf(result) !== Object.getPrototypeOf(merged)) return false;
  const before = entriesOf(result);
  const after = entriesOf(merged);
  if (before.size === 0 || before.size !== after.size) return false;
  return [...before].every(([key, value]) => after.has(key) && isUnchanged(value, after.get(key), depth + 1));
}

function entriesOf(object: object): ReadonlyMap<unknown, unknown> {
  return object instanceof Map ? object : new Map(Object.entries(object));
}
