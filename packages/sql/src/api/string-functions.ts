/** Spark's functions of text. Positions and lengths count code points. */

import { regexText } from "../spark/regex.js";
import {
  type Column,
  type Missing,
  type NullIn,
  type Operand,
  type Result,
  sparkFunction,
  type Textual,
  type TypeOf,
} from "./column.js";

/** A value that can be joined as text. */
export type Scalar = string | number | bigint | boolean | Date;

/**
 * Converts to lower case.
 *
 * @example lower(c.email)
 */
export function lower<T extends string | Missing>(column: Column<T>): Result<string, T> {
  return sparkFunction("lower", [column]);
}

/**
 * Converts to upper case.
 *
 * @example upper(c.country)
 */
export function upper<T extends string | Missing>(column: Column<T>): Result<string, T> {
  return sparkFunction("upper", [column]);
}

/**
 * Returns the number of code points of a string, or the number of elements of a list.
 *
 * @example length(c.name)
 */
export function length<T extends string | readonly unknown[] | Missing>(column: Column<T>): Result<number, T> {
  return sparkFunction("length", [column]);
}

/**
 * Returns `size` characters, or all of them, from the position `start`. Both 0 and 1 are the first character, and a
 * negative position counts from the end.
 *
 * @example substring(c.zip, 1, 2)
 */
export function substring<T extends string | Missing>(
  column: Column<T>,
  start: Operand<number>,
  size?: Operand<number>,
): Result<string, T> {
  return sparkFunction("substring", [column, start, size]);
}

/**
 * Joins the operands as text. The result is null if one of them is; `concatWs` skips nulls.
 *
 * @example concat(c.first, " ", c.last)
 */
export function concat<Operands extends (Column<Scalar | Missing> | Scalar | null)[]>(
  ...operands: Operands
): Column<string | NullIn<TypeOf<Operands[number]>>> {
  return sparkFunction("concat", operands);
}

/**
 * Joins the operands, and the elements of those that are lists, with a separator. Nulls are skipped.
 *
 * @example concatWs(", ", c.city, c.country)
 */
export function concatWs(
  separator: string,
  ...operands: (Column<Scalar | readonly (Scalar | Missing)[] | Missing> | Scalar | null)[]
): Column<string> {
  return sparkFunction("concat_ws", [separator, ...operands]);
}

/**
 * Removes spaces from both ends. Tabs and line breaks stay.
 *
 * @example trim(c.name)
 */
export function trim<T extends string | Missing>(column: Column<T>): Result<string, T> {
  return sparkFunction("trim", [column]);
}

/**
 * Pads on the left to `size` characters, or cuts the end of a longer text.
 *
 * @example lpad(c.zip, 5, "0")
 */
export function lpad<T extends string | number | bigint | Missing>(
  column: Column<T>,
  size: Operand<number>,
  pad: Operand<string>,
): Result<string, T> {
  return sparkFunction("lpad", [column, size, pad]);
}

/**
 * Replaces each character of `from` with the one at the same position of `to`, or removes it if `to` is shorter.
 *
 * @example translate(c.price, ",$", ".")
 */
export function translate<T extends string | Missing>(column: Column<T>, from: string, to: string): Result<string, T> {
  return sparkFunction("translate", [column, from, to]);
}

/**
 * Splits at each match of a regular expression, and keeps empty parts. A RegExp may have the flags `i`, `m` and `s`; `g` and
 * `u` are ignored. RE2 runs the expression, so a lookaround or a backreference throws `INVALID_ARGUMENT`.
 *
 * @example split(c.tags, /[,;] ?/)
 */
export function split<T extends string | Missing>(column: Column<T>, regex: string | RegExp): Result<string[], T> {
  return sparkFunction("split", [column, regexText(regex)]);
}

/**
 * Replaces every match of a regular expression, which is written as for `split`. In the replacement, `$1` is the first
 * group, and a backslash escapes the next character.
 *
 * @example regexpReplace(c.name, /(\w+), (\w+)/, "$2 $1")
 */
export function regexpReplace<T extends string | Missing, O extends Textual>(
  column: Column<T>,
  regex: string | RegExp,
  replacement: O,
): Result<string, T, O> {
  return sparkFunction("regexp_replace", [column, regexText(regex), replacement]);
}

/**
 * Returns a group of the first match of a regular expression, which is written as for `split`. Group 0 is the
 * whole match. Without a match, the result is the empty string.
 *
 * @example regexpExtract(c.title, /\((\d{4})\)/, 1)
 */
export function regexpExtract<T extends string | Missing>(
  column: Column<T>,
  regex: string | RegExp,
  group: number,
): Result<string, T> {
  return sparkFunction("regexp_extract", [column, regexText(regex), group]);
}

/**
 * Puts the first letter of each word in upper case, and the others in lower case. Only a space ends a word.
 *
 * @example initcap(c.name)
 */
export function initcap<T extends string | Missing>(column: Column<T>): Result<string, T> {
  return sparkFunction("initcap", [column]);
}

/**
 * Returns the SHA-256 hash of text or bytes, as hexadecimal digits. Other lengths fail with `SQL_UNSUPPORTED`.
 *
 * @example sha2(c.email, 256)
 */
export function sha2<T extends string | Uint8Array | Missing>(column: Column<T>, bits: 256 | 0): Result<string, T> {
  return sparkFunction("sha2", [column, bits]);
}

/**
 * Returns the hexadecimal digits of an integer, of bytes, or of the UTF-8 of text.
 *
 * @example hex(c.id)
 */
export function hex<T extends string | number | bigint | Uint8Array | Missing>(column: Column<T>): Result<string, T> {
  return sparkFunction("hex", [column]);
}
