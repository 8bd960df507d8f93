/** Describes the parts of a nested value that a job reads, so that a reader can leave out the others. */

import { type ColumnType, isImmutable, type ListType } from "./column-type.js";

/**
 * The parts of a value that a job reads. `fields` applies only to a plain object and `item` only to an array. A value of
 * any other type is needed whole, unless it is `unused`. Of a `tested` value, only its truthiness is read.
 */
export type UsedParts =
  "all" | "unused" | "tested" | { readonly fields: Readonly<Record<string, UsedParts>> } | { readonly item: UsedParts };

/** Returns the used parts of an object's field. */
export function partsOfField(parts: UsedParts, name: string): UsedParts {
  if (typeof parts === "string") return parts === "all" ? "all" : "unused";
  if (!("fields" in parts)) return "all";
  return (Object.hasOwn(parts.fields, name) ? parts.fields[name] : undefined) ?? "unused";
}

/** Returns the used parts of an array's elements. */
export function partsOfItem(parts: UsedParts): UsedParts {
  if (typeof parts === "string") return parts === "all" ? "all" : "unused";
  return "item" in parts ? parts.item : "all";
}

/** Returns the used parts of each child column, or undefined if the values are needed whole. */
export function partsOfChildren(type: ColumnType, parts: UsedParts): readonly UsedParts[] | undefined {
  if (parts === "all") return undefined;
  const isObject = type.kind === "struct" && type.form === "object";
  if (typeof parts === "object" && "fields" in parts !== isObject) return undefined;
  // Only a whole list has its holes.
  if (type.kind === "list") return type.item.nulls === "missing" ? undefined : [partsOfItem(parts)];
  if (type.kind !== "struct" || type.form === "instance") return undefined;
  return type.fields.map(({ name }) => (isObject ? partsOfField(parts, name) : partsOfItem(parts)));
}

/** Whether all the values that a job sees whole are immutable. The job then cannot modify the value. */
export function exposesOnlyPrimitives(type: ColumnType, parts: UsedParts): boolean {
  if (parts === "unused" || parts === "tested") return true;
  const children = partsOfChildren(type, parts);
  if (children === undefined) return isImmutable(type);
  const types = type.kind === "struct" ? type.fields.map((field) => field.type) : [(type as ListType).item];
  return types.every((child, at) => exposesOnlyPrimitives(child, children[at] ?? "all"));
}
