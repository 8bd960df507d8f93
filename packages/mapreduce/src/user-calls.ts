/** Checks on the results of the user's functions. */

import { VolleyError } from "volley";
import { copyRow, showValue } from "volley/internal";
import type { Pair, Pairs } from "./options.js";

export function requirePairs(result: Pairs<unknown, unknown>, producer: string): Pairs<unknown, unknown> {
  if (typeof result === "object" && result !== null && Symbol.iterator in result) return result;
  if (typeof result === "object" && result !== null && ("then" in result || Symbol.asyncIterator in result))
    throw new VolleyError("PROMISE_IN_SYNC_FUNCTION", `the ${producer} must be synchronous`);
  throw new VolleyError(
    "NOT_ITERABLE",
    `the ${producer} must return an iterable of [key, value] pairs, or [] for none, not ${showValue(result)}`,
  );
}

export function requirePair(row: Pair, producer: string): Pair {
  if (Array.isArray(row) && row.length === 2) return row;
  throw new VolleyError("NOT_A_PAIR", `the ${producer} must produce [key, value] pairs, not ${showValue(row)}`);
}

/** Hadoop serializes a pair when it is written, so a function may fill the same objects again for its next one. */
export function copyOfPair(row: Pair, producer: string): Pair {
  const [key, value] = requirePair(row, producer);
  return [copyRow(key), copyRow(value)];
}

/** `a > b ? 1 : -1` sorts correctly, but would put every pair in a group of its own. */
export function requireEqualToItself(compare: (a: unknown, b: unknown) => number, key: unknown): void {
  const order = requireOrder(compare(key, key));
  if (order === 0) return;
  throw new VolleyError(
    "INVALID_ARGUMENT",
    `a comparator must return 0 for equal keys, which form a group, but returned ${order} for ${showValue(key)} and itself. Write it as (a, b) => (a < b ? -1 : a > b ? 1 : 0)`,
  );
}

/** A comparator that returned booleans or NaN would otherwise put every pair in a group of its own. */
export function requireOrder(result: number): number {
  if (typeof result === "number" && !Number.isNaN(result)) return result;
  throw new VolleyError(
    "INVALID_ARGUMENT",
    `a comparator must return a number, 0 for equal keys, not ${showValue(result)}`,
  );
}
