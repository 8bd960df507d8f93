import { expect, it } from "vitest";
import { markToSemiJoin } from "./mark-to-semi-join.js";

it("turns the join of a marker into a semi join, also below a projection", () => {
  const node = { kind: "project", input: { kind: "join", type: "mark", marker: "m", columns: ["a", "m"] } };
  const { input, computed } = markToSemiJoin(node, "m").input;
  expect(input).toEqual({ kind: "join", type: "semi", columns: ["a"] });
  expect(computed).toMatchObject([{ name: "m", expression: { sql: "TRUE" } }]);
  expect(markToSemiJoin(node, "a")).toEqual(undefined);
});
