/**
 * A complete snapshot of data, which later tells which of its objects have been modified. Captured variables, broadcasts
 * and the results of `vc.setup` all use it. It takes one word for each value, and calls no getter and no proxy trap.
 */

// biome-ignore lint/correctness/noNodejsModules: these are pure tests, which unlike `instanceof` ignore the prototype
import { types } from "node:util";
import { hashDouble } from "../lib/keys/hash.js";
import { nanosecondsOf } from "../lib/values/exact-dates.js";
import { isReference } from "../lib/values/plain-object.js";
import { RecordTest } from "../lib/values/record-test.js";
import { isSparseArray } from "../lib/values/sparse-arrays.js";
import { privateValuesOf } from "./deserialize-classes.js";
import { targetOfProxy } from "./value-origins.js";

export interface DataRules {
  /** Whether an object or a function belongs to the data. */
  includes(object: object): boolean;
  /** The same question for an included object that turns out to have functions among its members. */
  includesWithFunctions(object: object, members: readonly unknown[]): boolean;
}

/** `grown` means that members were added, or that null or undefined ones got a value, and that nothing else happened. */
export type DataChange = readonly [
  object: object,
  kind: "grown" | "modified",
  membersBefore: number,
  firstChanged: number,
];

/** One array for a large table would be copied again and again while it grows. */
const PAGE_VALUES = 8_192;
/** Beyond this many objects, a flat one with at most FLAT_MEMBERS_MAX members is cheaper to read twice than to remember. */
const REMEMBERED_FLAT_MAX = 1_000;
const FLAT_MEMBERS_MAX = 32;

export class DataSnapshot {
  /** About how many values a comparison reads. */
  valueCount = 0;
  /** Each object is followed by the number of its members, and by those. */
  readonly #pages: unknown[][] = [];
  readonly #rules: DataRules;
  readonly #records = new RecordTest();

  constructor(rules: DataRules) {
    this.#rules = rules;
  }

  /** Adds all data that a value leads to, except for the objects in `seen`, to which it adds. */
  add(root: unknown, seen: Set<object>): void {
    const pending = isReference(root) ? [root] : [];
    let page = this.#newPage();
    for (let object = pending.pop(); object !== undefined; object = pending.pop()) {
      if (types.isProxy(object)) {
        const target = targetOfProxy(object);
        if (target !== undefined) pending.push(target);
        continue;
      }
      if (seen.has(object) || !this.#rules.includes(object)) continue;
      const members = membersOf(object, this.#records);
      if (members.some(isFunction) && !this.#rules.includesWithFunctions(object, members)) continue;
      if (page.length >= PAGE_VALUES) page = this.#newPage();
      page.push(object, members.length);
      this.valueCount += Math.max(members.length, lengthOf(object));
      const pendingBefore = pending.length;
      for (const member of members) {
        page.push(compact(member));
        if (isReference(member)) pending.push(member);
      }
      const isSmallAndFlat =
        pending.length === pendingBefore && members.length <= FLAT_MEMBERS_MAX && this.#records.has(object);
      if (!isSmallAndFlat || seen.size < REMEMBERED_FLAT_MAX) seen.add(object);
    }
  }

  /** Whether an object has changed in a way that counts. `added` has the members that were missing, null or undefined. */
  hasChange(counts: (change: DataChange, added: readonly unknown[]) => boolean): boolean {
    for (const page of this.#pages) {
      for (let at = 0; at < page.length;) {
        const object = page[at] as object;
        const count = page[at + 1] as number;
        const members = membersOf(object, this.#records);
        const kind = compare(members, page, at + 2, count);
        if (kind !== undefined) {
          const first = firstChanged(members, page, at + 2, count);
          if (counts([object, kind, count, first], addedMembers(members, page, at + 2, count))) return true;
        }
        at += 2 + count;
      }
    }
    return false;
  }

  *objects(): Generator<object> {
    for (const page of this.#pages) {
      for (let at = 0; at < page.length; at += 2 + (page[at + 1] as number)) yield page[at] as object;
    }
  }

  #newPage(): unknown[] {
    const page: unknown[] = [];
    this.#pages.push(page);
    return page;
  }
}

function compare(
  members: readonly unknown[],
  page: unknown[],
  start: number,
  count: number,
): DataChange[1] | undefined {
  if (members.length < count) return "modified";
  let hasGrown = members.length > count;
  for (let i = 0; i < count; i++) {
    const before = page[start + i];
    if (before === compact(members[i])) continue;
    if (!isUnset(before)) return "modified";
    hasGrown = true;
  }
  return hasGrown ? "grown" : undefined;
}

/** Returns the index of the first member that is different or new, or -1 if members have been removed. */
function firstChanged(members: readonly unknown[], page: unknown[], start: number, count: number): number {
  return members.length < count
    ? -1
    : members.findIndex((member, i) => i >= count || page[start + i] !== compact(member));
}

function addedMembers(members: readonly unknown[], page: unknown[], start: number, count: number): unknown[] {
  return members.filter((member, i) => !isUnset(member) && (i >= count || isUnset(page[start + i])));
}

const isUnset = (value: unknown) => value === undefined || value === null;
const isFunction = (value: unknown) => typeof value === "function";

/** A fraction would be allocated on the heap, whereas its hash is a small integer. */
function compact(value: unknown): unknown {
  return typeof value === "number" && (value | 0) !== value ? hashDouble(value) >> 1 : value;
}

/** A vector of numbers has its checksum as its only member, so that a matrix does not take its memory twice. */
function membersOf(object: object, records: RecordTest): readonly unknown[] {
  if (Array.isArray(object)) {
    if (isSparseArray(object)) return [object.length, ...Object.entries(object).flat()];
    const isVector = object.length > 1 && Array.prototype.every.call(object, (item) => typeof item === "number");
    if (isVector) return [checksumOf(object)];
    // An array may have another prototype, or none.
    return Object.getPrototypeOf(object) === Array.prototype ? object : Object.values(object);
  }
  if (records.has(object)) return Object.values(object);
  if (ArrayBuffer.isView(object)) return object.byteLength === 0 ? [] : [checksumOf(wordsOf(object))];
  if (types.isDate(object)) return [Date.prototype.getTime.call(object), nanosecondsOf(object)];
  if (types.isSet(object)) return [...Set.prototype.values.call(object)];
  const members = privateValuesOf(object);
  if (types.isMap(object)) Map.prototype.forEach.call(object, (value, key) => members.push(key, value));
  else for (const key of Object.keys(object)) members.push(Object.getOwnPropertyDescriptor(object, key)?.value);
  return members;
}

/** The numbers of a vector are all read, although it has only one member. */
function lengthOf(object: object): number {
  if (ArrayBuffer.isView(object)) return object.byteLength >> 2;
  return Array.isArray(object) ? object.length : 0;
}

function wordsOf({ buffer, byteOffset, byteLength }: ArrayBufferView): ArrayLike<number> {
  const isAligned = byteOffset % 4 === 0 && byteLength % 4 === 0;
  return isAligned
    ? new Int32Array(buffer, byteOffset, byteLength / 4)
    : new Uint8Array(buffer, byteOffset, byteLength);
}

function checksumOf(numbers: ArrayLike<number>): number {
  let sum = numbers.length;
  for (let i = 0; i < numbers.length; i++) sum = (Math.imul(sum, 0x01000193) + hashDouble(numbers[i] as number)) | 0;
  return sum;
}
