/** Event time. In a stream that has it, each row is represented as the pair `[time, row]`. */

import { type RDD, VolleyError } from "volley";
import { userFunctionError } from "volley/extend";
import { showValue } from "volley/internal";
import { type Meter, report } from "../state/meters.js";
import type { ShuffleTools } from "./stateful-operator.js";

export type Timed<T = unknown> = [time: number, row: T];
export type RowFunction<R = unknown> = (row: unknown) => R;

/** A row that a stateful operator dropped because it was late. */
export interface LateRow<T = unknown> {
  /** The operator's name if it has one, and otherwise its method, such as "window" or "join". */
  operator: string;
  /** The row's event time, in epoch milliseconds. */
  eventTime: number;
  /** The row as the operator received it. */
  row: T;
}

/** Returns epoch milliseconds, or NaN for anything but a finite number or a valid Date. */
export function toMilliseconds(time: unknown): number {
  const milliseconds = time instanceof Date ? time.getTime() : time;
  return Number.isFinite(milliseconds) ? (milliseconds as number) : Number.NaN;
}

/** The event times of a partition. */
interface EventTimes {
  /** The largest that is not in the future, in epoch milliseconds, or -Infinity. */
  readonly largest: number;
  readonly futureRows: number;
  /** The rows of a DataFrame whose time is null. */
  readonly nullRows: number;
}

/** Through this, the tasks of a `withWatermark` tell the driver what they have seen. */
export interface EventTimeObserver {
  /** Later times are in the future. */
  readonly latestMs: number;
  readonly report: (partition: number, times: EventTimes) => void;
}

export function reportEventTimes(
  meters: Readonly<Record<keyof EventTimes, Meter>>,
  partition: number,
  times: EventTimes,
) {
  report(meters.largest, partition, times.largest);
  report(meters.futureRows, partition, times.futureRows);
  if (times.nullRows > 0) report(meters.nullRows, partition, times.nullRows);
}

/** Pairs each row with its event time. */
export function* assignEventTime(
  eventTime: RowFunction,
  observer: EventTimeObserver,
  partition: number,
  rows: Iterable<unknown>,
) {
  let largest = Number.NEGATIVE_INFINITY;
  let futureRows = 0;
  for (const row of rows) {
    const time = eventTimeOf(eventTime, row);
    if (time > observer.latestMs) futureRows++;
    else if (time > largest) largest = time;
    yield [time, row] as Timed;
  }
  observer.report(partition, { largest, futureRows, nullRows: 0 });
}

function eventTimeOf(eventTime: RowFunction, row: unknown): number {
  let result: unknown;
  try {
    result = eventTime(row);
  } catch (error) {
    throw userFunctionError("withWatermark", error);
  }
  const time = toMilliseconds(result);
  if (!Number.isNaN(time)) return time;
  throw new VolleyError(
    "INVALID_DATA",
    `the function given to withWatermark returned ${showValue(result)}, which is not an event time. ` +
      "Return epoch milliseconds or a valid Date, or filter out such rows first",
  );
}

/**
 * Drops and counts the rows for which `time + graceMs` is at or before the late watermark. A window's total has the time
 * `end - 1`, but its window is still open while the watermark is `end - 1`, so it is judged by `end`.
 */
export function dropLateRows(rdd: RDD<unknown>, tools: ShuffleTools, graceMs = 0): RDD<Timed> {
  const { batch, meters, windowed, watchLateRows } = tools;
  const limit = batch.lateWatermark - Math.max(graceMs, windowed.has(rdd) ? 1 : 0);
  const keep = keepRowsAfter.bind(undefined, limit, meters.create("lateRows"));
  return watchLateRows(rdd as RDD<Timed>, (time) => time <= limit).mapPartitionsWithIndex(keep);
}

export function* selectLateRows(operator: string, isLate: (time: number) => boolean, rows: Iterable<Timed>) {
  for (const [eventTime, row] of rows) {
    if (isLate(eventTime)) yield { operator, eventTime, row } satisfies LateRow;
  }
}

function* keepRowsAfter(limit: number, meter: Meter, partition: number, rows: Iterable<Timed>) {
  let late = 0;
  for (const row of rows) {
    if (row[0] > limit) yield row;
    else late++;
  }
  report(meter, partition, late);
}

/** Returns `[key(row), [time, row]]`. */
export function keyTimedRows(rdd: RDD<Timed>, key: RowFunction): RDD<[unknown, Timed]> {
  return rdd.map((timed): [unknown, Timed] => [key(timed[1]), timed]);
}
