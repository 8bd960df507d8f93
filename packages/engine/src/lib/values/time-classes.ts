/** Converts between Dates and the three classes of `Temporal` that columns hold. A value without a zone has the Date's fields in UTC. */

import { exactDate, isDatePrototype, NANOSECONDS_PER_MS, nanosecondsOf } from "./exact-dates.js";
import { temporalTypeOf } from "./temporal.js";

export const TIME_CLASSES = ["Date", "Instant", "PlainDate", "PlainDateTime"] as const;
/** A class whose values are stored as a count of time since 1970. */
export type TimeClass = (typeof TIME_CLASSES)[number];

const MILLISECOND = BigInt(NANOSECONDS_PER_MS);

/** Returns undefined for any other object, and for instances of a user's subclass. */
export function timeClassOf(value: object): TimeClass | undefined {
  if (isDatePrototype(Object.getPrototypeOf(value) as object | null)) return "Date";
  const type = temporalTypeOf(value);
  return type === "Instant" || type === "PlainDate" || type === "PlainDateTime" ? type : undefined;
}

/** Whether `timeOfDate` restores the value from its Date, which has neither a calendar nor properties. */
export function isBareTime(value: object, timeClass: TimeClass): boolean {
  if (timeClassOf(value) !== timeClass || Object.keys(value).length > 0) return false;
  return timeClass === "Date" || timeClass === "Instant" || (value as Temporal.PlainDate).calendarId === "iso8601";
}

/** Returns the Date that is a number of nanoseconds after 1970. */
export function dateOfNanoseconds(nanoseconds: bigint): Date {
  const rest = Number(nanoseconds % MILLISECOND);
  const time = Number(nanoseconds / MILLISECOND);
  return rest < 0 ? exactDate(time - 1, rest + NANOSECONDS_PER_MS) : exactDate(time, rest);
}

/** The inverse of `dateOfNanoseconds`, for a valid Date. */
export function epochNanosecondsOf(date: Date): bigint {
  return BigInt(date.getTime()) * MILLISECOND + BigInt(nanosecondsOf(date));
}

/** Returns the Date for a value of `timeClass`. */
export function dateOfTime(value: object, timeClass: TimeClass): Date {
  if (timeClass === "Date") return value as Date;
  if (timeClass === "Instant") return dateOfNanoseconds((value as Temporal.Instant).epochNanoseconds);
  const given = value as Temporal.PlainDateTime;
  const local = given.calendarId === "iso8601" ? given : given.withCalendar("iso8601");
  // Date.UTC would read the years 0 to 99 as 1900 to 1999.
  const date = new Date(0);
  date.setUTCFullYear(local.year, local.month - 1, local.day);
  if (timeClass === "PlainDate") return date;
  const time = date.setUTCHours(local.hour, local.minute, local.second, local.millisecond);
  return exactDate(time, local.microsecond * 1000 + local.nanosecond);
}

/** The inverse of `dateOfTime`, for a valid Date. */
export function timeOfDate(date: Date, timeClass: TimeClass): object {
  if (timeClass === "Date") return date;
  if (timeClass === "Instant") return new Temporal.Instant(epochNanosecondsOf(date));
  const day = [date.getUTCFullYear(), date.getUTCMonth() + 1, date.getUTCDate()] as const;
  if (timeClass === "PlainDate") return new Temporal.PlainDate(...day);
  const time = [date.getUTCHours(), date.getUTCMinutes(), date.getUTCSeconds(), date.getUTCMilliseconds()] as const;
  const nanoseconds = nanosecondsOf(date);
  return new Temporal.PlainDateTime(...day, ...time, Math.floor(nanoseconds / 1000), nanoseconds % 1000);
}
