/** The SQL by which an upsert keeps the columns, and the fields of structs, that a row lacks. */

import type { UpsertPart } from "volley/formats";
import { quoteName } from "../base/sql-text.js";
import { type Field, fieldType, type SqlType, structType } from "../types/sql-type.js";

type Parts = readonly UpsertPart[];

/** Returns the SQL of each part, from that of the columns. */
export function partValues(parts: Parts, columnAt: (index: number) => string): string[] {
  const values: string[] = [];
  for (const [index, { parent }] of parts.entries()) {
    const position = parent === undefined ? 0 : childrenOf(parts, parent).indexOf(index) + 1;
    values.push(parent === undefined ? columnAt(index) : `struct_extract_at(${values[parent]}, ${position})`);
  }
  return values;
}

/** Returns the part at `index` with each field rebuilt in the same way. `valueAt` decides whether a struct is null. */
export function assembled(parts: Parts, index: number, valueAt: (index: number) => string): string {
  const children = childrenOf(parts, index);
  if (children.length === 0) return valueAt(index);
  const fields = children.map((at) => `${quoteName(parts[at]?.field.name ?? "")} := ${assembled(parts, at, valueAt)}`);
  return `CASE WHEN ${valueAt(index)} IS NOT NULL THEN struct_pack(${fields.join(", ")}) END`;
}

/**
 * Returns the flags of the rows of a query that has the columns `given`. `values` are its parts, in the table's types. A
 * struct that is null sets all its fields, also those that its type lacks.
 */
export function flagsOfQuery(parts: Parts, given: readonly Field[], values: readonly string[]): string {
  const types: (SqlType | undefined)[] = [];
  const flags: string[] = [];
  for (const { field, parent } of parts) {
    const owner = parent === undefined ? structType(given) : types[parent];
    const type = owner && (owner.id === "STRUCT" ? fieldType(owner, [field.name]) : owner);
    types.push(type);
    if (type !== undefined) flags.push("'1'");
    else if (parent === undefined) flags.push("'0'");
    else if (owner === undefined) flags.push(flags[parent] as string);
    else flags.push(`CASE WHEN ${values[parent]} IS NULL THEN '1' ELSE '0' END`);
  }
  return `concat(${flags.join(", ")})`;
}

function childrenOf(parts: Parts, index: number): number[] {
  return [...parts.keys()].filter((at) => parts[at]?.parent === index);
}
