/** Exact conversion between JavaScript's milliseconds and the integers that Arrow stores for dates and timestamps. */

import type { Date_, Timestamp } from "apache-arrow";
import { dateOfTicks } from "../read/stored-dates.js";
import { loadArrow } from "./load-arrow.js";

const MILLISECOND = 1_000_000n;
const DAY = 86_400_000n * MILLISECOND;
/** Indexed by Arrow's TimeUnit: second, millisecond, microsecond, nanosecond. */
const TIMESTAMP_UNITS = [1000n * MILLISECOND, MILLISECOND, 1000n, 1n] as const;

export function nanosecondsPerTick(type: Date_ | Timestamp): bigint {
  const { DataType, DateUnit } = loadArrow();
  if (DataType.isTimestamp(type)) return TIMESTAMP_UNITS[type.unit];
  return type.unit === DateUnit.DAY ? DAY : MILLISECOND;
}

/** Returns the integer to store, or undefined if the date is more precise than a tick. */
export function ticksOfDate(date: Date, tick: bigint): bigint | undefined {
  const nanoseconds = BigInt(date.getTime()) * MILLISECOND;
  return nanoseconds % tick === 0n ? nanoseconds / tick : undefined;
}

/** Returns a function that converts a stored integer to a Date, rounded down to a millisecond. */
export function dateReader(tick: bigint): (ticks: number | bigint) => Date {
  if (tick < MILLISECOND) return (ticks) => dateOfTicks(BigInt(ticks), MILLISECOND / tick);
  const milliseconds = Number(tick / MILLISECOND);
  return (ticks) => new Date(Number(ticks) * milliseconds);
}
