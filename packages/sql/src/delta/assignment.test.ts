import { expect, it } from "vitest";
import { scalarType, structType } from "../types/sql-type.js";
import { assignedValue } from "./assignment.js";

const struct = (...names) => structType(names.map((name) => ({ name, type: scalarType("DATE") })));
const assign = (from, matching, old) => assignedValue("x", from, { name: "c", type: struct("a", "b") }, matching, old);

it("pairs the fields of structs", () => {
  expect(assign(struct("b", "A"), "name")).toContain('"a" := struct_extract_at(x, 2)');
  expect(assign(struct("b", "a"), "position")).toContain('"a" := struct_extract_at(x, 1)');
  expect(assign(struct("a"), "evolving", "o")).toMatch(/OR o IS NOT NULL.*"b" := struct_extract_at\(o, 2\)/);
  expect(() => assign(struct("b", "a"), "both")).toThrow("cannot be assigned");
  expect(() => assign(struct("a"), "position")).toThrow("cannot be assigned");
  expect(() => assign(struct("c"), "evolving")).toThrow("cannot be assigned");
});
