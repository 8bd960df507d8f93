/** Stores what tasks add to accumulators beside their rows, so that a rerun has the counts of the rows that it reuses. */

import { decodeRows } from "@volley/engine/columnar/block-reader.js";
import { encodeRows } from "@volley/engine/columnar/block-writer.js";
import type { ClassRegistry } from "@volley/engine/columnar/types.js";
import { decodeValue, encodeValue } from "@volley/engine/columnar/values/value-codec.js";
import type { AccumulatorUpdate } from "@volley/engine/runtime/task/task-accumulators.js";
import { mapBounded } from "@volley/storage/bounded-concurrency.js";
import { CLOUD_REQUESTS_MAX } from "@volley/storage/cloud/cloud-store.js";
import type { DurableDirectory } from "@volley/storage/commit/durable-directory.js";
import type { Closures } from "../shared/closures.js";
import type { DurableCode } from "./durable-code.js";
import type { Location } from "./stored-partitions.js";

/**
 * The fields of an accumulator at the end of one task. The ids of classes differ between applications, so the ids in `fields`
 * are indexes into `classNames`.
 */
type StoredUpdate = [position: number, accumulator: string, classNames: string[], fields: Uint8Array];

export class StoredCounts {
  /** The class and the name of the accumulator at each position. */
  readonly accumulators: string[];
  readonly #code: DurableCode;
  readonly #closures: Closures;
  readonly #ownClasses: readonly Function[];
  /** It has the partitions whose tasks have run here, and so have updated the accumulators. Undefined stands for all. */
  readonly #partitionToUpdates = new Map<number | undefined, AccumulatorUpdate[]>();

  constructor(code: DurableCode, closures: Closures, ownClasses: readonly Function[]) {
    this.accumulators = code.accumulatorIds.map((id) => closures.shared.describeAccumulator(id));
    this.#code = code;
    this.#closures = closures;
    this.#ownClasses = ownClasses;
  }

  /** Notes the updates of an accepted task. `partition` is undefined for an RDD that is stored whole. */
  add(updates: readonly AccumulatorUpdate[], partition: number | undefined): void {
    const own = updates.filter(([id]) => this.#code.accumulatorIds.includes(id));
    this.#partitionToUpdates.getOrInsert(partition, []).push(...own);
  }

  async store(directory: DurableDirectory, partition: number | undefined): Promise<void> {
    const updates = this.#partitionToUpdates.get(partition)?.splice(0) ?? [];
    if (updates.length === 0) return;
    const stored = updates.map(([id, fields]): StoredUpdate => {
      const position = this.#code.accumulatorIds.indexOf(id);
      const types: Function[] = [];
      const bytes = encodeValue(fields, this.#registryOf(types));
      return [position, this.accumulators[position] as string, types.map(({ name }) => name), bytes];
    });
    await directory.storeNote("counts", partition, encodeRows(stored, this.#closures.classes));
  }

  /** Adds the counts of the partitions that other runs have computed. Returns why some are missing, if they are. */
  async restore(partitionToLocation: ReadonlyMap<number | undefined, Location>): Promise<string | undefined> {
    const reused = [...partitionToLocation].filter(([partition]) => !this.#partitionToUpdates.has(partition));
    const problems = await mapBounded(reused, CLOUD_REQUESTS_MAX, ([, location]) => this.#restoreOne(location));
    return problems.find((problem) => problem !== undefined);
  }

  async #restoreOne({ directory, partition, parts, accumulators }: Location): Promise<string | undefined> {
    const { classes, shared } = this.#closures;
    const { accumulatorIds, badRecordIds } = this.#code;
    if (accumulatorIds.length === 0) return undefined;
    const updates: AccumulatorUpdate[] = [];
    let problem: string | undefined;
    if (parts.hasNote("counts", partition)) {
      const stored = decodeRows(await directory.readNote("counts", partition), classes) as StoredUpdate[];
      for (const [position, accumulator, classNames, fields] of stored) {
        const types = classNames.map((name) => this.#ownClasses.filter((type) => type.name === name));
        const unknown = classNames.find((_, index) => types[index]?.length !== 1);
        if (accumulator !== this.accumulators[position])
          problem = `they have added to the ${accumulator}, which is not in its place`;
        else if (unknown !== undefined) problem = `the class ${unknown} in the ${accumulator} cannot be identified`;
        else
          updates.push([
            accumulatorIds[position] as number,
            decodeValue(fields, this.#registryOf(types.flat())) as object,
          ]);
      }
    } else if (parts.hasNote("bad-records", partition)) {
      const stored = decodeRows(await directory.readNote("bad-records", partition), classes) as [number, object][];
      for (const [position, fields] of stored) updates.push([badRecordIds[position] as number, fields]);
    }
    if (updates.length > 0) shared.merge(encodeRows(updates, classes));
    const uncounted = this.accumulators.find((name, position) =>
      accumulators === undefined
        ? !badRecordIds.includes(accumulatorIds[position] as number)
        : accumulators[position] !== name,
    );
    return uncounted === undefined ? problem : `they were stored without counts for the ${uncounted}`;
  }

  /** Numbers classes by their place in `types`, to which it adds those that are new. */
  #registryOf(types: Function[]): ClassRegistry {
    return {
      idOf: (type) => (types.includes(type) ? types.indexOf(type) : types.push(type) - 1),
      byId: (id) => types[id] as Function,
    };
  }
}
