/**
 * Stores large captured values as content-addressed blocks, so that a value that does not change between jobs is sent
 * to each executor only once. Blocks are reference-counted by the envelopes that use them. An unreferenced block is
 * kept for a while, because the next job in a loop is likely to capture the same value.
 */

import { crc32 } from "node:zlib";
import type { Driver } from "../driver.js";

/** Smaller values are embedded in their envelope, because a block costs an extra request. */
const LARGE_BYTES_MIN = 1 << 20;
/**
 * The limit on the total size of unreferenced blocks, half of what a small driver process can spare. The most recent
 * block is kept whatever its size.
 */
const UNUSED_BYTES_MAX = 128 << 20;

interface LargeValue {
  readonly id: number;
  readonly bytes: Uint8Array;
  readonly key: string;
  holders: number;
}

export class LargeValues {
  readonly #driver: Pick<Driver, "putBlock" | "removeBroadcast">;
  readonly #nextId: () => number;
  /** Keyed by checksum and length. The bytes are compared as well, in case of a collision. */
  readonly #byKey = new Map<string, LargeValue[]>();
  readonly #byId = new Map<number, LargeValue>();
  /** Unreferenced blocks, least recently used first. */
  readonly #unused = new Set<LargeValue>();
  #unusedBytes = 0;

  readonly #unusedBytesMax: number;

  /** `nextId` allocates broadcast ids. */
  constructor(
    driver: Pick<Driver, "putBlock" | "removeBroadcast">,
    nextId: () => number,
    unusedBytesMax: number = UNUSED_BYTES_MAX,
  ) {
    this.#driver = driver;
    this.#nextId = nextId;
    this.#unusedBytesMax = unusedBytesMax;
  }

  /**
   * Adds a reference to the block with these bytes and returns its id, copying the bytes if the block is new. Returns
   * undefined if the value is too small to need a block.
   */
  hold(bytes: Uint8Array): number | undefined {
    if (bytes.length < LARGE_BYTES_MIN) return undefined;
    const key = `${crc32(bytes)} ${bytes.length}`;
    const alike = this.#byKey.get(key);
    const value = alike?.find((one) => Buffer.compare(one.bytes, bytes) === 0) ?? this.#add(key, bytes);
    if (value.holders++ === 0 && this.#unused.delete(value)) this.#unusedBytes -= bytes.length;
    return value.id;
  }

  #add(key: string, bytes: Uint8Array): LargeValue {
    const value = { id: this.#nextId(), bytes: bytes.slice(), key, holders: 0 };
    this.#byKey.set(key, [...(this.#byKey.get(key) ?? []), value]);
    this.#byId.set(value.id, value);
    this.#driver.putBlock({ kind: "broadcast", broadcastId: value.id }, value.bytes);
    return value;
  }

  /** Drops one reference per id. Each id must be released as many times as `hold` returned it. */
  release(ids: readonly number[]): void {
    for (const id of ids) {
      const value = this.#byId.get(id);
      if (value === undefined || --value.holders > 0) continue;
      this.#unused.add(value);
      this.#unusedBytes += value.bytes.length;
    }
    for (const value of this.#unused) {
      if (this.#unusedBytes <= this.#unusedBytesMax || this.#unused.size === 1) break;
      this.#remove(value);
    }
  }

  #remove(value: LargeValue): void {
    this.#unused.delete(value);
    this.#unusedBytes -= value.bytes.length;
    this.#byId.delete(value.id);
    const alike = (this.#byKey.get(value.key) ?? []).filter((one) => one !== value);
    if (alike.length > 0) this.#byKey.set(value.key, alike);
    else this.#byKey.delete(value.key);
    void this.#driver.removeBroadcast(value.id, true);
  }
}
