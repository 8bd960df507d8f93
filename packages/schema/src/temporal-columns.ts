/** How the values of `Temporal` are stored: an Instant as a timestamp, a PlainDate as a date, and a PlainDateTime as a local timestamp. */

import { dateOfTime, nanosecondsOf, type TemporalType, type TimeClass, temporalTypeOf } from "volley/internal";

const CONVERSIONS: Readonly<Record<TemporalType, string | undefined>> = {
  Instant: undefined,
  PlainDate: undefined,
  ZonedDateTime: "an Instant with toInstant(), or to text with toString()",
  PlainDateTime: undefined,
  PlainTime: "text with toString()",
  PlainYearMonth: "a PlainDate with toPlainDate({ day: 1 }), or to text with toString()",
  PlainMonthDay: "a PlainDate with toPlainDate({ year }), or to text with toString()",
  Duration: "a number with total(unit), or to text with toString()",
};

/** Like `temporalTypeOf`, for any value. */
export function temporalTypeOfValue(value: unknown): TemporalType | undefined {
  return typeof value === "object" && value !== null ? temporalTypeOf(value) : undefined;
}

/** Whether a value is an Instant, a PlainDate or a PlainDateTime. */
export function isTemporalTime(value: unknown): boolean {
  const type = temporalTypeOfValue(value);
  return type === "Instant" || type === "PlainDate" || type === "PlainDateTime";
}

/** Says what to convert a Temporal value without a column type to. Returns undefined for any other value. */
export function temporalAdvice(value: unknown): string | undefined {
  const type = temporalTypeOfValue(value);
  const conversion = type && CONVERSIONS[type];
  return conversion && `columns have no type for Temporal.${type} values; convert them to ${conversion}`;
}

/** Returns the ISO 8601 text of such a value, with all digits and without a calendar. */
export function temporalIsoText(value: unknown): string {
  if (temporalTypeOfValue(value) === "Instant") return String(value);
  return (value as { toString(options: object): string }).toString({ calendarName: "never" });
}

/** Returns the Date that is stored for a Temporal value, whose fields in UTC are those of a plain one. Other values stay as they are. */
export function asStoredDate(value: unknown): unknown {
  if (value instanceof Date || !isTemporalTime(value)) return value;
  return dateOfTime(value as object, temporalTypeOfValue(value) as TimeClass);
}

/** Whether a Date or a Temporal value has digits below a microsecond. */
export function hasNanoseconds(time: unknown): boolean {
  return nanosecondsOf(asStoredDate(time) as Date) % 1000 !== 0;
}
