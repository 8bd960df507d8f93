/** Fields that have only been null or empty so far. With `mergeSchema`, they get their columns with their first values. */

import { warnOnce } from "volley/internal";
import {
  childPath,
  containsKind,
  entriesOf,
  fieldOf,
  isRecord,
  kindOf,
  type StructType,
  type ValueType,
} from "volley/schema";

type Convert = (value: unknown) => unknown;

/** Whether no value has told a type to any part of this one. */
export function isUntyped(type: ValueType): boolean {
  if (type.kind === "list") return isUntyped(type.item);
  if (type.kind === "map") return isUntyped(type.value);
  if (type.kind === "struct") return type.fields.every((field) => isUntyped(field.type));
  return type.kind === "unknown" && type.isJson !== true && type.opaque === undefined;
}

/** Removes the untyped fields at any depth. A tuple needs all of its elements. */
export function withoutUntypedFields(row: StructType): StructType {
  const prune = (type: ValueType): ValueType => {
    if (type.kind === "list") return { ...type, item: prune(type.item) };
    if (type.kind === "map") return { ...type, value: prune(type.value) };
    return type.kind === "struct" && type.isTuple !== true ? withoutUntypedFields(type) : type;
  };
  const typed = row.fields.filter(({ type }) => !isUntyped(type));
  return { ...row, fields: typed.map((field) => ({ ...field, type: prune(field.type) })) };
}

export function untypedPaths(type: ValueType, path = ""): string[] {
  if (type.kind === "list") return untypedPaths(type.item, `${path}[]`);
  if (type.kind === "map") return untypedPaths(type.value, `${path}[].value`);
  if (type.kind === "struct")
    return type.fields.flatMap((field) => untypedPaths(field.type, childPath(path, field.name)));
  return isUntyped(type) ? [path] : [];
}

/** Returns the function that leaves the untyped fields of `type` out of a value, unless they hold data that would be lost. */
export function blankRemover(type: ValueType | undefined, path = ""): Convert {
  if (type === undefined || !containsKind(type, "unknown")) return (value) => value;
  if (type.kind === "list") {
    const trim = blankRemover(type.item, `${path}[]`);
    return (value) => (kindOf(value) === "list" ? Array.from(value as Iterable<unknown>, trim) : value);
  }
  if (type.kind === "map") {
    const trim = blankRemover(type.value, `${path}[].value`);
    return (value) => {
      const entries = entriesOf(value);
      return entries === undefined ? value : new Map(entries.map(([key, item]) => [key, trim(item)]));
    };
  }
  if (type.kind !== "struct" || type.isTuple === true) return (value) => value;
  const fields = type.fields.map(({ name, type }) => {
    const at = childPath(path, name);
    return { name, trim: isUntyped(type) ? (value: unknown) => unlessBlank(value, at) : blankRemover(type, at) };
  });
  return (value) => {
    if (!isRecord(value)) return value;
    // A field that the row lacks must stay missing, because an upsert keeps its value.
    const given = fields.filter(({ name }) => fieldOf(value, name) !== undefined);
    return { ...value, ...Object.fromEntries(given.map(({ name, trim }) => [name, trim(fieldOf(value, name))])) };
  };
}

function unlessBlank(value: unknown, path: string): unknown {
  if (!isBlank(value)) return value;
  if (value !== null)
    warnOnce(
      kindOf(value) === "list" ? "VALUE_BECOMES_NULL" : "VALUE_STORED_DIFFERENTLY",
      `the field "${path}" has no column yet, because nothing in it tells its type, so its empty values are read as null. ` +
        "To keep them, create the column first, with a save that has a schema. If you mean null, write null",
    );
  return undefined;
}

function isBlank(value: unknown): boolean {
  if (value === null || value === undefined) return true;
  if (kindOf(value) === "list") return Array.from(value as Iterable<unknown>).every(isBlank);
  return entriesOf(value)?.every(([, item]) => isBlank(item)) ?? false;
}
