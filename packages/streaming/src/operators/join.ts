/**
 * The stream-stream join. An entry of its state holds the rows of one key, side and event time that arrived in one batch.
 * A batch therefore appends its rows, and reads only the range of times that they can match.
 */

import type { RDD } from "volley";
import { KeyMap } from "volley/extend";
import { isRecord } from "volley/schema";
import { ABSENT, createEntry, type Entry, isEntryOf, NEVER } from "../state/entry.js";
import type { StateReader } from "../state/state-reader.js";
import type { Changes, StateUpdater } from "../state/state-tasks.js";
import { dropLateRows, keyTimedRows, type RowFunction, type Timed } from "./event-time.js";
import type { BatchInfo, StatefulOperator } from "./stateful-operator.js";

export interface JoinSettings {
  readonly beforeMs: number;
  readonly afterMs: number;
  readonly joinType: "inner" | "left";
}

interface Buffered extends Entry {
  readonly value: [rows: unknown[], hasMatched: boolean];
}

const LEFT = 0;
const RIGHT = 1;

export function intervalJoin(leftKey: RowFunction, rightKey: RowFunction, settings: JoinSettings): StatefulOperator {
  return {
    name: "join",
    // Checkpoints store the signature, so it keeps the word that the first ones have.
    signature: `join(${settings.joinType === "left" ? "leftOuter" : "inner"}, ${settings.beforeMs}, ${settings.afterMs})`,
    isAggregation: false,
    returnsInputRows: false,
    ignoresOrder: true,
    sharesValues: true,
    needsEventTime: true,
    // A row that is exactly at the bound can still be emitted, and must not count as late.
    outputDelayMs: Math.max(settings.beforeMs, settings.afterMs) + 1,
    outputModes: ["append"],
    shuffle([left, right], tools) {
      const keyed = (rows: unknown, key: RowFunction) => keyTimedRows(dropLateRows(rows as RDD<unknown>, tools), key);
      // Rows without a key match nothing, so only those that an outer join emits are shuffled.
      const lefts = settings.joinType === "inner" ? keyed(left, leftKey).filter(hasKey) : keyed(left, leftKey);
      const [leftKeys, rightKeys] = tools.keySamples();
      const rights = rightKeys.watch(keyed(right, rightKey).filter(hasKey));
      return leftKeys.watch(lefts).cogroup(rights, tools.partitioner) as RDD<[unknown, unknown]>;
    },
    updater: (batch) => joinUpdater.bind(undefined, settings, batch),
  };
}

export function hasKey([key]: [unknown, unknown]): boolean {
  return canMatch(key);
}

/** As in SQL, a key that is null or has a null part equals no other. */
export function canMatch(key: unknown): boolean {
  if (typeof key !== "object" || key === null) return key !== null && key !== undefined;
  if (Array.isArray(key)) return key.every(canMatch);
  return !isRecord(key) || Object.values(key).every(canMatch);
}

function joinUpdater({ beforeMs, afterMs, joinType }: JoinSettings, batch: BatchInfo): StateUpdater {
  const { watermark, lateWatermark, batchId } = batch;
  /** For each side, how long after its own time a row can match. */
  const lifetimesMs = [afterMs, beforeMs] as const;
  const isOuter = joinType === "left";

  function toEntries(hash: number, key: unknown, side: 0 | 1, rows: readonly Timed[]): Buffered[] {
    const entries: Buffered[] = [];
    for (const [time, row] of rows.toSorted((a, b) => a[0] - b[0])) {
      if (entries.at(-1)?.time !== time) {
        const eventTimer = time + lifetimesMs[side];
        entries.push({ ...createEntry(hash, key, ABSENT), value: [[], false], side, time, batchId, eventTimer });
      }
      entries.at(-1)!.value[0].push(row);
    }
    return entries;
  }

  /** Returns the stored rows of `side` that may match the new rows of the other side. */
  function candidates(state: StateReader, side: 0 | 1, others: readonly Buffered[]): Buffered[] {
    if (others.length === 0) return [];
    const { hash, key, time } = others[0]!;
    // The ranges have a margin for the rounding of fractional times.
    const range = { side, from: time - lifetimesMs[side] - 1, to: others.at(-1)!.eventTimer + 1 };
    return state.read(hash, range).filter((entry) => isEntryOf(entry, key)) as Buffered[];
  }

  /** Both sides are sorted by time. Adds the left entries that match for the first time to `matched`. */
  function* matches(left: readonly Buffered[], right: readonly Buffered[], matched: Entry[] = []) {
    let first = 0;
    for (const entry of left) {
      while (first < right.length && right[first]!.time < entry.time - beforeMs) first++;
      for (let index = first; index < right.length && right[index]!.time <= entry.time + afterMs; index++) {
        if (isOuter && !entry.value[1]) {
          entry.value[1] = true;
          matched.push(entry);
        }
        for (const leftRow of entry.value[0]) {
          for (const rightRow of right[index]!.value[0]) yield [leftRow, rightRow];
        }
      }
    }
  }

  function* unmatched({ side, value: [rows, hasMatched] }: Buffered) {
    if (isOuter && side === LEFT && !hasMatched) {
      for (const row of rows) yield [row, undefined];
    }
  }

  function* expire(hash: number, state: StateReader, matched: readonly Entry[], changes: Changes) {
    const isExpired = (entry: Entry) => entry.eventTimer < watermark;
    for (const entry of matched) {
      if (!isExpired(entry)) changes.entries.push(entry);
    }
    if (watermark === lateWatermark) return;
    // Reading an entry again may decode it again, without the flag that this batch has set.
    const idOf = (entry: Entry) => [entry.key, entry.time, entry.batchId];
    const expiredMatches = new KeyMap(matched.filter(isExpired).map((entry) => [idOf(entry), true]));
    for (const side of [LEFT, RIGHT] as const) {
      // Older rows were removed by earlier batches.
      const range = { side, from: lateWatermark - lifetimesMs[side] - 1, to: watermark - lifetimesMs[side] + 1 };
      for (const entry of state.read(hash, range).filter(isExpired) as Buffered[]) {
        if (expiredMatches.size === 0 || !expiredMatches.has(idOf(entry))) yield* unmatched(entry);
        changes.entries.push({ ...entry, value: ABSENT, eventTimer: NEVER });
        changes.addedRows -= entry.value[0].length;
      }
    }
  }

  return {
    visitsAllKeys: false,
    *visit(hash, inputs, state, changes) {
      const matched: Entry[] = [];
      for (const [key, [leftRows, rightRows]] of inputs as [unknown, [Timed[], Timed[]]][]) {
        const left = toEntries(hash, key, LEFT, leftRows);
        const right = toEntries(hash, key, RIGHT, rightRows);
        // The state of an earlier version can hold right rows without a key.
        if (canMatch(key)) yield* matches(left, candidates(state, RIGHT, left));
        yield* matches(candidates(state, LEFT, right), right, matched);
        yield* matches(left, right);
        for (const entry of [...left, ...right]) {
          if (entry.eventTimer < watermark) {
            yield* unmatched(entry);
          } else {
            changes.entries.push(entry);
            changes.addedRows += entry.value[0].length;
          }
        }
      }
      yield* expire(hash, state, matched, changes);
    },
  };
}
