import { isRecord } from "./values.js";

/** A string or a number. Matching strings keeps the digits in them from being taken for numbers. */
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const LONG_INTEGER = /^-?\d{16,}$/;
/** Most documents have no value that begins with 16 digits, and are parsed only once. */
const MAY_HAVE_LONG_INTEGER = /(?:^|[:,[])\s*-?\d{16}/;
const BIGINT_MARKER = "\u0000bigint";

/**
 * Like `JSON.parse`, but returns an integer beyond 2^53 as a bigint instead of rounding it.
 *
 * @throws SyntaxError if the text is not JSON
 * @example parseJson('{"id":1500000000000000121}') // { id: 1500000000000000121n }
 */
export function parseJson(text: string): unknown {
  const rounded: unknown = JSON.parse(text);
  if (!MAY_HAVE_LONG_INTEGER.test(text)) return rounded;
  // A reviver cannot see the digits of a number before Node 21.
  const marked = text.replace(STRING_OR_NUMBER, (token) =>
    LONG_INTEGER.test(token) && !Number.isSafeInteger(Number(token))
      ? JSON.stringify({ [BIGINT_MARKER]: token })
      : token,
  );
  if (marked === text) return rounded;
  return JSON.parse(marked, (_, value: unknown) =>
    isRecord(value) && BIGINT_MARKER in value ? BigInt(value[BIGINT_MARKER] as string) : value,
  );
}
