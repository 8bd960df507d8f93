/** A query with bounded state uses bounded resources. `npm run stress streaming-endurance` runs 10,000 batches. */

import { readdirSync, readFileSync } from "node:fs";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, it } from "vitest";
import { foreachBatch, iterableSource, readStream } from "volley/streaming";
import { sharedContext, temporaryDirectories } from "./kit.ts";

const BATCHES = Number(process.env.STREAMING_BATCHES ?? 240);
const ROWS_PER_BATCH = 100;
/** The driver's history of events, jobs and stages is full after this many batches. */
const HISTORY_BATCHES = 5000;

const context = sharedContext();
const newDirectory = temporaryDirectories();
setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

function* times() {
  for (let time = 0; time < BATCHES * ROWS_PER_BATCH; time++) yield time;
}

function residentBytes(pid: number): number {
  return Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]) * 1024;
}

it(`resources level off over ${BATCHES} batches`, { timeout: BATCHES * 2000 }, async () => {
  const vc = context();
  const checkpointLocation = newDirectory();
  const samples: Record<"batchId" | "files" | "lineage" | "persisted" | "heapBytes" | "executorBytes", number>[] = [];
  const sink = foreachBatch(async (rdd, batchId) => {
    if (batchId < 100 || batchId % (BATCHES <= 1000 ? 20 : 500) !== 19) return;
    collectGarbage();
    samples.push({
      batchId,
      files: readdirSync(checkpointLocation, { recursive: true }).length,
      lineage: (await rdd.toDebugString()).split("\n").length,
      persisted: vc.getPersistentRDDs().size,
      heapBytes: process.memoryUsage().heapUsed,
      executorBytes: vc.driver.executors().reduce((sum, { pid }) => sum + residentBytes(pid), 0),
    });
    if (process.env.STREAMING_BATCHES !== undefined) process.stderr.write(`${JSON.stringify(samples.at(-1))}\n`);
  });
  const query = await readStream(vc, iterableSource(times(), { maxRowsPerTrigger: ROWS_PER_BATCH }))
    .withWatermark((time) => time, 200)
    .groupByKey((time) => time % 10)
    .window(300)
    .count()
    .writeStream({ sink, checkpointLocation, numPartitions: 1 });
  await query.awaitTermination();

  const [middle, last] = [samples[samples.length >> 1], samples.at(-1)];
  if (middle === undefined || last === undefined) throw new Error("too few batches");
  const { files, lineage, persisted } = middle;
  expect(last).toMatchObject({ files, lineage, persisted });
  const bytesPerBatch = (last.heapBytes - middle.heapBytes) / (last.batchId - middle.batchId);
  // While V8 collects coverage, it does not free compiled functions, so the heap says nothing about leaks.
  if (process.env.NODE_V8_COVERAGE === undefined)
    expect(bytesPerBatch).toBeLessThan(middle.batchId > HISTORY_BATCHES ? 500 : 20_000);
  expect(last.executorBytes).toBeLessThan(middle.executorBytes * 1.3);
  expect(query.recentProgress).toHaveLength(100);
});
