/** Spark's functions of text. */

import { VolleyError } from "volley";
import { quoteString } from "../../base/sql-text.js";
import { scalarType } from "../../types/sql-type.js";
import { asText } from "../casts.js";
import { constantText, integerOperand, Operand, type Sql } from "../operand.js";
import { plainText, re2Replacement, toRe2 } from "../regex.js";
import { choose, eachItem, failure, keptItems, once } from "../templates.js";
import { formatNumber, formatted, hex, reversed, sha2, textWithoutBytes } from "../typed-functions.js";
import { itemTexts } from "../value-text.js";
import { asInteger, entry, integer, native, type SparkFunction, unlessNull } from "./entry.js";
import { concatenation } from "./operators.js";

const REGEX = { index: 1, convert: (regex: string) => [toRe2(regex)] };
function padding(name: string): SparkFunction {
  return entry(
    "text count padding?",
    (text, size, pad: Sql = "' '") => `${name}(${textWithoutBytes(text)}, ${asInteger(size)}, ${pad})`,
  );
}

const asLength = (size: Operand) => once([asInteger(size)], (n) => `CASE WHEN ${n} < 0 THEN 0 ELSE ${n} END`);

function substring(text: Sql, start: Operand, ...size: Operand[]): string {
  const position = once([asInteger(start)], (n) => `CASE WHEN ${n} = 0 THEN 1 ELSE ${n} END`);
  return `substring(${[text, position, ...size.map(asLength)].join(", ")})`;
}

/** DuckDB's `regexp_extract` stops at the ninth group, but is faster than finding all matches. */
function regexpExtract(value: Operand, regex: Operand, group: Sql = "1"): string {
  const index = integer(group);
  return choose(
    value,
    (text) => `CASE WHEN ${index} <= 9 THEN regexp_extract(${text}, ${regex}, least(${index}, 9))
      WHEN ${index} > 9 THEN ${once([allMatches(text, regex, group)], (all) => `CASE WHEN len(${all}) = 0 THEN '' ELSE ${all}[1] END`)} END`,
  );
}

/** Java also replaces an empty match that directly follows another match, and RE2 does not. */
function regexpReplace(value: Operand, regex: Operand, replacement: Operand): string {
  const by = replacement.known.hasEscapes === false ? replacement.sql : re2Replacement(replacement.sql);
  return choose(value, (text) => {
    const replaced = `regexp_replace(${text}, ${regex}, ${by}, 'g')`;
    const replacements = String.raw`strlen(regexp_replace(${text}, ${regex}, '\0.', 'g')) - strlen(${text})`;
    const problem =
      "has an empty match right after another match. Change the regular expression, for example from * to +";
    return `CASE WHEN regexp_replace('', ${regex}, ${by}) = '' THEN ${replaced}
      WHEN ${replacements} <> len(regexp_extract_all(${text}, ${regex})) THEN ${failure(text, problem, "VARCHAR")} ELSE ${replaced} END`;
  });
}

/** A group that takes no part in a match is empty. */
function allMatches(text: Sql, regex: Sql, group: Sql = "1"): string {
  return eachItem(`regexp_extract_all(${text}, ${regex}, ${integer(group)})`, (match) => `coalesce(${match}, '')`);
}

function concatWs(separator: Operand, ...values: Operand[]): string {
  return `concat_ws(${separator}, ${values.map(itemTexts).join(", ")})`;
}

/** With a positive limit, the last part is the rest of the text. */
function limitedSplit(value: Operand, regex: Operand, plain: Operand, limit: Operand): string {
  return unlessNull([value, asInteger(limit)], (text, count) =>
    once([split(text, regex, plain)], (parts) => {
      const head = (list: string) => `list_slice(${list}, 1, ${count} - 1)`;
      const consumed = `concat_ws('', ${head(parts)}, ${head(`regexp_extract_all(${text}, ${regex})`)})`;
      return `CASE WHEN ${count} <= 0 OR len(${parts}) <= ${count} THEN ${parts}
        ELSE list_append(${head(parts)}, substring(${text}, length(${consumed}) + 1)) END`;
    }),
  );
}

/** In Spark's SQL, the characters come before the text. */
function trimming(name: string): SparkFunction {
  return entry("text | characters text", (first, text?: Operand) =>
    text === undefined ? `${name}(${asText(first)}, ' ')` : `${name}(${asText(text)}, ${first})`,
  );
}

/** DuckDB would count a negative length from the other end. */
function textEnd(name: string): SparkFunction {
  return entry("text count", (text, size) => `${name}(${textWithoutBytes(text)}, ${asLength(size)})`);
}

function split(value: Operand, regex: Operand, plain: Operand, limit?: Operand): string {
  if (limit !== undefined) return limitedSplit(value, regex, plain, limit);
  // DuckDB finds no part in empty text if the separator is empty too.
  return choose(
    value,
    (text) => `CASE WHEN ${plain} <> '' THEN string_split(${text}, ${plain})
      WHEN ${text} = '' AND ${regex} = '' THEN [''] ELSE string_split_regex(${text}, ${regex}) END`,
  );
}

/** DuckDB maps each letter on its own, to one letter. Unicode's full mapping differs in two of them. */
function lower(operand: Sql): string {
  const cased = "\\p{Lu}\\p{Ll}\\p{Lt}";
  const ignored = "\\p{Mn}\\p{Me}\\p{Cf}\\p{Lm}\\p{Sk}'.:·‘’";
  const finalSigma = quoteString(`([${cased}][${ignored}]*)Σ([${ignored}]*(?:[^${cased}${ignored}]|$))`);
  return once([operand], (text) => {
    const special = `regexp_replace(replace(${text}, 'İ', 'i' || chr(775)), ${finalSigma}, '\\1ς\\2', 'g')`;
    return `CASE WHEN strpos(${text}, 'Σ') + strpos(${text}, 'İ') > 0 THEN lower(${special}) ELSE lower(${text}) END`;
  });
}

function initcap(text: Sql): string {
  const capitalized = (word: string) =>
    `upper(replace(left(${word}, 1), 'ß', 'S')) || CASE WHEN ${word} LIKE 'ß%' THEN 's' ELSE '' END || substr(${word}, 2)`;
  return `array_to_string(${eachItem(`string_split(${lower(text)}, ' ')`, capitalized)}, ' ')`;
}

const asBytes = (x: Operand) => (x.type.id === "BLOB" ? x.sql : `encode(${asText(x)})`);
const characters = (text: string) => `regexp_extract_all(${text}, '(?s).')`;

const CHARSET = {
  index: 1,
  shapesSql: true,
  convert(written: string): string[] {
    if (["UTF-8", "ISO-8859-1", "US-ASCII"].includes(written.toUpperCase())) return [written.toUpperCase()];
    throw new VolleyError(
      "SQL_UNSUPPORTED",
      `encode and decode support UTF-8, ISO-8859-1 and US-ASCII, not "${written}"`,
    );
  },
};

/** Fails for text that a charset with one byte per character cannot hold. */
function inCharset(value: string, charset: string): string {
  const allowed = String.raw`'[\x00-\x${charset === "US-ASCII" ? "7f" : "ff"}]*'`;
  return once(
    [value],
    (text) =>
      `CASE WHEN regexp_full_match(${text}, ${allowed}) THEN ${text} ELSE ${failure(text, `is not ${charset}`, "VARCHAR")} END`,
  );
}

function encode(text: Operand, charset: Operand): string {
  if (constantText(charset) === "UTF-8") return `encode(${asText(text)})`;
  const digits = eachItem(
    characters(inCharset(asText(text), constantText(charset))),
    (each) => `printf('%02x', unicode(${each}))`,
  );
  return `unhex(array_to_string(${digits}, ''))`;
}

function decode(bytes: Operand, charset: Operand): string {
  if (constantText(charset) === "UTF-8") return `decode(${asBytes(bytes)})`;
  const decoded = eachItem(
    `regexp_extract_all(hex(${asBytes(bytes)}), '..')`,
    (pair) => `chr(CAST('0x' || ${pair} AS INTEGER))`,
  );
  return inCharset(`array_to_string(${decoded}, '')`, constantText(charset));
}

/** Spark skips the characters that are not digits of base 64, and needs no padding. */
function unbase64(value: Operand): string {
  const digits = `rtrim(regexp_replace(${asText(value)}, '[^A-Za-z0-9+/=]', '', 'g'), '=')`;
  return once([digits], (text) => `from_base64(${text} || repeat('=', (4 - length(${text}) % 4) % 4))`);
}

/** The format is a string constant with some of the specifiers of Java's `Formatter`. */
function formatString(format: Operand, ...values: Operand[]): string {
  const remaining = [...values];
  const parts = (constantText(format).match(/[^%]+|%[^a-zA-Z%]*.?/gs) ?? []).map((part) => {
    if (!part.startsWith("%")) return quoteString(part);
    if (part === "%%" || part === "%n") return part === "%%" ? "'%'" : "chr(10)";
    if (!/^%(-?([1-9]\d*)?(\.\d+)?s|[-0]?,?([1-9]\d*)?(d|(\.\d+)?f))$/.test(part))
      throw new VolleyError(
        "SQL_UNSUPPORTED",
        `format_string supports %s, %d and %f, with a width, a precision and the flags "-0,", but not ${part}`,
      );
    const value = remaining.shift();
    if (value === undefined) throw new VolleyError("INVALID_ARGUMENT", `format_string has no value for ${part}`);
    return formatted(value, part);
  });
  return `(${["''", ...parts].join(" || ")})`;
}

/** DuckDB counts bytes, so other text is first translated to ASCII. */
function levenshtein(left: Operand, right: Operand): string {
  const distance = unlessNull([asText(left), asText(right)], (first, second) => {
    const both = `(${first} || ${second})`;
    const translated = once([`array_to_string(list_distinct(${characters(both)}), '')`], (alphabet) => {
      const ascii = `array_to_string(${eachItem("range(1, 128)", (code) => `chr(${integer(code)})`)}, '')`;
      return `CASE WHEN length(${alphabet}) < 128 THEN levenshtein(translate(${first}, ${alphabet}, ${ascii}), translate(${second}, ${alphabet}, ${ascii}))
        ELSE ${failure(both, "has more than 127 different characters, which is the limit of levenshtein", "BIGINT")} END`;
    });
    return `CASE WHEN strlen(${both}) = length(${both}) THEN levenshtein(${first}, ${second}) ELSE ${translated} END`;
  });
  return integer(distance);
}

function locate(searched: Operand, value: Operand, from = integerOperand(1n)): string {
  const position = once(
    [asText(searched), asText(value), asInteger(from)],
    (part, text, start) => `CASE WHEN ${start} IS NULL THEN 0 WHEN ${part} IS NULL OR ${text} IS NULL THEN NULL
      WHEN ${start} < 1 THEN 0 WHEN ${part} = '' THEN 1
      ELSE coalesce(nullif(instr(substring(${text}, ${start}), ${part}), 0) + ${start} - 1, 0) END`,
  );
  return integer(position);
}

function overlay(value: Operand, replacement: Operand, position: Operand, size = integerOperand(-1n)): string {
  return unlessNull(
    [textWithoutBytes(value), asText(replacement), asInteger(position), asInteger(size)],
    (text, by, start, count) => {
      const end = `${start} + CASE WHEN ${count} < 0 THEN length(${by}) ELSE ${count} END`;
      return `left(${text}, greatest(${start} - 1, 0)) || ${by} || ${substring(text, new Operand(`(${end})`, scalarType("BIGINT")))}`;
    },
  );
}

function splitPart(value: Operand, separator: Operand, position: Operand): string {
  return unlessNull(
    [asText(value), asText(separator), asInteger(position)],
    (text, by, index) =>
      `coalesce((CASE WHEN ${by} = '' THEN [${text}] ELSE string_split(${text}, ${by}) END)[${index}], '')`,
  );
}

/** Occurrences of the separator may overlap, as those of `aa` do in `aaa`. */
function substringIndex(value: Operand, separator: Operand, occurrences: Operand): string {
  return unlessNull([asText(value), asText(separator), asInteger(occurrences)], (text, by, count) => {
    const starts = keptItems(
      `range(1, length(${text}) + 1)`,
      (start) => `substring(${text}, ${start}, length(${by})) = ${by}`,
    );
    const found = `(${starts})[${count}]`;
    return `CASE WHEN ${by} = '' OR ${count} = 0 THEN '' WHEN ${count} > 0 THEN coalesce(left(${text}, ${found} - 1), ${text})
      ELSE coalesce(substring(${text}, ${found} + length(${by})), ${text}) END`;
  });
}

export const TEXT_FUNCTIONS = {
  ascii: entry("text", (text) => `ascii(${asText(text)})`),
  // As in MIME, a line has 76 characters.
  base64: entry(
    "text | bytes",
    (x) => `array_to_string(regexp_extract_all(to_base64(${asBytes(x)}), '.{1,76}'), chr(13) || chr(10))`,
  ),
  concat: entry("value value...", (first, ...others) =>
    others.length === 0 ? asText(first) : concatenation(first, ...others),
  ),
  concat_ws: entry("part value value... | part texts value...", concatWs),
  contains: native("contains", "text part"),
  decode: entry("bytes charset", decode, { constant: CHARSET }),
  encode: entry("text charset", encode, { constant: CHARSET }),
  endswith: native("ends_with", "text part"),
  format_number: entry("number places", formatNumber),
  format_string: entry("format value...", formatString, {
    constant: { index: 0, convert: (format) => [format], shapesSql: true },
  }),
  hex: entry("text | integer | bytes", hex),
  initcap: entry("text", initcap),
  instr: entry("text part", (text, part) => integer(`instr(${text}, ${part})`)),
  left: textEnd("left"),
  length: entry("text", (text) => integer(`length(${text})`)),
  levenshtein: entry("text text | text part", levenshtein),
  locate: entry("part text count?", locate),
  lower: entry("text", lower),
  lpad: padding("lpad"),
  ltrim: trimming("ltrim"),
  md5: entry("text | bytes", (x) => `md5(${asBytes(x)})`),
  octet_length: entry("text | bytes | number", (x) => integer(`octet_length(${asBytes(x)})`)),
  overlay: entry("text part count count?", overlay),
  regexp_count: entry("text regex", (text, regex) => integer(`len(regexp_extract_all(${text}, ${regex}))`), {
    constant: REGEX,
  }),
  regexp_extract: entry("text regex group?", regexpExtract, {
    constant: REGEX,
  }),
  regexp_extract_all: entry("text regex group?", allMatches, { constant: REGEX }),
  regexp_replace: entry("text regex replacement", regexpReplace, {
    constant: REGEX,
  }),
  repeat: entry("text count", (text, times) => `repeat(${asText(text)}, ${asInteger(times)})`),
  replace: entry("text part part?", (text, search, by: Sql = "''") => `replace(${text}, ${search}, ${by})`),
  reverse: entry("text | list | integer", reversed),
  right: textEnd("right"),
  rlike: native("regexp_matches", "text regex", { constant: { index: 1, convert: (regex) => [toRe2(regex, true)] } }),
  rpad: padding("rpad"),
  rtrim: trimming("rtrim"),
  sha1: entry("text | bytes", (x) => `sha1(${asBytes(x)})`),
  sha2: entry("text bits | bytes bits", sha2),
  split: entry("text separator days?", split, {
    constant: { index: 1, convert: (regex) => [toRe2(regex), plainText(regex)] },
  }),
  split_part: entry("text part count", splitPart),
  startswith: native("starts_with", "text part"),
  substr: entry("text count count?", substring),
  substring: entry("text count count?", substring),
  substring_index: entry("text part count", substringIndex),
  translate: native("translate", "text part part"),
  trim: trimming("trim"),
  unbase64: entry("base64", unbase64),
  unhex: entry("digits", (value) =>
    once([asText(value)], (text) => `CASE WHEN regexp_full_match(${text}, '[[:xdigit:]]*') THEN unhex(${text}) END`),
  ),
  upper: entry("text", (text) => `upper(replace(${text}, 'ß', 'SS'))`),
} satisfies Record<string, SparkFunction>;
