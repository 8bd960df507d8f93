/** Maps numbers to dense group ids, like Int32Table. All NaNs are one key, and 0 and -0 are the same key. */

import { hashDouble } from "../../lib/keys/hash.js";
import { allocateBuckets } from "../../lib/memory/table-allocation.js";
import { bucketOf, LOAD_MAX } from "./int32-table.js";

const BITS_MIN = 6;

export class Float64Table {
  /** Group id + 1 for each bucket, or 0 if the bucket is empty. */
  #buckets = new Int32Array(1 << BITS_MIN);
  #bucketKeys = new Float64Array(1 << BITS_MIN);
  #shift = 32 - BITS_MIN;
  #keys = new Float64Array(1 << BITS_MIN);
  #size = 0;
  #nanGroupId = -1;

  get size(): number {
    return this.#size;
  }

  /** Returns a key's group id, assigning the next id to a new key. */
  groupIdOf(key: number): number {
    const buckets = this.#buckets;
    const bucketKeys = this.#bucketKeys;
    const mask = buckets.length - 1;
    let at = bucketOf(hashDouble(key), this.#shift);
    for (let groupId = buckets[at]!; groupId !== 0; groupId = buckets[at]!) {
      if (bucketKeys[at] === key) return groupId - 1;
      at = (at + 1) & mask;
    }
    return key === key ? this.#insert(at, key) : this.#groupIdOfNaN();
  }

  /** Returns a key's group id, or -1. */
  find(key: number): number {
    if (key !== key) return this.#nanGroupId;
    const buckets = this.#buckets;
    const bucketKeys = this.#bucketKeys;
    const mask = buckets.length - 1;
    let at = bucketOf(hashDouble(key), this.#shift);
    for (let groupId = buckets[at]!; groupId !== 0; groupId = buckets[at]!) {
      if (bucketKeys[at] === key) return groupId - 1;
      at = (at + 1) & mask;
    }
    return -1;
  }

  keyAt(groupId: number): number {
    return this.#keys[groupId]!;
  }

  /** Returns the keys in group id order, as a view that later insertions do not change. */
  keys(): Float64Array {
    return this.#keys.subarray(0, this.#size);
  }

  #groupIdOfNaN(): number {
    if (this.#nanGroupId < 0) this.#nanGroupId = this.#append(Number.NaN);
    return this.#nanGroupId;
  }

  #append(key: number): number {
    const groupId = this.#size++;
    if (groupId === this.#keys.length) {
      const larger = new Float64Array(this.#keys.length * 2);
      larger.set(this.#keys);
      this.#keys = larger;
    }
    // Adding zero turns -0 into 0, as the other key tables do.
    this.#keys[groupId] = key + 0;
    return groupId;
  }

  #insert(at: number, key: number): number {
    const groupId = this.#append(key);
    this.#buckets[at] = groupId + 1;
    this.#bucketKeys[at] = key;
    if (this.#size > this.#buckets.length * LOAD_MAX) this.#grow();
    return groupId;
  }

  #grow(): void {
    const old = this.#buckets;
    const oldKeys = this.#bucketKeys;
    const buckets = allocateBuckets(old.length * 2);
    const bucketKeys = new Float64Array(buckets.length);
    const mask = buckets.length - 1;
    this.#shift--;
    // Rehash in bucket order, as Int32Table does.
    for (let from = 0; from < old.length; from++) {
      if (old[from] === 0) continue;
      const key = oldKeys[from]!;
      let at = bucketOf(hashDouble(key), this.#shift);
      while (buckets[at] !== 0) at = (at + 1) & mask;
      buckets[at] = old[from]!;
      bucketKeys[at] = key;
    }
    this.#buckets = buckets;
    this.#bucketKeys = bucketKeys;
  }
}
