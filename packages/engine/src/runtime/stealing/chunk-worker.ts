/** Computes chunks of offered rows, in the task that owns them or in a slot that steals them. */

import type { ClassRegistry } from "../../columnar/types.js";
import { ValueDecoder } from "../../columnar/values/value-decoder.js";
import { estimateSize } from "../../lib/memory/size-estimate.js";
import type { CapturedObjects } from "../../lib/values/captured-objects.js";
import { type CallFailures, JournalOfCalls } from "../calls/call-failures.js";
import type { TaskAccumulators } from "../task/task-accumulators.js";
import type { TaskIo } from "../task/task-io.js";
import { unreadScan } from "../task/task-progress.js";
import { RowRun } from "./row-run.js";
import { RowTransfer } from "./row-transfer.js";
import type { Chunk, ChunkResult, StealingHost, Work } from "./stealing-host.js";

/** A chunk should take this long, so that asking for it costs little. Its remaining rows are given back after twice that. */
const CHUNK_MS = 20;
/** Calls that also wait need longer chunks, because nothing overlaps the wait at the start of a chunk. */
const BUSY_PER_IDLE = 8;
const GROWTH_MAX = 4;
/** A chunk begins no further row once its outputs have this size. */
const OUTPUT_BYTES = 1 << 20;
/** One row's generator may never fit in memory. The owner can pass such outputs to its sink one at a time. */
const OUTPUT_BYTES_MAX = 64 << 20;

export type Rows = Iterable<unknown> | AsyncIterable<unknown>;

/** The parts of a task that work stealing uses. */
export interface StealingTask {
  readonly io: TaskIo;
  readonly classes: ClassRegistry;
  readonly captured: CapturedObjects | undefined;
  readonly accumulators: TaskAccumulators;
  /** Returns the outputs of rows, lazily. */
  compute(work: Work, rows: Rows, run: RowRun): Rows;
}

export class ChunkWorker {
  /** The number of rows to claim next. As in joblib, it follows the time that the last ones took. */
  rowsWanted = 1;
  readonly task: StealingTask;
  readonly host: StealingHost;
  readonly work: Work;
  readonly transfer: RowTransfer;

  constructor(task: StealingTask, host: StealingHost, work: Work) {
    this.task = task;
    this.host = host;
    this.work = work;
    this.transfer = new RowTransfer(task.classes, task.captured);
  }

  /** Computes a chunk for the owner. It returns a promise only for an asynchronous operator, and never throws. */
  collect(chunk: Chunk): ChunkResult | Promise<ChunkResult> {
    const journal = new JournalOfCalls();
    const takeUpdates = this.task.accumulators.countApart();
    const running = new RunningChunk(this, chunk, journal);
    const kept: unknown[] = [];
    const keep = (output: unknown): boolean => {
      if (running.outputBytes > OUTPUT_BYTES_MAX) return false;
      kept.push(output);
      running.outputBytes += estimateSize(output);
      return true;
    };
    const end = (isComplete: boolean): ChunkResult => {
      const { rows, workMs } = running.end();
      const startMs = this.task.io.now();
      const updates = takeUpdates();
      const bytes = isComplete ? this.transfer.encode([kept, updates], this.work.isObserved) : undefined;
      if (bytes === undefined) return { kind: "refused", rows };
      const transferMs = running.decodeMs + this.task.io.now() - startMs;
      return { kind: "computed", rows, bytes, calls: journal.entries, workMs, transferMs };
    };
    const fail = (error: unknown): ChunkResult => {
      takeUpdates();
      running.end();
      return { kind: "failed", rows: chunk.ends.length, error };
    };
    let isComplete: boolean | Promise<boolean>;
    try {
      const { outputs } = running;
      isComplete = Symbol.iterator in outputs ? every(outputs, keep) : everyAsync(outputs, keep);
    } catch (error) {
      return fail(error);
    }
    return isComplete instanceof Promise ? isComplete.then(end, fail) : end(isComplete);
  }

  /** Steals chunks until the host has no more for this slot. */
  steal(offerId: number): void | Promise<void> {
    for (;;) {
      const chunk = this.host.claim(offerId, this.rowsWanted);
      if (chunk === undefined) return;
      const result = this.collect(chunk);
      if (result instanceof Promise) return this.#stealAfter(result, offerId);
      this.host.finish(offerId, result);
    }
  }

  async #stealAfter(first: Promise<ChunkResult>, offerId: number): Promise<void> {
    let result = await first;
    for (;;) {
      this.host.finish(offerId, result);
      const chunk = this.host.claim(offerId, this.rowsWanted);
      if (chunk === undefined) return;
      result = await this.collect(chunk);
    }
  }
}

/** A chunk whose outputs are being read. */
export class RunningChunk {
  readonly outputs: Rows;
  /** The reader adds the size of the outputs that it holds, and the time that it spends on them. */
  outputBytes = 0;
  sinkMs = 0;
  decodeMs = 0;
  readonly #worker: ChunkWorker;
  readonly #start: {
    readonly ms: number;
    readonly idleMs: number;
    readonly runQueueMs: number;
    readonly inputFile: string | undefined;
  };
  #rows = 0;

  constructor(worker: ChunkWorker, chunk: Chunk, failures: CallFailures | undefined) {
    const { task, host, work } = worker;
    const { io } = task;
    const run = new RowRun(work.seed, chunk.position);
    // Offered rows have been counted already.
    run.calls = { failures, concurrency: chunk.concurrency, scan: unreadScan() };
    this.outputs = task.compute(work, this.#decode(chunk, run), run);
    this.#worker = worker;
    this.#start = { ms: io.now(), idleMs: host.idleMs(), runQueueMs: host.runQueueMs(), inputFile: io.state.inputFile };
    io.state.inputFile = chunk.inputFile;
  }

  /** Returns the number of rows that were begun, and the time for which they kept the thread busy. */
  end(): { rows: number; workMs: number } {
    const worker = this.#worker;
    const { busyMs, targetMs } = this.#times();
    const fitting = Math.floor((this.#rows * targetMs) / Math.max(busyMs, Number.EPSILON));
    worker.rowsWanted = Math.max(1, Math.min(fitting, GROWTH_MAX * worker.rowsWanted));
    worker.task.io.state.inputFile = this.#start.inputFile;
    return { rows: this.#rows, workMs: Math.max(0, busyMs - this.sinkMs - this.decodeMs) };
  }

  *#decode({ bytes, ends, inputFile: path, inputPositions }: Chunk, run: RowRun): Generator<unknown> {
    const { io, classes } = this.#worker.task;
    const decoder = new ValueDecoder(classes);
    decoder.attach(bytes);
    for (const [index, end] of ends.entries()) {
      io.checkCancelled();
      const startMs = io.now();
      if (index > 0 && (this.outputBytes > OUTPUT_BYTES || this.#isOverdue(startMs))) return;
      const row = decoder.decode(ends[index - 1] ?? 0, end);
      this.decodeMs += io.now() - startMs;
      this.#rows++;
      if (path !== undefined && inputPositions !== undefined)
        run.inputPosition = { path, unit: inputPositions.unit, offset: inputPositions.offsets[index] as number };
      yield row;
    }
  }

  #isOverdue(nowMs: number): boolean {
    if (nowMs - this.#start.ms < 2 * CHUNK_MS) return false;
    const { busyMs, targetMs } = this.#times();
    return busyMs > 2 * targetMs;
  }

  #times(): { busyMs: number; targetMs: number } {
    const { task, host } = this.#worker;
    const idleMs = host.idleMs() - this.#start.idleMs;
    const queuedMs = host.runQueueMs() - this.#start.runQueueMs;
    return {
      busyMs: task.io.now() - this.#start.ms - idleMs - queuedMs,
      targetMs: Math.max(CHUNK_MS, BUSY_PER_IDLE * idleMs),
    };
  }
}

function every(outputs: Iterable<unknown>, accept: (output: unknown) => boolean): boolean {
  for (const output of outputs) {
    if (!accept(output)) return false;
  }
  return true;
}

async function everyAsync(outputs: AsyncIterable<unknown>, accept: (output: unknown) => boolean): Promise<boolean> {
  for await (const output of outputs) {
    if (!accept(output)) return false;
  }
  return true;
}
