/**
 * Assigns group ids ("slots") to keys by value, in first-seen order. Aggregations, distinct and joins are built on it.
 *
 * A specialized table is used while all keys are int32s, numbers, strings or composites of one shape; other keys use a
 * slower generic table. When a key arrives that the current table cannot hold, all keys migrate to one that can. Group
 * ids never change.
 */

import type { StringViews } from "../../columnar/strings/string-views.js";
import type { DictionaryColumn, StringColumn } from "../../columnar/types.js";
import { hashDouble, hashKey, hashTime } from "../../lib/keys/hash.js";
import { smallBigint } from "../../lib/math/small-bigint.js";
import { estimateSize } from "../../lib/memory/size-estimate.js";
import { nanosecondsOf } from "../../lib/values/exact-dates.js";
import { isDate, isObject } from "../../lib/values/plain-object.js";
import {
  dateOfNanoseconds,
  dateOfTime,
  isBareTime,
  type TimeClass,
  timeClassOf,
  timeOfDate,
} from "../../lib/values/time-classes.js";
import { Float64Table } from "./float64-table.js";
import { Int32Table } from "./int32-table.js";
import type { KeyBytes } from "./key-bytes.js";
import { StringTable } from "./string-table.js";
import { type Items, isTuple, NOT_HELD, namesOfRecord, TupleTable } from "./tuple-table.js";
import { ValueTable } from "./value-table.js";

const EMPTY = 0;
const INTS = 1;
const DOUBLES = 2;
const STRINGS = 3;
const TUPLES = 4;
const DATES = 5;
/** All keys are small bigints, stored as numbers. */
const BIGINTS = 6;
const MIXED = 7;
/** All keys are times of one class, stored as the result of `numberOfTime`. */
const TIMES = 8;

/**
 * Leaves headroom below the 4 GiB typed array limit, because a table is only rechecked after growing by some fraction.
 */
const STRING_BYTES_MAX = 1.5 * 2 ** 30;
/** Memory used per byte of string data. A full buffer is doubled, and the old one remains until it is collected. */
const STRING_MEMORY_FACTOR = 2;

/**
 * Maximum nesting depth of tuples with specialized tables. Deeper keys are rare, or are cycles that hashing rejects.
 */
const TUPLE_DEPTH_MAX = 3;

export class KeyIndex {
  #mode: number = EMPTY;
  #ints = new Int32Table();
  #doubles = new Float64Table();
  #strings = new StringTable();
  #tuples: TupleTable | undefined;
  #mixed: ValueTable | undefined;
  #timeClass: TimeClass = "Date";
  #groupIds = new Int32Array(0);
  /** The nesting depth of these keys within composite keys. */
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
      case TIMES:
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

  /** Returns a key's group id. A new key gets the next id, `size`. Throws UNSUPPORTED_KEY. */
  groupIdOf(key: unknown): number {
    if (typeof key === "string") {
      if (this.#mode === STRINGS) return this.#strings.groupIdOf(key);
    } else if (typeof key === "number") {
      if (this.#mode === INTS && (key | 0) === key) return this.#ints.groupIdOf(key | 0);
      if (this.#mode === DOUBLES) return this.#doubles.groupIdOf(key);
    } else if (this.#mode === TUPLES) {
      const groupId = (this.#tuples as TupleTable).groupIdOf(key, true);
      if (groupId !== NOT_HELD) return groupId;
    } else if (this.#mode === DATES && isOwnDate(key)) return this.#doubles.groupIdOf(key.getTime());
    else if (this.#mode === BIGINTS && typeof key === "bigint") {
      const number = smallBigint(key);
      if (number === number) return this.#doubles.groupIdOf(number);
    } else if (this.#mode === TIMES && isObject(key) && isBareTime(key, this.#timeClass)) {
      const number = numberOfTime(key, this.#timeClass);
      if (number === number) return this.#doubles.groupIdOf(number);
    }
    if (this.#mode !== MIXED) this.#switchMode(key);
    return this.#mode === MIXED ? (this.#mixed as ValueTable).groupIdOf(key) : this.groupIdOf(key);
  }

  /** Returns the group ids of many keys, in an array that is valid until the next call. Throws UNSUPPORTED_KEY. */
  groupIdsOf(keys: ArrayLike<unknown>): Int32Array {
    const groupIds = this.#groupIdsFor(keys.length);
    if (this.#mode === EMPTY && keys.length > 0) this.#switchMode(keys[0]);
    if (this.#mode === INTS && keys instanceof Int32Array) {
      this.#ints.groupIdsOf(keys, groupIds, true);
    } else {
      for (let i = 0; i < keys.length; i++) groupIds[i] = this.groupIdOf(keys[i]);
    }
    return groupIds;
  }

  /**
   * Like `groupIdsOf` for a string column, without creating strings. Does nothing and returns undefined if the table has
   * non-string keys.
   */
  groupIdsOfStrings(strings: StringColumn | DictionaryColumn): Int32Array | undefined {
    if (this.#mode === EMPTY && strings.count > 0) this.#mode = STRINGS;
    if (this.#mode !== STRINGS) return undefined;
    const groupIds = this.#groupIdsFor(strings.count);
    this.#strings.groupIdsOfColumn(strings, groupIds, true);
    return groupIds;
  }

  /**
   * Returns the group ids of many keys, with -1 for absent ones. The array is valid until the next call. Throws
   * UNSUPPORTED_KEY.
   */
  findAll(keys: ArrayLike<unknown>): Int32Array {
    const groupIds = this.#groupIdsFor(keys.length);
    if (this.#mode === INTS && keys instanceof Int32Array) {
      this.#ints.groupIdsOf(keys, groupIds, false);
    } else {
      for (let i = 0; i < keys.length; i++) groupIds[i] = this.find(keys[i]);
    }
    return groupIds;
  }

  /**
   * Like `findAll` for a string column, without creating strings. Does nothing and returns undefined if the table has
   * mixed keys.
   */
  findStrings(strings: StringColumn | DictionaryColumn): Int32Array | undefined {
    if (this.#mode === MIXED) return undefined;
    const groupIds = this.#groupIdsFor(strings.count);
    if (this.#mode === STRINGS) this.#strings.groupIdsOfColumn(strings, groupIds, false);
    else groupIds.fill(-1, 0, strings.count);
    return groupIds;
  }

  /**
   * Like `groupIdsOf` or `findAll` for tuples, or objects with the given field names, passed as one column per element.
   * Returns undefined if the table does not store its keys in that shape.
   */
  groupIdsOfTuples(
    columns: readonly Items[],
    names: readonly string[] | undefined,
    count: number,
    insert: boolean,
  ): Int32Array | undefined {
    if (!this.holdsTuples(columns.length, names)) return undefined;
    if (this.#mode === EMPTY) this.#switchToTuples(columns.length, names);
    const groupIds = this.#groupIdsFor(count).subarray(0, count);
    return (this.#tuples as TupleTable).groupIdsOf(columns, groupIds, insert) ? groupIds : undefined;
  }

  /** Whether the table is empty, or its keys are tuples of this width or objects with these field names. */
  holdsTuples(width: number, names: readonly string[] | undefined): boolean {
    const tuples = this.#tuples;
    if (tuples === undefined) return this.#mode === EMPTY;
    return (
      tuples.width === width &&
      (tuples.names === undefined) === (names === undefined) &&
      (names ?? []).every((name, position) => name === tuples.names?.[position])
    );
  }

  #groupIdsFor(count: number): Int32Array {
    if (this.#groupIds.length < count) this.#groupIds = new Int32Array(count);
    return this.#groupIds;
  }

  /** Must be called before `groupIdOfView` is used on any of these strings. */
  locate(strings: StringViews): void {
    this.#strings.locate(strings);
  }

  /** Like `groupIdOf`, for a string view that has not been materialized. */
  groupIdOfView(strings: StringViews, index: number): number {
    return this.#mode === STRINGS ? this.#strings.groupIdOfView(strings, index) : this.groupIdOf(strings.at(index));
  }

  /** Whether the string keys are near the typed array size limit, so the table must spill regardless of free memory. */
  get isFull(): boolean {
    if (this.#mode === TUPLES) return (this.#tuples as TupleTable).indices.some((index) => index?.isFull === true);
    return this.#mode === STRINGS && this.#strings.bytes.byteLength > STRING_BYTES_MAX;
  }

  /** The keys as bytes, if all of them are strings. */
  get strings(): KeyBytes | undefined {
    return this.#mode === STRINGS ? this.#strings.bytes : undefined;
  }

  /** The keys in group id order, if all of them are numbers. */
  get numbers(): Int32Array | Float64Array | undefined {
    if (this.#mode === INTS) return this.#ints.keys();
    return this.#mode === DOUBLES ? this.#doubles.keys() : undefined;
  }

  /** The tuple table, if all keys are same-length tuples or same-shape objects of primitives. */
  get tuples(): TupleTable | undefined {
    return this.#tuples;
  }

  /** Estimates a key's memory use in bytes. */
  sizeAt(groupId: number): number {
    if (this.#mode === TUPLES) return (this.#tuples as TupleTable).sizeAt(groupId);
    return this.#mode === STRINGS
      ? this.#strings.bytes.lengthOf(groupId) * STRING_MEMORY_FACTOR
      : estimateSize(this.keyAt(groupId));
  }

  /** Returns a key's group id, or -1. Throws UNSUPPORTED_KEY. */
  find(key: unknown): number {
    if (this.#mode === MIXED) return (this.#mixed as ValueTable).find(key);
    if (typeof key === "string") return this.#mode === STRINGS ? this.#strings.find(key) : -1;
    if (typeof key === "number") {
      if (this.#mode === INTS) return (key | 0) === key ? this.#ints.find(key | 0) : -1;
      return this.#mode === DOUBLES ? this.#doubles.find(key) : -1;
    }
    if (this.#mode === TUPLES) {
      const groupId = (this.#tuples as TupleTable).groupIdOf(key, false);
      if (groupId !== NOT_HELD) return groupId;
    }
    if (this.#mode === DATES && isDate(key as object))
      return nanosecondsOf(key as Date) === 0 ? this.#doubles.find((key as Date).getTime()) : -1;
    if (this.#mode === TIMES && isObject(key)) {
      const isOfClass = this.#timeClass === "Date" ? isDate(key) : timeClassOf(key) === this.#timeClass;
      // The table has no NaN.
      if (isOfClass) return this.#doubles.find(numberOfTime(key, this.#timeClass));
    }
    if (this.#mode === BIGINTS && typeof key === "bigint") {
      const number = smallBigint(key);
      return number === number ? this.#doubles.find(number) : -1;
    }
    // Throws if the value is not a valid key.
    hashKey(key);
    return this.#mode === TUPLES ? (this.#tuples as TupleTable).findOther(key) : -1;
  }

  /** Returns the key of a group id as it was first seen, except that -0 becomes 0. */
  keyAt(groupId: number): unknown {
    switch (this.#mode) {
      case INTS:
        return this.#ints.keyAt(groupId);
      case DOUBLES:
        return this.#doubles.keyAt(groupId);
      case DATES:
        return new Date(this.#doubles.keyAt(groupId));
      case TIMES:
        return timeOfNumber(this.#doubles.keyAt(groupId), this.#timeClass);
      case BIGINTS:
        return BigInt(this.#doubles.keyAt(groupId));
      case STRINGS:
        return this.#strings.keyAt(groupId);
      case TUPLES:
        return (this.#tuples as TupleTable).keyAt(groupId);
      default:
        return (this.#mixed as ValueTable).keyAt(groupId);
    }
  }

  /** Returns the `hashKey` of each key, in group id order. */
  hashes(): Uint32Array {
    if (this.#mode === TUPLES) return (this.#tuples as TupleTable).hashes();
    if (this.#mode === MIXED) return (this.#mixed as ValueTable).hashes();
    if (this.#mode === DATES) return Uint32Array.from(this.#doubles.keys(), hashTime);
    if (this.#mode === TIMES) return Uint32Array.from(this.#doubles.keys(), (_, at) => hashKey(this.keyAt(at)));
    if (this.#mode === BIGINTS) return Uint32Array.from(this.#doubles.keys(), (key) => hashKey(BigInt(key)));
    const { strings, numbers } = this;
    const hashes = new Uint32Array(this.size);
    for (let groupId = 0; groupId < hashes.length; groupId++)
      hashes[groupId] = strings === undefined ? hashDouble((numbers as Int32Array)[groupId]!) : strings.hashAt(groupId);
    return hashes;
  }

  /** Switches to a mode that can also hold `key`. `groupIdOf` then inserts it. */
  #switchMode(key: unknown): void {
    const isNumber = typeof key === "number";
    const timeClass = this.#mode === EMPTY && isObject(key) ? timeClassOf(key) : undefined;
    if (this.#mode === EMPTY && typeof key === "string") this.#mode = STRINGS;
    else if (this.#mode === EMPTY && isNumber) this.#mode = (key | 0) === key ? INTS : DOUBLES;
    else if (this.#mode === EMPTY && isOwnDate(key)) this.#mode = DATES;
    else if (timeClass !== undefined) [this.#mode, this.#timeClass] = [TIMES, timeClass];
    else if (this.#mode === EMPTY && typeof key === "bigint" && !Number.isNaN(smallBigint(key))) this.#mode = BIGINTS;
    else if (this.#depth > TUPLE_DEPTH_MAX) this.#switchToMixed();
    else if (this.#mode === EMPTY && isTuple(key)) this.#switchToTuples(key.length, undefined);
    else if (this.#mode === INTS && isNumber) this.#switchToDoubles();
    else {
      const names = this.#mode === EMPTY ? namesOfRecord(key) : undefined;
      if (names === undefined) this.#switchToMixed();
      else this.#switchToTuples(names.length, names);
    }
  }

  #switchToDoubles(): void {
    for (const key of this.#ints.keys()) this.#doubles.groupIdOf(key);
    this.#ints = new Int32Table();
    this.#mode = DOUBLES;
  }

  #switchToTuples(width: number, names: readonly string[] | undefined): void {
    this.#tuples = new TupleTable(width, names, () => new KeyIndex(this.#depth + 1));
    this.#mode = TUPLES;
  }

  #switchToMixed(): void {
    const mixed = new ValueTable();
    const size = this.size;
    for (let groupId = 0; groupId < size; groupId++) mixed.groupIdOf(this.keyAt(groupId));
    this.#ints = new Int32Table();
    this.#doubles = new Float64Table();
    this.#strings = new StringTable();
    this.#tuples = undefined;
    this.#mixed = mixed;
    this.#mode = MIXED;
  }
}

/** Whether `key` is a plain Date that can be rebuilt from its timestamp. */
function isOwnDate(key: unknown): key is Date {
  return (
    key instanceof Date && key.constructor === Date && Reflect.ownKeys(key).length === 0 && nanosecondsOf(key) === 0
  );
}

/** Returns the milliseconds of a PlainDate and the microseconds of another time, or NaN if they do not identify it. */
function numberOfTime(key: object, timeClass: TimeClass): number {
  if (((key as Temporal.PlainDate).calendarId ?? "iso8601") !== "iso8601") return Number.NaN;
  const date = dateOfTime(key, timeClass);
  if (timeClass === "PlainDate") return date.getTime();
  const nanoseconds = nanosecondsOf(date);
  const microseconds = date.getTime() * 1000 + nanoseconds / 1000;
  return nanoseconds % 1000 === 0 && Math.abs(microseconds) < 9e15 ? microseconds : Number.NaN;
}

function timeOfNumber(number: number, timeClass: TimeClass): object {
  return timeOfDate(
    timeClass === "PlainDate" ? new Date(number) : dateOfNanoseconds(BigInt(number) * 1000n),
    timeClass,
  );
}
