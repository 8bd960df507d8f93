/**
 * Maps strings to dense group ids, like Int32Table. The table stores their bytes and does not retain the strings.
 * Strings of up to 12 ASCII characters are stored inline in the buckets, so a lookup touches one cache line. For other
 * strings the bucket holds the hash and length, and the bytes are compared when both match.
 *
 * A JavaScript string and the same string in a column must get the same group id, so both paths must probe with the
 * same words.
 */

import { PADDING_BYTES, StringViews } from "../../columnar/strings/string-views.js";
import type { DictionaryColumn, StringColumn } from "../../columnar/types.js";
import { allocateBuckets } from "../../lib/memory/table-allocation.js";
import { KeyBytes } from "./key-bytes.js";
import { areShortWords, computeProbes, hashOfWords, hashWords, MASKS, SHORT_LENGTH_MAX } from "./string-probes.js";

const BITS_MIN = 6;
/**
 * Words per bucket: three of characters, then group id + 1 (0 if empty). For long strings: the hash, the word offset,
 * the byte length and -(group id + 1).
 */
const BUCKET_WORDS = 4;
const LOAD_MAX = 0.6;
/** Returned instead of a group id when a string cannot be stored inline. */
const LONG = -2;

/** A table of up to this many words stays in the CPU caches, so prefetching does not help. */
const CACHED_WORDS = 1 << 16;
/** Columns with fewer strings are looked up one at a time. */
const LOCATED_MIN = 256;

export class StringTable {
  #buckets = new Int32Array(BUCKET_WORDS << BITS_MIN);
  #shift = 32 - BITS_MIN;
  readonly #keys = new KeyBytes();
  /** Reused for column lookups. */
  #views: StringViews | undefined;
  /** Never read. It keeps V8 from eliminating the prefetch loads in `locate`. */
  // biome-ignore lint/correctness/noUnusedPrivateClassMembers: it is there to be written to
  #read = 0;

  get size(): number {
    return this.#keys.size;
  }

  /** The keys as bytes, in group id order. */
  get bytes(): KeyBytes {
    return this.#keys;
  }

  /** Returns the key of a group id. Sequential access is cheap. */
  keyAt(groupId: number): string {
    return this.#keys.stringAt(groupId);
  }

  /** Returns a key's group id, assigning the next id to a new key. */
  groupIdOf(key: string): number {
    return this.#groupIdOf(key, true);
  }

  /** Returns a key's group id, or -1. */
  find(key: string): number {
    return this.#groupIdOf(key, false);
  }

  /**
   * Writes the group ids of a string column to `slots`, without creating strings. New keys get the next ids, or -1 if
   * `insert` is false.
   */
  groupIdsOfColumn(column: StringColumn | DictionaryColumn, groupIds: Int32Array, insert: boolean): void {
    if ("codes" in column) return this.#groupIdsOfDictionary(column, groupIds, insert);
    const { bytes, offsets, count } = column;
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    let row = 0;
    // Whole-word reads can overrun a string, so the last strings in the buffer are handled separately.
    let located = count;
    while (located > 0 && offsets[located]! + PADDING_BYTES > bytes.byteLength) located--;
    if (located >= LOCATED_MIN) {
      this.#views ??= new StringViews();
      for (; row < located; row += this.#views.count) {
        this.#views.load(bytes, view, offsets.subarray(row, located + 1));
        this.#groupIdsOfViews(this.#views, groupIds.subarray(row), insert);
      }
      this.#views.clear();
    }
    for (; row < count; row++)
      groupIds[row] = this.#groupIdOfBytes(bytes, view, offsets[row]!, offsets[row + 1]!, insert);
  }

  #groupIdsOfViews(strings: StringViews, groupIds: Int32Array, insert: boolean): void {
    this.locate(strings);
    for (let i = 0; i < strings.count; i++) groupIds[i] = this.groupIdOfView(strings, i, insert);
  }

  /** Looks up each dictionary entry at its first row, so that new keys get their group ids in row order. */
  #groupIdsOfDictionary({ codes, strings }: DictionaryColumn, groupIds: Int32Array, insert: boolean): void {
    const { bytes, offsets, count } = strings;
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    // Without `insert`, results are not cached, because a missing key may be added later.
    const cached = insert ? strings.slotsIn(this) : new Int32Array(count).fill(-1);
    const missing = insert ? undefined : new Uint8Array(count);
    for (let i = 0; i < codes.length; i++) {
      const code = codes[i]!;
      let groupId = cached[code]!;
      if (groupId < 0 && missing?.[code] !== 1) {
        groupId = this.#groupIdOfBytes(bytes, view, offsets[code]!, offsets[code + 1]!, insert);
        cached[code] = groupId;
        if (missing !== undefined) missing[code] = 1;
      }
      groupIds[i] = groupId;
    }
  }

  #groupIdOfBytes(bytes: Uint8Array, view: DataView, start: number, end: number, insert: boolean): number {
    const length = end - start;
    let groupId = LONG;
    if (length <= SHORT_LENGTH_MAX) {
      // Short strings are always read as three words, so near the end of the buffer they are read from a copy.
      groupId =
        start <= bytes.byteLength - SHORT_LENGTH_MAX
          ? this.#shortSlotIn(view, start, length, insert)
          : this.#shortSlotIn(copyOf(bytes, start, end), 0, length, insert);
    }
    return groupId === LONG ? this.#longSlot(this.#keys.writeBytes(bytes, view, start, end), insert) : groupId;
  }

  /**
   * Computes each string's probe words and prefetches its bucket. For a table larger than the CPU caches, this overlaps
   * the cache misses.
   */
  locate(strings: StringViews): void {
    computeProbes(strings);
    if (this.#buckets.length > CACHED_WORDS)
      this.#read = this.#prefetchBuckets(strings) | this.#prefetchLongKeys(strings);
  }

  /** A separate loop, because a shorter loop body keeps more loads in flight. */
  #prefetchBuckets({ probes, count }: StringViews): number {
    const buckets = this.#buckets;
    const shift = this.#shift;
    let read = 0;
    for (let at = 3; at < count * 4; at += 4) read |= buckets[((probes[at]! >>> shift) << 2) + 3]!;
    return read;
  }

  /**
   * Prefetches the out-of-line keys of these buckets. For inline keys it reads word 0 instead, which avoids a branch.
   */
  #prefetchLongKeys({ probes, count }: StringViews): number {
    const buckets = this.#buckets;
    const shift = this.#shift;
    const { words } = this.#keys;
    let read = 0;
    for (let at = 3; at < count * 4; at += 4) {
      const bucket = (probes[at]! >>> shift) << 2;
      read |= words[buckets[bucket + 1]! & (buckets[bucket + 3]! >> 31)]!;
    }
    return read;
  }

  /**
   * Returns the group id of a string from the last `locate` call. A new key gets the next id, or -1 if `insert` is
   * false.
   */
  groupIdOfView(strings: StringViews, index: number, insert = true): number {
    const { probes } = strings;
    const start = strings.starts[index]!;
    const end = strings.ends[index]!;
    const at = index << 2;
    const hash = probes[at + 3]!;
    if (strings.areShort[index] !== 1)
      return this.#hashedSlot(hash, this.#keys.writeBytes(strings.bytes, strings.view, start, end), insert);
    return this.#shortSlot(hash, probes[at]!, probes[at + 1]!, probes[at + 2]!, end - start, insert);
  }

  /** Returns `LONG` for non-ASCII or zero bytes, which `#groupIdOf` does not treat as short strings either. */
  #shortSlotIn(view: DataView, start: number, length: number, insert: boolean): number {
    const mask = length << 2;
    const m0 = MASKS[mask]!;
    const m1 = MASKS[mask + 1]!;
    const m2 = MASKS[mask + 2]!;
    const first = view.getInt32(start, true) & m0;
    const second = view.getInt32(start + 4, true) & m1;
    const third = view.getInt32(start + 8, true) & m2;
    if (!areShortWords(first, second, third, m0, m1, m2)) return LONG;
    return this.#shortSlot(hashOfWords(first, second, third), first, second, third, length, insert);
  }

  #groupIdOf(key: string, insert: boolean): number {
    const length = key.length;
    if (length > SHORT_LENGTH_MAX) return this.#longSlot(this.#keys.write(key), insert);
    let first = 0;
    let second = 0;
    let third = 0;
    let beyond = 0;
    for (let i = 0; i < length; i++) {
      const code = key.charCodeAt(i);
      // Zero is excluded because it is the padding of shorter strings.
      beyond |= code | (code - 1);
      if (i < 4) first |= code << (i << 3);
      else if (i < 8) second |= code << ((i - 4) << 3);
      else third |= code << ((i - 8) << 3);
    }
    if ((beyond & ~0x7f) !== 0) return this.#longSlot(this.#keys.write(key), insert);
    return this.#shortSlot(hashOfWords(first, second, third), first, second, third, length, insert);
  }

  #shortSlot(hash: number, first: number, second: number, third: number, length: number, insert: boolean): number {
    const buckets = this.#buckets;
    const mask = buckets.length - 1;
    let at = (hash >>> this.#shift) << 2;
    for (let groupId = buckets[at + 3]!; groupId !== 0; groupId = buckets[at + 3]!) {
      if (buckets[at] === first && buckets[at + 1] === second && buckets[at + 2] === third && groupId > 0)
        return groupId - 1;
      at = (at + BUCKET_WORDS) & mask;
    }
    if (!insert) return -1;
    buckets[at] = first;
    buckets[at + 1] = second;
    buckets[at + 2] = third;
    const groupId = this.#keys.addShort(first, second, third, length);
    buckets[at + 3] = groupId + 1;
    if (groupId * BUCKET_WORDS > buckets.length * LOAD_MAX) this.#grow();
    return groupId;
  }

  /** Looks up the string of `length` bytes that is staged at the end of the key arena. */
  #longSlot(length: number, insert: boolean): number {
    return this.#hashedSlot(hashWords(this.#keys.words, this.#keys.top, length), length, insert);
  }

  #hashedSlot(hash: number, length: number, insert: boolean): number {
    const keys = this.#keys;
    const { words, top } = keys;
    const count = (length + 3) >>> 2;
    const buckets = this.#buckets;
    const mask = buckets.length - 1;
    let at = (hash >>> this.#shift) << 2;
    for (let groupId = buckets[at + 3]!; groupId !== 0; groupId = buckets[at + 3]!) {
      const agrees = buckets[at] === hash && buckets[at + 2] === length && groupId < 0;
      if (agrees && areEqual(words, buckets[at + 1]!, top, count)) return -groupId - 1;
      at = (at + BUCKET_WORDS) & mask;
    }
    if (!insert) return -1;
    buckets[at] = hash;
    buckets[at + 1] = top;
    buckets[at + 2] = length;
    const groupId = keys.keep(length);
    buckets[at + 3] = -groupId - 1;
    if (groupId * BUCKET_WORDS > buckets.length * LOAD_MAX) this.#grow();
    return groupId;
  }

  #grow(): void {
    const old = this.#buckets;
    const buckets = allocateBuckets(old.length * 2);
    const mask = buckets.length - 1;
    this.#shift--;
    // Rehash in bucket order. Buckets come from the high bits of the hash, so both tables are accessed sequentially.
    for (let from = 0; from < old.length; from += BUCKET_WORDS) {
      const groupId = old[from + 3]!;
      if (groupId === 0) continue;
      const first = old[from]!;
      const second = old[from + 1]!;
      const third = old[from + 2]!;
      let at = ((groupId < 0 ? first : hashOfWords(first, second, third)) >>> this.#shift) << 2;
      while (buckets[at + 3] !== 0) at = (at + BUCKET_WORDS) & mask;
      buckets[at] = first;
      buckets[at + 1] = second;
      buckets[at + 2] = third;
      buckets[at + 3] = groupId;
    }
    this.#buckets = buckets;
  }
}

function copyOf(bytes: Uint8Array, start: number, end: number): DataView {
  const copy = new Uint8Array(SHORT_LENGTH_MAX);
  copy.set(bytes.subarray(start, end));
  return new DataView(copy.buffer);
}

function areEqual(words: Int32Array, first: number, second: number, count: number): boolean {
  for (let i = 0; i < count; i++) {
    if (words[first + i] !== words[second + i]) return false;
  }
  return true;
}
