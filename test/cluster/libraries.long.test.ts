/** The libraries on the `external` master, where tasks receive their packages and local files from the driver. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { VolleyContext, type VolleyOptions } from "volley";
import { SqlSession } from "volley/sql";
import { fileSink, fileSource, memorySink, readStream } from "volley/streaming";
import { INSTALL_TIMEOUT_MS } from "../kit/install.ts";
import { startMinio } from "../kit/minio.ts";
import { allRows } from "../streaming/kit.ts";
import { boot } from "./boot-process.js";

const directory = mkdtempSync(join(tmpdir(), "cluster-libraries-"));
const secretFile = join(directory, "secret");
writeFileSync(secretFile, "a-secret-of-more-than-thirty-two-characters", { mode: 0o600 });
afterAll(() => rmSync(directory, { recursive: true, force: true }));

async function onCluster<T>(use: (vc: VolleyContext) => Promise<T>, options: VolleyOptions = {}): Promise<T> {
  const network = { master: "external", driverHost: "127.0.0.1", secretFile };
  const vc = await VolleyContext.create({ ...network, ...options, progress: false });
  const executor = boot({ driver: vc.driverAddress, secretFile, dir: join(directory, "work") });
  try {
    return await use(vc);
  } finally {
    await vc.stop();
    await executor.ended;
  }
}

it("runs SQL over CSV and Parquet files", { timeout: 180_000 }, async () => {
  const rows = Array.from({ length: 3000 }, (_, id) => ({ id, key: id % 3 }));
  const [csv, parquet] = [join(directory, "rows.csv"), join(directory, "parquet")];
  writeFileSync(csv, `id,key\n${rows.map(({ id, key }) => `${id},${key}\n`).join("")}`);
  const sums = await onCluster(async (vc) => {
    const session = await SqlSession.create(vc);
    await session.read.csv(csv).repartition(2).write.parquet(parquet);
    return session.sql`select key, sum(id) as total from ${session.read.parquet(parquet)} group by key order by key`.collect();
  });
  const totalOf = (key: number) => rows.reduce((sum, row) => sum + (row.key === key ? row.id : 0), 0);
  expect(sums).toEqual([0, 1, 2].map((key) => ({ key, total: totalOf(key) })));
});

it("resumes a streaming query from the checkpoint of an earlier application", { timeout: 180_000 }, async () => {
  const [input, output, checkpointLocation] = [
    join(directory, "in"),
    join(directory, "out"),
    join(directory, "checkpoint"),
  ];
  mkdirSync(input);
  const deduplicate = (name: string, lines: string) =>
    onCluster(async (vc) => {
      writeFileSync(join(input, name), lines);
      const query = await readStream(vc, fileSource(input))
        .dropDuplicates((line) => line)
        .writeStream({ sink: fileSink(output), checkpointLocation, trigger: { availableNow: true } });
      await query.awaitTermination();
      return (await vc.textFile(join(output, "batch-*")).collect()).sort();
    });
  expect(await deduplicate("first", "a\nb\na\n")).toEqual(["a", "b"]);
  expect(await deduplicate("second", "b\nc\n")).toEqual(["a", "b", "c"]);
});

// Each step is a new application, because the first use of S3 releases the credentials for all later ones.
it("gives executors the credentials for a save, an input or a checkpoint in S3", {
  timeout: INSTALL_TIMEOUT_MS,
}, async () => {
  const minio = await startMinio();
  onTestFinished(minio.stop);
  const options = { s3: minio.options };
  const rows = [{ id: 1 }, { id: 2 }, { id: 3 }];
  await onCluster((vc) => vc.parallelize(rows, 2).saveAsParquetFile("s3://test/rows"), options);
  const read = async (vc: VolleyContext) => (await SqlSession.create(vc)).read.parquet("s3://test/rows").collect();
  expect(await onCluster(read, options)).toEqual(rows);

  const input = mkdtempSync(join(directory, "in-"));
  const deduplicate = (name: string, lines: string) =>
    onCluster(async (vc) => {
      writeFileSync(join(input, name), lines);
      const sink = memorySink<string>();
      const query = await readStream(vc, fileSource(input))
        .dropDuplicates((line) => line)
        .writeStream({ sink, checkpointLocation: "s3://test/checkpoint", trigger: { availableNow: true } });
      await query.awaitTermination();
      return allRows(sink).sort();
    }, options);
  expect(await deduplicate("first", "a\nb\na\n")).toEqual(["a", "b"]);
  expect(await deduplicate("second", "b\nc\n")).toEqual(["c"]);
});
