/** Finds the statistics of the data files that DuckDB has written for a Delta table. */

import type { DuckDBMapValue, DuckDBValue } from "@duckdb/node-api";
import type { DeltaFileLayout, FieldStatistics, TableField, TableType } from "volley/formats";
import { fileList, NO_HIVE_PARTITIONING, quoteName } from "../base/sql-text.js";
import type { KernelConnection } from "./kernel.js";

/** See `FieldStatistics`. */
const STRING_CHARACTERS = 257;

interface DataFile {
  readonly path: string;
  readonly rows: number;
  /** What COPY returns as `column_statistics`: the statistics of the footer, over all row groups. */
  readonly statistics?: DuckDBValue | undefined;
}

/**
 * Returns the statistics of each indexed field, by the path of the file. DuckDB reports no bounds of a field that has
 * long text without ASCII, so those are computed from the file.
 */
export async function statisticsOfFiles(
  { indexed }: DeltaFileLayout,
  files: readonly DataFile[],
  connection: KernelConnection,
): Promise<Map<string, FieldStatistics[]>> {
  const pathToStatistics = new Map<string, FieldStatistics[]>();
  for (const file of files) {
    const reported = mapOf(file.statistics);
    const statistics: FieldStatistics[] = [];
    for (const path of indexed) {
      const { type } = path.at(-1)!;
      const values = mapOf(reported.get(columnSql(path)));
      const text = (name: string) => (values.get(name) ?? undefined) as string | undefined;
      const nulls = text("null_count");
      const nullCount = nulls === undefined ? undefined : Number(nulls);
      const min = text("min");
      const max = text("max");
      if (text("has_nan") === "true" || nullCount === file.rows || isNamed(type, "binary"))
        statistics.push({ nullCount });
      else if (min === undefined || max === undefined)
        statistics.push({ nullCount, ...(await computeBounds(file, path, connection)) });
      else statistics.push({ nullCount, min, max });
    }
    pathToStatistics.set(file.path, statistics);
  }
  return pathToStatistics;
}

async function computeBounds(file: DataFile, path: readonly TableField[], connection: KernelConnection) {
  const { type } = path.at(-1)!;
  // The cast is for JSON.
  const value = `file.${columnSql(path)}${isNamed(type, "string") ? "::VARCHAR" : ""}`;
  const result = await connection.run(
    `SELECT ${boundText(`min(${value})`, type)}, ${boundText(`max(${value})`, type)}
     FROM read_parquet(${fileList([file.path])}, ${NO_HIVE_PARTITIONING}) AS file`,
  );
  const [[min, max]] = (await result.getRows()) as [(string | null)[]];
  return { min: min ?? undefined, max: max ?? undefined };
}

function boundText(sql: string, type: TableType): string {
  if (isNamed(type, "string")) return `left(${sql}, ${STRING_CHARACTERS})`;
  return isNamed(type, "timestamp") ? `timezone('UTC', ${sql})::VARCHAR || '+00'` : `${sql}::VARCHAR`;
}

function columnSql(path: readonly TableField[]): string {
  return path.map(({ physicalName }) => quoteName(physicalName)).join(".");
}

function isNamed(type: TableType, name: string): boolean {
  return type.kind === "primitive" && type.name === name;
}

function mapOf(map: DuckDBValue | undefined): Map<DuckDBValue, DuckDBValue> {
  return new Map((map as DuckDBMapValue | null | undefined)?.entries.map(({ key, value }) => [key, value]));
}
