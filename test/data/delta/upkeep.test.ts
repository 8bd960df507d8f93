/** Keeping a table current, repairing it, and bounding its log. upkeep.long.test.ts reads such tables with other engines. */

import { copyFileSync, readdirSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { DeltaTable, SqlSession, udf } from "volley/sql";
import { deltaSink, memorySink, memorySource, readStream } from "volley/streaming";
import { z } from "zod";
import { warningsOf, warningWith } from "../../kit/warnings.ts";
import { failureOf, startFixture } from "../formats/kit.ts";
import { actionsOf, plainRows, writeCommit } from "./kit.ts";

const { vc, newPath } = await startFixture();
const session = await SqlSession.create(vc);
const tableAt = (path: string) => DeltaTable.forPath(session, path);
const rdd = (...rows: object[]) => vc.parallelize(rows, 1);
const append = (path: string, ...rows: object[]) => rdd(...rows).saveAsDeltaTable(path, { mode: "append" });
const expectRows = async (path: string, ...rows: object[]) =>
  expect(plainRows(await vc.deltaTable(path).collect())).toEqual(plainRows(rows));
const logOf = (path: string) => readdirSync(join(path, "_delta_log")).sort();
const operationsOf = async (path: string) => (await tableAt(path).history()).map(({ operation }) => operation);

it("writes the bounds of floats, booleans and long decimals, and none for a file with a NaN", async () => {
  const [fromSql, fromRows] = [newPath(), newPath()];
  await session.sql`select id, x::double as x, x::float as f, id = 1 as b, (id * 1234567890123456789012.25)::decimal(30, 2) as d
    from (values (1, '0.5'), (-2, '0'), (3, 'nan'), (4, '1')) t(id, x) order by id`
    .filter((c) => c.id!.lt(3))
    .write.delta(fromSql);
  await vc.deltaTable(fromSql).saveAsDeltaTable(fromRows);
  for (const path of [fromSql, fromRows]) {
    expect(actionsOf(path, 0).at(-1)!.add!.stats).toContain(
      '"minValues":{"id":-2,"x":-0.0,"f":-0.0,"b":false,"d":-2469135780246913578024.50},' +
        '"maxValues":{"id":1,"x":0.5,"f":0.5,"b":true,"d":1234567890123456789012.25}',
    );
  }
  await session.sql`from (values (1, 1::double), (2, 'nan')) t(id, x)`.write.delta(fromSql, { mode: "append" });
  await append(fromRows, { id: 1, x: 1 }, { id: 2, x: Number.NaN });
  for (const path of [fromSql, fromRows]) expect(actionsOf(path, 1).at(-1)!.add!.stats).not.toContain("Values");
});

it("upsert creates a table, adds columns, orders by sequenceBy and leaves unchanged files alone", async () => {
  const path = newPath();
  const options = { key: "id", sequenceBy: "at", deleteWhere: "op = 'D'" };
  const change = (id: number, at: number | null, name: string, op = "U") => ({ id, at, name, op });
  const upsert = (...rows: object[]) => tableAt(path).upsert(rdd(...rows), options);
  await upsert(
    change(1, 5, "new"),
    change(1, 4, "old"),
    change(1, 5, "new"),
    change(2, 5, "b"),
    change(3, 1, "c"),
    change(3, 2, "", "D"),
  );
  await expectRows(path, { id: 1, at: 5, name: "new" }, { id: 2, at: 5, name: "b" });
  expect(await upsert(change(1, 4, "old"), change(2, 4, "", "D"))).toEqual({ version: 0 });
  await upsert(change(1, 5, "new"), change(4, 1, "d"));
  expect(actionsOf(path, 1).filter(({ remove }) => remove)).toEqual([]);
  await expect(upsert(change(1, 6, "x"), change(1, 6, "y"))).rejects.toThrow("repeated");
  await expect(upsert(change(1, null, "x"))).rejects.toThrow("sequenceBy");
  await expect(upsert(change(1, Number.NaN, "x"))).rejects.toThrow("sequenceBy");
  const frame = session.sql`from (values (1, 6, 'U', true), (2, 4, 'D', null), (4, 2, 'D', null)) t(id, "at", op, seen)`;
  await expect(tableAt(path).upsert(frame, options)).rejects.toThrow('no column "seen"');
  await tableAt(path).upsert(frame, { ...options, mergeSchema: true });
  await tableAt(path).upsert(rdd({ id: 2, note: { a: 1 } }), { key: "id", mergeSchema: true });
  await expectRows(
    path,
    { id: 1, at: 6, name: "new", seen: true, note: null },
    { id: 2, at: 5, name: "b", seen: null, note: { a: 1 } },
  );
});

it("replaces the schema, and restores a version unless its files are gone", async () => {
  const path = newPath();
  const table = tableAt(path);
  await rdd({ id: 1, day: "a" }).saveAsDeltaTable(path, { partitionBy: "day" });
  await table.setProperties({ owner: "shop" });
  const other = session.sql`select 'x' as id, 2 as n`.write;
  await expect(other.delta(path, { mode: "append", overwriteSchema: true })).rejects.toThrow("needs the mode");
  await other.delta(path, { mode: "overwrite", overwriteSchema: true, partitionBy: "n" });
  await expectRows(path, { id: "x", n: 2 });
  expect(await table.restore({ version: 0 })).toEqual({ version: 3 });
  await expectRows(path, { id: 1, day: "a" });
  expect(actionsOf(path, 3)[1]!.metaData!.configuration).toEqual({ owner: "shop" });
  await table.vacuum({ retainHours: 0, force: true });
  expect((await failureOf(table.restore({ version: 2 }))).code).toBe("FILE_NOT_FOUND");
  expect(await table.restore({ timestamp: new Date(2999, 0) })).toEqual({ version: 3 });
  for (const properties of [{ "delta.enableDeletionVectors": "true" }, { "delta.logRetentionDuration": "2" }])
    expect((await failureOf(table.setProperties(properties as {}))).code).toBe("INVALID_ARGUMENT");
  expect(await table.history({ limit: 2 })).toEqual((await table.history()).slice(0, 2));
});

it("removes only the log that has expired and that an expired checkpoint covers", async () => {
  const path = newPath();
  await append(path, { id: 0 });
  await tableAt(path).setProperties({ "delta.checkpointInterval": "2", "delta.enableExpiredLogCleanup": "false" });
  writeCommit(path, 2, [{ txn: { appId: "query", version: 7 } }]);
  for (const id of [3, 4, 5]) await append(path, { id });
  for (const name of logOf(path)) utimesSync(join(path, "_delta_log", name), 1, 1);
  await append(path, { id: 6 });
  expect(Number.parseInt(logOf(path)[0]!, 10)).toBe(0);
  await tableAt(path).setProperties({ "delta.enableExpiredLogCleanup": "true" });
  await append(path, { id: 8 });
  expect(Number.parseInt(logOf(path)[0]!, 10)).toBe(4);
  expect(await vc.deltaTable(path, { version: 5 }).count()).toBe(4);
  const checkpoint = await vc.parquetFile(join(path, "_delta_log", logOf(path)[0]!)).collect();
  expect(checkpoint.flatMap(({ txn }) => txn ?? [])).toMatchObject([{ appId: "query" }]);
});

it("removes the log before a dropped feature only all at once", async () => {
  const path = newPath();
  await append(path, { id: 0 });
  const { metaData } = actionsOf(path, 0).find((action) => action.metaData)!;
  const configuration = { "delta.checkpointInterval": "2", "delta.requireCheckpointProtectionBeforeVersion": "4" };
  const protocol = { minReaderVersion: 1, minWriterVersion: 7, writerFeatures: ["checkpointProtection"] };
  writeCommit(path, 1, [{ protocol }, { metaData: { ...metaData, configuration } }]);
  const oldestAfter = async (...ids: number[]) => {
    for (const id of ids) {
      for (const name of logOf(path)) utimesSync(join(path, "_delta_log", name), 1, 1);
      await append(path, { id });
    }
    return Number.parseInt(logOf(path)[0]!, 10);
  };
  expect([await oldestAfter(2, 3, 4), await oldestAfter(5, 6)]).toEqual([0, 4]);
  expect(await vc.deltaTable(path).count()).toBe(6);
});

it("rebuilds a table of another version's refresh only on request, if its query calls a function", async () => {
  const [input, path] = [newPath(), newPath()];
  await append(input, { id: 1 });
  const doubled = udf((id: number) => 2 * id, { args: ["double"], returns: "double" });
  const query = session.read.delta<{ id: number }>(input).withColumn("twice", (c) => doubled(c.id));
  const refresh = (full = false) => tableAt(path).refresh(query, { by: "id", revision: "1", full });
  await refresh();
  writeCommit(path, 1, [{ txn: { appId: "volley.refresh.format", version: 0 } }]);
  await expect(refresh()).rejects.toThrow("pass full: true once");
  expect([(await refresh(true)).mode, (await refresh()).mode]).toEqual(["full", "unchanged"]);
});

it("says once that a name gives a new table column mapping", async () => {
  const warnings = warningsOf(vc);
  const path = newPath();
  for (const id of [1, 2]) await append(path, { "Order Date": id });
  expect(warnings).toEqual([warningWith("COLUMN_MAPPING_ENABLED", '"Order Date"')]);
});

it("sees new commits and a replaced table, and looks up only the files that it reads", async () => {
  const path = newPath();
  const find = (id: number) => session.sql`select id from ${session.read.delta(path)} where id = ${id}`.collect();
  for (const id of [1, 2, 3]) await append(path, { id: BigInt(id) });
  rmSync(join(path, actionsOf(path, 2).at(-1)!.add!.path as string));
  rmSync(join(path, actionsOf(path, 1).at(-1)!.add!.path as string));
  await tableAt(path).restore({ version: 0 });
  writeCommit(path, 4, [{ add: { ...actionsOf(path, 1).at(-1)!.add, path: "z.parquet" } }]);
  expect(await find(1)).toEqual([{ id: 1 }]);
  expect((await failureOf(find(2))).code).toBe("FILE_NOT_FOUND");
  rmSync(path, { recursive: true });
  for (const id of [5, 6, 7, 8, 9]) await append(path, { id: BigInt(id) });
  writeFileSync(join(path, "_delta_log", "_last_checkpoint"), '{"version":40}');
  expect([await find(1), await find(5)]).toEqual([[], [{ id: 5 }]]);
});

it("deltaSink replaces complete totals, and needs a key for updates and tables", async () => {
  const [replaced, updated] = [newPath(), newPath()];
  const start = (path: string, outputMode: "complete" | "update", key?: string) =>
    readStream(vc, pages)
      .groupByKey((page) => page)
      .count()
      .writeStream({ sink: deltaSink(path, { key }), outputMode });
  let pages = memorySource<string>();
  await expect(start(updated, "update")).rejects.toThrow("needs the option key");
  const table = readStream(vc, pages).toTable(String, (page) => ({ page }));
  await expect(table.writeStream({ sink: deltaSink(updated) })).rejects.toThrow("needs the option key");
  for (const settings of [
    [replaced, "complete"],
    [updated, "update", "key"],
  ] as Parameters<typeof start>[]) {
    pages = memorySource<string>();
    await using query = await start(...settings);
    for (const batch of [["home", "cart"], ["home"]]) {
      pages.addData(batch);
      await query.processAllAvailable();
    }
    await expectRows(settings[0], { key: "cart", value: 1 }, { key: "home", value: 2 });
  }
});

it("deltaSink with a key stores free-form JSON", async () => {
  const schema = z.object({ id: z.int(), payload: z.json() });
  const [path, source] = [newPath(), memorySource<z.infer<typeof schema>>()];
  await using query = await readStream(vc, source).writeStream({ sink: deltaSink(path, { key: "id", schema }) });
  for (const [id, payload] of [{ a: 1 }, "12"].entries()) {
    source.addData([{ id, payload }]);
    await query.processAllAvailable();
  }
  await expectRows(path, { id: 0, payload: { a: 1 } }, { id: 1, payload: "12" });
});

it("deltaSink mirrors a changing table, and sets bad changes aside", async () => {
  const path = newPath();
  const [changes, badRecordSink] = [memorySource<[id: bigint | null, value: object | null]>(), memorySink<unknown>()];
  const schema = z.object({ name: z.string().optional(), city: z.string().optional() });
  await using query = await readStream(vc, changes)
    .toTable(
      ([id]) => ({ id }),
      ([, value]) => value,
    )
    .writeStream({ sink: deltaSink(path, { key: "id", schema }), badRecordSink });
  const person = { name: "a", city: "b" };
  const batches: [bigint | null, object | null][][] = [
    [[9n, null]],
    [
      [1n, person],
      [2n, person],
      [3n, person],
    ],
    [
      [1n, { name: "c" }],
      [2n, null],
      [3n, null],
      [3n, { name: "d" }],
      [4n, { name: 5 }],
    ],
  ];
  for (const batch of batches) {
    changes.addData(batch);
    await query.processAllAvailable();
  }
  await expectRows(path, { id: 1, name: "c", city: "b" }, { id: 3, name: "d", city: null });
  expect(badRecordSink.batches.flatMap(({ rows }) => rows)).toHaveLength(1);
  expect(actionsOf(path, 1).flatMap(({ txn }) => txn?.version ?? [])).toEqual([2]);
});

it("deltaSink compacts a partition that has 100 small files, unless that is switched off", async () => {
  const path = newPath();
  await rdd({ id: 1, day: "a" }).saveAsDeltaTable(path, { partitionBy: "day" });
  const { add } = actionsOf(path, 0).at(-1)!;
  const copies = Array.from({ length: 97 }, (_, index) => `day=a/${index}.parquet`);
  for (const copy of copies) copyFileSync(join(path, add!.path as string), join(path, copy));
  writeCommit(
    path,
    1,
    copies.map((copy) => ({ add: { ...add, path: copy } })),
  );
  const run = async (autoOptimize: boolean, ...days: string[]) => {
    const source = memorySource<object>();
    await using query = await readStream(vc, source).writeStream({ sink: deltaSink(path, { autoOptimize }) });
    for (const day of days) {
      source.addData([{ id: 2, day }]);
      await query.processAllAvailable();
    }
    return operationsOf(path);
  };
  expect(await run(true, "a")).not.toContain("OPTIMIZE");
  expect(await run(false, "a")).not.toContain("OPTIMIZE");
  expect((await run(true, "b", "a")).indexOf("OPTIMIZE")).toBe(0);
  expect((await vc.deltaTable(path).collect()).length).toBe(102);
});
