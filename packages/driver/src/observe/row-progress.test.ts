import { expect, it } from "vitest";
import { ProgressLine } from "./progress-line.js";
import { RowProgress } from "./row-progress.js";

it("the progress line shows the rows of running tasks, their rate and the time left", () => {
  const written: string[] = [];
  const line = new ProgressLine({ write: (text) => written.push(text) }, () => 10_000);
  line.add({ kind: "stageSubmitted", seq: 0, timeMs: 0, stageId: 2, run: 1, name: "count", tasks: 2, jobIds: [0] });
  const counts = { rowsDone: 70, rowsFailed: 10, rowsReused: 20, share: 1 / 3, stalledMs: 0 };
  line.add({ kind: "taskProgress", seq: 1, timeMs: 10_000, stageId: 2, taskId: 0, ...counts });
  line.draw();
  line.close();
  expect(written[0]).toMatch(/\[Stage 2: .* 16%, 70 done, 10 failed, 20 reused, 10 rows\/s, 5[01] s left]/);
});

it("the share of a stage ignores an empty partition, and does not fall with a new estimate", () => {
  const base = { seq: 0, timeMs: 0, stageId: 2 };
  const progress = new RowProgress({ ...base, kind: "stageSubmitted", run: 1, name: "count", tasks: 2, jobIds: [0] });
  const task = { ...base, jobId: 0, executorId: "0", attempt: 0, speculative: false, runMs: 1 };
  progress.add({ ...task, kind: "taskEnd", taskId: 1, partition: 1, outcome: "succeeded", metrics: {} });
  const shares = [undefined, 0.2, 0.1, 0.3].map((share, step) => {
    const counts = { rowsDone: 10 * step, rowsFailed: 0, rowsReused: 0, stalledMs: 0 };
    progress.add({ ...base, ...counts, kind: "taskProgress", taskId: 0, share });
    return progress.summary()?.share;
  });
  expect(shares).toEqual([undefined, expect.closeTo(0.2), expect.closeTo(0.2), expect.closeTo(0.3)]);
});
