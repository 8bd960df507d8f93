/** Checkpoints, input and output in a real S3 server, which has neither locks nor renames. */

import { afterAll, beforeAll, expect, it } from "vitest";
import { VolleyContext } from "volley";
import { fileSystem } from "volley/extend";
import { fileSink, fileSource, foreachBatch, memorySink, memorySource, readStream } from "volley/streaming";
import { INSTALL_TIMEOUT_MS } from "../kit/install.ts";
import { type Minio, startMinio } from "../kit/minio.ts";
import { expectExactlyOnce, KILLS, KILLS_TIMEOUT_MS } from "./kills/kill-loop.ts";
import { AVAILABLE_NOW, allRows, feed, gate, temporaryDirectories } from "./kit.ts";

const newDirectory = temporaryDirectories();
let minio: Minio;
let vc: VolleyContext;
beforeAll(async () => {
  minio = await startMinio();
  vc = await VolleyContext.create({ master: "local[2]", s3: minio.options, logLevel: "silent" });
}, INSTALL_TIMEOUT_MS);
afterAll(async () => {
  await vc.stop();
  await minio.stop();
});

const FENCED = { code: "CHECKPOINT_IN_USE" };

function countingQuery(checkpointLocation: string) {
  const source = memorySource<string>();
  const counts = readStream(vc, source)
    .groupByKey((word) => word)
    .count()
    .map(({ value }) => value);
  return { source, counts, options: { checkpointLocation, outputMode: "update" } as const };
}

it("a newer query fences an idle one, but a query that does not match fences nothing", async () => {
  const { source, counts, options } = countingQuery("s3://test/idle");
  const sink = memorySink<number>();
  const older = await counts.writeStream({ ...options, sink });
  await expect(readStream(vc, source).writeStream({ ...options, sink: memorySink() })).rejects.toMatchObject({
    code: "CHECKPOINT_MISMATCH",
  });
  await feed(older, source, ["a"]);
  await using newer = await counts.writeStream({ ...options, sink });
  await expect(older.awaitTermination()).rejects.toMatchObject(FENCED);
  await feed(newer, source, ["a"]);
  expect(allRows(sink)).toEqual([1, 2]);
});

it("a query that is fenced in the middle of a batch cannot commit it", async () => {
  const { source, counts, options } = countingQuery("s3://test/busy");
  const [entered, released] = [gate(), gate()];
  const stalled = foreachBatch(() => {
    entered.open();
    return released.opened;
  });
  source.addData(["a"]);
  const older = await counts.writeStream({ ...options, sink: stalled });
  await entered.opened;
  const sink = memorySink<number>();
  await using newer = await counts.writeStream({ ...options, sink });
  await feed(newer, source, ["a"]);
  released.open();
  await expect(older.awaitTermination()).rejects.toMatchObject(FENCED);
  await feed(newer, source, ["a"]);
  expect([older.lastProgress, allRows(sink)]).toEqual([undefined, [1, 2, 3]]);
});

it("fileSource reads objects oldest first", async () => {
  for (const name of ["z", "a", "sub/directory"])
    await minio.client.putObject({ Bucket: "test", Key: `ordered/${name}`, Body: name });
  const lines = readStream(vc, fileSource("s3://test/ordered", { maxFilesPerTrigger: 1 }));
  await (
    await lines.writeStream({
      sink: fileSink("s3://test/copy"),
      checkpointLocation: "s3://test/copy-state",
      trigger: AVAILABLE_NOW,
    })
  ).awaitTermination();
  expect(await vc.textFile("s3://test/copy/batch-*").collect()).toEqual(["z", "a"]);
});

it("the committed batches of a sink are one table", async () => {
  const source = memorySource<{ id: number; city: string }>();
  const sink = fileSink("s3://test/table", { format: "parquet", partitionBy: ["city"] });
  const rows = ["a", "b"].map((city, id) => ({ id, city }));
  const unfinished = (id: number) =>
    minio.client.putObject({
      Bucket: "test",
      Key: `table/batch-0000000${id}/city=a/part-00009.parquet`,
      Body: "partial",
    });
  await unfinished(0);
  expect(await vc.parquetFile("s3://test/table").collect()).toEqual([]);
  const query = await readStream(vc, source).writeStream({ sink });
  await feed(query, source, rows.slice(0, 1), rows.slice(1));
  await query.stop();
  await unfinished(2);
  expect(await vc.parquetFile("s3://test/table").collect()).toEqual(rows);
});

it(`the file sink has every row once after ${KILLS} kills`, { timeout: KILLS_TIMEOUT_MS }, async () => {
  const directories = { input: "s3://test/input", output: "s3://test/output", checkpointLocation: "s3://test/state" };
  await expectExactlyOnce({
    settings: { ...directories, rowsPerBatch: 50 },
    env: { ...minio.env, TMPDIR: newDirectory(), NODE_NO_WARNINGS: "1" },
    addRows(from, to) {
      const Body = Array.from({ length: to - from }, (_, index) => `${from + index}\n`).join("");
      return minio.client.putObject({ Bucket: "test", Key: `input/${from}`, Body });
    },
    readOutput: () => vc.textFile("s3://test/output/batch-*").collect(),
  });
});

it("reads an object once that was corrected before a retry of its sink", async () => {
  const directory = fileSystem(vc).directory("s3://test/corrected");
  const deliver = (text: string) => directory.write("rows", new TextEncoder().encode(text));
  const stored: string[] = [];
  const sink = foreachBatch<string>(async (rdd) => {
    const lines = await rdd.collect();
    if (!lines.includes("wrong")) return stored.push(...lines);
    await deliver("first\nright");
    throw new Error("refused");
  });
  await deliver("first\nwrong");
  const options = {
    sink,
    retry: { minDelayMs: 1 },
    checkpointLocation: "s3://test/of-corrected",
    trigger: AVAILABLE_NOW,
  };
  for (const _ of [1, 2])
    await (await readStream(vc, fileSource(directory.path)).writeStream(options)).awaitTermination();
  expect(stored).toEqual(["first", "right"]);
});
