/** The time and the driver heap that docs/internals/reliability.md promises for a job with very many tasks. */

import { expect, it } from "vitest";
import { startCluster } from "../../kit/local-cluster.js";

const TASKS = 100_000;

it("100,000 tasks take at most 60 s and 500 MB of driver heap", async () => {
  const vc = await startCluster({ master: "local-cluster[2,2,256]" });
  let ended = 0;
  let heapBytes = 0;
  vc.addListener({
    onTaskEnd: () => {
      if (ended++ % 1_000 === 0) heapBytes = Math.max(heapBytes, process.memoryUsage().heapUsed);
    },
  });
  const startedAt = performance.now();
  const rows = await vc
    .range(0, TASKS, 1, TASKS)
    .map((x) => x)
    .count();
  const seconds = (performance.now() - startedAt) / 1_000;
  process.stdout.write(`    ${TASKS} tasks: ${seconds.toFixed(1)} s, heap at most ${Math.round(heapBytes / 1e6)} MB\n`);
  expect([rows, ended]).toEqual([TASKS, TASKS]);
  expect(heapBytes).toBeLessThan(500e6);
  expect(seconds).toBeLessThan(60);
}, 120_000);
