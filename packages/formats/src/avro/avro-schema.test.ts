import { expect, it } from "vitest";
import { parseAvro } from "./avro-schema.js";

const parse = (schema, ...others) =>
  parseAvro({ text: JSON.stringify(schema), references: others.map((each) => ({ text: JSON.stringify(each) })) });

it.each([
  [["null", "x.F"], { kind: "union", branches: [{ kind: "null" }, { name: "x.F", size: 4 }] }],
  [
    { type: "map", values: { type: "array", items: "int" } },
    { kind: "map", item: { item: { kind: "int" } } },
  ],
  [
    { type: "enum", name: "a.E", namespace: "b", symbols: ["A"] },
    { name: "a.E", symbols: ["A"] },
  ],
  [
    { type: "bytes", logicalType: "decimal", precision: 5 },
    { kind: "bytes", precision: 5, scale: 0 },
  ],
])("parses %j", (schema, expected) => {
  expect(parse(schema, { type: "fixed", name: "x.F", size: 4 })).toMatchObject(expected);
});

it("resolves names in the enclosing namespace", () => {
  const list = parse({ type: "record", name: "L", namespace: "a.b", fields: [{ name: "next", type: "L" }] });
  expect([list.name, list.fields[0].type === list]).toEqual(["a.b.L", true]);
  expect(() => parse("L")).toThrow("not defined");
});
