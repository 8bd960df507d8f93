import type { EventOf } from "../../observe/events.js";
import { evictFinished } from "../../observe/retention.js";
import type { CachedRdd } from "../page-data.js";

interface Entry {
  readonly rdd: Omit<CachedRdd, "partitions" | "memoryBytes" | "diskBytes">;
  /** By partition and executor. */
  readonly blocks: Map<string, EventOf<"blockUpdated">>;
}

/** The persisted RDDs of an application, with their blocks, cache lookups and evictions. */
export class StorageView {
  readonly #entries = new Map<number, Entry>();

  persisted({ rddId, site, name, level }: EventOf<"rddPersisted">): void {
    Object.assign(this.#entry(rddId).rdd, { site, name, level });
  }

  blockUpdated(event: EventOf<"blockUpdated">): void {
    const [, rddId] = /^rdd_(\d+)_/.exec(event.block) ?? [];
    if (rddId === undefined) return;
    const { rdd, blocks } = this.#entry(Number(rddId));
    const key = `${event.block} ${event.executorId}`;
    // A block that `unpersist` removes is reported with a size of 0.
    if (blocks.get(key)?.where === "memory" && event.where !== "memory" && event.bytes > 0) rdd.evictions++;
    if (event.where === "gone") blocks.delete(key);
    else blocks.set(key, event);
  }

  taskEnded({ metrics }: EventOf<"taskEnd">): void {
    if (!metrics["cacheHits"] && !metrics["cacheMisses"]) return;
    for (const [name, count] of Object.entries(metrics)) {
      const [, outcome, rddId] = /^cache(Hits|Misses)\.(\d+)$/.exec(name) ?? [];
      if (rddId !== undefined) this.#entry(Number(rddId)).rdd[outcome === "Hits" ? "hits" : "misses"] += count;
    }
  }

  executorLost(executorId: string): void {
    for (const { blocks } of this.#entries.values()) {
      for (const [key, block] of blocks) {
        if (block.executorId === executorId) blocks.delete(key);
      }
    }
  }

  list(): CachedRdd[] {
    return [...this.#entries.values()].map(({ rdd, blocks }) => {
      const all = [...blocks.values()];
      const bytesIn = (where: string) => all.reduce((sum, block) => sum + (block.where === where ? block.bytes : 0), 0);
      const partitions = new Set(all.map(({ block }) => block)).size;
      return { ...rdd, partitions, memoryBytes: bytesIn("memory"), diskBytes: bytesIn("disk") };
    });
  }

  #entry(rddId: number): Entry {
    let entry = this.#entries.get(rddId);
    if (entry === undefined) {
      evictFinished(this.#entries, ({ blocks }) => blocks.size === 0);
      entry = { rdd: { rddId, hits: 0, misses: 0, evictions: 0 }, blocks: new Map() };
      this.#entries.set(rddId, entry);
    }
    return entry;
  }
}
