import { expect, it } from "vitest";
import type { Advice } from "./advice.js";
import { StageAdvisor } from "./stage-advisor.js";

/** Returns the advice for a stage of equal tasks on 8 slots. */
function adviceFor(tasks: number, runMs: number, name = "collect at a.ts:3", encodingMs = 0, metrics = {}): Advice[] {
  const advice: Advice[] = [];
  const advisor = new StageAdvisor((one) => advice.push(one));
  const base = { seq: 0, timeMs: 0, stageId: 5, executorId: "0" };
  advisor.encodedSource(1, { toString: () => "parallelize at a.ts:2" }, encodingMs);
  const remedy = (count: number) => `Use ${count} partitions.`;
  advisor.planned({ stageId: 5, rddIds: [1], partitionAdvice: { remedy, afterFanOut: undefined } });
  advisor.add({ ...base, kind: "executorAdded", host: "", slots: 8, memoryBytes: 0 });
  advisor.add({ ...base, kind: "stageSubmitted", run: 1, name, tasks, jobIds: [0] });
  for (let taskId = 0; taskId < tasks; taskId++) {
    const task = { ...base, taskId, jobId: 0, partition: taskId, attempt: 0, speculative: false };
    advisor.add({ ...task, kind: "taskEnd", outcome: "succeeded", runMs, metrics });
  }
  advisor.add({ ...base, kind: "stageCompleted", run: 1, outcome: "succeeded" });
  return advice;
}

it("reports a long stage that leaves slots idle", () => {
  const message = expect.stringMatching(/2 of 8 slots, for 20\.0 s.* 24 partitions/);
  expect(adviceFor(2, 20_000)).toEqual([
    { rule: "too-few-partitions", message, site: "collect at a.ts:3", stageId: 5 },
  ]);
});

it("reports thousands of short tasks", () => {
  const message = expect.stringContaining("2,000 tasks of 1.0 ms");
  expect(adviceFor(2_000, 1)).toMatchObject([{ rule: "too-many-partitions", message }]);
});

it("accepts short stages, full slots, many long tasks, and take", () => {
  const advice = [
    adviceFor(2, 100),
    adviceFor(8, 20_000),
    adviceFor(2_000, 200),
    adviceFor(1, 20_000, "take at a.ts:3"),
  ];
  expect(advice.flat()).toEqual([]);
});

it("reports an array that took longer to copy than to process", () => {
  expect(adviceFor(8, 10, undefined, 300)).toMatchObject([{ rule: "cheap-rows", site: "parallelize at a.ts:2" }]);
  expect([adviceFor(8, 100, undefined, 300), adviceFor(8, 10, undefined, 150)].flat()).toEqual([]);
});

it.each([
  { name: "slow rows in one slot", slots: 1, rowsPerSecond: 10, warnings: 1 },
  { name: "stolen rows", slots: 8, rowsPerSecond: 10, warnings: 0 },
  { name: "stolen rows while other slots start", slots: 2, rowsPerSecond: 10, warnings: 0 },
  { name: "quick rows", slots: 1, rowsPerSecond: 100_000, warnings: 0 },
  { name: "calls that wait", slots: 1, rowsPerSecond: 10, isWaiting: true, warnings: 0 },
  { name: "one long row", slots: 1, rowsPerSecond: 0, warnings: 0 },
  {
    name: "the rows that flatMap makes of one",
    slots: 1,
    rowsPerSecond: 0,
    hasFanOut: true,
    warnings: 1,
  },
])("warns $warnings times while a stage runs $name", ({ slots, rowsPerSecond, isWaiting, hasFanOut, warnings }) => {
  const printed: string[] = [];
  const advisor = new StageAdvisor(
    () => {},
    (message) => printed.push(message),
  );
  const base = { seq: 0, timeMs: 0, stageId: 5, executorId: "0" };
  const remedy = (count: number) => `Add .repartition(${count}).`;
  advisor.planned({ stageId: 5, rddIds: [], partitionAdvice: { remedy, afterFanOut: hasFanOut ? remedy : undefined } });
  advisor.add({ ...base, kind: "executorAdded", host: "", slots: 8, memoryBytes: 0 });
  advisor.add({ ...base, kind: "stageSubmitted", run: 1, name: "count at a.ts:3", tasks: 1, jobIds: [0] });
  for (let second = 0; second < 12; second++) {
    const rows = { rowsDone: second * rowsPerSecond, rowsFailed: 0, rowsReused: 0, isWaiting };
    const stalledMs = rowsPerSecond === 0 ? 1_000 * second : 0;
    advisor.add({ ...base, ...rows, kind: "taskProgress", taskId: 0, timeMs: 1_000 * second, stalledMs, slots });
  }
  expect(printed).toEqual(new Array(warnings).fill(expect.stringMatching(/1 of 8 slots.*repartition\(24\)/)));
});

it("reports a stage that mostly copies repeated values", () => {
  expect(adviceFor(8, 2_000, undefined, 0, { copyMs: 1_500 })).toMatchObject([{ rule: "row-copies" }]);
  expect(adviceFor(8, 2_000, undefined, 0, { copyMs: 500 })).toEqual([]);
});
