/** `t.rows` in generated code: iterates over and buffers rows. */

import type { KeyPath } from "../../analysis/written-paths.js";
import type { ClassRegistry } from "../../columnar/types.js";
import { RowCopier } from "../../columnar/values/row-copier.js";
import type { CapturedObjects } from "../../lib/values/captured-objects.js";
import type { Use } from "../../lib/values/use.js";
import { callMemoized, memoHash } from "../calls/call-memoized.js";
import { callRows } from "../calls/call-rows.js";
import type { CallSettings } from "../calls/caller.js";
import { mapPartitionAsync } from "../partitions/async-partition.js";
import { countedRows, seedCountedInput } from "../partitions/counted-rows.js";
import { BorrowedIterators } from "../rows/borrowed-iterators.js";
import { ChunkedRows, emptyChunk } from "../rows/chunked-rows.js";
import { windows } from "../rows/windows.js";
import { withOwnMembers } from "../rows/with-own-members.js";
import { RowBuffer } from "../spill/row-buffer.js";
import type { RowRun } from "../stealing/row-run.js";
import type { TaskIo } from "../task/task-io.js";

type Call = (argument: unknown) => unknown;

const ARRAY_ITERATOR = Array.prototype[Symbol.iterator];

/** Reading the clock takes as long as a small copy, so one of this many is timed. A prime avoids the periods of the data. */
const COPIES_PER_SAMPLE = 17;

export class TaskRows {
  readonly arrayIterator = ARRAY_ITERATOR;
  readonly emptyChunk = emptyChunk;
  readonly windows = windows;
  readonly counted = countedRows;
  readonly seedCounted = seedCountedInput;
  readonly mapPartitionAsync = mapPartitionAsync;
  readonly memoHash = memoHash;
  readonly borrowed = new BorrowedIterators();
  readonly copier: RowCopier;
  readonly #io: TaskIo;
  readonly #classes: ClassRegistry;
  #copyCount = 0;

  constructor(io: TaskIo, classes: ClassRegistry, captured: CapturedObjects | undefined) {
    this.copier = new RowCopier(classes, captured);
    this.#io = io;
    this.#classes = classes;
  }

  /** Copies the repeated parts of a row, and estimates the time that this takes. */
  copyParts(parts: unknown[], uses: readonly Use[]): unknown[] {
    this.#copyCount++;
    if (this.#copyCount % COPIES_PER_SAMPLE !== 0) return this.copier.copyParts(parts, uses);
    const { metrics, now } = this.#io;
    const startMs = now();
    const copies = this.copier.copyParts(parts, uses);
    metrics.copyMs = (metrics.copyMs ?? 0) + COPIES_PER_SAMPLE * (now() - startMs);
    return copies;
  }

  withOwnMembers(state: unknown, paths: readonly KeyPath[]): unknown {
    return withOwnMembers(state, paths, this.#classes);
  }

  /** Returns an iterator over the individual rows of `chunks`. */
  oneByOne(chunks: Generator<readonly unknown[], void>): ChunkedRows {
    return new ChunkedRows(chunks);
  }

  /** Rows that are computed once and read many times. */
  keepRows(rows: Iterable<unknown>, site: number): RowBuffer {
    return new RowBuffer(this.#io, this.#classes, site, rows);
  }

  /** Calls an async function for each row or chunk, and yields arrays of outputs in row order. */
  call(
    rows: Iterable<unknown> | AsyncIterable<unknown>,
    f: Call,
    settings: CallSettings,
    run?: RowRun,
  ): AsyncIterable<unknown> {
    return callRows(rows, f, settings, this.#io, run);
  }

  /** Like `call`, for the keys that have no stored result. */
  callMemoized(rows: Iterable<never>, f: Call, settings: CallSettings, plan: never): AsyncIterable<unknown> {
    return callMemoized(rows, f, settings, plan, this.#io);
  }

  /** Yields each of the first `n` rows in an array, and requests no further row. */
  async *first(rows: Iterable<unknown> | AsyncIterable<unknown>, n: number): AsyncIterable<unknown> {
    let left = n;
    for await (const row of n === 0 ? [] : rows) {
      yield [row];
      left--;
      if (left === 0) return;
    }
  }

  /** All rows of an input that may be asynchronous. */
  async gather(rows: Iterable<unknown> | AsyncIterable<unknown>): Promise<unknown[]> {
    const all: unknown[] = [];
    for await (const row of rows) all.push(row);
    return all;
  }
}
