import { expect, it } from "vitest";
import { planJoin } from "./join.js";

const relation = (name, estimatedBytes) => ({
  fragments: [{ sql: name, tasks: 2, inputs: [], steps: [] }],
  columns: [name],
  estimatedBytes,
  repeatable: estimatedBytes === 1,
  measuredStages: [],
});
/** Returns the strategy for a join whose `buildSide` is tiny, and whose other side is huge. */
function strategy(type, buildSide, keys = [{ left: "l", right: "r" }]) {
  const plan = (node) => relation(node.kind[0], node.kind === buildSide ? 1 : 2 ** 40);
  const node = { type, buildSide, keys, conditions: [], columns: [], left: { kind: "left" }, right: { kind: "right" } };
  const { fragments } = planJoin(node, {
    plan,
    settings: { slots: 2, broadcastShare: 1 },
    sources: new Map(),
    measurements: new Map(),
  });
  return fragments[0].steps
    .join()
    .match(/Broadcast|Shuffle|Fallback/g)
    .at(-1);
}

it("broadcasts only a side whose unmatched rows are not in the result", () => {
  const types = ["inner", "left", "right", "full", "semi", "anti"];
  const broadcast = (side) => types.filter((type) => strategy(type, side) === "Broadcast").join();
  expect(["left", "right"].map(broadcast)).toEqual(["inner,right", "inner,left,semi,anti"]);
  expect([strategy("mark", "left"), strategy("full", "left", [])]).toEqual(["Broadcast", "Fallback"]);
});
