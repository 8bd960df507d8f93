import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type { VolleyEvent } from "./events.js";
import { JobLog } from "./job-log.js";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function startStage({ isLocal = false, callsFunctions = false } = {}) {
  const lines: string[] = [];
  const write = (kind: string, message: string) => void lines.push(`${kind} ${message}`);
  const log = new JobLog({ isLocal, maxTaskAttempts: 4 }, write, write);
  const post = (kind: VolleyEvent["kind"], fields: object) =>
    log.add({ kind, timeMs: Date.now(), stageId: 3, executorId: "7", metrics: {}, ...fields } as VolleyEvent);
  post("applicationStart", {});
  post("executorAdded", { host: "node-4", slots: 1 });
  post("stageSubmitted", { name: "join at main.ts:10", tasks: 4, callsFunctions });
  lines.length = 0;
  return { lines, post, log };
}

it("reports progress every minute, and a slow task once, but not the one that is queued after it", () => {
  const { lines, post } = startStage();
  for (const taskId of [0, 1, 2]) post("taskStart", { taskId, partition: taskId });
  post("taskEnd", { taskId: 0, outcome: "succeeded", runMs: 1_000 });
  vi.advanceTimersByTime(420_000);
  expect(lines[0]).toBe("info stage 3 (join at main.ts:10): 1 of 4 tasks, 1 executor, 3 min 0 s left");
  expect(lines.filter((line) => line.startsWith("info"))).toHaveLength(7);
  expect(lines.filter((line) => line.startsWith("WAITING"))).toEqual([
    expect.stringContaining("partition 1 has run for 5 min"),
  ]);
});

it.each([
  { rowsDone: 1_000, warnsAfterS: 60 },
  { rowsDone: 10, warnsAfterS: 100 },
])("warns once about a slow row, after $rowsDone rows in ten seconds", async ({ rowsDone, warnsAfterS }) => {
  const { lines, post, log } = startStage();
  log.describeTask = async (taskId) => `the stack of ${taskId}`;
  post("taskStart", { taskId: 9, partition: 1 });
  post("taskProgress", { taskId: 9, rowsDone: 0, stalledMs: 0 });
  vi.advanceTimersByTime(10_000);
  for (let seconds = 0; seconds < 120; seconds++) {
    post("taskProgress", { taskId: 9, rowsDone, rowsFailed: 0, rowsReused: 0, stalledMs: seconds * 1_000 });
    await vi.advanceTimersByTimeAsync(1_000);
    expect(lines.filter((line) => /^WAITING .*on one row.*the stack of 9/s.test(line))).toHaveLength(
      seconds < warnsAfterS ? 0 : 1,
    );
  }
  expect(lines.at(-1)).toContain("no row for 1 min");
});

it("warns once if the first calls of all tasks hang", async () => {
  const { lines, post } = startStage({ callsFunctions: true });
  for (const taskId of [0, 1]) post("taskStart", { taskId, partition: taskId });
  for (const taskId of [0, 1])
    post("taskProgress", { taskId, rowsDone: 0, rowsFailed: 0, rowsReused: 0, stalledMs: 61_000 });
  await vi.advanceTimersByTimeAsync(3_000);
  expect(lines.filter((line) => line.includes("no row of the stage has finished"))).toHaveLength(1);
});

it("logs five failed attempts of a stage, and counts the others", () => {
  const { lines, post } = startStage();
  for (let partition = 0; partition < 8; partition++)
    post("taskEnd", { partition, outcome: "failed", place: "main.ts:12", message: "too many connections\nand more" });
  post("stageCompleted", { outcome: "failed" });
  expect(lines.slice(4, 6)).toEqual([
    "RETRYING stage 3, partition 4, executor 7 on node-4, attempt 1 of 4 failed at main.ts:12: too many connections",
    "RETRYING stage 3: 3 more attempts failed",
  ]);
});

it.each([true, false])("warns once when a task's functions run again, with isLocal %s", (isLocal) => {
  const { lines, post } = startStage({ isLocal, callsFunctions: true });
  const unread = { code: "FILE_UNREADABLE", message: "503", metrics: { rowsRead: 0 } };
  const attempts = [unread, { code: "USER_FUNCTION_FAILED", message: "locked" }, unread];
  for (const [taskId, failure] of attempts.entries()) {
    post("taskStart", { taskId, partition: 1 });
    post("taskEnd", { taskId, partition: 1, outcome: "failed", ...failure });
  }
  post("taskStart", { taskId: 3, partition: 1 });
  expect(lines.filter((line) => line.includes("side effects"))).toEqual([
    expect.stringMatching(/^RETRYING stage 3 .*partition 1 starts again.*attempt 2 of 4 failed: locked$/),
  ]);
});

it("warns of the task that a lost executor was running, and not of the one that was queued", () => {
  const { lines, post } = startStage({ callsFunctions: true });
  for (const taskId of [0, 1]) post("taskStart", { taskId, partition: taskId });
  post("executorRemoved", { reason: "exited", detail: "" });
  for (const partition of [0, 1]) post("taskStart", { taskId: 2 + partition, partition, executorId: "8" });
  expect(lines).toEqual([expect.stringMatching(/partition 0 starts again.*executor 7 on node-4 was lost$/)]);
});

it.each([false, true])("warns of a task whose launch has failed, unless its executor is leaving: %s", (isLeaving) => {
  const { lines, post } = startStage({ callsFunctions: true });
  post("taskStart", { taskId: 0, partition: 0 });
  if (isLeaving) post("executorDecommissioning", {});
  post("taskEnd", { taskId: 0, partition: 0, outcome: "lost" });
  post("taskStart", { taskId: 1, partition: 0, executorId: "8" });
  expect(lines).toEqual(isLeaving ? [] : [expect.stringMatching(/^RETRYING .*partition 0 starts again/)]);
});

it("says what the loss of an executor costs", async () => {
  const { lines, post } = startStage();
  post("executorRemoved", { reason: "exited", detail: "pod evicted" });
  post("taskEnd", { outcome: "lost" });
  post("mapOutputLost", { mapPartitions: [1, 2] });
  await Promise.resolve();
  expect(lines).toEqual([
    "CLUSTER_PROBLEM executor 7 on node-4 was lost (pod evicted): 1 task and 2 map outputs run again",
  ]);
});
