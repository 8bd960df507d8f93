import { expect, it } from "vitest";
import { ProgressLine } from "./progress-line.js";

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
