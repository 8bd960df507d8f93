/**
 * Replicates cached partitions whose storage level requires it (Spark's `_2` levels). Failures are ignored, because the
 * local copy and the lineage remain.
 */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { hashKey } from "@volley/engine/lib/keys/hash.js";
import type { StorageLevel } from "@volley/engine/lineage/storage-level.js";
import type { LocationsReply } from "@volley/engine/wire/messages.js";
import type { BlockClient } from "./block-client.js";

/**
 * The list of executors is reused for this long per executor in it. A small cluster thus notices a change at once, and
 * a large one does not download the list for every partition.
 */
const REUSE_MS_PER_EXECUTOR = 10;
const REUSE_EXECUTORS_MIN = 32;

export class Replicator {
  readonly #executorId: string;
  readonly #client: BlockClient;
  readonly #requestLocations: () => Promise<LocationsReply>;
  #executors: LocationsReply["executors"] = [];
  #listedAt = 0;

  constructor(executorId: string, client: BlockClient, requestLocations: () => Promise<LocationsReply>) {
    this.#executorId = executorId;
    this.#client = client;
    this.#requestLocations = requestLocations;
  }

  /** Resolves when the copies have been sent or have failed. */
  push(name: string, bytes: Uint8Array, level: StorageLevel): Promise<void> {
    return this.#push(name, bytes, level).catch((error: unknown) => {
      if (!VolleyError.is(error)) throw error;
    });
  }

  async #push(name: string, bytes: Uint8Array, level: StorageLevel): Promise<void> {
    const { length } = this.#executors;
    if (length < REUSE_EXECUTORS_MIN || performance.now() - this.#listedAt > length * REUSE_MS_PER_EXECUTOR) {
      this.#executors = (await this.#requestLocations()).executors;
      this.#listedAt = performance.now();
    }
    const peers = this.#executors.filter(({ executorId }) => executorId !== this.#executorId);
    const copies = Math.min(level.replication - 1, peers.length);
    // Hash the block name, so that one executor's partitions do not all go to the same peer.
    const first = peers.length === 0 ? 0 : hashKey(name) % peers.length;
    for (let copy = 0; copy < copies; copy++) {
      const peer = peers[(first + copy) % peers.length] as (typeof peers)[number];
      await this.#client.put(peer, name, bytes, level.name);
    }
  }
}
