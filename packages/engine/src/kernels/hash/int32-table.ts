/**
 * Maps int32 keys to dense group ids in first-seen order, using open addressing with linear probing. Unlike a Map, it
 * is not limited to 2^24 entries, and it touches one cache line per lookup.
 *
 * Keys in a dense range, such as ids, are not hashed. They index directly into a window, which uses less memory and has
 * no collisions.
 */

import { INT32_MAX } from "../../lib/math/int32.js";
import { allocateBuckets } from "../../lib/memory/table-allocation.js";

const BITS_MIN = 6;
const SMALL_TABLE_WORDS = 1 << 17;

/** The maximum load factor, above which a table grows. */
export const LOAD_MAX = 0.6;

/** A window needs at least one key per this many entries, so that it is no larger than a hash table could be. */
const SPAN_PER_KEY = 8;
/** A window up to this size is worthwhile however few keys there are. */
const SPAN_MIN = 1 << 12;
/** Headroom, as a fraction of the window, added on a side where keys overflowed, since more are likely to follow. */
const SPAN_AHEAD = 0.25;
const NO_WINDOW = new Int32Array(0);

/** Number of lookups prefetched together, small enough for their buckets to stay in the L1 cache. */
const PREFETCH_COUNT = 256;

export class Int32Table {
  /** Group id + 1 (0 if absent) for each integer from `#windowStart` on. */
  #window = NO_WINDOW;
  #windowStart = 0;
  /** Hash buckets for keys outside the window. Each holds the key and its group id + 1 (0 if empty). */
  #buckets = new Int32Array(2 << BITS_MIN);
  #shift = 32 - BITS_MIN;
  #hashedCount = 0;
  /** The range of all keys that were hashed on insertion. */
  #least = INT32_MAX;
  #greatest = -0x80000000;
  #keys = new Int32Array(1 << BITS_MIN);
  #size = 0;
  /** Never read. It keeps V8 from eliminating the prefetch loads. */
  // biome-ignore lint/correctness/noUnusedPrivateClassMembers: it is there to be written to
  #read = 0;

  get size(): number {
    return this.#size;
  }

  /** Returns the group id of an int32 key, assigning the next id to a new key. */
  groupIdOf(key: number): number {
    const groupId = this.find(key);
    return groupId >= 0 ? groupId : this.#insert(key);
  }

  /** Writes the group ids of `keys` to `slots`. New keys get the next ids, or -1 if `insert` is false. */
  groupIdsOf(keys: Int32Array, groupIds: Int32Array, insert: boolean): void {
    for (let from = 0; from < keys.length; from += PREFETCH_COUNT) {
      const until = Math.min(keys.length, from + PREFETCH_COUNT);
      if (this.#buckets.length + this.#window.length > SMALL_TABLE_WORDS)
        this.#read = this.#prefetch(keys, from, until);
      for (let i = from; i < until; i++) {
        const groupId = this.find(keys[i]!);
        groupIds[i] = groupId < 0 && insert ? this.#insert(keys[i]!) : groupId;
      }
    }
  }

  /** Prefetches buckets. The loads are independent, so the CPU can overlap their cache misses. */
  #prefetch(keys: Int32Array, from: number, until: number): number {
    const window = this.#window;
    const buckets = this.#buckets;
    let read = 0;
    for (let i = from; i < until; i++) {
      const key = keys[i]!;
      const at = (key - this.#windowStart) | 0;
      read |= (at >= 0 && at < window.length ? window[at] : buckets[bucketOf(key, this.#shift) << 1]) as number;
    }
    return read;
  }

  /** Returns the group id of an int32 key, or -1. */
  find(key: number): number {
    const window = this.#window;
    const at = (key - this.#windowStart) | 0;
    return ((at >= 0 && at < window.length ? window[at] : this.#buckets[this.#hashedBucket(key) + 1]) as number) - 1;
  }

  keyAt(groupId: number): number {
    return this.#keys[groupId]!;
  }

  /** Returns the keys in group id order, as a view that later insertions do not change. */
  keys(): Int32Array {
    return this.#keys.subarray(0, this.#size);
  }

  /** Returns the key's bucket, or the empty bucket where it would be inserted. */
  #hashedBucket(key: number): number {
    const buckets = this.#buckets;
    let at = bucketOf(key, this.#shift) << 1;
    while (buckets[at] !== key && buckets[at + 1] !== 0) at = (at + 2) & (buckets.length - 1);
    return at;
  }

  #insert(key: number): number {
    const groupId = this.#size++;
    if (groupId === this.#keys.length) this.#keys = grown(this.#keys);
    this.#keys[groupId] = key;
    this.#put(key, groupId + 1);
    if (this.#hashedCount * 2 > this.#buckets.length * LOAD_MAX) this.#grow();
    return groupId;
  }

  #put(key: number, entry: number): void {
    const at = (key - this.#windowStart) | 0;
    if (at >= 0 && at < this.#window.length) this.#window[at] = entry;
    else {
      const bucket = this.#hashedBucket(key);
      this.#buckets[bucket] = key;
      this.#buckets[bucket + 1] = entry;
      this.#hashedCount++;
      this.#least = Math.min(this.#least, key);
      this.#greatest = Math.max(this.#greatest, key);
    }
  }

  #grow(): void {
    const old = this.#buckets;
    if (this.#widenWindow()) this.#shift = 32 - BITS_MIN;
    // Small tables grow faster, because repeated rehashing costs more than the unused buckets.
    else this.#shift -= old.length < SMALL_TABLE_WORDS ? 2 : 1;
    this.#buckets = allocateBuckets(2 << (32 - this.#shift));
    this.#hashedCount = 0;
    // Rehash in bucket order, not group id order. Buckets come from the high bits of the hash, so both tables are
    // accessed sequentially.
    for (let from = 0; from < old.length; from += 2) {
      if (old[from + 1] !== 0) this.#put(old[from]!, old[from + 1]!);
    }
  }

  /** Widens the window to cover all keys. Returns false if they are too sparse. */
  #widenWindow(): boolean {
    const span = this.#greatest - this.#least + 1;
    if (span > Math.max(SPAN_MIN, this.#size * SPAN_PER_KEY)) return false;
    const old = this.#window;
    const oldStart = old.length === 0 ? this.#least : this.#windowStart;
    const oldEnd = old.length === 0 ? this.#greatest + 1 : oldStart + old.length;
    const ahead = Math.floor(span * SPAN_AHEAD);
    const start = this.#least < oldStart ? Math.max(-(2 ** 31), this.#least - ahead) : oldStart;
    const end = this.#greatest >= oldEnd ? Math.min(2 ** 31, this.#greatest + 1 + ahead) : oldEnd;
    this.#window = allocateBuckets(end - start);
    this.#window.set(old, oldStart - start);
    this.#windowStart = start | 0;
    return true;
  }
}

function grown(keys: Int32Array): Int32Array<ArrayBuffer> {
  const larger = new Int32Array(keys.length * 2);
  larger.set(keys);
  return larger;
}

/**
 * Returns a hash's bucket in a table of 2^(32 - shift) buckets. Keys in one table share `hash % numPartitions` and,
 * after a spill, other bits too, so the hash is mixed again and its high bits are used.
 */
export function bucketOf(hash: number, shift: number): number {
  return Math.imul(hash ^ (hash >>> 16), 0x85ebca6b) >>> shift;
}
