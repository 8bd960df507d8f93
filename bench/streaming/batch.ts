/**
 * `npm run bench streaming`: the CPU time of one batch of counts by key with a checkpoint, next to Spark's Structured
 * Streaming. The target is at most 0.6 times Spark. Options: `--batches 20 --warmup 30`. Needs Python and Java 25.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { VolleyContext } from "volley";
import { type CustomSource, foreachBatch, readStream } from "volley/streaming";
import { installPython } from "../../test/kit/install.ts";
import { usageOfTree } from "../kit/process-tree.ts";

const PARTITIONS = 2;
const WORKLOADS = [
  { rows: 1000, keys: 1000 },
  { rows: 1_000_000, keys: 1000 },
  { rows: 200_000, keys: 200_000 },
];
const { values } = parseArgs({
  options: { batches: { type: "string", default: "20" }, warmup: { type: "string", default: "30" } },
});
const [batches, warmup] = [Number(values.batches), Number(values.warmup)];

/** Returns CPU milliseconds per batch, given the CPU seconds before and after the measured batches. */
const perBatch = ([before = 0, after = 0]: number[]) => ((after - before) * 1000) / batches;

async function measureVolley(directory: string): Promise<number[]> {
  const vc = await VolleyContext.create({ master: `local[${PARTITIONS}]`, progress: false });
  const results: number[] = [];
  for (const [index, { rows, keys }] of WORKLOADS.entries()) {
    const source: CustomSource<number, number> = {
      latestOffset: (start = 0) => Math.min(start + rows, (warmup + batches + 1) * rows),
      getBatch: (context, start, end) => context.range(start ?? 0, end, 1, PARTITIONS),
    };
    const cpuSeconds: number[] = [];
    // The query computes its output even though the sink ignores it.
    const sink = foreachBatch((_rdd, batchId) => {
      if (batchId === warmup || batchId === warmup + batches) cpuSeconds.push(usageOfTree(process.pid).cpuSeconds);
    });
    const checkpointLocation = join(directory, `volley-${index}`);
    const query = await readStream(vc, source)
      .groupByKey((value) => value % keys)
      .count()
      .writeStream({ sink, checkpointLocation, outputMode: "update", trigger: { availableNow: true } });
    await query.awaitTermination();
    results.push(perBatch(cpuSeconds));
  }
  await vc.stop();
  return results;
}

async function measureSpark(directory: string): Promise<number[]> {
  const python = join(installPython("pyspark", "pyspark==4.3.0", "numpy", "scikit-learn"), "python");
  const script = fileURLToPath(new URL("../peers/streaming.py", import.meta.url));
  const settings = JSON.stringify({ workloads: WORKLOADS, partitions: PARTITIONS, batches, warmup, directory });
  const spark = spawn(python, [script, settings], { stdio: ["ignore", "pipe", "inherit"] });
  const cpuSeconds: number[] = [];
  createInterface({ input: spark.stdout }).on("line", (line) => {
    if (line === "mark") cpuSeconds.push(usageOfTree(spark.pid as number).cpuSeconds);
  });
  const [code] = await once(spark, "close");
  if (code !== 0) throw new Error(`Spark exited with status ${code}`);
  return WORKLOADS.map((_, index) => perBatch(cpuSeconds.slice(2 * index)));
}

const directory = mkdtempSync(join(tmpdir(), "volley-bench-"));
try {
  const volley = await measureVolley(directory);
  const spark = await measureSpark(directory);
  console.table(
    WORKLOADS.map((workload, index) => {
      const [volleyMs, sparkMs] = [volley[index]!, spark[index]!];
      const ratio = Number((volleyMs / sparkMs).toFixed(2));
      return { ...workload, volleyMs: Math.round(volleyMs), sparkMs: Math.round(sparkMs), ratio };
    }),
  );
} finally {
  rmSync(directory, { recursive: true });
}
