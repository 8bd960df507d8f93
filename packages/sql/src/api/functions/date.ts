/** Spark's functions of dates and times. They read an instant, which is a TIMESTAMPTZ, in the session's time zone. */

import { parseDuration } from "volley/internal";
import { call, literal } from "../../expression/node.js";
import { invalidArgument } from "../arguments.js";
import type { ColumnOrName } from "../column.js";
import {
  Column,
  type Missing,
  type Numeric,
  type Result,
  sparkFunction,
  type Textual,
  type TypeOf,
  toColumn,
} from "../column.js";
import { flag } from "./general.js";

/** The units of `dateTrunc`. A week begins on Monday. */
export type DateUnit =
  | "year"
  | "yyyy"
  | "yy"
  | "quarter"
  | "month"
  | "mon"
  | "mm"
  | "week"
  | "day"
  | "dd"
  | "hour"
  | "minute"
  | "second"
  | "millisecond"
  | "microsecond";

/**
 * Converts to a DATE. Without a pattern, text is in ISO 8601. Text that does not parse is `SQL_EXECUTION`; see `tryToDate`.
 *
 * A pattern has the fields `yyyy yy MMMM MMM MM M dd d HH H hh h mm ss a E EEE EEEE`, runs of `S`, `Z` and `X`, and text in
 * single quotes. Any other letter throws `INVALID_ARGUMENT`. `yy` is 2000 to 2099, and a missing year is 1970.
 *
 * @example toDate(c.day, "dd/MM/yyyy")
 */
export function toDate<T extends string | Date | Missing>(column: ColumnOrName<T>, pattern?: string): Result<Date, T> {
  return sparkFunction("to_date", [column, pattern]);
}

/**
 * Like `toDate`, but text that does not parse becomes null.
 *
 * @example tryToDate(c.day, "dd/MM/yyyy")
 */
export function tryToDate(column: ColumnOrName<string | Date | Missing>, pattern?: string): Column<Date | null> {
  return sparkFunction("try_to_date", [column, pattern]);
}

/**
 * Converts to an instant, with a pattern as in `toDate`. A time without an offset is in the session's time zone, and a number
 * without a pattern is Unix seconds. Text that does not parse is `SQL_EXECUTION`; see `tryToTimestamp`.
 *
 * @example toTimestamp(c.time, "dd/MMM/yyyy:HH:mm:ss Z")
 */
export function toTimestamp<T extends string | number | bigint | Date | Missing>(
  column: ColumnOrName<T>,
  pattern?: string,
): Result<Date, T> {
  return sparkFunction("to_timestamp", [column, pattern]);
}

/**
 * Like `toTimestamp`, but text that does not parse becomes null.
 *
 * @example tryToTimestamp(c.time, "M/d/yyyy h:mm a")
 */
export function tryToTimestamp(
  column: ColumnOrName<string | number | bigint | Date | Missing>,
  pattern?: string | Column<string>,
): Column<Date | null> {
  return sparkFunction("try_to_timestamp", [column, pattern]);
}

/**
 * Returns the whole seconds since 1970, or those of the current time without a column. Text is parsed as in `toTimestamp`,
 * by default with the pattern `yyyy-MM-dd HH:mm:ss`.
 *
 * @throws SQL_EXECUTION for a TIMESTAMP without a zone, unless the session's `timeZone` is UTC. Cast it to `timestamp` first.
 * @example unixTimestamp(c.end).minus(unixTimestamp(c.start))
 */
export function unixTimestamp<T extends string | Date | Missing = Date>(
  column?: ColumnOrName<T>,
  pattern?: string,
): Result<number, T> {
  return sparkFunction("unix_timestamp", [column, pattern]);
}

/**
 * Formats seconds since 1970 as `dateFormat` does, by default with the pattern `yyyy-MM-dd HH:mm:ss`.
 *
 * @example fromUnixtime(c.millis.div(1000), "yyyy-MM-dd")
 */
export function fromUnixtime<T extends number | bigint | Missing>(
  column: ColumnOrName<T>,
  pattern?: string,
): Result<string, T> {
  return sparkFunction("from_unixtime", [column, pattern]);
}

/**
 * Formats a date or a time in English. The pattern has the fields
 * `yyyy yy MMMM MMM MM M dd d HH H hh h mm ss SSS SSSSSS a E EEE EEEE`, runs of `Z` and `X` for the offset, and text in
 * single quotes. Any other letter throws * `INVALID_ARGUMENT`.
 *
 * @example dateFormat(c.day, "yyyy-MM")
 */
export function dateFormat<T extends Date | Missing>(column: ColumnOrName<T>, pattern: string): Result<string, T> {
  return sparkFunction("date_format", [column, pattern]);
}

/**
 * Returns the date in the session's time zone. It is the same for all rows of a query.
 *
 * @example dateDiff(currentDate(), c.day)
 */
export function currentDate(): Column<Date> {
  return sparkFunction("current_date", []);
}

/**
 * Returns the current instant. It is the same for all rows of a query.
 *
 * @example orders.withColumn("loaded", () => currentTimestamp())
 */
export function currentTimestamp(): Column<Date> {
  return sparkFunction("current_timestamp", []);
}

/**
 * Returns the year. An instant is read in the session's time zone.
 *
 * @example year(c.time)
 */
export function year<T extends Date | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("year", [column]);
}

/**
 * Returns the quarter, from 1 to 4. An instant is read in the session's time zone.
 *
 * @example quarter(c.time)
 */
export function quarter<T extends Date | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("quarter", [column]);
}

/**
 * Returns the month, from 1 to 12. An instant is read in the session's time zone.
 *
 * @example month(c.time)
 */
export function month<T extends Date | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("month", [column]);
}

/**
 * Returns the ISO 8601 week, from 1 to 53. An instant is read in the session's time zone.
 *
 * @example weekOfYear(c.time)
 */
export function weekOfYear<T extends Date | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("weekofyear", [column]);
}

/**
 * Returns the day of the month, from 1 to 31. An instant is read in the session's time zone.
 *
 * @example dayOfMonth(c.time)
 */
export function dayOfMonth<T extends Date | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("dayofmonth", [column]);
}

/**
 * Returns the day of the week, from 1 for Sunday to 7 for Saturday. An instant is read in the session's time zone.
 *
 * @example dayOfWeek(c.time)
 */
export function dayOfWeek<T extends Date | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("dayofweek", [column]);
}

/**
 * Returns the hour, from 0 to 23. An instant is read in the session's time zone.
 *
 * @example hour(c.time)
 */
export function hour<T extends Date | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("hour", [column]);
}

/**
 * Returns the minute, from 0 to 59. An instant is read in the session's time zone.
 *
 * @example minute(c.time)
 */
export function minute<T extends Date | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("minute", [column]);
}

/**
 * Returns the DATE a number of days later. A time of day is dropped.
 *
 * @example dateAdd(c.day, 30)
 */
export function dateAdd<T extends Date | Missing, O extends Numeric>(
  column: ColumnOrName<T>,
  days: O | string,
): Result<Date, T, O> {
  return sparkFunction("date_add", [column, days]);
}

/**
 * Returns the DATE a number of days earlier. A time of day is dropped.
 *
 * @example dateSub(c.day, 7)
 */
export function dateSub<T extends Date | Missing, O extends Numeric>(
  column: ColumnOrName<T>,
  days: O | string,
): Result<Date, T, O> {
  return sparkFunction("date_sub", [column, days]);
}

/**
 * Returns the DATE a number of months later, or the last day of that month if it is shorter.
 *
 * @example addMonths(c.day, -1)
 */
export function addMonths<T extends Date | Missing, O extends Numeric>(
  column: ColumnOrName<T>,
  months: O | string,
): Result<Date, T, O> {
  return sparkFunction("add_months", [column, months]);
}

/**
 * Returns the number of days from `start` to `end`. Times of day are ignored.
 *
 * @example dateDiff(c.shipped, c.ordered)
 */
export function dateDiff<A extends Column<Date | Missing> | Date, B extends Column<Date | Missing> | Date>(
  end: A | string,
  start: B | string,
): Result<number, TypeOf<A>, B> {
  return sparkFunction("datediff", [end, start]);
}

/**
 * Returns the instant at which the unit begins, in the session's time zone.
 *
 * @example dateTrunc("month", c.time)
 */
export function dateTrunc<T extends Date | Missing>(
  unit: DateUnit | Uppercase<DateUnit>,
  column: ColumnOrName<T>,
): Result<Date, T> {
  return sparkFunction("date_trunc", [unit, column]);
}

/**
 * Returns the day of the year, from 1.
 *
 * @example dayOfYear(c.day)
 */
export function dayOfYear<T extends string | Date | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("dayofyear", [column]);
}

/**
 * Returns a field: `year`, `yearofweek`, `quarter`, `month`, `week`, `day`, `dayofweek`, `dayofweek_iso`, `doy`, `hour`,
 * `minute`, or `second` with its fraction. Any other name throws `INVALID_ARGUMENT`.
 *
 * @example extract("week", c.day)
 */
export function extract<T extends string | Date | Missing>(
  field: string | Column<string>,
  column: ColumnOrName<T>,
): Result<number, T> {
  return sparkFunction("extract", [field, column]);
}

/**
 * Returns the months from `start` to `end`. They are whole if both have the same day of the month, or both end their months.
 * Otherwise the rest is a fraction of 31 days, with 8 places unless `roundOff` is false.
 *
 * @example monthsBetween(c.shipped, c.ordered)
 */
export function monthsBetween<T extends string | Date | Missing, O extends Column<string | Date | Missing> | Date>(
  end: ColumnOrName<T>,
  start: O | string,
  roundOff = true,
): Result<number, T, O> {
  return sparkFunction("months_between", [end, start, flag(roundOff, "monthsBetween", "roundOff")]);
}

/**
 * Returns the first later date that is a certain day of the week, such as `"Mo"`, `"Mon"` or `"Monday"`.
 *
 * @example nextDay(c.day, "Mon")
 */
export function nextDay<T extends string | Date | Missing>(
  column: ColumnOrName<T>,
  dayOfWeek: string,
): Result<Date, T> {
  return sparkFunction("next_day", [column, dayOfWeek]);
}

/**
 * Returns the whole seconds, from 0 to 59.
 *
 * @example second(c.time)
 */
export function second<T extends string | Date | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("second", [column]);
}

/**
 * Returns the last day of the month, as a DATE.
 *
 * @example lastDay(c.day)
 */
export function lastDay<T extends string | Date | Missing>(column: ColumnOrName<T>): Result<Date, T> {
  return sparkFunction("last_day", [column]);
}

/**
 * Returns the DATE of a year, a month and a day. One that does not exist is `SQL_EXECUTION`.
 *
 * @example makeDate(c.year, 12, 31)
 */
export function makeDate<Y extends Numeric, M extends Numeric, D extends Numeric>(
  year: Y | string,
  month: M | string,
  day: D | string,
): Result<Date, TypeOf<Y>, M | D> {
  return sparkFunction("make_date", [year, month, day]);
}

/**
 * Returns the DATE on which the year, quarter, month or week begins. Any other unit throws `INVALID_ARGUMENT`.
 *
 * @example trunc(c.day, "month")
 */
export function trunc<T extends string | Date | Missing>(
  column: ColumnOrName<T>,
  unit: DateUnit | Uppercase<DateUnit>,
): Result<Date, T> {
  return sparkFunction("trunc", [column, unit]);
}

/**
 * Returns the instant of seconds since 1970, which may have a fraction.
 *
 * @example timestampSeconds(c.seconds)
 */
export function timestampSeconds<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<Date, T> {
  return sparkFunction("timestamp_seconds", [column]);
}

/**
 * Moves an instant forward by the offset of a zone, so that its time in UTC is the zone's local time. The zone is a name
 * or an offset such as `+05:30`.
 *
 * @example fromUtcTimestamp(c.time, "Asia/Tokyo")
 */
export function fromUtcTimestamp<T extends string | Date | Missing, O extends Textual>(
  column: ColumnOrName<T>,
  zone: O,
): Result<Date, T, O> {
  return sparkFunction("from_utc_timestamp", [column, zone]);
}

/**
 * The inverse of `fromUtcTimestamp`: takes the time of an instant in UTC for a local time of the zone.
 *
 * @example toUtcTimestamp(c.time, "Asia/Tokyo")
 */
export function toUtcTimestamp<T extends string | Date | Missing, O extends Textual>(
  column: ColumnOrName<T>,
  zone: O,
): Result<Date, T, O> {
  return sparkFunction("to_utc_timestamp", [column, zone]);
}

/**
 * Returns the time window of a row, from `start`, inclusive, to `end`, exclusive. Windows begin at the multiples of `slide`
 * since 1970 in UTC. With a `slide` that is shorter than `duration`, a row is repeated for each of its windows. A row whose
 * time is null is in no window, and is left out.
 *
 * @param duration milliseconds, or text such as "5 minutes"
 * @param slide the time between the starts of two windows. The default is `duration`
 * @throws INVALID_ARGUMENT unless both are positive, and `slide` is at most `duration`
 * @example window(c.time, "10 minutes", "5 minutes")
 * @see Spark's `functions.window`
 * @experimental
 */
export function window(
  time: ColumnOrName<string | Date | Missing>,
  duration: number | string,
  slide: number | string = duration,
): Column<{ start: Date; end: Date }> {
  const micros = (length: number | string) => Math.round(parseDuration(length, "window") * 1000);
  if (micros(slide) === 0 || micros(slide) > micros(duration) || !Number.isSafeInteger(micros(duration)))
    throw invalidArgument("window", "a positive duration, and a slide that is not longer", [duration, slide]);
  const lengths = [duration, slide].map((length) => literal(String(micros(length))));
  return new Column(call("time_window", toColumn(time, "window").node, ...lengths), { kind: "generator" });
}

/** The same as `dayOfMonth`. */
export function day<T extends string | Date | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("day", [column]);
}

/**
 * Returns the day of the week, from 0 for Monday to 6 for Sunday.
 *
 * @example weekday(c.day)
 */
export function weekday<T extends string | Date | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("weekday", [column]);
}

/**
 * Returns the microseconds since 1970.
 *
 * @example unixMicros(c.time)
 */
export function unixMicros<T extends string | Date | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("unix_micros", [column]);
}

/**
 * Returns the whole milliseconds since 1970.
 *
 * @example unixMillis(c.time)
 */
export function unixMillis<T extends string | Date | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("unix_millis", [column]);
}

/**
 * Returns the instant of whole milliseconds since 1970.
 *
 * @example timestampMillis(c.millis)
 */
export function timestampMillis<T extends number | bigint | Missing>(column: ColumnOrName<T>): Result<Date, T> {
  return sparkFunction("timestamp_millis", [column]);
}

/**
 * Returns the instant of a local time, in a zone or else in the session's. One that does not exist is `SQL_EXECUTION`.
 *
 * @example makeTimestamp(c.year, 12, 31, 23, 59, 59.5)
 */
export function makeTimestamp(
  year: Numeric | string,
  month: Numeric | string,
  day: Numeric | string,
  hour: Numeric | string,
  minute: Numeric | string,
  seconds: Numeric | string,
  zone?: Textual,
): Column<Date | null> {
  return sparkFunction("make_timestamp", [year, month, day, hour, minute, seconds, zone]);
}
