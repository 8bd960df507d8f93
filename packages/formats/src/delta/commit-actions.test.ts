import { expect, it } from "vitest";
import { commitActions, txnsOf } from "./commit-actions.js";

const BATCH = { queryId: "q", batchId: 3, batchTimeMs: 9 };
const definition = { protocol: { minWriterVersion: 2 }, metadata: { id: "t" } };
const plan = (operation, target) => ({
  definition,
  layout: { partitionColumns: [], allowed: [] },
  target: { operation, options: {}, change: "keep", state: definition, setsMetadata: true, ...target },
});
const commit = (plan, current, hasReadTable) =>
  Object.assign(
    {},
    ...commitActions(
      plan,
      { adds: [{ path: "new" }], removed: [{ path: "old", size: 1 }], hasReadTable },
      { current, timestamp: 7 },
    ),
  );
const WRITE = { name: "WRITE", options: {} };

it("records a batch or a key as a transaction", () => {
  expect(txnsOf({ ...WRITE, batch: BATCH })).toEqual([{ appId: "q", version: 3, lastUpdated: 9 }]);
  expect(txnsOf({ ...WRITE, options: { idempotencyKey: "k" } })).toEqual([{ appId: "k", version: 0 }]);
});

it("has a protocol and metadata only if they are new", () => {
  expect(Object.keys(commit(plan(WRITE)))).toEqual(["commitInfo", "protocol", "metaData", "remove", "add"]);
  expect(Object.keys(commit(plan(WRITE), definition))).toEqual(["commitInfo", "remove", "add"]);
  expect(Object.keys(commit(plan(WRITE, { state: { protocol: {} } }), { metadata: {} })).slice(1, 3)).toEqual([
    "protocol",
    "metaData",
  ]);
});

it("tells other writers what the commit depends on, and whether it changes data", () => {
  expect([false, true].map((hasRead) => commit(plan(WRITE), definition, hasRead).commitInfo.isBlindAppend)).toEqual([
    true,
    false,
  ]);
  const { add, remove } = commit(plan({ name: "OPTIMIZE" }));
  expect([add.dataChange, remove.dataChange, commit(plan(WRITE)).add.dataChange]).toEqual([false, false, true]);
  expect(remove).toMatchObject({ path: "old", deletionTimestamp: 7, extendedFileMetadata: true });
});
