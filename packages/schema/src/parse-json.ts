import { warnOnce } from "volley/internal";

const INTEGER = /^-?\d+$/;
/** An integer beyond 2^53, or a number beyond the doubles, has one of these. */
const MANY_DIGITS = /\d{16}|e\+?\d{3}/i;
/** Deeper values are not visited, and their text is searched instead. */
const DEPTH_MAX = 100;

/**
 * Like `JSON.parse`, but returns an integer beyond 2^53 as a bigint instead of rounding it.
 *
 * @throws SyntaxError if the text is not JSON
 * @example parseJson('{"id":1500000000000000121}') // { id: 1500000000000000121n }
 */
export function parseJson(text: string): unknown {
  const rounded: unknown = JSON.parse(text);
  return mayBeRounded(rounded, 0) && MANY_DIGITS.test(text) ? JSON.parse(text, reviveInteger) : rounded;
}

function reviveInteger(_name: string, value: unknown, { source = "" }: { source?: string } = {}): unknown {
  if (typeof value !== "number" || Math.abs(value) <= Number.MAX_SAFE_INTEGER) return value;
  if (INTEGER.test(source)) return BigInt(source);
  if (!Number.isFinite(value))
    warnOnce("PRECISION_LOST", "JSON input has a number that is too large for a double, so it was read as Infinity");
  return value;
}

/** Most documents have no number beyond 2^53, and are parsed only once. A reviver makes parsing several times as slow. */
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
