/**
 * The int64 values of a column of kind `time`, as pairs of words: milliseconds for a PlainDate, and otherwise nanoseconds,
 * which cover the years 1678 to 2261. Only an Instant is converted through a bigint, which is slow for the others.
 */

import { exactDate, NANOSECONDS_PER_MS, nanosecondsOf } from "../lib/values/exact-dates.js";
import { dateOfTime, type TimeClass, timeOfDate } from "../lib/values/time-classes.js";

const WORD = 2 ** 32;
/** A period of 2^26 milliseconds has exactly 15,625 * 2^32 nanoseconds. */
const PERIOD_MS = 2 ** 26;
const PERIOD_WORDS = 15_625;
const TIME_MAX_MS = 9.2e12;
const scratch = new DataView(new ArrayBuffer(8));

/** Returns false if the column cannot hold the value. */
export function writeTime(words: Int32Array, index: number, value: object, form: TimeClass): boolean {
  if (form === "Instant") {
    const { epochNanoseconds } = value as Temporal.Instant;
    scratch.setBigInt64(0, epochNanoseconds);
    words[index * 2] = scratch.getInt32(4);
    words[index * 2 + 1] = scratch.getInt32(0);
    return scratch.getBigInt64(0) === epochNanoseconds;
  }
  const date = dateOfTime(value, form);
  const time = date.getTime();
  const isDay = form === "PlainDate";
  const periods = isDay ? 0 : Math.floor(time / PERIOD_MS);
  const rest = isDay ? time : (time - periods * PERIOD_MS) * NANOSECONDS_PER_MS + nanosecondsOf(date);
  words[index * 2] = rest | 0;
  words[index * 2 + 1] = periods * PERIOD_WORDS + Math.floor(rest / WORD);
  return Math.abs(time) < (isDay ? Number.POSITIVE_INFINITY : TIME_MAX_MS);
}

export function readTime(words: Int32Array, index: number, form: TimeClass): object {
  if (form === "Instant") {
    scratch.setInt32(4, words[index * 2]!);
    scratch.setInt32(0, words[index * 2 + 1]!);
    return new Temporal.Instant(scratch.getBigInt64(0));
  }
  const periods = form === "PlainDate" ? 0 : Math.floor(words[index * 2 + 1]! / PERIOD_WORDS);
  const rest = (words[index * 2 + 1]! - periods * PERIOD_WORDS) * WORD + (words[index * 2]! >>> 0);
  if (form === "PlainDate") return timeOfDate(new Date(rest), form);
  const milliseconds = Math.floor(rest / NANOSECONDS_PER_MS);
  return timeOfDate(exactDate(periods * PERIOD_MS + milliseconds, rest - milliseconds * NANOSECONDS_PER_MS), form);
}
