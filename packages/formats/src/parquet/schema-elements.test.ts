import { expect, it } from "vitest";
import { leafElement, schemaElements } from "./schema-elements.js";

const describe = (type) =>
  schemaElements([{ name: "a", type }])
    .slice(1)
    .map((each) => `${each.repetition_type} ${each.name} ${each.num_children ?? each.type}`)
    .join(", ");

it.each([
  [{ kind: "decimal", precision: 18, scale: 2 }, "OPTIONAL a INT64"],
  [{ kind: "decimal", precision: 19, scale: 2 }, "OPTIONAL a FIXED_LEN_BYTE_ARRAY"],
  [{ kind: "number", stored: "float32" }, "OPTIONAL a FLOAT"],
  [{ kind: "list", item: { kind: "safeint" } }, "OPTIONAL a 1, REPEATED list 1, OPTIONAL element INT64"],
  [
    { kind: "map", key: { kind: "int32" }, value: { kind: "number" } },
    "OPTIONAL a 1, REPEATED key_value 2, REQUIRED key INT32, OPTIONAL value DOUBLE",
  ],
])("stores %j as %s", (type, expected) => {
  expect(describe(type)).toEqual(expected);
});

it("annotates JSON, and refuses a struct without fields", () => {
  expect(leafElement({ kind: "unknown", isJson: true }).converted_type).toEqual("JSON");
  expect(() => describe({ kind: "struct", fields: [] })).toThrow("without fields");
});
