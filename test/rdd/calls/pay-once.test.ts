import { join } from "node:path";
import { expect, it } from "vitest";
import type { RDD } from "volley";
import { SqlSession } from "volley/sql";
import { onEveryMaster } from "../../kit/masters.ts";
import { expectRefusal, warningsOf } from "../../kit/warnings.ts";
import { countingServer, temporaryDirectory } from "./counting-server.ts";

onEveryMaster("paying once", (context) => {
  const tickets = (...messages: string[]) =>
    context().parallelize(
      messages.map((text, id) => ({ id, text })),
      2,
    );

  it("uses the whole row as the default key of memoize", async () => {
    const { call, calls } = await countingServer();
    const rows = [{ id: 1 }, { id: 2 }, { id: 1 }];
    const labelled = context()
      .parallelize(rows, 2)
      .mapAsync(async (row) => ({ ...row, label: await call(row.id) }), { memoize: { path: temporaryDirectory() } });
    expect(await labelled.collect()).toMatchObject(rows);
    expect(calls).toHaveLength(2);
  });

  it("rejects a reused result that repeats a field of another row, also if it was stored earlier", async () => {
    const run = (rows: RDD<{ id: number; text: string }>, path: string) =>
      rows.mapAsync(async (row) => ({ row, label: 7 }), { memoize: { path, key: ({ text }) => text } }).count();
    const error = /field "id".*memoize\.key.*join/s;
    await expect(run(tickets("a", "a"), temporaryDirectory())).rejects.toThrow(error);
    const path = temporaryDirectory();
    expect([await run(tickets("a", "b"), path), await run(tickets("a", "b"), path)]).toEqual([2, 2]);
    await expect(run(tickets("b", "a"), path)).rejects.toThrow(error);
  });

  it("reuses a result that repeats only the key", async () => {
    const memoize = { path: temporaryDirectory(), key: ({ text }: { text: string }) => text };
    const labels = tickets("a", "a").mapAsync(async ({ text }) => ({ text, label: 1 }), { memoize });
    expect(await labels.count()).toBe(2);
  });

  it.for(["saveAsParquetFile", "saveAsCsvFile", "saveAsDeltaTable"] as const)("%s calls once per row", async (save) => {
    const { call, calls } = await countingServer();
    const labels = context()
      .range(0, 12, 1, 3)
      .mapAsync(async (id) => ({ id, label: await call(id) }), { maxCalls: 12 });
    await labels[save](join(temporaryDirectory(), "out"));
    expect(calls).toHaveLength(12);
  });

  it("createDataFrame calls once per row", async () => {
    const { call, calls } = await countingServer();
    const session = await SqlSession.create(context());
    const labels = context()
      .range(0, 12, 1, 3)
      .mapAsync(async (id) => ({ id, label: await call(id) }));
    expect(await session.createDataFrame(labels).count()).toBe(12);
    expect(calls).toHaveLength(12);
    expect(() => session.sql`select * from ${labels}`).toThrow(/createDataFrame/);
  });

  it("counts consecutive failures across tasks", async () => {
    warningsOf(context());
    const run = (isGood: (id: number) => boolean) =>
      context()
        .range(0, 40, 1, 8)
        .mapAsync(async (id) => (isGood(id) ? id : Promise.reject(new Error("wrong key"))), {
          onError: () => 0,
          maxConsecutiveFailures: 20,
        })
        .count();
    await expect(run(() => false)).rejects.toMatchObject({ code: "TOO_MANY_FAILED_CALLS" });
    expect(await run((id) => id % 5 === 1)).toBe(40);
  });

  it("retries a network failure of fetch, but not a programming error", async () => {
    warningsOf(context());
    const { call, calls } = await countingServer();
    const run = (message: string) =>
      context()
        .range(1)
        .mapAsync(async (id) => call(id).then(() => Promise.reject(new TypeError(message))), {
          retry: { attempts: 3, minDelayMs: 1 },
          onError: () => 0,
        })
        .count();
    await run("Cannot read properties of undefined");
    expect(calls).toHaveLength(1);
    await run("fetch failed");
    expect(calls).toHaveLength(4);
  });

  it("limit keeps the rows of take, and computes no later partition", async () => {
    const all = Array.from({ length: 40 }, (_, n) => n).filter((n) => n > 12 && n % 3 === 0);
    const rows = context()
      .range(0, 40, 1, 7)
      .filter((n) => n > 12 && n % 3 === 0);
    for (const n of [0, 1, 4, 100]) expect(await rows.limit(n).collect()).toEqual(all.slice(0, n));
    expect(
      await rows
        .sortBy((n) => -n)
        .limit(3)
        .mapPartitions((part) => [[...part]])
        .collect(),
    ).toEqual([[39, 36, 33]]);
    expect(await context().emptyRDD().limit(3).count()).toBe(0);
    const { call, calls } = await countingServer();
    expect(await rows.limit(4).mapAsync(call).count()).toBe(4);
    expect(calls).toHaveLength(4);
    expect(await context().range(0, 50, 1, 10).mapAsync(call).limit(5).count()).toBe(5);
    expect(calls.length).toBeLessThanOrEqual(4 + 5 + 8);
  });

  it("fails when flatMap would split a string", async () => {
    const letters = context()
      .parallelize(["word"])
      .flatMap((text) => text.trim());
    await expectRefusal("STRING_FLATTENED", letters.count(), "returned a string");
  });
});
