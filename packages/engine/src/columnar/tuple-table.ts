/**
 * From tuples, or objects with fields of the same names, to dense slot numbers, as Int32Table. No key is kept: each place of them has codes, which are equal where the items are. An int32 is its own
 * code; once a place has seen anything else, the code of an item is its slot in an index of that place.
 *
 * The codes of the first three places are found together. Those of further ones, two at a time, with the slot of what stands before them.
 */
import { hashInt32, hashRecords, hashTuples } from "../lib/hash.js";
import { hasHiddenProperties, isBareArray } from "../lib/own-properties.js";
import { isPlainObject } from "../lib/plain-object.js";
import type { KeyIndex } from "./key-index.js";
import { RecordFields } from "./record-fields.js";
import { TripleTable } from "./triple-table.js";
import type { CodedTexts, TextColumn } from "./types.js";

/** In place of a slot: the table cannot hold the key. */
export const NOT_HELD = -2;
/** In place of the third item of a pair. */
export const NO_ITEM = Symbol("no item");
/** Longer ones are no tuples to blocks either. */
export const WIDTH_MAX = 8;
/** Places whose codes are found with the slot of those before. */
const PLACES_MORE = 2;

/** The items of one place of many tuples. */
export type Items = ArrayLike<unknown> | TextColumn | CodedTexts;

/** Whether a key is an array of a few items, without a class or properties of its own. Whether the items are primitives shows when they are looked up. */
export function isTuple(key: unknown): key is readonly unknown[] {
  return Array.isArray(key) && key.length > 0 && key.length <= WIDTH_MAX && isBareArray(key);
}

/** The names of an object's fields, where it is a plain one with a few of them. Objects with hidden properties do not count. */
export function namesOfRecord(key: unknown): readonly string[] | undefined {
  if (typeof key !== "object" || key === null || Object.getPrototypeOf(key) !== Object.prototype) return undefined;
  const names = Object.keys(key);
  if (names.length === 0 || names.length > WIDTH_MAX) return undefined;
  return hasHiddenProperties(key) ? undefined : names;
}

export class TupleTable {
  readonly width: number;
  /** Of objects: the names of their fields, in the order of the places. */
  readonly names: readonly string[] | undefined;
  readonly #fields: RecordFields | undefined;
  readonly #makeIndex: () => KeyIndex;
  readonly #first = new TripleTable();
  /** For places behind the third. */
  readonly #further: readonly TripleTable[];
  /** The last of them: its slots are those of the keys. */
  readonly #last: TripleTable;
  readonly #indices: (KeyIndex | undefined)[];

  constructor(width: number, names: readonly string[] | undefined, makeIndex: () => KeyIndex) {
    [this.width, this.names] = [width, names];
    this.#fields = names && new RecordFields(names);
    this.#makeIndex = makeIndex;
    this.#indices = new Array<KeyIndex | undefined>(width).fill(undefined);
    const further = Math.max(0, Math.ceil((width - 3) / PLACES_MORE));
    this.#further = Array.from({ length: further }, () => new TripleTable());
    this.#last = this.#further.at(-1) ?? this.#first;
  }

  get size(): number {
    return this.#last.size;
  }

  /** By place, the index that knows its items; undefined where all of them are int32. */
  get indices(): readonly (KeyIndex | undefined)[] {
    return this.#indices;
  }

  /** The slot of a key; a new key gets the next one, or -1 without `insert`. `isRecord`: it is known to have no hidden properties. Throws UNSUPPORTED_KEY. */
  slotOf(key: unknown, insert: boolean, isRecord = false): number {
    const fields = this.#fields;
    if (fields === undefined) return isTuple(key) ? this.#slotOfParts(key, insert) : NOT_HELD;
    if (!fields.take(key) || (!isRecord && hasHiddenProperties(key))) return NOT_HELD;
    return this.#slotOfParts(fields.parts, insert);
  }

  /**
   * The slot of what `slotOf` does not take, though it may equal a key that is held: an object whose fields have another order, an array with properties of its own (what `match` gives).
   * It is known to be a key. -1: it equals none.
   */
  findOther(key: unknown): number {
    const { names, width } = this;
    if (names === undefined) {
      return Array.isArray(key) ? Math.max(-1, this.#slotOfParts(key, false)) : -1;
    }
    if (typeof key !== "object" || key === null || !isPlainObject(key) || Object.keys(key).length !== width) return -1;
    if (!names.every((name) => Object.hasOwn(key, name))) return -1;
    return this.#slotOfParts(
      names.map((name) => (key as Readonly<Record<string, unknown>>)[name]),
      false,
    );
  }

  #slotOfParts(key: readonly unknown[], insert: boolean): number {
    const { width } = this;
    if (key.length !== width) return NOT_HELD;
    for (let place = 0; place < width; place++) {
      if (key[place] === undefined && !(place in key)) return NOT_HELD;
    }
    let slot = this.#first.slotOf(
      this.#codeOf(0, key[0], insert),
      width > 1 ? this.#codeOf(1, key[1], insert) : 0,
      width > 2 ? this.#codeOf(2, key[2], insert) : 0,
      insert,
    );
    for (let place = 3, at = 0; place < width; place += PLACES_MORE, at++) {
      const next = place + 1 < width ? this.#codeOf(place + 1, key[place + 1], insert) : 0;
      slot = (this.#further[at] as TripleTable).slotOf(slot, this.#codeOf(place, key[place], insert), next, insert);
    }
    return slot;
  }

  /** The slot of a key that is not made, in a table of pairs, or with a third item in one of triples. */
  slotOfItems(first: unknown, second: unknown, third: unknown): number {
    const last = third === NO_ITEM ? 0 : this.#codeOf(2, third, true);
    return this.#first.slotOf(this.#codeOf(0, first, true), this.#codeOf(1, second, true), last, true);
  }

  /** The slots of many keys, whose items are given place by place, into `slots`, as `slotOf`. False where the table cannot hold them. Throws UNSUPPORTED_KEY. */
  slotsOf(places: readonly Items[], slots: Int32Array, insert: boolean): boolean {
    const codes: Int32Array[] = [];
    for (const [place, items] of places.entries()) {
      const own = this.#codesOf(place, items, insert);
      if (own === undefined) return false;
      codes.push(own);
    }
    this.#first.slotsOf(codes[0] as Int32Array, codes[1], codes[2], slots, insert);
    for (const [at, table] of this.#further.entries()) {
      const place = 3 + at * PLACES_MORE;
      table.slotsOf(slots, codes[place], codes[place + 1], slots, insert);
    }
    return true;
  }

  keyAt(slot: number): unknown {
    const key: unknown[] = [];
    for (let place = 0; place < this.width; place++) {
      const code = this.codeAt(slot, place);
      const index = this.#indices[place];
      key.push(index === undefined ? code : index.keyAt(code));
    }
    return this.#fields === undefined ? key : this.#fields.make(key);
  }

  /** An item of a key: itself where its place has no index, otherwise its slot there. */
  codeAt(slot: number, place: number): number {
    const { at, table, part } = this.#holderOf(place);
    let before = slot;
    for (let later = this.#further.length - 1; later > at; later--)
      before = (this.#further[later] as TripleTable).partAt(before, 0);
    return table.partAt(before, part);
  }

  /** The `hashKey` of each key, in the order of their slots. */
  hashes(): Uint32Array {
    const { size } = this;
    const places = this.#indices.map((index, place) => {
      const known = index?.hashes();
      const hashes = new Uint32Array(size);
      for (let slot = 0; slot < size; slot++) {
        const code = this.codeAt(slot, place);
        hashes[slot] = known === undefined ? hashInt32(code) : (known[code] as number);
      }
      return hashes;
    });
    return this.names === undefined ? hashTuples(places, size) : hashRecords(this.names, places, size);
  }

  /** About how many bytes of memory a key takes. */
  sizeAt(slot: number): number {
    let bytes = 0;
    for (const table of [this.#first, ...this.#further]) bytes += (TripleTable.KEY_BYTES * table.size) / this.size;
    for (const [place, index] of this.#indices.entries())
      if (index !== undefined) bytes += (index.sizeAt(this.codeAt(slot, place)) * index.size) / this.size;
    return bytes;
  }

  /** Which table has the codes of a place, and as which part; `at`: its number among the further ones. */
  #holderOf(place: number): { readonly at: number; readonly table: TripleTable; readonly part: number } {
    if (place < 3) return { at: -1, table: this.#first, part: place };
    const at = Math.floor((place - 3) / PLACES_MORE);
    return { at, table: this.#further[at] as TripleTable, part: 1 + ((place - 3) % PLACES_MORE) };
  }

  /** Of an item that is not there -1, which no key has in a place with an index. */
  #codeOf(place: number, item: unknown, insert: boolean): number {
    const index = this.#indices[place];
    if (index === undefined && typeof item === "number" && (item | 0) === item) return item;
    const known = index ?? this.#index(place);
    return insert ? known.slotOf(item) : known.find(item);
  }

  #codesOf(place: number, items: Items, insert: boolean): Int32Array | undefined {
    const present = this.#indices[place];
    if (present === undefined && items instanceof Int32Array) return items;
    const index = present ?? this.#index(place);
    if ("count" in items) return insert ? index.slotsOfTexts(items) : index.findTexts(items);
    return insert ? index.slotsOf(items) : index.findAll(items);
  }

  /** From now on the codes of a place are the slots of an index. */
  #index(place: number): KeyIndex {
    const index = this.#makeIndex();
    const { table, part } = this.#holderOf(place);
    table.recode(part, index.slotsOf(table.parts(part)));
    this.#indices[place] = index;
    return index;
  }
}
