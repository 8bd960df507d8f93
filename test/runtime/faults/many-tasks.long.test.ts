/**
 * The driver retains little memory per task in jobs with very many tasks. `MANY_TASKS=100000 npm test --
 * test/runtime/faults/many-tasks` reproduces the numbers in docs/internals/reliability.md.
 */

import { expect, it } from "vitest";
import { startCluster } from "../../kit/local-cluster.js";

const TASKS = Number(process.env["MANY_TASKS"] ?? 5_000);
/** The heap of a mostly idle driver, and the allowance per task: 500 MB in total for 100,000 tasks. */
const HEAP_BYTES = 100e6;
const TASK_BYTES = 4_000;

it(`${TASKS} tasks leave the driver's heap small`, async () => {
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
  expect(heapBytes).toBeLessThan(HEAP_BYTES + TASKS * TASK_BYTES);
}, 120_000);
