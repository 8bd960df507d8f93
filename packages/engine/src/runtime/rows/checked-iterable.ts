import { VolleyError } from "../../lib/errors.js";

/** Returns the result of a user's function, or throws NOT_ITERABLE if it cannot be iterated. */
export function checkedIterable(value: unknown): Iterable<unknown> {
  if (
    value !== null &&
    value !== undefined &&
    typeof (value as { [Symbol.iterator]?: unknown })[Symbol.iterator] === "function"
  ) {
    return value as Iterable<unknown>;
  }
  throw new VolleyError(
    "NOT_ITERABLE",
    `the function must return an iterable (an array, a Set, a generator, ...), but returned ${describeKind(value)}. Return [value] for one row, and [] for none`,
  );
}

/** Describes an unexpected value for an error message. */
export function describeKind(value: unknown): string {
  if (value === null || value === undefined) return String(value);
  if (Array.isArray(value)) return `an array of ${value.length}`;
  if (typeof value === "object")
    return `an object of class ${value.constructor?.name || Reflect.get(value, Symbol.toStringTag) || "null"}`;
  if (typeof value === "string")
    return `the string ${JSON.stringify(value.length > 40 ? `${value.slice(0, 40)}…` : value)}`;
  return `the ${typeof value} ${String(value)}`;
}
