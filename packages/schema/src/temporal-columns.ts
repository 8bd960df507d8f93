/** How the values of `Temporal` are stored: an Instant is a timestamp and a PlainDate is a date. The others have no column. */

import { type TemporalType, temporalTypeOf, warnOnce } from "volley/internal";

const DROPPED_DIGITS =
  "some Temporal.Instant values have digits below a millisecond, which their timestamp column does not keep, so they were rounded down. " +
  "To keep all digits, store String(instant)";

const CONVERSIONS: Readonly<Record<TemporalType, string | undefined>> = {
  Instant: undefined,
  PlainDate: undefined,
  ZonedDateTime: "an Instant with toInstant(), or to text with toString()",
  PlainDateTime: "an Instant with toZonedDateTime(zone).toInstant(), or to text with toString()",
  PlainTime: "text with toString()",
  PlainYearMonth: "a PlainDate with toPlainDate({ day: 1 }), or to text with toString()",
  PlainMonthDay: "a PlainDate with toPlainDate({ year }), or to text with toString()",
  Duration: "a number with total(unit), or to text with toString()",
};

/** Like `temporalTypeOf`, for any value. */
export function temporalTypeOfValue(value: unknown): TemporalType | undefined {
  return typeof value === "object" && value !== null ? temporalTypeOf(value) : undefined;
}

/** Whether a value is an Instant or a PlainDate. */
export function isTemporalTime(value: unknown): boolean {
  const type = temporalTypeOfValue(value);
  return type === "Instant" || type === "PlainDate";
}

/** Says what to convert a Temporal value without a column type to. Returns undefined for any other value. */
export function temporalAdvice(value: unknown): string | undefined {
  const type = temporalTypeOfValue(value);
  const conversion = type && CONVERSIONS[type];
  return conversion && `columns have no type for Temporal.${type} values; convert them to ${conversion}`;
}

/** Returns the ISO 8601 text of an Instant or a PlainDate, with all digits and without a calendar. */
export function temporalIsoText(value: unknown): string {
  if (temporalTypeOfValue(value) === "Instant") return String(value);
  return (value as { toString(options: object): string }).toString({ calendarName: "never" });
}

/**
 * Returns the Date that is stored for an Instant or a PlainDate, which is midnight UTC of that day, and any other value as
 * it is. The driver warns if an Instant loses digits.
 */
export function asStoredDate(value: unknown): unknown {
  if (value instanceof Date || !isTemporalTime(value)) return value;
  const { epochMilliseconds, epochNanoseconds } = value as { epochMilliseconds: number; epochNanoseconds?: bigint };
  if (epochNanoseconds === undefined) return new Date(`${temporalIsoText(value)}T00:00:00Z`);
  if (epochNanoseconds % 1_000_000n !== 0n) warnOnce("PRECISION_LOST", DROPPED_DIGITS);
  return new Date(epochMilliseconds);
}
