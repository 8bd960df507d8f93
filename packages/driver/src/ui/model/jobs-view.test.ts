import { expect, it } from "vitest";
import { JobsView } from "./jobs-view.js";

it("keeps the details of a slow stage after thousands of quick ones", () => {
  const view = new JobsView();
  for (let id = 0; id < 1_200; id++) {
    const start = { seq: 0, timeMs: 0, jobId: id, stageId: id, run: 1 };
    const end = { ...start, timeMs: id === 30 ? 60_000 : 1, outcome: "succeeded" } as const;
    view.jobStarted({ ...start, kind: "jobStart", description: "count", stageIds: [id], tags: [] }, []);
    view.stageSubmitted({ ...start, kind: "stageSubmitted", name: "count", tasks: 1, jobIds: [id] });
    view.stageCompleted({ ...end, kind: "stageCompleted" });
    view.jobEnded({ ...end, kind: "jobEnd" });
  }
  const isKept = (id: number) => view.stage(id) !== undefined && view.tasksOf(id) !== undefined;
  expect([30, 31, 1_199].map(isKept)).toEqual([true, false, true]);
});
