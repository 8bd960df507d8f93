import { expect, it } from "vitest";
import { footprintOf, footprintOfText, separatesTies } from "./footprint.js";

const FUNCTIONS = { aggregates: new Set(["sum", "count", "first"]), volatile: new Set(["random"]) };
const call = (function_name, more) => ({ class: "FUNCTION", function_name, ...more });

it.each([
  [call("count"), "aggregate"],
  [call("SUM"), "aggregate sum"],
  [call("first"), "aggregate unstable"],
  [call("rank", { class: "WINDOW" }), "window"],
  [call("count", { class: "WINDOW", end: "CURRENT_ROW_ROWS" }), "window unstable ordered"],
  [["unnest", "now", "random", "abs"].map((name) => call(name)), "generator clock random"],
  [{ sample: { seed: 0 } }, "unstable"],
  [{ sample: { seed: -1 } }, "random"],
  [{ offset: {} }, "limit unstable"],
])("%j has the traits %j", (tree, traits) => {
  expect([...footprintOfText(tree, FUNCTIONS, false).traits.keys()].slice(1).join(" ")).toEqual(traits);
});

it("combines what the parts of an expression read", () => {
  const operands = [
    { kind: "column", id: "A" },
    { kind: "parameter", name: "p" },
    { kind: "literal", sql: "'s'" },
  ];
  expect(
    Object.values(footprintOf({ kind: "window", name: "count", operands })).map((part) => [...part.keys()].join()),
  ).toEqual(["a", "p", "'s'", "window"]);
  expect(["lag", "rank"].map((name) => separatesTies(call(name, { class: "WINDOW" })))).toEqual([true, false]);
});
