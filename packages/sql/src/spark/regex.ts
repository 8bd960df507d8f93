/** Converts the regular expressions of Java, which Spark runs, to those of RE2, which DuckDB runs. */

import { VolleyError } from "volley";

/** Unlike RE2's, Java's `\s` includes the vertical tab, and its dot excludes every line terminator. */
const SPACES = String.raw`\t-\r `;
const DOT = String.raw`[^\n\r\x{85}\x{2028}\x{2029}]`;
const END = String.raw`(?:(?:\r\n|[\n\r\x{85}\x{2028}\x{2029}])?$)`;
const TOKEN = /\\Q[\s\S]*?(?:\\E|$)|\\u[\da-fA-F]{4}|\\[\s\S]|\(\?<?[=!]|\[\^?\]?|&&|[\s\S]/g;

/**
 * Java's `$` also matches before a final line terminator. RE2 can only consume that, which changes the matched text, so it
 * is done only with `isTest`, for a pattern of which it only matters whether it matches.
 *
 * @throws INVALID_ARGUMENT for a construct that RE2 lacks, or would read in another way
 */
export function toRe2(regex: string, isTest = false): string {
  const endsText = isTest && !/\(\?[a-z]*m/.test(regex);
  const matchesAll = /\(\?[a-z]*s/.test(regex);
  let isInClass = false;
  return regex.replace(TOKEN, (token) => {
    const isMissing = isInClass ? /^(\[|&&)/.test(token) : token.startsWith("(?");
    if (isMissing || /^\\[1-9kv]$/.test(token))
      throw new VolleyError(
        "INVALID_ARGUMENT",
        `the regular expression ${regex} cannot have ${token} there: RE2 has no lookarounds, backreferences or nested ` +
          "classes. Escape it if it is plain text, or use a JavaScript RegExp in a udf",
      );
    if (token.startsWith("[")) isInClass = true;
    if (token === "]") isInClass = false;
    if (token === "\\s") return isInClass ? SPACES : `[${SPACES}]`;
    if (token === "\\S" && !isInClass) return `[^${SPACES}]`;
    if (token === "$" && !isInClass && endsText) return END;
    if (token === "." && !isInClass && !matchesAll) return DOT;
    return token.replace(/^\\u(.{4})$/, "\\x{$1}");
  });
}

/** Returns the only text that a regular expression matches, or "" if it has operators. */
export function plainText(regex: string): string {
  return /^(?:[^\\^$.|?*+()[\]{}]|\\[^\w])*$/.test(regex) ? regex.replace(/\\([\s\S])/g, "$1") : "";
}

/** Returns a regular expression as text, with the flags of a RegExp in front. */
export function regexText(regex: unknown): unknown {
  if (!(regex instanceof RegExp)) return regex;
  const flags = regex.flags.replace(/[gu]/g, "");
  if (/[^ims]/.test(flags))
    throw new VolleyError(
      "INVALID_ARGUMENT",
      `the regular expression ${regex} may only have the flags g, i, m, s and u`,
    );
  return flags === "" ? regex.source : `(?${flags})${regex.source}`;
}

/** Returns the SQL that converts a replacement. Java writes a group as `$1` and escapes with a backslash; RE2 writes `\1`. */
export function re2Replacement(text: string): string {
  const parts = String.raw`regexp_extract_all(${text}, '(?s)\\.|\$[\d{]|.')`;
  // RE2 rejects the result for a named group, "${name}".
  return String.raw`array_to_string(list_transform(${parts}, lambda part: CASE WHEN part LIKE '$_' THEN '\' || part[2]
    WHEN part IN ('\', '\\') THEN '\\' ELSE part[-1] END), '')`;
}
