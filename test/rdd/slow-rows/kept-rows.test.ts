/** An action with an extra job calls a slow function once for each row, and frees what it has kept. */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type RDD, VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { callLog, newDirectory, upTo } from "./call-log.ts";

const IDS = upTo(40);

describe.each(["local[2]", "local-cluster[2,1,1024]"])("%s", (master) => {
  let vc: VolleyContext;
  const blocks = new Set<string>();
  let blocksOnDisk = 0;
  beforeAll(async () => {
    vc = await VolleyContext.create({ master, warnings: "strict" });
    vc.addListener({
      onEvent(event) {
        if (event.kind !== "blockUpdated" || !event.block.startsWith("rdd_")) return;
        if (event.where === "disk") blocksOnDisk++;
        if (event.where === "gone") blocks.delete(event.block);
        else blocks.add(event.block);
      },
    });
  });
  afterAll(() => vc.stop());

  const records = (rows: RDD<number>) => rows.map((id) => ({ id }));
  async function saved(rows: RDD<number>, save: "saveAsParquetFile" | "saveAsCsvFile" | "saveAsDeltaTable") {
    const path = join(newDirectory(), "out");
    await records(rows)[save](path);
    if (save === "saveAsCsvFile") return vc.csvFile(path).count();
    return save === "saveAsDeltaTable" ? vc.deltaTable(path).count() : vc.parquetFile(path).count();
  }

  const ACTIONS: [string, (rows: RDD<number>) => Promise<unknown>, unknown][] = [
    ["sortBy", (rows) => rows.sortBy((id) => -id).collect(), IDS.toReversed()],
    ["histogram", async (rows) => (await rows.histogram(2))[1], [20, 20]],
    ["takeSample", async (rows) => new Set(await rows.takeSample(false, 5)).size, 5],
    ["zipWithIndex", (rows) => rows.zipWithIndex().collect(), IDS.map((id) => [id, id])],
    ["two extra jobs", (rows) => rows.zipWithIndex().sortByKey().values().collect(), IDS],
    ["CSV", (rows) => saved(rows, "saveAsCsvFile"), 40],
    ["Parquet", (rows) => saved(rows, "saveAsParquetFile"), 40],
    ["Delta", (rows) => saved(rows, "saveAsDeltaTable"), 40],
  ];
  const inSql = async (rows: RDD<number>) => (await SqlSession.create(vc)).createDataFrame(records(rows)).count();

  it.each<(typeof ACTIONS)[number]>([...ACTIONS, ["a query", inSql, 40]])("map before %s", async (_, act, expected) => {
    const { slow, ids } = callLog();
    const calls = vc.longAccumulator();
    const rows = vc.parallelize(IDS, 4).map((id) => {
      calls.add(1);
      return slow(id);
    });
    expect(await act(rows)).toEqual(expected);
    expect(ids()).toEqual(IDS);
    expect(calls.value).toBe(IDS.length);
    await expect.poll(() => [...blocks]).toEqual([]);
  });

  it.each(ACTIONS)("mapAsync before %s", async (_, act, expected) => {
    const { slow, ids } = callLog();
    expect(await act(vc.parallelize(IDS, 4).mapAsync(async (id) => slow(id, 0)))).toEqual(expected);
    expect(ids()).toEqual(IDS);
  });

  it("finishes a partition of which inference reads only the first rows", async () => {
    const { slow, ids } = callLog();
    expect(
      await saved(
        vc.range(0, 20_000, 1, 2).mapAsync(async (id) => slow(id, 0)),
        "saveAsCsvFile",
      ),
    ).toBe(20_000);
    expect(ids()).toEqual(upTo(20_000));
  });

  it("runs the function after a small shuffle in every slot, and still writes one file", async () => {
    const { shared, ids, threads } = callLog();
    const path = join(newDirectory(), "out");
    await records(vc.parallelize(IDS).distinct().map(shared)).saveAsCsvFile(path);
    expect(readdirSync(path).filter((name) => name.startsWith("part-"))).toHaveLength(1);
    expect(await vc.csvFile(path).count()).toBe(IDS.length);
    expect(ids()).toEqual(IDS);
    expect(threads()).toHaveLength(2);
  });

  it.each([5, 19_000])("saves nothing if row %i fails while the columns are inferred", async (bad) => {
    const rows = vc.range(0, 20_000, 1, 1).mapAsync(async (id) => {
      if (id === bad) throw new Error("a bad row");
      return id;
    });
    await expect(saved(rows, "saveAsCsvFile")).rejects.toThrow("a bad row");
  });

  it("puts large rows on disk", async () => {
    const { slow, ids } = callLog();
    const rows = vc.parallelize(IDS, 2).mapAsync(async (id) => new Uint8Array(500_000).fill(slow(id)));
    expect(
      await rows
        .zipWithIndex()
        .map(([bytes, index]) => [bytes.at(-1), index])
        .collect(),
    ).toEqual(IDS.map((id) => [id, id]));
    expect(ids()).toEqual(IDS);
    expect(blocksOnDisk).toBeGreaterThan(1);
    await expect.poll(() => [...blocks]).toEqual([]);
  });

  it("computes rows again that cannot be stored, and gives a later action the same random rows", async () => {
    const { slow } = callLog();
    const functions = vc.parallelize(IDS, 2).map((id) => ({ id: slow(id), get: () => id }));
    expect(
      await functions
        .zipWithIndex()
        .map(([row]) => row.get())
        .collect(),
    ).toEqual(IDS);
    const drawn = vc
      .parallelize(IDS, 2)
      .filter((id) => slow(id) * Math.random() < 10)
      .zipWithIndex();
    expect(await drawn.collect()).toEqual(await drawn.collect());
  });
});
