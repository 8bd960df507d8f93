import { expect, it } from "vitest";
import { stagesOf } from "../physical.js";
import { planSort } from "./sort.js";

const input = { fragments: [{ sql: "q", tasks: 2, inputs: [], steps: [] }], columns: ["a"], measuredStages: [] };
const samples = ["F", "A", "C", "B", "E"].map((key) => ({ key, weight: key === "C" ? 2 : 1 }));
const plan = (bytes) =>
  stagesOf(
    planSort(
      { order: [{ column: "a", direction: "ASC" }] },
      { plan: () => input, settings: { shufflePartitions: 3 }, measurements: { get: () => ({ bytes, samples }) } },
    ),
  ).at(-1).output;

it("cuts more than 16 MiB into ranges of equal weight", () => {
  expect(plan(2 ** 24).kind).toEqual("store");
  expect(plan(2 ** 24 + 1).partition).toMatch(/<= unhex\('C'\) THEN .* <= unhex\('B'\) THEN 0 ELSE 1 END ELSE 2/);
});
