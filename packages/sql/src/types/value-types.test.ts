import { expect, it } from "vitest";
import { INSTANT, listType, mapType, scalarType, structType } from "./sql-type.js";
import { sqlTypeOf, valueTypeOf } from "./value-types.js";

it("restores a type from the type of its values", () => {
  const types = "VARCHAR TINYINT INTEGER BIGINT UBIGINT FLOAT DOUBLE BOOLEAN BLOB UUID DATE TIMESTAMP TIMESTAMP_NS"
    .split(" ")
    .map((id) => scalarType(id));
  types.push(
    INSTANT,
    scalarType("VARCHAR", "JSON"),
    mapType(types[0], listType(structType([{ name: "a", type: types[1] }]))),
  );
  expect(types.map((type) => sqlTypeOf(valueTypeOf(type), "", true))).toEqual(types);
});

it("otherwise gives JavaScript values their usual type", () => {
  expect(
    ["FLOAT", "DATE", "TIMESTAMP_TZ", "HUGEINT"].map((id) => sqlTypeOf(valueTypeOf(scalarType(id)), "").sql),
  ).toEqual(["DOUBLE", "TIMESTAMP", INSTANT.sql, "DECIMAL(38,0)"]);
  expect(sqlTypeOf({ kind: "bigint", isWide: true }, "").id).toEqual("HUGEINT");
  expect(() => sqlTypeOf({ kind: "list", item: { kind: "struct", fields: [] } }, "a")).toThrow('"a[]" has no SQL type');
});
