import { expect, it } from "vitest";
import { gather, groupBy, groupForWrite, hashStage, mergeForWrite, readStage } from "./exchanges.js";
import { partitionCount, stagesOf, taskCount } from "./physical.js";

const relation = {
  fragments: [{ sql: "q", tasks: 4, inputs: [], steps: [] }],
  columns: ["a", "b"],
  estimatedBytes: 8,
  measuredStages: [],
};
const context = { settings: { slots: 4 }, sources: new Map(), measurements: new Map() };
const exchanges = (result) =>
  stagesOf(result)
    .map((stage) => `${stage.output.kind} ${partitionCount(stage)}`)
    .join(", ");

it("exchanges rows only where they are not together yet", () => {
  const grouped = groupBy(relation, ["a"], context);
  expect(
    [
      groupBy(grouped, ["b", "a"], context),
      gather(grouped, context),
      gather({ ...relation, repeatable: true }, context),
    ].map(exchanges),
  ).toEqual(["shuffle 2", "shuffle 2, gather 1", ""]);
  expect(
    [8, 2 ** 26 + 1].map((estimatedBytes) => exchanges(groupForWrite({ ...relation, estimatedBytes }, [0], context))),
  ).toEqual(["shuffle 2", ""]);
  expect([grouped, relation].map((result) => taskCount(mergeForWrite(result, context)))).toEqual([1, 4]);
});

it("spreads null keys, and reads a stage again only if it was measured as small", () => {
  const stage = hashStage(relation, ["a", "b"], 3, { spreadIfNull: ["a", "b"] });
  expect(stage.output.partition).toMatch(/a IS NULL OR b IS NULL THEN 3 ELSE .* % 3/);
  const read = (bytes, spreadRows) =>
    readStage(stage, { ...context, measurements: new Map([[stage.id, { bytes, tasks: [{ spreadRows }] }]]) });
  expect(read(2 ** 20, 1)).toMatchObject({ repeatable: true, hasSpreadRows: true, estimatedBytes: 2 ** 20 });
  expect(read(2 ** 20 + 1, 0)).toMatchObject({ repeatable: false, hasSpreadRows: false });
});
