import { expect, it } from "vitest";
import { typeName } from "../table/table-types.js";
import { createTable, deltaTypeOf, withNewFields } from "./new-columns.js";

const fieldsOf = (types) =>
  deltaTypeOf({ kind: "struct", fields: Object.entries(types).map(([name, type]) => ({ name, type })) }).fields;

it.each([
  ["a", { kind: "number" }, "double", [1, 2]],
  ["a", { kind: "safeint" }, "long", [1, 2]],
  ["a", { kind: "int32", stored: "int16" }, "short", [1, 2]],
  ["a", { kind: "date" }, "timestamp", [1, 2]],
  ["a", { kind: "date", stored: "local_timestamp_ms" }, "timestamp_ntz", [3, 7]],
  ["a b", { kind: "date", stored: "date" }, "date", [2, 5]],
])("a column %j of %j is a %s, and needs the protocol %j", (name, type, stored, versions) => {
  const { columns, protocol } = createTable("save", "/t", fieldsOf({ [name]: type }), []);
  expect([typeName(columns[0].type), protocol.minReaderVersion, protocol.minWriterVersion]).toEqual([
    stored,
    ...versions,
  ]);
});

it("adds fields at the end with new ids, and only with mergeSchema", () => {
  const table = createTable("save", "/t", fieldsOf({ "a b": { kind: "int32" } }), []);
  const merge = (mergeSchema) =>
    withNewFields("save", "/t", table, fieldsOf({ c: { kind: "string" }, "A B": { kind: "string" } }), mergeSchema);
  expect(merge(true).columns.map(({ name, fieldId, type }) => `${name} ${fieldId} ${type.name}`)).toEqual([
    "a b 1 integer",
    "c 2 string",
  ]);
  expect(() => merge(false)).toThrow('no column "c"');
});
