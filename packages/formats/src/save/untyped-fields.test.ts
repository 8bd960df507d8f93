import { expect, it } from "vitest";
import { blankRemover, isUntyped, untypedPaths, withoutUntypedFields } from "./untyped-fields.js";

const NONE = { kind: "unknown" };
const TEXT = { kind: "string" };
const struct = (types) => ({ kind: "struct", fields: Object.entries(types).map(([name, type]) => ({ name, type })) });
const nested = (item) => ({ kind: "map", key: TEXT, value: { kind: "list", item } });
const ROW = struct({ a: nested(NONE), b: nested(struct({ c: NONE, d: TEXT })) });

it("finds and removes the fields without a type", () => {
  expect([ROW, struct({ a: NONE }), { ...NONE, isJson: true }, { ...NONE, opaque: "x" }].map(isUntyped)).toEqual([
    false,
    true,
    false,
    false,
  ]);
  expect(untypedPaths(ROW)).toEqual(["a[].value[]", "b[].value[].c"]);
  expect(withoutUntypedFields(ROW)).toEqual(struct({ b: nested(struct({ d: TEXT })) }));
});

it("removes their nulls, but not their data", () => {
  expect(blankRemover(ROW)({ a: null, b: { k: [{ c: null, d: null }, { c: [null, 0] }] } })).toEqual({
    b: new Map([["k", [{ d: null }, { c: [null, 0] }]]]),
  });
});
