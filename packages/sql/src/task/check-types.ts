/** Checks Parquet files against a zod schema of plain types in DuckDB, which is many times faster than JavaScript. */

import { VolleyError } from "volley";
import type { ValueType } from "volley/extend";
import { fileList, MAY_HAVE_NAN, NO_HIVE_PARTITIONING, quoteName } from "../base/sql-text.js";
import { isFloat, isInteger, type SqlType, type TableColumn } from "../types/sql-type.js";
import { type SplitPart, type StagedFile, stageParts } from "./file-scan.js";
import { KernelConnection } from "./kernel.js";

/** Returns one row: whether every row of the parts is valid, and a cast gives it the values that the schema would. */
export async function checkTypes(
  columns: readonly TableColumn[],
  fromDirectories: readonly TableColumn[],
  parts: readonly SplitPart[],
): Promise<boolean[]> {
  const connection = await KernelConnection.open("UTC");
  const selected = columns.map((column, index) => ({ alias: `c${index}`, column, isStored: true }));
  try {
    for (const part of parts) {
      const staged: StagedFile[] = [];
      const spec = { layout: { format: "parquet" }, stored: columns, selected } as const;
      await stageParts(spec, [part], { connection, staged, joinKeys: [], triesParallelCsv: false });
      const table = `read_parquet(${fileList([staged[0]!.localPath])}, ${NO_HIVE_PARTITIONING}, ${MAY_HAVE_NAN})`;
      const stored = await connection.columnsOf(`FROM ${table}`);
      const tests = columns.map(({ name, declared }) => {
        const type = stored.find((column) => column.name === name)?.type;
        return type && isInvalid(quoteName(name), type, declared!);
      });
      const hidesDirectory = fromDirectories.some(({ name }) => stored.some((column) => column.name === name));
      if (tests.includes(undefined) || hidesDirectory) return [false];
      const rows = part.run
        ? `file_row_number >= ${part.run.firstRow} AND file_row_number < ${part.run.endRow}`
        : "TRUE";
      const result = await connection.run(`SELECT 1 FROM ${table} WHERE ${rows} AND (${tests.join(" OR ")}) LIMIT 1`);
      if ((await result.getRows()).length > 0) return [false];
    }
    return [true];
  } catch (error) {
    if (VolleyError.is(error) && error.code !== "FILE_DAMAGED") throw error;
    // The JavaScript reader reports what is wrong with the file.
    return [false];
  }
}

/** Returns the condition for a value that needs the JavaScript reader, or undefined if all values of the type do. */
function isInvalid(value: string, type: SqlType, declared: ValueType): string | undefined {
  const outside = (low: number | bigint, high: number | bigint) => `${value} NOT BETWEEN ${low} AND ${high}`;
  const unsafe = isInteger(type) ? outside(Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER) : undefined;
  const tests: Partial<Record<ValueType["kind"], string | undefined>> = {
    string: type.sql === "VARCHAR" ? "FALSE" : undefined,
    boolean: type.id === "BOOLEAN" ? "FALSE" : undefined,
    number: isFloat(type) ? `NOT isfinite(${value})` : unsafe,
    safeint: unsafe,
    int32: isInteger(type) ? outside(-(2 ** 31), 2 ** 31 - 1) : undefined,
    bigint: isInteger(type) ? outside(-(2n ** 63n), 2n ** 63n - 1n) : undefined,
    // A Date has only milliseconds.
    date: ["DATE", "TIMESTAMP"].includes(type.id)
      ? `NOT isfinite(${value}) OR year(${value}) NOT BETWEEN 1900 AND 9999 OR epoch_us(${value}) % 1000 <> 0`
      : undefined,
  };
  const test = tests[declared.kind];
  return test && (declared.isNullable || declared.isOptional ? test : `${value} IS NULL OR ${test}`);
}
