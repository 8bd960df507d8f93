/** Chooses the Arrow types for `DataFrame.toArrow`, which fit the values of `BoundQuery.withExactValues`. */

import type * as Arrow from "apache-arrow";
import { childType, decimalDigits, type Field, type SqlType, transferType } from "./sql-type.js";

export function arrowSchema(arrow: typeof Arrow, columns: readonly Field[]): Arrow.Schema {
  const fieldOf = ({ name, type }: Field, nullable = true) => new arrow.Field(name, typeOf(type), nullable);
  const scalars: Record<string, Arrow.DataType> = {
    BOOLEAN: new arrow.Bool(),
    TINYINT: new arrow.Int8(),
    SMALLINT: new arrow.Int16(),
    INTEGER: new arrow.Int32(),
    BIGINT: new arrow.Int64(),
    HUGEINT: new arrow.Int64(),
    UTINYINT: new arrow.Uint8(),
    USMALLINT: new arrow.Uint16(),
    UINTEGER: new arrow.Uint32(),
    UBIGINT: new arrow.Uint64(),
    UHUGEINT: new arrow.Uint64(),
    FLOAT: new arrow.Float32(),
    DOUBLE: new arrow.Float64(),
    BLOB: new arrow.Binary(),
    DATE: new arrow.DateDay(),
    TIMESTAMP: new arrow.TimestampMicrosecond(),
    TIMESTAMP_TZ: new arrow.TimestampMicrosecond("UTC"),
    TIMESTAMP_NS: new arrow.TimestampNanosecond(),
    TIMESTAMP_TZ_NS: new arrow.TimestampNanosecond("UTC"),
  };

  function typeOf(type: SqlType): Arrow.DataType {
    if (type.id === "DECIMAL") return new arrow.Decimal(decimalDigits(type).scale, decimalDigits(type).precision, 128);
    if (type.id === "BIGNUM") return new arrow.Int64();
    const { id } = transferType(type);
    if (id === "LIST") return new arrow.List(fieldOf({ name: "item", type: childType(type) }));
    if (id === "STRUCT") return new arrow.Struct(type.children.map((child) => fieldOf(child)));
    if (id !== "MAP") return scalars[id] ?? new arrow.Utf8();
    const entry = new arrow.Struct(type.children.map((child) => fieldOf(child, child.name !== "key")));
    return new arrow.Map_(new arrow.Field("entries", entry, false) as never);
  }

  return new arrow.Schema(columns.map((column) => fieldOf(column)));
}
