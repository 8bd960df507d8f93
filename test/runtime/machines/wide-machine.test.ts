/** The small form of flights.long.test.ts, and how an executor uses many slots. */

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { threadId } from "node:worker_threads";
import { expect, it, onTestFinished } from "vitest";
import { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { deltaSink, fileSink, fileSource, readStream } from "volley/streaming";
import { flightsTask } from "./flights-task.ts";

const run = await flightsTask(20_000, 20_000);

function newDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "wide-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

it("default options suit 64 cores with 8 GiB", { timeout: 120_000 }, async () => {
  expect(await run({ cores: 64, gibibytes: 8 })).toBe(11);
});

it("slots start when tasks need them, and a slow function gets all of them", async () => {
  await using vc = await VolleyContext.create({ master: "local[8]", executorMemoryMiB: 1_024 });
  const threadOfTask = () =>
    vc
      .range(0, 1, 1, 1)
      .map(() => threadId)
      .first();
  const first = await threadOfTask();
  const directory = newDirectory();
  // Each task waits until eight are running. The shuffle is small, but a save must not merge its partitions.
  const meeting = vc
    .range(0, 100)
    .keyBy((id) => id)
    .reduceByKey((a) => a)
    .mapAsync(async ([id]) => {
      writeFileSync(join(directory, String(threadId)), "");
      while (readdirSync(directory).length < 8) await sleep(10);
      return { id };
    });
  await meeting.saveAsJsonFile(join(newDirectory(), "ids"));
  expect(readdirSync(directory)).toHaveLength(8);
  // The slot that has been warm for longest takes a task that runs alone.
  expect(await threadOfTask()).toBe(first);

  const pid = vc.driver.executors()[0]?.pid;
  expect(readFileSync(`/proc/${pid}/cmdline`, "utf8")).toContain("--v8-pool-size=8");
  expect(readFileSync(`/proc/${pid}/environ`, "utf8")).toContain("UV_THREADPOOL_SIZE=10");
});

it("a query's only task is not held to the share of one of many slots", async () => {
  // One slot's share is 11 MiB, which is too little for DuckDB's reader of JSON.
  await using vc = await VolleyContext.create({ master: "local[32]", executorMemoryMiB: 3_600 });
  const path = join(newDirectory(), "rows.jsonl");
  writeFileSync(path, Array.from({ length: 50_000 }, (_, id) => `{"id":${id}}\n`).join(""));
  const session = await SqlSession.create(vc, { distribute: "always" });
  expect(await session.read.json(path).count()).toBe(50_000);
});

it("a small batch of a stream with state is one file, unless the user has chosen its partitions", async () => {
  await using vc = await VolleyContext.create({ master: "local[1]", defaultParallelism: 8 });
  const input = newDirectory();
  const ids = Array.from({ length: 100 }, (_, id) => String(id));
  writeFileSync(join(input, "ids.txt"), [...ids, ...ids].join("\n"));
  const parquetSink = (path: string) => fileSink(path, { format: "parquet", changelog: true });
  for (const [sinkAt, numPartitions] of [[parquetSink], [deltaSink], [parquetSink, 3]] as const) {
    const output = join(newDirectory(), "output");
    const query = await readStream(vc, fileSource(input))
      .groupByKey((id) => id)
      .count()
      .map(({ key }) => ({ id: key }))
      .writeStream({
        sink: sinkAt(output),
        outputMode: "complete",
        numPartitions,
        checkpointLocation: newDirectory(),
        trigger: { availableNow: true },
      });
    await query.awaitTermination();
    const files = readdirSync(output, { recursive: true, encoding: "utf8" }).filter((name) =>
      name.endsWith(".parquet"),
    );
    expect(files).toHaveLength(numPartitions ?? 1);
    const rows = await vc.parquetFile(files.map((name) => join(output, name))).collect();
    expect(rows.map((row) => row["id"]).sort()).toEqual(ids.toSorted());
  }
});

it("a wide shuffle between executors needs no second attempt", async () => {
  await using vc = await VolleyContext.create({ master: "local-cluster[2,2,512]", maxStageAttempts: 1 });
  const sums = vc
    .range(0, 100_000, 1, 100)
    .map((id): [number, number] => [id % 20_000, id])
    .reduceByKey((a, b) => a + b);
  expect(await sums.filter(([key, sum]) => sum === 5 * key + 200_000).count()).toBe(20_000);
  expect(vc.summary().tasks).toBe(200);
});

it("slots that do not fit in the memory are refused at the start", async () => {
  await expect(VolleyContext.create({ master: "local[64]", executorMemoryMiB: 1_024 })).rejects.toMatchObject({
    code: "INVALID_OPTION",
    message: expect.stringContaining("Lower its slots (in the master, or executorCores) to 2"),
  });
});

it("a small query has few tasks, and its partitioned save one file for each directory", async () => {
  await using vc = await VolleyContext.create({ master: "local[16]", executorMemoryMiB: 8_192 });
  const directory = newDirectory();
  const lines = Array.from({ length: 300_000 }, (_, id) => JSON.stringify({ id, shop: id % 5 }));
  writeFileSync(join(directory, "sales.jsonl"), lines.join("\n"));
  const tasks: number[] = [];
  vc.addListener({ onStageSubmitted: (stage) => void tasks.push(stage.tasks) });
  const sales = (await SqlSession.create(vc)).read.json(join(directory, "sales.jsonl"));
  await sales.write.parquet(join(directory, "out"), { partitionBy: ["shop"] });
  const names = readdirSync(join(directory, "out"), { recursive: true, encoding: "utf8" });
  expect(names.filter((name) => name.endsWith(".parquet"))).toHaveLength(5);
  expect(Math.max(...tasks)).toBeLessThanOrEqual(4);
});
