/** Tells executors where map outputs and cached partitions are. */

import type { LocationsReply, LocationsRequest } from "@volley/engine/wire/messages.js";
import type { ServicesDependencies } from "./dependencies.js";

/** Locations are sent with a launch only up to this number of blocks, map outputs and listed segments. */
const INLINE_ENTRIES_MAX = 1_000;

export class Locations {
  readonly #dependencies: ServicesDependencies;

  constructor(dependencies: ServicesDependencies) {
    this.#dependencies = dependencies;
  }

  /** Returns the locations to send with a launch, unless there are none or too many. */
  inline(
    executorId: string,
    shuffleIds: readonly number[],
    cachedBlocks: readonly string[],
  ): LocationsReply | undefined {
    const { core } = this.#dependencies;
    const lacking = cachedBlocks.filter((name) => !core.blockLocations(name).includes(executorId));
    if (shuffleIds.length + lacking.length === 0) return undefined;
    const blocks = lacking.filter((name) => core.blockLocations(name).length > 0);
    const reply = this.#locate(shuffleIds, blocks);
    let entries = blocks.length;
    for (const { outputs } of reply.shuffles)
      for (const { partitions } of outputs) entries += 1 + (partitions?.length ?? 0);
    return entries <= INLINE_ENTRIES_MAX ? reply : undefined;
  }

  find({ shuffleIds, blocks }: LocationsRequest): LocationsReply {
    const reply = this.#locate(shuffleIds, blocks);
    if (shuffleIds.length + blocks.length > 0) return reply;
    return { ...reply, executors: Array.from(this.#dependencies.registry.links(), ({ client }) => client.address) };
  }

  #locate(shuffleIds: readonly number[], names: readonly string[]): LocationsReply {
    const { core, registry } = this.#dependencies;
    const shuffles = shuffleIds.map((shuffleId) => ({
      shuffleId,
      complete: core.isShuffleComplete(shuffleId),
      outputs: [...core.mapOutputs(shuffleId)],
    }));
    const blocks = names.map((name) => ({ name, executorIds: [...core.blockLocations(name)] }));
    const holders = new Set(blocks.flatMap(({ executorIds }) => executorIds));
    for (const { outputs } of shuffles) for (const { executorId } of outputs) holders.add(executorId);
    const executors = [...holders].flatMap((executorId) => registry.get(executorId)?.client.address ?? []);
    return { executors, shuffles, blocks, ...(core.isDraining ? { isDraining: true } : {}) };
  }
}
