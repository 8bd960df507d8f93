/**
 * `npm run bench delta`: the CPU time of an append next to a plain Parquet save, the files that an upsert of one key
 * rewrites, and the requests that find one row among 300 files in S3. Options: `--rows 500000 --runs 5`.
 */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { VolleyContext } from "volley";
import { DeltaTable, SqlSession } from "volley/sql";
import { startMinio } from "../../test/kit/minio.ts";
import { countRequests } from "../../test/kit/request-counter.ts";
import { usageOfTree } from "../kit/process-tree.ts";

const FILES = 300;
const { values } = parseArgs({
  options: { rows: { type: "string", default: "500000" }, runs: { type: "string", default: "5" } },
});

/** Returns the ratio of the median CPU times. The saves alternate, and the first of each warms the code up. */
async function cpuRatio(delta: () => Promise<unknown>, plain: () => Promise<unknown>): Promise<number> {
  const seconds: number[][] = [[], []];
  for (let run = 0; run <= Number(values.runs); run++) {
    for (const [index, save] of [delta, plain].entries()) {
      const before = usageOfTree(process.pid).cpuSeconds;
      await save();
      if (run > 0) seconds[index]!.push(usageOfTree(process.pid).cpuSeconds - before);
    }
  }
  const [ofDelta, ofPlain] = seconds.map((each) => each.sort((a, b) => a - b)[each.length >> 1]!);
  return Number((ofDelta! / ofPlain!).toFixed(2));
}

const directory = mkdtempSync(join(tmpdir(), "volley-bench-"));
const minio = await startMinio();
const proxy = await countRequests(minio.options.endpoint);
const vc = await VolleyContext.create({
  master: "local[2]",
  progress: false,
  s3: { ...minio.options, endpoint: proxy.endpoint },
});
try {
  const session = await SqlSession.create(vc);
  const toRow = (id: number) => ({ id: BigInt(id), customer: `customer ${id % 5000}`, total: id / 7 });
  const rows = vc.range(0, Number(values.rows), 1, 2).map(toRow);
  const frame = session.sql`select id, 'customer ' || id % 5000 as customer, id / 7 as total from ${session.range(4 * Number(values.rows))}`;
  let count = 0;
  const newPath = () => join(directory, `plain-${count++}`);
  const append = { mode: "append" } as const;
  const ofRdd = await cpuRatio(
    () => rows.saveAsDeltaTable(join(directory, "rdd"), append),
    () => rows.saveAsParquetFile(newPath()),
  );
  const ofSql = await cpuRatio(
    () => frame.write.delta(join(directory, "sql"), append),
    () => frame.write.parquet(newPath()),
  );

  const path = "s3://test/orders";
  await vc
    .range(0, FILES * 10, 1, FILES)
    .map(toRow)
    .saveAsDeltaTable(path);
  const before = proxy.count();
  await session.sql`from ${session.read.delta(path)} where id = 1234`.collect();
  const requests = proxy.count() - before;
  const table = DeltaTable.forPath(session, path);
  await table.upsert(vc.parallelize([{ id: 1234n, total: 0 }], 1), { key: "id" });
  const { numRemovedFiles, numAddedFiles } = (await table.history())[0]!.operationMetrics;
  console.table([
    { measure: "CPU time of an append / a Parquet save, RDD", value: ofRdd, target: 1.2 },
    { measure: "CPU time of an append / a Parquet save, SQL", value: ofSql, target: 1.2 },
    { measure: "files removed by an upsert of one key", value: Number(numRemovedFiles), target: 1 },
    { measure: "files added by it", value: Number(numAddedFiles), target: 1 },
    { measure: `requests for one row among ${FILES} files`, value: requests, target: 20 },
  ]);
} finally {
  await vc.stop();
  proxy.close();
  await minio.stop();
  rmSync(directory, { recursive: true });
}
