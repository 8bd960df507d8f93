/** Deduplication. A key's state is the event time at which it is forgotten. */

import type { RDD } from "volley";
import { ABSENT } from "../state/entry.js";
import { keyedUpdater, type StateLogic } from "../state/keyed-updater.js";
import { dropLateRows, keyTimedRows, type RowFunction, type Timed } from "./event-time.js";
import type { StatefulOperator } from "./stateful-operator.js";

const COMMON = { isAggregation: false, outputModes: ["append", "update", "complete"] } as const;

export function deduplicate(key: RowFunction, hasEventTime: boolean, timeToLiveMs: number): StatefulOperator {
  return {
    ...COMMON,
    name: "dropDuplicates",
    signature: "dropDuplicates",
    needsEventTime: false,
    timeToLiveMs,
    shuffle([rows], { partitioner }) {
      const pairs = hasEventTime ? keyTimedRows(rows as RDD<Timed>, key) : (rows as RDD<unknown>).keyBy(key as never);
      return (pairs as RDD<[unknown, unknown]>).reduceByKey((first) => first, partitioner);
    },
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

export function deduplicateWithinWatermark(key: RowFunction, delayMs: number): StatefulOperator {
  return {
    ...COMMON,
    name: "dropDuplicatesWithinWatermark",
    signature: "dropDuplicatesWithinWatermark",
    needsEventTime: true,
    shuffle([rows], tools) {
      const pairs = keyTimedRows(dropLateRows(rows as RDD<unknown>, tools), key) as RDD<[unknown, unknown]>;
      return pairs.reduceByKey((first) => first, tools.partitioner);
    },
    updater: (batch) =>
      keyedUpdater.bind(undefined, rememberWithinDelay.bind(undefined, delayMs, batch.watermark), batch),
  };
}

function rememberWithinDelay(delayMs: number, watermark: number): StateLogic<unknown, number, Timed> {
  return {
    *update(_key, state, row) {
      if (state === ABSENT) yield row;
      const expiresAt = state === ABSENT ? (row as Timed)[0] + delayMs : state;
      return expiresAt <= watermark ? ABSENT : expiresAt;
    },
    isDue: (_key, expiresAt) => expiresAt <= watermark,
    eventTimer: (_key, expiresAt) => expiresAt,
  };
}
