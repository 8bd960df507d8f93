import { VolleyError } from "volley";
import { showValue } from "volley/extend";

type Name = "sep" | "quote" | "escape" | "nullValue";

/**
 * Checks the options that structure a CSV file, and fills in their defaults. Only DuckDB's reader supports a separator
 * of several bytes.
 *
 * @throws INVALID_ARGUMENT
 * @internal
 */
export function csvCharacters(
  options: { readonly [name in Name]?: unknown },
  method: string,
  maxSepBytes = 1,
): Record<Name, string> {
  const get = (name: Name, fallback: string, isValid: (value: string) => boolean, expected: string) => {
    const value = options[name] === undefined ? fallback : options[name];
    if (typeof value === "string" && !/[\r\n]/.test(value) && isValid(value)) return value;
    throw new VolleyError("INVALID_ARGUMENT", `${method}: ${name} must be ${expected}, not ${showValue(value)}`);
  };
  const isShort = (value: string) => Buffer.byteLength(value) <= 1;
  const quote = get("quote", '"', isShort, 'one ASCII character, or "" for no quoting');
  const hasQuote = (value: string) => quote !== "" && value.includes(quote);
  const isSep = (value: string) => value !== "" && Buffer.byteLength(value) <= maxSepBytes && !hasQuote(value);
  const sepSize = maxSepBytes === 1 ? "one ASCII character" : `1 to ${maxSepBytes} bytes`;
  const sep = get("sep", ",", isSep, `${sepSize} other than the quote or a line break`);
  const isNullValue = (value: string) => !value.includes(sep) && !hasQuote(value);
  const isEscape = (value: string) => isShort(value) && value !== sep;
  return {
    sep,
    quote,
    nullValue: get("nullValue", "", isNullValue, "a string without separators, quotes and line breaks"),
    escape: get("escape", quote, isEscape, "one ASCII character other than the separator"),
  };
}
