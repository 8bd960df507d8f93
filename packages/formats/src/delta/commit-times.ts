/** Finds the version of a table at a time. See "In-Commit Timestamps" in Delta's PROTOCOL.md. */

import { basename } from "node:path/posix";
import { VolleyError } from "volley";
import type { FileSystem } from "volley/extend";
import { ticksOfTime } from "volley/schema";
import { COMMIT } from "./log-segment.js";

/** A commit that has its own time starts with it, in a `commitInfo` action, which may have a long predicate too. */
const HEAD_BYTES = 1 << 20;

/**
 * Returns the last version that was committed at or before the time. A commit's time is the one that it records, or else
 * the modification time of its file, as in Spark.
 *
 * @throws FILE_NOT_FOUND if the time is before the first commit in the log
 */
export async function versionAt(files: FileSystem, table: string, timestamp: Date | string): Promise<number> {
  const wantedMs = Number(ticksOfTime(timestamp, 1n)! / 1_000_000n);
  const listed = await files.listFiles(`${table}/_delta_log`, { subdirectories: "skip", raw: true });
  const commits = listed.filter(({ path }) => COMMIT.test(basename(path)));
  const versionOf = (index: number) => Number.parseInt(basename(commits[index]!.path), 10);
  const recordedMs = async (index: number) => {
    const [file] = await files.describeFiles([commits[index]!.path], [table]);
    const [line] = Buffer.from(await files.readRange(file!, 0, HEAD_BYTES))
      .toString()
      .split("\n", 1);
    const digits = /^\s*\{\s*"commitInfo".*?[{,]\s*"inCommitTimestamp"\s*:\s*(\d+)/.exec(line!)?.[1];
    return digits === undefined ? undefined : Number(digits);
  };

  // The commits from `end` on record a later time. Those without a recorded time come before the others.
  let end = commits.length;
  if (end > 0 && (await recordedMs(end - 1)) !== undefined) {
    for (let start = 0; start < end;) {
      const middle = (start + end) >>> 1;
      if (((await recordedMs(middle)) ?? wantedMs) <= wantedMs) start = middle + 1;
      else end = middle;
    }
    if (end > 0 && (await recordedMs(end - 1)) !== undefined) return versionOf(end - 1);
  }
  let count = 0;
  for (let timeMs = Number.NEGATIVE_INFINITY; count < end; count++) {
    // The clocks of writers differ, and a commit is never earlier than the one before it.
    timeMs = Math.max(timeMs + 1, Math.floor(commits[count]!.modifiedMs ?? 0));
    if (timeMs > wantedMs) break;
  }
  if (count > 0) return versionOf(count - 1);
  throw new VolleyError(
    "FILE_NOT_FOUND",
    `the log of the Delta table ${table} has no commit at or before ${new Date(wantedMs).toISOString()}. ` +
      "Old commits are removed regularly, and copying a table may change their times",
    { details: { path: table } },
  );
}
