/** Reads and saves that would lose values are right, or fail with default options, and following the hint in the message makes them right. */

import { once } from "node:events";
import fs from "node:fs";
import { createServer, type RequestListener } from "node:http";
import { syncBuiltinESMExports } from "node:module";
import type { AddressInfo } from "node:net";
import { dirname, join } from "node:path";
import { DuckDBInstance } from "@duckdb/node-api";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { type RDD, VolleyContext } from "volley";
import { type DataFrame, DeltaTable, SqlSession } from "volley/sql";
import { fileSource, memorySink, readStream } from "volley/streaming";
import { sharedContext } from "volley/testing";
import { z } from "zod";
import { field, TestTable } from "../../data/iceberg/kit.ts";
import { forwardRequest } from "../../kit/forward-request.ts";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { startMemoryS3 } from "../../kit/memory-s3.ts";
import { expectRefusal, warningsOf, warningWith } from "../../kit/warnings.ts";

type Order = { id: number; created: Date | string };

const shared = sharedContext({ beforeAll, afterAll }, { master: "local[2]", warnings: {}, logLevel: "silent" });
const newPath = () => join(temporaryDirectory(), "table");
const OVERWRITE = { mode: "overwrite" } as const;
let session: SqlSession;

beforeAll(async () => {
  session = await SqlSession.create(shared.vc);
});

function directoryWith(nameToText: Record<string, string>): string {
  const directory = temporaryDirectory();
  for (const [name, text] of Object.entries(nameToText)) {
    fs.mkdirSync(dirname(join(directory, name)), { recursive: true });
    fs.writeFileSync(join(directory, name), text);
  }
  return directory;
}

async function parquetFiles(nameToQuery: Record<string, string>): Promise<string> {
  const directory = directoryWith(Object.fromEntries(Object.keys(nameToQuery).map((name) => [name, ""])));
  for (const [name, query] of Object.entries(nameToQuery))
    await session.sql(query).write.parquet(join(directory, name), { singleFile: true, ...OVERWRITE });
  return directory;
}

describe("a rounded column", () => {
  const EXACT = "2026-01-05T10:00:00.123456Z";
  const orders = () => session.sql(`select 1 as id, timestamptz '${EXACT}' as created`);
  const AsText = z.object({ id: z.number(), created: z.iso.datetime() });
  const AsDate = z.object({ id: z.number(), created: z.date() });
  const round = (order: Order) => ({ ...order, created: new Date(order.created) });

  it.each([
    ["delta", "deltaTable", "saveAsDeltaTable"],
    ["parquet", "parquetFile", "saveAsParquetFile"],
  ] as const)("does not overwrite its source in %s, also from a cache", async (format, reader, writer) => {
    const path = newPath();
    await orders().write[format](path);
    const read = (schema?: z.ZodType<Order>) => shared.vc[reader]<Order>(path, { schema });
    const cached = read(AsDate).map(round).cache();
    await cached.collect();
    await expectRefusal("ROUNDED_COLUMN_SAVED", cached[writer](path, OVERWRITE), '"created"', "new Date(date)");
    const other = newPath();
    await orders().write[format](other);
    await cached[writer](other, OVERWRITE);
    for (const schema of [AsText, AsDate, undefined]) await read(schema)[writer](path, OVERWRITE);
    expect(await read(AsText).collect()).toEqual([{ id: 1, created: EXACT }]);
    await cached.unpersist();
    await read().map(round)[writer](path, { mode: "append" });
    expect(await read().distinct().count()).toBe(2);
  });

  it.each([
    ["csv", "csvFile", "saveAsCsvFile"],
    ["json", "jsonFile", "saveAsJsonFile"],
  ] as const)("does not overwrite its source in %s, nor is it a key", async (format, reader, writer) => {
    const [path, table] = [newPath(), newPath()];
    await (await orders().rdd())[writer](path);
    const read = (schema: z.ZodType<Order> = AsDate) => shared.vc[reader](path, { schema });
    await expectRefusal("ROUNDED_COLUMN_SAVED", read().map(round)[writer](path, OVERWRITE), '"created"');
    const upsert = DeltaTable.forPath(session, table).upsert(read().map(round), { key: "created" });
    await expectRefusal("ROUNDED_COLUMN_SAVED", upsert, "as a key");
    await read()[writer](path, OVERWRITE);
    expect(await read(AsText).collect()).toEqual([{ id: 1, created: EXACT }]);
    await session.read[format](path, { schema: AsDate }).write[format](path, OVERWRITE);
    expect(
      await read()
        .map(({ created }) => String((created as Date).toTemporalInstant()))
        .collect(),
    ).toEqual([EXACT]);
  });

  it.each(["delta", "parquet"] as const)("does not return to %s through a DataFrame", async (format) => {
    const path = newPath();
    await orders().write[format](path);
    const frame = async (change: (order: Order) => Order) =>
      session.createDataFrame((await session.read[format]<Order>(path).rdd()).map(change));
    await expectRefusal("ROUNDED_COLUMN_SAVED", (await frame(round)).write[format](path, OVERWRITE), '"created"');
    const target = DeltaTable.forPath(session, newPath());
    await expectRefusal("ROUNDED_COLUMN_SAVED", target.upsert(await frame(round), { key: "created" }), "as a key");
    await target.upsert(await frame((order) => order), { key: "created" });
    await (await frame((order) => order)).write[format](path, OVERWRITE);
    expect(await session.read[format](path, { schema: AsText }).collect()).toEqual([{ id: 1, created: EXACT }]);
  });

  it("may overwrite its source under another name or type", async () => {
    const path = newPath();
    await orders().write.delta(path);
    const days = shared.vc
      .deltaTable<{ created: Date }>(path)
      .map(({ created }) => ({ day: created, created: created.toJSON() }));
    await days.saveAsDeltaTable(path, { ...OVERWRITE, overwriteSchema: true });
    expect(await shared.vc.deltaTable(path).count()).toBe(1);
  });

  it("is no key of an upsert, even with a schema", async () => {
    const [path, target] = [newPath(), newPath()];
    for (const each of [path, target]) await orders().write.delta(each);
    const read = (schema?: z.ZodType<Order>) => shared.vc.deltaTable<Order>(path, { schema });
    const upsert = (rows: RDD<Order>, key: keyof Order) => DeltaTable.forPath(session, target).upsert(rows, { key });
    await expectRefusal(
      "ROUNDED_COLUMN_SAVED",
      upsert(read(AsDate).map(round), "created"),
      "as a key",
      "new Date(date)",
    );
    for (const schema of [AsText, AsDate, undefined]) await upsert(read(schema), "created");
    await upsert(
      read().filter(({ created }) => created < new Date(0)),
      "created",
    );
    await upsert(read().map(round), "id");
    expect(await shared.vc.deltaTable(target).count()).toBe(1);
  });

  it("does not return to its table through the RDD of a DataFrame", async () => {
    const path = newPath();
    await session.sql("select 0.12345678901234567891::decimal(38, 20) as rate").write.delta(path);
    const save = async (rows: DataFrame) => (await rows.rdd()).saveAsDeltaTable(path, OVERWRITE);
    await expectRefusal("ROUNDED_COLUMN_SAVED", save(session.read.delta(path)), '"rate"', "VARCHAR");
    await save(session.read.delta(path).selectExpr("cast(rate as string) as rate"));
    expect(await shared.vc.deltaTable(path).collect()).toEqual([{ rate: "0.12345678901234567891" }]);
  });
});

it.each([
  ["9007199254740993::decimal(20, 0)", "9007199254740993"],
  ["date '300000-01-01'", "300000-01-01"],
])("%s does not fit a JavaScript value", async (value, text) => {
  await expectRefusal("VALUE_OUT_OF_RANGE", session.sql(`select ${value} as x`).collect(), "VARCHAR");
  expect(await session.sql(`select (${value})::varchar as x`).first()).toEqual({ x: text });
});

it("a writer that stores text gets all digits of a DataFrame", async () => {
  const rows = session.sql("select 9007199254740993 as id, [timestamptz '2026-01-05 10:00:00.123456+00'] as times");
  const exact = await (rows as unknown as { exactRdd(options: object): Promise<RDD<unknown>> }).exactRdd({});
  const path = newPath();
  await exact.saveAsJsonFile(path);
  expect(await shared.vc.textFile(path).collect()).toEqual([
    '{"id":9007199254740993,"times":["2026-01-05T10:00:00.123456Z"]}',
  ]);
});

it("z.date() reads a time without a zone in that of the session", async () => {
  const local = await SqlSession.create(shared.vc, { timeZone: "Europe/Berlin" });
  const times = [
    "2026-07-01 12:00:00",
    "2026-07-01T12:00:00Z",
    "2026-10-25T02:30:00",
    "2026-10-25T03:30:00",
    "2026-03-29T02:30:00",
    "2026-01-05",
  ];
  const lines = times.map((at) => JSON.stringify({ at }));
  const directory = directoryWith({ "a.csv": `at\n${times.join("\n")}`, "a.json": lines.join("\n") });
  const expected = ["07-01T10:00", "07-01T12:00", "10-25T00:30", "10-25T02:30", "03-29T01:30", "01-04T23:00"];
  for (const format of ["csv", "json"] as const) {
    const rows = await local.read[format as "csv"](join(directory, `a.${format}`), {
      schema: z.object({ at: z.date() }),
    }).collect();
    expect(rows).toEqual(expected.map((time) => ({ at: new Date(`2026-${time}Z`) })));
  }
});

describe("later Parquet files", () => {
  it("with more columns fail a query that returns all columns", async () => {
    const path = await parquetFiles({ "a.parquet": "select 1 as id", "b.parquet": "select 2 as id, 'x' as coupon" });
    const rows = session.read.parquet(path);
    await expectRefusal("COLUMNS_LEFT_OUT", rows.collect(), '"coupon"', "mergeSchema: true", "schema");
    await expectRefusal("COLUMNS_LEFT_OUT", rows.repartition(1).write.parquet(path, OVERWRITE));
    expect(await rows.select("id").collect()).toEqual([{ id: 1 }, { id: 2 }]);
    expect(await session.read.parquet(path, { schema: "id int" }).collect()).toEqual([{ id: 1 }, { id: 2 }]);
    expect(await session.read.parquet(path, { mergeSchema: true }).collect()).toContainEqual({ id: 2, coupon: "x" });
  });

  it("with more fields fail a query that returns that struct", async () => {
    const path = await parquetFiles({
      "a.parquet": "select 1 as id, {a: 1} as s",
      "b.parquet": "select 2 as id, {a: 2, b: 3} as s",
    });
    await expectRefusal("COLUMNS_LEFT_OUT", session.read.parquet(path).select("s").collect(), '"s.b"');
    expect(await session.read.parquet(path).selectExpr("s.a as s").collect()).toEqual([{ s: 1 }, { s: 2 }]);
  });
});

describe("a transform of the reader's schema", () => {
  it.each([z.number().overwrite((n) => n * 100), z.number().transform((n) => n * 100)])(
    "does not run again in the writer",
    async (cents) => {
      const schema = z.object({ cents });
      const rows = shared.vc.jsonFile(directoryWith({ "a.json": '{"cents":2}' }), { schema });
      const path = newPath();
      await expectRefusal("TRANSFORM_REPEATED", rows.saveAsJsonFile(path, { schema }), '"cents"', "no transform");
      await expectRefusal("TRANSFORM_REPEATED", rows.saveAsDeltaTable(newPath(), { schema }));
      await rows.saveAsJsonFile(path, { schema: z.object({ cents: z.number() }) });
      await shared.vc.parallelize([{ cents: 3 }]).saveAsJsonFile(path, { schema, mode: "append" });
      expect((await shared.vc.jsonFile<{ cents: number }>(path).collect()).map((row) => row.cents).sort()).toEqual([
        200, 300,
      ]);
    },
  );

  it("may run again if it leaves its own results as they are", async () => {
    const schema = z.object({ name: z.string().trim() });
    const rows = shared.vc.jsonFile(directoryWith({ "a.json": '{"name":" a"}' }), { schema });
    const path = newPath();
    await rows.map(({ name }) => ({ name: `${name} ` })).saveAsJsonFile(path, { schema });
    expect(await shared.vc.jsonFile(path).collect()).toEqual([{ name: "a" }]);
  });
});

describe("a value that would become null", () => {
  it("is an empty string as the value of a partition", async () => {
    const [rows, path] = [shared.vc.parallelize([{ n: 1, city: "" }]), newPath()];
    const options = { partitionBy: "city" } as const;
    await expectRefusal("VALUE_BECOMES_NULL", rows.saveAsJsonFile(path, options), 'value || "none"');
    await expectRefusal("VALUE_BECOMES_NULL", session.createDataFrame(rows).write.parquet(path, options));
    await rows.map((row) => ({ ...row, city: row.city || "none" })).saveAsJsonFile(path, options);
    expect(await shared.vc.jsonFile(path).collect()).toEqual([{ n: 1, city: "none" }]);
  });

  it("is an empty list without a column", async () => {
    const [rows, path] = [shared.vc.parallelize([{ id: 1, tags: [] }]), newPath()];
    const upsert = () => DeltaTable.forPath(session, path).upsert(rows, { key: "id", mergeSchema: true });
    await expectRefusal("VALUE_BECOMES_NULL", upsert(), "a save that has a schema");
    await rows.saveAsDeltaTable(path, { schema: z.object({ id: z.number(), tags: z.array(z.string()) }) });
    await upsert();
    expect(await shared.vc.deltaTable(path).collect()).toEqual([{ id: 1, tags: [] }]);
  });
});

it("a long number stays a number in a JSON column, and keeps its digits beside it", async () => {
  const long = "0.12345678901234567891";
  const path = directoryWith({
    "a.json": `{"j":{"d":[${long}],"e":"]"},"s":{"j":${long},"d":[${long}]},"d":${long}}\n`.repeat(2),
  });
  const schema = { j: "json", s: "struct(j json, d decimal(38, 20)[])", d: "decimal(38, 20)" };
  const rows = session.sql`select json_type(j.d[0]) as a, json_type(s.j) as b, s.d[1]::varchar as c, d::varchar as d
    from ${session.read.json(path, { schema })}`;
  expect(await rows.distinct().collect()).toEqual([{ a: "DOUBLE", b: "DOUBLE", c: long, d: long }]);
});

describe("skipped files", () => {
  it("fail a pattern that matches data with an underscore, unless includeHidden is stated", async () => {
    const directory = directoryWith({ "a.md": "a", "_index.md": "i", _notes: "n" });
    const pattern = join(directory, "*.md");
    for (const rows of [shared.vc.textFile(pattern), shared.vc.textFile(pattern), session.read.csv(pattern)])
      await expectRefusal("FILES_LEFT_OUT", rows.count(), "_index.md", "includeHidden: true", "includeHidden: false");
    expect(await shared.vc.textFile(pattern, { includeHidden: true }).collect()).toEqual(["i", "a"]);
    expect(await shared.vc.textFile(pattern, { includeHidden: false }).collect()).toEqual(["a"]);
    expect(await shared.vc.textFile(directory).collect()).toEqual(["a"]);
    expect(await shared.vc.textFile(join(directoryWith({ "a.md": "a", _notes: "n" }), "*")).collect()).toEqual(["a"]);
    const sink = memorySink();
    await (
      await readStream(shared.vc, fileSource(pattern)).writeStream({ sink, trigger: { availableNow: true } })
    ).awaitTermination();
    expect(sink.batches.flatMap(({ rows }) => rows)).toEqual(["a"]);
  });

  it("fail wholeTextFiles if only subdirectories have files", async () => {
    const directory = directoryWith({ "2026/a.txt": "a" });
    await expectRefusal("FILES_LEFT_OUT", shared.vc.wholeTextFiles(directory).count(), "/**/*");
    const warnings = warningsOf(shared.vc);
    expect(await shared.vc.wholeTextFiles(`${directory}/**/*`).count()).toBe(1);
    fs.writeFileSync(join(directory, "b.txt"), "b");
    expect(await shared.vc.wholeTextFiles(directory).count()).toBe(1);
    expect(warnings).toEqual([warningWith("FILES_SKIPPED", "2026")]);
  });
});

describe("key=value directories", () => {
  const FILES = {
    csv: async (value: string) => directoryWith({ "day=02024/a.csv": `n,day\n1,${value}` }),
    json: async (value: string) => directoryWith({ "day=02024/a.json": JSON.stringify({ n: 1, day: value }) }),
    parquet: (value: string) => parquetFiles({ "day=02024/a.parquet": `select 1 as n, '${value}' as day` }),
  };

  it("replace other values once that error is lowered", async () => {
    await using vc = await VolleyContext.create({
      master: "local[1]",
      warnings: { DIRECTORY_DIFFERS: "ignore" },
      logLevel: "silent",
    });
    const { read } = await SqlSession.create(vc);
    for (const format of ["csv", "json", "parquet"] as const) {
      const path = await FILES[format]("1999");
      for (const rows of [vc[`${format as "csv"}File`](path), read[format as "csv"](path)])
        expect(Number(Object(await rows.first()).day)).toBe(2024);
    }
  });

  it.each(["csv", "json", "parquet"] as const)("do not replace other values in %s", async (format) => {
    const readers = (path: string) => [shared.vc[`${format}File`](path), session.read[format as "csv"](path)];
    const path = await FILES[format]("2024-03-01");
    for (const rows of readers(path)) await expectRefusal("DIRECTORY_DIFFERS", rows.collect(), "directory itself");
    expect(await shared.vc[`${format}File`](join(path, "day=02024")).collect()).toMatchObject([{ day: "2024-03-01" }]);
    for (const rows of readers(await FILES[format]("2024"))) expect(await rows.collect()).toHaveLength(1);
  });

  it("do not replace a long integer with one that is the same double", async () => {
    const rows = (id: string) => shared.vc.csvFile(directoryWith({ "id=9007199254740992/a.csv": `n,id\n1,${id}` }));
    await expectRefusal("DIRECTORY_DIFFERS", rows("9007199254740993").collect());
    expect(await rows("09007199254740992").collect()).toHaveLength(1);
  });

  it("stay text only if two would become one number", async () => {
    const values = (...names: string[]) =>
      session.read
        .csv(directoryWith(Object.fromEntries(names.map((name) => [`v=${name}/a.csv`, "n\nx"]))))
        .orderBy("v")
        .collect();
    expect(await values("1.1", "1.10")).toMatchObject([{ v: "1.1" }, { v: "1.10" }]);
    expect(await values("0.10", "0.2")).toMatchObject([{ v: 0.1 }, { v: 0.2 }]);
  });
});

it("a snapshot with fewer files than its summary says fails, unless the error is lowered", async () => {
  const duckdb = await DuckDBInstance.create(":memory:");
  onTestFinished(() => duckdb.closeSync());
  const table = new TestTable(newPath(), await duckdb.connect());
  const schemas = [[field(1, "n", "long")]];
  await table.commit(await table.parquet("select 1::bigint n", "n: 1"));
  const [snapshot] = JSON.parse(fs.readFileSync(await table.metadata(schemas), "utf8")).snapshots;
  const path = await table.metadata(schemas, { snapshots: [{ ...snapshot, summary: { "total-data-files": "2" } }] });
  await expectRefusal("TABLE_METADATA_DAMAGED", shared.vc.icebergTable(path).count(), 'TABLE_METADATA_DAMAGED: "warn"');
  const vc = await VolleyContext.create({
    master: "local[1]",
    warnings: { TABLE_METADATA_DAMAGED: "warn" },
    logLevel: "silent",
  });
  onTestFinished(() => vc.stop());
  expect(await vc.icebergTable(path).count()).toBe(1);
});

it("a DROP TABLE that stalls leaves a newer table of that name alone", async () => {
  const warehouse = newPath();
  const own = await SqlSession.create(shared.vc, { warehouse });
  await own.execute("create table t as select 1 as n");
  const { rename } = fs.promises;
  let hasStalled = false;
  const stalling = vi.spyOn(fs.promises, "rename").mockImplementation(async (from, to) => {
    if (!hasStalled && String(from).endsWith("_delta_log")) {
      hasStalled = true;
      await own.execute("drop table t");
      await own.execute("create table t as select 2 as n");
    }
    return rename(from, to);
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    stalling.mockRestore();
    syncBuiltinESMExports();
  });
  await own.execute("drop table t");
  expect(await own.table("t").collect()).toEqual([{ n: 2 }]);
  await own.execute("drop table t");
  expect(fs.readdirSync(warehouse)).toEqual([]);
});

it("a DROP TABLE in S3 deletes only the versions that it saw, if the server has such conditions", async () => {
  const s3 = await startMemoryS3();
  onTestFinished(() => s3.stop());
  const forward: RequestListener = (incoming, response) => forwardRequest(s3.endpoint, incoming, response);
  let onDeletion = forward;
  const proxy = createServer((incoming, response) => {
    const deletesCommit = incoming.method === "DELETE" && incoming.url?.includes("_delta_log/0");
    (deletesCommit ? onDeletion : forward)(incoming, response);
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => proxy.close().closeAllConnections());
  const endpoint = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  await using vc = await VolleyContext.create({ master: "local[1]", ...s3.options(endpoint) });
  const own = await SqlSession.create(vc, { warehouse: "s3://test/lake" });
  await own.execute("create table t as select 1 as n");

  onDeletion = async (incoming, response) => {
    onDeletion = forward;
    await own.execute("drop table t");
    await own.execute("create table t as select 2 as n");
    forward(incoming, response);
  };
  await own.execute("drop table t");
  expect(await own.table("t").collect()).toEqual([{ n: 2 }]);

  onDeletion = (incoming, response) => {
    if (incoming.headers["if-match"] === undefined) forward(incoming, response);
    else response.writeHead(501).end("<Error><Code>NotImplemented</Code></Error>");
  };
  await own.execute("drop table t");
  expect(await s3.keys("lake/")).toEqual([]);
});
