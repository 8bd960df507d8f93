/** Tells executors where map outputs and cached partitions are. */

import type { LocationsReply, MapStatus } from "@volley/engine/wire/messages.js";
import type { MapOutputLocation } from "../scheduler-core.js";

import type { ServicesDependencies } from "./dependencies.js";

/** Locations are sent with a launch only up to these numbers of executors, and of map outputs and segments. */
const INLINE_EXECUTORS_MAX = 100;
const INLINE_SEGMENTS_MAX = 1_000;

interface LocationsQuery {
  readonly executorId: string;
  readonly shuffleIds: readonly number[];
  readonly blocks: readonly string[];
}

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
    const { core, registry } = this.#dependencies;
    const lacking = cachedBlocks.filter((name) => !core.blockLocations(name).includes(executorId));
    if (shuffleIds.length + lacking.length === 0 || registry.count > INLINE_EXECUTORS_MAX) return undefined;
    const outputs = shuffleIds.reduce((sum, shuffleId) => sum + core.mapOutputs(shuffleId).length, 0);
    if (outputs > INLINE_SEGMENTS_MAX) return undefined;
    const blocks = lacking.filter((name) => core.blockLocations(name).length > 0);
    const reply = this.find({ executorId, shuffleIds, blocks });
    const segments = reply.shuffles.flatMap(({ outputs }) => outputs.map(({ offsets }) => 1 + offsets.length));
    return segments.reduce((sum, count) => sum + count, blocks.length) <= INLINE_SEGMENTS_MAX ? reply : undefined;
  }

  find(request: LocationsQuery): LocationsReply {
    const { core, registry } = this.#dependencies;
    return {
      executors: Array.from(registry.links(), ({ client }) => client.address),
      shuffles: request.shuffleIds.map((shuffleId) => ({
        shuffleId,
        complete: core.isShuffleComplete(shuffleId),
        outputs: statusesFor(request.executorId, core.mapOutputs(shuffleId)),
      })),
      blocks: request.blocks.map((name) => ({ name, executorIds: [...core.blockLocations(name)] })),
      ...(core.isDraining ? { isDraining: true } : {}),
    };
  }
}

/**
 * Omits the segments if the requesting executor owns all the outputs. It already knows them, and with thousands of
 * partitions they make up most of the reply.
 */
function statusesFor(requesterId: string, outputs: readonly MapOutputLocation[]): MapStatus[] {
  const isAllLocal = outputs.every(({ executorId }) => executorId === requesterId);
  return outputs.map(({ partitions, offsets, ...output }) => {
    if (isAllLocal) return { ...output, offsets: [] };
    return { ...output, ...(partitions === undefined ? {} : { partitions: [...partitions] }), offsets: [...offsets] };
  });
}
