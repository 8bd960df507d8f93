/**
 * Spark's intervals across a change of the clocks. Spark keeps days, hours, minutes and seconds as one duration. It adds
 * each whole 24 hours as a day of the calendar, and then the rest as elapsed time. Operands and results are SQL text.
 */

import { IS_UTC } from "../base/sql-text.js";
import { MICROSECONDS_PER_DAY } from "../types/first-instant.js";
import { instantAt } from "./instants.js";
import { failure, once } from "./templates.js";

/** The forms in which DuckDB prints an interval with a unit below a day. */
const TIME_UNIT =
  /\bto_(hour|minute|(milli|micro)?second)s\(|'[\w .+-]*\d *(hour|min|(milli|micro)?sec|:\d)[\w :.+-]*'/i;

const months = (interval: string) => `to_months(CAST(year(${interval}) * 12 + month(${interval}) AS INTEGER))`;
const duration = (interval: string) => `epoch_us(${interval} - ${months(interval)})`;
const days = (interval: string) => `CAST(${duration(interval)} // ${MICROSECONDS_PER_DAY} AS INTEGER)`;
const rest = (interval: string) => `(${duration(interval)} % ${MICROSECONDS_PER_DAY})`;
const calendarPart = (interval: string) => `(${months(interval)} + to_days(${days(interval)}))`;

/** Whether an interval is written with hours, minutes or seconds, which makes Spark turn a date into an instant. */
export const hasTimeUnit = (interval: string) => TIME_UNIT.test(interval);

export function movedInstant(instant: string, operator: string, interval: string): string {
  return once(
    [instant, interval],
    (time, by) => `${time} ${operator} ${calendarPart(by)} ${operator} to_microseconds(${rest(by)})`,
  );
}

/** Without a unit below a day, the result has no time zone. The unit of a column is unknown, so its values are checked. */
export function movedDate(date: string, operator: string, interval: string): string {
  if (hasTimeUnit(interval)) return movedInstant(`(${instantAt(`CAST(${date} AS TIMESTAMP)`)})`, operator, interval);
  const problem = "is not a number of whole days. Cast the date to a timestamp first";
  return `(${date} ${operator} ${once([interval], (by) => checked(by, `${rest(by)} = 0`, by, problem))})`;
}

/** Returns the offset of a RANGE frame. DuckDB does not always apply the days of a mixed offset first. */
export function frameOffset(interval: string): string {
  const problem = "mixes days and hours in a RANGE frame. Order by unix_timestamp(...), and give the range in seconds";
  return once([interval], (by) =>
    checked(by, `${days(by)} = 0 OR ${rest(by)} = 0`, `${calendarPart(by)} + to_microseconds(${rest(by)})`, problem),
  );
}

/** In UTC the clocks never change, so every interval is valid. */
function checked(interval: string, isValid: string, result: string, problem: string): string {
  return `CASE WHEN ${IS_UTC} OR ${isValid} THEN ${result} ELSE ${failure(`CAST(${interval} AS VARCHAR)`, problem, "INTERVAL")} END`;
}
