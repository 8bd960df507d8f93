import { warnOnce } from "volley/internal";
import { isRecord } from "./values.js";

/** A string or a number. Matching strings keeps the digits in them from being taken for numbers. */
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const LONG_INTEGER = /^-?\d{16,}$/;
/** Deeper values are not visited, and their text is searched instead. */
const DEPTH_MAX = 100;
const BIGINT_MARKER = "\u0000bigint";

/**
 * Like `JSON.parse`, but returns an integer beyond 2^53 as a bigint instead of rounding it.
 *
 * @throws SyntaxError if the text is not JSON
 * @example parseJson('{"id":1500000000000000121}') // { id: 1500000000000000121n }
 */
export function parseJson(text: string): unknown {
  const rounded: unknown = JSON.parse(text);
  if (!mayBeRounded(rounded, 0)) return rounded;
  // A reviver cannot see the digits of a number before Node 21.
  const marked = text.replace(STRING_OR_NUMBER, (token) => {
    const number = Number(token);
    if (LONG_INTEGER.test(token) && !Number.isSafeInteger(number)) return JSON.stringify({ [BIGINT_MARKER]: token });
    if (Math.abs(number) === Number.POSITIVE_INFINITY)
      warnOnce("PRECISION_LOST", "JSON input has a number that is too large for a double, so it was read as Infinity");
    return token;
  });
  if (marked === text) return rounded;
  return JSON.parse(marked, (_, value: unknown) =>
    isRecord(value) && BIGINT_MARKER in value ? BigInt(value[BIGINT_MARKER] as string) : value,
  );
}

/** Most documents have no number beyond 2^53, and are parsed only once. Visiting values is quicker than searching the text. */
function mayBeRounded(value: unknown, depth: number): boolean {
  if (typeof value === "number") return Math.abs(value) > Number.MAX_SAFE_INTEGER;
  if (typeof value !== "object" || value === null) return false;
  if (depth > DEPTH_MAX) return true;
  if (Array.isArray(value)) return value.some((item) => mayBeRounded(item, depth + 1));
  for (const name in value) {
    const field = (value as Record<string, unknown>)[name];
    if (typeof field !== "string" && mayBeRounded(field, depth + 1)) return true;
  }
  return false;
}
