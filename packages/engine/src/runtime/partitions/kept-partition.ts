/**
 * Stores the costly rows of an extra job as they pass, and reads them for the action's later jobs. Whether they are stored
 * changes no answer, because both jobs draw the same random numbers, and the updates of accumulators are stored too.
 */

import { decodeRows } from "../../columnar/block-reader.js";
import { encodeRows } from "../../columnar/block-writer.js";
import { ValueDecoder } from "../../columnar/values/value-decoder.js";
import { VolleyError } from "../../lib/errors.js";
import { StorageLevel } from "../../lineage/storage-level.js";
import type { BlockId } from "../../wire/block-id.js";
import type { Rows } from "../stealing/chunk-worker.js";
import type { OwningTask } from "../stealing/owned-run.js";
import { RowTransfer } from "../stealing/row-transfer.js";
import type { EncodedRows } from "../stealing/stealing-host.js";
import type { AccumulatorUpdate } from "../task/task-accumulators.js";
import { currentScan } from "../task/task-progress.js";
import type { KeptInput } from "../task/task-spec.js";
import type { CachedInput } from "./cached-partitions.js";
import { countedRows } from "./counted-rows.js";

/** Rows go to disk in pieces of this size, so that a large partition needs little memory. */
const PIECE_BYTES = 4 << 20;
const PIECES_MAX = 1 << 20;
/** The cost of the rows is judged after each piece, and after each so many rows. Fewer are always kept. */
const JUDGED_ROWS = 1_024;
/** Rows are computed again if they take less time than this, or less than so many times their encoding. */
const ROW_MS_MIN = 0.05;
const WORK_PER_ENCODING = 4;

/** The partition's own block. It is stored last. Each piece is another version of that block. */
interface Summary {
  readonly rows: number;
  readonly pieceVersions: readonly number[];
  readonly lastPiece: readonly EncodedRows[];
  readonly updates: readonly AccumulatorUpdate[];
}

export class KeptPartition {
  readonly #task: OwningTask;
  readonly #block: BlockId & { readonly kind: "rdd" };
  readonly #kept: KeptInput;
  /** Undefined once the rows have proved cheap, or impossible to store. */
  #transfer: RowTransfer | undefined;
  readonly #pieceVersions: number[] = [];
  #rows = 0;
  #workMs = 0;
  #encodingMs = 0;
  #isComplete = false;
  /** A read that has thrown stays open. Its generator then reports its end, although rows are missing. */
  #openReads = 0;

  constructor(task: OwningTask, { block }: CachedInput, kept: KeptInput) {
    this.#task = task;
    this.#block = block as BlockId & { readonly kind: "rdd" };
    this.#kept = kept;
  }

  /** `computed` is lazy, and is read only if the rows are not stored. */
  open(computed: Rows): Rows {
    const { state, randomStream } = this.#kept;
    const summary = state === "released" ? undefined : this.#readSummary();
    if (summary !== undefined) return this.#storedRows(summary);
    const { partition } = this.#block;
    const rows =
      randomStream === undefined ? computed : countedRows(computed, { rddId: randomStream, counts: [] }, partition);
    if (state !== "filling") return rows;
    this.#transfer = new RowTransfer(this.#task.classes, this.#task.captured);
    return Symbol.asyncIterator in rows
      ? this.#keepAsync(rows[Symbol.asyncIterator]())
      : this.#keep(rows[Symbol.iterator]());
  }

  /** Call it when the task has succeeded. An extra job runs none of the user's functions after the kept rows, so all updates are theirs. */
  commit(): void {
    const { io, classes, accumulators, hasModifiedState } = this.#task;
    if (!this.#isComplete || this.#openReads > 0 || this.#transfer === undefined) return;
    if (this.#kept.isObserved && hasModifiedState()) return;
    // A function that returns early because its signal was aborted has produced only part of the partition.
    io.checkCancelled();
    const updates = accumulators.updates().filter(([, , block]) => block === undefined);
    const summary = { rows: this.#rows, pieceVersions: this.#pieceVersions, lastPiece: this.#transfer.take(), updates };
    io.putCached(this.#block, encodeRows([summary satisfies Summary], classes), StorageLevel.MEMORY_AND_DISK);
  }

  #readSummary(): Summary | undefined {
    const [summary] = this.#read<Summary>(this.#block) ?? [];
    // The earlier attempt may have failed because a piece is lost.
    return this.#task.io.attempt > 0 && summary?.pieceVersions.length !== 0 ? undefined : summary;
  }

  #read<T>(block: BlockId): T[] | undefined {
    const { io, classes } = this.#task;
    const bytes = io.readCached(block);
    if (bytes !== undefined) return decodeRows(bytes, classes) as T[];
    io.unlockCached?.(block);
    return undefined;
  }

  *#storedRows({ rows, pieceVersions, lastPiece, updates }: Summary): Generator<unknown> {
    const { io, classes, accumulators } = this.#task;
    currentScan().expect(rows);
    accumulators.add(updates);
    for (const version of [...pieceVersions, undefined]) {
      const piece = version === undefined ? lastPiece : this.#read<EncodedRows>({ ...this.#block, version });
      if (piece === undefined)
        throw new VolleyError("BLOCK_CORRUPT", "some of the rows that an earlier job has kept are lost");
      for (const { bytes, ends, inputFile } of piece) {
        io.checkCancelled();
        io.state.inputFile = inputFile;
        const decoder = new ValueDecoder(classes);
        decoder.attach(bytes);
        for (const [index, end] of ends.entries()) yield decoder.decode(ends[index - 1] ?? 0, end);
      }
    }
  }

  /** If the reader stops early, the remaining costly rows are computed all the same, because the action needs them next. */
  #keep(rows: Iterator<unknown>): Iterable<unknown> {
    const { now } = this.#task.io;
    const next = () => {
      if (this.#transfer === undefined) return rows.next();
      const startMs = now();
      this.#openReads++;
      const result = rows.next();
      this.#workMs += now() - startMs;
      return this.#add(result);
    };
    const close = () => {
      while (this.#transfer !== undefined && !this.#isComplete) next();
      return rows.return?.() ?? DONE;
    };
    return { [Symbol.iterator]: () => ({ next, return: close }) };
  }

  #keepAsync(rows: AsyncIterator<unknown>): AsyncIterable<unknown> {
    const { now } = this.#task.io;
    const next = async () => {
      const startMs = now();
      this.#openReads++;
      const result = await rows.next();
      this.#workMs += now() - startMs;
      return this.#add(result);
    };
    const close = async () => {
      while (this.#transfer !== undefined && !this.#isComplete) await next();
      return (await rows.return?.()) ?? DONE;
    };
    return { [Symbol.asyncIterator]: () => ({ next, return: close }) };
  }

  #add(result: IteratorResult<unknown>): IteratorResult<unknown> {
    const transfer = this.#transfer;
    this.#openReads--;
    this.#isComplete = result.done === true;
    if (transfer === undefined || this.#isComplete) return result;
    const { io } = this.#task;
    const startMs = io.now();
    const isAdded = transfer.add(result.value, io.state.inputFile, this.#kept.isObserved);
    this.#encodingMs += io.now() - startMs;
    this.#rows++;
    const isFull = transfer.bytes >= PIECE_BYTES;
    const isJudged = isFull || this.#rows % JUDGED_ROWS === 0;
    if (!isAdded || (isJudged && !this.#isCostly)) this.#transfer = undefined;
    else if (isFull) this.#spill(transfer.take());
    return result;
  }

  get #isCostly(): boolean {
    return (
      this.#kept.keepsAll || this.#workMs >= Math.max(ROW_MS_MIN * this.#rows, WORK_PER_ENCODING * this.#encodingMs)
    );
  }

  #spill(piece: readonly EncodedRows[]): void {
    const { io, classes } = this.#task;
    // Two attempts may compute different rows, so they share no piece.
    const version = io.taskId * PIECES_MAX + this.#pieceVersions.length + 1;
    this.#pieceVersions.push(version);
    const isStored = io.putCached({ ...this.#block, version }, encodeRows(piece, classes), StorageLevel.DISK_ONLY);
    if (isStored === false) this.#transfer = undefined;
  }
}

const DONE: IteratorResult<unknown> = { done: true, value: undefined };
