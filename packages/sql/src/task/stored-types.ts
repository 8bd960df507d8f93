/** Reads the Parquet files of a table whose columns are missing or have other types in some of them. */

import { childPath, warnOnce } from "volley/extend";
import { fileList, NO_HIVE_PARTITIONING, quoteName, quoteString } from "../base/sql-text.js";
import { childType, type Field, fieldType, type SqlType, structType } from "../types/sql-type.js";
import type { KernelConnection } from "./kernel.js";

/** SQL for the columns that a file does not store with the table's type, by name. */
export type Conversions = ReadonlyMap<string, string>;

export const MERGE_ADVICE = "Read the files with mergeSchema: true";

/**
 * Returns the conversions of each file, by its path. Files with the same types get the same object, and only those may
 * share a scan: DuckDB casts all files of a scan to the types of the first one, which need not be the table's.
 * Warns if a file has fields that the table lacks.
 */
export async function conversionsOf(
  paths: readonly string[],
  table: SqlType,
  columns: readonly Field[],
  connection: KernelConnection,
): Promise<Map<string, Conversions>> {
  const element =
    "[name, type, type_length, repetition_type, converted_type, logical_type], num_children, scale, precision";
  const result = await connection.run(
    `SELECT list(file_name) FROM (
       SELECT file_name, list(row(${element}) ORDER BY column_id) AS elements
       FROM parquet_schema(${fileList(paths)}) GROUP BY file_name
     ) GROUP BY elements`,
  );
  const typesToConversions = new Map<string, Conversions>();
  const pathToConversions = new Map<string, Conversions>();
  for (const [alike] of (await result.getRowsJS()) as [string[]][]) {
    const file = `read_parquet(${fileList([alike[0]!])}, ${NO_HIVE_PARTITIONING})`;
    const row = structType(await connection.columnsOf(`FROM ${file}`));
    warnOfIgnoredFields(row, table);
    const types = columns.map(({ name }) => fieldType(row, [name]));
    const key = JSON.stringify(types.map((type) => type?.sql));
    const entries = columns.flatMap((column, index) =>
      types[index]?.sql === column.type.sql ? [] : [[column.name, convert(column, types[index])] as const],
    );
    if (!typesToConversions.has(key)) typesToConversions.set(key, new Map(entries));
    for (const path of alike) pathToConversions.set(path, typesToConversions.get(key)!);
  }
  return pathToConversions;
}

function warnOfIgnoredFields(row: SqlType, table: SqlType): void {
  const ignored = missingFields(row, table);
  if (ignored.length === 0) return;
  const names = ignored.map((name) => `"${name}"`).join(", ");
  warnOnce(`read.parquet ignores ${names}, which some files have but the first one lacks. ${MERGE_ADVICE}`);
}

/** Returns the paths of the struct fields that `stored` has and `type` lacks. */
function missingFields(stored: SqlType, type: SqlType, path = ""): string[] {
  if (stored.id !== type.id) return [];
  return stored.children.flatMap((child, index) => {
    const isField = stored.id === "STRUCT";
    const known = isField ? fieldType(type, [child.name]) : type.children[index]?.type;
    const at = isField ? childPath(path, child.name) : `${path}[]`;
    return known === undefined ? [at] : missingFields(child.type, known, at);
  });
}

/** Returns an expression that fails if the column is missing, or if the cast to the table's type rounds a value. */
function convert({ name, type }: Field, stored: SqlType | undefined): string {
  const value = quoteName(name);
  const fail = (problem: string) => `error(${quoteString(`${problem}. ${MERGE_ADVICE}`)})`;
  if (stored === undefined) return fail(`column "${name}" of the first file is missing`);
  const test = isRounded(value, stored, type);
  if (test === undefined) return value;
  const problem = `column "${name}" has a ${stored.sql} value that the first file's type, ${type.sql}, would round`;
  return `CASE WHEN ${test} THEN ${fail(problem)} ELSE ${value} END`;
}

/** Returns the condition that a cast changes a value at any depth, or undefined if it cannot. */
function isRounded(value: string, stored: SqlType, type: SqlType, depth = 0): string | undefined {
  if (stored.sql === type.sql) return undefined;
  const anyOf = (tests: (string | undefined)[]) => tests.filter(Boolean).join(" OR ") || undefined;
  const inList = (list: string, index: number) => {
    const test = isRounded(`x${depth}`, childType(stored, index), childType(type, index), depth + 1);
    return test && `list_contains(list_transform(${list}, lambda x${depth}: ${test}), TRUE)`;
  };
  if (stored.id === "LIST" && type.id === "LIST") return inList(value, 0);
  if (stored.id === "MAP" && type.id === "MAP")
    return anyOf([inList(`map_keys(${value})`, 0), inList(`map_values(${value})`, 1)]);
  if (stored.id === "STRUCT" && type.id === "STRUCT") {
    return anyOf(
      stored.children.map((child) => {
        const target = fieldType(type, [child.name]);
        return target && isRounded(`struct_extract(${value}, ${quoteString(child.name)})`, child.type, target, depth);
      }),
    );
  }
  if (["DOUBLE", "VARCHAR", "VARIANT"].includes(type.id) || stored.id === "SQLNULL") return undefined;
  return `TRY_CAST(CAST(${value} AS ${type.sql}) AS ${stored.sql}) IS DISTINCT FROM ${value}`;
}
