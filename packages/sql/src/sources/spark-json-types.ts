/** Spark's inference for JSON. It keeps dates, times and UUIDs as text, and sorts the fields of each object by name. */

import {
  childType,
  type Field,
  listType,
  type SqlType,
  scalarType,
  structType,
  type TableColumn,
} from "../types/sql-type.js";

/** Returns the fields that Spark infers where DuckDB has inferred `fields`. */
export function asSparkInfers(fields: readonly Field[]): Field[] {
  return fields.map(({ name, type }) => ({ name, type: sparkType(type) })).sort((a, b) => (a.name < b.name ? -1 : 1));
}

function sparkType(type: SqlType): SqlType {
  if (type.id === "STRUCT") return structType(asSparkInfers(type.children));
  if (type.id === "LIST") return listType(sparkType(childType(type)));
  return type.id === "SQLNULL" || /^(DATE|TIME|UUID|JSON)/.test(type.sql) ? scalarType("VARCHAR") : type;
}

/** Marks the columns to which Spark would give another type or another position. */
export function withSparkDifferences(columns: readonly Field[]): TableColumn[] {
  const inSpark = asSparkInfers(columns);
  return columns.map((column, index) => {
    const { sql } = sparkType(column.type);
    if (sql !== column.type.sql) return { ...column, inSpark: `is a ${sql}` };
    return inSpark[index]?.name === column.name ? column : { ...column, inSpark: "has another position" };
  });
}

/** Returns the warning for a query that has Spark's meaning and reads these columns, if it needs one. */
export function inferenceWarning(columns: readonly TableColumn[]): string | undefined {
  const marked = columns.filter(({ inSpark }) => inSpark !== undefined);
  const column = marked.find(({ type }) => sparkType(type).sql !== type.sql) ?? marked[0];
  if (column === undefined) return undefined;
  return (
    `read.json has inferred the ${column.type.sql} column "${column.name}", which ${column.inSpark} in Spark, so the ` +
    `answer may differ from Spark's. Pass inferAs: "spark" for Spark's columns, or inferAs: "duckdb" to keep these`
  );
}
