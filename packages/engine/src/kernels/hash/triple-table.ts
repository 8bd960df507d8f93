/** Maps triples of int32s to dense group ids, like Int32Table. Callers with fewer components pass 0 for the rest. */
import { allocateBuckets } from "../../lib/memory/table-allocation.js";
import { LOAD_MAX } from "./int32-table.js";
import { hashOfWords } from "./string-probes.js";

const BITS_MIN = 6;
const SMALL_TABLE_WORDS = 1 << 17;

export class TripleTable {
  /** Memory per key in addition to its bucket, for the array that `parts` reads from. */
  static readonly KEY_BYTES = 32;

  /** Each bucket holds the three components and the group id + 1 (0 if empty). */
  #buckets = new Int32Array(4 << BITS_MIN);
  #shift = 32 - BITS_MIN;
  /** Keys by group id. The fourth word is unused. */
  #keys = new Int32Array(4 << BITS_MIN);
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** Returns one component of a key. */
  componentAt(groupId: number, component: number): number {
    return this.#keys[groupId * 4 + component]!;
  }

  /** Returns a key's group id. A new key gets the next id, or -1 if `insert` is false. */
  groupIdOf(first: number, second: number, third: number, insert: boolean): number {
    const buckets = this.#buckets;
    const mask = buckets.length - 1;
    let at = (hashOfWords(first, second, third) >>> this.#shift) << 2;
    for (let groupId = buckets[at + 3]!; groupId !== 0; groupId = buckets[at + 3]!) {
      if (buckets[at] === first && buckets[at + 1] === second && buckets[at + 2] === third) return groupId - 1;
      at = (at + 4) & mask;
    }
    return insert ? this.#insert(at, first, second, third) : -1;
  }

  /** Like `groupIdOf` for many keys, writing the group ids to `slots`. */
  groupIdsOf(
    firsts: Int32Array,
    seconds: Int32Array | undefined,
    thirds: Int32Array | undefined,
    groupIds: Int32Array,
    insert: boolean,
  ): void {
    for (let i = 0; i < groupIds.length; i++) {
      const second = seconds === undefined ? 0 : seconds[i]!;
      const third = thirds === undefined ? 0 : thirds[i]!;
      groupIds[i] = this.groupIdOf(firsts[i]!, second, third, insert);
    }
  }

  /** Returns one component of every key, in group id order. */
  parts(component: number): Int32Array {
    const components = new Int32Array(this.#size);
    for (let groupId = 0; groupId < components.length; groupId++)
      components[groupId] = this.#keys[groupId * 4 + component]!;
    return components;
  }

  /** Replaces one component of each key with `codes[slot]`. The keys must remain distinct. */
  recode(component: number, codes: Int32Array): void {
    const keys = this.#keys;
    const buckets = this.#buckets;
    for (let groupId = 0; groupId < this.#size; groupId++) keys[groupId * 4 + component] = codes[groupId]!;
    for (let at = 0; at < buckets.length; at += 4) {
      const groupId = buckets[at + 3]!;
      if (groupId > 0) buckets[at + component] = codes[groupId - 1]!;
    }
    this.#rehash(buckets.length);
  }

  #insert(at: number, first: number, second: number, third: number): number {
    const groupId = this.#size++;
    put(this.#buckets, at, first, second, third, groupId + 1);
    if (groupId * 4 === this.#keys.length) {
      const larger = new Int32Array(this.#keys.length * 2);
      larger.set(this.#keys);
      this.#keys = larger;
    }
    put(this.#keys, groupId * 4, first, second, third, 0);
    if (this.#size * 4 > this.#buckets.length * LOAD_MAX) {
      // Small tables grow faster, as in Int32Table.
      const bits = this.#buckets.length < SMALL_TABLE_WORDS ? 2 : 1;
      this.#shift -= bits;
      this.#rehash(this.#buckets.length << bits);
    }
    return groupId;
  }

  /**
   * Rehashes into a new table of `length` words, in bucket order. Buckets come from the high bits of the hash, so both
   * tables are accessed sequentially.
   */
  #rehash(length: number): void {
    const old = this.#buckets;
    const buckets = allocateBuckets(length);
    const mask = length - 1;
    for (let from = 0; from < old.length; from += 4) {
      const groupId = old[from + 3]!;
      if (groupId === 0) continue;
      const first = old[from]!;
      const second = old[from + 1]!;
      const third = old[from + 2]!;
      let at = (hashOfWords(first, second, third) >>> this.#shift) << 2;
      while (buckets[at + 3] !== 0) at = (at + 4) & mask;
      put(buckets, at, first, second, third, groupId);
    }
    this.#buckets = buckets;
  }
}

function put(words: Int32Array, at: number, first: number, second: number, third: number, fourth: number): void {
  words[at] = first;
  words[at + 1] = second;
  words[at + 2] = third;
  words[at + 3] = fourth;
}
