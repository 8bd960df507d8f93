import { expect, it } from "vitest";
import { describeSizes, paysToBroadcast, sizeOfStage, tableBytes } from "./broadcast-cost.js";

const MIB = 2 ** 20;
const relation = {
  fragments: [
    { tasks: 1, inputs: [{ tableBytes: MIB }, { tableBytes: MIB }] },
    { tasks: 3, inputs: [{}] },
  ],
};
// Four copies cost 8 times the size. The shuffle costs the size, the 6 MiB saved, and 2 MiB for each task.

it.each([
  [{}, 2],
  [{ slotMemory: 6 * MIB }, 1],
  [{ slotMemory: 1, autoBroadcastJoinThreshold: 9 * MIB }, 9],
  [{ broadcastShare: 0, autoBroadcastJoinThreshold: MIB }, 0],
])("with %j, broadcasts up to %d MiB", (settings, limit) => {
  const pays = (bytes) =>
    paysToBroadcast(
      { bytes, rows: 0 },
      { relation, savedBytes: 6 * MIB },
      { settings: { broadcastShare: 0.5, ...settings } },
    );
  expect([pays(limit * MIB), pays(limit * MIB + 1)]).toEqual([limit > 0, false]);
});

it("prefers a measured size, and adds 32 bytes for each row of a hash table", () => {
  const size = (id) =>
    sizeOfStage({ id, estimatedBytes: 160 }, { measurements: new Map([[1, { bytes: 8, rows: 2 }]]) });
  expect([0, 1].map(size).map(tableBytes)).toEqual([480, 72]);
  expect(describeSizes(size(1), "left", { ...relation, estimatedBytes: 1.5 * MIB })).toMatch(
    /1 KiB measured.*1\.5 MiB in 4 tasks/,
  );
});
