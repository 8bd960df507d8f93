/**
 * Column types in JavaScript terms, and the rules for when one type can hold the values of another.
 *
 * | kind    | Arrow type            | values
 * | ------- | --------------------- | ------
 * | null    | Null                  | all null, or all undefined (`nulls`)
 * | bool    | Bool                  | booleans
 * | int32   | Int32                 | int32 numbers, excluding -0
 * | float64 | Float64               | numbers
 * | bigint  | Int64                 | bigints that fit in 64 bits
 * | date    | Timestamp(ms)         | Dates; an invalid Date is the minimum int64
 * | time    | Timestamp(ns), Date64 | Dates with digits below a millisecond, Instants, PlainDateTimes or PlainDates
 * | utf8    | Utf8                  | strings without lone surrogates
 * | struct  | Struct                | plain objects, short fixed-length arrays (tuples), instances of one class
 * | list    | List                  | arrays
 * | vector  | FixedSizeList or List | typed arrays of one class, of fixed or variable length
 * | bytes   | Binary                | Uint8Array, Buffer or ArrayBuffer
 * | any     | Binary                | anything else (value-tags.ts), including null and undefined but not "missing"
 */

import type { TimeClass } from "../lib/values/time-classes.js";

/** The value that an unset validity bit represents. "missing" is an array hole or an absent property. */
export type NullKind = "none" | "null" | "undefined" | "missing";

interface Nullable {
  /**
   * "none" until the first null is seen. Widening in place is safe because a block is written only after its last row.
   */
  nulls: NullKind;
}

export type LeafKind = "null" | "bool" | "int32" | "float64" | "bigint" | "date" | "utf8" | "any";
export interface LeafType extends Nullable {
  readonly kind: LeafKind;
}
export interface StructField {
  readonly name: string;
  readonly type: ColumnType;
}
export interface StructType extends Nullable {
  readonly kind: "struct";
  readonly form: "object" | "tuple" | "instance";
  /** The class id of instances, otherwise 0. */
  readonly classId: number;
  readonly fields: readonly StructField[];
}
export interface ListType extends Nullable {
  readonly kind: "list";
  readonly item: ColumnType;
}
export type VectorElement =
  "Int8" | "Uint8Clamped" | "Int16" | "Uint16" | "Int32" | "Uint32" | "Float32" | "Float64" | "BigInt64" | "BigUint64";
export interface VectorType extends Nullable {
  readonly kind: "vector";
  readonly element: VectorElement;
  /** Length of every array, or undefined when they vary. */
  readonly width: number | undefined;
}
export type BytesForm = "Uint8Array" | "Buffer" | "ArrayBuffer";
export interface BytesType extends Nullable {
  readonly kind: "bytes";
  readonly form: BytesForm;
}
export interface TimeType extends Nullable {
  readonly kind: "time";
  readonly form: TimeClass;
}
export type ColumnType = LeafType | TimeType | StructType | ListType | VectorType | BytesType;

/** Fixed-length arrays up to this length are tuples, with one column per element. Longer ones are lists. */
export const TUPLE_WIDTH_MAX = 8;

/** V8 stores objects with more properties in dictionary mode, which is slow in generated code. */
export const STRUCT_FIELDS_MAX = 500;

/** Nested columns deeper than this become one column of kind any. */
export const TYPE_DEPTH_MAX = 12;

/** The null kind that covers both, or undefined when there is none. */
function mergeNulls(a: NullKind, b: NullKind): NullKind | undefined {
  if (a === b || b === "none") return a;
  return a === "none" ? b : undefined;
}

/**
 * Returns a type that can hold the values of both types, or undefined. Returns `a` itself if it can already hold the
 * values of `b`, so callers can test `merged === a`. Neither argument is modified; the caller applies `widenNulls` once
 * it has chosen a type.
 */
export function mergeTypes(a: ColumnType, b: ColumnType): ColumnType | undefined {
  if (a.kind === "any") return a;
  if (b.kind === "any") return { kind: "any", nulls: a.nulls === "missing" ? "missing" : b.nulls };
  const nulls = mergeNulls(a.nulls, b.nulls);
  if (nulls === undefined) return undefined;
  if (b.kind === "null") return a;
  if (a.kind === "null") return { ...b, nulls };
  if (a.kind === "int32" && b.kind === "float64") return { ...b, nulls };
  if (a.kind === "float64" && b.kind === "int32") return a;
  if (a.kind !== b.kind) return undefined;
  switch (a.kind) {
    case "struct":
      return mergeStructs(a, b as StructType, nulls);
    case "list": {
      const item = mergeTypes(a.item, (b as ListType).item);
      return item === undefined ? undefined : item === a.item ? a : { kind: "list", item, nulls };
    }
    case "vector":
      return mergeVectors(a, b as VectorType, nulls);
    case "bytes":
    case "time":
      return a.form === (b as BytesType | TimeType).form ? a : undefined;
    default:
      return a;
  }
}

function mergeStructs(a: StructType, b: StructType, nulls: NullKind): ColumnType | undefined {
  if (a.form !== b.form || a.classId !== b.classId || a.fields.length !== b.fields.length) return undefined;
  let isSame = true;
  const fields: StructField[] = [];
  for (let i = 0; i < a.fields.length; i++) {
    const own = a.fields[i]!;
    const other = b.fields[i]!;
    const type = own.name === other.name ? mergeTypes(own.type, other.type) : undefined;
    if (type === undefined) return undefined;
    isSame &&= type === own.type;
    fields.push(type === own.type ? own : { name: own.name, type });
  }
  return isSame ? a : { ...a, nulls, fields };
}

function mergeVectors(a: VectorType, b: VectorType, nulls: NullKind): ColumnType | undefined {
  if (a.element !== b.element) return undefined;
  if (a.width === undefined || a.width === b.width) return a;
  return { ...a, nulls, width: undefined };
}

/** Widens a type that can hold `other`'s values (see mergeTypes) to also represent its nulls. */
export function widenNulls(type: ColumnType, other: ColumnType): void {
  if (other.nulls !== "none" && (type.kind !== "any" || other.nulls === "missing")) type.nulls = other.nulls;
  if (type.kind === "struct" && other.kind === "struct") {
    for (let i = 0; i < type.fields.length; i++) widenNulls(type.fields[i]!.type, other.fields[i]!.type);
  } else if (type.kind === "list" && other.kind === "list") {
    widenNulls(type.item, other.item);
  }
}

/** Returns a key that is equal for two types if and only if their Arrow schemas are equal. */
export function typeKey(type: ColumnType): string {
  const nulls = type.nulls === "none" ? "null" : type.nulls;
  const head = nulls === "null" ? type.kind : `${type.kind}!${nulls}`;
  switch (type.kind) {
    case "struct": {
      const names = type.form === "tuple" ? "" : JSON.stringify(type.fields.map((field) => field.name));
      return `${head} ${type.form}${type.classId}${names}(${type.fields.map((field) => typeKey(field.type)).join()})`;
    }
    case "list":
      return `${head}(${typeKey(type.item)})`;
    case "vector":
      return `${head}(${type.element}${type.width ?? ""})`;
    case "bytes":
    case "time":
      return `${head}(${type.form})`;
    default:
      return head;
  }
}

/** A copy that may be widened without changing the plan it came from. */
export function cloneType(type: ColumnType): ColumnType {
  if (type.kind === "struct")
    return { ...type, fields: type.fields.map(({ name, type: inner }) => ({ name, type: cloneType(inner) })) };
  if (type.kind === "list") return { ...type, item: cloneType(type.item) };
  return { ...type };
}

/** Returns the number of structs and lists around the innermost value. */
export function depthOf(type: ColumnType): number {
  if (type.kind === "list") return 1 + depthOf(type.item);
  return type.kind === "struct" ? 1 + Math.max(0, ...type.fields.map((field) => depthOf(field.type))) : 0;
}

/** Whether values of this type are immutable, so they still match the column after user code has seen them. */
export function isImmutable({ kind }: ColumnType): boolean {
  switch (kind) {
    case "null":
    case "bool":
    case "int32":
    case "float64":
    case "bigint":
    case "utf8":
      return true;
    default:
      return false;
  }
}
