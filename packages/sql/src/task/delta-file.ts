/** Writes the SQL that reads one data file of a Delta table with the table's columns, and without its deleted rows. */

import { VolleyError } from "volley";
import {
  type DeltaField,
  type DeltaFile,
  type DeltaSnapshot,
  type DeltaType,
  requireColumnMapping,
} from "volley/extend";
import { fileList, NO_HIVE_PARTITIONING, quoteName, quoteString } from "../base/sql-text.js";
import { deltaSqlType } from "../types/delta-types.js";
import { childType, type Field, type SqlType } from "../types/sql-type.js";
import type { KernelConnection } from "./kernel.js";

export interface DeltaLayout {
  readonly fields: readonly DeltaField[];
  readonly deletedRows: DeltaSnapshot["deletedRows"];
}

/** How a file holds the columns of its table. */
export interface FileView {
  /** By the table's names. `stored` is undefined if the file lacks the column, and `isPlain` if `sql` is only its name. */
  readonly columns: ReadonlyMap<
    string,
    { readonly sql: string; readonly stored: Field | undefined; readonly isPlain: boolean }
  >;
  /** True for the rows that are not deleted. Undefined if none is. */
  readonly condition: string | undefined;
  /** Files with the same key and no condition can share a scan. */
  readonly key: string;
}

type NamesById = ReadonlyMap<number, string>;

/** `path` is the local file, of which only the footer is read. */
export async function viewOfDeltaFile(
  { fields, deletedRows }: DeltaLayout,
  file: DeltaFile,
  path: string,
  connection: KernelConnection,
): Promise<FileView> {
  const all = await connection.columnsOf(`FROM read_parquet(${fileList([path])}, ${NO_HIVE_PARTITIONING})`);
  const hidden = all.find(({ name }) => ["file_row_number", "file_index"].includes(name.toLowerCase()));
  if (hidden !== undefined)
    throw new VolleyError(
      "FILE_UNSUPPORTED",
      `SQL cannot read ${file.path}, which has a column named ${hidden.name}. Use vc.deltaTable`,
    );
  requireColumnMapping(
    file.path,
    fields,
    all.map(({ name }) => name),
  );
  const names = fields.some(({ id }) => id !== undefined) ? await namesById(file, path, connection) : new Map();
  const columns = fields.map((field) => {
    const stored = findStored(field, all, names);
    const sql = stored === undefined ? "NULL" : tableValue(quoteName(stored.name), stored.type, field.type, names, 0);
    return [field.name, { sql, stored, isPlain: stored !== undefined && sql === quoteName(stored.name) }] as const;
  });
  const key = JSON.stringify(columns.map(([, { sql, stored }]) => [sql, stored?.type.sql]));
  return { columns: new Map(columns), condition: keptRows([...deletedRows(file)]), key };
}

async function namesById(file: DeltaFile, path: string, connection: KernelConnection): Promise<NamesById> {
  const query = `SELECT field_id::DOUBLE, name FROM parquet_schema(${fileList([path])}) WHERE field_id IS NOT NULL`;
  const rows = (await (await connection.run(query)).getRows()) as [number, string][];
  if (rows.length > 0) return new Map(rows);
  throw new VolleyError("FILE_DAMAGED", `${file.path} has no field ids, but its table maps columns by id`);
}

function findStored({ id, physicalName }: DeltaField, stored: readonly Field[], names: NamesById): Field | undefined {
  const wanted = id === undefined ? physicalName : names.get(id);
  return stored.find(({ name }) => name.toLowerCase() === wanted?.toLowerCase());
}

/** Renames, drops and adds the fields of structs. The caller casts the result to the table's type. */
function tableValue(sql: string, stored: SqlType, type: DeltaType, names: NamesById, depth: number): string {
  const item = `item${depth}`;
  const inner = (value: string, storedType: SqlType, of: DeltaType) =>
    tableValue(value, storedType, of, names, depth + 1);
  if (type.kind === "array" && stored.id === "LIST") {
    const element = inner(item, childType(stored), type.element);
    return element === item ? sql : `list_transform(${sql}, lambda ${item}: ${element})`;
  }
  if (type.kind === "map" && stored.id === "MAP") {
    const [key, value] = [`${item}['key']`, `${item}['value']`];
    const entry = [inner(key, childType(stored, 0), type.key), inner(value, childType(stored, 1), type.value)];
    if (entry[0] === key && entry[1] === value) return sql;
    return `map_from_entries(list_transform(map_entries(${sql}), lambda ${item}: {key: ${entry[0]}, value: ${entry[1]}}))`;
  }
  if (type.kind === "struct" && stored.id === "STRUCT") {
    const fields = type.fields.map((field, index) => {
      const child = findStored(field, stored.children, names);
      const read = child && `struct_extract(${sql}, ${quoteString(child.name)})`;
      const value = read === undefined ? "NULL" : inner(read, child!.type, field.type);
      const isSame = value === read && child === stored.children[index] && child!.name === field.name;
      return { isSame, item: `${quoteName(field.name)} := CAST(${value} AS ${deltaSqlType(field.type).sql})` };
    });
    if (fields.length === stored.children.length && fields.every(({ isSame }) => isSame)) return sql;
    return `CASE WHEN ${sql} IS NOT NULL THEN struct_pack(${fields.map(({ item }) => item).join(", ")}) END`;
  }
  // Older versions of Spark store a variant as a plain struct of its two encoded parts.
  if (type.kind === "primitive" && type.name === "variant" && stored.id === "STRUCT")
    return `variant_bytes_to_variant(struct_extract(${sql}, 'metadata') || struct_extract(${sql}, 'value'))`;
  // Spark's INT96 has no mark of UTC, so a cast between the two kinds of timestamps would apply the session's zone.
  const wanted = deltaSqlType(type).id;
  const changesKind =
    stored.id.startsWith("TIMESTAMP") && stored.id.startsWith("TIMESTAMP_TZ") !== (wanted === "TIMESTAMP_TZ");
  if (!changesKind) return sql;
  return `timezone('UTC', CAST(${sql} AS ${wanted === "TIMESTAMP_TZ" ? "TIMESTAMP" : "TIMESTAMPTZ"}))`;
}

/** The bitmap has one bit for each row from the first deleted one to the last. */
function keptRows(deleted: readonly (readonly [number, number])[]): string | undefined {
  if (deleted.length === 0) return undefined;
  const [first, end] = [deleted[0]![0], deleted.at(-1)![1]];
  const bits = Buffer.alloc(Math.ceil((end - first) / 8));
  for (const [start, stop] of deleted)
    for (let bit = start - first; bit < stop - first; bit++) bits[bit >>> 3]! |= 0x80 >> (bit & 7);
  const bit = `get_bit(CAST(from_hex('${bits.toString("hex")}') AS BIT), CAST(file_row_number - ${first} AS INTEGER))`;
  return `CASE WHEN file_row_number >= ${first} AND file_row_number < ${end} THEN ${bit} = 0 ELSE TRUE END`;
}
