import { expect, it } from "vitest";
import {
  combine,
  inOneTask,
  isGroupedBy,
  isHashedBy,
  planAs,
  positionalNames,
  reducedSize,
  wrap,
} from "./relations.js";

const relation = {
  fragments: [{ tasks: 2, inputs: [{ name: "t" }], steps: [] }],
  hashedBy: [["a", "x"], ["b"]],
  repeatable: true,
};

it("knows which keys are together", () => {
  const lists = [["x", "b"], ["b", "a"], ["a", "b", "c"], ["a"]];
  expect(lists.map((keys) => isGroupedBy(relation, keys))).toEqual([true, true, true, false]);
  expect(lists.map((keys) => isHashedBy(relation, keys))).toEqual([true, false, false, false]);
  expect(planAs({ outputs: ["b", "x"] }, positionalNames(2), { plan: () => relation }).hashedBy).toEqual([
    ["c1"],
    ["c0"],
  ]);
});

it("derives relations", () => {
  expect(inOneTask(relation)).toMatchObject({
    fragments: [{ tasks: 1, inputs: [{ all: true }] }],
    hashedBy: undefined,
  });
  expect(wrap(relation, "step", String).repeatable).toEqual(false);
  expect(combine([...inOneTask(relation).fragments, ...relation.fragments])).toMatchObject({
    tasks: 2,
    inputs: [{ name: "t" }],
  });
  expect(reducedSize({ estimatedBytes: 8, table: { share: 0.5 } }, 0.5)).toEqual({
    estimatedBytes: 4,
    table: { share: 0.25 },
  });
});
