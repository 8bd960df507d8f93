/**
 * `npm run bench streaming state`: the cost of a batch of 10 rows with a thousand and with a million keys in the state. The
 * target is a ratio of at most 2, in CPU time and in bytes written. Options: `--batches 150 --warmup 50`.
 *
 * The large state needs about 100,000 such batches to reach its next snapshot, so `amortizedBytes` applies the compaction
 * policy to a million batches, with the sizes that were measured.
 */

import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { VolleyContext } from "volley";
import { type CustomSource, foreachBatch, readStream, type StreamingQueryProgress } from "volley/streaming";
import { keptSegments } from "../../packages/streaming/src/core/compaction.ts";
import { usageOfTree } from "../kit/process-tree.ts";

const PARTITIONS = 2;
const ROWS = 10;
const SIMULATED_BATCHES = 1_000_000;
const { values } = parseArgs({
  options: { batches: { type: "string", default: "150" }, warmup: { type: "string", default: "50" } },
});
const [batches, warmup] = [Number(values.batches), Number(values.warmup)];

/** Assumes that no key repeats, so that merged segments never shrink until they reach the size of the state. */
function amortize(snapshotBytes: number, keys: number, firstDeltaBytes: number): number {
  const changeBytes = (ROWS * snapshotBytes) / keys;
  const fixedBytes = firstDeltaBytes - changeBytes;
  let segments = [{ name: "", bytes: snapshotBytes }];
  let total = 0;
  for (let batch = 0; batch < SIMULATED_BATCHES; batch++) {
    const kept = keptSegments({ segments, numRows: keys, snapshotRows: keys });
    const merged = segments.slice(kept).reduce((sum, { bytes }) => sum + bytes - fixedBytes, firstDeltaBytes);
    segments = [...segments.slice(0, kept), { name: "", bytes: Math.min(merged, snapshotBytes) }];
    total += segments.at(-1)!.bytes;
  }
  return total / SIMULATED_BATCHES;
}

async function measure(vc: VolleyContext, checkpointLocation: string, keys: number) {
  const source: CustomSource<number, number> = {
    latestOffset: (start) => (start === undefined ? keys : Math.min(start + ROWS, keys + (warmup + batches) * ROWS)),
    getBatch: (context, start, end) => context.range(start ?? 0, end, 1, PARTITIONS),
  };
  const cpuSeconds: number[] = [];
  const reports: StreamingQueryProgress[] = [];
  let logBytes = 0;
  const sink = foreachBatch((_rdd, batchId) => {
    if (batchId === warmup || batchId === warmup + batches) cpuSeconds.push(usageOfTree(process.pid).cpuSeconds);
    if (batchId > 0) reports.push(query.lastProgress!);
    if (batchId <= warmup) return;
    for (const log of ["offsets", "commits"])
      logBytes += statSync(join(checkpointLocation, log, `${batchId - 1}`)).size;
  });
  const query = await readStream(vc, source)
    .groupByKey((value) => `key ${(value * 7919) % keys}`)
    .count()
    .writeStream({ sink, checkpointLocation, outputMode: "update", trigger: { availableNow: true } });
  await query.awaitTermination();
  const stateBytes = reports.slice(warmup).reduce((sum, report) => sum + report.stateBytesWritten, 0);
  return {
    cpuMs: ((cpuSeconds[1]! - cpuSeconds[0]!) * 1000) / batches,
    bytes: (stateBytes + logBytes) / batches,
    amortizedBytes: amortize(reports[0]!.stateBytes, keys, reports[1]!.stateBytesWritten) + logBytes / batches,
  };
}

const directory = mkdtempSync(join(tmpdir(), "volley-bench-"));
const vc = await VolleyContext.create({ master: `local[${PARTITIONS}]`, progress: false });
try {
  // The first query warms the code up, which would otherwise make the small state look expensive.
  await measure(vc, join(directory, "warmup"), 1000);
  const small = await measure(vc, join(directory, "small"), 1000);
  const large = await measure(vc, join(directory, "large"), 1_000_000);
  console.table(
    (["cpuMs", "bytes", "amortizedBytes"] as const).map((cost) => ({
      "per batch": cost,
      "1,000 keys": Math.round(small[cost]),
      "1,000,000 keys": Math.round(large[cost]),
      ratio: Number((large[cost] / small[cost]).toFixed(2)),
    })),
  );
} finally {
  await vc.stop();
  rmSync(directory, { recursive: true });
}
