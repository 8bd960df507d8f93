/**
 * The JavaScript values in which the columns of a stream pass through its state. They keep every digit, and have the
 * equality and the order of their SQL values. Checkpoints store them, so a change needs a new version of that format.
 *
 * A decimal is its unscaled bigint, a timestamp a bigint of microseconds, a date a number of days, and a blob a Latin-1
 * string. A struct is the array of its fields, and a map that of its entries.
 */

import type {
  DuckDBBlobValue,
  DuckDBDateValue,
  DuckDBListValue,
  DuckDBMapValue,
  DuckDBStructValue,
  DuckDBTimestampValue,
  DuckDBValue,
} from "@duckdb/node-api";
import { decimalText } from "volley/schema";
import { duckdb } from "../base/duckdb.js";
import { withScalars } from "./changed-values.js";
import { childType, isOneOf, type SqlType, scalarType, transferType } from "./sql-type.js";

/** Converts between a value of `stateType` and its JavaScript value. */
export interface StateCodec {
  read(value: DuckDBValue): unknown;
  write(value: unknown): DuckDBValue;
}

const UNCHANGED: StateCodec = { read: (value) => value, write: (value) => value as DuckDBValue };

/** Like `transferType`, but keeps nanoseconds, as text. */
export function stateType(type: SqlType): SqlType {
  const hasNanoseconds = (scalar: SqlType) => isOneOf(scalar, "TIMESTAMP_NS", "TIMESTAMP_TZ_NS");
  return transferType(withScalars(type, (scalar) => (hasNanoseconds(scalar) ? scalarType("VARCHAR") : scalar)));
}

export function stateCodec(type: SqlType): StateCodec {
  const api = duckdb();
  if (type.id === "DECIMAL") {
    return codec(
      (text: string) => BigInt(text.replace(".", "")),
      (unscaled) => decimalText(unscaled, type.scale),
    );
  }
  const { id } = stateType(type);
  switch (id) {
    case "DATE":
      return codec(({ days }: DuckDBDateValue) => days, api.dateValue);
    case "TIMESTAMP":
    case "TIMESTAMP_TZ": {
      const Timestamp = id === "TIMESTAMP" ? api.DuckDBTimestampValue : api.DuckDBTimestampTZValue;
      return codec(
        ({ micros }: DuckDBTimestampValue) => micros,
        (micros) => new Timestamp(micros),
      );
    }
    case "BLOB":
      return codec(
        ({ bytes }: DuckDBBlobValue) => Buffer.from(bytes).toString("latin1"),
        (text) => api.blobValue(Buffer.from(text, "latin1")),
      );
    case "LIST": {
      const { read, write } = stateCodec(childType(type));
      return codec(
        ({ items }: DuckDBListValue) => items.map(read),
        (items) => api.listValue(items.map(write)),
      );
    }
    case "MAP": {
      const keys = stateCodec(childType(type, 0));
      const values = stateCodec(childType(type, 1));
      return codec(
        ({ entries }: DuckDBMapValue) => entries.map(({ key, value }) => [keys.read(key), values.read(value)]),
        (entries) =>
          api.mapValue(entries.map(([key, value]) => ({ key: keys.write(key), value: values.write(value) }))),
      );
    }
    case "STRUCT": {
      const fields = type.children.map((field) => ({ name: field.name, ...stateCodec(field.type) }));
      return codec(
        ({ entries }: DuckDBStructValue) => fields.map(({ name, read }) => read(entries[name] ?? null)),
        (values) => api.structValue(Object.fromEntries(fields.map(({ name, write }, at) => [name, write(values[at])]))),
      );
    }
    default:
      return UNCHANGED;
  }
}

/** Both functions receive only values that are not null. */
function codec<Native, Plain>(read: (value: Native) => Plain, write: (value: Plain) => DuckDBValue): StateCodec {
  return {
    read: (value) => (value === null ? null : read(value as Native)),
    write: (value) => (value === null ? null : write(value as Plain)),
  };
}
