/** How the writers of a Delta table decide its columns. test/data/schema/routes-in-parts.test.ts has the random programs. */

import { dirname } from "node:path";
import { expect, it } from "vitest";
import { DeltaTable, SqlSession } from "volley/sql";
import { deltaSink, fileSource, memorySink, memorySource, readStream } from "volley/streaming";
import { z } from "zod";
import { asPrinted, expectRefusal, warningWith } from "../../kit/warnings.ts";
import { failureOf, startFixture } from "../formats/kit.ts";
import { actionsOf } from "./kit.ts";

const { vc, newPath, put } = await startFixture();
const session = await SqlSession.create(vc);
const warnings: string[] = [];
let jobs = 0;
vc.addListener({
  onEvent(event) {
    if (event.kind === "log" && event.level === "warn") warnings.push(asPrinted(event));
    if (event.kind === "jobStart") jobs++;
  },
});

const rdd = (...rows: object[]) => vc.parallelize(rows, 1);
const read = async (path: string) => (await vc.deltaTable<{ id: number }>(path).collect()).sort((a, b) => a.id - b.id);
const tableOf = (path: string) => DeltaTable.forPath(session, path);

it("a table with JSON columns is unchanged when it is rewritten from itself, by every route", async () => {
  const path = newPath();
  const schema = z.object({ id: z.number(), v: z.json(), all: z.array(z.json()), in: z.object({ v: z.json() }) });
  const rows = [{ a: 1 }, "12", '{"a":1}', 12].map((v, id) => ({ id, v, all: [v], in: { v } }));
  await rdd(...rows).saveAsDeltaTable(path, { schema });
  const { schemaString } = actionsOf(path, 0).find((action) => action["metaData"])!["metaData"]!;
  expect(JSON.parse(String(schemaString)).fields[1].metadata).toEqual({ "volley.json": "true" });
  const overwrite = { mode: "overwrite" } as const;
  const asText = z.object({ id: z.number(), v: z.string(), all: z.array(z.string()), in: z.object({ v: z.string() }) });
  const rewrites = [
    () => vc.deltaTable(path).saveAsDeltaTable(path, overwrite),
    () => vc.deltaTable(path).saveAsDeltaTable(path, { ...overwrite, overwriteSchema: true }),
    () =>
      vc
        .deltaTable(path)
        .map((row) => row)
        .saveAsDeltaTable(path, { ...overwrite, mergeSchema: true }),
    () => vc.deltaTable(path, { schema: asText }).saveAsDeltaTable(path, overwrite),
    () => session.read.delta(path).write.delta(path, overwrite),
    () => session.read.delta(path).write.delta(path, { ...overwrite, overwriteSchema: true }),
    async () => (await session.read.delta(path).rdd()).saveAsDeltaTable(path, overwrite),
    () => session.createDataFrame(vc.deltaTable(path)).write.delta(path, overwrite),
    () => tableOf(path).upsert(vc.deltaTable(path), { key: "id" }),
    () => tableOf(path).upsert(session.read.delta(path), { key: "id" }),
    async () => tableOf(path).upsert(await session.read.delta(path).rdd(), { key: "id", mergeSchema: true }),
  ];
  for (const rewrite of rewrites) {
    await rewrite();
    expect(await read(path), String(rewrite)).toEqual(rows);
  }
  const source = session.read.delta(path);
  const copies = [
    (to: string) => source.write.delta(to),
    (to: string) => session.sql`select * from ${source} order by id`.write.delta(to),
    async (to: string) => (await source.rdd()).saveAsDeltaTable(to),
    (to: string) => tableOf(to).upsert(source, { key: "id" }),
    (to: string) => tableOf(to).refresh(source, { by: "id" }),
  ];
  for (const copy of copies) {
    const to = newPath();
    await copy(to);
    expect(await read(to), String(copy)).toEqual(rows);
  }
  await session.sql`select "in"::struct(v varchar) as "in" from ${source}`.write.delta(path, {
    ...overwrite,
    overwriteSchema: true,
  });
  expect(warnings).toContainEqual(warningWith("VALUE_STORED_DIFFERENTLY", /JSON in the column "in" .* plain text/));
});

it("text that is not JSON in a marked column is a string by both routes", async () => {
  const [path, copy] = [newPath(), newPath()];
  await rdd({ id: 1, v: {} }, { id: 2, v: null }).saveAsDeltaTable(path);
  await session.sql("select 3 as id, 'plain' as v").write.delta(path, { mode: "append" });
  await session.read.delta(path).write.delta(copy);
  for (const table of [path, copy])
    expect(await read(table)).toEqual([{}, null, "plain"].map((v, at) => ({ id: at + 1, v })));
});

it("a text column without the mark still takes declared JSON and {}, and returns text", async () => {
  const path = newPath();
  await rdd({ id: 1, v: "{}" }).saveAsDeltaTable(path);
  await rdd({ id: 2, v: {} }).saveAsDeltaTable(path, { mode: "append", mergeSchema: true });
  await rdd({ id: 3, v: [1] }).saveAsDeltaTable(path, {
    mode: "append",
    schema: z.object({ id: z.number(), v: z.json() }),
  });
  expect(await read(path)).toEqual(["{}", "{}", "[1]"].map((v, at) => ({ id: at + 1, v })));
});

it("a field without a type is text without mergeSchema, and has no column with it. Both say what that changes", async () => {
  const [plain, merged] = [newPath(), newPath()];
  await rdd({ id: 1, discount: null }).saveAsDeltaTable(plain);
  expect(await read(plain)).toEqual([{ id: 1, discount: null }]);
  expect(warnings.filter((text) => text.includes(plain))).toEqual([
    expect.stringMatching(/"discount".*schema.*mergeSchema/),
  ]);
  const save = (tags: object | null) =>
    rdd({ id: 1, discount: null, tags }).saveAsDeltaTable(merged, { mergeSchema: true });
  await expectRefusal("VALUE_BECOMES_NULL", save([]), '"tags" has no column yet');
  await save(null);
  expect(await read(merged)).toEqual([{ id: 1 }]);
});

it("a refused upsert leaves the table alone, and advises no option that it lacks", async () => {
  const path = newPath();
  await rdd({ id: 1, seq: 0, name: "a", size: 1 }).saveAsDeltaTable(path);
  const refused = [
    rdd({ id: 1, seq: 1, other: 1 }),
    rdd({ id: 1, seq: 1, name: {} }),
    rdd({ id: 1, seq: 1, name: "b" }, { id: 1, seq: 1, name: "c" }, { id: 1, seq: 2, size: 2 }),
  ];
  for (const rows of refused) {
    const error = await failureOf(tableOf(path).upsert(rows, { key: "id", sequenceBy: "seq" }));
    expect(error.code).toBe("INVALID_DATA");
    expect(error.message.split("\n")[0]).not.toMatch(/\bschema\b/);
  }
  expect(await tableOf(path).history()).toHaveLength(1);
});

it("deleteWhere may use a declared field that no row has", async () => {
  const path = newPath();
  await rdd({ id: 1 }).saveAsDeltaTable(path);
  const schema = z.object({ id: z.number(), deleted: z.boolean().optional() });
  await tableOf(path).upsert(vc.jsonFile(put("day.json", '{"id":2}\n'), { schema }), {
    key: "id",
    deleteWhere: "deleted",
  });
  expect(await read(path)).toEqual([{ id: 1 }, { id: 2 }]);
});

it.each(["upsert", "sink", "toTable"])(
  "%s empties an optional field that is null, and keeps one that is missing",
  async (route) => {
    const path = newPath();
    const schema = z.object({ id: z.number(), seq: z.number(), a: z.string().optional(), b: z.string().optional() });
    const file = put(`${route}/changes.json`, '{"id":1,"seq":1,"a":"x","b":"y"}\n{"id":1,"seq":2,"a":null}\n');
    if (route === "upsert") await tableOf(path).upsert(vc.jsonFile(file, { schema }), { key: "id", sequenceBy: "seq" });
    else {
      const stream = readStream(vc, fileSource(dirname(file), { format: "json", schema }));
      const options = { sink: deltaSink(path, { key: "id", schema }), trigger: { availableNow: true } } as const;
      await using query = await (route === "sink"
        ? stream.writeStream(options)
        : stream
            .toTable(
              (row) => row.id,
              (row) => row,
            )
            .writeStream(options));
      await query.awaitTermination();
    }
    expect(await read(path)).toEqual([{ id: 1, seq: 2, a: null, b: "y" }]);
  },
);

it("an undefined field that nothing declares keeps its value, with a warning", async () => {
  const path = newPath();
  await rdd({ id: 1, reason: "a" }).saveAsDeltaTable(path);
  await tableOf(path).upsert(rdd({ id: 1, reason: undefined }), { key: "id" });
  expect(await read(path)).toEqual([{ id: 1, reason: "a" }]);
  expect(warnings).toContainEqual(warningWith("UNDEFINED_IN_UPSERT", /"reason" is undefined/));
});

it("a keyed sink sets a row without a value for sequenceBy aside", async () => {
  const [path, source, badRecordSink] = [newPath(), memorySource<object>(), memorySink<unknown>()];
  source.addData([
    { id: 1, seq: 1 },
    { id: 2, seq: null, other: 1 },
  ]);
  const sink = deltaSink(path, { key: "id", sequenceBy: "seq" });
  await using query = await readStream(vc, source).writeStream({ sink, badRecordSink });
  await query.processAllAvailable();
  expect(await read(path)).toEqual([{ id: 1, seq: 1 }]);
  expect(badRecordSink.batches.flatMap(({ rows }) => rows)).toHaveLength(1);
});

it("a keyed sink refuses a repeated key if the rows have no order", async () => {
  const source = memorySource<{ id: number; v: number }>();
  source.addData([1, 2].map((v) => ({ id: 1, v })));
  const shuffled = readStream(vc, source).transform((rows) => rows.repartition(2));
  await using query = await shuffled.writeStream({ sink: deltaSink(newPath(), { key: "id" }) });
  await expect(query.processAllAvailable()).rejects.toThrow(/is repeated.*sequenceBy/);
});

it("the key of a deletion passes through the schema, and a batch of a table runs few jobs", async () => {
  const path = newPath();
  const [source, badRecordSink] = [memorySource<[string, object | null]>(), memorySink<unknown>()];
  const schema = z.looseObject({ id: z.coerce.number() });
  await using query = await readStream(vc, source)
    .toTable(
      ([id]) => id,
      ([, value]) => value,
    )
    .writeStream({ sink: deltaSink(path, { key: "id", schema, mergeSchema: true }), badRecordSink });
  const apply = async (...changes: [string, object | null][]) => {
    source.addData(changes);
    await query.processAllAvailable();
  };
  await apply(["1", { v: 1 }], ["2", { v: 2 }]);
  await apply(["1", null], ["one", null]);
  const before = jobs;
  await apply(["2", { v: 3 }]);
  expect(jobs - before).toBeGreaterThan(0);
  expect(jobs - before).toBeLessThanOrEqual(14);
  expect(await read(path)).toEqual([{ id: 2, v: 3 }]);
  expect(badRecordSink.batches.flatMap(({ rows }) => rows)).toHaveLength(1);
});

it.each([true, false])(
  "names the column from which a field differs only in case, with mergeSchema: %s",
  async (mergeSchema) => {
    const path = newPath();
    const save = (row: object) => vc.parallelize([row], 1).saveAsDeltaTable(path, { mode: "append", mergeSchema });
    await save({ City: "Oslo", shop: { Name: "a" } });
    await expect(save({ city: "Lima" })).rejects.toThrow(/"city" differs from the table's column "City" only in case/);
    await expect(save({ shop: { name: "b" } })).rejects.toThrow(/"shop.name" differs .* "shop.Name" only in case/);
  },
);

it.each([true, false])("adds no column that differs only by spaces, with mergeSchema: %s", async (mergeSchema) => {
  const path = newPath();
  const options = { mode: "append", mergeSchema } as const;
  await rdd({ id: 1, total: 5, shop: { name: "a" } }).saveAsDeltaTable(path);
  const named = await SqlSession.create(vc, { tables: { sales: path } });
  const row = { id: 2, " Total": 7 };
  const frame = session.createDataFrame([row]);
  const stream = async () => {
    const source = memorySource<object>();
    source.addData([row]);
    const sink = deltaSink(path, { mergeSchema });
    const settings = { sink, checkpointLocation: newPath(), trigger: { availableNow: true } } as const;
    await (await readStream(vc, source).writeStream(settings)).awaitTermination();
  };
  const merge = () => {
    const all = tableOf(path).alias("t").merge(frame.alias("s"), "t.id = s.id").whenNotMatchedInsertAll();
    return (mergeSchema ? all.withSchemaEvolution() : all).execute();
  };
  const routes = [
    () => rdd(row).saveAsDeltaTable(path, options),
    () => rdd({ id: 2, shop: { "name ": "b" } }).saveAsDeltaTable(path, options),
    () => frame.write.delta(path, options),
    () => tableOf(path).upsert(rdd(row), { key: "id", mergeSchema }),
    () => tableOf(path).upsert(frame, { key: "id", mergeSchema }),
    () => named.execute("ALTER TABLE sales ADD COLUMNS (`total ` INT)"),
    merge,
    stream,
  ];
  for (const route of routes) {
    const { message } = await failureOf(route());
    expect(message).toMatch(/differs from the table's column "(total|shop.name)" only in case or spaces/);
    expect(message).not.toMatch(/mergeSchema|evolution/);
  }
  expect(await read(path)).toEqual([{ id: 1, total: 5, shop: { name: "a" } }]);
});
