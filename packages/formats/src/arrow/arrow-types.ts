/** Maps the types of Volley's schema model to Arrow's. */

import type { DataType, Field, Schema } from "apache-arrow";
import type { Field as Column, Destination, ValueType } from "volley/extend";
import type { Arrow } from "./load-arrow.js";

export const ARROW: Destination = { name: "Arrow", holds: "columns", hasEmptyStructs: true };

/** All fields are nullable, except the keys of maps. `unknown` is the type of a field that has only been null. */
export function arrowSchema(arrow: Arrow, columns: readonly Column[], unknown: DataType): Schema {
  const { Binary, Bool, Decimal, Field, Float64, Int32, Int64, List, Map_, Struct, TimestampMillisecond, Utf8 } = arrow;
  const scalars = {
    string: Utf8,
    number: Float64,
    int32: Int32,
    safeint: Int64,
    bigint: Int64,
    boolean: Bool,
    bytes: Binary,
  };
  const fieldOf = ({ name, type }: Column): Field => new Field(name, typeOf(type), true);

  function typeOf(type: ValueType): DataType {
    switch (type.kind) {
      case "unknown":
        return unknown;
      case "date":
        return new TimestampMillisecond("UTC");
      case "decimal":
        return new Decimal(type.scale, type.precision, 128);
      case "struct":
        return new Struct(type.fields.map(fieldOf));
      case "list":
        return new List(fieldOf({ name: "item", type: type.item }));
      case "map": {
        const entry = [new Field("key", typeOf(type.key), false), fieldOf({ name: "value", type: type.value })];
        return new Map_(new Field("entries", new Struct<{ key: DataType; value: DataType }>(entry), false));
      }
      default:
        return new scalars[type.kind]();
    }
  }

  return new arrow.Schema(columns.map(fieldOf));
}
