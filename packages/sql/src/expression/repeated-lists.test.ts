import { expect, it } from "vitest";
import { call, literal } from "./node.js";
import { repeatedListsIn, replaceNode } from "./repeated-lists.js";

it("finds and replaces the lists of posexplode, from left to right", () => {
  const a = literal("a");
  const b = literal("b");
  const tree = (first) => call("+", call("repeated_list", first), call("-", call("repeated_list", b)));
  expect(repeatedListsIn(tree(a))).toEqual([a, b]);
  expect(replaceNode(tree(a), a, b)).toEqual(tree(b));
});
