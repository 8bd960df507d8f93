import { expect, it } from "vitest";
import type { EventBody, VolleyEvent } from "../../observe/events.js";
import { renderReport } from "../report.js";
import { ApplicationView } from "./application-view.js";

/** Creates a view with one executor, and a function that adds events one millisecond apart. */
function start() {
  const view = new ApplicationView();
  let seq = 0;
  const add = (...bodies: EventBody[]) => {
    for (const body of bodies) view.add({ ...body, seq, timeMs: seq++ } as VolleyEvent);
  };
  add({ kind: "executorAdded", executorId: "1", host: "host", slots: 4, memoryBytes: 1 });
  return { view, add };
}

const jobStart = (jobId: number, stageIds: number[]): EventBody => {
  return { kind: "jobStart", jobId, description: "count", stageIds, tags: [] };
};
const submitted = (stageId: number, jobId: number, tasks = 1): EventBody => {
  return { kind: "stageSubmitted", stageId, run: 1, name: "map", tasks, jobIds: [jobId] };
};

it("summarizes 100,000 tasks in fewer than 2,000 bars, and keeps the one outlier and the one failure", () => {
  const { view, add } = start();
  add(jobStart(0, [0]), submitted(0, 0, 100_000));
  for (let taskId = 0; taskId < 100_000; taskId++) {
    const task = { taskId, jobId: 0, stageId: 0, partition: taskId, attempt: 0, speculative: false, executorId: "1" };
    const outcome = taskId === 777 ? "failed" : "succeeded";
    const runMs = taskId === 54_321 ? 900 : 1;
    add({ kind: "taskStart", ...task }, { kind: "taskEnd", ...task, outcome, runMs, metrics: { shuffleRowsRead: 2 } });
  }
  const { bars = [], quartiles, slowest } = view.stageTasks(0) ?? {};
  expect(bars.length).toBeLessThan(2_000);
  expect(bars.reduce((sum, { count }) => sum + count, 0)).toBe(100_000);
  expect(bars.filter(({ state }) => state === "failed")).toHaveLength(1);
  expect(quartiles?.runMs).toEqual([1, 1, 1, 1, 900]);
  expect(slowest?.[0]?.partition).toBe(54_321);
  expect(view.overview().stages[0]?.totals.rowsRead).toBe(2 * 99_999);
  expect(renderReport(view).length).toBeLessThan(1 << 20);
});

it("keeps a long task alone in its lane while queued tasks pass through the other lanes", () => {
  const { view, add } = start();
  add(jobStart(0, [0]), submitted(0, 0, 20));
  const tasks = Array.from({ length: 20 }, (_, taskId) => {
    return { taskId, jobId: 0, stageId: 0, partition: taskId, attempt: 0, speculative: false, executorId: "1" };
  });
  for (const task of tasks) add({ kind: "taskStart", ...task });
  expect(view.stageTasks(0)?.bars.map(({ partition }) => partition)).toEqual([0, 1, 2, 3]);
  for (const task of [...tasks.slice(1), ...tasks.slice(0, 1)])
    add({ kind: "taskEnd", ...task, outcome: "succeeded", runMs: 1, metrics: {} });
  const lanes = [0, 1, 2, 3].map((slot) => view.stageTasks(0)?.bars.filter((bar) => bar.slot === slot) ?? []);
  expect(lanes.map((lane) => lane.length)).toEqual([1, 7, 6, 6]);
  for (const lane of lanes)
    expect(lane.slice(1).map((bar) => bar.startMs)).toEqual(lane.slice(0, -1).map((bar) => bar.endMs));
});

it("draws the attempts of a lost executor in their lanes, from the time that they started", () => {
  const { view, add } = start();
  add(jobStart(0, [0]), submitted(0, 0, 2));
  const tasks = [0, 1].map((taskId) => {
    return { taskId, jobId: 0, stageId: 0, partition: taskId, attempt: 0, speculative: false, executorId: "1" };
  });
  for (const task of tasks) add({ kind: "taskStart", ...task });
  add({ kind: "executorRemoved", executorId: "1", reason: "exited", detail: "signal SIGKILL" });
  for (const task of tasks) add({ kind: "taskEnd", ...task, outcome: "lost", runMs: 0, metrics: {} });
  expect(view.stageTasks(0)?.bars).toMatchObject([
    { slot: 0, startMs: 3, state: "failed" },
    { slot: 1, startMs: 4, state: "failed" },
  ]);
});

it("keeps a stage failed for its job after a later job has run it, and skipped only while its output exists", () => {
  const { view, add } = start();
  const states = () => view.overview().jobs.map(({ stages }) => stages[0]?.state);
  const run = (jobId: number, outcome: "failed" | "succeeded") => {
    add(
      submitted(0, jobId),
      { kind: "stageCompleted", stageId: 0, run: 1, outcome },
      { kind: "jobEnd", jobId, outcome },
    );
  };
  add(jobStart(0, [0]));
  run(0, "failed");
  add(jobStart(1, [0]));
  run(1, "succeeded");
  add(jobStart(2, [0]), { kind: "stageSkipped", stageId: 0, tasks: 1, jobIds: [2] });
  expect(states()).toEqual(["failed", "succeeded", "skipped"]);
  run(2, "succeeded");
  expect(states()).toEqual(["failed", "succeeded", "succeeded"]);
});

it("counts blocks that leave memory as evictions, except when they are unpersisted", () => {
  const { view, add } = start();
  const update = (partition: number, where: "memory" | "disk" | "gone", bytes = 10) =>
    add({ kind: "blockUpdated", executorId: "1", block: `rdd_7_${partition}`, where, bytes });
  for (const partition of [0, 1, 2, 3]) update(partition, "memory");
  update(0, "disk");
  update(1, "gone");
  update(2, "gone", 0);
  expect(view.overview().storage).toMatchObject([{ partitions: 2, memoryBytes: 10, diskBytes: 10, evictions: 2 }]);
});

it("counts the tasks and the rows of stages that run again after an executor is lost", () => {
  const { view, add } = start();
  let taskId = 0;
  const end = (stageId: number, ...partitions: number[]) => {
    for (const partition of partitions) {
      const task = { taskId: taskId++, jobId: 0, stageId, partition, attempt: 0, speculative: false, executorId: "1" };
      add({ kind: "taskEnd", ...task, outcome: "succeeded", runMs: 1, metrics: { rowsDone: 10 } });
    }
  };
  const completed = (stageId: number): EventBody => ({ kind: "stageCompleted", stageId, run: 1, outcome: "succeeded" });
  const shown = () =>
    view.overview().stages.map(({ state, tasksDone, rows }) => [state, tasksDone, rows?.rowsDone, rows?.share]);
  add(jobStart(0, [0, 1]), submitted(0, 0, 4));
  end(0, 0, 1, 2, 3);
  add(completed(0), submitted(1, 0, 4));
  end(1, 0);
  // The scheduler ends the run of the second stage while it waits for the lost outputs.
  add(submitted(0, 0, 2), completed(1));
  end(1, 1);
  end(0, 0);
  expect(shown()).toEqual([
    ["unfinished", 3, 40, undefined],
    ["pending", 2, 20, 0.5],
  ]);
  end(0, 2);
  add(completed(0), submitted(1, 0, 2));
  end(1, 2, 3);
  add(completed(1));
  expect(shown().map((stage) => stage.slice(0, 3))).toEqual([0, 1].map(() => ["succeeded", 4, 40]));
});

it("shows a stream as idle only once its trigger has found no input", () => {
  let nowMs = 0;
  const view = new ApplicationView(() => nowMs);
  const stream = { seq: 0, timeMs: 0, computationId: 0, library: "streaming" };
  view.add({ ...stream, kind: "computationStart", name: "clicks", site: "" });
  view.add({ ...stream, kind: "libraryProgress", id: "a", metrics: { numInputRows: 1, triggerIntervalMs: 30_000 } });
  const stateAt = (timeMs: number) => {
    nowMs = timeMs;
    return view.overview().computations[0]?.state;
  };
  expect([stateAt(29_000), stateAt(41_000)]).toEqual(["running", "idle"]);
});
