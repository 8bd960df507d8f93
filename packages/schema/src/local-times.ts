/** Reads times without a zone in the time zone of a reader or of a SQL session. */

import { exactDate, nanosecondsOf } from "volley/internal";
import type { ScalarType, ValueType } from "./type.js";

const MS_PER_DAY = 86_400_000;

/** Returns a type whose Dates are parsed from text in `timeZone`, unless the text has its own. */
export function withTimeZone(type: ValueType, timeZone: string): ValueType {
  // A day, and the time on a wall clock, are no instants.
  return mapDates(type, (date) => (/^(date|local)/.test(date.stored ?? "") ? date : { ...date, timeZone }));
}

/** Replaces each part of the kind `date`, except in the keys of a map. */
export function mapDates(type: ValueType, replace: (date: ScalarType) => ValueType): ValueType {
  if (type.kind === "date") return replace(type);
  if (type.kind === "list") return { ...type, item: mapDates(type.item, replace) };
  if (type.kind === "map") return { ...type, value: mapDates(type.value, replace) };
  if (type.kind !== "struct") return type;
  return { ...type, fields: type.fields.map((field) => ({ ...field, type: mapDates(field.type, replace) })) };
}

/**
 * Returns a function that takes a Date whose fields in UTC are a local time, and returns its instant. As in Spark, a time
 * that the clock shows twice is the first, and one that it skips has the offset from before.
 */
export function localTimeConverter(timeZone: string): (local: Date) => Date {
  const format = new Intl.DateTimeFormat("en-US", { timeZone, timeZoneName: "longOffset" });
  const offsetAt = (ms: number) => {
    const [, sign, hours = 0, minutes = 0, seconds = 0] =
      /GMT([+-])(\d+):(\d+)(?::(\d+))?/.exec(format.format(ms)) ?? [];
    return (sign === "-" ? -1000 : 1000) * (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds));
  };
  // Formatting is slow, and nearly all days have one offset.
  const dayToOffsets = new Map<number, [before: number, after: number]>();
  return (local) => {
    const ms = local.getTime();
    const day = Math.floor(ms / MS_PER_DAY);
    const offsets = dayToOffsets.get(day) ?? [offsetAt((day - 1) * MS_PER_DAY), offsetAt((day + 2) * MS_PER_DAY)];
    dayToOffsets.set(day, offsets);
    const [before, after] = offsets;
    const isAfter = before !== after && offsetAt(ms - before) !== before && offsetAt(ms - after) === after;
    return exactDate(ms - (isAfter ? after : before), nanosecondsOf(local));
  };
}
