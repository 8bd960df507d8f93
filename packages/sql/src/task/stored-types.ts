/** Reads the Parquet files of a table whose columns are missing or have other types in some of them. */

import { similarColumn } from "volley/formats";
import { durationUnits, warnOnce } from "volley/internal";
import { childPath } from "volley/schema";
import { fileList, NO_HIVE_PARTITIONING, quoteName, quoteString } from "../base/sql-text.js";
import { anyScalar, isRounded } from "../types/changed-values.js";
import { containsInstant, int96AsInstants, int96Query, withInt96Instants } from "../types/parquet-instants.js";
import {
  type Field,
  fieldType,
  isFloat,
  isInteger,
  type SqlType,
  structType,
  type TableColumn,
} from "../types/sql-type.js";
import { askFooters, footerRows } from "./footer-answers.js";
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

/** DuckDB reads a decimal with more digits as a DOUBLE. */
export const DECIMAL_DIGITS_MAX = 38;
const DECIMAL_ADVICE = "Declare it in a zod schema, as z.string() to keep all digits or as z.number() to round them";
const MERGE_ADVICE = "Read the files with mergeSchema: true";
const SEPARATE_ADVICE = "Read the files separately, and cast the column";
const RENAME_ADVICE = "after reading the files separately";

/** Whether an error comes from one of the conversions. */
export function isConversionError(text: string): boolean {
  return [MERGE_ADVICE, SEPARATE_ADVICE, RENAME_ADVICE, DECIMAL_ADVICE].some((advice) => text.includes(advice));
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
  columns: readonly TableColumn[],
  connection: KernelConnection,
  isMerged: boolean,
  returned: Returned = { isWhole: false, columns: [] },
): Promise<Map<string, Conversions>> {
  const element =
    "[name, type, type_length, repetition_type, converted_type, logical_type], num_children, scale, precision";
  const groups = await footerRows(
    `SELECT list(file_name), bool_or(is_wide) FROM (
       SELECT file_name, bool_or(precision > ${DECIMAL_DIGITS_MAX}) AS is_wide, list(row(${element}) ORDER BY column_id) AS elements
       FROM parquet_schema(${fileList(paths)}) GROUP BY file_name
     ) GROUP BY elements`,
    paths,
    connection,
  );
  const refusals = await otherUnits(paths, columns, connection);
  const typesToConversions = new Map<string, Conversions>();
  const pathToConversions = new Map<string, Conversions>();
  for (const [alike, isWide] of groups as [string[], boolean | null][]) {
    const first = alike.slice(0, 1);
    const file = fileList(first);
    for (const [name, problem] of isWide === true ? await wideDecimals(file, columns, connection) : [])
      refusals.push(...alike.map((path): Refusal => [path, name, problem]));
    const scan = `FROM read_parquet(${file}, ${NO_HIVE_PARTITIONING})`;
    const read = structType(await askFooters(scan, first, (sql) => connection.columnsOf(sql)));
    const similar = similarFields(read, table);
    for (const [name, problem] of similar) refusals.push(...alike.map((path): Refusal => [path, name, problem]));
    warnOfIgnoredFields(read, table, returned, similar[0]?.[1]);
    const hasInstants = columns.some(({ type }) => containsInstant(type));
    const flags = hasInstants ? await footerRows(int96Query(file), first, connection) : [];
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
  // A query that does not use the column never evaluates its error.
  for (const [path, name, problem] of refusals)
    pathToConversions.set(path, new Map(pathToConversions.get(path)).set(name, `error(${quoteString(problem)})`));
  return pathToConversions;
}

/** A column that DuckDB would misread in a file. */
type Refusal = [path: string, column: string, problem: string];

/** Returns the problems by column. One that a zod schema declares as a number may be rounded. */
async function wideDecimals(file: string, columns: readonly TableColumn[], connection: KernelConnection) {
  const query = `SELECT name, num_children, precision FROM parquet_schema(${file}) ORDER BY column_id OFFSET 1`;
  const problems = new Map<string, string>();
  let column: TableColumn | undefined;
  let remaining = 0;
  for (const [name, children, precision] of await (await connection.run(query)).getRows()) {
    // The elements are a tree in preorder.
    if (remaining === 0) column = columns.find((each) => each.name.toLowerCase() === String(name).toLowerCase());
    remaining = Math.max(remaining, 1) + Number(children) - 1;
    if (column === undefined || column.declared !== undefined || Number(precision) <= DECIMAL_DIGITS_MAX) continue;
    const problem = `has decimals of ${precision} digits, and those of SQL have at most ${DECIMAL_DIGITS_MAX}`;
    problems.set(column.name, `column "${column.name}" ${problem}. ${DECIMAL_ADVICE}`);
  }
  return problems;
}

/** Returns the query for the name and the Arrow schema of each file that has one. See `durationUnits`. */
export function arrowSchemaQuery(files: string): string {
  return `SELECT file_name, value::VARCHAR FROM parquet_kv_metadata(${files}) WHERE key::VARCHAR = 'ARROW:schema'`;
}

async function otherUnits(paths: readonly string[], columns: readonly TableColumn[], connection: KernelConnection) {
  const durations = columns.filter(({ units }) => units !== undefined);
  const rows = durations.length === 0 ? [] : await (await connection.run(arrowSchemaQuery(fileList(paths)))).getRows();
  return rows.flatMap(([path, schema]) =>
    durations.flatMap(({ name, units }): Refusal[] => {
      const own = durationUnits(String(schema)).get(name)?.join(", ") ?? units;
      const problem = `column "${name}" counts time in ${own}, but in ${units} in an earlier file. ${SEPARATE_ADVICE}`;
      return own === units ? [] : [[String(path), name, problem]];
    }),
  );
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

function warnOfIgnoredFields(row: SqlType, table: SqlType, { isWhole, columns }: Returned, similar?: string): void {
  const ignored = missingFields(row, table);
  if (ignored.length === 0) return;
  const returned = row.children.filter(({ name }) => columns.some((each) => each.toLowerCase() === name.toLowerCase()));
  const isLost = isWhole || missingFields(structType(returned), table).length > 0;
  const names = ignored.map((name) => `"${name}"`).join(", ");
  const advice = similar ? `Of these, ${similar}` : `${MERGE_ADVICE}, or pass a schema with the columns that you want`;
  warnOnce(
    isLost ? "COLUMNS_LEFT_OUT" : "FIELD_NOT_READ",
    `read.parquet ignores ${names}, which some files have but the first one lacks. ${advice}`,
  );
}

/** Returns the problems by column, where a file has a field of the table under a name with other spaces. */
function similarFields(stored: SqlType, type: SqlType, path = ""): [column: string, problem: string][] {
  if (stored.id !== type.id) return [];
  const isStruct = stored.id === "STRUCT";
  return stored.children.flatMap(({ name, type: child }, index): [string, string][] => {
    const known = isStruct ? fieldType(type, [name]) : type.children[index]?.type;
    // A merged table has both names, and the first one counts.
    const first = isStruct ? type.children.find((field) => similarColumn(name, [field])) : undefined;
    if (first !== undefined && fieldType(stored, [first.name]) === undefined) {
      const problem = `${similarColumn(name, [first], path)} ${RENAME_ADVICE}`;
      return [first.name, name].map((column) => [column, problem]);
    }
    const nested = known ? similarFields(child, known, isStruct ? childPath(path, name) : `${path}[]`) : [];
    return nested.map(([, problem]) => [first?.name ?? name, problem]);
  });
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
