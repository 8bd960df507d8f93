/** Queries that stay up and can be changed: retries, new plans, new parts, metrics, idle time and old checkpoints. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, vi } from "vitest";
import { VolleyContext } from "volley";
import {
  type DataStream,
  fileSource,
  foreachBatch,
  iterableSource,
  memorySink,
  memorySource,
  readState,
  readStream,
  type WriteStreamOptions,
} from "volley/streaming";
import { freePort } from "../kit/free-port.ts";
import { restoreFiles } from "../kit/recorded-files.ts";
import { AVAILABLE_NOW, addFile, allRows, feed, gate, sharedContext, sorted, temporaryDirectories } from "./kit.ts";
import { loggedQuery, OPEN_BATCH_ID, RECORDED_END, recordedQuery, times } from "./recorded/query.ts";

const context = sharedContext({ maxTaskAttempts: 1 });
const newDirectory = temporaryDirectories();
const CRASHING = foreachBatch(() => Promise.reject(new Error("crash")));

/** Returns the rows of each batch. */
async function run<T>(stream: DataStream<T>, options: Partial<WriteStreamOptions<T>> = {}): Promise<T[][]> {
  const sink = memorySink<T>();
  await (await stream.writeStream({ sink, trigger: AVAILABLE_NOW, ...options })).awaitTermination();
  return sink.batches.map(({ rows }) => sorted(rows));
}

describe("retry", () => {
  it("repeats the steps of a batch that fail, and gives no sink a batch twice", async () => {
    const failures = { latestOffset: 1, transform: 1, sink: 2 };
    const mayFail = (step: keyof typeof failures) => {
      if (failures[step]-- > 0) throw Object.assign(new Error(step), { status: 503 });
    };
    const source = { ...times(4, 2), latestOffset: (start = 0) => mayFail("latestOffset") ?? Math.min(start + 2, 4) };
    const counts = readStream(context(), source)
      .groupByKey(() => "all")
      .count()
      .transform((rdd) => mayFail("transform") ?? rdd);
    const lateRowSink = memorySink();
    const written: unknown[] = [];
    const sink = foreachBatch(async (rdd) => mayFail("sink") ?? written.push(...(await rdd.collect())));
    await run(counts, {
      sink,
      lateRowSink,
      outputMode: "update",
      retry: { minDelayMs: 1, when: (error) => error.status === 503 },
    });
    expect(written).toEqual([2, 4].map((value) => ({ key: "all", value })));
    expect(lateRowSink.batches.map(({ batchId }) => batchId)).toEqual([0, 1]);
    expect(context().getPersistentRDDs().size).toBe(0);
  });

  it("gives up after its attempts, and can be stopped while it waits", async () => {
    const addBatch = vi.fn(() => Promise.reject(new Error("down")));
    const rows = readStream(context(), times(1, 1));
    await expect(run(rows, { sink: { addBatch }, retry: { attempts: 3, minDelayMs: 1 } })).rejects.toThrow("down");
    expect(addBatch).toHaveBeenCalledTimes(3);
    const query = await rows.writeStream({ sink: { addBatch }, retry: { minDelayMs: 3_600_000 } });
    await vi.waitFor(() => expect(addBatch).toHaveBeenCalledTimes(4), { timeout: 30_000 });
    await query.stop();
    await query.awaitTermination();
  });
});

it("stops a query whose sink never returns", async () => {
  const called = gate();
  const sink = foreachBatch(() => new Promise<never>(called.open));
  const query = await readStream(context(), times(1, 1)).writeStream({ sink });
  await called.opened;
  await query.stop();
  expect([query.isActive, query.lastProgress]).toEqual([false, undefined]);
});

describe("an open batch", () => {
  const failing = <T>(stream: DataStream<T>) => stream.transform<T>(() => Promise.reject(new Error("crash")));

  it("is planned again within smaller limits until a sink has seen it", async () => {
    const [input, checkpointLocation] = [newDirectory(), newDirectory()];
    for (const name of "abcde") addFile(input, name, [name]);
    const lines = (maxFilesPerTrigger: number) => readStream(context(), fileSource(input, { maxFilesPerTrigger }));
    await expect(run(failing(lines(5)), { checkpointLocation })).rejects.toThrow("crash");
    await expect(run(lines(3), { checkpointLocation, sink: CRASHING })).rejects.toThrow("crash");
    expect(await run(lines(1), { checkpointLocation })).toEqual([["a", "b", "c"], ["d"], ["e"]]);
  });

  it("is planned again within the new limit of a custom source", async () => {
    const checkpointLocation = newDirectory();
    const rows = (limit: number) =>
      readStream(context(), {
        latestOffset: (start: number = 0) => Math.min(start + limit, 5),
        getBatch: (vc, start: number | undefined, end: number) => vc.range(start ?? 0, end),
      });
    await expect(run(failing(rows(5)), { checkpointLocation })).rejects.toThrow("crash");
    expect(await run(rows(2), { checkpointLocation })).toEqual([[0, 1], [2, 3], [4]]);
  });

  it("keeps all logged rows of an iterable, also over several restarts", async () => {
    const checkpointLocation = newDirectory();
    const rows = (given: number[], maxRowsPerTrigger: number) =>
      readStream(context(), iterableSource(given, { maxRowsPerTrigger }));
    await expect(run(failing(rows([1, 2, 3, 4, 5], 9)), { checkpointLocation })).rejects.toThrow("crash");
    await expect(run(rows([], 2), { checkpointLocation, sink: CRASHING })).rejects.toThrow("crash");
    expect(await run(rows([6], 2), { checkpointLocation })).toEqual([[1, 2], [3, 4], [5], [6]]);
  });
});

it("named sources and operators can be added and removed, also with an open batch", async () => {
  const [a, b] = [memorySource<number>(), memorySource<number>()];
  const [first, second] = [readStream(context(), a).name("a"), readStream(context(), b).name("b")];
  const checkpointLocation = newDirectory();
  const total = async (rows: DataStream<number>, options: Partial<WriteStreamOptions<{ value: number }>> = {}) => {
    const totals = rows
      .groupByKey(() => "all")
      .count()
      .name("total");
    return (await run(totals, { checkpointLocation, outputMode: "update", ...options })).flat().at(-1)?.value;
  };
  const once = (rows: DataStream<number>) => rows.dropDuplicates(Number).name("once");
  a.addData([1, 1]);
  expect(await total(once(first))).toBe(1);
  a.addData([1, 2]);
  await expect(total(once(first), { sink: CRASHING })).rejects.toThrow("crash");
  b.addData([3, 3]);
  await expect(total(once(second.union(first)))).rejects.toThrow(/allowChanges: \["sources"\]$/);
  const allowChanges = ["sources", "operators"] as const;
  await expect(total(once(first).dropDuplicates(String), { allowChanges })).rejects.toThrow("have a name");
  expect(await total(once(second.union(first)), { allowChanges })).toBe(3);

  b.addData([3]);
  await expect(total(second, { allowChanges: ["sources"] })).rejects.toThrow(/allowChanges: \["operators"\]$/);
  expect(await total(second, { allowChanges })).toBe(4);
  expect(await (await readState(context(), checkpointLocation)).collect()).toEqual([{ key: "all", value: 4 }]);
  b.addData([3]);
  expect(await total(once(second), { allowChanges })).toBe(5);
  b.addData([3, 4]);
  expect(await total(once(second))).toBe(6);
});

it("a new source does not get the watermark of the one that it replaces", async () => {
  const [kept, old, added] = [memorySource<number>(), memorySource<number>(), memorySource<number>()];
  const timed = (source: typeof kept, name: string) =>
    readStream(context(), source).name(name).withWatermark(Number, 0);
  const options = { checkpointLocation: newDirectory(), allowChanges: ["sources"] } as const;
  const unique = (other: DataStream<number>) =>
    run(timed(kept, "kept").union(other).dropDuplicatesWithinWatermark(Number), options);
  kept.addData([10]);
  old.addData([1000]);
  await unique(timed(old, "old"));
  kept.addData([500]);
  await unique(timed(added, "added"));
  added.addData([20]);
  expect((await unique(timed(added, "added"))).flat()).toEqual([20]);
});

describe("recorded checkpoints", () => {
  const recordings = new URL("recorded/", import.meta.url);
  const names = readdirSync(recordings).filter((name) => name.endsWith(".json.gz"));

  const source = (isSmaller: boolean) => ({
    ...times(80, 20),
    latestOffset: (start = 0) => Math.min(80, start + (isSmaller && start < RECORDED_END ? 1 : 20)),
  });
  let uninterrupted: string[][] | undefined;

  it("include the current format", async () => {
    const checkpointLocation = newDirectory();
    await run(readStream(context(), times(0, 1)), { checkpointLocation });
    const version = Number(
      /"formatVersion":(\d+)/.exec(readFileSync(join(checkpointLocation, "metadata"), "latin1"))![1],
    );
    expect(names).toEqual(Array.from({ length: version - 2 }, (_, index) => `format-${index + 3}.json.gz`));
  });

  it.each(names)("%s continues, and repeats its open batch whatever the new limits are", async (name) => {
    const directory = newDirectory();
    restoreFiles(new URL(name, recordings), directory);
    uninterrupted ??= await run(recordedQuery(context(), source(false)), { numPartitions: 1 });
    const continued = await run(recordedQuery(context(), source(true)), {
      checkpointLocation: join(directory, "operators"),
    });
    expect(continued).toEqual(uninterrupted.slice(OPEN_BATCH_ID));
    expect(await run(loggedQuery(context(), ["b", "f"]), { checkpointLocation: join(directory, "log") })).toEqual([
      ["e"],
      ["f"],
    ]);
  });
});

it("advanceWhenIdle closes the last window, and the query still catches up", async () => {
  const [source, sink] = [memorySource<number>(), memorySink<number>()];
  await using query = await readStream(context(), source)
    .withWatermark(Number, 0, { advanceWhenIdle: 50 })
    .groupByKey(() => "all")
    .window(500)
    .count()
    .map(({ value }) => value)
    .writeStream({ sink });
  source.addData([Date.now() + 300]);
  await vi.waitFor(() => expect(allRows(sink)).toEqual([1]), { timeout: 30_000 });
  await query.processAllAvailable();
  expect(query.lastProgress?.watermark).toBeLessThanOrEqual(Date.now());
});

it.each<[string, (rows: DataStream<number>) => DataStream<unknown>]>([
  ["count", (rows) => rows.groupByKey((n) => new Set([n])).count()],
  [
    "window",
    (rows) =>
      rows
        .withWatermark(Number, 0)
        .groupByKey((n) => new Set([n]))
        .window(5)
        .count(),
  ],
  ["dropDuplicates", (rows) => rows.dropDuplicates((n) => new Set([n]))],
])("an invalid key of %s names the user's line", async (_, build) => {
  const failure = { code: "UNSUPPORTED_KEY", message: expect.stringMatching(/service\.test\.ts:\d+/) };
  await expect(run(build(readStream(context(), times(1, 1))), { outputMode: "update" })).rejects.toMatchObject(failure);
});

it("/metrics describes each query by its name", async () => {
  const metricsPort = await freePort();
  await using vc = await VolleyContext.create({ master: "local[1]", logLevel: "silent", metricsPort });
  const metrics = async () => {
    const text = await (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text();
    return Object.fromEntries(
      Array.from(text.matchAll(/^volley_streaming_(\w+)\{query="clicks"\} (.*)/gm), ([, name, value]) => [
        name,
        Number(value),
      ]),
    );
  };
  const source = memorySource<number>();
  const rows = readStream(vc, source).withWatermark(Number, 0).dropDuplicatesWithinWatermark(Number);
  const query = await rows.writeStream({ sink: memorySink(), queryName: "clicks" });
  await feed(query, source, [100], [5, 100]);
  expect(await metrics()).toEqual({
    ...{ active: 1, input_rows_total: 3, late_rows_total: 2, bad_records_total: 0 },
    step_age_seconds: expect.any(Number),
    last_commit_timestamp_seconds: expect.closeTo(Date.now() / 1000, -3),
    watermark_delay_seconds: query.lastProgress!.watermarkDelayMs! / 1000,
    state_bytes: query.lastProgress!.stateBytes,
  });
  await query.stop();
  expect(await metrics()).toMatchObject({ active: 0, input_rows_total: 3 });
});
