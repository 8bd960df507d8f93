/** Reads the Parquet files of a table whose columns are missing or have other types in some of them. */

import { warnOnce } from "volley/internal";
import { childPath } from "volley/schema";
import { fileList, NO_HIVE_PARTITIONING, quoteName, quoteString } from "../base/sql-text.js";
import { anyScalar, isRounded } from "../types/changed-values.js";
import { containsInstant, int96AsInstants, int96Query, withInt96Instants } from "../types/parquet-instants.js";
import { type Field, fieldType, isFloat, isInteger, type SqlType, structType } from "../types/sql-type.js";
import type { KernelConnection } from "./kernel.js";

/** SQL for the columns that a file does not store with the table's type, by name. */
export type Conversions = ReadonlyMap<string, string>;

/** What the result of a query has of a table. A column or a field that only later files have would belong there too. */
export interface Returned {
  /** Whether it has all columns without having listed them. */
  readonly isWhole: boolean;
  /** The columns that it has unchanged. */
  readonly columns: readonly string[];
}

const MERGE_ADVICE = "Read the files with mergeSchema: true";
const SEPARATE_ADVICE = "Read the files separately, and cast the column";

/** Whether an error comes from one of the conversions. */
export function isConversionError(text: string): boolean {
  return text.includes(MERGE_ADVICE) || text.includes(SEPARATE_ADVICE);
}

/**
 * Returns the conversions of each file, by its path. Files with the same types get the same object, and only those may
 * share a scan: DuckDB casts all files of a scan to the types of the first one, which need not be the table's.
 * Warns if a file has fields that the table lacks. If the schemas are merged, DuckDB does the conversions, except for the
 * files whose values it might round.
 */
export async function conversionsOf(
  paths: readonly string[],
  table: SqlType,
  columns: readonly Field[],
  connection: KernelConnection,
  isMerged: boolean,
  returned: Returned = { isWhole: false, columns: [] },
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
    const file = fileList([alike[0]!]);
    const read = structType(await connection.columnsOf(`FROM read_parquet(${file}, ${NO_HIVE_PARTITIONING})`));
    warnOfIgnoredFields(read, table, returned);
    const hasInstants = columns.some(({ type }) => containsInstant(type));
    const flags = hasInstants ? await (await connection.run(int96Query(file))).getRows() : [];
    const row = structType(withInt96Instants(read.children, flags));
    const values = columns.map(({ name, type }) => storedValue(name, read, containsInstant(type) ? row : read));
    const needsConversion = (column: Field, { sql, type }: StoredValue) =>
      sql !== quoteName(column.name) || (type && anyScalar("", type, column.type, isRoundedToDouble));
    if (isMerged && !columns.some((column, index) => needsConversion(column, values[index]!))) continue;
    const key = JSON.stringify(values.map(({ sql, type }) => [sql, type?.sql]));
    const entries = columns.flatMap((column, index) => {
      const value = values[index]!;
      const isSame = value.type?.sql === column.type.sql && value.sql === quoteName(column.name);
      return isSame ? [] : [[column.name, convert(column, value, isMerged)] as const];
    });
    if (!typesToConversions.has(key)) typesToConversions.set(key, new Map(entries));
    for (const path of alike) pathToConversions.set(path, typesToConversions.get(key)!);
  }
  return pathToConversions;
}

/** A column of one file. It has no type if the file lacks it. */
interface StoredValue {
  readonly sql: string;
  readonly type: SqlType | undefined;
}

function storedValue(name: string, read: SqlType, row: SqlType): StoredValue {
  const asRead = fieldType(read, [name]);
  const type = fieldType(row, [name]);
  return { sql: asRead && type ? int96AsInstants(quoteName(name), asRead, type) : quoteName(name), type };
}

function warnOfIgnoredFields(row: SqlType, table: SqlType, { isWhole, columns }: Returned): void {
  const ignored = missingFields(row, table);
  if (ignored.length === 0) return;
  const returned = row.children.filter(({ name }) => columns.some((each) => each.toLowerCase() === name.toLowerCase()));
  const isLost = isWhole || missingFields(structType(returned), table).length > 0;
  const names = ignored.map((name) => `"${name}"`).join(", ");
  warnOnce(
    isLost ? "COLUMNS_LEFT_OUT" : "FIELD_NOT_READ",
    `read.parquet ignores ${names}, which some files have but the first one lacks. ${MERGE_ADVICE}, or pass a schema with the columns that you want`,
  );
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
function convert({ name, type }: Field, { sql: value, type: stored }: StoredValue, isMerged: boolean): string {
  const fail = (problem: string, advice: string) => `error(${quoteString(`${problem}. ${advice}`)})`;
  if (stored === undefined)
    return isMerged ? "NULL" : fail(`column "${name}" of the first file is missing`, MERGE_ADVICE);
  const toDouble = anyScalar(value, stored, type, isRoundedToDouble);
  const test = isMerged ? toDouble : anyScalar(value, stored, type, isRounded);
  if (test === undefined) return value;
  const target = isMerged ? "the merged type" : "the first file's type";
  const problem = `column "${name}" has a ${stored.sql} value that ${target}, ${type.sql}, would round`;
  // The merged type of an integer and a DOUBLE is DOUBLE, so merging does not help.
  return `CASE WHEN ${test} THEN ${fail(problem, test === toDouble ? SEPARATE_ADVICE : MERGE_ADVICE)} ELSE ${value} END`;
}

function isRoundedToDouble(value: string, stored: SqlType, type: SqlType): string | undefined {
  return isFloat(type) && isInteger(stored) ? isRounded(value, stored, type) : undefined;
}
