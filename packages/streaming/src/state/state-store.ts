/**
 * The driver side of one operator's state.
 *
 * The state after batch n is a cached RDD that applies the delta file of batch n to the state after batch n - 1, or that
 * reads the snapshot of batch n. It never depends on a batch's input or on user functions. Its lineage is therefore at
 * most ten steps long, and the scheduler rebuilds a lost partition from the checkpoint by itself.
 */

import { type RDD, StorageLevel, type VolleyContext } from "volley";
import { createSource, type DirectoryHandle, mapBatches } from "volley/extend";
import type { StateFile } from "./chunks.js";
import type { Meters } from "./meters.js";
import { applyDelta, loadSnapshot, type StateLogic, updatePartition } from "./state-tasks.js";

const SNAPSHOT_INTERVAL = 10;

/** Returns the versions that make up the state after a batch. The last one is the version that the batch writes. */
export function nextStateVersions(versions: readonly string[], batchId: number, epoch: number): string[] {
  const isTenth = (batchId + 1) % SNAPSHOT_INTERVAL === 0;
  return isTenth ? [`${batchId}-${epoch}.snapshot`] : [...versions, `${batchId}-${epoch}.delta`];
}

function isSnapshot(version: string): boolean {
  return version.endsWith(".snapshot");
}

export interface StateUpdate {
  /** The operator's name in errors and in the web UI. */
  readonly name: string;
  /** At most one row per key, hash-partitioned like the state. */
  readonly input: RDD<[unknown, unknown]>;
  readonly createLogic: () => StateLogic;
  /** The state before the batch. */
  readonly versions: readonly string[];
  readonly newVersion: string;
  readonly meters: Meters;
}

export class StateStore {
  readonly #context: VolleyContext;
  readonly #directory: DirectoryHandle;
  readonly #operatorIndex: number;
  readonly #numPartitions: number;
  /** The state that the last batch started from, and its newest version. */
  #current: { readonly version: string | undefined; readonly rdd: RDD<Uint8Array> } | undefined;
  /** Stays cached until `#current` has been computed from it. */
  #previous: RDD<Uint8Array> | undefined;

  /** `directory` is the `state` directory of the checkpoint. */
  constructor(context: VolleyContext, directory: DirectoryHandle, operatorIndex: number, numPartitions: number) {
    this.#context = context;
    this.#directory = directory;
    this.#operatorIndex = operatorIndex;
    this.#numPartitions = numPartitions;
  }

  /** Returns the operator's output. Computing all of it writes the new version. */
  update({ name, input, createLogic, versions, newVersion, meters }: StateUpdate): RDD<unknown> {
    const step = {
      createLogic,
      file: this.#fileOf(newVersion),
      isSnapshot: isSnapshot(newVersion),
      stateRows: meters.create("stateRows"),
      nextTimeout: meters.create("nextTimeout"),
    };
    return mapBatches([this.#advanceTo(versions), input], updatePartition.bind(undefined, step), { name });
  }

  /** Call this after each batch. */
  async releasePrevious(): Promise<void> {
    const previous = this.#previous;
    this.#previous = undefined;
    await previous?.unpersist();
  }

  async release(): Promise<void> {
    const current = this.#current;
    this.#current = undefined;
    await Promise.all([this.releasePrevious(), current?.rdd.unpersist()]);
  }

  #advanceTo(versions: readonly string[]): RDD<Uint8Array> {
    const current = this.#current;
    const version = versions.at(-1);
    const isNext = version !== undefined && !isSnapshot(version) && current?.version === versions.at(-2);
    const rdd = current !== undefined && isNext ? this.#withDelta(current.rdd, version) : this.#load(versions);
    this.#previous = current?.rdd;
    this.#current = { version, rdd: rdd.persist(StorageLevel.MEMORY_AND_DISK) };
    return rdd;
  }

  #load(versions: readonly string[]): RDD<Uint8Array> {
    const snapshot = versions.find(isSnapshot);
    const read = loadSnapshot.bind(undefined, snapshot === undefined ? undefined : this.#fileOf(snapshot));
    const partitions = Array.from({ length: this.#numPartitions }, (_, index) => index);
    const base = createSource(this.#context, partitions, read, { name: "state" });
    return versions.filter((version) => version !== snapshot).reduce((rdd, delta) => this.#withDelta(rdd, delta), base);
  }

  #withDelta(state: RDD<Uint8Array>, version: string): RDD<Uint8Array> {
    return mapBatches(state, applyDelta.bind(undefined, this.#fileOf(version)), { name: "state" });
  }

  #fileOf(version: string): StateFile {
    return { directory: this.#directory, prefix: `${version}/${this.#operatorIndex}` };
  }
}
