/** Rejects the old dates and timestamps of Parquet files in Spark's legacy calendar, which DuckDB would misread. */

import { legacyCalendarError, legacyCalendarLimit } from "volley/formats";
import { fileList, quoteName } from "../base/sql-text.js";
import type { SqlType } from "../types/sql-type.js";
import type { SelectedColumn, StagedFile } from "./file-scan.js";
import { footerRows } from "./footer-answers.js";
import type { KernelConnection } from "./kernel.js";

/** The Parquet types from which DuckDB reads these types in Spark's files and Delta tables. */
const PARQUET_TYPES = [
  ["DATE", "INT32"],
  ["TIMESTAMP", "INT96"],
  ["TIMESTAMP_TZ", "INT64"],
  ["TIMESTAMP_TZ", "INT96"],
] as const;

/** The entries of a footer that tell in which calendar Spark has written the file. */
export type SparkMetadata = readonly (readonly [key: string, value: string])[];

/** Returns the metadata by path, for those of the files that have any. `files` is an argument of a table function. */
export async function sparkMetadataOf(
  files: string,
  query: (sql: string) => Promise<unknown[][]>,
): Promise<Map<string, SparkMetadata>> {
  const entries = (await query(
    `SELECT file_name, key::VARCHAR AS name, coalesce(value::VARCHAR, '') FROM parquet_kv_metadata(${files})
     WHERE name = 'org.apache.spark.version' OR name LIKE 'org.apache.spark.legacy%'`,
  )) as [path: string, key: string, value: string][];
  const pathToMetadata = new Map<string, SparkMetadata>();
  for (const [path, key, value] of entries)
    pathToMetadata.set(path, [...(pathToMetadata.get(path) ?? []), [key, value]]);
  return pathToMetadata;
}

/** Throws FILE_UNSUPPORTED. Only the files whose footer announces that calendar are scanned. */
export async function rejectLegacyDates(
  files: readonly StagedFile[],
  selected: readonly SelectedColumn[],
  connection: KernelConnection,
): Promise<void> {
  const checks = selected.flatMap(({ alias, column, isStored }) =>
    PARQUET_TYPES.flatMap(([id, type]) => {
      const earliest = isStored ? earliestOf(alias, column.type, id) : undefined;
      return earliest === undefined ? [] : [{ name: column.name, type, earliest }];
    }),
  );
  if (checks.length === 0) return;
  const query = async (sql: string) => (await connection.run(sql)).getRows();
  const unread = files.flatMap(({ localPath, part }) => (part.sparkMetadata === undefined ? [localPath] : []));
  const ofFooters = (sql: string) => footerRows(sql, unread, connection);
  const pathToMetadata = unread.length === 0 ? undefined : await sparkMetadataOf(fileList(unread), ofFooters);
  for (const file of files) {
    const metadata = new Map(file.part.sparkMetadata ?? pathToMetadata?.get(file.localPath));
    for (const { name, type, earliest } of checks) {
      const limit = legacyCalendarLimit(metadata, type);
      if (limit === undefined) continue;
      const old = await query(`SELECT 1 FROM (${file.query}) WHERE epoch_ms(${earliest}) < ${limit.getTime()} LIMIT 1`);
      if (old.length > 0) throw legacyCalendarError(file.part.file.path, name, limit);
    }
  }
}

/** Returns an expression for the least value of the type `id` within a value, or undefined if it can have none. */
function earliestOf(value: string, type: SqlType, id: string, depth = 0): string | undefined {
  if (type.id === id) return value;
  const parts = type.children.flatMap(({ name, type: child }, index) => {
    if (type.id === "STRUCT") return earliestOf(`(${value}).${quoteName(name)}`, child, id, depth) ?? [];
    const list = type.id === "MAP" ? `map_${index === 0 ? "keys" : "values"}(${value})` : value;
    const item = earliestOf(`item${depth}`, child, id, depth + 1);
    return item === undefined ? [] : [`list_min(list_transform(${list}, lambda item${depth}: ${item}))`];
  });
  return parts.length === 0 ? undefined : `least(${parts.join(", ")})`;
}
