/**
 * The one model of field types, as plain data that can be sent to tasks. A type comes from a zod schema (from-zod.ts) or
 * from values (infer.ts), and each reader and writer maps it to its own types.
 */

import type { TimeClass } from "volley/internal";
import { STORED_TYPE_KINDS, type StoredType } from "./stored-type.js";

/** `int32` and `safeint` are numbers that are restricted to integers. `unknown` allows any value. */
export type ScalarKind =
  "unknown" | "string" | "number" | "int32" | "safeint" | "bigint" | "boolean" | "date" | "bytes";

interface Flags {
  /** Whether the value may be null. */
  readonly isNullable?: boolean;
  /** Whether the value may be undefined or missing. */
  readonly isOptional?: boolean;
  /** @internal Whether a value that is optional must be missing rather than undefined, as for `z.exactOptional`. */
  readonly isExact?: boolean;
  /** @internal Whether a writer must reject null and missing values, as for a NOT NULL column of a table. */
  readonly forbidsNull?: boolean;
  /** Whether the type is a union that also has a string alternative. */
  readonly allowsString?: boolean;
}

export interface ScalarType extends Flags {
  readonly kind: ScalarKind;
  /** The type of the column, if it is not the usual one for the kind. */
  readonly stored?: StoredType;
  /** The number of digits after the seconds that a schema requires in the text of a timestamp. */
  readonly fractionDigits?: number;
  /** @internal The zone in which the text of a Date is read if it has none. The default is UTC. */
  readonly timeZone?: string;
  /** @internal The column under whose name a reader reports the text of a time with digits below a millisecond. */
  readonly column?: string;
  /** @internal Whether a column without a declared unit rounds the nanoseconds of Temporal values, which the clock gives them. */
  readonly roundsTemporal?: boolean;
  /** @internal The class of `Temporal` that a schema asks for instead of a Date. */
  readonly timeClass?: TimeClass;
  /** @internal The strings that `z.stringbool` takes for false and for true. */
  readonly booleanTexts?: readonly [string, string];
  /** Whether an inferred bigint needs more than 64 bits, or an inferred time more than microseconds. */
  readonly isWide?: boolean;
  /** The different kinds of a union whose kind is therefore `unknown`. */
  readonly alternatives?: readonly ValueType["kind"][];
  /** @internal Whether an `unknown` type is free-form JSON, which files store as text. It needs no inference. */
  readonly isJson?: boolean;
  /** Names the values of an `unknown` type that no column can hold, such as "a function". */
  readonly opaque?: string;
  /** Whether these values have a `toJSON` method. */
  readonly hasToJson?: boolean;
  /** Set if an `unknown` type stands for an enclosing one: 1 for the nearest struct, list or map, and so on. */
  readonly levelsUp?: number;
}

/** A field of a struct, or a column of a table. */
export interface Field {
  /** The name of the field. */
  readonly name: string;
  /** The type of its values. */
  readonly type: ValueType;
  /** @internal The id that the Parquet writer stores, by which table formats identify a column that is renamed. */
  readonly fieldId?: number | undefined;
}

/** The type of objects, and of tuples. */
export interface StructType extends Flags {
  /** Distinguishes the types. */
  readonly kind: "struct";
  /** The fields, in order. */
  readonly fields: readonly Field[];
  /** The schema's rule for other fields, as in `z.looseObject` and `z.strictObject`. By default, they are dropped. */
  readonly otherFields?: "kept" | "rejected" | undefined;
  /** Whether the values are arrays, whose elements are stored as the fields "0", "1" and so on. */
  readonly isTuple?: boolean;
  /** @internal For the input of a union of objects, whose fields `fields` combines, the type of each object. */
  readonly variants?: readonly StructType[];
  /** @internal For one of those variants, the fields that allow only some values, such as a discriminator. */
  readonly literals?: readonly { readonly name: string; readonly values: readonly unknown[] }[];
}

/** A number that rows hold as exact text. */
export interface DecimalType extends Flags {
  /** Distinguishes the types. */
  readonly kind: "decimal";
  /** The number of digits. */
  readonly precision: number;
  /** The number of digits after the point. */
  readonly scale: number;
}

/** The type of a row or a field. A map with `isObject` has its entries as the properties of an object (`z.record`). */
export type ValueType =
  | ScalarType
  | StructType
  | DecimalType
  | (Flags & { readonly kind: "list"; readonly item: ValueType; readonly isSet?: boolean })
  | (Flags & { readonly kind: "map"; readonly key: ValueType; readonly value: ValueType; readonly isObject?: boolean });

/** The type of any value, and of a field that has only been null. */
export const UNKNOWN_TYPE: ValueType = { kind: "unknown", isNullable: true };

const DESCRIPTIONS: Readonly<Record<ValueType["kind"], string>> = {
  unknown: "any value",
  string: "a string",
  number: "a number",
  int32: "a 32-bit integer",
  safeint: "an integer",
  bigint: "a bigint",
  decimal: "a decimal",
  boolean: "true or false",
  date: "a valid date",
  bytes: "a Uint8Array",
  list: "an array",
  struct: "an object",
  map: "a Map",
};

/** Names the values of a kind in an error message, such as "a 32-bit integer". */
export function describeKind(kind: ValueType["kind"]): string {
  return DESCRIPTIONS[kind];
}

/** Whether the values of a kind are JavaScript numbers. */
export function isNumeric(kind: ValueType["kind"]): boolean {
  return kind === "number" || kind === "int32" || kind === "safeint";
}

export function isNested(kind: ValueType["kind"]): boolean {
  return kind === "struct" || kind === "list" || kind === "map";
}

export function tupleType(elements: readonly ValueType[]): StructType {
  return { kind: "struct", isTuple: true, fields: elements.map((type, index) => ({ name: String(index), type })) };
}

/** Returns the type of the values that readers return for a column. */
export function typeOfStored(stored: StoredType): ValueType {
  return { kind: STORED_TYPE_KINDS[stored], stored };
}

/**
 * Returns the type of a part of a value: a field by its name, or the items, keys or values of a list or map. It is
 * `unknown` if the type has no such part.
 */
export function typeOfPart(type: ValueType, part: "item" | "key" | "value" | { readonly name: string }): ValueType {
  if (type.kind === "list") return part === "item" || typeof part === "object" ? type.item : UNKNOWN_TYPE;
  if (type.kind === "map") return part === "key" ? type.key : part === "item" ? UNKNOWN_TYPE : type.value;
  if (type.kind !== "struct" || typeof part !== "object") return UNKNOWN_TYPE;
  return type.fields.find(({ name }) => name === part.name)?.type ?? UNKNOWN_TYPE;
}

/** Replaces each scalar or decimal in `type` with the result of `combine`, which also gets the same part of `other`. */
export function combineTypes(
  type: ValueType,
  other: ValueType,
  combine: (part: ValueType, otherPart: ValueType) => ValueType,
): ValueType {
  const child = (of: ValueType, part: Parameters<typeof typeOfPart>[1]) =>
    combineTypes(of, typeOfPart(other, part), combine);
  if (type.kind === "struct")
    return { ...type, fields: type.fields.map((field) => ({ name: field.name, type: child(field.type, field) })) };
  if (type.kind === "list") return { ...type, item: child(type.item, "item") };
  if (type.kind === "map") return { ...type, key: child(type.key, "key"), value: child(type.value, "value") };
  return combine(type, other);
}

/** Whether the type or a type nested in it has this kind. Free-form JSON does not count as `unknown`. */
export function containsKind(type: ValueType, kind: ValueType["kind"]): boolean {
  if (type.kind === kind) return type.kind !== "unknown" || type.isJson !== true;
  if (type.kind === "struct") return type.fields.some((field) => containsKind(field.type, kind));
  if (type.kind === "map") return containsKind(type.key, kind) || containsKind(type.value, kind);
  return type.kind === "list" && containsKind(type.item, kind);
}

/**
 * Replaces the `unknown` parts of a type with those of another, and adds the fields that it lacks. If the two conflict,
 * the first wins, and the writer then reports the field and the value that do not fit.
 */
export function completeType<T extends ValueType>(type: T, other: ValueType): T {
  return complete(type, other) as T;
}

function complete(first: ValueType, second: ValueType): ValueType {
  if (first.kind === "unknown") return first.isJson === true ? first : second;
  if (first.kind === "struct" && second.kind === "struct") {
    const types = new Map(first.fields.map(({ name, type }) => [name, type]));
    for (const { name, type } of second.fields) types.set(name, complete(types.get(name) ?? UNKNOWN_TYPE, type));
    return { ...first, fields: Array.from(types, ([name, type]) => ({ name, type })) };
  }
  if (first.kind === "struct" && first.isTuple === true && second.kind === "list")
    return tupleType(first.fields.map(({ type }) => complete(type, second.item)));
  if (first.kind === "list" && second.kind === "list") return { ...first, item: complete(first.item, second.item) };
  if (first.kind === "list" && second.kind === "struct" && second.isTuple === true)
    return first.item.kind === "unknown" ? second : first;
  if (first.kind !== "map") return first;
  if (second.kind === "map")
    return { ...first, key: complete(first.key, second.key), value: complete(first.value, second.value) };
  // The values of a `z.record` are objects.
  const isRecord = first.isObject === true && second.kind === "struct";
  return isRecord ? { ...first, value: second.fields.map(({ type }) => type).reduce(complete, first.value) } : first;
}
