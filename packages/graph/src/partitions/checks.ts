/** Validation of arguments on the driver, and of ids in tasks. Every error names the offending value. */

import { types } from "node:util";
import { VolleyError } from "volley";
import { checkOptions } from "volley/extend";
import { showValue } from "volley/internal";
import type { VertexId } from "./types.js";

export function requireArgument(isValid: boolean, name: string, expected: string, value: unknown): void {
  if (!isValid) throw new VolleyError("INVALID_ARGUMENT", `${name} must be ${expected}, not ${showValue(value)}`);
}

export function requireOption(isValid: boolean, name: string, expected: string, value: unknown): void {
  if (!isValid)
    throw new VolleyError("INVALID_ARGUMENT", `the option ${name} must be ${expected}, not ${showValue(value)}`);
}

/** Requires a synchronous function. Messages that an asynchronous function sent after an `await` would be lost without an error. */
export function requireSynchronous(f: unknown, name: string): void {
  requireArgument(typeof f === "function", name, "a function", f);
  if (types.isAsyncFunction(f)) throw new VolleyError("PROMISE_IN_SYNC_FUNCTION", `${name} must be synchronous`);
}

export function requireKnownOptions(options: object, method: string, known: readonly string[]): void {
  checkOptions(options, method, known);
}

export function isVertexId(value: unknown): value is VertexId {
  return typeof value === "string" || typeof value === "bigint" || Number.isSafeInteger(value);
}

/** Requires a valid id that has the same type as `sample`, which is another id of the graph if one is known. */
export function requireId(id: unknown, sample: VertexId | undefined): void {
  if (!isVertexId(id))
    throw new VolleyError(
      "INVALID_DATA",
      `a vertex id must be a safe integer, a bigint or a string, not ${showValue(id)}`,
    );
  if (sample !== undefined && typeof id !== typeof sample) {
    const found = `${showValue(sample)} and ${showValue(id)}`;
    throw new VolleyError(
      "INVALID_DATA",
      `vertex ids must be all numbers, all bigints or all strings, but there are ${found}`,
    );
  }
}
