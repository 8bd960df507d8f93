import { expect, it } from "vitest";
import { fileConflict } from "./conflicts.js";

const add = (path, dataChange = true) => ({ add: { path, dataChange } });
const remove = (path) => ({ remove: { path } });
const BLIND = { commitInfo: { isBlindAppend: true } };

it.each([
  [[remove("replaced")], {}, "removed a file that this job replaces"],
  [[remove("read")], {}, "removed a file that this job has read"],
  [[remove("other"), add("other2")], {}, undefined],
  [[add("matching")], {}, "added rows that this job would have read"],
  [[add("matching", false)], {}, undefined],
  [[add("other")], { replaces: () => true }, "added rows where this job replaces all"],
  [[BLIND, add("matching")], {}, "added rows that this job would have read"],
  [[BLIND, add("matching")], { precedesBlindAppends: true }, undefined],
  [[add("matching")], { precedesBlindAppends: true }, "added rows that this job would have read"],
  [[BLIND, remove("read")], { precedesBlindAppends: true }, "removed a file that this job has read"],
  [[remove("read")], { readVersion: 5 }, undefined],
])("another writer's %j, with %j: %s", async (actions, { readVersion = 4, ...own }, problem) => {
  const wouldScan = async (files) => files.some(({ path }) => path === "/t/matching");
  const reads = [{ path: "/t", version: readVersion, scanned: new Set(["/t/read"]), wouldScan }];
  const footprint = {
    path: "/t",
    partitionColumns: [],
    reads,
    removed: new Set(["/t/replaced"]),
    replaces: () => false,
  };
  expect(await fileConflict({ ...footprint, ...own }, 5, actions)).toBe(problem);
});
