/** How the column types of Delta and Iceberg tables appear in rows. */

import { type ScalarKind, typeOfStored, UNKNOWN_TYPE, type ValueType } from "volley/schema";
import type { TableType } from "./table-snapshot.js";

/** The primitive types, with the types that the Parquet reader reports for them (see `ColumnInfo.type`). */
const PRIMITIVE_TYPES: Readonly<Record<string, string>> = {
  string: "string",
  byte: "number",
  short: "number",
  integer: "number",
  long: "bigint",
  float: "number",
  double: "number",
  boolean: "boolean",
  binary: "Uint8Array",
  date: "Date",
  timestamp: "Date",
  timestamp_ntz: "Date",
  timestamp_ns: "Date",
  timestamp_ntz_ns: "Date",
  time: "bigint",
  uuid: "string",
  variant: "variant",
  void: "null",
};

const TIME_TYPES = {
  date: "date",
  timestamp: "timestamp_us",
  timestamp_ntz: "local_timestamp_us",
  timestamp_ns: "timestamp_ns",
  timestamp_ntz_ns: "local_timestamp_ns",
} as const;

/** The primitive types that writers store differently from the name of their JavaScript type. */
const STORED_TYPES: Readonly<Record<string, ValueType>> = {
  byte: typeOfStored("int8"),
  short: typeOfStored("int16"),
  integer: { kind: "int32" },
  float: typeOfStored("float32"),
  binary: { kind: "bytes" },
  ...Object.fromEntries(Object.entries(TIME_TYPES).map(([name, stored]) => [name, typeOfStored(stored)])),
  time: typeOfStored("time_us"),
  uuid: typeOfStored("uuid"),
  variant: { kind: "unknown", opaque: "VARIANT" },
  void: UNKNOWN_TYPE,
};

/** Returns the name of a scalar type as a schema has it, or the kind of a nested type. */
export function typeName(type: TableType): string {
  if (type.kind === "decimal") return `decimal(${type.precision},${type.scale})`;
  return type.kind === "primitive" ? type.name : type.kind;
}

/** Returns the type that the Parquet reader reports for the values of a column (see `ColumnInfo.type`). */
export function describeType(type: TableType): string {
  switch (type.kind) {
    case "primitive":
      return PRIMITIVE_TYPES[type.name]!;
    case "decimal":
      return "decimal";
    case "array":
      return `list<${describeType(type.element)}>`;
    case "map":
      return `map<${describeType(type.key)}, ${describeType(type.value)}>`;
    case "struct": {
      const fields = type.fields.map((field) => `${field.name}: ${describeType(field.type)}`);
      return `struct<${fields.sort().join(", ")}>`;
    }
  }
}

/** Returns the type with which a writer reproduces a column. `json` is the type that its JSON text gets. */
export function storedTypeOf(type: TableType, json: ValueType = { kind: "string" }): ValueType {
  switch (type.kind) {
    case "primitive":
      if (type.isJson === true) return json;
      return STORED_TYPES[type.name] ?? { kind: PRIMITIVE_TYPES[type.name] as ScalarKind };
    case "decimal":
      return type;
    case "array":
      return { kind: "list", item: storedTypeOf(type.element, json) };
    case "map":
      return { kind: "map", key: storedTypeOf(type.key), value: storedTypeOf(type.value, json) };
    case "struct":
      return {
        kind: "struct",
        fields: type.fields.map(({ name, type }) => ({ name, type: storedTypeOf(type, json) })),
      };
  }
}

/** Returns the unit and the zone of a date or timestamp type. */
export function storedTimeOf(type: TableType) {
  return TIME_TYPES[typeName(type) as keyof typeof TIME_TYPES];
}
