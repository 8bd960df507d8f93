/**
 * The driver side of one operator's state.
 *
 * The state is a short list of immutable segments, and each batch writes one. A segment is a cached RDD that reads its
 * files. It never depends on a batch's input or on user functions, so the scheduler rebuilds a lost partition from the
 * checkpoint by itself, and a failed or speculative task cannot damage the state.
 */

import { HashPartitioner, type RDD, StorageLevel, type VolleyContext } from "volley";
import { createSource, type DirectoryHandle, fileSystem, mapBatches, type StorageDirectory } from "volley/extend";
import { keptSegments } from "../core/compaction.js";
import { finiteOrNull, type OperatorState } from "../core/log-records.js";
import { type Entry, hashOf, NEVER } from "./entry.js";
import type { Meters } from "./meters.js";
import { type Page, readSegment, type SegmentFile } from "./segment.js";
import { buildSegment, type KeyInput, liveEntries, type StateStep, updatePartition } from "./state-tasks.js";
import { mergeTypes } from "./state-types.js";

export interface StateUpdate extends Pick<StateStep, "createUpdater" | "signature"> {
  /** The operator's name in errors and in the web UI. */
  readonly name: string;
  /** At most one row per key, hash-partitioned into `numPartitions`. */
  readonly input: RDD<KeyInput>;
  readonly numPartitions: number;
  /** Undefined before the first batch. */
  readonly before: OperatorState | undefined;
  readonly segmentName: string;
  /** The batch fires the timers up to these times. */
  readonly watermark: number;
  readonly clockMs: number;
  readonly timeToLiveMs: number;
  readonly meters: Meters;
}

export interface PendingUpdate {
  /** The operator's output. Computing all of it writes the new segment. */
  readonly output: RDD<unknown>;
  /** Call this once the output is computed. Returns the new state, and the types that the batch has stored. */
  finish(): { readonly state: OperatorState; readonly types: readonly string[] };
}

export class StateStore {
  readonly #context: VolleyContext;
  readonly #directory: DirectoryHandle;
  readonly #operatorIndex: number;
  readonly #nameToSegment = new Map<string, RDD<Page>>();

  constructor(context: VolleyContext, checkpoint: StorageDirectory, operatorIndex: number) {
    this.#context = context;
    // Executors must not get the whole checkpoint. Its logs name the files that the driver reads and serves to them.
    this.#directory = fileSystem(context).directory(`${checkpoint.path}/state`).handle;
    this.#operatorIndex = operatorIndex;
  }

  update(update: StateUpdate): PendingUpdate {
    const { name, input, numPartitions, before, segmentName, watermark, clockMs, meters } = update;
    const isRepartitioned = before !== undefined && before.numPartitions !== numPartitions;
    const kept = before === undefined || isRepartitioned ? [] : before.segments.slice(0, keptSegments(before));
    const addedRows = `addedRows ${this.#operatorIndex}`;
    const bytes = `bytes ${this.#operatorIndex}`;
    const nextEventTimer = `nextEventTimer ${this.#operatorIndex}`;
    const step: StateStep = {
      createUpdater: update.createUpdater,
      signature: update.signature,
      file: this.#fileOf(segmentName),
      keptSegments: kept.length,
      eventTimers: [before?.watermark ?? -NEVER, watermark],
      clockTimers: [before?.clockMs ?? -NEVER, clockMs],
      meters: {
        addedRows: meters.create(addedRows),
        bytes: meters.create(bytes),
        nextTimeout: meters.create("nextTimeout"),
        nextEventTimer: meters.create(nextEventTimer),
      },
      types: this.#context.collectionAccumulator(),
    };
    const segments = isRepartitioned ? [this.#repartition(before, numPartitions)] : this.#cachedSegments(before);
    const finish = () => {
      const numRows = (before?.numRows ?? 0) + meters.sum(addedRows);
      const state = {
        numPartitions,
        segments: [...kept, { name: segmentName, bytes: meters.sum(bytes) }],
        numRows,
        snapshotRows: kept.length === 0 ? numRows : before!.snapshotRows,
        watermark: finiteOrNull(watermark),
        clockMs,
        nextEventTimer: finiteOrNull(meters.min(nextEventTimer)),
        timeToLiveMs: finiteOrNull(update.timeToLiveMs),
        types: mergeTypes(before?.types ?? [], step.types.value),
      };
      return { state, types: step.types.value };
    };
    return {
      output: mapBatches([input, ...segments], updatePartition.bind(undefined, step) as never, { name }),
      finish,
    };
  }

  /** Returns the entries of a state, without caching anything. */
  entries(state: OperatorState): RDD<Entry> {
    const segments = state.segments.map(({ name }) => this.#read(name, state.numPartitions));
    return mapBatches(segments as [RDD<Page>], liveEntries, { name: "state" });
  }

  /** Unpersists the segments that are not part of `state`. */
  async release(state?: OperatorState): Promise<void> {
    const unused = [...this.#nameToSegment].filter(([name]) => !state?.segments.some((kept) => kept.name === name));
    for (const [name] of unused) this.#nameToSegment.delete(name);
    await Promise.all(unused.map(([, rdd]) => rdd.unpersist()));
  }

  #cachedSegments(state: OperatorState | undefined): RDD<Page>[] {
    return (state?.segments ?? []).map(({ name }) => {
      const cached = this.#nameToSegment.get(name);
      const rdd = cached ?? this.#read(name, state!.numPartitions).persist(StorageLevel.MEMORY_AND_DISK);
      this.#nameToSegment.set(name, rdd);
      return rdd;
    });
  }

  #repartition(state: OperatorState, numPartitions: number): RDD<Page> {
    return toSegment(this.entries(state), numPartitions);
  }

  #read(name: string, numPartitions: number): RDD<Page> {
    const partitions = Array.from({ length: numPartitions }, (_, index) => index);
    return createSource(this.#context, partitions, readSegment.bind(undefined, this.#fileOf(name)), { name: "state" });
  }

  #fileOf(name: string): SegmentFile {
    return { directory: this.#directory, prefix: `${name}/${this.#operatorIndex}` };
  }
}

/** Partitions entries by key, and indexes each partition. */
export function toSegment(entries: RDD<Entry>, numPartitions: number): RDD<Page> {
  const compare = (a: unknown, b: unknown) => hashOf(a) - hashOf(b);
  return entries
    .keyBy((entry) => entry.key as string)
    .repartitionAndSortWithinPartitions(new HashPartitioner(numPartitions), { compare })
    .mapPartitions(buildSegment);
}
