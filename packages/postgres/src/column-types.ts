/** The types with which the file writers store the columns of a table. */

import { decimalColumnType, typeOfStored, UNKNOWN_TYPE, type ValueType } from "volley/schema";

/** A `real` is read from its shortest text, which is not exactly a 32-bit float. */
const TYPES: Readonly<Record<string, ValueType>> = {
  smallint: typeOfStored("int16"),
  integer: { kind: "int32" },
  bigint: { kind: "bigint" },
  real: { kind: "number" },
  "double precision": { kind: "number" },
  boolean: { kind: "boolean" },
  text: { kind: "string" },
  "character varying": { kind: "string" },
  uuid: typeOfStored("uuid"),
  bytea: { kind: "bytes" },
  date: typeOfStored("date"),
  "timestamp with time zone": typeOfStored("timestamp_us"),
  "timestamp without time zone": typeOfStored("local_timestamp_us"),
};

/** Other types are inferred from the rows. They include arrays, whose type does not tell their dimensions. */
export function typeOfColumn(sqlType: string): ValueType {
  const [, precision, scale] = /^numeric\((\d+),(\d+)\)$/.exec(sqlType) ?? [];
  if (precision !== undefined) return decimalColumnType(Number(precision), Number(scale));
  const name = sqlType.replace(/\(\d+\)/, "");
  return Object.hasOwn(TYPES, name) ? TYPES[name]! : UNKNOWN_TYPE;
}
