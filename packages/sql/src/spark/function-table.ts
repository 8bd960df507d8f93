/**
 * Spark's functions, as DuckDB's SQL. The typed functions, the translator of Spark's SQL and the guide's list all use this
 * table. Where Spark 4 returns a value, an entry must return the same value or fail. After changing one, add its cases to
 * test/sql/spark/ and run `npm run record dataframes`.
 */

import { VolleyError } from "volley";
import { quoteString } from "../base/sql-text.js";
import {
  asDate,
  asInstant,
  asLocalTime,
  asText,
  fromText,
  IS_UTC,
  instantAt,
  isInstant,
  isList,
  isTemporal,
  localTimeAt,
  type OnError,
  sparkCast,
  TRY_CAST,
  unixSeconds,
} from "./casts.js";
import { parsingSteps, printingFormat } from "./date-patterns.js";
import { plainText, re2Replacement, toRe2 } from "./regex.js";
import { choose, once } from "./templates.js";

export interface SparkFunction {
  /** The least and the greatest number of operands. */
  readonly operands: readonly [number, number];
  readonly sql: (...operands: string[]) => string;
  /** The operand that must be constant text. `sql` receives the results of `convert` in its place. */
  readonly constant?: { readonly index: number; readonly convert: (text: string) => string[] };
  /** Wraps the call after `FILTER` and `OVER` have been appended to it. */
  readonly finish?: (call: string) => string;
  /** An aggregate is one call, which may have `DISTINCT`. A generator returns several rows. */
  readonly kind?: "aggregate" | "generator";
}

const MANY = Number.POSITIVE_INFINITY;
const DEFAULT_PATTERN = "yyyy-MM-dd HH:mm:ss";
const UNITS = "year quarter month week day hour minute second millisecond microsecond".split(" ");
const UNIT_ALIASES: Readonly<Record<string, string>> = {
  yyyy: "year",
  yy: "year",
  mon: "month",
  mm: "month",
  dd: "day",
};

const REGEX = { index: 1, convert: (regex: string) => [toRe2(regex)] };
const PRINTING = { index: 1, convert: (pattern: string) => [printingFormat(pattern)] };
const PARSING = { index: 1, convert: parsingSteps };

function entry(
  least: number,
  most: number,
  sql: SparkFunction["sql"],
  more: Partial<SparkFunction> = {},
): SparkFunction {
  return { operands: [least, most], sql, ...more };
}

/** A function that DuckDB has under `name`, with the same meaning. */
function native(name: string, least = 1, most = least, more: Partial<SparkFunction> = {}): SparkFunction {
  return entry(least, most, (...operands) => `${name}(${operands.join(", ")})`, more);
}

const aggregate = (name: string) => native(name, 1, 1, { kind: "aggregate" });
const ofDate = (name: string) => entry(1, 1, (x) => `${name}(${asDate(x)})`);
const ofTime = (name: string) => entry(1, 1, (x) => `${name}(${asLocalTime(x)})`);
const integer = (x: string) => `CAST(${x} AS INTEGER)`;
/** Spark's logarithm is null where DuckDB's is NaN or infinite. */
const positive = (x: string) => `nullif(greatest(CAST(${x} AS DOUBLE), 0), 0)`;
const withoutNulls = (list: string) => `coalesce(list_filter(${list}, lambda item: item IS NOT NULL), [])`;

function isTrue(flag: string): boolean {
  if (/^(true|false)$/i.test(flag)) return flag.toLowerCase() === "true";
  throw new VolleyError("SQL_UNSUPPORTED", "the last operand of first and sort_array must be true or false");
}

/** DuckDB would round a BIGINT to a DOUBLE first. */
function rounding(name: string): SparkFunction {
  const write = (x: string) =>
    `CASE WHEN typeof(${x}) = 'BIGINT' THEN CAST(${x} AS BIGINT) ELSE CAST(${name}(${x}) AS BIGINT) END`;
  return entry(1, 1, (x) => choose(x, write));
}

function padding(name: string): SparkFunction {
  return entry(2, 3, (text, size, pad = "' '") => `${name}(${asText(text)}, ${integer(size)}, ${pad})`);
}

/** Converts `value` to a DATE or a TIMESTAMPTZ. `steps` are the results of `parsingSteps`, or none without a pattern. */
function parsed(type: "DATE" | "TIMESTAMPTZ", onError: OnError, value: string, steps: readonly string[]): string {
  const [regex, rewrite, format] = steps;
  if (format === undefined) return type === "DATE" ? asDate(value, onError) : asInstant(value, onError);
  const convert = (time: string, hasZone: string) =>
    type === "DATE"
      ? `CAST(${time} AS DATE)`
      : `CASE WHEN ${hasZone} THEN CAST(${time} AS TIMESTAMPTZ) ELSE ${instantAt(`CAST(${time} AS TIMESTAMP)`)} END`;
  const parse = (text: string) => {
    const rewritten = `replace(regexp_replace(${text}, ${regex}, ${rewrite}), '|Z', '|+00')`;
    const time = `try_strptime(CASE WHEN ${rewrite} = '' THEN ${text} ELSE ${rewritten} END, ${format})`;
    return `CASE WHEN regexp_matches(${text}, ${regex}) THEN ${convert(time, `contains(${format}, '%z')`)} END`;
  };
  return choose(
    value,
    (x) => `CASE WHEN ${isTemporal(x)} THEN ${convert(x, isInstant(x))}
      ELSE ${fromText(x, parse, type, onError, "does not fit the datetime pattern")} END`,
  );
}

function parsing(type: "DATE" | "TIMESTAMPTZ", onError: OnError): SparkFunction {
  return entry(1, 2, (x, ...steps) => parsed(type, onError, x, steps), { constant: PARSING });
}

function unixTimestamp(value = "current_timestamp", ...given: string[]): string {
  const steps = given.length > 0 ? given : parsingSteps(DEFAULT_PATTERN).map(quoteString);
  const instant = (x: string) => parsed("TIMESTAMPTZ", { instead: "tryToTimestamp" }, x, steps);
  const seconds = (x: string) =>
    `CASE WHEN typeof(${x}) LIKE 'TIMESTAMP%' THEN ${unixSeconds(x)} ELSE epoch_us(${instant(x)}) / 1000000 END`;
  return `CAST(trunc(${choose(value, seconds)}) AS BIGINT)`;
}

function truncationUnit(written: string): string[] {
  const unit = UNITS.find((name) => name === (UNIT_ALIASES[written.toLowerCase()] ?? written.toLowerCase()));
  if (unit !== undefined) return [unit];
  throw new VolleyError("INVALID_ARGUMENT", `dateTrunc takes one of ${UNITS.join(", ")} as unit, not "${written}"`);
}

function dateTrunc(unit: string, value: string): string {
  return once([asInstant(value)], (instant) => {
    const local = `CAST(${instant} AS TIMESTAMP)`;
    const truncated = (time: string) => `system.main.date_trunc(${unit}, ${time})`;
    // Within the hour that the clock shows twice, the result keeps the offset of the value.
    return `CASE WHEN ${IS_UTC} THEN make_timestamptz(epoch_us(${truncated(`make_timestamp(epoch_us(${instant}))`)}))
      WHEN ${unit} IN ('year', 'quarter', 'month', 'week', 'day') THEN ${instantAt(truncated(local))}
      ELSE make_timestamptz(epoch_us(${instant}) - epoch_us(${local}) + epoch_us(${truncated(local)})) END`;
  });
}

function substring(text: string, start: string, ...size: string[]): string {
  const position = once([start], (n) => `CASE WHEN ${n} = 0 THEN 1 ELSE ${n} END`);
  const length = size.map((value) => once([value], (n) => `CASE WHEN ${n} < 0 THEN 0 ELSE ${n} END`));
  return `substring(${[text, position, ...length].join(", ")})`;
}

function concatWs(separator: string, ...values: string[]): string {
  const items = (x: string) => `CASE WHEN ${isList(x)} THEN TRY_CAST(${x} AS VARCHAR[]) ELSE [${asText(x)}] END`;
  return `concat_ws(${separator}, ${values.map((value) => choose(value, items)).join(", ")})`;
}

function split(value: string, regex: string, plain: string): string {
  return choose(
    value,
    (text) =>
      `CASE WHEN ${plain} = '' THEN string_split_regex(${text}, ${regex}) ELSE string_split(${text}, ${plain}) END`,
  );
}

function countDistinct(...values: string[]): string {
  if (values.length === 1) return `count(DISTINCT ${values[0]})`;
  const key = (...columns: string[]) =>
    `CASE WHEN ${columns.map((x) => `${x} IS NOT NULL`).join(" AND ")} THEN ${structOf(columns.map((x, index) => [`f${index}`, x]))} END`;
  return `count(DISTINCT ${once(values, key)})`;
}

function arrayContains(list: string, value: string): string {
  return once(
    [list, value],
    (items, x) => `CASE WHEN list_contains(${items}, ${x}) THEN TRUE
      WHEN ${x} IS NOT NULL AND list_count(${items}) = len(${items}) THEN FALSE END`,
  );
}

/** Returns a struct of the values, by their quoted names. */
export function structOf(fields: readonly (readonly [name: string, value: string])[]): string {
  return `struct_pack(${fields.map(([name, value]) => `${name} := ${value}`).join(", ")})`;
}

/** Returns `value[key]` for a number: the element of a list, counted from 0, or the value of a map. */
export function itemAt(value: string, key: string): string {
  return choose(value, (x) => `(${x})[CASE WHEN NOT ${isList(x)} THEN ${key} WHEN ${key} >= 0 THEN ${key} + 1 END]`);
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

/** The functions by Spark's SQL name. The name of a typed function is the same in camel case. */
export const SPARK_FUNCTIONS = {
  // Strings
  concat: entry(1, MANY, (...values) => `(${values.map(asText).join(" || ")})`),
  concat_ws: entry(2, MANY, concatWs),
  contains: native("contains", 2),
  endswith: native("ends_with", 2),
  instr: native("instr", 2),
  length: native("length"),
  lower: entry(1, 1, lower),
  lpad: padding("lpad"),
  md5: native("md5"),
  regexp_extract: entry(2, 3, (text, regex, group = "1") => `regexp_extract(${text}, ${regex}, ${integer(group)})`, {
    constant: REGEX,
  }),
  regexp_replace: entry(3, 3, (text, regex, by) => `regexp_replace(${text}, ${regex}, ${re2Replacement(by)}, 'g')`, {
    constant: REGEX,
  }),
  replace: entry(2, 3, (text, search, by = "''") => `replace(${text}, ${search}, ${by})`),
  rlike: native("regexp_matches", 2, 2, { constant: REGEX }),
  rpad: padding("rpad"),
  split: entry(2, 2, split, { constant: { index: 1, convert: (regex) => [toRe2(regex), plainText(regex)] } }),
  startswith: native("starts_with", 2),
  substr: entry(2, 3, substring),
  substring: entry(2, 3, substring),
  translate: native("translate", 3),
  trim: entry(1, 1, (text) => `trim(${text}, ' ')`),
  upper: entry(1, 1, (text) => `upper(replace(${text}, 'ß', 'SS'))`),

  // Dates and times
  add_months: entry(2, 2, (date, months) => `CAST(${asDate(date)} + to_months(${integer(months)}) AS DATE)`),
  current_date: entry(0, 0, () => "CAST(current_timestamp AS DATE)"),
  current_timestamp: entry(0, 0, () => "current_timestamp"),
  date: entry(1, 1, (x) => asDate(x)),
  date_add: entry(2, 2, (date, days) => `(${asDate(date)} + ${integer(days)})`),
  date_format: entry(2, 2, (x, format) => `strftime(${asLocalTime(x)}, ${format})`, { constant: PRINTING }),
  date_sub: entry(2, 2, (date, days) => `(${asDate(date)} - ${integer(days)})`),
  date_trunc: entry(2, 2, dateTrunc, { constant: { index: 0, convert: truncationUnit } }),
  datediff: entry(2, 2, (end, start) => `(${asDate(end)} - ${asDate(start)})`),
  day: ofDate("day"),
  dayofmonth: ofDate("day"),
  dayofweek: entry(1, 1, (x) => `(dayofweek(${asDate(x)}) + 1)`),
  from_unixtime: entry(
    1,
    2,
    (seconds, format = quoteString(printingFormat(DEFAULT_PATTERN))) =>
      `strftime(${choose(`to_timestamp(${sparkCast(seconds, "bigint", TRY_CAST)})`, localTimeAt)}, ${format})`,
    { constant: PRINTING },
  ),
  hour: ofTime("hour"),
  last_day: ofDate("last_day"),
  minute: ofTime("minute"),
  month: ofDate("month"),
  quarter: ofDate("quarter"),
  second: ofTime("second"),
  to_date: parsing("DATE", { instead: "tryToDate" }),
  to_timestamp: parsing("TIMESTAMPTZ", { instead: "tryToTimestamp" }),
  try_to_date: parsing("DATE", "null"),
  try_to_timestamp: parsing("TIMESTAMPTZ", "null"),
  unix_timestamp: entry(0, 2, unixTimestamp, { constant: PARSING }),
  weekofyear: ofDate("weekofyear"),
  year: ofDate("year"),

  // Numbers
  abs: native("abs"),
  ceil: rounding("ceil"),
  exp: native("exp"),
  floor: rounding("floor"),
  isnan: entry(1, 1, (x) => `coalesce(isnan(${x}), FALSE)`),
  ln: entry(1, 1, (x) => `ln(${positive(x)})`),
  log: entry(
    1,
    2,
    (...values) =>
      `(${values
        .map((x) => `ln(${positive(x)})`)
        .reverse()
        .join(" / ")})`,
  ),
  log10: entry(1, 1, (x) => `log10(${positive(x)})`),
  pow: native("pow", 2),
  power: native("pow", 2),
  round: native("round", 1, 2),
  sqrt: native("sqrt"),
  try_divide: entry(2, 2, (dividend, divisor) => `(CAST(${dividend} AS DOUBLE) / nullif(${divisor}, 0))`),

  // Nulls and choices
  coalesce: native("coalesce", 1, MANY),
  greatest: native("greatest", 2, MANY),
  if: entry(3, 3, (test, yes, no) => `(CASE WHEN ${test} THEN ${yes} ELSE ${no} END)`),
  ifnull: native("coalesce", 2),
  isnull: entry(1, 1, (x) => `(${x} IS NULL)`),
  least: native("least", 2, MANY),
  nullif: native("nullif", 2),
  nvl: native("coalesce", 2),

  // Lists and maps
  array: native("list_value", 0, MANY),
  array_contains: entry(2, 2, arrayContains),
  array_distinct: entry(1, 1, (list) =>
    once([list], (x) => `list_filter(${x}, lambda __item, __index: list_position(${x}, __item) = __index)`),
  ),
  element_at: entry(2, 2, (x, key) => `(${x})[${key}]`),
  explode: native("unnest", 1, 1, { kind: "generator" }),
  explode_outer: entry(
    1,
    1,
    (list) => `unnest(${once([list], (x) => `CASE WHEN len(${x}) > 0 THEN ${x} ELSE [NULL] END`)})`,
    {
      kind: "generator",
    },
  ),
  size: entry(1, 1, (x) => integer(`cardinality(${x})`)),
  sort_array: entry(1, 2, (list, isAscending = "true") =>
    isTrue(isAscending) ? `list_sort(${list}, 'ASC', 'NULLS FIRST')` : `list_sort(${list}, 'DESC', 'NULLS LAST')`,
  ),

  // Aggregates
  avg: aggregate("avg"),
  collect_list: native("list", 1, 1, { kind: "aggregate", finish: withoutNulls }),
  collect_set: entry(1, 1, (x) => `list(DISTINCT ${x})`, { finish: withoutNulls }),
  corr: native("corr", 2, 2, { finish: (call) => `nullif(${call}, CAST('NaN' AS DOUBLE))` }),
  count: native("count", 0, 1, { kind: "aggregate" }),
  count_distinct: entry(1, MANY, countDistinct),
  first: entry(1, 2, (x, ignoresNulls = "false") => `${isTrue(ignoresNulls) ? "any_value" : "first"}(${x})`),
  grouping: native("grouping"),
  max: aggregate("max"),
  mean: aggregate("avg"),
  // DuckDB's median of decimals has their scale, which may lose half a unit.
  median: entry(1, 1, (x) => `median(CAST(${x} AS DOUBLE))`, { kind: "aggregate" }),
  min: aggregate("min"),
  stddev: aggregate("stddev"),
  sum: aggregate("sum"),
  variance: aggregate("variance"),

  // Windows
  dense_rank: native("dense_rank", 0),
  lag: native("lag", 1, 3),
  lead: native("lead", 1, 3),
  monotonically_increasing_id: entry(0, 0, () => "(row_number() OVER () - 1)"),
  ntile: native("ntile"),
  rank: native("rank", 0),
  row_number: native("row_number", 0),
} satisfies Record<string, SparkFunction>;

export type SparkFunctionName = keyof typeof SPARK_FUNCTIONS;
