/**
 * The `sqlChecks` optimization: checks Parquet files against a zod schema in DuckDB, which is many times faster than
 * JavaScript.
 *
 * Precondition: the schema has only `simpleChecks`. A row that passes the SQL is valid, and a cast gives it the values
 * that the schema would. Any other row is only suspect: the JavaScript reader and zod decide, and describe the problem.
 */

import { VolleyError } from "volley";
import { INT32_MAX } from "volley/internal";
import type { FieldChecks, ValueType } from "volley/schema";
import { fileList, MAY_HAVE_NAN, NO_HIVE_PARTITIONING, quoteName, quoteString } from "../base/sql-text.js";
import { isFloat, isInteger, type SqlType, type TableColumn } from "../types/sql-type.js";
import { type SplitPart, type StagedFile, stageParts } from "./file-scan.js";
import { KernelConnection } from "./kernel.js";

export interface CheckSpec {
  /** The stored columns, with the checks of each. */
  readonly columns: readonly TableColumn[];
  readonly checks: readonly FieldChecks[];
  readonly fromDirectories: readonly TableColumn[];
  /** Whether the session casts between an instant and a TIMESTAMP in UTC, as the JavaScript reader does. */
  readonly isUtc: boolean;
  /** With more suspect rows than this in a split, its files are left to the JavaScript reader. */
  readonly suspectsMax: number;
}

/** For each part of a split, the ascending numbers of its suspect rows. Null if DuckDB cannot read the split. */
export type Suspects = number[][] | null;

/** Returns one row. */
export async function checkTypes(spec: CheckSpec, parts: readonly SplitPart[]): Promise<Suspects[]> {
  const connection = await KernelConnection.open("UTC");
  const suspects: number[][] = [];
  try {
    let left = spec.suspectsMax;
    for (const part of parts) {
      const rows = await suspectRows(spec, part, left + 1, connection);
      if (rows === undefined || rows.length > left) return [null];
      left -= rows.length;
      suspects.push(rows);
    }
    return [suspects];
  } catch (error) {
    if (VolleyError.is(error) && error.code !== "FILE_DAMAGED") throw error;
    // The JavaScript reader reports what is wrong with the file.
    return [null];
  }
}

async function suspectRows(spec: CheckSpec, part: SplitPart, limit: number, connection: KernelConnection) {
  const { columns, checks, fromDirectories, isUtc } = spec;
  const selected = columns.map((column, index) => ({ alias: `c${index}`, column, isStored: true }));
  const staged: StagedFile[] = [];
  const scan = { layout: { format: "parquet" }, stored: columns, selected } as const;
  await stageParts(scan, [part], { connection, staged, joinKeys: [], triesParallelCsv: false });
  const table = `read_parquet(${fileList([staged[0]!.localPath])}, ${NO_HIVE_PARTITIONING}, ${MAY_HAVE_NAN})`;
  const stored = await connection.columnsOf(`FROM ${table}`);
  const tests = columns.map(({ name, declared, type: wanted }, index) => {
    const type = stored.find((column) => column.name === name)?.type;
    const isShifted = !isUtc && (type?.id === "TIMESTAMP_TZ") !== (wanted.id === "TIMESTAMP_TZ");
    if (type === undefined || isShifted) return undefined;
    return isSuspect(quoteName(name), type, declared!, checks[index]!);
  });
  const hidesDirectory = fromDirectories.some(({ name }) => stored.some((column) => column.name === name));
  if (tests.includes(undefined) || hidesDirectory) return undefined;
  const inRun = part.run ? `file_row_number >= ${part.run.firstRow} AND file_row_number < ${part.run.endRow}` : "TRUE";
  const result = await connection.run(
    `SELECT file_row_number FROM ${table} WHERE ${inRun} AND (${tests.join(" OR ")}) LIMIT ${limit}`,
  );
  const rows = (await result.getRows()).map(([row]) => Number(row)).sort((a, b) => a - b);
  if (rows.length > 0) {
    // The JavaScript reader warns of a file whose rows are all bad.
    const [[count] = []] = await (await connection.run(`SELECT count(*) FROM ${table} WHERE ${inRun}`)).getRows();
    if (Number(count) === rows.length) return undefined;
  }
  const hidesRowNumbers = stored.some(({ name }) => name.toLowerCase() === "file_row_number");
  return hidesRowNumbers && rows.length > 0 ? undefined : rows;
}

/** Returns the condition for a value that needs the JavaScript reader, or undefined if all values of the type do. */
function isSuspect(value: string, type: SqlType, declared: ValueType, checks: FieldChecks): string | undefined {
  const test = hasOtherType(value, type, declared.kind);
  if (test === undefined) return undefined;
  const failures = requirements(value, declared.kind, checks).map((requirement) => `NOT (${requirement})`);
  const isNull = declared.isNullable || declared.isOptional ? [] : [`${value} IS NULL`];
  return [...isNull, test, ...failures].join(" OR ");
}

function hasOtherType(value: string, type: SqlType, kind: ValueType["kind"]): string | undefined {
  const outside = (low: unknown, high: unknown) => `${value} NOT BETWEEN ${low} AND ${high}`;
  // Writers of JavaScript store whole numbers as doubles. NaN is greater than all numbers.
  const integer = (low: number, high: number) =>
    isInteger(type)
      ? outside(low, high)
      : type.id === "DOUBLE"
        ? `${outside(low, high)} OR ${value} <> trunc(${value})`
        : undefined;
  const unsafe = integer(Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);
  const time = (text: string) => `CAST('${text}' AS ${type.sql})`;
  // A Date has only milliseconds.
  const hasMicroseconds = type.id === "DATE" ? "FALSE" : `epoch_us(${value}) % 1000 <> 0`;
  const tests: Partial<Record<ValueType["kind"], string | undefined>> = {
    string: type.sql === "VARCHAR" ? "FALSE" : undefined,
    boolean: type.id === "BOOLEAN" ? "FALSE" : undefined,
    number: isFloat(type) ? `NOT isfinite(${value})` : unsafe,
    safeint: unsafe,
    int32: integer(-INT32_MAX - 1, INT32_MAX),
    bigint: isInteger(type) ? outside(-(2n ** 63n), 2n ** 63n - 1n) : undefined,
    date: ["DATE", "TIMESTAMP", "TIMESTAMP_TZ"].includes(type.id)
      ? `${outside(time("1900-01-01 00:00:00"), time("9999-12-31 23:59:59.999"))} OR ${hasMicroseconds}`
      : undefined,
  };
  return tests[kind];
}

/** Returns the conditions that a value of the right type must meet. */
function requirements(value: string, kind: ValueType["kind"], { bounds, lengths, values }: FieldChecks): string[] {
  const operand = kind === "bigint" ? value : `CAST(${kind === "date" ? `epoch_ms(${value})` : value} AS DOUBLE)`;
  const constant = (number: number | bigint) => `CAST('${number}' AS ${kind === "bigint" ? "HUGEINT" : "DOUBLE"})`;
  // Versions of zod count code points or UTF-16 units, so a length must pass in both. Bytes are quicker to count.
  const units = `length(${value}) + length(regexp_replace(${value}, '[^\\x{10000}-\\x{10FFFF}]', '', 'g'))`;
  const allowed = values?.map((one) => (typeof one === "string" ? quoteString(one) : constant(one)));
  return [
    ...bounds.map(({ operator, limit }) => `${operand} ${operator} ${constant(limit)}`),
    ...lengths.map(({ operator, limit }) =>
      operator === ">="
        ? `length(${value}) >= ${limit}`
        : `CASE WHEN strlen(${value}) <= ${limit} THEN TRUE ELSE ${units} <= ${limit} END`,
    ),
    ...(allowed === undefined ? [] : [`${kind === "string" ? value : operand} IN (${allowed.join(", ")})`]),
  ];
}
