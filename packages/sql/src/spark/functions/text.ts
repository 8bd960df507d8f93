/** Spark's functions of text. */

import { quoteString } from "../../base/sql-text.js";
import { asText } from "../casts.js";
import { typed } from "../placeholders.js";
import { plainText, re2Replacement, toRe2 } from "../regex.js";
import { choose, eachItem, once } from "../templates.js";
import { byType, entry, integer, MANY, native, type SparkFunction } from "./entry.js";

const REGEX = { index: 1, convert: (regex: string) => [toRe2(regex)] };
function padding(name: string): SparkFunction {
  return entry(2, 3, (text, size, pad = "' '") => `${name}(${asText(text)}, ${integer(size)}, ${pad})`);
}

function substring(text: string, start: string, ...size: string[]): string {
  const position = once([start], (n) => `CASE WHEN ${n} = 0 THEN 1 ELSE ${n} END`);
  const length = size.map((value) => once([value], (n) => `CASE WHEN ${n} < 0 THEN 0 ELSE ${n} END`));
  return `substring(${[text, position, ...length].join(", ")})`;
}

/** DuckDB's `regexp_extract` stops at the ninth group, but is faster than finding all matches. */
function regexpExtract(value: string, regex: string, group = "1"): string {
  const index = integer(group);
  return choose(
    value,
    (text) => `CASE WHEN ${index} <= 9 THEN regexp_extract(${text}, ${regex}, least(${index}, 9))
      WHEN ${index} > 9 THEN ${once([allMatches(text, regex, group)], (all) => `CASE WHEN len(${all}) = 0 THEN '' ELSE ${all}[1] END`)} END`,
  );
}

/** A group that takes no part in a match is empty. */
function allMatches(text: string, regex: string, group = "1"): string {
  return eachItem(`regexp_extract_all(${text}, ${regex}, ${integer(group)})`, (match) => `coalesce(${match}, '')`);
}

function concatWs(separator: string, ...values: string[]): string {
  return `concat_ws(${separator}, ${values.map((value) => typed("strings", value)).join(", ")})`;
}

function split(value: string, regex: string, plain: string): string {
  return choose(
    value,
    (text) =>
      `CASE WHEN ${plain} = '' THEN string_split_regex(${text}, ${regex}) ELSE string_split(${text}, ${plain}) END`,
  );
}

/** DuckDB maps each letter on its own, to one letter. Unicode's full mapping differs in two of them. */
function lower(operand: string): string {
  const cased = "\\p{Lu}\\p{Ll}\\p{Lt}";
  const ignored = "\\p{Mn}\\p{Me}\\p{Cf}\\p{Lm}\\p{Sk}'.:·‘’";
  const finalSigma = quoteString(`([${cased}][${ignored}]*)Σ([${ignored}]*(?:[^${cased}${ignored}]|$))`);
  return once([operand], (text) => {
    const special = `regexp_replace(replace(${text}, 'İ', 'i' || chr(775)), ${finalSigma}, '\\1ς\\2', 'g')`;
    return `CASE WHEN strpos(${text}, 'Σ') + strpos(${text}, 'İ') > 0 THEN lower(${special}) ELSE lower(${text}) END`;
  });
}

function initcap(text: string): string {
  const capitalized = (word: string) =>
    `upper(replace(left(${word}, 1), 'ß', 'S')) || CASE WHEN ${word} LIKE 'ß%' THEN 's' ELSE '' END || substr(${word}, 2)`;
  return `array_to_string(${eachItem(`string_split(${lower(text)}, ' ')`, capitalized)}, ' ')`;
}

export const TEXT_FUNCTIONS = {
  concat: entry(1, MANY, (...values) => `(${values.map(asText).join(" || ")})`),
  concat_ws: entry(2, MANY, concatWs),
  contains: native("contains", 2),
  endswith: native("ends_with", 2),
  hex: byType("hex"),
  initcap: entry(1, 1, initcap),
  instr: entry(2, 2, (text, part) => integer(`instr(${text}, ${part})`)),
  length: entry(1, 1, (text) => integer(`length(${text})`)),
  lower: entry(1, 1, lower),
  lpad: padding("lpad"),
  md5: native("md5"),
  regexp_extract: entry(2, 3, regexpExtract, {
    constant: REGEX,
  }),
  regexp_replace: entry(3, 3, (text, regex, by) => `regexp_replace(${text}, ${regex}, ${re2Replacement(by)}, 'g')`, {
    constant: REGEX,
  }),
  replace: entry(2, 3, (text, search, by = "''") => `replace(${text}, ${search}, ${by})`),
  rlike: native("regexp_matches", 2, 2, { constant: REGEX }),
  rpad: padding("rpad"),
  sha2: byType("sha2", 2),
  split: entry(2, 2, split, { constant: { index: 1, convert: (regex) => [toRe2(regex), plainText(regex)] } }),
  startswith: native("starts_with", 2),
  substr: entry(2, 3, substring),
  substring: entry(2, 3, substring),
  translate: native("translate", 3),
  trim: entry(1, 1, (text) => `trim(${text}, ' ')`),
  upper: entry(1, 1, (text) => `upper(replace(${text}, 'ß', 'SS'))`),
} satisfies Record<string, SparkFunction>;
