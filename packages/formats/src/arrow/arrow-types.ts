/** Maps the types of Volley's schema model to Arrow's, and back. */

import type { DataType, Field, Schema } from "apache-arrow";
import {
  type Field as Column,
  type Destination,
  decimalColumnType,
  type StoredType,
  storedTimeOf,
  typeOfStored,
  UNKNOWN_TYPE,
  type ValueType,
} from "volley/schema";
import type { LeafType } from "../write/column-values.js";
import { type Arrow, loadArrow } from "./load-arrow.js";

export const ARROW: Destination = { name: "Arrow", holds: "columns", hasEmptyStructs: true };

/** All fields are nullable, except the keys of maps. */
export function arrowSchema(arrow: Arrow, columns: readonly Column[], leafType: (type: LeafType) => DataType): Schema {
  const { Field, List, Map_, Struct } = arrow;
  const fieldOf = ({ name, type }: Column): Field => new Field(name, typeOf(type), true);

  function typeOf(type: ValueType): DataType {
    switch (type.kind) {
      case "struct":
        return new Struct(type.fields.map(fieldOf));
      case "list":
        return new List(fieldOf({ name: "item", type: type.item }));
      case "map": {
        const entry = [new Field("key", typeOf(type.key), false), fieldOf({ name: "value", type: type.value })];
        return new Map_(new Field("entries", new Struct<{ key: DataType; value: DataType }>(entry), false));
      }
      default:
        return leafType(type);
    }
  }

  return new arrow.Schema(columns.map(fieldOf));
}

/** The leaf types of Arrow files and tables. `unknown` is the type of a field that has only been null. */
export function arrowLeafTypes(arrow: Arrow, unknown: DataType): (type: LeafType) => DataType {
  const { Binary, Bool, Decimal, Float64, Int32, Int64, Utf8 } = arrow;
  const scalars = {
    string: Utf8,
    number: Float64,
    int32: Int32,
    safeint: Int64,
    bigint: Int64,
    boolean: Bool,
    bytes: Binary,
  };
  return (type) => {
    if (type.kind === "unknown") return unknown;
    if (type.kind === "date") return storedTypes(arrow)[storedTimeOf(type)];
    if (type.kind === "decimal") return new Decimal(type.scale, type.precision, 128);
    return type.stored === undefined ? new scalars[type.kind]() : storedTypes(arrow)[type.stored];
  };
}

function storedTypes(arrow: Arrow): Record<StoredType, DataType> {
  return {
    int8: new arrow.Int8(),
    int16: new arrow.Int16(),
    uint8: new arrow.Uint8(),
    uint16: new arrow.Uint16(),
    uint32: new arrow.Uint32(),
    uint64: new arrow.Uint64(),
    float32: new arrow.Float32(),
    uuid: new arrow.Utf8(),
    json: new arrow.Utf8(),
    date: new arrow.DateDay(),
    timestamp_ms: new arrow.TimestampMillisecond("UTC"),
    timestamp_us: new arrow.TimestampMicrosecond("UTC"),
    timestamp_ns: new arrow.TimestampNanosecond("UTC"),
    local_timestamp_ms: new arrow.TimestampMillisecond(),
    local_timestamp_us: new arrow.TimestampMicrosecond(),
    local_timestamp_ns: new arrow.TimestampNanosecond(),
    time_ms: new arrow.TimeMillisecond(),
    time_us: new arrow.TimeMicrosecond(),
    time_ns: new arrow.TimeNanosecond(),
  };
}

/** Indexed by Arrow's TimeUnit. Parquet has no seconds. */
const UNIT_NAMES = ["ms", "ms", "us", "ns"] as const;

/** Returns the type with which a writer reproduces a column of a file. */
export function storedTypeOf(type: DataType): ValueType {
  const { DataType: is, Precision, TimeUnit } = loadArrow();
  const child = (parent: DataType, at: number) => storedTypeOf(parent.children[at]!.type);
  if (is.isDictionary(type)) return storedTypeOf(type.dictionary);
  if (is.isMap(type)) return { kind: "map", key: child(type.childType, 0), value: child(type.childType, 1) };
  if (is.isList(type) || is.isLargeList(type) || is.isFixedSizeList(type))
    return { kind: "list", item: child(type, 0) };
  if (is.isStruct(type))
    return {
      kind: "struct",
      fields: type.children.map(({ name }, at) => ({ name: name ?? "", type: child(type, at) })),
    };
  if (is.isInt(type)) {
    if (type.isSigned && type.bitWidth >= 32) return { kind: type.bitWidth === 32 ? "int32" : "bigint" };
    return typeOfStored(`${type.isSigned ? "" : "u"}int${type.bitWidth}` as StoredType);
  }
  if (is.isFloat(type)) return type.precision === Precision.DOUBLE ? { kind: "number" } : typeOfStored("float32");
  if (is.isDate(type)) return typeOfStored("date");
  if (is.isTimestamp(type)) return typeOfStored(`${type.timezone ? "" : "local_"}timestamp_${UNIT_NAMES[type.unit]}`);
  if (is.isTime(type) && type.unit !== TimeUnit.SECOND) return typeOfStored(`time_${UNIT_NAMES[type.unit]}`);
  if (is.isDecimal(type)) return decimalColumnType(type.precision, type.scale);
  if (is.isUtf8(type) || is.isLargeUtf8(type) || is.isUtf8View(type)) return { kind: "string" };
  if (is.isBool(type)) return { kind: "boolean" };
  if (is.isNull(type)) return UNKNOWN_TYPE;
  return /Binary/.test(String(type)) ? { kind: "bytes" } : { kind: "unknown", opaque: String(type) };
}
