import { LocalContext } from "@volley/testkit/engine/local-context.js";
import { describe, expect, test } from "vitest";

describe("take", () => {
  test("scans one partition, then up to four times more each round, and stops early", async () => {
    const vc = new LocalContext();
    const rdd = vc.range(0, 100, 1, 100).filter((x) => x >= 40);
    expect(await rdd.take(2)).toEqual([40, 41]);
    // 1 partition, then 4, then 20, then the remaining ones (up to 100).
    expect(vc.ran.map(({ partition }) => partition)).toEqual(Array.from({ length: 100 }, (_, index) => index));
    vc.ran.length = 0;
    expect(await vc.range(0, 100, 1, 100).take(3)).toEqual([0, 1, 2]);
    expect(vc.ran.map(({ partition }) => partition)).toEqual([0, 1, 2, 3]);
  });

  test("computes no row beyond the last", async () => {
    const seen: number[] = [];
    const rdd = new LocalContext().range(0, 10, 1, 1).map((x) => {
      seen.push(x);
      return x;
    });
    expect(await rdd.take(2)).toEqual([0, 1]);
    expect(seen).toEqual([0, 1]);
  });

  test("with a count of zero or less, an empty RDD, or too few rows", async () => {
    const vc = new LocalContext();
    expect(await vc.range(0, 3).take(0)).toEqual([]);
    expect(await vc.range(0, 3).take(-1)).toEqual([]);
    expect(await vc.range(0, 3).take(9)).toEqual([0, 1, 2]);
    expect(await vc.parallelize([], 3).take(1)).toEqual([]);
    await expect(vc.parallelize([], 3).first()).rejects.toMatchObject({ code: "EMPTY_COLLECTION" });
    await expect(vc.range(0, 3).take(1.5)).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
    expect([await vc.range(0, 3).isEmpty(), await vc.range(0, 0).isEmpty()]).toEqual([false, true]);
  });
});

test("cached rows are collected directly from their blocks, also through a union", async () => {
  const vc = new LocalContext();
  const rows = Array.from({ length: 30 }, (_, id) => ({ id, name: `n${id}` }));
  const cached = vc
    .parallelize(rows, 2)
    .map((row) => row)
    .cache();
  expect((await cached.explain()).split("pipeline 1")[0]).toContain("return t.blocks.cachedBlock(p.inputs[0]);");
  const [first] = await cached.collect();
  Object.assign(first as object, { id: -1 });
  expect(await cached.collect()).toEqual(rows);
  expect(await vc.union([cached, cached]).collect()).toEqual([...rows, ...rows]);
  const source = vc.parallelize(rows, 2).cache();
  expect((await source.explain()).split("pipeline 1")[1]).toContain("return t.blocks.wholeBlock(p.inputs[0]);");
  expect(await source.collect()).toEqual(rows);
});

test("an iterator starts at its first row, and reads ahead by one partition per slot", async () => {
  const vc = new LocalContext();
  const rows = vc.range(0, 6, 1, 3).toLocalIterator();
  expect(vc.ran).toEqual([]);
  expect((await rows.next()).value).toBe(0);
  expect(vc.ran).toHaveLength(2);
  await rows.return();
  expect(vc.ran).toHaveLength(2);
  const all: number[] = [];
  for await (const row of vc.range(0, 6, 1, 3)) all.push(row);
  expect(all).toEqual([0, 1, 2, 3, 4, 5]);
});

test("concurrent next() calls return rows in order, and no rows after return()", async () => {
  const rows = new LocalContext().range(0, 9, 1, 3).toLocalIterator();
  const values = async (count: number) =>
    (await Promise.all(Array.from({ length: count }, () => rows.next()))).map(({ value }) => value);
  expect(await values(2)).toEqual([0, 1]);
  expect(await values(3)).toEqual([2, 3, 4]);
  const last = values(1);
  await rows.return();
  expect([await last, await values(1)]).toEqual([[5], [undefined]]);
});

test("collectPartitions, foreach, foreachPartition, count", async () => {
  const vc = new LocalContext();
  const rdd = vc.range(0, 7, 1, 3);
  expect(await rdd.collectPartitions([2, 0])).toEqual([
    [4, 5, 6],
    [0, 1],
  ]);
  await expect(rdd.collectPartitions([3])).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
  const seen: unknown[] = [];
  await rdd.foreach((x) => seen.push(x));
  await rdd.foreachPartition((rows) => seen.push([...rows].length));
  expect(seen).toEqual([0, 1, 2, 3, 4, 5, 6, 2, 2, 3]);
  expect([await rdd.count(), await vc.parallelize([undefined, null], 1).count()]).toEqual([7, 2]);
});

test("introspection methods", async () => {
  const vc = new LocalContext();
  const rdd = vc.range(0, 4, 1, 2).map((x) => [x, x]);
  expect([rdd.name, rdd.partitioner, rdd.isCheckpointed, rdd.getCheckpointFile()]).toEqual([
    undefined,
    undefined,
    false,
    undefined,
  ]);
  expect(rdd.setName("mine").name).toBe("mine");
  expect(`${rdd}`).toMatch(/^mine MapPartitionsRDD\[\d+\] at map at collecting\.test\.ts:\d+$/);
  expect(await rdd.partitions()).toEqual([{ index: 0 }, { index: 1 }]);
  expect(await rdd.toDebugString()).toContain("mine");
  const shuffled = rdd.reduceByKey((a) => a);
  expect(shuffled.dependencies.map(({ kind, rdd: parent }) => [kind, parent.id])).toEqual([["shuffle", rdd.id]]);
  expect(rdd.dependencies.map(({ kind }) => kind)).toEqual(["narrow"]);
  expect(await rdd.explain()).toContain("function");
});
