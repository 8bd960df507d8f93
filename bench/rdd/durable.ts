/**
 * `npm run bench durable`: the CPU time of `durable` next to `saveAsObjectFile`, and that of a rerun which lacks a quarter
 * of the partitions of an expensive map next to the whole job. Then the reruns of durable-reruns.ts, over files that change.
 * Options: `--rows 2000000 --runs 5 --days 60 --lines 12000 --files 10000 --nights 365`, and `--only-files`.
 */

import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { VolleyContext } from "volley";
import { usageOfTree } from "../kit/process-tree.ts";
import { afterManyNights, afterNewDay, amongSmallFiles } from "./durable-reruns.ts";

const PARTITIONS = 40;
const { values } = parseArgs({
  options: {
    rows: { type: "string", default: "2000000" },
    runs: { type: "string", default: "5" },
    days: { type: "string", default: "60" },
    lines: { type: "string", default: "12000" },
    files: { type: "string", default: "10000" },
    nights: { type: "string", default: "365" },
    "only-files": { type: "boolean" },
  },
});
const directory = mkdtempSync(join(tmpdir(), "volley-bench-"));

async function cpuSeconds(run: () => Promise<unknown>): Promise<number> {
  const before = usageOfTree(process.pid).cpuSeconds;
  await run();
  return usageOfTree(process.pid).cpuSeconds - before;
}

/** Includes the start of the context, which a rerun pays for too. */
async function expensiveJob(path: string, slots: number): Promise<number> {
  const before = usageOfTree(process.pid).cpuSeconds;
  await using vc = await VolleyContext.create({ master: `local[${slots}]`, progress: false });
  const expensive = (id: number) => {
    let x = id;
    for (let step = 0; step < 500; step++) x = Math.sin(x) + step;
    return x;
  };
  await vc.range(0, Number(values.rows), 1, PARTITIONS).map(expensive).durable(path);
  return usageOfTree(process.pid).cpuSeconds - before;
}

async function overhead(): Promise<number> {
  await using vc = await VolleyContext.create({ master: "local[2]", progress: false });
  const rows = vc.range(0, Number(values.rows), 1, PARTITIONS).map((id) => ({ id, name: `user ${id}` }));
  const ratios: number[] = [];
  for (let run = 0; run <= Number(values.runs); run++) {
    const plain = await cpuSeconds(() => rows.saveAsObjectFile(join(directory, `plain-${run}`)));
    const durable = await cpuSeconds(() => rows.durable(join(directory, `durable-${run}`)));
    // The first run warms the code up.
    if (run > 0) ratios.push(durable / plain);
  }
  return ratios.sort((a, b) => a - b)[ratios.length >> 1]!;
}

async function interruptedJob(): Promise<void> {
  console.log(`durable / saveAsObjectFile: ${(await overhead()).toFixed(2)} (target: at most 1.2)`);
  const path = join(directory, "expensive");
  const whole = await expensiveJob(path, 2);
  // This is what a driver leaves that is killed after three quarters of its tasks.
  const rows = join(path, String(readdirSync(path)[0]));
  rmSync(join(rows, "_SUCCESS"));
  for (let partition = PARTITIONS * 0.75; partition < PARTITIONS; partition++)
    rmSync(join(rows, `part-000${partition}`));
  console.log(`rerun / whole job: ${((await expensiveJob(path, 1)) / whole).toFixed(2)} (target: at most 0.4)`);
}

try {
  if (!values["only-files"]) await interruptedJob();
  await afterNewDay(join(directory, "days"), Number(values.days), Number(values.lines));
  await amongSmallFiles(join(directory, "small"), Number(values.files));
  await afterManyNights(join(directory, "nights"), Number(values.nights));
} finally {
  rmSync(directory, { recursive: true });
}
