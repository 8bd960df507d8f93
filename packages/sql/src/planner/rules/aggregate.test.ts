import { expect, it } from "vitest";
import { stagesOf } from "../physical.js";
import { planAggregate } from "./aggregate.js";

const input = {
  fragments: [{ sql: "q", tasks: 2, inputs: [], steps: [] }],
  columns: [],
  estimatedBytes: 8,
  measuredStages: [],
};
const context = { plan: () => input, settings: { slots: 2 }, measurements: new Map() };

it.each([
  [{ function: "sum" }, {}, ["a", "b"], "sum(states.c)"],
  [{ function: "avg" }, { sets: [["a", "b"], ["a"]] }, ["a"], "combine_aggr"],
  [{ function: "count" }, { sets: [["a"], []] }, undefined, "coalesce(sum(states.c), 0)"],
  [{ function: "count", modified: true }, {}, ["a", "b"], "call AS c"],
])("for %j and %j, exchanges by %j and ends with %s", (call, grouping, keys, last) => {
  const calls = [{ name: "c", arguments: [], expression: { sql: "call" }, ...call }];
  const result = planAggregate({ kind: "aggregate", keys: ["a", "b"], groupings: [], calls, ...grouping }, context);
  expect([stagesOf(result)[0].output.keys, result.fragments[0].sql]).toEqual([keys, expect.stringContaining(last)]);
});
