/**
 * Slots for keys by value, in the order in which keys are first seen: what aggregation, distinct and joins stand on.
 *
 * While all keys are int32, numbers, strings, or composites of one form, a table over raw values serves; all others have a slower one. When a key
 * comes that the present table cannot take, its keys move to one that can. Slots never change.
 */
import { hashDouble, hashKey, hashTime } from "../lib/hash.js";
import { isDate } from "../lib/plain-object.js";
import { estimateSize } from "../lib/size-estimate.js";
import { smallBigint } from "../lib/small-bigint.js";
import { Float64Table } from "./float64-table.js";
import { Int32Table } from "./int32-table.js";
import type { KeyBytes } from "./key-bytes.js";
import { StringTable } from "./string-table.js";
import type { TextRows } from "./text-rows.js";
import type { TextViews } from "./text-views.js";
import { type Items, isTuple, NO_ITEM, NOT_HELD, namesOfRecord, TupleTable } from "./tuple-table.js";
import type { CodedTexts, TextColumn } from "./types.js";
import { ValueTable } from "./value-table.js";

const EMPTY = 0;
const INTS = 1;
const DOUBLES = 2;
const STRINGS = 3;
const TUPLES = 4;
const DATES = 5;
/** All of them small ones: they lie there as numbers. */
const BIGINTS = 6;
const MIXED = 7;

/** A typed array ends at 4 GiB, and tables are looked at again only after they have grown by a share. */
const TEXT_BYTES_MAX = 1.5 * 2 ** 30;
/** Bytes that lie there for each byte of a text: their buffer is doubled when it is full, and the one it was copied from waits to be collected. */
const TEXT_ROOM = 2;

/** Tuples in tuples that have tables of their own. What lies deeper is rare, or a cycle, and is refused where it is hashed. */
const TUPLE_DEPTH_MAX = 3;

export class KeyIndex {
  #mode: number = EMPTY;
  #ints = new Int32Table();
  #doubles = new Float64Table();
  #strings = new StringTable();
  #tuples: TupleTable | undefined;
  #mixed: ValueTable | undefined;
  #slots = new Int32Array(0);
  /** How deep the keys lie in others. */
  readonly #depth: number;

  constructor(depth = 0) {
    this.#depth = depth;
  }

  /** How many keys there are. */
  get size(): number {
    switch (this.#mode) {
      case INTS:
        return this.#ints.size;
      case DOUBLES:
      case DATES:
      case BIGINTS:
        return this.#doubles.size;
      case STRINGS:
        return this.#strings.size;
      case TUPLES:
        return (this.#tuples as TupleTable).size;
      default:
        return this.#mixed === undefined ? 0 : this.#mixed.size;
    }
  }

  /** The slot of a key; a new key gets the next one, `size`. Throws UNSUPPORTED_KEY. */
  slotOf(key: unknown): number {
    if (typeof key === "string") {
      if (this.#mode === STRINGS) return this.#strings.slotOf(key);
    } else if (typeof key === "number") {
      if (this.#mode === INTS && (key | 0) === key) return this.#ints.slotOf(key | 0);
      if (this.#mode === DOUBLES) return this.#doubles.slotOf(key);
    } else if (this.#mode === TUPLES) {
      const slot = (this.#tuples as TupleTable).slotOf(key, true);
      if (slot !== NOT_HELD) return slot;
    } else if (this.#mode === DATES && isOwnDate(key)) return this.#doubles.slotOf(key.getTime());
    else if (this.#mode === BIGINTS && typeof key === "bigint") {
      const number = smallBigint(key);
      if (number === number) return this.#doubles.slotOf(number);
    }
    if (this.#mode !== MIXED) this.#turn(key);
    return this.#mode === MIXED ? (this.#mixed as ValueTable).slotOf(key) : this.slotOf(key);
  }

  /** The slot of the key [first, second] or [first, second, third], which is not made where the table can do without. */
  slotOfItems(first: unknown, second: unknown, third: unknown = NO_ITEM): number {
    const tuples = this.#tuples;
    if (tuples !== undefined && tuples.names === undefined && tuples.width === (third === NO_ITEM ? 2 : 3)) {
      const slot = tuples.slotOfItems(first, second, third);
      if (slot !== NOT_HELD) return slot;
    }
    return this.slotOf(third === NO_ITEM ? [first, second] : [first, second, third]);
  }

  /** The slot of a plain object that is known to have no symbols: to look for them takes longer than all the rest. */
  slotOfRecord(key: unknown): number {
    const tuples = this.#tuples;
    if (tuples?.names !== undefined) {
      const slot = tuples.slotOf(key, true, true);
      if (slot !== NOT_HELD) return slot;
    }
    return this.slotOf(key);
  }

  /** The slots of many keys; the array is good until the next call. Throws UNSUPPORTED_KEY. */
  slotsOf(keys: ArrayLike<unknown>): Int32Array {
    const slots = this.#slotsFor(keys.length);
    if (this.#mode === EMPTY && keys.length > 0) this.#turn(keys[0]);
    if (this.#mode === INTS && keys instanceof Int32Array) this.#ints.slotsOf(keys, slots, true);
    else for (let i = 0; i < keys.length; i++) slots[i] = this.slotOf(keys[i]);
    return slots;
  }

  /** The same for a column of strings, of which none is made; undefined, with nothing done, when some key is no string. */
  slotsOfTexts(texts: TextColumn | CodedTexts): Int32Array | undefined {
    if (this.#mode === EMPTY && texts.count > 0) this.#mode = STRINGS;
    if (this.#mode !== STRINGS) return undefined;
    const slots = this.#slotsFor(texts.count);
    this.#strings.slotsOfColumn(texts, slots, true);
    return slots;
  }

  /** The slots of many keys, -1 for those that are not there; the array is good until the next call. Throws UNSUPPORTED_KEY. */
  findAll(keys: ArrayLike<unknown>): Int32Array {
    const slots = this.#slotsFor(keys.length);
    if (this.#mode === INTS && keys instanceof Int32Array) this.#ints.slotsOf(keys, slots, false);
    else for (let i = 0; i < keys.length; i++) slots[i] = this.find(keys[i]);
    return slots;
  }

  /** The same for a column of strings, of which none is made; undefined, with nothing done, when some key is no string. */
  findTexts(texts: TextColumn | CodedTexts): Int32Array | undefined {
    if (this.#mode === MIXED) return undefined;
    const slots = this.#slotsFor(texts.count);
    if (this.#mode === STRINGS) this.#strings.slotsOfColumn(texts, slots, false);
    else slots.fill(-1, 0, texts.count);
    return slots;
  }

  /** The slots of tuples, or objects with fields of these names, whose parts are given place by place, as `slotsOf` or `findAll`; undefined when the table does not hold them in such places. */
  slotsOfTuples(
    places: readonly Items[],
    names: readonly string[] | undefined,
    count: number,
    insert: boolean,
  ): Int32Array | undefined {
    if (!this.holdsTuples(places.length, names)) return undefined;
    if (this.#mode === EMPTY) this.#turnToTuples(places.length, names);
    const slots = this.#slotsFor(count).subarray(0, count);
    return (this.#tuples as TupleTable).slotsOf(places, slots, insert) ? slots : undefined;
  }

  /** Whether the keys are tuples of so many items, or objects with fields of these names, or there are none. */
  holdsTuples(width: number, names: readonly string[] | undefined): boolean {
    const tuples = this.#tuples;
    if (tuples === undefined) return this.#mode === EMPTY;
    return (
      tuples.width === width &&
      (tuples.names === undefined) === (names === undefined) &&
      (names ?? []).every((name, place) => name === tuples.names?.[place])
    );
  }

  #slotsFor(count: number): Int32Array {
    if (this.#slots.length < count) this.#slots = new Int32Array(count);
    return this.#slots;
  }

  /** To be called before `slotOfView` is asked for any of the texts. */
  locate(texts: TextViews): void {
    this.#strings.locate(texts);
  }

  /** The slot of a text that is no string yet, as `slotOf`. */
  slotOfView(texts: TextViews, index: number): number {
    return this.#mode === STRINGS ? this.#strings.slotOfView(texts, index) : this.slotOf(texts.at(index));
  }

  /** The same of a row of a column. */
  slotOfText(texts: TextRows, row: number): number {
    return this.#mode === STRINGS ? this.#strings.slotOfText(texts, row) : this.slotOf(texts.at(row));
  }

  /** Strings that take so much are to be spilled, whatever memory there is: soon no array could hold them. */
  get isFull(): boolean {
    if (this.#mode === TUPLES) return (this.#tuples as TupleTable).indices.some((index) => index?.isFull === true);
    return this.#mode === STRINGS && this.#strings.bytes.byteLength > TEXT_BYTES_MAX;
  }

  /** The keys as bytes, where all of them are strings. */
  get texts(): KeyBytes | undefined {
    return this.#mode === STRINGS ? this.#strings.bytes : undefined;
  }

  /** The keys in the order of their slots, where all of them are numbers. */
  get numbers(): Int32Array | Float64Array | undefined {
    if (this.#mode === INTS) return this.#ints.keys();
    return this.#mode === DOUBLES ? this.#doubles.keys() : undefined;
  }

  /** The keys as what their places hold, where all of them are tuples of one length, or objects with the same fields, of primitives. */
  get tuples(): TupleTable | undefined {
    return this.#tuples;
  }

  /** About how many bytes of memory a key takes. */
  sizeAt(slot: number): number {
    if (this.#mode === TUPLES) return (this.#tuples as TupleTable).sizeAt(slot);
    return this.#mode === STRINGS ? this.#strings.bytes.lengthOf(slot) * TEXT_ROOM : estimateSize(this.keyAt(slot));
  }

  /** The slot of a key, or -1. Throws UNSUPPORTED_KEY. */
  find(key: unknown): number {
    if (this.#mode === MIXED) return (this.#mixed as ValueTable).find(key);
    if (typeof key === "string") return this.#mode === STRINGS ? this.#strings.find(key) : -1;
    if (typeof key === "number") {
      if (this.#mode === INTS) return (key | 0) === key ? this.#ints.find(key | 0) : -1;
      return this.#mode === DOUBLES ? this.#doubles.find(key) : -1;
    }
    if (this.#mode === TUPLES) {
      const slot = (this.#tuples as TupleTable).slotOf(key, false);
      if (slot !== NOT_HELD) return slot;
    }
    if (this.#mode === DATES && isDate(key as object)) return this.#doubles.find((key as Date).getTime());
    if (this.#mode === BIGINTS && typeof key === "bigint") {
      const number = smallBigint(key);
      return number === number ? this.#doubles.find(number) : -1;
    }
    // Refuses what is no key.
    hashKey(key);
    return this.#mode === TUPLES ? (this.#tuples as TupleTable).findOther(key) : -1;
  }

  /** The key that a slot was given for, as it was first seen (-0 as 0). */
  keyAt(slot: number): unknown {
    switch (this.#mode) {
      case INTS:
        return this.#ints.keyAt(slot);
      case DOUBLES:
        return this.#doubles.keyAt(slot);
      case DATES:
        return new Date(this.#doubles.keyAt(slot));
      case BIGINTS:
        return BigInt(this.#doubles.keyAt(slot));
      case STRINGS:
        return this.#strings.keyAt(slot);
      case TUPLES:
        return (this.#tuples as TupleTable).keyAt(slot);
      default:
        return (this.#mixed as ValueTable).keyAt(slot);
    }
  }

  /** The `hashKey` of each key, in the order of their slots. */
  hashes(): Uint32Array {
    if (this.#mode === TUPLES) return (this.#tuples as TupleTable).hashes();
    if (this.#mode === MIXED) return (this.#mixed as ValueTable).hashes();
    if (this.#mode === DATES) return Uint32Array.from(this.#doubles.keys(), hashTime);
    if (this.#mode === BIGINTS) return Uint32Array.from(this.#doubles.keys(), (key) => hashKey(BigInt(key)));
    const { texts, numbers } = this;
    const hashes = new Uint32Array(this.size);
    for (let slot = 0; slot < hashes.length; slot++)
      hashes[slot] = texts === undefined ? hashDouble((numbers as Int32Array)[slot] as number) : texts.hashAt(slot);
    return hashes;
  }

  /** Chooses the mode that can also take `key`; `slotOf` then finds its place. */
  #turn(key: unknown): void {
    const isNumber = typeof key === "number";
    if (this.#mode === EMPTY && typeof key === "string") this.#mode = STRINGS;
    else if (this.#mode === EMPTY && isNumber) this.#mode = (key | 0) === key ? INTS : DOUBLES;
    else if (this.#mode === EMPTY && isOwnDate(key)) this.#mode = DATES;
    else if (this.#mode === EMPTY && typeof key === "bigint" && !Number.isNaN(smallBigint(key))) this.#mode = BIGINTS;
    else if (this.#depth > TUPLE_DEPTH_MAX) this.#turnToMixed();
    else if (this.#mode === EMPTY && isTuple(key)) this.#turnToTuples(key.length, undefined);
    else if (this.#mode === INTS && isNumber) this.#turnToDoubles();
    else {
      const names = this.#mode === EMPTY ? namesOfRecord(key) : undefined;
      if (names === undefined) this.#turnToMixed();
      else this.#turnToTuples(names.length, names);
    }
  }

  #turnToDoubles(): void {
    for (const key of this.#ints.keys()) this.#doubles.slotOf(key);
    this.#ints = new Int32Table();
    this.#mode = DOUBLES;
  }

  #turnToTuples(width: number, names: readonly string[] | undefined): void {
    this.#tuples = new TupleTable(width, names, () => new KeyIndex(this.#depth + 1));
    this.#mode = TUPLES;
  }

  #turnToMixed(): void {
    const mixed = new ValueTable();
    const size = this.size;
    for (let slot = 0; slot < size; slot++) mixed.slotOf(this.keyAt(slot));
    this.#ints = new Int32Table();
    this.#doubles = new Float64Table();
    this.#strings = new StringTable();
    this.#tuples = undefined;
    this.#mixed = mixed;
    this.#mode = MIXED;
  }
}

/** A Date that another one of its time can stand for. */
function isOwnDate(key: unknown): key is Date {
  return key instanceof Date && key.constructor === Date && Reflect.ownKeys(key).length === 0;
}
