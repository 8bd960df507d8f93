/** The stream-stream join. A key's state is the rows of both sides that can still match, sorted by event time. */

import type { RDD } from "volley";
import { ABSENT, type StateLogic } from "../state/state-tasks.js";
import { dropLateRows, keyTimedRows, type RowFunction, type Timed } from "./event-time.js";
import type { StatefulOperator } from "./stateful-operator.js";

export interface JoinSettings {
  readonly beforeMs: number;
  readonly afterMs: number;
  readonly joinType: "inner" | "leftOuter";
}

interface BufferedRow {
  readonly time: number;
  readonly row: unknown;
  hasMatched: boolean;
}

type Sides<T> = [left: T[], right: T[]];

export function intervalJoin(leftKey: RowFunction, rightKey: RowFunction, settings: JoinSettings): StatefulOperator {
  return {
    name: "join",
    signature: `join(${settings.joinType}, ${settings.beforeMs}, ${settings.afterMs})`,
    isAggregation: false,
    needsEventTime: true,
    // A row that is exactly at the bound can still be emitted, and must not count as late.
    outputDelayMs: Math.max(settings.beforeMs, settings.afterMs) + 1,
    outputModes: ["append"],
    shuffle([left, right], tools) {
      const keyed = (rows: unknown, key: RowFunction) => keyTimedRows(dropLateRows(rows as RDD<unknown>, tools), key);
      return keyed(left, leftKey).cogroup(keyed(right, rightKey), tools.partitioner) as RDD<[unknown, unknown]>;
    },
    logic: ({ watermark }) => joinLogic.bind(undefined, settings, watermark),
  };
}

function joinLogic(settings: JoinSettings, watermark: number): StateLogic<unknown, Sides<BufferedRow>, Sides<Timed>> {
  const { beforeMs, afterMs, joinType } = settings;
  const isLeftExpired = ({ time }: BufferedRow) => time + afterMs < watermark;
  const isRightExpired = ({ time }: BufferedRow) => time + beforeMs < watermark;

  function* matches(left: readonly BufferedRow[], right: readonly BufferedRow[]) {
    let first = 0;
    for (const leftRow of left) {
      while (first < right.length && right[first]!.time < leftRow.time - beforeMs) first++;
      for (let index = first; index < right.length; index++) {
        const rightRow = right[index]!;
        if (rightRow.time > leftRow.time + afterMs) break;
        leftRow.hasMatched = true;
        yield [leftRow.row, rightRow.row];
      }
    }
  }

  return {
    *update(_key, state, input) {
      const [oldLeft, oldRight] = state === ABSENT ? [[], []] : state;
      const [newLeft, newRight] = input === ABSENT ? [[], []] : [buffered(input[0]), buffered(input[1])];
      const left = sortByTime([...oldLeft, ...newLeft]);
      yield* matches(newLeft, oldRight);
      yield* matches(left, newRight);
      if (joinType === "leftOuter")
        for (const leftRow of left) if (!leftRow.hasMatched && isLeftExpired(leftRow)) yield [leftRow.row, undefined];

      const keptLeft = left.filter((row) => !isLeftExpired(row));
      const keptRight = sortByTime([...oldRight, ...newRight]).filter((row) => !isRightExpired(row));
      return keptLeft.length + keptRight.length > 0 ? [keptLeft, keptRight] : ABSENT;
    },
    isDue: (_key, [left, right]) => left.some(isLeftExpired) || right.some(isRightExpired),
    rowCount: ([left, right]) => left.length + right.length,
  };
}

function buffered(rows: readonly Timed[]): BufferedRow[] {
  return sortByTime(rows.map(([time, row]) => ({ time, row, hasMatched: false })));
}

function sortByTime(rows: BufferedRow[]): BufferedRow[] {
  return rows.sort((a, b) => a.time - b.time);
}
