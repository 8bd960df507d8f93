/**
 * Manages all blocks on this executor, in memory and on disk.
 *
 * A cached partition (`rdd_`) can be evicted, to disk if its storage level allows. Map outputs (`shuffle_`) and large
 * results (`result_`) are kept until they are removed, on disk if memory is short. Copies of the driver's blocks are
 * simply dropped on eviction, because they can be fetched again.
 *
 * Invariants: memory is reserved before a block is stored and released exactly once; a block stays readable while it
 * moves to disk; every change to a cached partition is reported to the driver.
 */

import { assert } from "@volley/engine/lib/assert.js";
import { STORAGE_FRACTION } from "@volley/engine/lib/memory/executor-size.js";
import { type StorageLevel, withDisk } from "@volley/engine/lineage/storage-level.js";
import type { MapOutput, SegmentChunks } from "@volley/engine/runtime/shuffle/map-output.js";
import { type BlockId, blockName, parseBlockName } from "@volley/engine/wire/block-id.js";
import type { BlockChange } from "@volley/engine/wire/messages.js";
import { planEviction } from "../core/eviction.js";
import { isDiskFull } from "../io/disk-full.js";
import { allocateShared } from "../shared/shared-memory.js";
import type { BlockLocation, LocalOutput } from "../shared/slot-messages.js";
import type { DiskStore } from "./disk-store.js";
import type { MemoryStore } from "./memory-store.js";

/** The index of a map output: its segments, and their chunks if a segment has more than one. */
export type MapOutputIndex = Pick<MapOutput, "partitions" | "offsets" | "checksums" | "chunks">;

/** A map output on this executor, whether or not the driver has accepted its attempt. */
export interface HeldOutput extends LocalOutput {
  readonly attempt: number;
}

export interface BlockListener {
  /** A cached partition was added, moved or removed. */
  cachedChanged(change: BlockChange): void;
  /** A map output was moved or removed, so references to its bytes should be dropped. */
  outputsChanged(): void;
}

interface Placement {
  readonly group: string | undefined;
  readonly onEvict: "disk" | "drop";
  readonly useMemory: boolean;
  readonly useDisk: boolean;
}

/** Limits the eviction rounds for one block, since other callers may take the freed memory first. */
const EVICTION_ROUNDS_MAX = 8;

const RETAINED: Placement = { group: undefined, onEvict: "disk", useMemory: true, useDisk: true };
const REFETCHABLE: Placement = { group: undefined, onEvict: "drop", useMemory: true, useDisk: false };

export class BlockManager {
  readonly #memory: MemoryStore;
  readonly #disk: DiskStore;
  readonly #mapOutputs = new Map<string, MapOutputIndex>();
  /** The results of `outputsOf`. Each is dropped when an output of its shuffle is added, moved or removed. */
  readonly #shuffleIdToOutputs = new Map<number, readonly HeldOutput[]>();
  /** Storage levels of the cached partitions on this executor. */
  readonly #levels = new Map<string, StorageLevel>();
  /** Locally checkpointed RDDs whose running tasks may still have a storage level without disk. */
  readonly #diskRddIds = new Set<number>();
  readonly #listener: BlockListener;
  readonly #pendingCachePuts = new Map<string, Promise<"memory" | "disk" | undefined>>();
  /** Puts that could not complete synchronously. `removed` is set if the block is removed in the meantime. */
  readonly #pendingPuts = new Map<string, { removed: boolean }>();

  /** The error code of the last write of a cached partition that failed, until it has been reported. */
  #cacheWriteCode: string | undefined;

  constructor(memory: MemoryStore, disk: DiskStore, listener: BlockListener) {
    this.#memory = memory;
    this.#disk = disk;
    this.#listener = listener;
  }

  get usedBytes(): number {
    return this.#memory.usedBytes;
  }

  locate(name: string): BlockLocation | undefined {
    const entry = this.#memory.use(name);
    if (entry !== undefined) return { at: "memory", bytes: entry.bytes };
    const file = this.#disk.get(name);
    return file === undefined ? undefined : { at: "disk", ...file };
  }

  /** Returns the outputs of a shuffle that are here, in the order of their map partitions. */
  outputsOf(shuffleId: number): readonly HeldOutput[] {
    const known = this.#shuffleIdToOutputs.get(shuffleId);
    if (known !== undefined) return known;
    const outputs: HeldOutput[] = [];
    for (const name of this.#mapOutputs.keys()) {
      const id = name.startsWith(`shuffle_${shuffleId}_`) ? parseBlockName(name) : undefined;
      const output = id && this.mapOutput(name);
      if (id?.kind !== "shuffle" || output === undefined) continue;
      const { location, partitions, offsets, checksums, chunks } = output;
      outputs.push({
        mapPartition: id.mapPartition,
        attempt: id.attempt,
        location,
        partitions,
        offsets,
        checksums,
        chunks,
      });
    }
    outputs.sort((a, b) => a.mapPartition - b.mapPartition);
    if (outputs.length > 0) this.#shuffleIdToOutputs.set(shuffleId, outputs);
    return outputs;
  }

  /** Returns a map output with its index, or undefined if this attempt's output is not here. */
  mapOutput(name: string): Omit<LocalOutput, "mapPartition"> | undefined {
    const index = this.#mapOutputs.get(name);
    const location = index === undefined ? undefined : this.locate(name);
    return index === undefined || location === undefined ? undefined : { ...index, location };
  }

  /** Stores a cached partition if its storage level and the available memory allow. */
  async putCached(id: BlockId & { kind: "rdd" }, bytes: Uint8Array, requested: StorageLevel): Promise<boolean> {
    const name = blockName(id);
    const level = this.#diskRddIds.has(id.rddId) ? withDisk(requested) : requested;
    // The first copy stays, because tasks may have read it.
    if (this.locate(name) !== undefined) return true;
    const other = this.#pendingCachePuts.get(name);
    if (other !== undefined) return (await other) !== undefined;
    const { useMemory, useDisk } = level;
    const onEvict = useDisk ? "disk" : "drop";
    const placement: Placement = { group: `rdd_${id.rddId}`, onEvict, useMemory, useDisk };
    // Treat a failed disk write like a full cache.
    const put = this.#put(name, bytes, placement).catch(() => undefined);
    this.#pendingCachePuts.set(name, put);
    const where = await put;
    this.#pendingCachePuts.delete(name);
    if (this.locate(name) !== undefined) this.#levels.set(name, level);
    if (this.#diskRddIds.has(id.rddId)) this.#addDiskLevel(name);
    return where !== undefined;
  }

  /** Returns the error code of a cached partition that could not be written to disk, once. */
  takeCacheWriteCode(): string | undefined {
    const code = this.#cacheWriteCode;
    this.#cacheWriteCode = undefined;
    return code;
  }

  /** From now on, the partitions of an RDD are evicted to disk instead of being dropped. */
  evictToDisk(rddId: number): void {
    this.#diskRddIds.add(rddId);
    for (const name of this.#levels.keys()) {
      const id = parseBlockName(name);
      if (id?.kind === "rdd" && id.rddId === rddId) this.#addDiskLevel(name);
    }
  }

  /** Undoes `evictToDisk` for an RDD that has been unpersisted. */
  forgetRdd(rddId: number): void {
    this.#diskRddIds.delete(rddId);
  }

  #addDiskLevel(name: string): void {
    const level = this.#levels.get(name);
    const entry = this.#memory.peek(name);
    if (level !== undefined) this.#levels.set(name, withDisk(level));
    if (entry !== undefined) entry.onEvict = "disk";
  }

  /** Throws if the output fits neither in memory nor on disk. */
  async putMapOutput(
    id: BlockId & { kind: "shuffle" },
    output: MapOutputIndex & Pick<MapOutput, "bytes">,
  ): Promise<void> {
    const name = blockName(id);
    this.remove(name);
    if (output.bytes instanceof Uint8Array) await this.#put(name, output.bytes, RETAINED);
    else this.#disk.adopt(name, output.bytes);
    this.#mapOutputs.set(name, sharedIndex(output));
    this.#shuffleIdToOutputs.delete(id.shuffleId);
  }

  /** Like `putMapOutput`, but streams the output straight to disk. */
  async writeMapOutput(
    id: BlockId & { kind: "shuffle" },
    pieces: AsyncIterable<Uint8Array>,
    index: MapOutputIndex,
  ): Promise<void> {
    const name = blockName(id);
    this.remove(name);
    await this.#disk.writePieces(name, pieces);
    this.#mapOutputs.set(name, sharedIndex(index));
    this.#shuffleIdToOutputs.delete(id.shuffleId);
  }

  /** Returns the index of a local map output. */
  outputIndex(name: string): MapOutputIndex | undefined {
    return this.#mapOutputs.get(name);
  }

  /** Returns the storage level of a local cached partition. */
  levelOf(name: string): StorageLevel | undefined {
    return this.#levels.get(name);
  }

  /** Returns the blocks to migrate when this executor is decommissioned: cached partitions and map outputs. */
  migratableBlocks(): string[] {
    return [...this.#levels.keys(), ...this.#mapOutputs.keys()];
  }

  /** Whether there are task results that the driver has not fetched yet. */
  hasResults(): boolean {
    for (const { name } of this.#memory.candidates()) {
      if (name.startsWith("result_")) return true;
    }
    for (const name of this.#disk.names()) {
      if (name.startsWith("result_")) return true;
    }
    return false;
  }

  async putResult(id: BlockId & { kind: "result" }, bytes: Uint8Array): Promise<void> {
    await this.#put(blockName(id), bytes, RETAINED);
  }

  /** Caches a copy of a block that the driver owns. It is not an error if the copy does not fit. */
  async putCopy(id: BlockId, bytes: Uint8Array): Promise<void> {
    const name = blockName(id);
    if (this.locate(name) === undefined) await this.#put(name, bytes, REFETCHABLE);
  }

  /** Frees memory for execution, evicting blocks only down to storage's guaranteed share (Spark's storageFraction). */
  async freeMemoryForExecution(bytes: number): Promise<boolean> {
    const spare = this.#memory.storedBytes - this.#memory.budgetBytes * STORAGE_FRACTION;
    if (this.#memory.shortfall(bytes) > Math.max(0, spare)) return false;
    return this.freeMemory(bytes);
  }

  /** Evicts blocks until `bytes` are free. Returns false if that is not possible. */
  async freeMemory(bytes: number, group?: string): Promise<boolean> {
    for (let round = 0; round < EVICTION_ROUNDS_MAX; round++) {
      const short = this.#memory.shortfall(bytes);
      if (short <= 0) return true;
      const plan = planEviction(this.#memory.candidates(), short, group);
      if (plan === undefined) return false;
      await Promise.all(plan.map((name) => this.#evict(name)));
    }
    return this.#memory.shortfall(bytes) <= 0;
  }

  /**
   * Frees space on a full disk by deleting the cached partitions there, which can be recomputed. Resolves once their
   * files are deleted, with false if there were none.
   */
  async freeDiskSpace(): Promise<boolean> {
    const cached = [...this.#disk.names()].filter((name) => parseBlockName(name)?.kind === "rdd");
    const removals = cached.map((name) => {
      const bytes = this.#disk.get(name)?.length ?? 0;
      const removed = this.#disk.remove(name);
      // A partition that was stored again and is also in memory is still available.
      if (this.#memory.peek(name) === undefined) this.#notifyChange(name, "gone", bytes);
      return removed;
    });
    // A file that is already missing counts as freed space too.
    await Promise.allSettled(removals);
    return cached.length > 0;
  }

  remove(name: string): boolean {
    const pending = this.#pendingPuts.get(name);
    if (pending !== undefined) pending.removed = true;
    if (this.#mapOutputs.delete(name)) this.#outputChanged(name);
    this.#levels.delete(name);
    const inMemory = this.#memory.delete(name);
    const onDisk = this.#disk.delete(name);
    return inMemory || onDisk;
  }

  /** Drops a cached partition whose file cannot be read, and reports the loss to the driver. */
  markLost(name: string): void {
    const file = this.#disk.get(name);
    if (file === undefined || parseBlockName(name)?.kind !== "rdd") return;
    this.remove(name);
    this.#notifyChange(name, "gone", file.length);
  }

  /** Removes all blocks whose id satisfies `test`. */
  removeWhere(test: (id: BlockId) => boolean): void {
    const names = [...this.#memory.candidates()].map(({ name }) => name);
    for (const name of [...names, ...this.#disk.names(), ...this.#pendingPuts.keys()]) {
      const id = parseBlockName(name);
      assert(id !== undefined, "blocks are named by their ids");
      if (test(id)) this.remove(name);
    }
  }

  async #put(name: string, bytes: Uint8Array, placement: Placement): Promise<"memory" | "disk" | undefined> {
    if (placement.useMemory && this.#memory.reserve(bytes.byteLength))
      return this.#storeInMemory(name, bytes, placement);
    const put = { removed: false };
    this.#pendingPuts.set(name, put);
    try {
      if (placement.useMemory && (await this.freeMemory(bytes.byteLength, placement.group))) {
        if (put.removed) return undefined;
        if (this.#memory.reserve(bytes.byteLength)) return this.#storeInMemory(name, bytes, placement);
      }
      this.#memory.left(bytes.byteLength);
      if (!placement.useDisk) return undefined;
      await this.#write(name, bytes);
      if (!put.removed) return this.#notifyChange(name, "disk", bytes.byteLength);
      await this.#disk.remove(name);
      return undefined;
    } finally {
      if (this.#pendingPuts.get(name) === put) this.#pendingPuts.delete(name);
    }
  }

  /** Writes a block to disk. A cached partition never displaces others there, because all are equally useful. */
  async #write(name: string, bytes: Uint8Array): Promise<void> {
    const mayEvict = parseBlockName(name)?.kind !== "rdd";
    for (;;) {
      try {
        return await this.#disk.write(name, bytes);
      } catch (error) {
        if (mayEvict && isDiskFull(error) && (await this.freeDiskSpace())) continue;
        if (!mayEvict) this.#cacheWriteCode = (error as NodeJS.ErrnoException).code ?? "an error";
        throw error;
      }
    }
  }

  #storeInMemory(name: string, bytes: Uint8Array, placement: Placement): "memory" {
    // A copy of a driver block may have been stored by another put while this one waited for memory.
    if (this.#memory.peek(name) !== undefined) this.#memory.unreserve(bytes.byteLength);
    else this.#memory.set(name, { bytes, group: placement.group, onEvict: placement.onEvict, moving: false });
    return this.#notifyChange(name, "memory", bytes.byteLength);
  }

  /** Must be called at the moment of the change, so that the driver receives changes in order. */
  #notifyChange<W extends BlockChange["where"]>(name: string, where: W, bytes: number): W {
    const block = parseBlockName(name);
    if (where === "gone") this.#levels.delete(name);
    if (block?.kind === "rdd") this.#listener.cachedChanged({ block, where, bytes });
    return where;
  }

  #outputChanged(name: string): void {
    const id = parseBlockName(name);
    if (id?.kind === "shuffle") this.#shuffleIdToOutputs.delete(id.shuffleId);
    this.#listener.outputsChanged();
  }

  async #evict(name: string): Promise<void> {
    const entry = this.#memory.peek(name);
    if (entry === undefined || entry.moving) return;
    let where: "disk" | "gone" = "gone";
    if (entry.onEvict === "disk") {
      entry.moving = true;
      try {
        await this.#write(name, entry.bytes);
        where = "disk";
      } catch {
        entry.moving = false;
        // Keep map outputs and results, which have no other copy. A cached partition can be recomputed.
        if (parseBlockName(name)?.kind !== "rdd") return;
      }
      if (this.#memory.peek(name) !== entry) {
        // The block was removed while it was being written.
        this.#disk.delete(name);
        return;
      }
    }
    this.#memory.delete(name);
    if (this.#mapOutputs.has(name)) this.#outputChanged(name);
    this.#notifyChange(name, where, entry.bytes.byteLength);
  }
}

/** Copies a map output's index to shared memory, so that every slot can read it without copying. */
function sharedIndex({ chunks, ...segments }: MapOutputIndex): MapOutputIndex {
  return { ...copyToShared(segments), chunks: chunks && copyToShared(chunks) };
}

function copyToShared({ partitions, offsets, checksums }: SegmentChunks & Pick<MapOutput, "partitions">) {
  const { byteLength } = offsets;
  const memory = allocateShared(byteLength + checksums.byteLength + (partitions?.byteLength ?? 0)).buffer;
  const copy = {
    partitions: partitions && new Uint32Array(memory, byteLength + checksums.byteLength, partitions.length),
    offsets: new Float64Array(memory, 0, offsets.length),
    checksums: new Uint32Array(memory, byteLength, checksums.length),
  };
  if (partitions !== undefined) copy.partitions?.set(partitions);
  copy.offsets.set(offsets);
  copy.checksums.set(checksums);
  return copy;
}
