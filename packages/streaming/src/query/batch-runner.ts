/** Turns the plan of a batch into RDDs, and computes them. */

import { HashPartitioner, type RDD, StorageLevel, type VolleyContext, VolleyError } from "volley";
import type { Checkpoint } from "../checkpoint/checkpoint.js";
import { describePart } from "../checkpoint/match-parts.js";
import type { InputReading } from "../core/input-watermarks.js";
import { type BatchPlan, type OperatorState, sameOffset } from "../core/log-records.js";
import type { BatchOutcome } from "../core/query-machine.js";
import { assignEventTime, type LateRow, selectLateRows, type Timed } from "../operators/event-time.js";
import type { SourceReader } from "../sources/source.js";
import { type Meter, Meters, report } from "../state/meters.js";
import { StateStore } from "../state/state-store.js";
import { TypeCheck } from "../state/state-types.js";
import type { RowCounts } from "./progress.js";
import {
  hasWindowTime,
  type SourceNode,
  type StatefulNode,
  type StreamNode,
  type StreamPlan,
  type WatermarkNode,
} from "./stream-plan.js";
import { partitionNames, sourcesOf } from "./watermarks.js";
import type { QuerySettings } from "./write-options.js";

/** The years 2001 to 2286 in seconds, which as milliseconds are a few months of 1970. */
const UNIX_SECONDS = { from: 1e9, until: 1e10 } as const;

export interface BatchRunnerParts {
  readonly context: VolleyContext;
  readonly stream: StreamPlan;
  readonly settings: QuerySettings;
  readonly checkpoint: Checkpoint;
  readonly readers: readonly SourceReader<unknown>[];
  readonly signal: AbortSignal;
  readonly warn: (message: string) => void;
}

export interface BatchResult {
  /** The rows for the sink. They stay cached until `releaseBatch`. */
  readonly output: RDD<unknown>;
  /** The rows for `lateRowSink`. It is empty if there is no such sink. */
  readonly lateRows: RDD<LateRow>;
  readonly outcome: BatchOutcome;
  readonly counts: RowCounts;
}

interface RunningBatch {
  readonly plan: BatchPlan;
  readonly states: readonly OperatorState[];
  readonly newStates: OperatorState[];
  readonly meters: Meters;
  readonly windowed: Set<RDD<unknown>>;
  readonly lateRows: RDD<LateRow>[];
}

export class BatchRunner {
  readonly #parts: BatchRunnerParts;
  readonly #stores: readonly StateStore[];
  readonly #typeChecks: TypeCheck[] = [];
  readonly #cached: RDD<unknown>[] = [];
  #hasWarnedOfSeconds = false;

  constructor(parts: BatchRunnerParts) {
    this.#parts = parts;
    this.#stores = parts.stream.stateful.map(
      (_, index) => new StateStore(parts.context, parts.checkpoint.directory, index),
    );
  }

  /** Computes the whole batch and writes its state, whatever the sink later does with the output. */
  async run(plan: BatchPlan, states: readonly OperatorState[]): Promise<BatchResult> {
    const { context, stream } = this.#parts;
    const meters = new Meters(context);
    const running: RunningBatch = { plan, states, newStates: [], meters, windowed: new Set(), lateRows: [] };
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

    this.#warnOfSeconds(meters);
    const numRowsDroppedByWatermark = meters.sum("lateRows");
    const hasLateRows = numRowsDroppedByWatermark > 0 && running.lateRows.length > 0;
    return {
      // The sink gets an RDD of its own, which it may persist and unpersist.
      output: output.map(identity),
      lateRows: hasLateRows ? context.union(running.lateRows) : context.emptyRDD(),
      outcome: {
        inputs: stream.watermarks.map((node) => this.#readingOf(node, running)),
        nextTimeoutMs: meters.min("nextTimeout"),
        states: running.newStates,
      },
      counts: {
        numInputRows: meters.sum("inputRows"),
        numRowsDroppedByWatermark,
        numFutureRows: meters.sum("futureRows"),
      },
    };
  }

  /** Unpersists everything but the states that the next batch builds on. */
  async releaseBatch(states: readonly OperatorState[] = []): Promise<void> {
    await Promise.all([
      ...this.#cached.splice(0).map((rdd) => rdd.unpersist()),
      ...this.#stores.map((store, index) => store.release(states[index])),
    ]);
  }

  async #evaluate(node: StreamNode, parents: RDD<unknown>[], running: RunningBatch): Promise<RDD<unknown>> {
    switch (node.kind) {
      case "source":
        return this.#readSource(node, running);
      case "stateless":
        return node.apply(...parents);
      case "watermark": {
        const { meters, plan } = running;
        const index = this.#parts.stream.watermarks.indexOf(node);
        const assign = assignEventTime.bind(undefined, node.eventTime, plan.clockMs + node.maxAheadMs, {
          largest: meters.create(`eventTime ${index}`),
          futureRows: meters.create("futureRows"),
        });
        return node.site.attribute(() => parents[0]!.mapPartitionsWithIndex(assign) as RDD<unknown>);
      }
      case "stateful":
        return this.#updateState(node, parents, running);
    }
  }

  #warnOfSeconds(meters: Meters): void {
    const { stream, warn } = this.#parts;
    for (const [index, { site }] of stream.watermarks.entries()) {
      const time = meters.max(`eventTime ${index}`);
      if (this.#hasWarnedOfSeconds || time < UNIX_SECONDS.from || time >= UNIX_SECONDS.until) continue;
      this.#hasWarnedOfSeconds = true;
      warn(
        `got the event time ${time} from ${site}, which is in 1970 and looks like seconds. Windows and joins would ` +
          "then cover a thousand times their duration. Event times are milliseconds, so multiply seconds by 1000",
      );
    }
  }

  #hasInput(plan: BatchPlan, source: number): boolean {
    return plan.batchId !== this.#parts.settings.skipBatch && !sameOffset(plan.start[source], plan.end[source]);
  }

  async #readSource(node: SourceNode, { plan, meters }: RunningBatch): Promise<RDD<unknown>> {
    const { context, stream, readers } = this.#parts;
    const index = stream.sources.indexOf(node);
    if (!this.#hasInput(plan, index)) return context.emptyRDD();
    const rows = await readers[index]!.read(plan.start[index], plan.end[index]);
    return rows.mapPartitionsWithIndex(countRows.bind(undefined, meters.create("inputRows")) as never);
  }

  #readingOf(node: WatermarkNode, { plan, meters }: RunningBatch): InputReading {
    const { stream, readers } = this.#parts;
    const meter = `eventTime ${stream.watermarks.indexOf(node)}`;
    const reading = (time: number) => ({ watermark: time - node.delayMs, hasRows: time > Number.NEGATIVE_INFINITY });
    const names = partitionNames(stream, node, (index) =>
      this.#hasInput(plan, index) ? readers[index]!.partitionsOf!(plan.start[index], plan.end[index]) : [],
    );
    const partitions: Record<string, ReturnType<typeof reading>> = {};
    for (const [partition, time] of names === undefined ? [] : meters.byPartition(meter)) {
      // A union of a stream with itself has each Kafka partition twice.
      const name = names![partition]!;
      const other = partitions[name];
      if (other === undefined || other.watermark < time - node.delayMs) partitions[name] = reading(time);
    }
    const wasRead = sourcesOf(stream, node).some((index) => this.#hasInput(plan, index));
    return { ...reading(meters.max(meter)), wasRead, partitions };
  }

  async #updateState(node: StatefulNode, parents: RDD<unknown>[], running: RunningBatch): Promise<RDD<unknown>> {
    const { stream, settings, checkpoint } = this.#parts;
    const { operator } = node;
    const { plan, meters, windowed } = running;
    const { batchId, clockMs } = plan;
    const { numPartitions } = checkpoint.metadata;
    const index = stream.stateful.indexOf(node);
    const before = running.states[index];
    const timeToLiveMs = operator.timeToLiveMs ?? Number.POSITIVE_INFINITY;
    const batch = {
      batchId,
      outputMode: settings.outputMode,
      watermark: plan.stateWatermarks[index] ?? Number.NEGATIVE_INFINITY,
      lateWatermark: plan.lateWatermarks[index] ?? Number.NEGATIVE_INFINITY,
      clockMs,
      timeToLiveMs,
      hasNewTimeToLive: before !== undefined && (before.timeToLiveMs ?? Number.POSITIVE_INFINITY) !== timeToLiveMs,
    };
    const watchLateRows = (rows: RDD<Timed>, isLate: (time: number) => boolean) => {
      if (settings.lateRowSink === undefined) return rows;
      // Without the cache, the late rows would call the user's functions and read the source again.
      const cached = this.#cache(rows.map(identity)) as RDD<Timed>;
      running.lateRows.push(cached.mapPartitions(selectLateRows.bind(undefined, node.name ?? operator.name, isLate)));
      return cached;
    };
    const partitioner = new HashPartitioner(numPartitions);
    const keepsAllWindows = operator.isAggregation && settings.outputMode === "complete";
    const pending = this.#stores[index]!.update({
      name: operator.name,
      signature: operator.signature,
      input: operator.shuffle(parents, { batch, partitioner, meters, windowed, watchLateRows }),
      createUpdater: operator.updater(batch),
      numPartitions,
      before,
      segmentName: `${batchId}-${checkpoint.epoch}`,
      watermark: keepsAllWindows ? Number.NEGATIVE_INFINITY : batch.watermark,
      clockMs,
      timeToLiveMs,
      meters,
    });
    const output = await this.#materialize(pending.output);
    const { state, types } = pending.finish();
    this.#checkTypes(index, before?.types ?? [], types);
    running.newStates[index] = state;
    return output;
  }

  #checkTypes(index: number, stored: readonly string[], seen: readonly string[]): void {
    const { settings, checkpoint, warn } = this.#parts;
    if (settings.allowChanges.includes("stateType")) return;
    this.#typeChecks[index] ??= new TypeCheck(stored);
    const { conflict, newFields } = this.#typeChecks[index].compare(seen);
    const subject = `the state of ${describePart(checkpoint.metadata.operators[index]!)} in ${checkpoint.directory.path}`;
    if (conflict !== undefined) {
      throw new VolleyError(
        "CHECKPOINT_MISMATCH",
        `${subject} ${conflict}. Undo the change, or use a new checkpointLocation. If your functions handle both ` +
          'types, give writeStream the option allowChanges: ["stateType"]',
      );
    }
    if (newFields.length > 0)
      warn(`computes ${newFields.join(", ")}, which ${subject} lacks. Your functions must handle the older values`);
  }

  #cache(rdd: RDD<unknown>): RDD<unknown> {
    this.#cached.push(rdd.persist(StorageLevel.MEMORY_AND_DISK));
    return rdd;
  }

  async #materialize(rdd: RDD<unknown>): Promise<RDD<unknown>> {
    await this.#cache(rdd).count({ signal: this.#parts.signal });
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
