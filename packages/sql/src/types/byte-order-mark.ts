/** DuckDB's Node binding drops a U+FEFF at the start of every string that it returns, so queries double that character. */

import { quoteName } from "../base/sql-text.js";
import { childType, listType, type SqlType, structType, transferType } from "./sql-type.js";

/** Returns the expression by which a query passes a value of `type` to JavaScript. */
export function toTransfer(sql: string, type: SqlType, transfer = transferType(type)): string {
  return keepByteOrderMarks(`CAST(${sql} AS ${transfer.sql})`, type);
}

/** Returns the expression that reaches JavaScript as the value of `sql`, which has been cast to its transfer type. */
export function keepByteOrderMarks(sql: string, type: SqlType, depth = 0): string {
  if (!hasText(type)) return sql;
  if (type.id === "VARCHAR") return `regexp_replace(${sql}, '^\\x{FEFF}', chr(65279) || chr(65279))`;
  if (type.id === "MAP")
    return `map_from_entries(${keepByteOrderMarks(`map_entries(${sql})`, listType(structType(type.children)), depth)})`;
  if (type.id !== "STRUCT")
    return `list_transform(${sql}, lambda x${depth}: ${keepByteOrderMarks(`x${depth}`, childType(type), depth + 1)})`;
  const fields = type.children.map(
    (field, index) =>
      `${quoteName(field.name)} := ${keepByteOrderMarks(`struct_extract_at(${sql}, ${index + 1})`, field.type, depth)}`,
  );
  return `CASE WHEN ${sql} IS NOT NULL THEN struct_pack(${fields.join(", ")}) END`;
}

function hasText({ id, children }: SqlType): boolean {
  return (
    id === "VARCHAR" || (["LIST", "ARRAY", "MAP", "STRUCT"].includes(id) && children.some(({ type }) => hasText(type)))
  );
}
