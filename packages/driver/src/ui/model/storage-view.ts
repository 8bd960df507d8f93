import type { EventOf } from "../../observe/events.js";
import { evictFinished } from "../../observe/retention.js";
import type { CachedRdd } from "../page-data.js";

interface Entry {
  readonly rdd: Omit<CachedRdd, "state" | "earlier" | "partitions" | "memoryBytes" | "diskBytes">;
  /** By partition and executor. */
  readonly blocks: Map<string, EventOf<"blockUpdated">>;
  /** The blocks that have been freed since one was last stored. */
  readonly freed: Map<string, EventOf<"blockUpdated">>;
  /** Why it has no blocks, if it has none. */
  emptyState: Exclude<CachedRdd["state"], "cached">;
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
    const entry = this.#entry(Number(rddId));
    const key = `${event.block} ${event.executorId}`;
    const before = entry.blocks.get(key);
    // A block that `unpersist` or the garbage collector removes is reported with a size of 0.
    const isFreed = event.where === "gone" && event.bytes === 0;
    if (before?.where === "memory" && event.where !== "memory" && event.bytes > 0) entry.rdd.evictions++;
    if (event.where !== "gone") {
      entry.blocks.set(key, event);
      entry.freed.clear();
    } else if (before !== undefined) {
      entry.blocks.delete(key);
      if (isFreed) entry.freed.set(key, before);
      entry.emptyState = isFreed ? "freed" : "evicted";
    }
  }

  taskEnded({ metrics }: EventOf<"taskEnd">): void {
    if (!metrics["cacheHits"] && !metrics["cacheMisses"]) return;
    for (const [name, count] of Object.entries(metrics)) {
      const [, outcome, rddId] = /^cache(Hits|Misses)\.(\d+)$/.exec(name) ?? [];
      if (rddId !== undefined) this.#entry(Number(rddId)).rdd[outcome === "Hits" ? "hits" : "misses"] += count;
    }
  }

  executorLost(executorId: string): void {
    for (const entry of this.#entries.values()) {
      for (const [key, block] of entry.blocks) {
        if (block.executorId !== executorId) continue;
        entry.blocks.delete(key);
        entry.emptyState = "lost";
      }
    }
  }

  /** A stream or a loop leaves RDDs without blocks behind in every round. Only the latest of each line is listed. */
  list(): CachedRdd[] {
    const keyToRow = new Map<string | number, CachedRdd>();
    for (const entry of this.#entries.values()) {
      const row = rowOf(entry);
      const key = row.state === "cached" ? row.rddId : JSON.stringify([row.site, row.name, row.level, row.state]);
      keyToRow.set(key, { ...row, earlier: (keyToRow.get(key)?.earlier ?? -1) + 1 });
    }
    return [...keyToRow.values()];
  }

  #entry(rddId: number): Entry {
    let entry = this.#entries.get(rddId);
    if (entry === undefined) {
      evictFinished(this.#entries, ({ blocks }) => blocks.size === 0);
      entry = {
        rdd: { rddId, hits: 0, misses: 0, evictions: 0 },
        blocks: new Map(),
        freed: new Map(),
        emptyState: "not computed",
      };
      this.#entries.set(rddId, entry);
    }
    return entry;
  }
}

function rowOf({ rdd, blocks, freed, emptyState }: Entry): Omit<CachedRdd, "earlier"> {
  const state = blocks.size > 0 ? "cached" : emptyState;
  const all = [...(state === "freed" ? freed : blocks).values()];
  const bytesIn = (where: string) => all.reduce((sum, block) => sum + (block.where === where ? block.bytes : 0), 0);
  const partitions = new Set(all.map(({ block }) => block)).size;
  return { ...rdd, state, partitions, memoryBytes: bytesIn("memory"), diskBytes: bytesIn("disk") };
}
