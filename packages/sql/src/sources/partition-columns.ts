/** `key=value` directories: their columns, and skipping the files that a filter on them excludes. */

import { VolleyError } from "volley";
import type { InputFile } from "volley/extend";
import type { Analyzer } from "../analysis/analyzer.js";
import type { Expression } from "../logical/nodes.js";
import { partitionLiteral, partitionText } from "../task/scan-query.js";
import { canBeMisread, isMisread } from "../types/misread-text.js";
import { scalarType, type TableColumn } from "../types/sql-type.js";
import { inferText } from "./infer-text.js";
import { type Action, warn } from "./table.js";

/** Returns the keys of the files' directories, in the order of the path. */
export function partitionKeys(files: readonly InputFile[]): string[] {
  return [...new Set(files.flatMap(({ partitionValues = [] }) => partitionValues.map(([key]) => key)))];
}

export function inferPartitionColumn(name: string, files: readonly InputFile[], action: Action): TableColumn {
  const values = [...new Set(files.flatMap((file) => partitionText(file, name) ?? []))];
  const { type } = inferText(values);
  // As numbers, the directories v=1.1 and v=1.10 would be one value.
  if (type.id === "DOUBLE" && new Set(values.map(Number)).size < values.length)
    return { name, type: scalarType("VARCHAR") };
  // Programs make these names, and they do not write a double as 1.10 or 12E3. It was probably saved as a string.
  const unusual = type.id === "DOUBLE" ? values.find((value) => /\.\d+0$|^\d+e\d+$/i.test(value)) : undefined;
  if (unusual !== undefined)
    warn(
      action,
      "SCHEMA_GUESSED",
      `the directory ${name}=${unusual} is read as the number ${Number(unusual)}. To keep its text, pass a schema`,
    );
  return { name, type };
}

/** @throws INVALID_DATA if the name of a directory does not have the declared type of its column */
export async function checkPartitionColumn(
  { name, type }: TableColumn,
  files: readonly InputFile[],
  analyzer: Analyzer,
) {
  if (!canBeMisread(type)) return;
  const literals = [...new Set(files.map((file) => partitionLiteral(file, name)))];
  const table = `unnest(CAST([${literals.join(", ")}] AS VARCHAR[])) t(v)`;
  const [[value] = []] = await analyzer.query(`FROM ${table} WHERE ${isMisread("v", type, false)} LIMIT 1`);
  const path = files.find((file) => partitionText(file, name) === value)?.path;
  if (value === undefined || path === undefined) return;
  throw new VolleyError(
    "INVALID_DATA",
    `${path} is in the directory ${name}=${value}, whose value is not of type ${type.sql}, or would change. Pass a schema with a type that holds it`,
    { details: { path } },
  );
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
