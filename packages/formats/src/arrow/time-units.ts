/** The units of the integers that Arrow stores for dates and timestamps. */

import type { Date_, Timestamp } from "apache-arrow";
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
