/**
 * From int32 keys to dense slot numbers in the order in which keys are first seen: an open-addressing table with linear probing. Unlike a
 * Map it has no limit of 2^24 entries, and it touches one cache line a look-up.
 *
 * Keys that lie close together, as ids do, are not hashed: in a window each number has a place of its own. That takes less memory, and no two keys meet.
 */

import { freshPlaces } from "../lib/fresh-places.js";

const BITS_MIN = 6;
const SMALL_PLACES = 1 << 17;

/** Tables grow when more than this share of their places is taken. */
export const LOAD_MAX = 0.6;

/** Of so many numbers one must be a key for a window over them: then it is no larger than a hash table may be. */
const SPAN_PER_KEY = 8;
/** A window that is no wider pays however few keys there are. */
const SPAN_MIN = 1 << 12;
/** Of a window, how much is added on a side where keys came beyond it: more will come there. */
const SPAN_AHEAD = 0.25;
const NO_WINDOW = new Int32Array(0);

/** Look-ups whose places are read ahead together: these stay in the processor's nearest cache. */
const READ_AHEAD = 256;

export class Int32Table {
  /** Slot + 1 (0: none) of each number from `#windowStart` on. */
  #window = NO_WINDOW;
  #windowStart = 0;
  /** Of keys outside of the window: key and slot + 1 (0: free) of each place. */
  #places = new Int32Array(2 << BITS_MIN);
  #shift = 32 - BITS_MIN;
  #hashedCount = 0;
  /** Of all keys that were hashed when they came. */
  #least = 0x7fffffff;
  #greatest = -0x80000000;
  #keys = new Int32Array(1 << BITS_MIN);
  #size = 0;
  /** Nobody asks for it: without it V8 would leave out the reads ahead. */
  // biome-ignore lint/correctness/noUnusedPrivateClassMembers: it is there to be written to
  #read = 0;

  get size(): number {
    return this.#size;
  }

  /** The slot of a key that is an int32; a new key gets the next one. */
  slotOf(key: number): number {
    const slot = this.find(key);
    return slot >= 0 ? slot : this.#insert(key);
  }

  /** The slots of many keys, into `slots`; new ones get the next ones, or -1 without `insert`. */
  slotsOf(keys: Int32Array, slots: Int32Array, insert: boolean): void {
    for (let from = 0; from < keys.length; from += READ_AHEAD) {
      const until = Math.min(keys.length, from + READ_AHEAD);
      if (this.#places.length + this.#window.length > SMALL_PLACES) this.#read = this.#readAhead(keys, from, until);
      for (let i = from; i < until; i++) {
        const slot = this.find(keys[i] as number);
        slots[i] = slot < 0 && insert ? this.#insert(keys[i] as number) : slot;
      }
    }
  }

  /** Nothing here waits for what is read, so many places come from memory at once. */
  #readAhead(keys: Int32Array, from: number, until: number): number {
    const window = this.#window;
    const places = this.#places;
    let read = 0;
    for (let i = from; i < until; i++) {
      const key = keys[i] as number;
      const at = (key - this.#windowStart) | 0;
      read |= (at >= 0 && at < window.length ? window[at] : places[placeOf(key, this.#shift) << 1]) as number;
    }
    return read;
  }

  /** The slot of a key that is an int32, or -1. */
  find(key: number): number {
    const window = this.#window;
    const at = (key - this.#windowStart) | 0;
    return ((at >= 0 && at < window.length ? window[at] : this.#places[this.#hashedPlace(key) + 1]) as number) - 1;
  }

  keyAt(slot: number): number {
    return this.#keys[slot] as number;
  }

  /** The keys in the order of their slots; a view that later insertions do not change. */
  keys(): Int32Array {
    return this.#keys.subarray(0, this.#size);
  }

  /** Where a key is, or the free place where it would be. */
  #hashedPlace(key: number): number {
    const places = this.#places;
    let at = placeOf(key, this.#shift) << 1;
    while (places[at] !== key && places[at + 1] !== 0) at = (at + 2) & (places.length - 1);
    return at;
  }

  #insert(key: number): number {
    const slot = this.#size++;
    if (slot === this.#keys.length) this.#keys = grown(this.#keys);
    this.#keys[slot] = key;
    this.#put(key, slot + 1);
    if (this.#hashedCount * 2 > this.#places.length * LOAD_MAX) this.#grow();
    return slot;
  }

  #put(key: number, entry: number): void {
    const at = (key - this.#windowStart) | 0;
    if (at >= 0 && at < this.#window.length) this.#window[at] = entry;
    else {
      const place = this.#hashedPlace(key);
      this.#places[place] = key;
      this.#places[place + 1] = entry;
      this.#hashedCount++;
      this.#least = Math.min(this.#least, key);
      this.#greatest = Math.max(this.#greatest, key);
    }
  }

  #grow(): void {
    const old = this.#places;
    if (this.#widenWindow()) this.#shift = 32 - BITS_MIN;
    // A small table grows faster: what it costs to fill it again and again is more than what its free places take.
    else this.#shift -= old.length < SMALL_PLACES ? 2 : 1;
    this.#places = freshPlaces(2 << (32 - this.#shift));
    this.#hashedCount = 0;
    // Place by place and not slot by slot: the high bits of a hash are the place, so both tables are walked from one end to the other.
    for (let from = 0; from < old.length; from += 2)
      if (old[from + 1] !== 0) this.#put(old[from] as number, old[from + 1] as number);
  }

  /** So that it has room for all keys; false where they are too far apart. */
  #widenWindow(): boolean {
    const span = this.#greatest - this.#least + 1;
    if (span > Math.max(SPAN_MIN, this.#size * SPAN_PER_KEY)) return false;
    const old = this.#window;
    const oldStart = old.length === 0 ? this.#least : this.#windowStart;
    const oldEnd = old.length === 0 ? this.#greatest + 1 : oldStart + old.length;
    const ahead = Math.floor(span * SPAN_AHEAD);
    const start = this.#least < oldStart ? Math.max(-(2 ** 31), this.#least - ahead) : oldStart;
    const end = this.#greatest >= oldEnd ? Math.min(2 ** 31, this.#greatest + 1 + ahead) : oldEnd;
    this.#window = freshPlaces(end - start);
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
 * A hash's place in a table of 2^(32 - shift) places. Keys that meet here agree in `hash % numPartitions` and, after a spill, in other bits:
 * the bits are mixed once more, and the high ones taken.
 */
export function placeOf(hash: number, shift: number): number {
  return Math.imul(hash ^ (hash >>> 16), 0x85ebca6b) >>> shift;
}
