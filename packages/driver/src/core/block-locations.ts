/** Which executors hold which cached partition, and how they store it. */

import { assert } from "@volley/engine/lib/assert.js";
import { parseBlockName } from "@volley/engine/wire/block-id.js";
import type { Executor } from "./executors.js";

/** How an executor stores its copy of a cached partition. */
interface Copy {
  readonly where: "memory" | "disk";
  readonly bytes: number;
}

/** A cached partition. `where` and `bytes` describe the copy of the first executor. */
export interface CachedBlock extends Copy {
  readonly partition: number;
  /** See `BlockId`. */
  readonly version?: number | undefined;
  readonly executorIds: readonly string[];
}

export class BlockLocations {
  /** Keyed by block name, which is looked up once for each task of a stage. */
  readonly #nameToHolders = new Map<string, Executor[]>();
  readonly #rddIdToNames = new Map<number, Set<string>>();
  /** Keyed by executor index, so that losing an executor only visits its own blocks. */
  readonly #holderToCopies = new Map<number, Map<string, Copy>>();

  get isEmpty(): boolean {
    return this.#nameToHolders.size === 0;
  }

  /** Only cached partitions are tracked. Other kinds of block have no holders. */
  holdersOf(block: string): readonly Executor[] {
    return this.#nameToHolders.get(block) ?? NO_HOLDERS;
  }

  holdersOfRdd(rddId: number): Executor[] {
    const holders = new Set<Executor>();
    for (const name of this.#rddIdToNames.get(rddId) ?? []) {
      for (const one of this.holdersOf(name)) holders.add(one);
    }
    return [...holders];
  }

  /** Returns the cached partitions of an RDD, sorted by index. */
  ofRdd(rddId: number): CachedBlock[] {
    return Array.from(this.#rddIdToNames.get(rddId) ?? [], (name) => {
      const id = parseBlockName(name);
      assert(id?.kind === "rdd", "only cached partitions are tracked");
      const holders = this.holdersOf(name);
      const copy = this.#holderToCopies.get(holders[0]!.index)!.get(name)!;
      const { kind: _, rddId: __, ...position } = id;
      return { ...position, executorIds: holders.map(({ executorId }) => executorId), ...copy };
    }).sort((a, b) => a.partition - b.partition);
  }

  /** Records a new copy, or that a copy has moved between memory and disk. */
  add(block: string, holder: Executor, copy: Copy): void {
    const holders = this.#nameToHolders.get(block);
    if (holders === undefined) {
      const id = parseBlockName(block);
      if (id?.kind !== "rdd") return;
      this.#nameToHolders.set(block, [holder]);
      this.#rddIdToNames.set(id.rddId, (this.#rddIdToNames.get(id.rddId) ?? new Set<string>()).add(block));
    } else if (!holders.includes(holder)) holders.push(holder);
    const copies = this.#holderToCopies.get(holder.index) ?? new Map<string, Copy>();
    this.#holderToCopies.set(holder.index, copies.set(block, copy));
  }

  remove(block: string, holder: Executor): void {
    if (this.#holderToCopies.get(holder.index)?.has(block) !== true) return;
    removeFrom(this.#holderToCopies, holder.index, block);
    this.#forget(block, holder);
  }

  removeHolder(holder: Executor): void {
    for (const block of this.#holderToCopies.get(holder.index)?.keys() ?? []) this.#forget(block, holder);
    this.#holderToCopies.delete(holder.index);
  }

  removeRdd(rddId: number): void {
    for (const block of this.#rddIdToNames.get(rddId) ?? []) {
      for (const holder of this.holdersOf(block)) removeFrom(this.#holderToCopies, holder.index, block);
      this.#nameToHolders.delete(block);
    }
    this.#rddIdToNames.delete(rddId);
  }

  #forget(block: string, holder: Executor): void {
    const holders = this.#nameToHolders.get(block) as Executor[];
    holders.splice(holders.indexOf(holder), 1);
    if (holders.length > 0) return;
    this.#nameToHolders.delete(block);
    const id = parseBlockName(block);
    assert(id?.kind === "rdd", "only cached partitions are tracked");
    removeFrom(this.#rddIdToNames, id.rddId, block);
  }

  validate(): void {
    let byName = 0;
    for (const [block, holders] of this.#nameToHolders) {
      assert(holders.length > 0, "every tracked block has a holder");
      byName += holders.length;
      for (const holder of holders) {
        assert(holder.state !== "lost", "the holder of a block is alive");
        assert(this.#holderToCopies.get(holder.index)?.has(block), "every block is indexed under its holder");
      }
    }
    let byHolder = 0;
    for (const names of this.#holderToCopies.values()) byHolder += names.size;
    let byRdd = 0;
    for (const names of this.#rddIdToNames.values()) byRdd += names.size;
    assert(byName === byHolder, "the block index and the holder index agree");
    assert(byRdd === this.#nameToHolders.size, "every block belongs to an RDD");
  }
}

const NO_HOLDERS: readonly Executor[] = [];

function removeFrom(map: Map<number, Set<string> | Map<string, Copy>>, key: number, name: string): void {
  const names = map.get(key);
  if (names?.delete(name) === true && names.size === 0) map.delete(key);
}
