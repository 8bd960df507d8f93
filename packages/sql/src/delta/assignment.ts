/** Converts a value that INSERT, UPDATE or MERGE assigns to a column. Unlike a save, they use Spark's CAST, which may round. */

import { VolleyError } from "volley";
import { quoteName } from "../base/sql-text.js";
import { isSameName } from "../execution/saved-columns.js";
import { sparkCast, sparkName } from "../spark/casts.js";
import { Operand } from "../spark/operand.js";
import { eachItem, once } from "../spark/templates.js";
import { childType, type Field, fieldType, isOneOf, type SqlType } from "../types/sql-type.js";

/**
 * How the fields of structs are paired. In an INSERT that names its columns, Delta for Spark may still pair fields by position,
 * so "both" requires the names and the positions to agree. "evolving" goes by name, and a value may lack fields of its column.
 */
type Matching = "name" | "position" | "both" | "evolving";

/** A field that the value lacks is null, or else that of `old`, the value that UPDATE SET * replaces. */
export function assignedValue(sql: string, from: SqlType, column: Field, matching: Matching, old?: string): string {
  const { name, type: to } = column;
  if (from.sql === to.sql) return sql;
  const cast = (value: string) => `CAST(${value} AS ${to.sql})`;
  const mismatch = () =>
    new VolleyError(
      "SQL_ANALYSIS",
      `the column "${name}" needs the type ${to.sql}, and cannot be assigned a ${from.sql}`,
    );
  const part = (value: string, index: number, fromIndex = index, oldPart?: string) =>
    assignedValue(value, childType(from, fromIndex), { name, type: childType(to, index) }, matching, oldPart);

  if (from.id === "SQLNULL" || (from.id === "VARCHAR" && to.id === "VARCHAR")) return cast(sql);
  if (to.children.length === 0) return cast(sparkCast(new Operand(sql, from), sparkName(to), { instead: "try_cast" }));
  if (to.id === "LIST" && isOneOf(from, "LIST", "ARRAY")) return cast(eachItem(sql, (item) => part(item, 0)));
  const fits =
    matching === "evolving"
      ? from.children.every((field) => to.children.some((other) => isSameName(other.name, field.name)))
      : to.children.length === from.children.length;
  if (to.id !== from.id || !fits) throw mismatch();
  if (to.id === "MAP") {
    const entry = (item: string) =>
      `struct_pack(k := ${part(`struct_extract(${item}, 'key')`, 0)}, v := ${part(`struct_extract(${item}, 'value')`, 1)})`;
    return cast(`map_from_entries(${eachItem(`map_entries(${sql})`, entry)})`);
  }
  return once([sql], (struct) => {
    const fields = to.children.map((field, index) => {
      const at =
        matching !== "position" ? from.children.findIndex((other) => isSameName(other.name, field.name)) : index;
      const oldPart = old && `struct_extract_at(${old}, ${index + 1})`;
      if (at < 0 && matching === "evolving") return `${quoteName(field.name)} := ${oldPart ?? "NULL"}`;
      if (at < 0 || (matching === "both" && at !== index)) throw mismatch();
      return `${quoteName(field.name)} := ${part(`struct_extract_at(${struct}, ${at + 1})`, index, at, oldPart)}`;
    });
    const keepsOld = old !== undefined && lacksFields(from, to) ? ` OR ${old} IS NOT NULL` : "";
    return `CASE WHEN ${struct} IS NOT NULL${keepsOld} THEN ${cast(`struct_pack(${fields.join(", ")})`)} END`;
  });
}

/** Whether a struct lacks a field of another, also in a struct inside it. */
function lacksFields(from: SqlType, to: SqlType): boolean {
  if (from.id !== "STRUCT" || to.id !== "STRUCT") return false;
  return to.children.some(({ name, type }) => {
    const given = fieldType(from, [name]);
    return given === undefined || lacksFields(given, type);
  });
}
