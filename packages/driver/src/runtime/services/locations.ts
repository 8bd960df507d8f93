/** Tells executors where map outputs and cached partitions are. */

import type { ExecutorAddress, LocationsReply, LocationsRequest } from "@volley/engine/wire/messages.js";
import type { ServicesDependencies } from "./dependencies.js";

/** Locations are sent with a launch only up to this number of blocks, executors, map outputs and listed segments. */
const INLINE_ENTRIES_MAX = 1_000;

export class Locations {
  readonly #dependencies: ServicesDependencies;
  /** Every executor of a stage asks for the same shuffles, so the last table is kept until one of its outputs changes. */
  #lastTable: { readonly key: string; readonly table: LocationsReply } | undefined;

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
    let entries = blocks.length + reply.executors.length;
    for (const { outputs } of reply.shuffles) {
      entries += outputs.length;
      if (entries > INLINE_ENTRIES_MAX) return undefined;
      for (const { partitions } of outputs) entries += partitions?.length ?? 0;
    }
    return entries <= INLINE_ENTRIES_MAX ? reply : undefined;
  }

  find({ shuffleIds, blocks }: LocationsRequest): LocationsReply {
    const reply = this.#locate(shuffleIds, blocks);
    if (shuffleIds.length + blocks.length > 0) return reply;
    return { ...reply, executors: Array.from(this.#dependencies.registry.links(), ({ client }) => client.address) };
  }

  #locate(shuffleIds: readonly number[], names: readonly string[]): LocationsReply {
    const { core } = this.#dependencies;
    const table = this.#tableOf(shuffleIds);
    if (names.length === 0 && !core.isDraining) return table;
    const blocks = names.map((name) => ({ name, executorIds: [...core.blockLocations(name)] }));
    const executors = this.#addressesOf([
      ...blocks.flatMap(({ executorIds }) => executorIds),
      ...table.executors.map(({ executorId }) => executorId),
    ]);
    return { ...table, executors, blocks, ...(core.isDraining ? { isDraining: true } : {}) };
  }

  #tableOf(shuffleIds: readonly number[]): LocationsReply {
    const { core } = this.#dependencies;
    const steps = shuffleIds.map((shuffleId) => core.mapOutputsChangedStep?.(shuffleId));
    const key = `${shuffleIds} ${steps}`;
    if (this.#lastTable?.key === key) return this.#lastTable.table;
    const shuffles = shuffleIds.map((shuffleId) => ({
      shuffleId,
      complete: core.isShuffleComplete(shuffleId),
      outputs: [...core.mapOutputs(shuffleId)],
    }));
    const executors = this.#addressesOf(shuffles.flatMap(({ outputs }) => outputs.map(({ executorId }) => executorId)));
    const table = { executors, shuffles, blocks: [] };
    if (executors.length > 0 && !steps.includes(undefined)) this.#lastTable = { key, table };
    return table;
  }

  #addressesOf(executorIds: readonly string[]): ExecutorAddress[] {
    const { registry } = this.#dependencies;
    return [...new Set(executorIds)].flatMap((executorId) => registry.get(executorId)?.client.address ?? []);
  }
}
