import { expect, it } from "vitest";
import { columnReference, NULL, ONE, scalarSubquery, selectTree } from "../logical/syntax-tree.js";
import { ascending, groupKeys, reordersInput, withCompleteOrder } from "./row-order.js";

const A = columnReference("a");
const select = (more) => ({ ...selectTree(A), ...more });

it("knows what loses the order of the input", () => {
  expect(
    [{}, { from_table: { type: "JOIN" } }, { group_expressions: [A] }, { where_clause: scalarSubquery(A) }]
      .map(select)
      .map(reordersInput),
  ).toEqual([false, true, true, true]);
  expect(groupKeys(select({ group_expressions: [ONE, NULL] }))).toEqual([A]);
});

it("breaks ties after the given keys, and before the limit", () => {
  const modifiers = [{ orders: [ascending(A)] }, { limit: ONE }];
  const keys = (more) =>
    withCompleteOrder(select({ modifiers, ...more }), ascending("all")).modifiers.map(({ orders }) =>
      orders?.map(({ expression: key }) => key.literal?.text ?? key.column_names ?? key).join(),
    );
  expect(keys({})).toEqual(["a,1", undefined]);
  expect(keys({ select_list: [{ class: "STAR" }] })[0]).toEqual("a,all");
  expect(keys({ group_expressions: [columnReference("g")] })[0]).toEqual("a,g,1");
});
