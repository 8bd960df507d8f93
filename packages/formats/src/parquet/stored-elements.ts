/** The Parquet types and annotations of Volley's scalar types, for both reading and writing. */

import type { SchemaElement } from "hyparquet";
import { type StoredType, typeOfStored, type ValueType } from "volley/schema";

export type Element = Omit<SchemaElement, "name">;

const UNITS = { ms: "MILLIS", us: "MICROS", ns: "NANOS" } as const;

/** Only the older annotation, because hyparquet-writer gives the width in the newer one a type that readers reject. */
function integer(bitWidth: 8 | 16 | 32 | 64, isSigned: boolean): Element {
  return {
    type: bitWidth === 64 ? "INT64" : "INT32",
    converted_type: `${isSigned ? "" : "U"}INT_${bitWidth}`,
  };
}

/** The older annotations imply UTC, and have no nanoseconds. */
function time(type: "TIME" | "TIMESTAMP", name: keyof typeof UNITS, isAdjustedToUTC: boolean): Element {
  const unit = UNITS[name];
  return {
    type: type === "TIME" && unit === "MILLIS" ? "INT32" : "INT64",
    ...(isAdjustedToUTC && unit !== "NANOS" && { converted_type: `${type}_${unit}` as const }),
    logical_type: { type, isAdjustedToUTC, unit },
  };
}

export const STORED_ELEMENTS: Readonly<Record<StoredType, Element>> = {
  int8: integer(8, true),
  int16: integer(16, true),
  uint8: integer(8, false),
  uint16: integer(16, false),
  uint32: integer(32, false),
  uint64: integer(64, false),
  float32: { type: "FLOAT" },
  uuid: { type: "FIXED_LEN_BYTE_ARRAY", type_length: 16, logical_type: { type: "UUID" } },
  json: { type: "BYTE_ARRAY", logical_type: { type: "JSON" } },
  date: { type: "INT32", converted_type: "DATE", logical_type: { type: "DATE" } },
  timestamp_ms: time("TIMESTAMP", "ms", true),
  timestamp_us: time("TIMESTAMP", "us", true),
  timestamp_ns: time("TIMESTAMP", "ns", true),
  local_timestamp_ms: time("TIMESTAMP", "ms", false),
  local_timestamp_us: time("TIMESTAMP", "us", false),
  local_timestamp_ns: time("TIMESTAMP", "ns", false),
  time_ms: time("TIME", "ms", false),
  time_us: time("TIME", "us", false),
  time_ns: time("TIME", "ns", false),
};

/** Returns the type of a column that is not a decimal, a string or null. */
export function plainTypeOf(element: SchemaElement): ValueType {
  const stored = storedTypeOf(element);
  if (stored !== undefined) return typeOfStored(stored);
  const { type } = element;
  if (type === "BOOLEAN") return { kind: "boolean" };
  return { kind: type === "INT32" ? "int32" : type === "INT64" ? "bigint" : type === "DOUBLE" ? "number" : "bytes" };
}

export function storedTypeOf({
  type,
  logical_type: logical,
  converted_type: converted,
}: SchemaElement): StoredType | undefined {
  // Spark's timestamps. They have room for nanoseconds, but Spark reads no other type with that unit.
  if (type === "INT96") return "timestamp_us";
  if (type === "FLOAT" || logical?.type === "FLOAT16") return "float32";
  if (logical?.type === "TIME" || logical?.type === "TIMESTAMP") {
    const unit = logical.unit === "MILLIS" ? "ms" : logical.unit === "MICROS" ? "us" : "ns";
    return `${logical.type === "TIME" ? "time" : logical.isAdjustedToUTC ? "timestamp" : "local_timestamp"}_${unit}`;
  }
  if (logical?.type === "UUID") return "uuid";
  const name =
    logical?.type === "INTEGER"
      ? `${logical.isSigned ? "" : "U"}INT_${logical.bitWidth}`
      : (converted ?? logical?.type);
  if (name === "TIME_MILLIS" || name === "TIME_MICROS") return name === "TIME_MILLIS" ? "time_ms" : "time_us";
  const names = Object.keys(STORED_ELEMENTS) as StoredType[];
  return name === undefined ? undefined : names.find((stored) => STORED_ELEMENTS[stored].converted_type === name);
}
