/** Turns the plan of a batch into RDDs, and computes them. */

import { HashPartitioner, type RDD, StorageLevel, type VolleyContext } from "volley";
import { fileSystem } from "volley/extend";
import type { Checkpoint } from "../checkpoint/checkpoint.js";
import { type BatchPlan, sameOffset } from "../core/log-records.js";
import type { BatchOutcome } from "../core/query-machine.js";
import { assignEventTime } from "../operators/event-time.js";
import type { OutputMode, ShuffleTools } from "../operators/stateful-operator.js";
import type { SourceReader } from "../sources/source.js";
import { type Meter, Meters, report } from "../state/meters.js";
import { nextStateVersions, StateStore } from "../state/state-store.js";
import { hasWindowTime, type SourceNode, type StatefulNode, type StreamNode, type StreamPlan } from "./stream-plan.js";

export interface BatchRunnerParts {
  readonly context: VolleyContext;
  readonly stream: StreamPlan;
  readonly outputMode: OutputMode;
  readonly checkpoint: Checkpoint;
  readonly readers: readonly SourceReader<unknown>[];
  readonly signal: AbortSignal;
}

export interface BatchResult {
  /** The rows for the sink. They stay cached until `releaseBatch`. */
  readonly output: RDD<unknown>;
  readonly outcome: BatchOutcome;
  readonly numInputRows: number;
  readonly numRowsDroppedByWatermark: number;
  readonly numStateRows: number;
}

interface RunningBatch extends Omit<ShuffleTools, "batch"> {
  readonly plan: BatchPlan;
  readonly versions: readonly string[];
  readonly newVersions: readonly string[];
  readonly windowed: Set<RDD<unknown>>;
}

export class BatchRunner {
  readonly #parts: BatchRunnerParts;
  readonly #stores: ReadonlyMap<StatefulNode, StateStore>;
  readonly #cached: RDD<unknown>[] = [];

  constructor(parts: BatchRunnerParts) {
    const { context, stream, checkpoint } = parts;
    // Executors must not get the whole checkpoint. Its logs name the files that the driver reads and serves to them.
    const { handle } = fileSystem(context).directory(`${checkpoint.directory.path}/state`);
    const createStore = (index: number) => new StateStore(context, handle, index, checkpoint.metadata.numPartitions);
    this.#parts = parts;
    this.#stores = new Map(stream.stateful.map((node, index) => [node, createStore(index)]));
  }

  /** Computes the whole batch and writes its state, whatever the sink later does with the output. */
  async run(plan: BatchPlan, versions: readonly string[]): Promise<BatchResult> {
    const { stream } = this.#parts;
    const running = this.#begin(plan, versions);
    const rdds = new Map<StreamNode, RDD<unknown>>();
    for (const node of stream.nodes) {
      const parents = node.parents.map((parent) => rdds.get(parent) as RDD<unknown>);
      const rdd = await this.#evaluate(node, parents, running);
      rdds.set(node, rdd);
      if (hasWindowTime(node)) running.windowed.add(rdd);
    }
    const last = stream.nodes.at(-1) as StreamNode;
    const rows = rdds.get(last) as RDD<unknown>;
    const output = last.kind === "stateful" ? rows : await this.#materialize(rows.map(identity));

    const { meters, newVersions } = running;
    return {
      // The sink gets an RDD of its own, which it may persist and unpersist.
      output: output.map(identity),
      outcome: {
        operatorWatermarks: stream.watermarks.map((node, index) => meters.max(`eventTime ${index}`) - node.delayMs),
        nextTimeoutMs: meters.min("nextTimeout"),
        stateVersions: newVersions,
      },
      numInputRows: meters.sum("inputRows"),
      numRowsDroppedByWatermark: meters.sum("lateRows"),
      numStateRows: meters.sum("stateRows"),
    };
  }

  /** Unpersists everything but the state that the next batch builds on. */
  async releaseBatch(): Promise<void> {
    await Promise.all([
      ...this.#cached.splice(0).map((rdd) => rdd.unpersist()),
      ...[...this.#stores.values()].map((store) => store.releasePrevious()),
    ]);
  }

  async releaseAll(): Promise<void> {
    await Promise.all([this.releaseBatch(), ...[...this.#stores.values()].map((store) => store.release())]);
  }

  #begin(plan: BatchPlan, versions: readonly string[]): RunningBatch {
    const { context, checkpoint } = this.#parts;
    return {
      plan,
      versions,
      newVersions: this.#stores.size === 0 ? [] : nextStateVersions(versions, plan.batchId, checkpoint.epoch),
      partitioner: new HashPartitioner(checkpoint.metadata.numPartitions),
      meters: new Meters(context),
      windowed: new Set(),
    };
  }

  async #evaluate(node: StreamNode, parents: RDD<unknown>[], running: RunningBatch): Promise<RDD<unknown>> {
    switch (node.kind) {
      case "source":
        return this.#readSource(node, running);
      case "stateless":
        return node.apply(...parents);
      case "watermark": {
        const meter = running.meters.create(`eventTime ${this.#parts.stream.watermarks.indexOf(node)}`);
        const assign = assignEventTime.bind(undefined, node.eventTime, meter);
        return node.site.attribute(() => parents[0]!.mapPartitionsWithIndex(assign) as RDD<unknown>);
      }
      case "stateful":
        return this.#materialize(this.#updateState(node, parents, running));
    }
  }

  async #readSource(node: SourceNode, { plan, meters }: RunningBatch): Promise<RDD<unknown>> {
    const { context, stream, readers } = this.#parts;
    const index = stream.sources.indexOf(node);
    const [start, end] = [plan.start[index], plan.end[index]];
    if (sameOffset(start, end)) return context.emptyRDD();
    const rows = await readers[index]!.read(start, end);
    return rows.mapPartitionsWithIndex(countRows.bind(undefined, meters.create("inputRows")) as never);
  }

  #updateState(node: StatefulNode, parents: RDD<unknown>[], running: RunningBatch): RDD<unknown> {
    const { operator } = node;
    const { stateWatermarks, lateWatermarks, clockMs } = running.plan;
    const index = this.#parts.stream.stateful.indexOf(node);
    const batch = {
      outputMode: this.#parts.outputMode,
      watermark: stateWatermarks[index] ?? Number.NEGATIVE_INFINITY,
      lateWatermark: lateWatermarks[index] ?? Number.NEGATIVE_INFINITY,
      clockMs,
    };
    return (this.#stores.get(node) as StateStore).update({
      name: operator.name,
      input: operator.shuffle(parents, { ...running, batch }),
      createLogic: operator.logic(batch),
      versions: running.versions,
      newVersion: running.newVersions.at(-1) as string,
      meters: running.meters,
    });
  }

  async #materialize(rdd: RDD<unknown>): Promise<RDD<unknown>> {
    this.#cached.push(rdd.persist(StorageLevel.MEMORY_AND_DISK));
    await rdd.count({ signal: this.#parts.signal });
    return rdd;
  }
}

function* countRows(meter: Meter, partition: number, rows: Iterable<unknown>) {
  let count = 0;
  for (const row of rows) {
    count++;
    yield row;
  }
  report(meter, partition, count);
}

function identity(row: unknown): never {
  return row as never;
}
