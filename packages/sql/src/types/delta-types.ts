import type { DeltaType } from "volley/extend";
import { listType, mapType, type SqlType, scalarType, structType } from "./sql-type.js";

const PRIMITIVES: Readonly<Record<string, string>> = {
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

/** Returns the SQL type of a column of a Delta table. */
export function deltaSqlType(type: DeltaType): SqlType {
  switch (type.kind) {
    case "primitive":
      if (type.name === "timestamp") return scalarType("TIMESTAMP_TZ", "TIMESTAMP WITH TIME ZONE");
      return scalarType(PRIMITIVES[type.name]!);
    case "decimal":
      return scalarType("DECIMAL", `DECIMAL(${type.precision},${type.scale})`);
    case "array":
      return listType(deltaSqlType(type.element));
    case "map":
      return mapType(deltaSqlType(type.key), deltaSqlType(type.value));
    case "struct":
      return structType(type.fields.map(({ name, type }) => ({ name, type: deltaSqlType(type) })));
  }
}
