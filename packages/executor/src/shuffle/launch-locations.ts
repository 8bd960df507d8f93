/**
 * Locates the map outputs and remote cached partitions that the tasks of one launch read. Locations that are neither
 * cached nor included in the launch are requested once, as soon as the launch arrives, so that the request overlaps
 * with the slots starting.
 */

import { blockName } from "@volley/engine/wire/block-id.js";
import type { ExecutorAddress, LaunchRequest, LocationsReply } from "@volley/engine/wire/messages.js";
import { type ShuffleLocationCache, type ShuffleLocations, shuffleLocationsOf } from "./shuffle-location-cache.js";

/** The request must fit in a control message. Partitions beyond this limit are left out of it. */
const BLOCK_NAMES_MAX = 10_000;

export type RequestLocations = (shuffleIds: readonly number[], blocks: readonly string[]) => Promise<LocationsReply>;

export class LaunchLocations {
  readonly #requestLocations: RequestLocations;
  readonly #cache: ShuffleLocationCache;
  /** Shuffle versions at launch time. These tasks must not use older locations. */
  readonly #shuffleToVersion: ReadonlyMap<number, number>;
  readonly #reply: Promise<LocationsReply> | undefined;

  /** `isLocal` identifies the cached partitions that need no lookup. */
  constructor(
    launch: Pick<LaunchRequest, "tasks" | "shuffles" | "locations">,
    isLocal: (name: string) => boolean,
    cache: ShuffleLocationCache,
    requestLocations: RequestLocations,
  ) {
    this.#requestLocations = requestLocations;
    this.#cache = cache;
    this.#shuffleToVersion = new Map(launch.shuffles.map(({ shuffleId, version }) => [shuffleId, version]));
    const included = launch.locations;
    if (included !== undefined) {
      this.#reply = Promise.resolve(included);
      for (const { shuffleId } of included.shuffles) {
        const version = this.#versionOf(shuffleId);
        if (cache.get(shuffleId, version) === undefined)
          cache.set(shuffleId, version, Promise.resolve(shuffleLocationsOf(included, shuffleId)));
      }
    }
    const blocks = included === undefined ? cachedBlocksOf(launch.tasks, isLocal) : [];
    const unknown = launch.shuffles.filter(({ shuffleId, version }) => cache.get(shuffleId, version) === undefined);
    if (unknown.length === 0 && blocks.length === 0) return;
    const reply = requestLocations(
      unknown.map(({ shuffleId }) => shuffleId),
      blocks,
    );
    // Tasks that need the reply see the error. If none does, the error can be ignored.
    reply.catch(() => undefined);
    this.#reply ??= reply;
    for (const { shuffleId, version } of unknown) {
      cache.set(
        shuffleId,
        version,
        reply.then((answer) => shuffleLocationsOf(answer, shuffleId)),
      );
    }
  }

  shuffle(shuffleId: number): Promise<ShuffleLocations> {
    return this.#cache.get(shuffleId, this.#versionOf(shuffleId)) ?? this.refreshShuffle(shuffleId);
  }

  /** Requests the locations again, after an output was not found at its reported location. */
  refreshShuffle(shuffleId: number): Promise<ShuffleLocations> {
    const fresh = this.#requestLocations([shuffleId], []).then((reply) => shuffleLocationsOf(reply, shuffleId));
    this.#cache.set(shuffleId, this.#versionOf(shuffleId), fresh);
    return fresh;
  }

  /** Executors that hold a cached partition. */
  async holders(name: string): Promise<readonly ExecutorAddress[]> {
    const reply = await this.#reply;
    const ids = reply?.blocks.find((block) => block.name === name)?.executorIds ?? [];
    return reply?.executors.filter(({ executorId }) => ids.includes(executorId)) ?? [];
  }

  #versionOf(shuffleId: number): number {
    return this.#shuffleToVersion.get(shuffleId) ?? 0;
  }
}

function cachedBlocksOf(tasks: LaunchRequest["tasks"], isLocal: (name: string) => boolean): string[] {
  const blocks = new Set<string>();
  for (const task of tasks) {
    for (const input of task.inputs) {
      if (input.kind !== "cached" || blocks.size >= BLOCK_NAMES_MAX) continue;
      const name = blockName(input.block);
      if (!isLocal(name)) blocks.add(name);
    }
  }
  return [...blocks];
}
