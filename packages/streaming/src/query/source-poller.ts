/**
 * Decides where each source ends in the next batch, so that a row sees every change to a table that was written before it.
 *
 * A round asks the streams of the joins for their ends first, and then fixes the ends of the tables. The tables are read up
 * to those ends, over as many batches as their limits need, and the last of those batches also has the streams' rows. A
 * round is not in the checkpoint: after a restart, a new one asks in the same order.
 */

import type { Warn } from "volley/internal";
import { type Offset, sameOffset } from "../core/log-records.js";
import type { SourceReader } from "../sources/source.js";
import type { StreamPlan } from "./stream-plan.js";
import { tableJoinsOf } from "./watermarks.js";

/** A round that takes longer causes a warning, because its streams are waiting. */
const SLOW_ROUND_MS = 60_000;

interface PollerParts {
  readonly stream: StreamPlan;
  readonly readers: readonly SourceReader<unknown>[];
  readonly isAvailableNow: boolean;
  readonly warn: Warn;
}

interface Round {
  /** The ends of the streams. */
  readonly ends: readonly Offset[];
  readonly isDraining: boolean;
  warnAtMs: number;
  /** The start of the batch that finishes the round. A poll does not always result in a batch. */
  lastStart?: readonly Offset[];
}

export interface PolledSources {
  readonly end: readonly Offset[];
  /** For each source, whether it may have rows that it was not allowed to return. */
  readonly isHeld: readonly boolean[];
}

export class SourcePoller {
  readonly #parts: PollerParts;
  /** The sources that feed the tables of joins, in groups. A group's rows may look up the tables of the groups before it. */
  readonly #tableGroups: readonly (readonly number[])[];
  /** The sources whose rows look tables up, and that feed none. */
  readonly #streams: readonly number[];
  readonly #others: readonly number[];
  #round: Round | undefined;
  #isLimited = false;

  constructor(parts: PollerParts) {
    const joins = tableJoinsOf(parts.stream);
    const all = [...parts.stream.sources.keys()];
    // A source needs more sources than each of its tables does, unless two sources look each other up.
    const needs = all.map((index) => {
      const needed = new Set([index]);
      for (const source of needed) {
        for (const { table, stream } of joins) {
          if (stream.includes(source)) {
            for (const other of table) needed.add(other);
          }
        }
      }
      return needed.size;
    });
    const tables = all.filter((index) => joins.some(({ table }) => table.includes(index)));
    const sizes = [...new Set(tables.map((index) => needs[index]!))].sort((a, b) => a - b);
    this.#parts = parts;
    this.#tableGroups = sizes.map((size) => tables.filter((index) => needs[index] === size));
    this.#streams = all.filter((index) => !tables.includes(index) && needs[index]! > 1);
    this.#others = all.filter((index) => !tables.includes(index) && needs[index] === 1);
  }

  /** Forgets the ends that were found, because another query has moved the checkpoint. */
  reset(): void {
    this.#round = undefined;
    this.#isLimited = false;
  }

  async poll(start: readonly Offset[], isDraining: boolean): Promise<PolledSources> {
    const { readers, isAvailableNow } = this.#parts;
    if (isAvailableNow && !this.#isLimited) {
      for (const group of [[...this.#others, ...this.#streams], ...this.#tableGroups.toReversed()])
        await Promise.all(group.map((index) => readers[index]!.limitToAvailable(start[index])));
      this.#isLimited = true;
    }
    const batch = { start, end: [...start], isHeld: start.map(() => false), isDraining };
    await this.#pollAll(this.#others, batch);
    const open = this.#round;
    const isOver = open === undefined || (open.lastStart ?? start) !== start || open.isDraining !== isDraining;
    if (isOver) await this.#beginRound(batch);
    const round = this.#round;
    if (round === undefined) await this.#pollAll(this.#tableGroups.flat(), batch);
    else await this.#continueRound(round, batch);
    return batch;
  }

  /** Returns the ends of an unfinished batch under the sources' current limits. */
  async replan(start: readonly Offset[], planned: readonly Offset[]): Promise<Offset[]> {
    const { readers } = this.#parts;
    const hasRows = (index: number) => !sameOffset(start[index], planned[index]);
    const end = await Promise.all(
      readers.map(async (reader, index) =>
        hasRows(index) && reader.replan ? reader.replan(start[index], planned[index]) : planned[index],
      ),
    );
    const [tables = [], ...laterGroups] = this.#tableGroups;
    const waiting = [...laterGroups.flat(), ...this.#streams].filter(hasRows);
    if ([...tables, ...waiting].every((index) => sameOffset(end[index], planned[index]))) return end;
    // The rows of the joins wait for a new round, unless only this batch has them. The tables then keep their ends.
    const mustStay = waiting.some((index) => readers[index]!.stopReading !== undefined);
    for (const index of mustStay ? [...tables, ...waiting] : waiting) {
      const isShortenedStream = this.#streams.includes(index) && readers[index]!.stopReading !== undefined;
      if (!isShortenedStream) end[index] = mustStay ? planned[index] : start[index];
    }
    return end;
  }

  async #beginRound(batch: PendingBatch): Promise<void> {
    const { readers, isAvailableNow } = this.#parts;
    const { start, end, isDraining } = batch;
    this.#round = undefined;
    if (!isAvailableNow) {
      for (const index of this.#tableGroups.flat()) readers[index]!.removeLimit?.();
    }
    await this.#pollAll(this.#streams, batch);
    const hasRows = this.#streams.some((index) => !sameOffset(start[index], end[index]));
    if (!hasRows && (this.#tableGroups.length <= 1 || isDraining)) return;
    for (const group of isAvailableNow ? [] : this.#tableGroups.toReversed()) {
      const limited = group.filter((index) => readers[index]!.removeLimit !== undefined);
      await Promise.all(limited.map((index) => readers[index]!.limitToAvailable(start[index])));
    }
    for (const index of this.#tableGroups.flat()) readers[index]!.beginRound?.();
    this.#round = { ends: [...end], isDraining, warnAtMs: performance.now() + SLOW_ROUND_MS };
  }

  async #continueRound(round: Round, batch: PendingBatch): Promise<void> {
    const { start, end } = batch;
    let hasMore = false;
    for (const group of this.#tableGroups) {
      if (hasMore) await this.#hold(group, batch);
      else hasMore = (await Promise.all(group.map((index) => this.#pollTable(index, batch)))).includes(true);
    }
    if (!hasMore) {
      for (const index of this.#streams) end[index] = round.ends[index];
      round.lastStart = start;
      if (sameOffset(start, end)) this.#round = undefined;
      return;
    }
    await this.#hold(this.#streams, batch);
    if (performance.now() < round.warnAtMs) return;
    round.warnAtMs = Number.POSITIVE_INFINITY;
    this.#parts.warn(
      "WAITING",
      "is still reading earlier changes of a table, for which the stream of that join is waiting",
    );
  }

  /** Returns whether the table has more changes up to its fixed end. */
  async #pollTable(index: number, { start, end }: PendingBatch): Promise<boolean> {
    const reader = this.#parts.readers[index]!;
    for (;;) {
      end[index] = await reader.poll(start[index]);
      const hasMore = (await reader.hasMore?.(end[index])) ?? false;
      // A batch without any input would look as if the query had caught up.
      if (!hasMore || !sameOffset(start[index], end[index])) return hasMore;
    }
  }

  /** A draining query takes only the rows that were read ahead. */
  async #pollAll(indexes: readonly number[], batch: PendingBatch): Promise<void> {
    const polls = indexes.map(async (index) => {
      const reader = this.#parts.readers[index]!;
      if (batch.isDraining && reader.stopReading === undefined) await this.#hold([index], batch);
      else batch.end[index] = await reader.poll(batch.start[index]);
    });
    await Promise.all(polls);
  }

  async #hold(indexes: readonly number[], { start, end, isHeld }: PendingBatch): Promise<void> {
    const { readers, stream } = this.#parts;
    for (const index of indexes) {
      end[index] = start[index];
      isHeld[index] = true;
      // The partitions with unread records must still hold the watermark back, or those records would be late.
      if (readers[index]!.lagAfter !== undefined && stream.watermarks.length > 0)
        await readers[index]!.poll(start[index]);
    }
  }
}

interface PendingBatch {
  readonly start: readonly Offset[];
  readonly end: Offset[];
  readonly isHeld: boolean[];
  readonly isDraining: boolean;
}
