import type { TableField, TableType } from "volley/formats";
import {
  childType,
  decimalDigits,
  decimalOf,
  type Field,
  INSTANT,
  listType,
  mapType,
  type ScalarId,
  type SqlType,
  scalarType,
  structType,
} from "./sql-type.js";

const PRIMITIVES: Readonly<Record<string, ScalarId>> = {
  string: "VARCHAR",
  byte: "TINYINT",
  short: "SMALLINT",
  integer: "INTEGER",
  long: "BIGINT",
  float: "FLOAT",
  double: "DOUBLE",
  boolean: "BOOLEAN",
  binary: "BLOB",
  date: "DATE",
  timestamp_ntz: "TIMESTAMP",
  variant: "VARIANT",
  // DuckDB also gives this type to a column that is always NULL.
  void: "INTEGER",
};

/** The types that only Iceberg has. */
const ICEBERG_TYPES: Readonly<Record<string, SqlType>> = {
  time: scalarType("TIME"),
  uuid: scalarType("UUID"),
  timestamp_ns: scalarType("TIMESTAMP_TZ_NS", "TIMESTAMPTZ_NS"),
  timestamp_ntz_ns: scalarType("TIMESTAMP_NS"),
};

/** Returns the SQL type of a column of a Delta or Iceberg table. */
export function tableSqlType(type: TableType): SqlType {
  switch (type.kind) {
    case "primitive":
      if (type.name === "timestamp") return INSTANT;
      return ICEBERG_TYPES[type.name] ?? scalarType(PRIMITIVES[type.name]!);
    case "decimal":
      return decimalOf(type);
    case "array":
      return listType(tableSqlType(type.element));
    case "map":
      return mapType(tableSqlType(type.key), tableSqlType(type.value));
    case "struct":
      return structType(type.fields.map(({ name, type }) => ({ name, type: tableSqlType(type) })));
  }
}

/** The types that Delta stores as another one. As in Parquet files, a 128-bit integer is a decimal. */
const STORED_AS: Readonly<Record<string, TableType>> = {
  HUGEINT: { kind: "decimal", precision: 38, scale: 0 },
  TIMESTAMP_TZ: { kind: "primitive", name: "timestamp" },
  TIMESTAMP_S: { kind: "primitive", name: "timestamp_ntz" },
  TIMESTAMP_MS: { kind: "primitive", name: "timestamp_ntz" },
  ENUM: { kind: "primitive", name: "string" },
  UUID: { kind: "primitive", name: "string" },
  SQLNULL: { kind: "primitive", name: "string" },
  VARIANT: { kind: "primitive", name: "VARIANT" },
};

/** Returns the new columns that would store these. A type that Delta lacks keeps its SQL name. */
export function deltaFieldsOf(fields: readonly Field[]): TableField[] {
  return fields.map(({ name, type }) => ({ name, physicalName: name, type: deltaTypeOf(type) }));
}

function deltaTypeOf(type: SqlType): TableType {
  const { id, sql } = type;
  if (id === "STRUCT") return { kind: "struct", fields: deltaFieldsOf(type.children) };
  if (id === "LIST" || id === "ARRAY") return { kind: "array", element: deltaTypeOf(childType(type)) };
  if (id === "MAP")
    return { kind: "map", key: deltaTypeOf(childType(type, 0)), value: deltaTypeOf(childType(type, 1)) };
  if (id === "DECIMAL") return { kind: "decimal", ...decimalDigits(type) };
  if (sql === "JSON") return { kind: "primitive", name: "string", isJson: true };
  return (
    STORED_AS[id] ?? { kind: "primitive", name: Object.keys(PRIMITIVES).find((name) => PRIMITIVES[name] === id) ?? sql }
  );
}
