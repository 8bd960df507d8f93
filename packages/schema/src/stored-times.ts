/** Converts between the integers in which columns store dates and timestamps, and Dates or ISO 8601 text. */

import {
  dateOfNanoseconds,
  digitsReporter,
  epochNanosecondsOf,
  nanosecondsOf,
  parseIsoDate,
  type TimeClass,
  timeOfDate,
} from "volley/internal";
import type { StoredType } from "./stored-type.js";
import { asStoredDate } from "./temporal-columns.js";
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
 * if `requested` is a string type. Otherwise it is a Date, which keeps them too. The driver learns whether `column` has any.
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
  const report = column === undefined ? undefined : digitsReporter({ column, event: "readExactTime" });
  const perMillisecond = MILLISECOND / tick;
  return (stored) => {
    const ticks = BigInt(stored);
    if (ticks % perMillisecond === 0n) return new Date(Number(ticks / perMillisecond));
    const date = dateOfNanoseconds(ticks * tick);
    if (nanosecondsOf(date) !== 0) report?.();
    return date;
  };
}

/** Returns a Date as a value of the class that a schema asks for. Any other value stays, and so does a PlainDate's time of day. */
export function asTimeClass(value: unknown, timeClass: TimeClass): unknown {
  if (!isValidDate(value) || (timeClass === "PlainDate" && epochNanosecondsOf(value) % DAY !== 0n)) return value;
  return timeOfDate(value, timeClass);
}

/** Returns the column of a Parquet or Arrow file for a type of the kind `date`. */
export function storedTimeOf({ stored = "timestamp_us", isWide }: ScalarType): StoredType {
  return isWide === true ? (stored.replace("_us", "_ns") as StoredType) : stored;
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

/**
 * Returns a Date, a Temporal value or ISO 8601 text as a count of `tick` nanoseconds since 1970, or undefined if that is not
 * exact. A timestamp rounds down the digits below a millisecond that it has no room for, except those of text.
 */
export function ticksOfTime(time: unknown, tick: bigint): bigint | undefined {
  const isText = typeof time === "string";
  const date = isText ? parseIsoDate(time) : asStoredDate(time);
  if (!isValidDate(date) || (isText && /\.\d{9}0*[1-9]/.test(time))) return undefined;
  const rounded = isText || tick > MILLISECOND ? 0 : nanosecondsOf(date) % Number(tick);
  const nanoseconds = rounded === 0 ? epochNanosecondsOf(date) : epochNanosecondsOf(date) - BigInt(rounded);
  return nanoseconds % tick === 0n ? nanoseconds / tick : undefined;
}
