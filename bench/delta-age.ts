/**
 * `npm run bench delta-age`: the CPU time of a query for one id and of a streaming batch, in a table with a long generated
 * log next to a young one. Options: `--commits 50000 --batches 200`. Each commit names two files that no query needs.
 */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { deltaSink, memorySource, readStream } from "volley/streaming";
import { usageOfTree } from "./kit/process-tree.ts";

const { values } = parseArgs({
  options: { commits: { type: "string", default: "50000" }, batches: { type: "string", default: "200" } },
});
const batches = Number(values.batches);
const start = () => VolleyContext.create({ master: "local[1]", progress: false });

async function cpuSeconds(action: () => Promise<unknown>): Promise<number> {
  const before = usageOfTree(process.pid).cpuSeconds;
  await action();
  return Number((usageOfTree(process.pid).cpuSeconds - before).toFixed(2));
}

/** `commits` is a multiple of ten, so that the last commit gets a checkpoint. */
async function generate(table: string, commits: number): Promise<void> {
  const vc = await start();
  const append = () => vc.parallelize([{ id: 0n }], 1).saveAsDeltaTable(table, { mode: "append" });
  const commitPath = (version: number) => join(table, "_delta_log", `${String(version).padStart(20, "0")}.json`);
  await append();
  const { add } = JSON.parse(readFileSync(commitPath(0), "utf8").trim().split("\n").at(-1)!);
  const line = (id: number) =>
    JSON.stringify({
      add: {
        ...add,
        path: `z-${id}-${add.path}`,
        stats: add.stats.replaceAll('Values":{"id":0', `Values":{"id":${id}`),
      },
    });
  for (let version = 1; version < commits; version++)
    writeFileSync(commitPath(version), `${line(2 * version)}\n${line(2 * version + 1)}\n`);
  await append();
  await vc.stop();
}

async function measure(table: string) {
  const vc = await start();
  const session = await SqlSession.create(vc);
  const find = () => session.sql`from ${session.read.delta(table)} where id = 0`.collect();
  const [first, repeated] = [await cpuSeconds(find), await cpuSeconds(find)];
  const driverMiB = Math.round(process.memoryUsage.rss() / 2 ** 20);
  const source = memorySource<object>();
  const query = await readStream(vc, source).writeStream({ sink: deltaSink(table, { autoOptimize: false }) });
  const allBatches = await cpuSeconds(async () => {
    for (let batch = 0; batch < batches; batch++) {
      source.addData([{ id: 1n }]);
      await query.processAllAvailable();
    }
  });
  await query.stop();
  await vc.stop();
  return { first, repeated, batch: allBatches / batches, driverMiB };
}

const directory = mkdtempSync(join(tmpdir(), "volley-bench-"));
try {
  await generate(join(directory, "young"), 10);
  await generate(join(directory, "old"), Number(values.commits));
  const [young, old] = [await measure(join(directory, "young")), await measure(join(directory, "old"))];
  const ratioOf = (name: keyof typeof old) => Number((old[name] / young[name]).toFixed(2));
  console.table({
    young,
    old,
    ratio: { first: ratioOf("first"), repeated: ratioOf("repeated"), batch: ratioOf("batch") },
  });
} finally {
  rmSync(directory, { recursive: true });
}
