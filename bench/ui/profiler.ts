/**
 * Measures how much the option `profile` slows down a job with a few long tasks, and one with many short tasks.
 *
 * Usage: npm run bench ui profiler -- [rounds]
 */

import { VolleyContext } from "volley";
import { median } from "../kit/median.ts";

const [rounds = 3] = process.argv.slice(2).map(Number);
const ROWS = 6_000_000;

async function timeJob(profile: boolean, partitions: number): Promise<number> {
  // Both runs have the UI, so that only the profiler differs.
  const vc = await VolleyContext.create({
    master: "local[2]",
    progress: false,
    logLevel: "silent",
    uiPort: 0,
    profile,
  });
  const job = () =>
    vc
      .range(0, ROWS, 1, partitions)
      .map((n): [string, number] => [(n % 5_000).toString(36).toUpperCase(), JSON.parse(`[${n}]`)[0]])
      .reduceByKey((a, b) => a + b, 2)
      .count();
  await job();
  const start = performance.now();
  await job();
  const milliseconds = performance.now() - start;
  await vc.stop();
  return milliseconds;
}

for (const partitions of [4, 200]) {
  const ratios: number[] = [];
  for (let round = 0; round < rounds; round++)
    ratios.push((await timeJob(true, partitions)) / (await timeJob(false, partitions)));
  console.log(`${partitions} tasks: profiling takes ${median(ratios).toFixed(2)} times as long`);
}
