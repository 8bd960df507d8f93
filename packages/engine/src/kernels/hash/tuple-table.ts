/**
 * Maps tuples, or objects with the same field names, to dense group ids, like Int32Table. Keys are not retained.
 * Instead, each element is mapped to an int32 code, and equal elements get equal codes. An int32 is its own code; once
 * a position has seen any other value, its codes are group ids from a KeyIndex for that position.
 *
 * The codes of the first three positions are looked up together. Further positions are looked up two at a time, along
 * with the group id of the preceding prefix.
 */

import { RecordFields } from "../../columnar/record-fields.js";
import type { DictionaryColumn, StringColumn } from "../../columnar/types.js";
import { hashInt32, hashRecords, hashTuples } from "../../lib/keys/hash.js";
import { hasHiddenProperties, isBareArray } from "../../lib/values/own-properties.js";
import { isPlainObject } from "../../lib/values/plain-object.js";
import type { KeyIndex } from "./key-index.js";
import { TripleTable } from "./triple-table.js";

/** Returned instead of a group id when the table cannot hold the key. */
export const NOT_HELD = -2;
/** Blocks do not treat longer arrays as tuples either. */
export const WIDTH_MAX = 8;
/** Number of positions looked up along with the group id of the preceding prefix. */
const POSITIONS_PER_TABLE = 2;

/** The elements at one position of many tuples. */
export type Items = ArrayLike<unknown> | StringColumn | DictionaryColumn;

/**
 * Whether a key is a short array with no subclass or extra properties. Its elements are checked when they are looked
 * up.
 */
export function isTuple(key: unknown): key is readonly unknown[] {
  return Array.isArray(key) && key.length > 0 && key.length <= WIDTH_MAX && isBareArray(key);
}

/** Returns the field names of a small plain object without hidden properties, otherwise undefined. */
export function namesOfRecord(key: unknown): readonly string[] | undefined {
  if (typeof key !== "object" || key === null || Object.getPrototypeOf(key) !== Object.prototype) return undefined;
  const names = Object.keys(key);
  if (names.length === 0 || names.length > WIDTH_MAX) return undefined;
  return hasHiddenProperties(key) ? undefined : names;
}

export class TupleTable {
  readonly width: number;
  /** For object keys, the field names in position order. */
  readonly names: readonly string[] | undefined;
  readonly #fields: RecordFields | undefined;
  readonly #createIndex: () => KeyIndex;
  readonly #first = new TripleTable();
  /** Tables for the positions after the third. */
  readonly #further: readonly TripleTable[];
  /** The last table, whose group ids are those of the complete keys. */
  readonly #last: TripleTable;
  readonly #indices: (KeyIndex | undefined)[];

  constructor(width: number, names: readonly string[] | undefined, createIndex: () => KeyIndex) {
    this.width = width;
    this.names = names;
    this.#fields = names && new RecordFields(names);
    this.#createIndex = createIndex;
    this.#indices = new Array<KeyIndex | undefined>(width).fill(undefined);
    const further = Math.max(0, Math.ceil((width - 3) / POSITIONS_PER_TABLE));
    this.#further = Array.from({ length: further }, () => new TripleTable());
    this.#last = this.#further.at(-1) ?? this.#first;
  }

  get size(): number {
    return this.#last.size;
  }

  /** The index of each position's elements, or undefined if they are all int32. */
  get indices(): readonly (KeyIndex | undefined)[] {
    return this.#indices;
  }

  /**
   * Returns a key's group id. A new key gets the next id, or -1 if `insert` is false. Throws UNSUPPORTED_KEY.
   */
  groupIdOf(key: unknown, insert: boolean): number {
    const fields = this.#fields;
    if (fields === undefined) return isTuple(key) ? this.#groupIdOfElements(key, insert) : NOT_HELD;
    if (!fields.take(key) || hasHiddenProperties(key)) return NOT_HELD;
    return this.#groupIdOfElements(fields.parts, insert);
  }

  /**
   * Looks up a valid key that `groupIdOf` rejects but that may still equal a stored key, such as an object with a
   * different field order or an array with extra properties (like the result of `match`). Returns -1 if there is no
   * equal key.
   */
  findOther(key: unknown): number {
    const { names, width } = this;
    if (names === undefined) {
      return Array.isArray(key) ? Math.max(-1, this.#groupIdOfElements(key, false)) : -1;
    }
    if (typeof key !== "object" || key === null || !isPlainObject(key) || Object.keys(key).length !== width) return -1;
    if (!names.every((name) => Object.hasOwn(key, name))) return -1;
    return this.#groupIdOfElements(
      names.map((name) => (key as Readonly<Record<string, unknown>>)[name]),
      false,
    );
  }

  #groupIdOfElements(key: readonly unknown[], insert: boolean): number {
    const { width } = this;
    if (key.length !== width) return NOT_HELD;
    for (let position = 0; position < width; position++) {
      if (key[position] === undefined && !(position in key)) return NOT_HELD;
    }
    let groupId = this.#first.groupIdOf(
      this.#codeOf(0, key[0], insert),
      width > 1 ? this.#codeOf(1, key[1], insert) : 0,
      width > 2 ? this.#codeOf(2, key[2], insert) : 0,
      insert,
    );
    for (let position = 3, at = 0; position < width; position += POSITIONS_PER_TABLE, at++) {
      const next = position + 1 < width ? this.#codeOf(position + 1, key[position + 1], insert) : 0;
      groupId = this.#further[at]!.groupIdOf(groupId, this.#codeOf(position, key[position], insert), next, insert);
    }
    return groupId;
  }

  /**
   * Like `groupIdOf` for many keys, passed as one column per position, writing the group ids to `slots`. Returns false if
   * the table cannot hold them. Throws UNSUPPORTED_KEY.
   */
  groupIdsOf(columns: readonly Items[], groupIds: Int32Array, insert: boolean): boolean {
    const codes: Int32Array[] = [];
    for (const [position, items] of columns.entries()) {
      const own = this.#codesOf(position, items, insert);
      if (own === undefined) return false;
      codes.push(own);
    }
    this.#first.groupIdsOf(codes[0]!, codes[1], codes[2], groupIds, insert);
    for (const [at, table] of this.#further.entries()) {
      const position = 3 + at * POSITIONS_PER_TABLE;
      table.groupIdsOf(groupIds, codes[position], codes[position + 1], groupIds, insert);
    }
    return true;
  }

  keyAt(groupId: number): unknown {
    const key: unknown[] = [];
    for (let position = 0; position < this.width; position++) {
      const code = this.codeAt(groupId, position);
      const index = this.#indices[position];
      key.push(index === undefined ? code : index.keyAt(code));
    }
    return this.#fields === undefined ? key : this.#fields.make(key);
  }

  /**
   * Returns the code of a key's element: the element itself if its position has no index, otherwise its group id there.
   */
  codeAt(groupId: number, position: number): number {
    const { at, table, part } = this.#holderOf(position);
    let before = groupId;
    for (let later = this.#further.length - 1; later > at; later--)
      before = this.#further[later]!.componentAt(before, 0);
    return table.componentAt(before, part);
  }

  /** Returns the `hashKey` of each key, in group id order. */
  hashes(): Uint32Array {
    const { size } = this;
    const columns = this.#indices.map((index, position) => {
      const known = index?.hashes();
      const hashes = new Uint32Array(size);
      for (let groupId = 0; groupId < size; groupId++) {
        const code = this.codeAt(groupId, position);
        hashes[groupId] = known === undefined ? hashInt32(code) : known[code]!;
      }
      return hashes;
    });
    return this.names === undefined ? hashTuples(columns, size) : hashRecords(this.names, columns, size);
  }

  /** Estimates a key's memory use in bytes. */
  sizeAt(groupId: number): number {
    let bytes = 0;
    for (const table of [this.#first, ...this.#further]) bytes += (TripleTable.KEY_BYTES * table.size) / this.size;
    for (const [position, index] of this.#indices.entries()) {
      if (index !== undefined) bytes += (index.sizeAt(this.codeAt(groupId, position)) * index.size) / this.size;
    }
    return bytes;
  }

  /** Returns the table and component that hold a position's codes. `at` is the table's index in `#further`. */
  #holderOf(position: number): { readonly at: number; readonly table: TripleTable; readonly part: number } {
    if (position < 3) return { at: -1, table: this.#first, part: position };
    const at = Math.floor((position - 3) / POSITIONS_PER_TABLE);
    return { at, table: this.#further[at]!, part: 1 + ((position - 3) % POSITIONS_PER_TABLE) };
  }

  /** Returns -1 for an absent element. No stored key has that code at an indexed position. */
  #codeOf(position: number, item: unknown, insert: boolean): number {
    const index = this.#indices[position];
    if (index === undefined && typeof item === "number" && (item | 0) === item) return item;
    const known = index ?? this.#index(position);
    return insert ? known.groupIdOf(item) : known.find(item);
  }

  #codesOf(position: number, items: Items, insert: boolean): Int32Array | undefined {
    const present = this.#indices[position];
    if (present === undefined && items instanceof Int32Array) return items;
    const index = present ?? this.#index(position);
    if ("count" in items) return insert ? index.groupIdsOfStrings(items) : index.findStrings(items);
    return insert ? index.groupIdsOf(items) : index.findAll(items);
  }

  /** Switches a position from raw int32 codes to the group ids of an index. */
  #index(position: number): KeyIndex {
    const index = this.#createIndex();
    const { table, part } = this.#holderOf(position);
    table.recode(part, index.groupIdsOf(table.parts(part)));
    this.#indices[position] = index;
    return index;
  }
}
