import { expect, it } from "vitest";
import { describeType, storedTypeOf, typeName } from "./table-types.js";

const primitive = (name, more) => ({ kind: "primitive", name, ...more });

it.each([
  ["short", "number", "int16"],
  ["integer", "number", "int32"],
  ["long", "bigint", "bigint"],
  ["float", "number", "float32"],
  ["binary", "Uint8Array", "bytes"],
  ["timestamp", "Date", "timestamp_us"],
  ["timestamp_ntz", "Date", "local_timestamp_us"],
])("reads a %s as %s, and stores it as %s", (name, read, stored) => {
  const type = storedTypeOf(primitive(name));
  expect([describeType(primitive(name)), type.stored ?? type.kind]).toEqual([read, stored]);
});

it("describes nested types and decimals", () => {
  const element = {
    kind: "struct",
    fields: ["b", "a"].map((name) => ({ name, type: primitive("string", { isJson: true }) })),
  };
  const map = { kind: "map", key: primitive("long"), value: { kind: "array", element } };
  expect(describeType(map)).toEqual("map<bigint, list<struct<a: string, b: string>>>");
  expect(storedTypeOf(map, "json")).toMatchObject({
    key: { kind: "bigint" },
    value: { item: { fields: [{ type: "json" }, {}] } },
  });
  expect([map, { kind: "decimal", precision: 5, scale: 2 }].map(typeName)).toEqual(["map", "decimal(5,2)"]);
});
