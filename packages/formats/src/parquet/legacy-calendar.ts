/** Rejects the old dates and timestamps of a file that Spark wrote in the Julian calendar. */

import type { FileMetaData, SchemaTree } from "hyparquet";
import { legacyCalendarError, legacyCalendarLimit } from "./calendar-limit.js";

type TimeReader = (ticks: number | bigint) => unknown;

/** Wraps the reader of a date or timestamp column whose unit is `tick` nanoseconds. */
export type CalendarCheck = (column: SchemaTree, tick: bigint, read: TimeReader) => TimeReader;

export function calendarCheck(path: string, { key_value_metadata: entries = [] }: FileMetaData): CalendarCheck {
  const metadata = new Map(entries.map(({ key, value }) => [key, value ?? ""]));
  return ({ element, path: names }, tick, read) => {
    const { type, logical_type: logical } = element;
    // Spark never shifts a timestamp without a time zone.
    if (logical?.type === "TIMESTAMP" && !logical.isAdjustedToUTC) return read;
    const limit = legacyCalendarLimit(metadata, type === "INT32" || type === "INT96" ? type : "INT64");
    if (limit === undefined) return read;
    const first = (BigInt(limit.getTime()) * 1_000_000n) / tick;
    return (ticks) => {
      if (ticks < first) throw legacyCalendarError(path, names.join("."), limit);
      return read(ticks);
    };
  };
}
