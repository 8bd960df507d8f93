/**
 * Sorts any number of pairs by key. They are sorted in memory if they fit; otherwise sorted runs are spilled to disk
 * and merged on read. The sort is stable: equal keys keep their input order.
 */

import { readBatches } from "../../columnar/block-reader.js";
import { PairsBatch } from "../../columnar/pairs-batch.js";
import type { BatchView, ClassRegistry } from "../../columnar/types.js";
import { PairBatches } from "../../kernels/sort/sort-batches.js";
import { sortIndices } from "../../kernels/sort/sort-indices.js";
import { isGreater } from "../../lib/keys/ordering.js";
import type { SpillFile, TaskIo } from "../task/task-io.js";
import { currentScan } from "../task/task-progress.js";
import { MemoryWatch } from "./memory-watch.js";
import { type IsAfter, mergeRuns } from "./merge-runs.js";
import { pairBlocks } from "./pair-blocks.js";

type Order = (a: unknown, b: unknown) => number;
/** The maximum number of rows per run that are in memory during the merge. */
const RUN_BATCH_ROWS = 2048;
/**
 * Sorting needs memory for the input batches and for the output batches, which reuse the space in which the keys were
 * gathered for ordering.
 */
const SORT_MEMORY_FACTOR = 2;

export interface SortOrder {
  readonly compare: Order | undefined;
  readonly ascending: boolean;
  /** The site index of the sorting operator. */
  readonly site: number;
}

/** Reads the keys and values of a batch of pairs. */
export interface PairReader {
  keysOf(batch: BatchView): ArrayLike<unknown>;
  valuesOf(batch: BatchView): ArrayLike<unknown>;
}

/** Yields batches of pairs sorted by key. */
export function* sortPairs(
  io: TaskIo,
  classes: ClassRegistry,
  batches: Iterable<BatchView>,
  reader: PairReader,
  order: SortOrder,
): Generator<BatchView> {
  const watch = new MemoryWatch(io.memory, order.site);
  const runs: SpillFile[] = [];
  let buffered: BatchView[] = [];
  let rows: number = 0;
  let bytes: number = 0;
  let allRows = 0;
  for (const batch of batches) {
    buffered.push(batch);
    rows += batch.rowCount;
    allRows += batch.rowCount;
    bytes += batch.byteLength;
    watch.addBytes(batch.byteLength);
    if (rows >= watch.next && watch.mustSpill(rows, rows, () => SORT_MEMORY_FACTOR * (bytes / rows))) {
      runs.push(writeRun(io, sortInMemory(classes, buffered, reader, order).blocks()));
      buffered = [];
      rows = 0;
      bytes = 0;
      watch.reset();
    }
  }
  currentScan().expect(allRows);
  const last = cancellable(io, sortInMemory(classes, buffered, reader, order).batches());
  if (runs.length === 0) yield* last;
  else yield* mergeRuns([...runs.map((run) => readRun(run, classes)), last], isAfterIn(order));
  watch.reset();
}

interface Sorted {
  batches(): Iterable<BatchView>;
  /** The same rows encoded for disk. Each block is overwritten when the next one is requested. */
  blocks(): Iterable<Uint8Array>;
}

/** Sorts batches in memory. Copies columns directly if all batches have the same columns, and values otherwise. */
function sortInMemory(
  classes: ClassRegistry,
  batches: readonly BatchView[],
  reader: PairReader,
  { compare, ascending }: SortOrder,
): Sorted {
  const pairs = PairBatches.of(batches, classes);
  const found = compare === undefined ? pairs?.order(ascending) : undefined;
  const keys = found === undefined ? concatColumns(batches.map((batch) => reader.keysOf(batch))) : [];
  const order = found ?? sortIndices(keys, compare, ascending);
  if (pairs !== undefined) return { batches: () => pairs.inOrder(order), blocks: () => pairs.blocksInOrder(order) };
  const all = inOrder(keys, concatColumns(batches.map((batch) => reader.valuesOf(batch))), order);
  return { batches: () => [all], blocks: () => blocksOf(all, classes) };
}

function* cancellable<T>(io: TaskIo, items: Iterable<T>): Generator<T> {
  for (const item of items) {
    io.checkCancelled();
    yield item;
  }
}

function concatColumns(columns: readonly ArrayLike<unknown>[]): unknown[] {
  const all = new Array<unknown>(columns.reduce((sum, column) => sum + column.length, 0));
  let at = 0;
  for (const column of columns) {
    for (let index = 0; index < column.length; index++) all[at++] = column[index];
  }
  return all;
}

function inOrder(keys: readonly unknown[], values: readonly unknown[], order: ArrayLike<number>): BatchView {
  const size = order.length;
  const sortedKeys = new Array<unknown>(size);
  const sortedValues = new Array<unknown>(size);
  for (let index = 0; index < size; index++) {
    const from = order[index]!;
    sortedKeys[index] = keys[from];
    sortedValues[index] = values[from];
  }
  return new PairsBatch(sortedKeys, sortedValues);
}

function writeRun(io: TaskIo, blocks: Iterable<Uint8Array>): SpillFile {
  const file = io.createSpill();
  for (const block of cancellable(io, blocks)) file.write(block);
  return file;
}

function blocksOf(batch: BatchView, classes: ClassRegistry): Iterable<Uint8Array> {
  const keys = batch.column(0);
  const values = batch.column(1);
  const pairs = { count: batch.rowCount, keyAt: (at: number) => keys[at], valueAt: (at: number) => values[at] };
  return pairBlocks(pairs, classes, RUN_BATCH_ROWS);
}

function* readRun(file: SpillFile, classes: ClassRegistry): Generator<BatchView> {
  for (const bytes of file.read()) yield* readBatches(bytes, classes);
  file.remove();
}

function isAfterIn({ compare, ascending }: SortOrder): IsAfter {
  const isAfter: IsAfter = compare === undefined ? isGreater : (a, b) => compare(a, b) > 0;
  return ascending ? isAfter : (a, b) => isAfter(b, a);
}
