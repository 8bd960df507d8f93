/** Maps keys of any kind to dense group ids by value, like Int32Table. Used for composites, bigints and mixed kinds. */

import { hashKey } from "../../lib/keys/hash.js";
import { hashedKeysEqual } from "../../lib/keys/keys-equal.js";
import { allocateBuckets } from "../../lib/memory/table-allocation.js";
import { bucketOf, LOAD_MAX } from "./int32-table.js";

const BITS_MIN = 6;

export class ValueTable {
  /** Each bucket holds the hash and the group id + 1 (0 if empty). */
  #buckets = new Int32Array(2 << BITS_MIN);
  #shift = 32 - BITS_MIN;
  readonly #keys: unknown[] = [];
  /** Indexed by group id. */
  #hashes = new Int32Array(1 << BITS_MIN);

  get size(): number {
    return this.#keys.length;
  }

  /** Returns a key's group id, assigning the next id to a new key. Throws UNSUPPORTED_KEY. */
  groupIdOf(key: unknown): number {
    const hash = hashKey(key) | 0;
    const buckets = this.#buckets;
    const keys = this.#keys;
    const mask = buckets.length - 1;
    let at = bucketOf(hash, this.#shift) << 1;
    for (let groupId = buckets[at + 1]!; groupId !== 0; groupId = buckets[at + 1]!) {
      if (buckets[at] === hash && (keys[groupId - 1] === key || hashedKeysEqual(keys[groupId - 1], key)))
        return groupId - 1;
      at = (at + 2) & mask;
    }
    return this.#insert(at, hash, key);
  }

  /** Returns a key's group id, or -1. Throws UNSUPPORTED_KEY. */
  find(key: unknown): number {
    const hash = hashKey(key) | 0;
    const buckets = this.#buckets;
    const keys = this.#keys;
    const mask = buckets.length - 1;
    let at = bucketOf(hash, this.#shift) << 1;
    for (let groupId = buckets[at + 1]!; groupId !== 0; groupId = buckets[at + 1]!) {
      if (buckets[at] === hash && (keys[groupId - 1] === key || hashedKeysEqual(keys[groupId - 1], key)))
        return groupId - 1;
      at = (at + 2) & mask;
    }
    return -1;
  }

  keyAt(groupId: number): unknown {
    return this.#keys[groupId];
  }

  /** Returns the `hashKey` of each key, in group id order. */
  hashes(): Uint32Array {
    return new Uint32Array(this.#hashes.buffer, 0, this.size);
  }

  #insert(at: number, hash: number, key: unknown): number {
    const size = this.#keys.push(Object.is(key, -0) ? 0 : key);
    this.#buckets[at] = hash;
    this.#buckets[at + 1] = size;
    if (size > this.#hashes.length) this.#growHashes();
    this.#hashes[size - 1] = hash;
    if (size * 2 > this.#buckets.length * LOAD_MAX) this.#grow();
    return size - 1;
  }

  #growHashes(): void {
    const hashes = new Int32Array(this.#hashes.length * 2);
    hashes.set(this.#hashes);
    this.#hashes = hashes;
  }

  #grow(): void {
    const old = this.#buckets;
    const buckets = allocateBuckets(old.length * 2);
    const mask = buckets.length - 1;
    this.#shift--;
    for (let from = 0; from < old.length; from += 2) {
      const groupId = old[from + 1]!;
      if (groupId === 0) continue;
      const hash = old[from]!;
      let at = bucketOf(hash, this.#shift) << 1;
      while (buckets[at + 1] !== 0) at = (at + 2) & mask;
      buckets[at] = hash;
      buckets[at + 1] = groupId;
    }
    this.#buckets = buckets;
  }
}
