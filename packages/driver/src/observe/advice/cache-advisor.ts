/** Gives advice when a lack of room in the cache has cost time. */

import { BoundedMap } from "@volley/engine/lib/bounded-map.js";
import type { EventOf, VolleyEvent } from "../events.js";
import { formatBytes, formatCount } from "../units.js";
import type { Advise } from "./advice.js";

/** The oldest persisted RDDs beyond this number are no longer watched. */
const RDDS_MAX = 1_000;

interface PersistedRdd {
  readonly site: string;
  readonly usesDisk: boolean;
  /** The size of each block in memory, by executor and block name. */
  readonly inMemory: Map<string, number>;
  evictions: number;
  evictedBytes: number;
  movedToDisk: number;
  /** Cache misses since the first eviction. Blocks also leave the cache through unpersist, but no misses follow that. */
  misses: number;
  /** How often the cache had no room for a partition, and the first job in which that happened. */
  rejections: number;
  firstRejectingJobId?: number;
}

export class CacheAdvisor {
  readonly #advise: Advise;
  readonly #rdds = new BoundedMap<number, PersistedRdd>(RDDS_MAX);
  /** The RDDs to report when a job ends. */
  readonly #affected = new Set<PersistedRdd>();

  constructor(advise: Advise) {
    this.#advise = advise;
  }

  add(event: VolleyEvent): void {
    if (event.kind === "rddPersisted") {
      const counts = { evictions: 0, evictedBytes: 0, movedToDisk: 0, misses: 0, rejections: 0 };
      this.#rdds.set(event.rddId, {
        site: event.site,
        usesDisk: event.level?.includes("DISK") === true,
        inMemory: new Map(),
        ...counts,
      });
    } else if (event.kind === "blockUpdated") this.#blockUpdated(event);
    else if (event.kind === "taskEnd") this.#taskEnded(event);
    else if (event.kind === "jobEnd") this.#report();
  }

  #blockUpdated({ executorId, block, where, bytes }: EventOf<"blockUpdated">): void {
    const rdd = this.#rdds.get(Number(/^rdd_(\d+)_/.exec(block)?.[1]));
    if (rdd === undefined) return;
    const copy = `${executorId} ${block}`;
    if (where === "memory") {
      rdd.inMemory.set(copy, bytes);
      return;
    }
    const evictedBytes = rdd.inMemory.get(copy);
    if (evictedBytes === undefined) return;
    rdd.inMemory.delete(copy);
    rdd.evictions++;
    rdd.evictedBytes += evictedBytes;
    if (where !== "disk") return;
    rdd.movedToDisk++;
    this.#affected.add(rdd);
  }

  #taskEnded({ metrics, jobId }: EventOf<"taskEnd">): void {
    if (!metrics["cacheMisses"]) return;
    for (const [name, count] of Object.entries(metrics)) {
      const [, outcome, rddId] = /^cache(Misses|Rejections)\.(\d+)$/.exec(name) ?? [];
      const rdd = this.#rdds.get(Number(rddId));
      if (rdd === undefined) continue;
      if (outcome === "Rejections") {
        rdd.rejections += count;
        rdd.firstRejectingJobId ??= jobId;
        // An RDD that only one job uses loses nothing by not fitting.
        if (jobId !== rdd.firstRejectingJobId) this.#affected.add(rdd);
      } else if (rdd.evictions > 0) {
        rdd.misses += count;
        this.#affected.add(rdd);
      }
    }
  }

  #report(): void {
    for (const rdd of this.#affected) {
      // Its executor has warned that it cannot write to its disk.
      if (rdd.usesDisk && rdd.movedToDisk === 0) continue;
      const remedy = rdd.movedToDisk > 0 ? "Unpersist" : "Persist it with MEMORY_AND_DISK, unpersist";
      const message = `${describeCost(rdd)} ${remedy} RDDs that are no longer needed, or raise executorMemoryMiB.`;
      this.#advise({ rule: "cache-eviction", message, site: rdd.site });
    }
    this.#affected.clear();
  }
}

function describeCost({ evictions, evictedBytes, movedToDisk, misses, rejections }: PersistedRdd): string {
  if (evictions === 0)
    return `This RDD does not fit in memory: ${formatCount(rejections)} times, a partition was computed but could not be cached.`;
  const effect =
    movedToDisk > 0
      ? `${formatCount(movedToDisk)} moved to disk`
      : `${formatCount(misses)} had to be computed afterwards`;
  return `${formatCount(evictions)} cached partitions of this RDD (${formatBytes(evictedBytes)}) were evicted from memory, and ${effect}.`;
}
