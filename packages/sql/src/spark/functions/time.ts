/** Spark's functions of dates and times. */

import { VolleyError } from "volley";
import { IS_UTC, PATTERN_MARK, quoteString } from "../../base/sql-text.js";
import { MICROSECONDS_PER_DAY } from "../../types/first-instant.js";
import { INSTANT, isFloat, isTimestamp, isZoned } from "../../types/sql-type.js";
import { asDate, asInstant, asLocalTime, sparkCast } from "../casts.js";
import { OFFSET_MARK, parsingSteps, printingSteps } from "../date-patterns.js";
import { instantAt, localTimeAt } from "../instants.js";
import { constantText, Operand, type Sql } from "../operand.js";
import { fromText, type OnError, TRY_CAST } from "../parse-text.js";
import { eachItem, failure, once } from "../templates.js";
import { asInteger, entry, integer, isTrue, type SparkFunction, unlessNull } from "./entry.js";

const DEFAULT_PATTERN = "yyyy-MM-dd HH:mm:ss";
const UNITS = "year quarter month week day hour minute second millisecond microsecond".split(" ");
const UNIT_ALIASES: Readonly<Record<string, string>> = {
  yyyy: "year",
  yy: "year",
  mon: "month",
  mm: "month",
  dd: "day",
};

const PRINTING = { index: 1, convert: (pattern: string) => printingSteps(pattern) };
const PARSING = { index: 1, convert: parsingSteps };

const ofDate = (name: string) => (x: Operand) => integer(`${name}(${asDate(x)})`);
const ofTime = (name: string) => (x: Operand) => integer(`${name}(${asLocalTime(x)})`);
const dayOfWeek = (x: Operand) => integer(`dayofweek(${asDate(x)}) + 1`);
const CLOCK = { traits: ["clock"] } as const;

/** Converts `value` to a DATE or a TIMESTAMPTZ. `steps` are the results of `parsingSteps`, or none without a pattern. */
function parsed(type: "DATE" | "TIMESTAMPTZ", onError: OnError, value: Operand, steps: readonly Sql[]): string {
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
  if (value.type.id !== "DATE" && !isTimestamp(value.type) && value.type.id !== "UNKNOWN")
    return fromText(value, parse, type, onError, "does not fit the datetime pattern");
  return type === "DATE" ? asDate(value) : asInstant(value);
}

/** A date needs no pattern, but a CSV file may have it as text, which the query then gets. DuckDB's optimizer removes the mark. */
function withPattern(value: Operand, steps: readonly Sql[]): Operand {
  const isMarked = steps.length > 0 && (value.type.id === "DATE" || isTimestamp(value.type));
  return isMarked ? value.with(`CASE WHEN '${PATTERN_MARK}' IS NOT NULL THEN ${value} END`) : value;
}

function parsing(type: "DATE" | "TIMESTAMPTZ", onError: OnError): SparkFunction {
  return entry("time | dated parsing", (x, ...steps) => parsed(type, onError, withPattern(x, steps), steps), {
    constant: PARSING,
  });
}

/**
 * Returns a row for each window that contains a time, the latest first. Windows begin at the multiples of `slide` since 1970
 * in UTC. Both lengths are microseconds.
 */
export function timeWindows(time: Operand, size: Sql, slide: Sql): string {
  const isLocal = isTimestamp(time.type) && !isZoned(time.type);
  const at = (micros: string) => `${isLocal ? "make_timestamp" : "make_timestamptz"}(${micros})`;
  const starts = once(
    [`epoch_us(${isLocal ? time : asInstant(time)})`],
    (micros) => `range(${micros} - (${micros} % ${slide} + ${slide}) % ${slide}, ${micros} - ${size}, -${slide})`,
  );
  return `unnest(${eachItem(starts, (start) => `struct_pack("start" := ${at(start)}, "end" := ${at(`${start} + ${size}`)})`)})`;
}

/** Spark reads an inferred column in the session's time zone, and a `timestamp_ntz` in UTC. A TIMESTAMP can be either. */
function unixTimestamp(time = new Operand("current_timestamp", INSTANT), ...given: Operand[]): string {
  const value = withPattern(time, given);
  const steps = given.length > 0 ? given : parsingSteps(DEFAULT_PATTERN).map(quoteString);
  const seconds = (x: Operand) =>
    `epoch_us(${parsed("TIMESTAMPTZ", { instead: "tryToTimestamp" }, x, steps)}) / 1000000`;
  const problem =
    "has no time zone, which unix_timestamp needs. Cast it to timestamp to read it in the session's timeZone";
  const checked = (x: Operand) =>
    `CASE WHEN ${IS_UTC} THEN ${seconds(x)} ELSE ${failure(`CAST(${x} AS VARCHAR)`, problem, "DOUBLE")} END`;
  const isLocal = isTimestamp(value.type) && !isZoned(value.type);
  return `CAST(trunc(${isLocal ? once([value], checked) : seconds(value)}) AS BIGINT)`;
}

/** `offsets` are the fields of the format that print the offset from UTC. */
function dateFormat(value: Operand, format: Sql, ...offsets: Sql[]): string {
  if (offsets.length === 0) return `strftime(${asLocalTime(value)}, ${format})`;
  const mark = quoteString(OFFSET_MARK);
  return once([asInstant(value)], (instant) => {
    const local = localTimeAt(instant);
    const seconds = `((epoch_us(${local}) - epoch_us(${instant})) // 1000000)`;
    const fill = (text: string, field: Sql) =>
      `replace(${text}, ${mark} || ${field} || ${mark}, ${offsetText(seconds, field)})`;
    return offsets.reduce<string>(fill, `strftime(${local}, ${format})`);
  });
}

function offsetText(seconds: string, field: Sql): string {
  return once([seconds], (offset) => {
    const colon = `CASE WHEN ${field} IN ('XXX', 'XXXXX', 'ZZZZZ') THEN ':' ELSE '' END`;
    const minutes = `abs(${offset}) // 60 % 60`;
    const part = (value: string, isShown: string) =>
      `CASE WHEN ${isShown} THEN ${colon} || printf('%02d', ${value}) ELSE '' END`;
    return `CASE WHEN ${offset} = 0 AND ${field} NOT IN ('Z', 'ZZ', 'ZZZ') THEN 'Z'
      ELSE CASE WHEN ${offset} < 0 THEN '-' ELSE '+' END || printf('%02d', abs(${offset}) // 3600)
        || ${part(minutes, `${field} <> 'X' OR ${minutes} > 0`)}
        || ${part(`abs(${offset}) % 60`, `length(${field}) > 3 AND ${offset} % 60 <> 0`)} END`;
  });
}

function fromUnixtime(seconds: Operand, ...given: Operand[]): string {
  const [format = "", ...offsets] = given.length > 0 ? given : printingSteps(DEFAULT_PATTERN).map(quoteString);
  const instant = `to_timestamp(${sparkCast(seconds, "bigint", TRY_CAST)})`;
  return dateFormat(new Operand(instant, INSTANT), format, ...offsets);
}

function truncationUnit(written: string): string[] {
  const unit = UNITS.find((name) => name === (UNIT_ALIASES[written.toLowerCase()] ?? written.toLowerCase()));
  if (unit !== undefined) return [unit];
  throw new VolleyError("INVALID_ARGUMENT", `dateTrunc takes one of ${UNITS.join(", ")} as unit, not "${written}"`);
}

function dateTrunc(unit: Operand, value: Operand): string {
  return once([asInstant(value)], (instant) => {
    const local = `CAST(${instant} AS TIMESTAMP)`;
    const truncated = (time: string) => `system.main.date_trunc(${unit}, ${time})`;
    // Within the hour that the clock shows twice, the result keeps the offset of the value.
    return `CASE WHEN ${IS_UTC} THEN make_timestamptz(epoch_us(${truncated(`make_timestamp(epoch_us(${instant}))`)}))
      WHEN ${unit} IN ('year', 'quarter', 'month', 'week', 'day') THEN ${instantAt(truncated(local))}
      ELSE make_timestamptz(epoch_us(${instant}) - epoch_us(${local}) + epoch_us(${truncated(local)})) END`;
  });
}

/** A part of a month counts as a fraction of 31 days, unless both days have the same number or both end their months. */
function monthsBetween(end: Operand, start: Operand, rounds?: Operand): string {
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
  return isTrue(rounds, true) ? `(floor(${difference} * 1e8 + 5e-1) / 1e8)` : difference;
}

const WEEKDAYS = "sunday monday tuesday wednesday thursday friday saturday".split(" ");

function weekdayNumber(written: string): string[] {
  const name = written.toLowerCase();
  const index = WEEKDAYS.findIndex((day) => [day, day.slice(0, 2), day.slice(0, 3)].includes(name));
  if (index >= 0) return [String(index)];
  throw new VolleyError("INVALID_ARGUMENT", `nextDay takes a day of the week, such as "Mon", not "${written}"`);
}

function nextDay(date: Operand, weekday: Operand): string {
  return once([asDate(date)], (day) => `${day} + ${integer(`(${integer(weekday)} + 6 - dayofweek(${day})) % 7 + 1`)}`);
}

/** The fields of `extract`, by their names in Spark. */
const FIELDS: readonly (readonly [names: string, sql: (x: Operand) => string])[] = [
  ["year y years yr yrs", ofDate("year")],
  ["yearofweek", ofDate("isoyear")],
  ["quarter qtr", ofDate("quarter")],
  ["month mon mons months", ofDate("month")],
  ["week w weeks", ofDate("weekofyear")],
  ["day d days", ofDate("day")],
  ["dayofweek dow", dayOfWeek],
  ["dayofweek_iso dow_iso", ofDate("isodow")],
  ["doy", ofDate("dayofyear")],
  ["hour h hours hr hrs", ofTime("hour")],
  ["minute m min mins minutes", ofTime("minute")],
  ["second s sec seconds secs", (x) => `CAST(microsecond(${asLocalTime(x)}) * 0.000001 AS DECIMAL(8,6))`],
];

function fieldNamed(name: string): (x: Operand) => string {
  const [, sql] = FIELDS.find(([names]) => names.split(" ").includes(name.toLowerCase())) ?? [];
  if (sql !== undefined) return sql;
  const known = FIELDS.map(([names]) => names.split(" ")[0]).join(", ");
  throw new VolleyError("INVALID_ARGUMENT", `extract takes one of ${known} as field, not "${name}"`);
}

function checkedField(name: string): string[] {
  fieldNamed(name);
  return [name];
}

const EXTRACT = entry("field time", (name, x) => fieldNamed(constantText(name))(x), {
  constant: { index: 0, convert: checkedField, shapesSql: true },
});

function periodUnit(written: string): string[] {
  const unit = UNIT_ALIASES[written.toLowerCase()] ?? written.toLowerCase();
  if (["year", "quarter", "month", "week"].includes(unit)) return [unit];
  throw new VolleyError("INVALID_ARGUMENT", `trunc takes year, quarter, month or week as unit, not "${written}"`);
}

/** Spark drops what a double has below a microsecond. */
function makeTimestamp(...operands: Operand[]): string {
  const [seconds, zone] = operands.slice(5);
  const local = `make_timestamp(${operands.slice(0, 5).map(asInteger).join(", ")}, CAST(${seconds} AS DOUBLE))`;
  if (zone === undefined) return once([local], instantAt);
  return inZone(new Operand(`make_timestamptz(epoch_us(${local}))`, INSTANT), zone, "to");
}

function timestampSeconds(seconds: Operand): string {
  const microseconds = isFloat(seconds.type)
    ? once([`CAST(${seconds} AS DOUBLE)`], (x) => `CASE WHEN isfinite(${x}) THEN CAST(trunc(${x} * 1e6) AS BIGINT) END`)
    : `CAST(CAST(${seconds} AS DECIMAL(25,6)) * 1000000 AS BIGINT)`;
  return `make_timestamptz(${microseconds})`;
}

const FIXED_OFFSET = String.raw`'^(?:UTC|GMT|UT)?(?:Z|([+-])(\d\d?)(?::?(\d\d))?)$'`;

/** Moves an instant by the offset of a zone, which is a name or a fixed offset. `direction` is from or to UTC. */
function inZone(value: Operand, timeZone: Operand, direction: "from" | "to"): string {
  return unlessNull([`epoch_us(${asInstant(value)})`, timeZone], (micros, zone) => {
    const part = (group: number) => `regexp_extract(${zone}, ${FIXED_OFFSET}, ${group})`;
    const signed = (group: number) => `CAST(${part(1)} || '0' || ${part(group)} AS BIGINT)`;
    const offset = `(${signed(2)} * 60 + ${signed(3)}) * 60000000`;
    const toLocal = (instant: string) => `epoch_us(timezone(${zone}, make_timestamptz(${instant})))`;
    const toInstant = (local: string) => `epoch_us(timezone(${zone}, make_timestamp(${local})))`;
    // As in `instantAt`, a local time that occurs twice is the first of its instants.
    const earlier = `${toInstant(`${micros} - ${MICROSECONDS_PER_DAY}`)} + ${MICROSECONDS_PER_DAY}`;
    const named =
      direction === "from"
        ? toLocal(micros)
        : `CASE WHEN ${toLocal(earlier)} = ${micros} THEN ${earlier} ELSE ${toInstant(micros)} END`;
    return `make_timestamptz(CASE WHEN regexp_matches(${zone}, ${FIXED_OFFSET})
      THEN ${micros} ${direction === "from" ? "+" : "-"} ${offset} ELSE ${named} END)`;
  });
}

export const TIME_FUNCTIONS = {
  add_months: entry("time count", (date, months) => `CAST(${asDate(date)} + to_months(${asInteger(months)}) AS DATE)`),
  current_date: entry("", () => "CAST(current_timestamp AS DATE)", CLOCK),
  current_timestamp: entry("", () => "current_timestamp", CLOCK),
  date: entry("time", (x) => asDate(x)),
  date_add: entry("time days", (date, days) => `(${asDate(date)} + ${integer(days)})`),
  date_format: entry("time printing", dateFormat, { constant: PRINTING }),
  date_part: EXTRACT,
  date_sub: entry("time days", (date, days) => `(${asDate(date)} - ${integer(days)})`),
  date_trunc: entry("unit time", dateTrunc, { constant: { index: 0, convert: truncationUnit } }),
  datediff: entry("time time", (end, start) => integer(`${asDate(end)} - ${asDate(start)}`)),
  day: entry("time", ofDate("day")),
  dayofmonth: entry("time", ofDate("day")),
  dayofweek: entry("time", dayOfWeek),
  dayofyear: entry("time", ofDate("dayofyear")),
  extract: EXTRACT,
  from_unixtime: entry("seconds printing?", fromUnixtime, { constant: PRINTING }),
  from_utc_timestamp: entry("time zone", (x, zone) => inZone(x, zone, "from")),
  hour: entry("time", ofTime("hour")),
  last_day: entry("time", (x) => `last_day(${asDate(x)})`),
  make_date: entry("year count count", (...parts) => `make_date(${parts.map(asInteger).join(", ")})`),
  make_timestamp: entry("year count count count count count zone?", makeTimestamp),
  minute: entry("time", ofTime("minute")),
  month: entry("time", ofDate("month")),
  months_between: entry("time time flag?", monthsBetween),
  next_day: entry("time weekday", nextDay, { constant: { index: 1, convert: weekdayNumber } }),
  quarter: entry("time", ofDate("quarter")),
  second: entry("time", ofTime("second")),
  timestamp_millis: entry("integer", (millis) => `make_timestamptz(CAST(${millis} AS BIGINT) * 1000)`),
  timestamp_seconds: entry("seconds", timestampSeconds),
  to_date: parsing("DATE", { instead: "tryToDate" }),
  to_timestamp: parsing("TIMESTAMPTZ", { instead: "tryToTimestamp" }),
  to_utc_timestamp: entry("time zone", (x, zone) => inZone(x, zone, "to")),
  trunc: entry("time period", (x, unit) => `CAST(system.main.date_trunc(${unit}, ${asDate(x)}) AS DATE)`, {
    constant: { index: 1, convert: periodUnit },
  }),
  try_to_date: parsing("DATE", "null"),
  try_to_timestamp: parsing("TIMESTAMPTZ", "null"),
  unix_micros: entry("instant", (x) => `epoch_us(${asInstant(x)})`),
  unix_millis: entry("instant", (x) =>
    once([`epoch_us(${asInstant(x)})`], (micros) => `((${micros} - (${micros} % 1000 + 1000) % 1000) // 1000)`),
  ),
  unix_timestamp: entry("dated? parsing?", unixTimestamp, {
    constant: PARSING,
    traits: (count) => (count === 0 ? ["clock"] : []),
  }),
  weekday: entry("time", (x) => integer(`isodow(${asDate(x)}) - 1`)),
  weekofyear: entry("time", ofDate("weekofyear")),
  year: entry("time", ofDate("year")),
} satisfies Record<string, SparkFunction>;
