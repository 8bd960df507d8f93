import { expect, it } from "vitest";
import { joinRelations } from "./join-operator.js";

const side = (key, more) => ({ fragments: [], columns: [key], hashedBy: [[key]], measuredStages: [], ...more });

it.each([
  ["inner", "a,b", "a,b"],
  ["semi", "a", "a"],
  ["left", "a", undefined],
  ["anti", "a", undefined],
  ["right", "b", "b"],
  ["full", undefined, undefined],
])("after a %s join, rows are partitioned by %s, and by %s if the left nulls were spread", (type, plain, spread) => {
  const node = { type, keys: [], conditions: [], columns: [], buildSide: "right" };
  const hashedBy = (hasSpreadRows) =>
    joinRelations(node, { left: side("a", { hasSpreadRows }), right: side("b") }, {}).hashedBy?.join();
  expect([hashedBy(false), hashedBy(true)]).toEqual([plain, spread]);
});
