/** Checks on the results of the user's functions. */

import { VolleyError } from "volley";
import { showValue } from "volley/internal";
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

/** A comparator that returned booleans would otherwise put every pair in a group of its own. */
export function requireOrder(result: number): number {
  if (typeof result === "number") return result;
  throw new VolleyError(
    "INVALID_ARGUMENT",
    `a comparator must return a number, 0 for equal keys, not ${showValue(result)}`,
  );
}
