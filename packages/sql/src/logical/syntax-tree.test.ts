import { expect, it } from "vitest";
import {
  columnOf,
  columnReference,
  findAll,
  integerConstant,
  isExpression,
  NULL,
  ONE,
  ownExpressions,
  parseTree,
  readsClock,
  rewrite,
  scalarSubquery,
  selectTree,
  stringConstant,
  stringifyTree,
  tableReference,
} from "./syntax-tree.js";

it("knows what reads the clock", () => {
  const call = (function_name, length) => readsClock({ function_name, arguments: { length } });
  expect([call("NOW"), call("age", 1), call("age", 2), call("nowhere")]).toEqual([true, true, false, false]);
  expect([["CURRENT_DATE"], ["t", "current_date"]].map((column_names) => readsClock({ column_names }))).toEqual([
    true,
    false,
  ]);
});

it("searches and rewrites a tree", () => {
  const tree = selectTree(scalarSubquery(ONE), tableReference("t", { alias: "", sample: null }));
  expect([findAll(tree, isExpression).length, ownExpressions(tree).length, tree.from_table.alias]).toEqual([2, 1, "t"]);
  expect(
    findAll(
      rewrite(tree, (node) => (node === ONE ? NULL : undefined)),
      isExpression,
    )[1],
  ).toEqual(NULL);
  expect([ONE, { class: "CAST", child: ONE }, stringConstant("1")].map(integerConstant)).toEqual([1, 1, undefined]);
  expect(["_12", "_1a"].map(columnReference).map(columnOf)).toEqual(["_12", undefined]);
});

it("keeps the spelling of numbers, and drops positions", () => {
  const numbers = '[1.0,9007199254740993,-inf,"1.0"]';
  expect(stringifyTree(parseTree(`{"a":${numbers},"query_location":7}`))).toContain(`{"a":${numbers}}`);
});
