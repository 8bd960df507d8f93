import { expect, it } from "vitest";
import { versionAt } from "./commit-times.js";

// The third commit's file is older than the second's, and the last two commits record their own times.
const COMMITS = [
  { modifiedMs: 1000 },
  { modifiedMs: 3000 },
  { modifiedMs: 2000 },
  { recorded: 5000 },
  { recorded: 6000 },
];
const listed = COMMITS.map((commit, version) => ({
  ...commit,
  path: `/t/_delta_log/${String(version).padStart(20, "0")}.json`,
}));
const files = {
  listFiles: async () => listed,
  describeFiles: async ([wanted]) => listed.filter(({ path }) => path === wanted),
  readRange: async ({ recorded }) => Buffer.from(JSON.stringify({ commitInfo: { inCommitTimestamp: recorded } })),
};

it("finds the last version at or before a time", async () => {
  const at = (timeMs) => versionAt(files, "/t", new Date(timeMs));
  expect(await Promise.all([1000, 2999, 3000, 3001, 4999, 5000, 5999, 6000].map(at))).toEqual([0, 0, 1, 2, 2, 3, 3, 4]);
  await expect(at(999)).rejects.toThrow("no commit at or before");
});
