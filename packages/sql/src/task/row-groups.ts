/** Chooses the row groups of a Parquet file that a scan has to read, from the statistics in its footer. */

import { fileList, NO_HIVE_PARTITIONING, quoteString } from "../base/sql-text.js";
import type { FieldReference } from "../logical/nodes.js";
import { type Field, fieldType, type SqlType, structType } from "../types/sql-type.js";
import type { KernelConnection } from "./kernel.js";
import type { Bounds, StatisticsFilter } from "./statistics.js";

/** The row groups from `first` up to `end`, which hold the rows from `firstRow` up to `endRow`. */
export interface RowGroupRun {
  readonly first: number;
  readonly end: number;
  readonly firstRow: number;
  readonly endRow: number;
}

export interface RowGroupRequest {
  /** The task's part of the file, unless it has all of it. */
  readonly within: RowGroupRun | undefined;
  readonly filter: StatisticsFilter | undefined;
  /** Returns the table's column for the name that the filter uses, unless the files do not store it. */
  readonly columnOf: (alias: string) => Field | undefined;
  readonly rowLimit: number | undefined;
}

/** Each run is a scan of its own, so beyond this number the smallest gaps between them are read too. */
const MAX_RUNS = 16;

/** Returns the path of a field as `parquet_metadata` writes it, in lower case. */
export function chunkPath(field: readonly string[]): string {
  return field.join(", ").toLowerCase();
}

/** Returns the runs to read, or undefined for the whole file, and the number of their rows if it is known. */
export async function selectRowGroups(
  path: string,
  request: RowGroupRequest,
  connection: KernelConnection,
): Promise<{ runs: RowGroupRun[] | undefined; rows: number }> {
  const { within, filter, rowLimit = Number.POSITIVE_INFINITY } = request;
  const stored = await connection.columnsOf(`FROM read_parquet(${fileList([path])}, ${NO_HIVE_PARTITIONING})`);
  // A stored column of this name would hide the row numbers that select a run.
  if (stored.some(({ name }) => name.toLowerCase() === "file_row_number")) return { runs: undefined, rows: 0 };
  const condition = filter?.((field) => boundsOf(field, structType(stored), request)) ?? "TRUE";
  const result = await connection.run(
    `SELECT any_value(row_group_num_rows)::DOUBLE, ${condition} FROM parquet_metadata(${fileList([path])})
     GROUP BY row_group_id ORDER BY row_group_id`,
  );
  const groups = (await result.getRows()) as [rows: number, mayPass: boolean][];

  const runs: RowGroupRun[] = [];
  let endRow = 0;
  let rows = 0;
  for (const [index, [count, mayPass]] of groups.entries()) {
    const firstRow = endRow;
    endRow += count;
    if (!mayPass || rows >= rowLimit || (within !== undefined && (index < within.first || index >= within.end)))
      continue;
    rows += count;
    const start = runs.at(-1)?.end === index ? runs.pop()! : { first: index, firstRow };
    runs.push({ ...start, end: index + 1, endRow });
  }
  return { runs: rows === endRow ? undefined : closeGaps(runs), rows };
}

function closeGaps(runs: readonly RowGroupRun[]): RowGroupRun[] {
  const gapBefore = (index: number) =>
    index === 0 ? Number.MAX_VALUE : runs[index]!.firstRow - runs[index - 1]!.endRow;
  const starts = new Set([...runs.keys()].sort((a, b) => gapBefore(b) - gapBefore(a)).slice(0, MAX_RUNS));
  const merged: RowGroupRun[] = [];
  for (const [index, run] of runs.entries())
    merged.push(starts.has(index) ? run : { ...merged.pop()!, end: run.end, endRow: run.endRow });
  return merged;
}

/** Returns aggregates over the rows that `parquet_metadata` has for one row group. */
function boundsOf({ column: alias, path }: FieldReference, row: SqlType, request: RowGroupRequest): Bounds | undefined {
  const column = request.columnOf(alias);
  const type = column && fieldType(column.type, path);
  if (column === undefined || type === undefined || type.children.length > 0 || type.id === "VARIANT") return undefined;
  // A file with another type than the table's may order its values differently.
  if (fieldType(row, [column.name, ...path])?.sql !== type.sql) return undefined;
  const isField = `lower(path_in_schema) = ${quoteString(chunkPath([column.name, ...path]))}`;
  // Two names may differ only in case, and the order of INT96 timestamps is undefined.
  const statistic = (value: string) =>
    `CASE WHEN count_if(${isField}) = 1 THEN any_value(${value}) FILTER (${isField} AND type <> 'INT96') END`;
  // DuckDB escapes the bytes of a bound that is not valid text, such as a truncated one.
  const bound = (name: string) =>
    statistic(`CASE WHEN NOT contains(${name}, '\\x') THEN TRY_CAST(${name} AS ${type.sql}) END`);
  return {
    type,
    min: bound("stats_min_value"),
    max: bound("stats_max_value"),
    // Writers disagree on whether a null struct counts as a null field.
    hasNulls: path.length > 0 ? "TRUE" : statistic("stats_null_count > 0"),
    hasValues: statistic("stats_null_count < row_group_num_rows"),
    hasNan: statistic("stats_nan_count > 0"),
  };
}
