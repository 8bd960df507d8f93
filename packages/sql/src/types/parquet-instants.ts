/** Spark's default timestamps in Parquet, INT96, are instants. They have no mark of UTC, so DuckDB reads them as TIMESTAMP. */

import { quoteName, quoteString } from "../base/sql-text.js";
import { withScalars } from "./changed-values.js";
import { childType, type Field, INSTANT, isTimestamp, type SqlType } from "./sql-type.js";

/** Returns the query that tells, for each timestamp in a file's schema, whether it is an INT96. */
export function int96Query(file: string): string {
  return `SELECT type = 'INT96' FROM parquet_schema(${file})
    WHERE type = 'INT96' OR converted_type LIKE 'TIMESTAMP%' OR logical_type LIKE 'Timestamp%' ORDER BY column_id`;
}

/** Returns the columns of a file with INSTANT for each INT96. `rows` are the result of `int96Query`. */
export function withInt96Instants(columns: readonly Field[], rows: readonly (readonly unknown[])[]): Field[] {
  if (!rows.some(([isInt96]) => isInt96)) return [...columns];
  const remaining = [...rows];
  const replace = (scalar: SqlType) => (isTimestamp(scalar) && remaining.shift()?.[0] ? INSTANT : scalar);
  return columns.map((column) => ({ ...column, type: withScalars(column.type, replace) }));
}

/** Converts a value that DuckDB has read as `read` to `type`, the result of `withInt96Instants`. A cast would shift it. */
export function int96AsInstants(value: string, read: SqlType, type: SqlType, depth = 0): string {
  if (read.sql === type.sql) return value;
  const item = `item${depth}`;
  const child = (sql: string, index: number) =>
    int96AsInstants(sql, childType(read, index), childType(type, index), depth + 1);
  const list = (sql: string, index: number) => `list_transform(${sql}, lambda ${item}: ${child(item, index)})`;
  if (type.id === "LIST") return list(value, 0);
  if (type.id === "MAP") return `map(${list(`map_keys(${value})`, 0)}, ${list(`map_values(${value})`, 1)})`;
  if (type.id !== "STRUCT") return `make_timestamptz(epoch_us(${value}))`;
  const fields = type.children.map(
    ({ name }, index) => `${quoteName(name)} := ${child(`struct_extract(${value}, ${quoteString(name)})`, index)}`,
  );
  return `CASE WHEN ${value} IS NOT NULL THEN struct_pack(${fields.join(", ")}) END`;
}

export function containsInstant({ id, children }: SqlType): boolean {
  return id === INSTANT.id || children.some(({ type }) => containsInstant(type));
}
