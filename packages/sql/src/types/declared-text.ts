/** Converts the columns of a zod schema to the forms in which the CSV and JSON readers expect them. */

import type { ValueType } from "volley/extend";
import { quoteName } from "../base/sql-text.js";
import { childType, type SqlType } from "./sql-type.js";

/** Returns the expression to write for `sql`. As in `saveAsJsonFile`, decimals are strings and bytes are base64. */
export function declaredText(sql: string, type: SqlType, declared: ValueType | undefined, depth = 0): string {
  const item = `x${depth}`;
  if (declared?.kind === "decimal" && type.id === "DECIMAL") return `CAST(${sql} AS VARCHAR)`;
  if (declared?.kind === "bytes" && type.id === "BLOB") return `to_base64(${sql})`;
  if (declared?.kind === "list" && type.id === "LIST")
    return `list_transform(${sql}, lambda ${item}: ${declaredText(item, childType(type), declared.item, depth + 1)})`;
  if (declared?.kind === "map" && type.id === "MAP") {
    const key = declaredText(`struct_extract(${item}, 'key')`, childType(type, 0), declared.key, depth + 1);
    const value = declaredText(`struct_extract(${item}, 'value')`, childType(type, 1), declared.value, depth + 1);
    const entries = (pair: string) => `list_transform(map_entries(${sql}), lambda ${item}: ${pair}(${key}, ${value}))`;
    return declared.isObject === true ? `map_from_entries(${entries("row")})` : entries("json_array");
  }
  if (declared?.kind !== "struct" || type.id !== "STRUCT") return sql;
  const fields = type.children.map((child, index) => {
    const field = declared.fields.find(({ name }) => name === child.name)?.type;
    return `${quoteName(child.name)} := ${declaredText(`struct_extract_at(${sql}, ${index + 1})`, child.type, field, depth)}`;
  });
  return `CASE WHEN ${sql} IS NOT NULL THEN struct_pack(${fields.join(", ")}) END`;
}
