/**
 * Spark's functions, as DuckDB's SQL. The typed functions, the translator of Spark's SQL and the guide's list all use this
 * table. Where Spark 4 returns a value, an entry must return the same value or fail. After changing one, add its cases to
 * test/sql/spark/ and run `npm run record dataframes`.
 */

import { VolleyError } from "volley";
import { IS_UTC, quoteString } from "../base/sql-text.js";
import {
  asDate,
  asInstant,
  asLocalTime,
  asText,
  fromText,
  instantAt,
  isInstant,
  isList,
  isTemporal,
  localTimeAt,
  type OnError,
  sparkCast,
  TRY_CAST,
} from "./casts.js";
import { parsingSteps, printingFormat } from "./date-patterns.js";
import { checkedSchema, fromJson, getJsonObject, jsonPath } from "./json.js";
import { typed, unquoted } from "./placeholders.js";
import { plainText, re2Replacement, toRe2 } from "./regex.js";
import { choose, eachItem, failure, once, sortedMap } from "./templates.js";
import type { OperationName } from "./typed-operations.js";

export interface SparkFunction {
  /** The least and the greatest number of operands. */
  readonly operands: readonly [number, number];
  readonly sql: (...operands: string[]) => string;
  /** The operand that must be constant text. `sql` receives the results of `convert` in its place. */
  readonly constant?: {
    readonly index: number;
    readonly convert: (text: string) => string[];
    /** Whether `sql` needs the results themselves, as string constants. Otherwise they may be parameters. */
    readonly shapesSql?: boolean;
  };
  /** Wraps the call after `FILTER` and `OVER` have been appended to it. It also receives the operands after the first. */
  readonly finish?: (call: string, ...others: string[]) => string;
  /** The typed operation around the finished call. */
  readonly operation?: "sum" | "avg" | "min_or_max";
  /** An aggregate is one call, which may have `DISTINCT`. A generator returns several rows. "call" is any other aggregate or window function. */
  readonly kind?: "aggregate" | "generator" | "call";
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
const windowed = (name: string, operands = 0) => native(name, operands, operands, { kind: "call" });
const integer = (x: string) => `CAST(${x} AS INTEGER)`;
const ofDate = (name: string) => entry(1, 1, (x) => integer(`${name}(${asDate(x)})`));
const ofTime = (name: string) => entry(1, 1, (x) => integer(`${name}(${asLocalTime(x)})`));
const dayOfWeek = (x: string) => integer(`dayofweek(${asDate(x)}) + 1`);
const byType = (name: OperationName, least = 1, most = least) =>
  entry(least, most, (...operands) => typed(name, ...operands));
const castFunction = (type: string) => entry(1, 1, (x) => sparkCast(x, type, { instead: "try_cast" }));
/** Spark's logarithm is null where DuckDB's is NaN or infinite. */
const positive = (x: string) => `nullif(greatest(CAST(${x} AS DOUBLE), 0), 0)`;
const withoutNulls = (list: string) => `coalesce(list_filter(${list}, lambda item: item IS NOT NULL), [])`;

function isTrue(flag: string): boolean {
  if (/^(true|false)$/i.test(flag)) return flag.toLowerCase() === "true";
  throw new VolleyError(
    "SQL_UNSUPPORTED",
    "the last operand of first, months_between and sort_array must be true or false",
  );
}

function offset(name: string): SparkFunction {
  const write = (x: string, rows = "1", fallback?: string) =>
    `${name}(${x}, ${rows}${fallback === undefined ? "" : `, ${typed("fallback", fallback, x)}`})`;
  return entry(1, 3, write, { kind: "call" });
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

/** Spark reads an inferred column in the session's time zone, and a `timestamp_ntz` in UTC. A TIMESTAMP can be either. */
function unixTimestamp(value = "current_timestamp", ...given: string[]): string {
  const steps = given.length > 0 ? given : parsingSteps(DEFAULT_PATTERN).map(quoteString);
  const instant = (x: string) => parsed("TIMESTAMPTZ", { instead: "tryToTimestamp" }, x, steps);
  const problem =
    "has no time zone, which unix_timestamp needs. Cast it to timestamp to read it in the session's timeZone";
  const seconds = (x: string) =>
    `CASE WHEN typeof(${x}) LIKE 'TIMESTAMP%' AND NOT (${isInstant(x)} OR ${IS_UTC})
      THEN ${failure(`CAST(${x} AS VARCHAR)`, problem, "DOUBLE")} ELSE epoch_us(${instant(x)}) / 1000000 END`;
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
  return `concat_ws(${separator}, ${values.map((value) => typed("strings", value)).join(", ")})`;
}

function split(value: string, regex: string, plain: string): string {
  return choose(
    value,
    (text) =>
      `CASE WHEN ${plain} = '' THEN string_split_regex(${text}, ${regex}) ELSE string_split(${text}, ${plain}) END`,
  );
}

function countDistinct(...values: string[]): string {
  if (values.length === 1) return `count(DISTINCT ${typed("distinct_key", ...values)})`;
  const key = (...columns: string[]) =>
    `CASE WHEN ${columns.map((x) => `${x} IS NOT NULL`).join(" AND ")} THEN ${structOf(columns.map((x, index) => [`f${index}`, x]))} END`;
  return `count(DISTINCT ${typed("distinct_key", once(values, key))})`;
}

function arrayContains(list: string, value: string): string {
  return once(
    [typed("searched_list", list, value), typed("searched_item", value, list)],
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

function initcap(text: string): string {
  const capitalized = (word: string) =>
    `upper(replace(left(${word}, 1), 'ß', 'S')) || CASE WHEN ${word} LIKE 'ß%' THEN 's' ELSE '' END || substr(${word}, 2)`;
  return `array_to_string(${eachItem(`string_split(${lower(text)}, ' ')`, capitalized)}, ' ')`;
}

/** A part of a month counts as a fraction of 31 days, unless both days have the same number or both end their months. */
function monthsBetween(end: string, start: string, rounds = "true"): string {
  const difference = once([asInstant(end), asInstant(start)], (...instants) => {
    const minus = (part: (day: string, instant: string) => string) =>
      `(${instants.map((instant) => part(`CAST(${instant} AS DATE)`, instant)).join(" - ")})`;
    const months = minus((day) => `(year(${day}) * 12 + month(${day}))`);
    const days = minus((day) => `day(${day})`);
    const seconds = minus(
      (day, instant) => `((epoch_us(${instant}) - epoch_us(${instantAt(`CAST(${day} AS TIMESTAMP)`)})) // 1000000)`,
    );
    const areLast = instants.map((instant) => `CAST(${instant} AS DATE) = last_day(CAST(${instant} AS DATE))`);
    return `${months} + CASE WHEN ${days} = 0 OR (${areLast.join(" AND ")}) THEN 0e0 ELSE (${days} * 86400 + ${seconds}) / 2678400e0 END`;
  });
  return isTrue(rounds) ? `(floor(${difference} * 1e8 + 5e-1) / 1e8)` : difference;
}

const WEEKDAYS = "sunday monday tuesday wednesday thursday friday saturday".split(" ");

function weekdayNumber(written: string): string[] {
  const name = written.toLowerCase();
  const index = WEEKDAYS.findIndex((day) => [day, day.slice(0, 2), day.slice(0, 3)].includes(name));
  if (index >= 0) return [String(index)];
  throw new VolleyError("INVALID_ARGUMENT", `nextDay takes a day of the week, such as "Mon", not "${written}"`);
}

function nextDay(date: string, weekday: string): string {
  return once([asDate(date)], (day) => `${day} + ${integer(`(${integer(weekday)} + 6 - dayofweek(${day})) % 7 + 1`)}`);
}

/** The fields of `extract`, by their names in Spark. */
const FIELDS: readonly (readonly [names: string, sql: (x: string) => string])[] = [
  ["year y years yr yrs", ofDate("year").sql],
  ["yearofweek", ofDate("isoyear").sql],
  ["quarter qtr", ofDate("quarter").sql],
  ["month mon mons months", ofDate("month").sql],
  ["week w weeks", ofDate("weekofyear").sql],
  ["day d days", ofDate("day").sql],
  ["dayofweek dow", dayOfWeek],
  ["dayofweek_iso dow_iso", ofDate("isodow").sql],
  ["doy", ofDate("dayofyear").sql],
  ["hour h hours hr hrs", ofTime("hour").sql],
  ["minute m min mins minutes", ofTime("minute").sql],
  ["second s sec seconds secs", (x) => `CAST(microsecond(${asLocalTime(x)}) * 0.000001 AS DECIMAL(8,6))`],
];

function fieldNamed(name: string): (x: string) => string {
  const [, sql] = FIELDS.find(([names]) => names.split(" ").includes(name.toLowerCase())) ?? [];
  if (sql !== undefined) return sql;
  const known = FIELDS.map(([names]) => names.split(" ")[0]).join(", ");
  throw new VolleyError("INVALID_ARGUMENT", `extract takes one of ${known} as field, not "${name}"`);
}

function checkedField(name: string): string[] {
  fieldNamed(name);
  return [name];
}

const EXTRACT = entry(2, 2, (name, x) => fieldNamed(unquoted(name))(x), {
  constant: { index: 0, convert: checkedField, shapesSql: true },
});

function pmod(dividend: string, divisor: string): string {
  const remainder = typed("%", dividend, divisor);
  return once(
    [remainder, divisor],
    (r, n) => `CASE WHEN ${r} < 0 THEN cast_to_type((${r} + ${n}) % ${n}, ${r}) ELSE ${r} END`,
  );
}

function mapOf(...operands: string[]): string {
  if (operands.length % 2 === 1) throw new VolleyError("INVALID_ARGUMENT", "a map needs a value after each key");
  const side = (first: number) => typed("array", ...operands.filter((_, index) => index % 2 === first));
  return sortedMap(side(0), side(1));
}

const AVERAGE = native("avg", 1, 1, { kind: "aggregate", operation: "avg" });
const ROW_ID = "(row_number() OVER () - 1)";

/**
 * Appends a window to a call. DuckDB cannot nest `monotonically_increasing_id` in a window, but a window without an
 * order already has the order of those ids.
 *
 * @throws SQL_UNSUPPORTED
 */
export function overWindow(call: string, window: string): string {
  if (!window.includes(ROW_ID)) return `${call} OVER ${window}`;
  if (
    /^\(order by (asc )?nulls first ?\)$/i.test(
      window.replace(typed("sort_key", ROW_ID), ROW_ID).replace(`${ROW_ID} `, ""),
    )
  )
    return `${call.replace(/^(dense_)?rank\(/, "row_number(")} OVER (ROWS UNBOUNDED PRECEDING)`;
  throw new VolleyError(
    "SQL_UNSUPPORTED",
    "monotonically_increasing_id can be in a window only as its whole, ascending order. Add it as a column first",
  );
}

/** The functions by Spark's SQL name. The name of a typed function is the same in camel case. */
export const SPARK_FUNCTIONS = {
  // Strings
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
  regexp_extract: entry(2, 3, (text, regex, group = "1") => `regexp_extract(${text}, ${regex}, ${integer(group)})`, {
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

  // Dates and times
  add_months: entry(2, 2, (date, months) => `CAST(${asDate(date)} + to_months(${integer(months)}) AS DATE)`),
  current_date: entry(0, 0, () => "CAST(current_timestamp AS DATE)"),
  current_timestamp: entry(0, 0, () => "current_timestamp"),
  date: entry(1, 1, (x) => asDate(x)),
  date_add: entry(2, 2, (date, days) => `(${asDate(date)} + ${integer(days)})`),
  date_format: entry(2, 2, (x, format) => `strftime(${asLocalTime(x)}, ${format})`, { constant: PRINTING }),
  date_part: EXTRACT,
  date_sub: entry(2, 2, (date, days) => `(${asDate(date)} - ${integer(days)})`),
  date_trunc: entry(2, 2, dateTrunc, { constant: { index: 0, convert: truncationUnit } }),
  datediff: entry(2, 2, (end, start) => integer(`${asDate(end)} - ${asDate(start)}`)),
  day: ofDate("day"),
  dayofmonth: ofDate("day"),
  dayofweek: entry(1, 1, dayOfWeek),
  dayofyear: ofDate("dayofyear"),
  extract: EXTRACT,
  from_unixtime: entry(
    1,
    2,
    (seconds, format = quoteString(printingFormat(DEFAULT_PATTERN))) =>
      `strftime(${choose(`to_timestamp(${sparkCast(seconds, "bigint", TRY_CAST)})`, localTimeAt)}, ${format})`,
    { constant: PRINTING },
  ),
  hour: ofTime("hour"),
  last_day: entry(1, 1, (x) => `last_day(${asDate(x)})`),
  minute: ofTime("minute"),
  month: ofDate("month"),
  months_between: entry(2, 3, monthsBetween),
  next_day: entry(2, 2, nextDay, { constant: { index: 1, convert: weekdayNumber } }),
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
  ceil: byType("ceil"),
  div: byType("//", 2),
  exp: native("exp"),
  floor: byType("floor"),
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
  pmod: entry(2, 2, pmod),
  pow: native("pow", 2),
  power: native("pow", 2),
  round: byType("round", 1, 2),
  sqrt: native("sqrt"),
  try_divide: byType("try_divide", 2),

  // Casts
  bigint: castFunction("bigint"),
  boolean: castFunction("boolean"),
  double: castFunction("double"),
  float: castFunction("float"),
  int: castFunction("int"),
  smallint: castFunction("smallint"),
  string: castFunction("string"),
  timestamp: castFunction("timestamp"),
  tinyint: castFunction("tinyint"),

  // Nulls and choices
  coalesce: byType("coalesce", 1, MANY),
  greatest: byType("greatest", 2, MANY),
  if: byType("CASE", 3),
  ifnull: byType("coalesce", 2),
  isnull: entry(1, 1, (x) => `(${x} IS NULL)`),
  least: byType("least", 2, MANY),
  nullif: entry(2, 2, (value, other) =>
    once([value, other], (x, y) => `CASE WHEN ${typed("=", x, y)} THEN NULL ELSE ${x} END`),
  ),
  nvl: byType("coalesce", 2),

  // Lists and maps
  array: byType("array", 0, MANY),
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
  map: entry(0, MANY, mapOf),
  size: entry(1, 1, (x) => integer(`cardinality(${x})`)),
  sort_array: entry(1, 2, (list, isAscending = "true") =>
    typed(isTrue(isAscending) ? "sort_ascending" : "sort_descending", list),
  ),

  // JSON
  from_json: entry(2, 2, (text, schema) => fromJson(text, unquoted(schema)), {
    constant: { index: 1, convert: checkedSchema, shapesSql: true },
  }),
  get_json_object: entry(2, 2, getJsonObject, { constant: { index: 1, convert: jsonPath } }),
  to_json: byType("json"),

  // Aggregates
  avg: AVERAGE,
  collect_list: native("list", 1, 1, { kind: "aggregate", finish: withoutNulls }),
  collect_set: entry(1, 1, (x) => `list(DISTINCT ${typed("distinct_key", x)})`, { kind: "call", finish: withoutNulls }),
  corr: native("corr", 2, 2, { kind: "call", finish: (call) => `nullif(${call}, CAST('NaN' AS DOUBLE))` }),
  count: native("count", 0, 1, { kind: "aggregate" }),
  count_distinct: entry(1, MANY, countDistinct, { kind: "call" }),
  first: entry(1, 2, (x, ignoresNulls = "false") => `${isTrue(ignoresNulls) ? "any_value" : "first"}(${x})`, {
    kind: "call",
  }),
  grouping: windowed("grouping", 1),
  listagg: entry(1, 2, (x) => `list(${x})`, {
    kind: "aggregate",
    finish: (list, separator = "''") =>
      `list_aggregate(${typed("strings", list)}, 'string_agg', coalesce(${separator}, ''))`,
  }),
  max: native("max", 1, 1, { kind: "aggregate", operation: "min_or_max" }),
  mean: AVERAGE,
  // DuckDB's median of decimals has their scale, which may lose half a unit.
  median: entry(1, 1, (x) => `median(CAST(${x} AS DOUBLE))`, { kind: "aggregate" }),
  min: native("min", 1, 1, { kind: "aggregate", operation: "min_or_max" }),
  // The exact percentile is within every accuracy.
  percentile_approx: entry(2, 3, (x, fraction) => `quantile_disc(${typed("percentile_value", x)}, ${fraction})`, {
    kind: "aggregate",
  }),
  stddev: aggregate("stddev"),
  sum: native("sum", 1, 1, { kind: "aggregate", operation: "sum" }),
  variance: aggregate("variance"),

  // Windows
  dense_rank: windowed("dense_rank"),
  lag: offset("lag"),
  lead: offset("lead"),
  monotonically_increasing_id: entry(0, 0, () => ROW_ID, { kind: "call" }),
  ntile: windowed("ntile", 1),
  rank: windowed("rank"),
  row_number: windowed("row_number"),
} satisfies Record<string, SparkFunction>;

export type SparkFunctionName = keyof typeof SPARK_FUNCTIONS;
