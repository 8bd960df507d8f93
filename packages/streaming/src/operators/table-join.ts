/** The join of a stream with a table. A key's state is its value in the table. */

import type { Partitioner, RDD } from "volley";
import { warnOnce } from "volley/extend";
import { ABSENT } from "../state/entry.js";
import { keyedUpdater, type StateLogic } from "../state/keyed-updater.js";
import type { StateUpdater } from "../state/state-tasks.js";
import { keyTimedRows, type RowFunction, type Timed } from "./event-time.js";
import { hasKey } from "./join.js";
import type { StatefulOperator } from "./stateful-operator.js";

export interface TableJoin {
  /** Returns the key of a row of the stream. */
  readonly key: RowFunction;
  readonly isOuter: boolean;
  readonly hasEventTime: boolean;
}

type Pairs = RDD<[unknown, unknown]>;
type Version = [partition: number, index: number, value: unknown];
/** The stream's rows with one key, and the key's new value if it has one. */
type Input = [rows: unknown[], change: unknown[]];

/** Returns the last value of each key, in the order of the partitions and of their rows. */
export function lastValues(pairs: Pairs, partitioner: Partitioner, onRepeat?: () => void): Pairs {
  const versions = pairs.mapPartitionsWithIndex(numberVersions);
  return versions.reduceByKey(later.bind(undefined, onRepeat), partitioner).mapValues((version) => version[2]) as Pairs;
}

function* numberVersions(partition: number, pairs: Iterable<[unknown, unknown]>): Generator<[string, Version]> {
  let index = 0;
  for (const pair of pairs) {
    if (hasKey(pair)) yield [pair[0] as string, [partition, index++, pair[1] ?? null]];
    else warnOnce("a table ignores the rows whose key is null or undefined. Filter them out to silence this warning");
  }
}

function later(onRepeat: (() => void) | undefined, a: Version, b: Version): Version {
  onRepeat?.();
  return (a[0] - b[0] || a[1] - b[1]) > 0 ? a : b;
}

/** Rows without a key match nothing, so only those that an outer join emits are kept. */
export function keyRows(rows: RDD<unknown>, { key, isOuter, hasEventTime }: TableJoin): Pairs {
  const pairs = (hasEventTime ? keyTimedRows(rows as RDD<Timed>, key) : rows.keyBy(key as never)) as Pairs;
  return isOuter ? pairs : pairs.filter(hasKey);
}

export function tableJoin(join: TableJoin): StatefulOperator {
  return {
    name: "join",
    signature: "tableJoin",
    isAggregation: false,
    needsEventTime: false,
    joinsTable: true,
    outputModes: ["append", "update", "complete"],
    shuffle([rows, changes], { partitioner, keySamples }) {
      const [rowKeys, tableKeys] = keySamples();
      const values = lastValues(tableKeys.watch(changes as Pairs), partitioner);
      return rowKeys.watch(keyRows(rows!, join)).cogroup(values, partitioner) as Pairs;
    },
    updater: (batch) => keyedUpdater.bind(undefined, joinLogic.bind(undefined, join.isOuter, join.hasEventTime), batch),
  };
}

/** Looks rows up in a table that no batch changes. */
export function lookupUpdater(isOuter: boolean, hasEventTime: boolean): StateUpdater {
  const expiry = { clockMs: 0, timeToLiveMs: Number.POSITIVE_INFINITY, hasNewTimeToLive: false };
  return keyedUpdater(joinLogic.bind(undefined, isOuter, hasEventTime), expiry);
}

function joinLogic(isOuter: boolean, hasEventTime: boolean): StateLogic<unknown, unknown, Input> {
  return {
    *update(_key, state, input) {
      const [rows, change] = input as Input;
      const value = change.length === 0 ? state : (change[0] ?? ABSENT);
      const match = value === ABSENT ? undefined : value;
      if (value !== ABSENT || isOuter)
        for (const row of rows) yield hasEventTime ? [(row as Timed)[0], [(row as Timed)[1], match]] : [row, match];
      return value;
    },
    isChangedBy: ([, change]) => change.length > 0,
  };
}
