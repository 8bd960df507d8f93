/** Aggregations by key, without windows or with tumbling and sliding windows. */

import { type RDD, VolleyError } from "volley";
import { userFunctionError } from "volley/extend";
import { withOwnRows } from "volley/internal";
import { ABSENT, type Maybe } from "../state/entry.js";
import { keyedUpdater, type StateLogic } from "../state/keyed-updater.js";
import { type Meter, report } from "../state/meters.js";
import { type Aggregator, combine } from "./aggregator.js";
import type { RowFunction, Timed } from "./event-time.js";
import type { BatchInfo, StatefulOperator } from "./stateful-operator.js";

/** The total of one key. */
export interface KeyTotal<K, V> {
  /** The key that `groupByKey` returned for the rows. */
  key: K;
  /** The result of `count`, `reduce` or `aggregate`. */
  value: V;
}

/** The total of one key in one window or session. */
export interface WindowTotal<K, V> extends KeyTotal<K, V> {
  /** The event times that the total covers, in epoch milliseconds: from `start`, inclusive, to `end`, exclusive. */
  window: { start: number; end: number };
}

export interface Windows {
  readonly sizeMs: number;
  readonly slideMs: number;
  /** Returns the number of input rows that a row stands for, if it is a partial result. */
  readonly weightOf?: RowFunction<number>;
}

type WindowKey = [key: unknown, start: number];

/** The event time of a window's total is its last millisecond, so the total falls into any window that contains it. */
export function windowRow(key: unknown, start: number, end: number, value: unknown): Timed {
  return [end - 1, { key, window: { start, end }, value }];
}

export function keyTotals(key: RowFunction, aggregator: Aggregator, timeToLiveMs: number): StatefulOperator {
  return {
    name: aggregator.name,
    signature: aggregator.signature,
    isAggregation: true,
    returnsInputRows: false,
    ignoresOrder: true,
    needsEventTime: false,
    timeToLiveMs,
    outputModes: ["update", "complete"],
    shuffle: ([rows], { partitioner }) => combine((rows as RDD<unknown>).keyBy(key as never), aggregator, partitioner),
    updater: (batch) => keyedUpdater.bind(undefined, keyTotalLogic.bind(undefined, aggregator.merge, batch), batch),
  };
}

function keyTotalLogic(merge: Aggregator["merge"], { outputMode }: BatchInfo): StateLogic {
  return {
    *update(key, state, input) {
      const value = merged(merge, state, input);
      yield { key, value };
      return value;
    },
    ...(outputMode === "complete" && { unchangedRow: (key, value) => ({ key, value }) }),
  };
}

export function windowTotals(key: RowFunction, windows: Windows, aggregator: Aggregator): StatefulOperator {
  return {
    name: "window",
    signature: `window(${windows.sizeMs}, ${windows.slideMs}).${aggregator.signature}`,
    isAggregation: true,
    returnsInputRows: false,
    ignoresOrder: true,
    needsEventTime: true,
    outputModes: ["append", "update", "complete"],
    shuffle([rows], { batch, partitioner, meters, watchLateRows }) {
      // Complete mode keeps every window, so no row is late.
      const lateWatermark = batch.outputMode === "complete" ? Number.NEGATIVE_INFINITY : batch.lateWatermark;
      const assign = assignWindows.bind(undefined, key, { ...windows, lateWatermark }, meters.create("lateRows"));
      const watched = watchLateRows(rows as RDD<Timed>, missesWindow.bind(undefined, windows, lateWatermark));
      const assigned = watched.mapPartitionsWithIndex(assign);
      return combine(windows.slideMs < windows.sizeMs ? withOwnRows(assigned) : assigned, aggregator, partitioner);
    },
    updater: (batch) =>
      keyedUpdater.bind(undefined, windowLogic.bind(undefined, aggregator.merge, windows.sizeMs, batch), batch),
  };
}

function* assignWindows(
  keyOf: RowFunction,
  { sizeMs, slideMs, weightOf, lateWatermark }: Windows & { lateWatermark: number },
  meter: Meter,
  partition: number,
  rows: Iterable<Timed>,
): Generator<[unknown, unknown]> {
  let late = 0;
  for (const [time, row] of rows) {
    const key = groupKeyOf(keyOf, row);
    for (let index = lastWindowIndex(time, slideMs); index * slideMs + sizeMs > time; index--) {
      const start = index * slideMs;
      if (start + sizeMs > lateWatermark) yield [[key, start] satisfies WindowKey, row];
      else late += weightOf?.(row) ?? 1;
    }
  }
  report(meter, partition, late);
}

/** Whether the first window that contains `time` is closed. */
function missesWindow({ sizeMs, slideMs }: Windows, lateWatermark: number, time: number): boolean {
  return (lastWindowIndex(time - sizeMs, slideMs) + 1) * slideMs + sizeMs <= lateWatermark;
}

function groupKeyOf(keyOf: RowFunction, row: unknown): unknown {
  try {
    return keyOf(row);
  } catch (error) {
    throw userFunctionError("groupByKey", error);
  }
}

/** Beyond the safe integers, decrementing the index would not change it, and a row would have endless windows. */
function lastWindowIndex(time: number, slideMs: number): number {
  const index = Math.floor(time / slideMs);
  if (Number.isSafeInteger(index)) return index;
  throw new VolleyError(
    "INVALID_DATA",
    `the event time ${time} is too large for windows that start every ${slideMs} ms. ` +
      "Return epoch milliseconds from the function given to withWatermark",
  );
}

function windowLogic(merge: Aggregator["merge"], sizeMs: number, batch: BatchInfo): StateLogic<WindowKey> {
  const { outputMode, watermark } = batch;
  // An update of an older window must not replace a later one in a table, so that table gets all open windows.
  const emitsAll = outputMode === "complete" || (outputMode === "update" && batch.feedsTable);
  const isClosed = ([, start]: WindowKey) => outputMode !== "complete" && start + sizeMs <= watermark;
  const rowOf = ([key, start]: WindowKey, value: unknown) => windowRow(key, start, start + sizeMs, value);
  return {
    *update(windowKey, state, input) {
      const value = merged(merge, state, input);
      if (outputMode === "append" ? isClosed(windowKey) : emitsAll || input !== ABSENT) yield rowOf(windowKey, value);
      return isClosed(windowKey) ? ABSENT : value;
    },
    isDue: isClosed,
    eventTimer: ([, start]) => start + sizeMs,
    ...(emitsAll && { unchangedRow: rowOf }),
  };
}

function merged(merge: Aggregator["merge"], state: Maybe<unknown>, input: Maybe<unknown>): unknown {
  if (state === ABSENT) return input;
  return input === ABSENT ? state : merge(state, input);
}
