/**
 * One attempt of the recipe's job, for nightly.long.test.ts. Its arguments are the attempt's name, the master, and a file
 * to which each call of the expensive function adds a line.
 */

import { appendFileSync } from "node:fs";
import { TaskContext, VolleyContext } from "volley";
import { runNight } from "../../examples/nightly-job.ts";

const [attempt, master, calls] = process.argv.slice(2) as [string, string, string];
const vc = await VolleyContext.create({ master, logLevel: "info", maxTaskAttempts: 8 });
let stages = 0;
let finished = 0;
let kills = 0;
vc.addListener({
  onStageSubmitted: ({ name }) => void (stages += name.includes("durable") ? 1 : 0),
  onTaskEnd({ outcome, executorId }) {
    if (attempt !== "first" || outcome !== "succeeded" || stages === 0) return;
    finished++;
    const executor = vc.driver.executors().find((each) => each.executorId === executorId);
    // The outputs of the map stage keep getting lost while the stage that reads them makes progress.
    if (finished % 6 !== 0 || kills === 6 || executor === undefined) return;
    kills++;
    process.kill(executor.pid, "SIGKILL");
  },
});
const night = {
  input: "s3://test/flights",
  scratch: "s3://test/scratch",
  table: "s3://test/scores",
  day: "2001-03-31",
};
await runNight(vc, night, (values) => {
  appendFileSync(calls, `${TaskContext.get()?.partitionId}\n`);
  return values.toSorted((a, b) => a - b)[values.length >> 1]!;
});
await vc.stop();
