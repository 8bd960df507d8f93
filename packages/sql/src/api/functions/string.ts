/** Spark's functions of text. Positions and lengths count code points. */

import { regexText } from "../../spark/regex.js";
import type { ColumnOrName } from "../column.js";
import {
  type Column,
  type ItemOf,
  literalOf,
  type Missing,
  type NullIn,
  type Operand,
  type Result,
  sparkFunction,
  type Textual,
  type TypeOf,
  type Widen,
} from "../column.js";
import type { Row } from "../row-types.js";

const isSpace = (characters: unknown) => characters === undefined || characters === " ";

type List = Column<readonly unknown[] | Missing>;
/** A value that can be joined as text. */
export type Scalar = string | number | bigint | boolean | Date;

/**
 * Converts to lower case.
 *
 * @example lower(c.email)
 */
export function lower<T extends string | Missing>(column: ColumnOrName<T>): Result<string, T> {
  return sparkFunction("lower", [column]);
}

/**
 * Converts to upper case.
 *
 * @example upper(c.country)
 */
export function upper<T extends string | Missing>(column: ColumnOrName<T>): Result<string, T> {
  return sparkFunction("upper", [column]);
}

/**
 * Returns the number of code points of a string, or the number of elements of a list.
 *
 * @example length(c.name)
 */
export function length<T extends string | readonly unknown[] | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("length", [column]);
}

/**
 * Returns `size` characters, or all of them, from the position `start`. Both 0 and 1 are the first character, and a
 * negative position counts from the end.
 *
 * @example substring(c.zip, 1, 2)
 */
export function substring<T extends string | Missing>(
  column: ColumnOrName<T>,
  start: Operand<number> | string,
  size?: Operand<number> | string,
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
): Column<string | NullIn<TypeOf<Operands[number]>>>;
/**
 * Joins two or more lists. The result is null if one of them is.
 *
 * @example concat(c.tags, c.tags)
 */
export function concat<Lists extends [List, List, ...List[]]>(
  ...lists: Lists
): Column<ItemOf<NonNullable<TypeOf<Lists[number]>>>[] | NullIn<TypeOf<Lists[number]>>>;
export function concat(...operands: unknown[]): Column {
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
 * Removes spaces, or else any of `characters`, from both ends. Tabs and line breaks stay.
 *
 * @example trim(c.name)
 */
export function trim<T extends string | Missing>(
  column: ColumnOrName<T>,
  characters?: Operand<string>,
): Result<string, T> {
  return sparkFunction("trim", isSpace(characters) ? [column] : [characters, column]);
}

/**
 * Pads on the left to `size` characters, or cuts the end of a longer text.
 *
 * @example lpad(c.zip, 5, "0")
 */
export function lpad<T extends string | number | bigint | Missing>(
  column: ColumnOrName<T>,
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
export function translate<T extends string | Missing>(
  column: ColumnOrName<T>,
  from: string,
  to: string,
): Result<string, T> {
  return sparkFunction("translate", [column, from, to]);
}

/**
 * Splits at each match of a regular expression, and keeps empty parts. A RegExp may have the flags `i`, `m` and `s`; `g` and
 * `u` are ignored. RE2 runs the expression, so a lookaround or a backreference throws `INVALID_ARGUMENT`.
 * With a positive `limit`, there are at most that many parts, and the last one is the rest of the text.
 *
 * @example split(c.tags, /[,;] ?/)
 */
export function split<T extends string | Missing>(
  column: ColumnOrName<T>,
  regex: string | RegExp,
  limit?: Operand<number> | string,
): Result<string[], T> {
  return sparkFunction("split", [column, regexText(regex), limit]);
}

/**
 * Replaces every match of a regular expression, which is written as for `split`. In the replacement, `$1` is the first
 * group, and a backslash escapes the next character.
 *
 * @example regexpReplace(c.name, /(\w+), (\w+)/, "$2 $1")
 */
export function regexpReplace<T extends string | Missing, O extends Textual>(
  column: ColumnOrName<T>,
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
  column: ColumnOrName<T>,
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
export function initcap<T extends string | Missing>(column: ColumnOrName<T>): Result<string, T> {
  return sparkFunction("initcap", [column]);
}

/**
 * Returns the SHA-256 hash of text or bytes, as hexadecimal digits. Other lengths fail with `SQL_UNSUPPORTED`.
 *
 * @example sha2(c.email, 256)
 */
export function sha2<T extends string | Uint8Array | Missing>(
  column: ColumnOrName<T>,
  bits: 256 | 0,
): Result<string, T> {
  return sparkFunction("sha2", [column, bits]);
}

/**
 * Returns the hexadecimal digits of an integer, of bytes, or of the UTF-8 of text.
 *
 * @example hex(c.id)
 */
export function hex<T extends string | number | bigint | Uint8Array | Missing>(
  column: ColumnOrName<T>,
): Result<string, T> {
  return sparkFunction("hex", [column]);
}

/**
 * Returns the code point of the first character, or 0 for empty text.
 *
 * @example ascii(c.name)
 */
export function ascii<T extends string | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("ascii", [column]);
}

/**
 * Returns bytes, or the UTF-8 of text, in base 64. As in Spark, CR LF follows every 76 characters.
 *
 * @example base64(c.name)
 */
export function base64<T extends string | Uint8Array | Missing>(column: ColumnOrName<T>): Result<string, T> {
  return sparkFunction("base64", [column]);
}

/**
 * Returns the bytes that text in base 64 stands for.
 *
 * @example unbase64(base64(c.name))
 */
export function unbase64<T extends string | Missing>(column: ColumnOrName<T>): Result<Uint8Array, T> {
  return sparkFunction("unbase64", [column]);
}

/**
 * Returns the bytes that hexadecimal digits stand for, or null for other text.
 *
 * @example unhex(c.color)
 */
export function unhex(column: ColumnOrName<string | Missing>): Column<Uint8Array | null> {
  return sparkFunction("unhex", [column]);
}

/**
 * Returns the bytes of text in UTF-8, ISO-8859-1 or US-ASCII. A character that the charset lacks is `SQL_EXECUTION`.
 *
 * @example encode(c.name, "UTF-8")
 */
export function encode<T extends string | Missing>(column: ColumnOrName<T>, charset: string): Result<Uint8Array, T> {
  return sparkFunction("encode", [column, charset]);
}

/**
 * Returns the text of bytes in UTF-8, ISO-8859-1 or US-ASCII. Invalid bytes are `SQL_EXECUTION`.
 *
 * @example decode(encode(c.name, "UTF-8"), "UTF-8")
 */
export function decode<T extends Uint8Array | Missing>(column: ColumnOrName<T>, charset: string): Result<string, T> {
  return sparkFunction("decode", [column, charset]);
}

/**
 * Returns the number of bytes, which for text is that of its UTF-8.
 *
 * @example octetLength(c.name)
 */
export function octetLength<T extends string | Uint8Array | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("octet_length", [column]);
}

/**
 * Returns the MD5 hash of text or bytes, as hexadecimal digits.
 *
 * @example md5(c.email)
 */
export function md5<T extends string | Uint8Array | Missing>(column: ColumnOrName<T>): Result<string, T> {
  return sparkFunction("md5", [column]);
}

/**
 * Returns the SHA-1 hash of text or bytes, as hexadecimal digits.
 *
 * @example sha1(c.email)
 */
export function sha1<T extends string | Uint8Array | Missing>(column: ColumnOrName<T>): Result<string, T> {
  return sparkFunction("sha1", [column]);
}

/**
 * Formats a number like `1,234.50`, rounded half to even to a constant number of places.
 *
 * @example formatNumber(c.total, 2)
 */
export function formatNumber<T extends number | bigint | Missing>(
  column: ColumnOrName<T>,
  places: number,
): Result<string, T> {
  return sparkFunction("format_number", [column, places]);
}

/**
 * Formats values as Java's `String.format` does. The format may have `%s`, `%d`, `%f`, `%n` and `%%`, with a width, a
 * precision and the flags `-`, `0` and `,`. Any other throws `SQL_UNSUPPORTED`. Null is written as `null`.
 *
 * @example formatString("%s: %.2f", c.name, c.total)
 */
export function formatString(format: string, ...values: (Column<Scalar | Missing> | Scalar | null)[]): Column<string> {
  return sparkFunction("format_string", [format, ...values]);
}

/**
 * Returns the position from 1 of the first occurrence of `part`, or 0 if there is none.
 *
 * @example instr(c.email, "@")
 */
export function instr<T extends string | Missing, O extends Textual>(
  column: ColumnOrName<T>,
  part: O,
): Result<number, T, O> {
  return sparkFunction("instr", [column, part]);
}

/**
 * Like `instr`, but with `part` first, and searches from the position `start`.
 *
 * @example locate(".", c.email, 2)
 */
export function locate<T extends string | Missing, O extends Textual>(
  part: O,
  column: ColumnOrName<T>,
  start?: Operand<number>,
): Result<number, T, O> {
  return sparkFunction("locate", [part, column, start]);
}

/**
 * Returns the edit distance. Two texts with more than 127 different characters between them are `SQL_EXECUTION`.
 *
 * @example levenshtein(c.name, "Ada")
 */
export function levenshtein<T extends string | Missing, O extends Textual>(
  column: ColumnOrName<T>,
  other: O,
): Result<number, T, O> {
  return sparkFunction("levenshtein", [column, other]);
}

/**
 * Removes spaces, or else any of `characters`, from the start.
 *
 * @example ltrim(c.name)
 */
export function ltrim<T extends string | Missing>(
  column: ColumnOrName<T>,
  characters?: Operand<string>,
): Result<string, T> {
  return sparkFunction("ltrim", isSpace(characters) ? [column] : [characters, column]);
}

/**
 * Removes spaces, or else any of `characters`, from the end.
 *
 * @example rtrim(c.name)
 */
export function rtrim<T extends string | Missing>(
  column: ColumnOrName<T>,
  characters?: Operand<string>,
): Result<string, T> {
  return sparkFunction("rtrim", isSpace(characters) ? [column] : [characters, column]);
}

/**
 * Pads on the right to `size` characters, or cuts the end of a longer text.
 *
 * @example rpad(c.name, 10, ".")
 */
export function rpad<T extends string | number | bigint | Missing>(
  column: ColumnOrName<T>,
  size: Operand<number>,
  pad: Operand<string>,
): Result<string, T> {
  return sparkFunction("rpad", [column, size, pad]);
}

/**
 * Repeats text. A count below 1 gives empty text.
 *
 * @example repeat(c.name, 2)
 */
export function repeat<T extends string | Missing>(
  column: ColumnOrName<T>,
  count: Operand<number> | string,
): Result<string, T> {
  return sparkFunction("repeat", [column, count]);
}

/**
 * Reverses the code points of text, or the elements of a list.
 *
 * @example reverse(c.name)
 */
export function reverse<T extends string | readonly unknown[] | Missing = Row[string]>(
  column: ColumnOrName<T>,
): Column<Widen<T>> {
  return sparkFunction("reverse", [column]);
}

/**
 * Replaces `size` characters from the position `start`. By default, those are as many as the replacement has.
 *
 * @example overlay(c.email, "***", 2)
 */
export function overlay<T extends string | Missing, O extends Textual>(
  column: ColumnOrName<T>,
  replacement: O,
  start: Operand<number> | string,
  size?: Operand<number> | string,
): Result<string, T, O> {
  return sparkFunction("overlay", [column, replacement, start, size]);
}

/**
 * Returns the text before the occurrence number `count` of a separator. A negative count counts from the end, and gives
 * the text after it.
 *
 * @example substringIndex(c.email, "@", -1)
 */
export function substringIndex<T extends string | Missing>(
  column: ColumnOrName<T>,
  separator: string,
  count: Operand<number>,
): Result<string, T> {
  return sparkFunction("substring_index", [column, separator, count]);
}

/**
 * Splits at plain text, and returns the part at a position from 1, or from the end if it is negative. It is empty if
 * there is none.
 *
 * @example splitPart(c.path, "/", 2)
 */
export function splitPart<T extends string | Missing>(
  column: ColumnOrName<T>,
  separator: Operand<string>,
  position: Operand<number> | string,
): Result<string, T> {
  return sparkFunction("split_part", [column, separator, position]);
}

/**
 * Returns a group, by default the first, of every match of a regular expression, which is written as for `split`.
 *
 * @example regexpExtractAll(c.title, /#(\w+)/)
 */
export function regexpExtractAll<T extends string | Missing>(
  column: ColumnOrName<T>,
  regex: string | RegExp | Column<string>,
  group?: number,
): Result<string[], T> {
  return sparkFunction("regexp_extract_all", [column, regexText(literalOf(regex) as string), group]);
}

/**
 * Returns the first `count` characters. A count below 1 gives empty text.
 *
 * @example left(c.name, 2)
 */
export function left<T extends string | Missing>(
  column: ColumnOrName<T>,
  count: Operand<number> | string,
): Result<string, T> {
  return sparkFunction("left", [column, count]);
}

/**
 * Returns the last `count` characters. A count below 1 gives empty text.
 *
 * @example right(c.name, 2)
 */
export function right<T extends string | Missing>(
  column: ColumnOrName<T>,
  count: Operand<number> | string,
): Result<string, T> {
  return sparkFunction("right", [column, count]);
}

/**
 * Like `Column.endsWith`, but a string is the name of a column, as in PySpark.
 *
 * @example endswith(c.email, lit(".org"))
 */
export function endswith(
  column: ColumnOrName<string | Missing>,
  end: ColumnOrName<string | Missing>,
): Column<boolean | null> {
  return sparkFunction("endswith", [column, end], { kind: "condition" });
}

/**
 * Counts the matches of a regular expression, which is written as for `split`.
 *
 * @example regexpCount(c.title, /\d+/)
 */
export function regexpCount<T extends string | Missing>(
  column: ColumnOrName<T>,
  regex: string | RegExp | Column<string>,
): Result<number, T> {
  return sparkFunction("regexp_count", [column, regexText(literalOf(regex) as string)]);
}
