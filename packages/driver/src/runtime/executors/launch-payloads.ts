/**
 * Piggybacks the data that tasks would request first on the launch message: map output locations and `parallelize`
 * slices. Small amounts are included because a round trip takes as long as a small task. Each instance tracks what one
 * executor has been sent. This is only an optimization, since an executor requests anything that it lacks.
 */

import type { TaskSpec } from "@volley/engine/runtime/task/task-spec.js";
import { type BlockId, blockName } from "@volley/engine/wire/block-id.js";
import type { LaunchRequest, LocationsReply, RemoveRequest } from "@volley/engine/wire/messages.js";

/** The limit for all slices in one launch: about what a loopback connection transfers during one round trip. */
const SLICE_BYTES_MAX = 256 << 10;

export interface LaunchPayloadHost {
  /**
   * Returns the locations of these shuffles and of the cached blocks that only other executors hold. Returns undefined
   * if the reply would be large or the executor needs none of it.
   */
  inlineLocations(
    executorId: string,
    shuffleIds: readonly number[],
    cachedBlocks: readonly string[],
  ): LocationsReply | undefined;
  /** Returns undefined if the slice is larger than `bytesMax`. */
  smallSlice(id: BlockId, bytesMax: number): Uint8Array | undefined;
}

export class LaunchPayloads {
  readonly #executorId: string;
  readonly #host: LaunchPayloadHost;
  readonly #shuffleToVersion = new Map<number, number>();
  readonly #rddToPartitions = new Map<number, Set<number>>();

  constructor(executorId: string, host: LaunchPayloadHost) {
    this.#executorId = executorId;
    this.#host = host;
  }

  /** Adds the slices' bytes to `frames`. */
  forLaunch(
    tasks: readonly TaskSpec[],
    shuffles: LaunchRequest["shuffles"],
    frames: Uint8Array[],
  ): Pick<LaunchRequest, "locations" | "slices"> {
    const cached = new Set<string>();
    const slices: NonNullable<LaunchRequest["slices"]> = [];
    let bytesLeft = SLICE_BYTES_MAX;
    for (const { inputs } of tasks) {
      for (const input of inputs) {
        if (input.kind === "cached") cached.add(blockName(input.block));
        if (input.kind !== "block" || input.block.kind !== "source" || bytesLeft === 0) continue;
        const { rddId, partition } = input.block;
        if (!this.#isNewSlice(rddId, partition)) continue;
        const bytes = this.#host.smallSlice(input.block, bytesLeft);
        if (bytes !== undefined) slices.push({ rddId, partition, frame: frames.push(bytes) - 1 });
        bytesLeft -= bytes?.byteLength ?? bytesLeft;
      }
    }
    const locations = this.#locations(shuffles, cached);
    return { ...(locations && { locations }), ...(slices.length > 0 && { slices }) };
  }

  forget({ shuffleIds, sourceRddIds }: Partial<RemoveRequest>): void {
    for (const shuffleId of shuffleIds ?? []) this.#shuffleToVersion.delete(shuffleId);
    for (const rddId of sourceRddIds ?? []) this.#rddToPartitions.delete(rddId);
  }

  #isNewSlice(rddId: number, partition: number): boolean {
    const partitions = this.#rddToPartitions.get(rddId) ?? new Set();
    if (partitions.has(partition)) return false;
    this.#rddToPartitions.set(rddId, partitions.add(partition));
    return true;
  }

  #locations(shuffles: LaunchRequest["shuffles"], cached: ReadonlySet<string>): LocationsReply | undefined {
    const unsent = shuffles.filter(({ shuffleId, version }) => this.#shuffleToVersion.get(shuffleId) !== version);
    for (const { shuffleId, version } of unsent) this.#shuffleToVersion.set(shuffleId, version);
    const shuffleIds = unsent.map(({ shuffleId }) => shuffleId);
    return this.#host.inlineLocations(this.#executorId, shuffleIds, [...cached]);
  }
}
