/** The task side of `mapBatches` and `mapBatchesAsync`. Generated code calls these functions. */

import type { BatchView } from "../../columnar/types.js";
import { estimateSize } from "../../lib/memory/size-estimate.js";
import type { TaskBlocks } from "../modules/blocks.js";
import type { RowChecks } from "../modules/checks.js";
import type { TaskInputs } from "../modules/inputs.js";
import type { TaskRows } from "../modules/rows.js";
import type { TaskIo } from "../task/task-io.js";
import type { TaskInput } from "../task/task-spec.js";

/** Consecutive rows of a partition. */
export interface Batch<T> {
  /** The number of rows. */
  readonly rowCount: number;
  /**
   * Returns the rows. If the RDD is cached, their typed arrays are views of memory that other tasks share. Never modify
   * them, and use `byteOffset` with their `buffer`.
   */
  rows(): readonly T[];
}

/** The modules of the task runtime that these functions use. */
export interface Runtime {
  readonly io: TaskIo;
  readonly checks: RowChecks;
  readonly inputs: TaskInputs;
  readonly blocks: TaskBlocks;
  readonly rows: TaskRows;
}

/** The inputs that make up one parent's partition. */
type Parts = readonly TaskInput[];
type Rows = Iterable<unknown> | AsyncIterable<unknown>;
type BatchFunction = (...parameters: unknown[]) => unknown;

/** Rows that are not cached are grouped into batches of at most this many rows, or about this many bytes. */
const BATCH_ROWS = 1024;
const BATCH_BYTES = 1 << 20;

/** `t.batchFunctions` in generated code. */
export const BATCH_FUNCTIONS = { runBatches, runSource, runBuffered, runBatchesAsync };

/** Like `runBatches`, for a source. It has read its split when it returns, so its rows need not pass through a generator. */
function runSource(t: Runtime, f: BatchFunction, parents: readonly Parts[], ...rest: unknown[]) {
  return t.checks.iterable(f(...parents.map((parts) => readBatches(t, parts)), ...rest));
}

/** Calls a synchronous function with the batches of each parent, and yields the rows of its result. */
function* runBatches(t: Runtime, f: BatchFunction, parents: readonly Parts[], ...rest: unknown[]) {
  const inputs = parents.map((parts) => readBatches(t, parts));
  try {
    yield* t.checks.iterable(f(...inputs, ...rest));
  } finally {
    for (const input of inputs) input.return();
  }
}

/** Like `runBatches`, in a stage that has asynchronous operators. The function cannot wait, so its input is buffered. */
async function* runBuffered(t: Runtime, f: BatchFunction, parents: readonly Parts[], ...rest: unknown[]) {
  const inputs: Iterable<unknown>[] = [];
  for (const parts of parents) inputs.push((await t.rows.gather(readBatchesAsync(t, parts))).values());
  yield* t.checks.iterable(f(...inputs, ...rest));
}

/** Like `runBatches`, for an asynchronous function. */
async function* runBatchesAsync(t: Runtime, f: BatchFunction, parents: readonly Parts[], ...rest: unknown[]) {
  const inputs = parents.map((parts) => readBatchesAsync(t, parts));
  try {
    const result = await f(...inputs, ...rest);
    for await (const row of Symbol.asyncIterator in Object(result) ? (result as Rows) : t.checks.iterable(result)) {
      t.io.checkCancelled();
      yield row;
    }
  } finally {
    for (const input of inputs) await input.return();
  }
}

function* readBatches(t: Runtime, parts: Parts): Generator<Batch<unknown>, void> {
  for (const part of parts) {
    if (part.kind === "cached") {
      for (const view of t.blocks.cachedBatches(part, true)) yield batchOfView(view);
      continue;
    }
    const builder = new BatchBuilder();
    for (const row of t.inputs.open(part) as Iterable<unknown>) {
      if (builder.add(row)) yield builder.take();
    }
    if (!builder.isEmpty) yield builder.take();
  }
}

export async function* readBatchesAsync(t: Runtime, parts: Parts): AsyncGenerator<Batch<unknown>, void> {
  for (const part of parts) {
    if (part.kind === "cached") {
      for await (const view of t.blocks.cachedBatchesAsync(part, true)) yield batchOfView(view);
      continue;
    }
    const builder = new BatchBuilder();
    const rows = t.inputs.open(part);
    // Awaiting each row of a synchronous input would cost more than computing it.
    if (Symbol.asyncIterator in rows) {
      for await (const row of rows) {
        if (builder.add(row)) yield builder.take();
      }
    } else {
      for (const row of rows) {
        if (builder.add(row)) yield builder.take();
      }
    }
    if (!builder.isEmpty) yield builder.take();
  }
}

function batchOfView(view: BatchView): Batch<unknown> {
  return { rowCount: view.rowCount, rows: () => view.rows() };
}

class BatchBuilder {
  #rows: unknown[] = [];
  #bytes = 0;

  get isEmpty(): boolean {
    return this.#rows.length === 0;
  }

  /** Returns whether the batch is full. */
  add(row: unknown): boolean {
    this.#bytes += estimateSize(row);
    return this.#rows.push(row) >= BATCH_ROWS || this.#bytes >= BATCH_BYTES;
  }

  take(): Batch<unknown> {
    const rows = this.#rows;
    this.#rows = [];
    this.#bytes = 0;
    return { rowCount: rows.length, rows: () => rows };
  }
}
