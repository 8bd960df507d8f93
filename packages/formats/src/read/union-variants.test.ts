import { expect, it } from "vitest";
import { hasVariants, withoutOtherVariants } from "./union-variants.js";

const field = (name, more) => ({ name, type: { kind: "string", ...more } });
const variant = (tag, ...fields) => ({
  kind: "struct",
  fields: [field("tag"), ...fields],
  literals: [{ name: "tag", values: [tag] }],
});
const UNION = {
  kind: "struct",
  fields: [],
  variants: [
    variant("x", field("a", { isNullable: true })),
    variant("y", field("b"), field("c", { isOptional: true })),
    variant("z"),
  ],
};
const TYPE = { kind: "map", value: { kind: "list", item: UNION } };

it.each([
  [{ tag: "x" }, { a: null }],
  [{ tag: "z" }, {}],
  [{ tag: "y", b: "1" }, {}],
  [{ tag: "y" }, { a: null, b: null, c: null }],
  [
    { tag: "z", b: "1" },
    { a: null, c: null },
  ],
])("restores %j as %j", (row, expected) => {
  expect(withoutOtherVariants({ k: [{ a: null, b: null, c: null, ...row }] }, TYPE)).toStrictEqual({
    k: [{ ...row, ...expected }],
  });
});

it("finds variants at any depth", () => {
  expect([{ kind: "struct", fields: [{ type: TYPE }] }, variant("x")].map(hasVariants)).toEqual([true, false]);
});
