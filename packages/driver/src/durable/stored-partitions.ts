/** Finds where the rows of a plan's partitions are: in its own directory, or in that of an earlier run. */

import { mapBounded } from "@volley/storage/bounded-concurrency.js";
import { CLOUD_REQUESTS_MAX } from "@volley/storage/cloud/cloud-store.js";
import type { DurableDirectory, DurableStore, PublishedParts } from "@volley/storage/commit/durable-directory.js";
import type { DurablePlan, Origin } from "./durable-plan.js";

export interface Location extends Pick<Origin, "fingerprint" | "accumulators"> {
  readonly directory: DurableDirectory;
  readonly parts: PublishedParts;
  /** The index in that directory. It is undefined for an RDD that is stored whole. */
  readonly partition: number | undefined;
}

export class StoredPartitions {
  readonly #store: DurableStore;
  /** An earlier directory is listed once. */
  readonly #nameToListed = new Map<string, Pick<Location, "directory" | "parts">>();

  constructor(store: DurableStore) {
    this.#store = store;
  }

  /** Returns the locations of those of a plan's `total` partitions that exist. `parts` are those of its own directory. */
  async locate(plan: DurablePlan, directory: DurableDirectory, parts: PublishedParts, total: number) {
    const origins = plan.readers?.flatMap(({ partitions }) => partitions.map(({ from }) => from)) ?? [];
    const names = new Set(origins.flatMap((origin) => origin?.directory ?? []));
    await mapBounded([...names.difference(this.#nameToListed)], CLOUD_REQUESTS_MAX, async (name) => {
      const earlier = this.#store.directory(name);
      this.#nameToListed.set(name, { directory: earlier, parts: await earlier.readParts() });
    });
    const { fingerprint, accumulators } = plan;
    const partitionToLocation = new Map<number, Location & { readonly partition: number }>();
    for (let partition = 0; partition < total; partition++) {
      const origin = origins[partition];
      const listed = origin && this.#nameToListed.get(origin.directory);
      if (parts.partitions.has(partition))
        partitionToLocation.set(partition, { directory, parts, partition, fingerprint, accumulators });
      else if (
        origin &&
        listed?.parts.partitions.has(origin.partition) &&
        !listed.parts.hasNote("by-index", origin.partition)
      )
        partitionToLocation.set(partition, { ...origin, ...listed });
    }
    return partitionToLocation;
  }
}
