/** Numbers as spreadsheets and banks write them: with groups of digits, a decimal comma, a currency or brackets. */

import type { NumberFormat } from "../base/csv-findings.js";

/** The patterns mean the same in JavaScript and in DuckDB's RE2. @internal */
export interface NumberPatterns {
  /** Matches a whole value. */
  readonly value: string;
  /** Matches a value that is below zero. */
  readonly negative: string;
  /** Matches all that is not part of the digits, the decimal mark or the exponent. */
  readonly decoration: string;
}

export const CURRENCY = /[A-Z]{0,2}\p{Sc}|EUR|USD|GBP|CHF/u;
const SPACES = " \u00a0\u202f";

/** @internal */
export function numberPatterns({ decimal, currency }: NumberFormat): NumberPatterns {
  const group = `[${decimal === "." ? "," : "."}'’${SPACES}]`;
  // In India, the groups before the last have two digits.
  const indian = decimal === "." ? String.raw`|[1-9]\d?(?:,\d\d)+,\d{3}` : "";
  const whole = String.raw`(?:\d+|[1-9]\d{0,2}(?:${group}\d{3})+${indian})`;
  const digits = String.raw`(?:${whole}(?:[${decimal}]\d+)?|[${decimal}]\d+)(?:[eE][+-]?\d+)?`;
  const symbol = currency === null ? CURRENCY.source : currency.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
  const before = symbol === "" ? "" : `(?:(?:${symbol})[${SPACES}]*)?`;
  const after = symbol === "" ? "" : `(?:[${SPACES}]?(?:${symbol}))?`;
  const forms = [
    `[-−+]?${before}${digits}${after}`,
    `${before}[-−]${digits}`,
    String.raw`\(${before}${digits}${after}\)`,
    String.raw`${before}\(${digits}\)`,
    `${digits}-${after}`,
  ];
  return {
    value: `^ *(?:${forms.join("|")}) *$`,
    negative: "^\\D*[-\u2212(]|-\\D*$",
    decoration: String.raw`^[^\d${decimal}]+|\D+$|${group}`,
  };
}

/** Returns a function that gives the plain text of a number in a format, or undefined for other text. @internal */
export function numberParser(format: NumberFormat): (text: string) => string | undefined {
  const patterns = numberPatterns(format);
  const value = new RegExp(patterns.value, "u");
  const negative = new RegExp(patterns.negative, "u");
  const decoration = new RegExp(patterns.decoration, "gu");
  return (text) =>
    value.test(text) ? (negative.test(text) ? "-" : "") + text.replace(decoration, "").replace(",", ".") : undefined;
}
