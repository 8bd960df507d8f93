/** Parses the definitions of columns, with Spark's names for types. */

import { VolleyError } from "volley";
import type { TableField, TableType } from "volley/formats";
import { tableSqlType } from "../../types/delta-types.js";
import { Cursor, unsupportedStatement } from "./cursor.js";
import { tokenize } from "./tokens.js";

const DECIMAL_DIGITS_MAX = 38;
/** Each entry has Delta's name for a type, and then its synonyms. */
const PRIMITIVES = [
  ["string"],
  ["boolean"],
  ["binary"],
  ["byte", "tinyint"],
  ["short", "smallint"],
  ["integer", "int"],
  ["long", "bigint"],
  ["float", "real"],
  ["double"],
  ["date"],
  ["timestamp", "timestamp_ltz"],
  ["timestamp_ntz"],
];

/** Parses a schema such as `id int, tags array<string>`, or one struct. Throws INVALID_ARGUMENT. */
export function parseSchema(text: string, method: string): readonly TableField[] {
  const type = parseSchemaType(text, method, ["struct <"]);
  return type.kind === "struct" ? type.fields : [];
}

/** Like `parseSchema`. The text is one type, instead of fields, if it begins with one of `openings`. */
export function parseSchemaType(text: string, method: string, openings: readonly string[]): TableType {
  try {
    const cursor = new Cursor(text, tokenize([text]));
    const type = cursor.sees(...openings) ? parseType(cursor) : parseNested("struct", cursor);
    cursor.end();
    return type;
  } catch (error) {
    if (!VolleyError.is(error)) throw error;
    const reason = error.message
      .replace("the statement", "It")
      .replace(" by execute", "")
      .replace(/; docs.*/, "");
    throw new VolleyError(
      "INVALID_ARGUMENT",
      `${method} takes a schema in Spark's DDL, such as "id int, tags array<string>", not ${JSON.stringify(text)}. ${reason}`,
    );
  }
}

/** Parses a type such as `array<int>`. Returns undefined for a name that only DuckDB has, such as `int[]` or `uuid`. */
export function sparkType(text: string): TableType | undefined {
  const isNested = /^\s*(array|map|struct)\s*</i.test(text);
  try {
    const cursor = new Cursor(text, tokenize([text]));
    const { type } = parseColumnAfter("", cursor);
    cursor.end();
    return type;
  } catch (error) {
    if (!VolleyError.is(error)) throw error;
    if (isNested) throw new VolleyError("SQL_ANALYSIS", `'${text}' is not a type: ${error.message}`);
    return undefined;
  }
}

/** Returns a type as DuckDB reads it. DuckDB has Spark's names for scalars, but writes nested types differently. */
export function duckDbType(written: string): string {
  const type = sparkType(written);
  if (type === undefined || type.kind === "primitive" || type.kind === "decimal") return written;
  return `${tableSqlType(type).sql}${/\snot\s+null\s*$/i.exec(written)?.[0] ?? ""}`;
}

export function parseColumn(cursor: Cursor): TableField {
  if (cursor.sees("constraint", "primary key", "foreign key")) throw cursor.unsupported();
  const [name = "", field] = cursor.name();
  if (field !== undefined) throw unsupportedStatement("Adding a nested field", "save rows with mergeSchema");
  return parseColumnAfter(name, cursor);
}

/** Parses what follows the name of a column or a field. */
export function parseColumnAfter(name: string, cursor: Cursor): TableField {
  cursor.accept(":");
  const type = parseType(cursor);
  let isNotNull = cursor.accept("not null");
  const comment = cursor.accept("comment") ? cursor.string() : undefined;
  isNotNull ||= cursor.accept("not null");
  return { name, physicalName: name, type, declaration: { isNotNull, comment } };
}

function parseType(cursor: Cursor): TableType {
  // In `struct<a:int>`, the type looks like a parameter.
  const written = cursor.take("a type", "word", "parameter").text.toLowerCase();
  const name = PRIMITIVES.find((names) => names.includes(written))?.[0];
  if (name !== undefined) return { kind: "primitive", name };
  if (["decimal", "dec", "numeric"].includes(written)) return parseDecimal(cursor);
  if (written.endsWith("char")) throw unsupportedStatement(`The type ${written.toUpperCase()}`, "use STRING");
  if (written !== "array" && written !== "map" && written !== "struct")
    throw unsupportedStatement(`The type ${written.toUpperCase()}`);
  cursor.expect("<");
  const type = parseNested(written, cursor);
  cursor.closeType();
  return type;
}

function parseNested(kind: "array" | "map" | "struct", cursor: Cursor): TableType {
  if (kind === "struct") return { kind, fields: cursor.list(parseColumn) };
  const first = parseType(cursor);
  if (kind === "array") return { kind, element: first };
  cursor.expect(",");
  return { kind, key: first, value: parseType(cursor) };
}

function parseDecimal(cursor: Cursor): TableType {
  const digits = cursor.next?.kind === "(" ? cursor.listInBrackets((inner) => inner.number()) : [];
  const [precision = 10, scale = 0] = digits;
  const isInRange = precision >= 1 && precision <= DECIMAL_DIGITS_MAX && scale <= precision;
  if (isInRange && digits.length <= 2 && digits.every(Number.isInteger)) return { kind: "decimal", precision, scale };
  throw new VolleyError(
    "SQL_PARSE",
    `DECIMAL needs a precision from 1 to ${DECIMAL_DIGITS_MAX}, and a scale that is not larger`,
  );
}
