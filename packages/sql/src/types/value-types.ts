/** Maps the types of Volley's schema model to DuckDB's, and back. */

import { VolleyError } from "volley";
import {
  childPath,
  isTemporal,
  type ScalarKind,
  type StoredType,
  typeOfStored,
  UNKNOWN_TYPE,
  type ValueType,
} from "volley/schema";
import {
  childType,
  decimalDigits,
  decimalOf,
  INSTANT,
  listType,
  mapType,
  PRECISE_INSTANT,
  type ScalarId,
  type SqlType,
  scalarType,
  structType,
} from "./sql-type.js";

/** A field that is always null is a VARCHAR. */
const SCALAR_IDS: Readonly<Record<ScalarKind, ScalarId>> = {
  unknown: "VARCHAR",
  string: "VARCHAR",
  number: "DOUBLE",
  int32: "INTEGER",
  safeint: "BIGINT",
  bigint: "BIGINT",
  boolean: "BOOLEAN",
  date: "TIMESTAMP_TZ",
  bytes: "BLOB",
};

/** The SQL types that share their JavaScript values with another one. */
const STORED_TYPES: Readonly<Record<string, StoredType>> = {
  TINYINT: "int8",
  SMALLINT: "int16",
  UTINYINT: "uint8",
  USMALLINT: "uint16",
  UINTEGER: "uint32",
  UBIGINT: "uint64",
  FLOAT: "float32",
  UUID: "uuid",
  JSON: "json",
  DATE: "date",
  TIMESTAMP: "local_timestamp_us",
  TIMESTAMP_MS: "local_timestamp_ms",
  TIMESTAMP_NS: "local_timestamp_ns",
  TIMESTAMP_TZ: "timestamp_us",
  TIMESTAMP_TZ_NS: "timestamp_ns",
};

/** Returns the type in which the writers of RDDs store the values of a column. It is `unknown` if they must infer it. */
export function valueTypeOf(type: SqlType): ValueType {
  const { id, sql, children } = type;
  const child = (index: number) => valueTypeOf(childType(type, index));
  if (id === "LIST" || id === "ARRAY") return { kind: "list", item: child(0) };
  if (id === "MAP") return { kind: "map", key: child(0), value: child(1) };
  if (id === "STRUCT" && children.length > 0)
    return { kind: "struct", fields: children.map(({ name }, index) => ({ name, type: child(index) })) };
  if (id === "DECIMAL") return { kind: "decimal", ...decimalDigits(type) };
  // As in the Parquet files of DataFrames.
  if (id === "HUGEINT" || id === "UHUGEINT") return { kind: "decimal", precision: 38, scale: 0 };
  const stored = STORED_TYPES[sql] ?? STORED_TYPES[id];
  if (stored !== undefined) return typeOfStored(stored);
  const kind = (["string", "number", "int32", "bigint", "boolean", "bytes"] as const).find(
    (each) => SCALAR_IDS[each] === id,
  );
  return kind === undefined ? UNKNOWN_TYPE : { kind };
}

/**
 * `path` names the value in an error. With `keepsStored`, a Date that came from a DATE column is a DATE again, and so on.
 * Throws INVALID_DATA for an object without fields.
 */
export function sqlTypeOf(type: ValueType, path: string, keepsStored = false): SqlType {
  const child = (of: ValueType, at: string) => sqlTypeOf(of, at, keepsStored);
  switch (type.kind) {
    case "struct":
      if (type.fields.length === 0)
        throw new VolleyError("INVALID_DATA", `"${path}" has no SQL type: it is an object without fields`);
      return structType(type.fields.map(({ name, type }) => ({ name, type: child(type, childPath(path, name)) })));
    case "list":
      return listType(child(type.item, `${path}[]`));
    case "map":
      return mapType(child(type.key, `${path}[].key`), child(type.value, `${path}[].value`));
    case "decimal":
      return decimalOf(type);
    default: {
      if (type.isJson === true) return scalarType("VARCHAR", "JSON");
      const usual =
        type.kind === "date" ? dateType(type) : scalarType(type.isWide === true ? "HUGEINT" : SCALAR_IDS[type.kind]);
      // Dates that were read as text stay text.
      const isDeclared = type.timeClass !== undefined || type.stored === "uint64";
      if (
        !(keepsStored || isDeclared) ||
        type.isWide === true ||
        type.stored === undefined ||
        (type.kind === "string" && isTemporal(type.stored))
      )
        return usual;
      return storedSqlType(type.stored) ?? usual;
    }
  }
}

/** A Date is an instant, unless its schema says that it is a day or the time on a wall clock. */
function dateType({ stored, isWide }: Extract<ValueType, { kind: ScalarKind }>): SqlType {
  const isInstant = stored === undefined || stored.startsWith("timestamp");
  if (isWide === true || stored?.endsWith("_ns") === true)
    return isInstant ? PRECISE_INSTANT : scalarType("TIMESTAMP_NS");
  return isInstant ? INSTANT : scalarType("TIMESTAMP");
}

function storedSqlType(stored: StoredType): SqlType | undefined {
  if (stored.startsWith("timestamp")) return INSTANT;
  if (stored === "json") return scalarType("VARCHAR", "JSON");
  const id = Object.keys(STORED_TYPES).find((name) => STORED_TYPES[name] === stored);
  return id === undefined ? undefined : scalarType(id as ScalarId);
}
