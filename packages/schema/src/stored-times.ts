/** Converts between the integers in which columns store dates and timestamps, and Dates or ISO 8601 text. */

import { parseIsoDate } from "volley/internal";
import { roundingReporter } from "./rounded-columns.js";
import type { StoredType } from "./stored-type.js";
import { isTemporalTime, temporalIsoText } from "./temporal-columns.js";
import type { ScalarType, ValueType } from "./type.js";
import { isValidDate } from "./values.js";

const MILLISECOND = 1_000_000n;
const SECOND = 1000n * MILLISECOND;
const DAY = 86_400n * SECOND;

/** Returns the nanoseconds in one unit of a date or timestamp type. */
export function tickOf(stored: StoredType): bigint {
  return stored === "date" ? DAY : stored.endsWith("ms") ? MILLISECOND : stored.endsWith("us") ? 1000n : 1n;
}

/**
 * Returns a function that converts a count of `tick` nanoseconds since 1970. The result is ISO 8601 text with all digits
 * if `requested` is a string type. Otherwise it is a Date, and the driver warns if that drops digits of `column`.
 *
 * @example timeReader(1000n, { kind: "string" })(1n) // "1970-01-01T00:00:00.000001Z"
 */
export function timeReader(
  tick: bigint,
  requested: ValueType,
  column?: string,
): (ticks: number | bigint) => Date | string {
  if (requested.kind === "string") return textReader(tick, requested);
  if (tick >= MILLISECOND) {
    const milliseconds = Number(tick / MILLISECOND);
    return (ticks) => new Date(Number(ticks) * milliseconds);
  }
  const isDeclared = requested.kind === "date";
  const report = roundingReporter("timestamps", column === undefined ? undefined : { name: column, isDeclared });
  const perMillisecond = MILLISECOND / tick;
  return (stored) => {
    const ticks = BigInt(stored);
    const rest = ticks % perMillisecond;
    const date = new Date(Number(ticks / perMillisecond - (rest < 0n ? 1n : 0n)));
    if (rest !== 0n && isValidDate(date)) report();
    return date;
  };
}

function textReader(tick: bigint, { stored, fractionDigits }: ScalarType) {
  const digits = fractionDigits ?? Math.max(0, 10 - String(tick).length);
  const zone = stored?.startsWith("local") === true ? "" : "Z";
  const isDay = stored === undefined ? tick === DAY : stored === "date";
  return (ticks: number | bigint): Date | string => {
    const nanoseconds = BigInt(ticks) * tick;
    const rest = ((nanoseconds % SECOND) + SECOND) % SECOND;
    const date = new Date(Number((nanoseconds - rest) / MILLISECOND));
    // An infinite timestamp has no text, and the schema reports the invalid Date.
    if (Number.isNaN(date.getTime())) return date;
    const [day, time] = date.toISOString().split("T") as [string, string];
    if (isDay && nanoseconds % DAY === 0n) return day;
    const fraction = String(rest).padStart(9, "0").replace(/0+$/, "").padEnd(digits, "0");
    return `${day}T${time.slice(0, 8)}${fraction === "" ? "" : "."}${fraction}${zone}`;
  };
}

/** Returns a Date, an Instant, a PlainDate or ISO 8601 text as a count of `tick` nanoseconds since 1970, or undefined if that is not exact. */
export function ticksOfTime(time: unknown, tick: bigint): bigint | undefined {
  const value = !(time instanceof Date) && isTemporalTime(time) ? temporalIsoText(time) : time;
  const date = typeof value === "string" ? parseIsoDate(value) : value;
  const extraDigits = typeof value === "string" ? (/\.\d{3}(\d*[1-9])/.exec(value)?.[1] ?? "") : "";
  if (!isValidDate(date) || extraDigits.length > 6) return undefined;
  const nanoseconds =
    BigInt(date.getTime()) * MILLISECOND + (extraDigits === "" ? 0n : BigInt(extraDigits.padEnd(6, "0")));
  return nanoseconds % tick === 0n ? nanoseconds / tick : undefined;
}
