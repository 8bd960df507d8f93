/** Makes the files of an append agree with those that the table already has. */

import { type VolleyContext, VolleyError } from "volley";
import { createSource, type InputFile, type Planner } from "volley/extend";
import { combineTypes, type Field, type StructType, UNKNOWN_TYPE } from "volley/schema";
import { isJsonColumn } from "../base/json-columns.js";
import type { ReferenceColumns } from "../read/format-reader.js";
import { findReference } from "../scan/read-task.js";
import type { SaveSettings } from "./save-task.js";

/** Returns the columns of the first of the files that has any. JSON has none. */
export async function findTableColumns(
  context: VolleyContext,
  planner: Planner,
  files: readonly InputFile[],
  { format, header, sep, nullValue }: SaveSettings,
): Promise<ReferenceColumns | undefined> {
  if (files.length === 0 || format === "json") return undefined;
  const syntax = { sep, quote: '"', escape: '"', nullValue, multiLine: true, hasDefaultSep: false, skip: 0 };
  const csv = format === "csv" ? { ...syntax, header, encoding: undefined } : undefined;
  const find = findReference.bind(undefined, { format, csv });
  const [reference] = await planner.collect(createSource(context, [files], find, { name: "readColumns" }));
  return reference;
}

/**
 * Returns the table's columns, in its order and with its types. `fields` are those of the rows, or empty if there are no
 * rows. The values are checked as they are written. Throws INVALID_DATA if a field has no column.
 */
export function adoptColumns(
  method: string,
  fields: readonly Field[],
  { path, columns }: ReferenceColumns,
  { format, header }: SaveSettings,
): readonly Field[] {
  const reject = (problem: string) =>
    new VolleyError("INVALID_DATA", `${method}: the rows do not fit the table that has the file ${path}: ${problem}`);
  if (format === "csv" && !header) {
    if (fields.length === 0 || fields.length === columns.length) return fields;
    throw reject(`they have ${fields.length} fields, but it has ${columns.length} columns`);
  }
  const names = columns.map(({ name }) => name);
  const extra = fields.find(({ name }) => !names.includes(name));
  if (extra !== undefined)
    throw reject(
      `it has no column "${extra.name}". Its columns are ${names.join(", ")}. To change them, overwrite the table`,
    );
  const table = columns.map(({ name, stored = UNKNOWN_TYPE }) => ({ name, type: stored }));
  const adopted = combineTypes({ kind: "struct", fields: table }, { kind: "struct", fields }, (column, field) => {
    // Arrow files store JSON as plain text, and rows may have the text of a JSON column instead of its values.
    if (format === "arrow" && column.kind === "string" && isJsonColumn(field)) return field;
    if (isJsonColumn(column) && field.kind === "string") {
      if (field.stored === "json") return field;
      throw reject(
        "they have strings for a JSON column, and those could be JSON text, as from SQL, or values. " +
          "Parse any JSON text with JSON.parse, and declare the field as z.json() in a schema",
      );
    }
    if (isJsonColumn(column)) return column;
    if (column.kind !== "unknown") return column;
    if (column.opaque !== undefined) throw reject(`Volley cannot write its columns of type ${column.opaque}`);
    return field;
  });
  return (adopted as StructType).fields;
}
