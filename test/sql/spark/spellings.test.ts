/** The corners of Spark's spellings. answers.test.ts compares their ordinary uses with Spark. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import * as F from "volley/sql";
import { consoleSink, kafkaSource, memorySink, memorySource, readStream } from "volley/streaming";
import { z } from "zod";
import { startFixture } from "../fixture.ts";

const { vc, directory } = await startFixture();
const session = await F.SqlSession.create(vc);
const people: F.DataFrame = session.createDataFrame([
  { id: 1, home: { city: "Oslo", at: { x: 2 } } },
  { id: 2, home: { city: null, at: { x: 1 } } },
]);
const valuesOf = async (frame: F.DataFrame) => (await frame.collect()).map((row) => Object.values(row).join()).sort();

describe("names of fields", () => {
  it("mean a literal name, then a qualifier, and then a field", async () => {
    const qualified = people.withColumn("city", () => F.lit("qualifier")).alias("home");
    const literal = qualified.withColumn("home.city", () => F.lit("literal"));
    const frames: F.DataFrame[] = [literal, qualified, people];
    const found = await Promise.all(frames.map((frame) => frame.select("home.city").first()));
    expect(found).toEqual([{ "home.city": "literal" }, { city: "qualifier" }, { city: "Oslo" }]);
  });

  it("work in the methods that read columns", async () => {
    expect(await people.select("HOME.at.*", "id").orderBy("home.at.x").first()).toEqual({ x: 1, id: 2 });
    expect(await people.repartition("home.city").columns()).toEqual(["id", "home"]);
    expect(await valuesOf(people.dropna({ subset: ["home.city"] }).drop("home"))).toEqual(["1"]);
    expect(await valuesOf(people.sampleBy("home.city", { Oslo: 1 }).select("id"))).toEqual(["1"]);
    expect(await people.describe("home.at.x").first()).toEqual({ summary: "count", x: "2" });
    expect(await people.approxQuantile("home.at.x", [1], 0)).toEqual([2]);
    expect(await valuesOf(people.unpivot("id", "home.at.x", "name", "value"))).toEqual(["1,x,2", "2,x,1"]);
    expect(await valuesOf(people.groupBy("home.at.x").pivot("home.city").count())).toEqual(["1,1,", "2,,1"]);
    expect(await valuesOf(people.rollup("home.at.x").count())).toEqual([",2", "1,1", "2,1"]);
  });

  it("fail with the cause", async () => {
    await expect(people.select("id.*").first()).rejects.toThrow('"id.*" needs a struct');
    await expect(people.select("home.town").first()).rejects.toThrow("town");
    await expect(people.select("house.city").first()).rejects.toThrow('there is no column "house.city"');
    await expect(people.dropDuplicates("home.city").first()).rejects.toThrow("Make it a column first");
    expect(() => people.groupBy(F.desc("id") as never)).toThrow("takes names, columns");
  });
});

describe.each(["auto", "always"] as const)("inputFileName with distribute: %s", async (distribute) => {
  const { read } = await F.SqlSession.create(vc, { distribute });
  const folder = join(directory, `${distribute} files`);
  mkdirSync(folder);
  writeFileSync(join(folder, "a.csv"), "id,n\n1,5\n2,6\n");
  writeFileSync(join(folder, "b.csv"), "id,n\n3,7\n");
  const [a, b] = ["a.csv", "b.csv"].map((name) => pathToFileURL(join(folder, name)).href);
  const rows = read.csv(folder);

  it("follows the rows through projections, filters and sorts, and adds no column", async () => {
    const named = rows
      .select("id")
      .orderBy("id")
      .withColumn("file", () => F.inputFileName());
    expect(await named.where(() => F.col("n").gt(5)).collect()).toEqual([
      { id: 2, file: a },
      { id: 3, file: b },
    ]);
    expect(await rows.where(() => F.sparkExpr("input_file_name() like '%b.csv'")).collect()).toEqual([{ id: 3, n: 7 }]);
    expect(await rows.selectExpr("*", "input_file_name()").first()).toEqual({ id: 1, n: 5, "input_file_name()": a });
    expect(await valuesOf(rows.groupBy(() => ({ file: F.inputFileName() })).count())).toEqual([`${a},2`, `${b},1`]);
    expect(await rows.agg(() => ({ files: F.countDistinct(F.inputFileName()) })).first()).toEqual({ files: 2 });
    for (const other of [
      read.csv(folder, { pathColumn: "path" }),
      read.csv(folder, { schema: z.object({ id: z.int() }) }),
    ])
      expect(await valuesOf((other as F.DataFrame).select(() => ({ file: F.inputFileName() })))).toEqual([a, a, b]);
  });

  it("fails where a row has no one file", async () => {
    for (const frame of [people, rows.union(rows), rows.groupBy("id").count()] as F.DataFrame[])
      await expect(frame.withColumn("file", () => F.inputFileName()).first()).rejects.toThrow(
        "file of these rows is not known",
      );
  });
});

it("shares the settings of conf with SET, and refuses others by name", async () => {
  const own = await F.SqlSession.create(vc);
  await own.execute("set spark.sql.autoBroadcastJoinThreshold = -1");
  await own.execute("set spark.sql.sources.partitionOverwriteMode = 'dynamic'");
  own.conf.set("spark.sql.session.timeZone", "UTC");
  const names = ["autoBroadcastJoinThreshold", "sources.partitionOverwriteMode", "session.timeZone", "cbo.enabled"];
  expect(names.map((name) => own.conf.get(`spark.sql.${name}`, "unset"))).toEqual(["-1", "DYNAMIC", "UTC", "unset"]);
  expect(() => own.conf.set("spark.sql.session.timeZone", "Asia/Tokyo")).toThrow('{ timeZone: "Asia/Tokyo" }');
  expect(() => own.conf.set("fs.s3a.secret.key", "hunter2")).toThrow(/^SET fs.s3a.secret.key (?!.*hunter2)/);
  expect(() => own.conf.get("spark.sql.ansi.enabled")).toThrow("spark.sql.ansi.enabled");
});

it("closes the windows of groupBy, and prints each batch", async () => {
  const log = vi.spyOn(console, "log").mockImplementation(() => {});
  onTestFinished(() => log.mockRestore());
  const source = memorySource<{ at: Date; key: string }>();
  const counts = readStream(vc, source)
    .toDF(session, { at: "timestamptz", key: "varchar" })
    .withWatermark("at", 0)
    .groupBy("key", (c) => F.window(c.at, "1 second"))
    .count();
  const key = "k".repeat(50);
  const queries = [
    await counts.writeStream({ sink: consoleSink({ numRows: 1 }) }),
    await counts.writeStream({ sink: consoleSink({ truncate: false }) }),
  ];
  source.addData([0, 1, 1000, 5000].map((time) => ({ at: new Date(time), key })));
  for (const query of queries) await query.processAllAvailable();
  for (const query of queries) await query.stop();
  const printed = log.mock.calls.join("\n");
  expect(printed).toMatch(/Batch: 0\n-+\nno rows/);
  expect(printed).toMatch(/\| k{39}… \|.*\n\+.*\nonly showing the first 1 row/);
  expect(printed).toMatch(/\| k{50} \| { start: .*00:00:00.*, end: .*00:00:01.* } \| 2 /);
  expect(() => consoleSink({ numRows: -1 })).toThrow("numRows");
});

it("shows what to write for the forms that it lacks", async () => {
  const untyped = people as unknown as Record<string, (name: string) => unknown>;
  const query = async (text: string) => session.sparkSql(text).first();
  expect(() => untyped["createGlobalTempView"]?.("v")).toThrow("createOrReplaceTempView");
  expect(() => session.createDataFrame([], { type: "struct", fields: [] } as never)).toThrow('"id int, tags array');
  await expect(session.execute("create global temp view v as select 1")).rejects.toThrow("createOrReplaceTempView");
  await expect(query("select * from global_temp.v")).rejects.toThrow("createOrReplaceTempView");
  await expect(query("select * from parquet.`/data/orders`")).rejects.toThrow("session.read, and name them");
  await expect(query("select hash(1)")).rejects.toThrow("md5");
  await expect(query("select * from t pivot (sum(a) for b in ('x'))")).rejects.toThrow('.pivot("column"');
  await expect(query("select input_file_name() from t")).rejects.toThrow("inputFileName()");

  const stream = readStream(vc, memorySource<object>()).toDF(session, "id int");
  const users = stream.agg(() => ({ users: F.approxCountDistinct(F.col("id")) }));
  await expect(users.writeStream({ sink: memorySink(), outputMode: "complete" })).rejects.toThrow("dropDuplicates");
  const decoded = kafkaSource({ bootstrapServers: "127.0.0.1:1", subscribe: "t", value: { format: "json" } });
  expect(() => readStream(vc, decoded).toDF(session)).toThrow("decodes the value as json");
});
