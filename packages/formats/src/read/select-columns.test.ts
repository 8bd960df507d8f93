import { expect, it } from "vitest";
import { selectColumns } from "./select-columns.js";

const columns = (types) => Object.entries(types).map(([name, type]) => ({ name, type }));
const select = (types, context) =>
  selectColumns({ partitionValues: [["p", "1"]] }, columns(types), {
    reference: { columns: columns({ a: "number", b: "string" }) },
    ...context,
  })
    .map(({ column }) => column.name)
    .join();
const struct = (more) => ({
  type: { kind: "struct", fields: columns({ a: { kind: "number" }, z: { isOptional: true } }), ...more },
});

it("orders columns like the first file, or like the schema", () => {
  expect(select({ b: "null", a: "number" })).toEqual("a,b,p");
  expect(select({ b: "string" }, { columns: ["p", "b"] })).toEqual("p,b");
  expect([{}, { otherFields: "kept" }].map((more) => select({ b: "Date", a: "bigint" }, struct(more)))).toEqual([
    "a",
    "a,b,p",
  ]);
});

it("refuses a file that differs", () => {
  expect(() => select({ a: "number" })).toThrow('no column "b"');
  expect(() => select({ a: "number", b: "string", c: "string" })).toThrow('additional column "c"');
  expect(() => select({ a: "string" }, struct())).toThrow("type string, not number");
  expect(() => select({ b: "string" }, struct())).toThrow('no column "a"');
});
