import { expect, it } from "vitest";
import { stagesOf } from "../physical.js";
import { planLimit } from "./limit.js";

const input = {
  fragments: [1, 9].map((tasks) => ({ sql: "q", tasks, inputs: [], steps: [] })),
  columns: [],
  measuredStages: [],
};
const plan = (order, rows) =>
  planLimit(
    { limit: 5, offset: 2, order },
    { plan: () => input, settings: { slots: 2 }, measurements: { get: () => ({ rows }) } },
  );

it("keeps limit + offset rows in each task", () => {
  const result = plan([{ column: "a", direction: "DESC" }]);
  expect(stagesOf(result)[0].fragments[0].sql).toMatch(/ORDER BY a DESC LIMIT 7$/);
  expect(result.fragments[0].sql).toMatch(/ORDER BY a DESC LIMIT 5 OFFSET 2$/);
});

it("reads growing batches of partitions until it has that many", () => {
  expect(
    [7, 6, 0].map((rows) =>
      stagesOf(plan([], rows))
        .map(({ fragments }) => fragments.map(({ tasks, firstPartition }) => `${firstPartition}+${tasks}`))
        .join(" "),
    ),
  ).toEqual(["0+1", "0+1 0+3", "0+1 0+3 3+6"]);
});
