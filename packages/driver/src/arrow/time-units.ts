/** Exact conversion between JavaScript's milliseconds and the integers that Arrow stores for dates and timestamps. */

import type { Date_, Timestamp } from "apache-arrow";
import { requireArrow } from "./load-arrow.js";

const MILLISECOND = 1_000_000n;
const DAY = 86_400_000n * MILLISECOND;
/** Indexed by Arrow's TimeUnit: second, millisecond, microsecond, nanosecond. */
const TIMESTAMP_UNITS = [1000n * MILLISECOND, MILLISECOND, 1000n, 1n] as const;

/** Nanoseconds per stored unit. */
function unitOf(type: Date_ | Timestamp): bigint {
  const { DataType, DateUnit } = requireArrow();
  if (DataType.isTimestamp(type)) return TIMESTAMP_UNITS[type.unit];
  return type.unit === DateUnit.DAY ? DAY : MILLISECOND;
}

/** The integer to store, or undefined if the date is invalid or more precise than the type. */
export function ticksOf(date: Date, type: Date_ | Timestamp): bigint | undefined {
  if (Number.isNaN(date.getTime())) return undefined;
  const [nanoseconds, unit] = [BigInt(date.getTime()) * MILLISECOND, unitOf(type)];
  return nanoseconds % unit === 0n ? nanoseconds / unit : undefined;
}

/** The Date of a stored integer, rounded down to a millisecond. */
export function dateOf(ticks: number | bigint, type: Date_ | Timestamp): Date {
  const nanoseconds = BigInt(ticks) * unitOf(type);
  return new Date(Number(nanoseconds / MILLISECOND - (nanoseconds % MILLISECOND < 0n ? 1n : 0n)));
}
