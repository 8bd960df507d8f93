/** Maps the types of Volley's schema model to DuckDB's. */

import { VolleyError } from "volley";
import { childPath, type ScalarKind, type ValueType } from "volley/extend";
import { listType, mapType, type SqlType, scalarType, structType } from "./sql-type.js";

/** A field that is always null is a VARCHAR. */
const SCALAR_IDS: Readonly<Record<ScalarKind, string>> = {
  unknown: "VARCHAR",
  string: "VARCHAR",
  number: "DOUBLE",
  int32: "INTEGER",
  safeint: "BIGINT",
  bigint: "BIGINT",
  boolean: "BOOLEAN",
  date: "TIMESTAMP",
  bytes: "BLOB",
};

/** `path` names the value in an error. Throws INVALID_DATA for an object without fields. */
export function sqlTypeOf(type: ValueType, path: string): SqlType {
  switch (type.kind) {
    case "struct":
      if (type.fields.length === 0)
        throw new VolleyError("INVALID_DATA", `"${path}" has no SQL type: it is an object without fields`);
      return structType(type.fields.map(({ name, type }) => ({ name, type: sqlTypeOf(type, childPath(path, name)) })));
    case "list":
      return listType(sqlTypeOf(type.item, `${path}[]`));
    case "map":
      return mapType(sqlTypeOf(type.key, `${path}[].key`), sqlTypeOf(type.value, `${path}[].value`));
    case "decimal":
      return scalarType("DECIMAL", `DECIMAL(${type.precision},${type.scale})`);
    default:
      return scalarType(type.isWide === true ? "HUGEINT" : SCALAR_IDS[type.kind]);
  }
}
