/**
 * Decodes a record batch's columns into JavaScript values. Every length and offset is bounds-checked, so a corrupt
 * batch throws BLOCK_CORRUPT and costs no more than a valid batch of the same size.
 */

import type { BytesType, ColumnType, NullKind, StructType, TimeType, VectorType } from "../column-type.js";
import { type ArrayOf, VECTOR_CLASSES } from "../encode/plan-binary.js";
import { corruptBlock } from "../ipc/flatbuffer-reader.js";
import { decodeStrings } from "../strings/utf8-decode.js";
import { readTime } from "../time-words.js";
import type { ClassRegistry, DictionaryColumn, StringColumn } from "../types.js";
import { ValueDecoder } from "../values/value-decoder.js";
import { ColumnBuffers, isSet } from "./column-buffers.js";
import type { ColumnLocation } from "./column-location.js";
import type { ColumnSource } from "./column-source.js";
import type { FlatVectors } from "./flat-vectors.js";
import { instanceBuilder, objectBuilder, type RowBuilder, tupleBuilder } from "./row-builder.js";
import { asArray, splitNumbers } from "./split-lists.js";

export class ColumnDecoder {
  readonly parts: ColumnBuffers;
  /** Columns already returned to a caller, which may have mutated their values. Rows built later reuse these values. */
  readonly decoded = new Map<ColumnLocation, ArrayLike<unknown>>();
  readonly #classes: ClassRegistry;
  readonly #zeroCopy: boolean;

  /** With `zeroCopy`, typed arrays are decoded as views of the source, which the caller must not modify. */
  constructor(source: ColumnSource, classes: ClassRegistry, zeroCopy = false) {
    this.#zeroCopy = zeroCopy;
    this.parts = new ColumnBuffers(source);
    this.#classes = classes;
  }

  /**
   * Decodes a column that must have `count` rows. Returns a typed array if all values are numbers, otherwise an array.
   */
  decode(location: ColumnLocation, count: number): ArrayLike<unknown> {
    const cached = this.decoded.get(location);
    if (cached !== undefined) return cached;
    this.parts.checkLength(location, count);
    const { type } = location;
    switch (type.kind) {
      case "struct":
        return this.#struct(location, type, count);
      case "null":
        return new Array<unknown>(count).fill(nullValue(type.nulls));
      case "utf8":
        return this.#withNulls(this.#strings(location, count), location, count);
      case "int32":
        return this.#withNulls(this.parts.array(Int32Array, location.buffer + 1, count), location, count);
      case "float64":
        return this.#withNulls(this.parts.array(Float64Array, location.buffer + 1, count), location, count);
      case "bool":
        return this.#withNulls(this.#booleans(location, count), location, count);
      case "bigint":
        return this.#withNulls(
          Array.from(this.parts.array(BigInt64Array, location.buffer + 1, count)),
          location,
          count,
        );
      case "date":
        return this.#withNulls(this.#dates(location, count), location, count);
      case "time":
        return this.#withNulls(this.#times(location, type, count), location, count);
      case "any":
        return this.#any(location, count);
      case "list":
        return this.#withNulls(this.#lists(location, count), location, count);
      case "vector":
        return this.#withNulls(this.#vectors(location, type, count), location, count);
      case "bytes":
        return this.#withNulls(this.#bytesValues(location, type, count), location, count);
    }
  }

  /**
   * Returns a column as unmaterialized vectors, or undefined if it is already decoded, has nulls or has another type.
   */
  vectors(location: ColumnLocation, count: number): FlatVectors | undefined {
    this.parts.checkLength(location, count);
    const { type } = location;
    if (this.parts.hasNulls(location) || this.decoded.has(location)) return undefined;
    switch (type.kind) {
      case "list":
        return this.#flatList(location, count);
      case "vector":
        return this.#flatVectors(location, type, count);
      case "bytes":
        return type.form === "Uint8Array" ? this.#flatBytes(location, count) : undefined;
      case "struct":
        return type.form === "tuple" ? this.#flatTuple(location, count) : undefined;
      default:
        return undefined;
    }
  }

  #flatList(location: ColumnLocation, count: number): FlatVectors | undefined {
    const child = location.children[0]!;
    if (!isNumbers(child.type) || this.parts.hasNulls(child)) return undefined;
    const { offsets, total } = this.parts.listOf(location, count);
    return { kind: "flat", data: this.decode(child, total) as Float64Array, offsets, width: 0, made: undefined };
  }

  #flatTuple(location: ColumnLocation, count: number): FlatVectors | undefined {
    const { children } = location;
    const areNumbers = children.every((child) => isNumbers(child.type) && !this.parts.hasNulls(child));
    if (!areNumbers || children.length === 0) return undefined;
    return { kind: "columns", columns: children.map((child) => this.decode(child, count) as ArrayLike<number>) };
  }

  /** Returns a zero-copy view of a string column without nulls, or undefined for any other column. */
  strings(location: ColumnLocation, count: number): StringColumn | undefined {
    if (location.type.kind !== "utf8" || this.parts.validity(location, count) !== undefined) return undefined;
    this.parts.checkLength(location, count);
    return { ...this.parts.bytesOf(location, count), count };
  }

  /** Like `strings`, for a dictionary-encoded column. */
  dictionaryStrings(location: ColumnLocation, count: number, mayBeNull: boolean): DictionaryColumn | undefined {
    if (location.type.kind !== "utf8" || (!mayBeNull && this.parts.hasNulls(location))) return undefined;
    this.parts.checkLength(location, count);
    return this.parts.dictionaryColumnOf(location, count);
  }

  /** Returns the union type id, which must be the same for all rows of a batch. */
  variant(count: number): number {
    if (this.parts.source.nodeLength(0) !== count) throw corruptBlock("a column's length differs from its batch's");
    const ids = this.parts.array(Int8Array, 0, count);
    const [first = 0] = ids;
    for (const id of ids) {
      if (id !== first) throw corruptBlock("a batch has more than one row type");
    }
    return first;
  }

  #withNulls(values: ArrayLike<unknown>, location: ColumnLocation, count: number): ArrayLike<unknown> {
    const bits = this.parts.validity(location, count);
    if (bits === undefined) return values;
    const filler = nullValue(location.type.nulls);
    const withNulls = new Array<unknown>(count);
    for (let i = 0; i < count; i++) withNulls[i] = isSet(bits, i) ? values[i] : filler;
    return withNulls;
  }

  /** For a column whose nulls mean "missing", returns a mask with 1 for each value that is present. */
  #presence(location: ColumnLocation, count: number): Uint8Array | undefined {
    const bits = location.type.nulls === "missing" ? this.parts.validity(location, count) : undefined;
    if (bits === undefined) return undefined;
    const present = new Uint8Array(count);
    for (let i = 0; i < count; i++) present[i] = isSet(bits, i) ? 1 : 0;
    return present;
  }

  #strings(location: ColumnLocation, count: number): string[] {
    const coded = this.parts.dictionaryColumnOf(location, count);
    if (coded !== undefined) return coded.strings.stringsOf(coded.codes);
    const { bytes, offsets } = this.parts.bytesOf(location, count);
    return decodeStrings(bytes, offsets, count);
  }

  #booleans(location: ColumnLocation, count: number): boolean[] {
    const bits = this.parts.array(Uint8Array, location.buffer + 1, Math.ceil(count / 8));
    const values = new Array<boolean>(count);
    for (let i = 0; i < count; i++) values[i] = isSet(bits, i);
    return values;
  }

  #dates(location: ColumnLocation, count: number): Date[] {
    const times = this.parts.timesOf(location, count);
    const values = new Array<Date>(count);
    for (let i = 0; i < count; i++) values[i] = new Date(times[i]!);
    return values;
  }

  #times(location: ColumnLocation, { form }: TimeType, count: number): object[] {
    const words = this.parts.array(Int32Array, location.buffer + 1, count * 2);
    const values = new Array<object>(count);
    for (let i = 0; i < count; i++) values[i] = readTime(words, i, form);
    return values;
  }

  #any(location: ColumnLocation, count: number): unknown[] {
    const { bytes, offsets } = this.parts.bytesOf(location, count);
    const bits = this.parts.validity(location, count);
    const decoder = new ValueDecoder(this.#classes);
    decoder.attach(bytes);
    const values = new Array<unknown>(count);
    for (let i = 0; i < count; i++) {
      values[i] = bits !== undefined && !isSet(bits, i) ? undefined : decoder.decode(offsets[i]!, offsets[i + 1]!);
    }
    return values;
  }

  #struct(location: ColumnLocation, type: StructType, count: number): unknown[] {
    const columns = location.children.map((child) => this.decode(child, count));
    const present = location.children.map((child) => this.#presence(child, count));
    const rows = this.#builder(type, columns)(columns, count, present);
    const bits = this.parts.validity(location, count);
    if (bits === undefined) return rows;
    const filler = nullValue(type.nulls);
    for (let i = 0; i < count; i++) {
      if (!isSet(bits, i)) rows[i] = filler;
    }
    return rows;
  }

  #builder(type: StructType, columns: readonly ArrayLike<unknown>[]): RowBuilder {
    if (type.form === "tuple") return tupleBuilder(columns);
    const names = type.fields.map((field) => field.name);
    const isOptional = type.fields.map((field) => field.type.nulls === "missing");
    if (type.form === "object") return objectBuilder(names, isOptional, columns);
    return instanceBuilder(this.#classes.byId(type.classId).prototype as object, names, isOptional, columns);
  }

  #lists(location: ColumnLocation, count: number): unknown[][] {
    const child = location.children[0]!;
    const { offsets, total } = this.parts.listOf(location, count);
    const decoded = this.decode(child, total);
    if (decoded instanceof Float64Array || decoded instanceof Int32Array) return splitNumbers(decoded, offsets, count);
    const items = asArray(decoded);
    const present = this.#presence(child, total);
    const lists = new Array<unknown[]>(count);
    for (let i = 0; i < count; i++) {
      const start = offsets[i]!;
      const end = offsets[i + 1]!;
      lists[i] = present === undefined ? items.slice(start, end) : withHoles(items, present, start, end);
    }
    return lists;
  }

  #vectors(location: ColumnLocation, type: VectorType, count: number): unknown[] {
    const { data, offsets, width, made } = this.#flatVectors(location, type, count);
    const offsetOf = offsets === undefined ? (i: number) => i * width : (i: number) => offsets[i]!;
    if (this.#zeroCopy) return Array.from({ length: count }, (_, i) => data.subarray(offsetOf(i), offsetOf(i + 1)));
    return splitVectors(made, data, count, offsetOf);
  }

  #flatVectors(location: ColumnLocation, type: VectorType, count: number) {
    const made = VECTOR_CLASSES[type.element];
    const isFixed = type.width !== undefined;
    const itemNode = location.node + 1;
    const total = this.parts.source.nodeLength(itemNode);
    const data = this.parts.array(made, location.buffer + (isFixed ? 2 : 3), total);
    const width = type.width ?? 0;
    if (isFixed && (width < 0 || total !== width * count))
      throw corruptBlock("fixed-width arrays have the wrong length");
    const offsets = isFixed ? undefined : this.parts.offsets(location.buffer + 1, count, total);
    return { kind: "flat" as const, data, offsets, width, made };
  }

  #bytesValues(location: ColumnLocation, type: BytesType, count: number): unknown[] {
    const { data, offsets } = this.#flatBytes(location, count);
    if (this.#zeroCopy && type.form !== "ArrayBuffer") {
      return Array.from({ length: count }, (_, i) => {
        const start = data.byteOffset + offsets[i]!;
        const length = offsets[i + 1]! - offsets[i]!;
        return type.form === "Buffer"
          ? Buffer.from(data.buffer, start, length)
          : new Uint8Array(data.buffer, start, length);
      });
    }
    const values = new Array<unknown>(count);
    for (let i = 0; i < count; i++) {
      const copy = new Uint8Array(offsets[i + 1]! - offsets[i]!);
      copy.set(data.subarray(offsets[i], offsets[i + 1]));
      values[i] = type.form === "Uint8Array" ? copy : type.form === "Buffer" ? Buffer.from(copy.buffer) : copy.buffer;
    }
    return values;
  }

  #flatBytes(location: ColumnLocation, count: number) {
    const { bytes, offsets } = this.parts.bytesOf(location, count);
    // Only the constructor distinguishes the vector kinds.
    const made = Uint8Array as unknown as ArrayOf<Float64Array>;
    return { kind: "flat" as const, data: bytes as unknown as Float64Array, offsets, width: 0, made };
  }
}

function isNumbers(type: ColumnType): boolean {
  return type.kind === "int32" || type.kind === "float64";
}

/** Arrays up to this length are copied by a loop; see COPY_LOOP_MAX. */
const SPLIT_LOOP_MAX = 24;

/** Copies the vectors, because user code may mutate rows but must not mutate the block. */
function splitVectors(
  constructor: ArrayOf<Float64Array>,
  data: Float64Array,
  count: number,
  offsetOf: (index: number) => number,
): unknown[] {
  const values = new Array<unknown>(count);
  for (let i = 0; i < count; i++) {
    const start = offsetOf(i);
    const length = offsetOf(i + 1) - start;
    const copy = new constructor(length);
    if (length < SPLIT_LOOP_MAX) {
      for (let j = 0; j < length; j++) copy[j] = data[start + j]!;
    } else {
      copy.set(data.subarray(start, start + length));
    }
    values[i] = copy;
  }
  return values;
}

function withHoles(items: readonly unknown[], present: Uint8Array, start: number, end: number): unknown[] {
  const list: unknown[] = [];
  list.length = end - start;
  for (let j = start; j < end; j++) {
    if (present[j] === 1) list[j - start] = items[j];
  }
  return list;
}

/** Returns the JavaScript value for a null entry. */
export function nullValue(nulls: NullKind): null | undefined {
  return nulls === "null" || nulls === "none" ? null : undefined;
}
