/**
 * The runtime that generated code calls, named `t` in a pipeline's source. There is one instance per task. It is a
 * record of modules (`t.shuffle`, `t.tables`, ...), each in a file of the same name in `modules/`. All access to the
 * host goes through `io`.
 */

import { compiledFactory } from "../closure/factories.js";
import type { DeserializeHost } from "../closure/types.js";
import { encodeRows } from "../columnar/block-writer.js";
import type { ClassRegistry } from "../columnar/types.js";
import type { RewrittenSources } from "../lib/memory/pooled-arrays.js";
import { builtinsAreUnmodified } from "../lib/values/builtins.js";
import { TaskBatches } from "./modules/batches.js";
import { TaskBlocks } from "./modules/blocks.js";
import { RowChecks } from "./modules/checks.js";
import { TaskFiles } from "./modules/files.js";
import { type EnterPartition, type OpenPipeline, TaskInputs } from "./modules/inputs.js";
import { TaskOrder } from "./modules/order.js";
import { TaskRows } from "./modules/rows.js";
import type { TaskRuns } from "./modules/runs.js";
import { TaskSampling } from "./modules/sampling.js";
import { TaskShuffle } from "./modules/shuffle.js";
import { TaskTables } from "./modules/tables.js";
import { BATCH_FUNCTIONS } from "./partitions/batch-functions.js";
import { ArrayPool } from "./rows/array-pool.js";
import type { Rows } from "./stealing/chunk-worker.js";
import type { RowRun } from "./stealing/row-run.js";
import type { InputPosition } from "./task/input-position.js";
import { RowFailure } from "./task/row-failure.js";
import type { TaskIo } from "./task/task-io.js";
import type { ChainSpec, StealingSpec, TaskInput } from "./task/task-spec.js";
import { userFailure } from "./task/user-failure.js";

/** A running pipeline of the task's stage: its inputs and the index of its first site. */
export interface RunningPipeline {
  readonly inputs: readonly TaskInput[];
  readonly firstSite: number;
  readonly stealing?: StealingSpec | undefined;
  readonly chain?: ChainSpec | undefined;
  /** The input of a pipeline that computes offered rows. */
  readonly chunk?: { readonly rows: Rows; readonly run: RowRun } | undefined;
}

export class TaskRuntime {
  readonly io: TaskIo;
  readonly classes: ClassRegistry;
  readonly checks = new RowChecks();
  readonly batchFunctions = BATCH_FUNCTIONS;
  readonly inputs: TaskInputs;
  readonly blocks: TaskBlocks;
  readonly shuffle: TaskShuffle;
  readonly tables: TaskTables;
  readonly batches: TaskBatches;
  readonly rows: TaskRows;
  readonly runs: TaskRuns;
  readonly order: TaskOrder;
  readonly sampling: TaskSampling;
  readonly files: TaskFiles;
  readonly builtinsAreUnmodified = builtinsAreUnmodified;
  readonly #host: DeserializeHost;

  constructor(
    io: TaskIo,
    classes: ClassRegistry,
    table: readonly TaskInput[],
    openPipeline: OpenPipeline,
    host: DeserializeHost,
    enterPartition: EnterPartition,
    runs: TaskRuns,
  ) {
    this.runs = runs;
    this.#host = host;
    this.io = io;
    this.classes = classes;
    this.inputs = new TaskInputs(table, openPipeline, enterPartition, runs.task);
    this.blocks = new TaskBlocks(io, classes, this.inputs, openPipeline);
    this.shuffle = new TaskShuffle(io, classes);
    this.tables = new TaskTables(io, classes);
    this.batches = new TaskBatches();
    this.rows = new TaskRows(io, classes, host.captured);
    this.order = new TaskOrder();
    this.sampling = new TaskSampling(io);
    this.files = new TaskFiles(io, classes);
  }

  /** Encodes a few rows as a block, for a task's result. */
  block(rows: readonly unknown[]): Uint8Array {
    return encodeRows(rows, this.classes, { allocate: (length) => this.io.allocate(length) });
  }

  arrayPool(sources: readonly RewrittenSources[]): ArrayPool {
    return new ArrayPool(sources, (template) => compiledFactory(template, this.#host));
  }

  /** Returns the error to report for something that was thrown at an error site of a pipeline. */
  failed(error: unknown, pipeline: RunningPipeline, site: number, record: unknown, position?: InputPosition): unknown {
    const at = site === 0 ? undefined : pipeline.firstSite + site - 1;
    if (RowFailure.is(error)) return userFailure(error.error, this.io, at, error.row, error.details);
    return userFailure(error, this.io, at, record, {}, position ?? pipeline.chunk?.run.inputPosition);
  }
}
