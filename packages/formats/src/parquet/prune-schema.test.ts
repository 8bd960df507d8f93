import { expect, it } from "vitest";
import { pruneSchema } from "./prune-schema.js";

const node = (name, ...children) => ({ element: { name }, children });
const leaves = ({ element, children }) => (children.length === 0 ? element.name : children.map(leaves).join(""));
const STRUCT = node("root", node("s", node("a"), node("b")), node("c"));

it("keeps the leaves that are read, and at least one of each struct", () => {
  expect(
    ["all", "tested", { fields: { s: { fields: { b: "all" } } } }].map((parts) => leaves(pruneSchema(STRUCT, parts))),
  ).toEqual(["abc", "c", "b"]);
  expect(leaves(pruneSchema({ ...STRUCT, element: { converted_type: "MAP" } }, "tested"))).toEqual("abc");
});
