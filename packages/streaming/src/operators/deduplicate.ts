/** Deduplication. A key's state is the event time at which it is forgotten. */

import type { Partitioner, RDD } from "volley";
import { ABSENT } from "../state/entry.js";
import { keyedUpdater, type StateLogic } from "../state/keyed-updater.js";
import { dropLateRows, type RowFunction, type Timed } from "./event-time.js";
import { keyPositionedRows, type Positioned } from "./positions.js";
import type { StatefulOperator } from "./stateful-operator.js";

const COMMON = {
  isAggregation: false,
  returnsInputRows: true,
  passesRowsOn: true,
  outputModes: ["append", "update", "complete"],
} as const;

function firstRows(pairs: RDD<[unknown, Positioned]>, partitioner: Partitioner): RDD<[unknown, unknown]> {
  return pairs.reduceByKey((a, b) => (a[0] < b[0] ? a : b), partitioner) as RDD<[unknown, unknown]>;
}

export function deduplicate(key: RowFunction, hasEventTime: boolean, timeToLiveMs: number): StatefulOperator {
  return {
    ...COMMON,
    name: "dropDuplicates",
    signature: "dropDuplicates",
    needsEventTime: false,
    timeToLiveMs,
    shuffle: ([rows], { partitioner }) => firstRows(keyPositionedRows(rows!, key, hasEventTime), partitioner),
    updater: (batch) => keyedUpdater.bind(undefined, remember, batch),
  };
}

function remember(): StateLogic {
  return {
    *update(_key, state, row) {
      if (state === ABSENT) yield row;
      return true;
    },
  };
}

/** Returns the watermark at which the key of a row with this event time is forgotten. */
type Expiry = (time: number) => number;

export function afterDelay(delayMs: number, time: number): number {
  return time + delayMs;
}

export function deduplicateWithinWatermark(key: RowFunction, expiryOf: Expiry): StatefulOperator {
  return {
    ...COMMON,
    name: "dropDuplicatesWithinWatermark",
    signature: "dropDuplicatesWithinWatermark",
    needsEventTime: true,
    shuffle: ([rows], tools) => firstRows(keyPositionedRows(dropLateRows(rows!, tools), key, true), tools.partitioner),
    updater: (batch) =>
      keyedUpdater.bind(undefined, rememberUntilExpiry.bind(undefined, expiryOf, batch.watermark), batch),
  };
}

function rememberUntilExpiry(expiryOf: Expiry, watermark: number): StateLogic<unknown, number, Positioned<Timed>> {
  return {
    *update(_key, state, row) {
      if (state === ABSENT) yield row;
      const expiresAt = state === ABSENT ? expiryOf((row as Positioned<Timed>)[1][0]) : state;
      return expiresAt <= watermark ? ABSENT : expiresAt;
    },
    isDue: (_key, expiresAt) => expiresAt <= watermark,
    eventTimer: (_key, expiresAt) => expiresAt,
  };
}
