/**
 * Spark's order of structs and lists. A null inside one is the least value in Spark, and the greatest in DuckDB.
 * Operands and results are SQL text.
 */

import { quoteName, quoteString } from "../base/sql-text.js";
import { childType, type SqlType } from "../types/sql-type.js";
import type { Operand } from "./operand.js";
import { eachItem, once, sortedMap } from "./templates.js";

export const isNested = ({ id }: SqlType) => id === "STRUCT" || id === "TUPLE" || id === "LIST";

/** Returns a value that DuckDB orders as Spark orders `value`. It is null if `value` is. */
export function sortKey(value: string, type: SqlType): string {
  return isNested(type) ? once([value], (x) => keyOf(x, type)) : value;
}

/** Puts a flag before each part, which is false for a null. */
function keyOf(x: string, type: SqlType): string {
  if (!isNested(type)) return x;
  const flagged = (part: string, partType: SqlType, index = 0) =>
    `has${index} := ${part} IS NOT NULL, part${index} := ${keyOf(part, partType)}`;
  if (type.id === "LIST") return eachItem(x, (item) => `struct_pack(${flagged(item, childType(type))})`);
  const fields = type.children.map((field, index) =>
    flagged(`struct_extract(${x}, ${field.name === "" ? index + 1 : quoteString(field.name)})`, field.type, index),
  );
  return fields.length === 0 ? x : `CASE WHEN ${x} IS NOT NULL THEN struct_pack(${fields.join(", ")}) END`;
}

/** Returns a struct of the key and the value, or null for a null. `original` takes the value out again. */
function keyed(value: string, type: SqlType): string {
  return once(
    [value],
    (x) => `CASE WHEN ${x} IS NOT NULL THEN struct_pack(sort_key := ${keyOf(x, type)}, original := ${x}) END`,
  );
}

const original = (pair: string) => `struct_extract(${pair}, 'original')`;

/** Returns `greatest` or `least` of nested values. */
export function nestedExtreme(name: string, values: readonly { sql: string; type: SqlType }[]): string {
  return original(`${name}(${values.map(({ sql, type }) => keyed(sql, type)).join(", ")})`);
}

/** Returns `min` or `max` of a value. `call` writes the aggregate of its operand. */
export function extremeOf(call: (value: string) => string, { sql, type }: Operand): string {
  return isNested(type) ? original(call(keyed(sql, type))) : call(sql);
}

export function containsMap(type: SqlType): boolean {
  return type.id === "MAP" || type.children.some((child) => containsMap(child.type));
}

/** Sorts the entries of all maps in a value by key, so that DuckDB finds equal maps equal. */
export function withSortedMaps(value: string, type: SqlType): string {
  if (!containsMap(type)) return value;
  const items = (list: string, index: number) => eachItem(list, (item) => withSortedMaps(item, childType(type, index)));
  if (type.id === "LIST" || type.id === "ARRAY") return items(value, 0);
  if (type.id === "MAP")
    return once([value], (x) => sortedMap(items(`map_keys(${x})`, 0), items(`map_values(${x})`, 1)));
  if (type.id !== "STRUCT") return value;
  return once([value], (x) => {
    const fields = type.children.map(
      (field) =>
        `${quoteName(field.name)} := ${withSortedMaps(`struct_extract(${x}, ${quoteString(field.name)})`, field.type)}`,
    );
    return `CASE WHEN ${x} IS NOT NULL THEN struct_pack(${fields.join(", ")}) END`;
  });
}

/** `order` is the operands of `list_sort` after the list. */
export function sortedList({ sql: list, type }: Operand, order: string): string {
  if (type.id !== "LIST" || !isNested(childType(type))) return `list_sort(${list}, ${order})`;
  return eachItem(`list_sort(${eachItem(list, (item) => keyed(item, childType(type)))}, ${order})`, original);
}
