/** Session windows. A key's state is the list of its open sessions. */

import type { RDD } from "volley";
import { ABSENT } from "../state/entry.js";
import { keyedUpdater, type StateLogic } from "../state/keyed-updater.js";
import type { Aggregator } from "./aggregator.js";
import { dropLateRows, keyTimedRows, type RowFunction, type Timed } from "./event-time.js";
import type { StatefulOperator } from "./stateful-operator.js";
import { windowRow } from "./totals.js";

interface Session {
  start: number;
  end: number;
  value: unknown;
}

export function sessionTotals(key: RowFunction, gapMs: number, aggregator: Aggregator): StatefulOperator {
  return {
    name: "sessionWindow",
    signature: `sessionWindow(${gapMs}).${aggregator.signature}`,
    isAggregation: true,
    returnsInputRows: false,
    ignoresOrder: true,
    needsEventTime: true,
    outputModes: ["append"],
    shuffle: ([rows], tools) =>
      keyTimedRows(dropLateRows(rows as RDD<unknown>, tools, gapMs), key).combineByKey(
        (row) => addRow(aggregator, gapMs, [], row),
        (sessions, row) => addRow(aggregator, gapMs, sessions, row),
        (a, b) => a.concat(b),
        tools.partitioner,
      ) as RDD<[unknown, unknown]>,
    updater: (batch) =>
      keyedUpdater.bind(undefined, sessionLogic.bind(undefined, aggregator.merge, batch.watermark), batch),
  };
}

/** Rows usually arrive in order, so trying only the last session combines most of them before the shuffle. */
function addRow(aggregator: Aggregator, gapMs: number, sessions: Session[], [time, row]: Timed): Session[] {
  const last = sessions.at(-1);
  if (last === undefined || time > last.end || time + gapMs < last.start) {
    sessions.push({ start: time, end: time + gapMs, value: aggregator.create(row) });
  } else {
    last.start = Math.min(last.start, time);
    last.end = Math.max(last.end, time + gapMs);
    last.value = aggregator.add(last.value, row);
  }
  return sessions;
}

function sessionLogic(merge: Aggregator["merge"], watermark: number): StateLogic<unknown, Session[], Session[]> {
  return {
    *update(key, state, input) {
      const sessions = mergeSessions([...(state === ABSENT ? [] : state), ...(input === ABSENT ? [] : input)], merge);
      for (const { start, end, value } of sessions) {
        if (end <= watermark) yield windowRow(key, start, end, value);
      }
      const open = sessions.filter(({ end }) => end > watermark);
      return open.length > 0 ? open : ABSENT;
    },
    isDue: (_key, sessions) => sessions.some(({ end }) => end <= watermark),
    eventTimer: (_key, sessions) => sessions[0]!.end,
    rowCount: (sessions) => sessions.length,
  };
}

/** Merges the sessions that overlap or touch. */
function mergeSessions(sessions: Session[], merge: Aggregator["merge"]): Session[] {
  const result: Session[] = [];
  for (const session of sessions.sort((a, b) => a.start - b.start)) {
    const last = result.at(-1);
    if (last === undefined || session.start > last.end) {
      result.push(session);
    } else {
      last.end = Math.max(last.end, session.end);
      last.value = merge(last.value, session.value);
    }
  }
  return result;
}
