/** Writes the SQL that reads one data file of a Delta or Iceberg table with the table's columns, and without its deleted rows. */

import { VolleyError } from "volley";
import {
  type DataFile,
  fieldsOfFile,
  requireColumnMapping,
  type TableField,
  type TableSnapshot,
  type TableType,
  type TableValue,
} from "volley/formats";
import { fileList, NO_HIVE_PARTITIONING, quoteName, quoteString } from "../base/sql-text.js";
import { tableSqlType } from "../types/delta-types.js";
import { childType, type Field, isTimestamp, isZoned, type SqlType } from "../types/sql-type.js";
import type { KernelConnection } from "./kernel.js";
import type { RowGroupRun } from "./row-groups.js";

export interface TableLayout {
  readonly fields: readonly TableField[];
  readonly deletedRows: TableSnapshot["deletedRows"];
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
export async function viewOfDataFile(
  { fields, deletedRows }: TableLayout,
  { file, run }: { readonly file: DataFile; readonly run?: RowGroupRun },
  path: string,
  connection: KernelConnection,
): Promise<FileView> {
  const all = await connection.columnsOf(`FROM read_parquet(${fileList([path])}, ${NO_HIVE_PARTITIONING})`);
  const hidden = all.find(({ name }) => ["file_row_number", "file_index"].includes(name.toLowerCase()));
  if (hidden !== undefined)
    throw new VolleyError(
      "FILE_UNSUPPORTED",
      `SQL cannot read ${file.path}, which has a column named ${hidden.name}. Read the table as an RDD`,
    );
  requireColumnMapping(
    file.path,
    fields,
    all.map(({ name }) => name),
  );
  const names = fields.some(({ id }) => id !== undefined) ? await namesById(path, connection) : new Map();
  const columns = fieldsOfFile(file, fields, names.size > 0).map((field) => {
    const stored = findStored(field, all, names);
    const sql =
      stored === undefined ? defaultOf(field) : tableValue(quoteName(stored.name), stored.type, field.type, names, 0);
    return [field.name, { sql, stored, isPlain: stored !== undefined && sql === quoteName(stored.name) }] as const;
  });
  const key = JSON.stringify(columns.map(([, { sql, stored }]) => [sql, stored?.type.sql]));
  return {
    columns: new Map(columns),
    condition: keptRows([...deletedRows(file, run && [run.firstRow, run.endRow])]),
    key,
  };
}

async function namesById(path: string, connection: KernelConnection): Promise<NamesById> {
  // The first element is the root of the schema.
  const query = `SELECT field_id::DOUBLE, name FROM parquet_schema(${fileList([path])}) OFFSET 1`;
  const rows = (await (await connection.run(query)).getRows()) as [number, string][];
  return new Map(rows.filter(([id]) => id !== null));
}

function findStored(
  { id, mappedNames, physicalName }: TableField,
  stored: readonly Field[],
  names: NamesById,
): Field | undefined {
  const findAny = (wanted: string) => stored.find(({ name }) => name.toLowerCase() === wanted.toLowerCase());
  if (id === undefined && mappedNames === undefined) return findAny(physicalName);
  const wanted = id === undefined ? mappedNames! : [names.get(id) ?? []].flat();
  const found = stored.find(({ name }) => wanted.includes(name));
  // DuckDB appends a number to a name that differs from an earlier one only in case.
  const isRenamed = (name: string) => findAny(name) !== undefined && stored.some((field) => field.name === `${name}_1`);
  const hidden =
    found === undefined ? wanted.find((name) => (id === undefined ? isRenamed(name) : findAny(name))) : undefined;
  if (hidden === undefined) return found;
  throw new VolleyError(
    "FILE_UNSUPPORTED",
    `SQL cannot read a file that has the column "${hidden}" and another whose name differs only in case. Read the table as an RDD`,
  );
}

function defaultOf({ type, initialDefault = null }: TableField): string {
  return initialDefault === null ? "NULL" : literalOf(type, initialDefault);
}

function literalOf(type: TableType, value: TableValue | undefined): string {
  const cast = (sql: string) => `CAST(${sql} AS ${tableSqlType(type).sql})`;
  if (value === null || value === undefined) return cast("NULL");
  if (typeof value === "string")
    return tableSqlType(type).id === "BLOB" ? `from_hex(${quoteString(value)})` : cast(quoteString(value));
  if (type.kind === "array") return cast(`[${value.map((item) => literalOf(type.element, item)).join(", ")}]`);
  if (type.kind === "map")
    return cast(
      `MAP {${value.map((pair) => `${literalOf(type.key, pair![0])}: ${literalOf(type.value, pair![1])}`).join(", ")}}`,
    );
  const fields = type.kind === "struct" ? type.fields : [];
  return `struct_pack(${fields.map((field, at) => `${quoteName(field.name)} := ${literalOf(field.type, value[at])}`).join(", ")})`;
}

/** Renames, drops and adds the fields of structs. The caller casts the result to the table's type. */
function tableValue(sql: string, stored: SqlType, type: TableType, names: NamesById, depth: number): string {
  const item = `item${depth}`;
  const inner = (value: string, storedType: SqlType, of: TableType) =>
    tableValue(value, storedType, of, names, depth + 1);
  if (type.kind === "array" && stored.id === "LIST") {
    const element = inner(item, childType(stored), type.element);
    return element === item ? sql : `list_transform(${sql}, lambda ${item}: ${element})`;
  }
  if (type.kind === "map" && stored.id === "MAP") {
    const key = `${item}['key']`;
    const value = `${item}['value']`;
    const entry = [inner(key, childType(stored, 0), type.key), inner(value, childType(stored, 1), type.value)];
    if (entry[0] === key && entry[1] === value) return sql;
    return `map_from_entries(list_transform(map_entries(${sql}), lambda ${item}: {key: ${entry[0]}, value: ${entry[1]}}))`;
  }
  if (type.kind === "struct" && stored.id === "STRUCT") {
    const fields = type.fields.map((field, index) => {
      const child = findStored(field, stored.children, names);
      const read = child && `struct_extract(${sql}, ${quoteString(child.name)})`;
      const value = read === undefined ? defaultOf(field) : inner(read, child!.type, field.type);
      const isSame = value === read && child === stored.children[index] && child!.name === field.name;
      return { isSame, item: `${quoteName(field.name)} := CAST(${value} AS ${tableSqlType(field.type).sql})` };
    });
    if (fields.length === stored.children.length && fields.every(({ isSame }) => isSame)) return sql;
    return `CASE WHEN ${sql} IS NOT NULL THEN struct_pack(${fields.map(({ item }) => item).join(", ")}) END`;
  }
  // Older versions of Spark store a variant as a plain struct of its two encoded parts.
  if (type.kind === "primitive" && type.name === "variant" && stored.id === "STRUCT") {
    // DuckDB joins the parts of a shredded variant only if the file has the annotation.
    if (stored.children.some(({ name }) => name === "typed_value"))
      return "error('a file has a shredded variant that Parquet does not mark as VARIANT. Read the table with deltaTable')";
    return `variant_bytes_to_variant(struct_extract(${sql}, 'metadata') || struct_extract(${sql}, 'value'))`;
  }
  // Some writers leave out the annotation of a string.
  if (type.kind === "primitive" && type.name === "string" && stored.id === "BLOB") return `decode(${sql})`;
  // Spark's INT96 has no mark of UTC, so a cast between the two kinds of timestamps would apply the session's zone.
  const wanted = tableSqlType(type).id;
  const changesKind = isTimestamp(stored) && isZoned(stored) !== isZoned(tableSqlType(type));
  if (!changesKind) return sql;
  // A conversion between zones would round to microseconds. Text without an offset is in UTC here.
  if (wanted === "TIMESTAMP_TZ_NS") return `CAST(CAST(${sql} AS VARCHAR) || '+00' AS TIMESTAMPTZ_NS)`;
  if (wanted === "TIMESTAMP_NS") return `make_timestamp_ns(epoch_ns(${sql}))`;
  return `timezone('UTC', CAST(${sql} AS ${wanted === "TIMESTAMP_TZ" ? "TIMESTAMP" : "TIMESTAMPTZ"}))`;
}

/** The bitmap has one bit for each row from the first deleted one to the last. */
function keptRows(deleted: readonly (readonly [number, number])[]): string | undefined {
  if (deleted.length === 0) return undefined;
  const first = deleted[0]![0];
  const end = deleted.at(-1)![1];
  const bits = Buffer.alloc(Math.ceil((end - first) / 8));
  for (const [start, stop] of deleted) {
    for (let bit = start - first; bit < stop - first; bit++) bits[bit >>> 3]! |= 0x80 >> (bit & 7);
  }
  const bit = `get_bit(CAST(from_hex('${bits.toString("hex")}') AS BIT), CAST(file_row_number - ${first} AS INTEGER))`;
  return `CASE WHEN file_row_number >= ${first} AND file_row_number < ${end} THEN ${bit} = 0 ELSE TRUE END`;
}
