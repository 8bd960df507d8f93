/** `key=value` directories: their columns, and skipping the files that a filter on them excludes. */

import type { InputFile } from "volley/extend";
import type { Analyzer } from "../analysis/analyzer.js";
import type { Expression } from "../logical/nodes.js";
import { partitionLiteral } from "../task/scan-query.js";
import { INSTANT, scalarType, type TableColumn } from "../types/sql-type.js";

/** The types that DuckDB tries, in this order, with the form that a value must have. */
const CANDIDATE_TYPES = [
  ["DATE", /^\d{4}-\d\d?-\d\d?$/],
  ["TIMESTAMP", /^\d{4}-\d\d?-\d\d?([ T][\d:.]+)?$/],
  [INSTANT.sql, /^\d{4}-\d\d?-\d\d?([ T][\d:.]+(Z|[+-]\d\d(:\d\d)?)?)?$/],
  ["BIGINT", /^-?(0|[1-9]\d*)$/],
] as const;

/** Returns the keys of the files' directories, sorted as DuckDB sorts them. */
export function partitionKeys(files: readonly InputFile[]): string[] {
  return [...new Set(files.flatMap(({ partitionValues = [] }) => partitionValues.map(([key]) => key)))].sort();
}

export async function inferPartitionColumn(
  name: string,
  files: readonly InputFile[],
  analyzer: Analyzer,
): Promise<TableColumn> {
  const literals = [...new Set(files.map((file) => partitionLiteral(file, name)))].filter(
    (literal) => literal !== "NULL",
  );
  for (const [type, form] of CANDIDATE_TYPES) {
    if (literals.length === 0 || !literals.every((literal) => form.test(literal.slice(1, -1)))) continue;
    const failures = await analyzer.query(
      `FROM unnest([${literals.join(", ")}]) t(v) WHERE TRY_CAST(v AS ${type}) IS NULL`,
    );
    if (failures.length === 0) return { name, type: type === INSTANT.sql ? INSTANT : scalarType(type) };
  }
  return { name, type: scalarType("VARCHAR") };
}

/** Returns the files whose directories pass the conditions that read only `columns`. */
export async function prunePartitions(
  files: readonly InputFile[],
  columns: readonly { readonly alias: string; readonly column: TableColumn }[],
  conditions: readonly Expression[],
  analyzer: Analyzer,
  literalOf = partitionLiteral,
): Promise<readonly InputFile[]> {
  const isAvailable = (name: string) => columns.some(({ alias }) => alias === name);
  const usable = conditions.filter((condition) => !condition.volatile && condition.columns.every(isAvailable));
  if (columns.length === 0 || usable.length === 0 || files.length === 0) return files;

  // The files of a table's partition share one array of values.
  const known = new Map<object, string>();
  const valuesOf = (file: InputFile) => {
    const key = file.partitionValues ?? file;
    const values =
      known.get(key) ??
      columns.map(({ column }) => `CAST(${literalOf(file, column.name)} AS ${column.type.sql})`).join(", ");
    known.set(key, values);
    return values;
  };
  const directories = [...new Set(files.map(valuesOf))];
  // TRY keeps a directory for which a condition fails, because other conditions may exclude all of its rows.
  const passing = await analyzer.query(
    `SELECT position FROM (VALUES ${directories.map((values, index) => `(${index}, ${values})`).join(", ")})
     AS directories(position, ${columns.map(({ alias }) => alias).join(", ")})
     WHERE ${usable.map(({ sql }) => `coalesce(TRY(coalesce(${sql}, FALSE)), TRUE)`).join(" AND ")}`,
  );
  const kept = new Set(passing.map(([position]) => directories[Number(position)]));
  return files.filter((file) => kept.has(valuesOf(file)));
}
