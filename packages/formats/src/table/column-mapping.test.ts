import { expect, it } from "vitest";
import { mapMetadata, withAllFields } from "./column-mapping.js";

const LONG = { kind: "primitive", name: "long" };
const field = (name, more) => ({ name, physicalName: name, type: LONG, ...more });
const schema = [
  { name: "root", num_children: 2 },
  { name: "x", field_id: 1 },
  { name: "X", field_id: 2 },
];
const row_groups = [{ columns: ["x", "X"].map((name) => ({ name, meta_data: { path_in_schema: [name] } })) }];

it.each([
  [{ id: 2, physicalName: "x" }, "X"],
  [{ mappedNames: ["y", "X"], physicalName: "x" }, "X"],
  [{ physicalName: "X" }, "X"],
])("finds the field %j in the stored column %j", (more, stored) => {
  const { columns } = mapMetadata({ schema, row_groups }, [field("new", more)]).row_groups[0];
  expect(columns).toEqual([{ name: stored, meta_data: { path_in_schema: ["new"] } }]);
});

it("fills missing fields with null at any depth", () => {
  const element = { kind: "struct", fields: [field("a"), field("toString")] };
  const type = { kind: "map", key: LONG, value: { kind: "array", element } };
  expect(withAllFields(new Map([[1, [{ a: 0, b: 1 }, undefined]]]), type).get(1)).toEqual([
    { a: 0, toString: null },
    null,
  ]);
});
