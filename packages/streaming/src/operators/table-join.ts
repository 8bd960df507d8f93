/** The join of a stream with a table. A key's state is its value in the table. */

import type { RDD } from "volley";
import { ABSENT } from "../state/entry.js";
import { keyedUpdater, type StateLogic } from "../state/keyed-updater.js";
import type { StateUpdater } from "../state/state-tasks.js";
import type { RowFunction, Timed } from "./event-time.js";
import { canMatch, hasKey } from "./join.js";
import { keyPositionedRows, type Positioned } from "./positions.js";
import type { StatefulOperator } from "./stateful-operator.js";
import { lastValues } from "./table-changes.js";

export interface TableJoin {
  /** Returns the key of a row of the stream. */
  readonly key: RowFunction;
  readonly isOuter: boolean;
  readonly hasEventTime: boolean;
}

type Pairs = RDD<[unknown, unknown]>;
/** The stream's rows with one key, and the key's new value if it has one. */
type Input = [rows: Positioned[], change: unknown[]];

/** Rows without a key match nothing, so only those that an outer join emits are kept. */
export function keyRows(rows: RDD<unknown>, { key, isOuter, hasEventTime }: TableJoin): Pairs {
  const pairs = keyPositionedRows(rows, key, hasEventTime) as Pairs;
  return isOuter ? pairs : pairs.filter(hasKey);
}

export function tableJoin(join: TableJoin): StatefulOperator {
  return {
    name: "join",
    signature: "tableJoin",
    isAggregation: false,
    returnsInputRows: false,
    needsEventTime: false,
    joinsTable: true,
    passesRowsOn: true,
    sharesValues: true,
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
    *update(key, state, input) {
      const [rows, change] = input as Input;
      const value = change.length === 0 ? state : (change[0] ?? ABSENT);
      const match = value !== ABSENT && canMatch(key) ? value : undefined;
      if (match === undefined && !isOuter) return value;
      for (const [position, row] of rows)
        yield [position, hasEventTime ? [(row as Timed)[0], [(row as Timed)[1], match]] : [row, match]];
      return value;
    },
    isChangedBy: ([, change]) => change.length > 0,
  };
}
