import { expect, it, onTestFinished } from "vitest";
import { usageOfTree } from "../../../bench/kit/process-tree.ts";
import { flightsTask } from "./flights-task.ts";

const run = await flightsTask(3_000_000, 1_100_000);

it("a job on 200 MB takes less than 12 GiB of a machine with 64 cores and 256", { timeout: 900_000 }, async () => {
  let peakBytes = 0;
  await run({ cores: 64, gibibytes: 256 }, (pid) => {
    const timer = setInterval(() => {
      peakBytes = Math.max(peakBytes, usageOfTree(pid).peakBytes);
    }, 500);
    onTestFinished(() => clearInterval(timer));
  });
  expect(peakBytes / 2 ** 30).toBeGreaterThan(0.1);
  expect(peakBytes / 2 ** 30).toBeLessThan(12);
});
