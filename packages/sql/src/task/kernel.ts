/** The DuckDB instance of a slot, and a task's connection to it. */

import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { setImmediate, setTimeout } from "node:timers/promises";
import type { DuckDBConnection, DuckDBInstance, DuckDBPreparedStatement, DuckDBResult } from "@duckdb/node-api";
import { TaskContext, VolleyError } from "volley";
import { deferTermination } from "volley/internal";
import { BASE_SETTINGS, CORRECTED_FUNCTIONS, duckdb, FAULTY_OPTIMIZERS, parseError } from "../base/duckdb.js";
import { FIRST_POSITION, INPUT_POSITION, quoteString } from "../base/sql-text.js";
import { bindStatement, type Parameters } from "../types/parameters.js";
import { describeType, type Field } from "../types/sql-type.js";

const RESOURCE_KEY = "sql.kernel";

/** DuckDB gets this part of the slot's memory. The rest is for the blocks that the task reads and writes. */
const MEMORY_FRACTION = 0.8;
/** With less memory for each thread, DuckDB fails instead of spilling. */
const MIN_BYTES_PER_THREAD = 64 * 2 ** 20;
/**
 * From this many rows on, a partitioned write encodes all row groups of a partition at once, in memory that cannot spill. It
 * writes those of a smaller partition one by one. So only a query with several threads keeps DuckDB's default, which
 * lets them share a partition. If that query runs out of memory, it is distributed.
 */
const PARTITION_FLUSH_ROWS = { oneThread: 2 ** 50, severalThreads: 2 ** 19 };
const MEMORY_WAIT_MS = 60_000;
const POLL_MS = 20;

export interface Kernel {
  readonly instance: DuckDBInstance;
  /** The number of slots whose memory the instance is set to use. */
  slots: number;
  threads: number;
  /** The open connections. One task can have several, for example if it turns `rdd()` into a DataFrame again. */
  connections: number;
  /** The version that each local file had when its footer could first be cached, by path. */
  readonly pathToVersion: Map<string, string>;
}

export function runningTask(): TaskContext {
  return TaskContext.get() as TaskContext;
}

/** Creates a directory that is removed when the task ends. */
export function newScratchDirectory(parent = runningTask().scratchDirectory()): string {
  return mkdtempSync(join(parent, "sql-"));
}

/** Returns DuckDB's memory limit in the running slot. It never changes, so a retry spills at the same points. */
export function slotMemory(): number {
  return Math.floor(runningTask().memory.slotShare * MEMORY_FRACTION);
}

/**
 * Returns the number of slots whose memory each task of a stage may use. The tasks of a narrow stage divide half of the
 * executor's among them, which leaves the other half to stages that run at the same time.
 */
export function sharesOf(stageTasks: number): number {
  return Math.max(1, Math.floor(runningTask().memory.slots / 2 / stageTasks));
}

/** The task by which the driver learns `slotMemory`. */
export function reportSlotMemory(): number[] {
  return [slotMemory()];
}

async function startKernel(task: TaskContext): Promise<Kernel> {
  const instance = await duckdb().DuckDBInstance.create(":memory:", {
    ...BASE_SETTINGS,
    memory_limit: `${slotMemory()}B`,
    temp_directory: join(task.scratchDirectory("slot"), "duckdb"),
    // Files are local, and reading ahead would fetch row groups that a limit or a filter skips.
    read_ahead_depth: "0",
  });
  const connection = await instance.connect();
  await connection.run(CORRECTED_FUNCTIONS);
  await connection.run(`CREATE MACRO ${INPUT_POSITION}() AS getvariable('${FIRST_POSITION}') + row_number() OVER ()`);
  connection.closeSync();
  return { instance, slots: 1, threads: 1, connections: 0, pathToVersion: new Map() };
}

/** Reserves the memory of up to `wanted` slots, as far as other tasks leave it, and returns for how many. */
async function reserve(task: TaskContext, wanted: number, isWhole: boolean): Promise<number> {
  const deadline = performance.now() + MEMORY_WAIT_MS;
  for (;;) {
    for (let slots = wanted; slots >= 1; slots >>= 1) {
      if (task.memory.reserve(slots * slotMemory())) return slots;
    }
    // A whole query holds nothing for which another task could be waiting.
    if (!isWhole && performance.now() > deadline) {
      throw new VolleyError("OUT_OF_MEMORY", `other tasks did not free the ${slotMemory()} bytes that DuckDB needs`);
    }
    await setTimeout(POLL_MS);
    task.signal.throwIfAborted();
  }
}

/** A connection that holds the kernel's memory reservation until it is closed. */
export class KernelConnection {
  readonly kernel: Kernel;
  readonly native: DuckDBConnection;
  readonly #task: TaskContext;
  /** Whether queries may call JavaScript functions. */
  callsJavaScript = false;
  /** The values of the parameters that queries may use. */
  parameters: Parameters = { values: {}, types: {} };
  /** Receives the share of a running query that DuckDB has done. */
  onProgress: ((share: number) => void) | undefined;
  readonly #slotMemory = slotMemory();
  #isRunning = false;
  #state: "open" | "closing" | "closed" = "open";

  private constructor(kernel: Kernel, native: DuckDBConnection, task: TaskContext) {
    this.kernel = kernel;
    this.native = native;
    this.#task = task;
  }

  /** With more than one of `slots`, DuckDB uses the memory of that many, and with `isParallel` also their cores. */
  static async open(timeZone: string, slots = 1, isParallel = false): Promise<KernelConnection> {
    const task = runningTask();
    const kernel = await deferTermination(() =>
      task.resource(
        RESOURCE_KEY,
        () => startKernel(task),
        ({ instance }) => instance.closeSync(),
      ),
    );
    const reserved = kernel.connections === 0 ? await reserve(task, slots, isParallel && slots > 1) : kernel.slots;
    const connection = new KernelConnection(kernel, await deferTermination(() => kernel.instance.connect()), task);
    kernel.connections++;
    task.addTaskCompletionListener(() => connection.close());
    const memory = reserved * slotMemory();
    const wantedThreads = isParallel ? Math.max(1, Math.min(reserved, Math.floor(memory / MIN_BYTES_PER_THREAD))) : 1;
    const threads = kernel.connections === 1 ? wantedThreads : kernel.threads;
    const isResized = reserved !== kernel.slots || threads !== kernel.threads;
    kernel.slots = reserved;
    kernel.threads = threads;
    if (isResized) {
      // Not cancellable, because the settings must agree with `slots` for the next task.
      await connection.native.run(`SET threads = ${threads}; SET memory_limit = '${memory}B'`);
    }
    await connection.configure({
      TimeZone: timeZone,
      // run-fragment.ts enables late materialization where it is safe.
      disabled_optimizers: `${FAULTY_OPTIMIZERS},late_materialization`,
      // For a file with structs, it reads several times the bytes that a selective query needs.
      disable_parquet_prefetching: "true",
      parquet_metadata_cache: "false",
      partitioned_write_flush_threshold: String(PARTITION_FLUSH_ROWS[threads > 1 ? "severalThreads" : "oneThread"]),
      enable_progress_bar_print: "false",
      enable_progress_bar: "true",
    });
    return connection;
  }

  /** Changes settings of this connection. */
  async configure(settings: Readonly<Record<string, string>>): Promise<void> {
    const statements = Object.entries(settings).map(([name, value]) => `SET ${name} = ${quoteString(value)}`);
    await this.#call(() => this.native.run(statements.join("; ")));
  }

  /** Runs a statement, and stops it if the task is cancelled. */
  async run(sql: string): Promise<DuckDBResult> {
    let prepared: DuckDBPreparedStatement | undefined;
    try {
      const statement = await this.#call(() => this.native.prepare(sql));
      prepared = statement;
      bindStatement(statement, this.parameters);
      if (!this.callsJavaScript) return await this.#call(() => this.#runInSteps(statement));
      // DuckDB calls JavaScript functions through this thread's event loop, so running in steps would deadlock. A
      // function may never return, so termination is not deferred.
      return await this.#interruptibly(() => statement.run());
    } catch (error) {
      this.#task.signal.throwIfAborted();
      // DuckDB invalidates an instance after an internal error, so the next task starts a new one.
      if (["INTERNAL", "FATAL"].includes(parseError(error).kind)) await this.#task.releaseResource(RESOURCE_KEY);
      throw error;
    } finally {
      prepared?.destroySync();
    }
  }

  /** Returns the columns of a query without reading its rows. */
  async columnsOf(sql: string): Promise<Field[]> {
    const result = await this.run(`FROM (${sql}) LIMIT 0`);
    return result.columnNames().map((name, index) => ({ name, type: describeType(result.columnType(index)) }));
  }

  /** If DuckDB is still working, as it may be for a cancelled task, the connection closes when it has stopped. */
  close(): void {
    if (this.#state === "closed") return;
    this.#state = this.#isRunning ? "closing" : "closed";
    if (this.#isRunning) return;
    this.native.closeSync();
    if (--this.kernel.connections === 0) this.#task.memory.release(this.kernel.slots * this.#slotMemory);
  }

  /** Terminating a worker while DuckDB works for it would abort the process, and planning cannot always be interrupted. */
  #call<T>(call: () => Promise<T>): Promise<T> {
    return deferTermination(() => this.#interruptibly(call));
  }

  async #interruptibly<T>(call: () => Promise<T>): Promise<T> {
    const timer = setInterval(() => this.#poll(), POLL_MS);
    this.#isRunning = true;
    try {
      return await call();
    } finally {
      clearInterval(timer);
      this.#isRunning = false;
      if (this.#state === "closing") this.close();
    }
  }

  #poll(): void {
    if (this.#task.signal.aborted) return this.native.interrupt();
    const { percentage } = this.native.progress;
    if (percentage > 0) this.onProgress?.(percentage / 100);
  }

  /** Runs the query on this thread, and on DuckDB's own if it has any. That leaves libuv's few threads to others. */
  async #runInSteps(prepared: DuckDBPreparedStatement): Promise<DuckDBResult> {
    const { RESULT_READY, NO_TASKS_AVAILABLE } = duckdb().DuckDBPendingResultState;
    const pending = prepared.start();
    try {
      for (let state = pending.runTask(); state !== RESULT_READY; state = pending.runTask()) {
        this.#poll();
        this.#task.signal.throwIfAborted();
        if (state === NO_TASKS_AVAILABLE) await (this.kernel.threads > 1 ? setTimeout(1) : setImmediate());
      }
      return await pending.getResult();
    } finally {
      pending.closeSync();
    }
  }
}
