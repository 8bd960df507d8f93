/** Everyday lines of ported jobs give Spark's answer, or an error whose advice does. */

import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, vi } from "vitest";
import * as F from "volley/sql";
import { memorySink, memorySource, readStream } from "volley/streaming";
import { expectError } from "../../kit/warnings.ts";
import { startFixture } from "../fixture.ts";

const { vc, directory } = await startFixture();
const spark = await F.SqlSession.create(vc);
const newPath = (name = "out") => join(mkdtempSync(join(directory, "case-")), name);

function file(name, text) {
  const path = newPath(name);
  writeFileSync(path, text);
  return path;
}

async function throughStream(rows, build) {
  const [source, sink] = [memorySource(), memorySink()];
  const query = await build(readStream(vc, source)).writeStream({ sink });
  source.addData(rows);
  await query.processAllAvailable().finally(() => query.stop());
  return sink.batches.flatMap((batch) => batch.rows);
}

describe("conditions", () => {
  const orders = spark.createDataFrame([5, 80, 90].map((total) => ({ total, isPaid: total < 90 })));
  const conditions = { large: F.col("total").gt(50), paid: F.col("isPaid") };

  it.each(["and", "or"])("%s refuses a boolean of JavaScript", async (method) => {
    expect(() => conditions.large[method](F.col("total") !== 80)).toThrow(/not true.*ne\(.*lit\(/);
    expect(await orders.where(conditions.large[method](F.lit(true))).count()).toBe(method === "and" ? 2 : 3);
  });

  it("where refuses an argument that && has made", async () => {
    const stream = readStream(vc, memorySource()).toDF(spark, "total int, isPaid boolean");
    for (const frame of [orders, stream]) {
      expect(() => frame.where(conditions.large && conditions.paid)).toThrow("a.and(b)");
      let text = "total > 50";
      text = text && "isPaid";
      expect(() => frame.filter(text)).toThrow("a.and(b)");
    }
    let wanted = conditions.large;
    // biome-ignore lint/complexity/useOptionalChain: this form must stay allowed
    wanted = wanted && wanted.and(conditions.paid);
    expect(await orders.where(wanted).count()).toBe(1);
  });
});

describe("names", () => {
  const user = { name: "Ada", password: "plum" };
  const events = spark.createDataFrame([{ id: 1, user, logins: [user] }]);

  it.each([
    () => events.drop("user.password"),
    () => events.drop("id", F.col("USER.password")),
    () => events.drop(events.col("user.password")),
    () => events.drop("`user`.`password`"),
    () => events.drop("user.*"),
    () => events.drop("logins.password"),
    () => events.alias("e").drop("e.user.password"),
    () => events.withColumnRenamed("user.name", "name"),
  ])("a field is no missing column in %s", async (build) => {
    await expectError("SQL_ANALYSIS", build().collect(), "takes no field of a struct");
  });

  it("a column that is gone is still ignored, and the advice drops the field", async () => {
    expect(await events.drop("old.total", "id.x", "logins").columns()).toEqual(["id", "user"]);
    expect(await events.unnest("user").drop("password", "logins").collect()).toEqual([{ id: 1, name: "Ada" }]);
  });

  const odd = spark.createDataFrame(
    [{ "a.b": 1, "c d": null, s: { "x.y": 2 }, "e`f": 3 }],
    "`a.b` int, `c d` int, s struct<`x.y`: int>, `e``f` int",
  );
  const pair = odd.select("a.b", "c d");

  it.each([
    [() => odd.select("`a.b`", F.col("`c d`"), "s.`x.y`", "`e``f`"), { "a.b": 1, "c d": null, "x.y": 2, "e`f": 3 }],
    [() => odd.select("e`f", "`s`.*"), { "e`f": 3, "x.y": 2 }],
    [() => odd.select(odd.col("`a.b`"), F.col("s.`x.y`").cast("string")), { "a.b": 1, "x.y": "2" }],
    [() => pair.alias("t").select("`t`.`a.b`"), { "a.b": 1 }],
    [() => pair.alias("t u").select("`t u`.*"), { "a.b": 1, "c d": null }],
    [() => pair.drop("`c d`").select((c) => ({ n: c["a.b"] })), { n: 1 }],
    [() => pair.drop("`a.b`"), { "c d": null }],
    [() => pair.withColumnRenamed("`a.b`", "n"), { n: 1, "c d": null }],
    [() => pair.where(F.col("`a.b`").eq(1)).orderBy("`a.b`").dropDuplicates("`c d`"), { "a.b": 1, "c d": null }],
    [() => pair.fillna({ "`c d`": 0 }).replace(1, 5, "`a.b`"), { "a.b": 5, "c d": 0 }],
    [() => odd.dropna({ subset: ["s.`x.y`"] }).select("a.b"), { "a.b": 1 }],
    [() => pair.groupBy("`c d`").agg(F.sum("`a.b`").alias("n")), { "c d": null, n: 1 }],
    [() => pair.join(pair.select("a.b"), "`a.b`"), { "a.b": 1, "c d": null }],
  ])("backticks quote a name in %s", async (build, row) => {
    expect(await build().collect()).toEqual([row]);
  });

  it("a stream takes backticks too", async () => {
    const build = (stream) =>
      stream
        .toDF(spark, "`a.b` int, `seen at` timestamp")
        .withWatermark("`seen at`", "1 hour")
        .dropDuplicatesWithinWatermark("`a.b`")
        .drop("`seen at`");
    expect(await throughStream([{ "a.b": 1, "seen at": new Date(0) }], build)).toEqual([{ "a.b": 1 }]);
  });

  it("sparkSql calls count(*) what Spark calls it", async () => {
    const counts = spark.sparkSql`select count(*), COUNT(*) + 1 from ${events}`;
    expect(await counts.columns()).toEqual(["count(1)", "(count(1) + 1)"]);
    expect(await events.selectExpr("count(*)").withColumnRenamed("count(1)", "n").collect()).toEqual([{ n: 1 }]);
    const inner = spark.sparkSql("select `count(1)` as n from (select count(*) from range(3))");
    expect(await inner.collect()).toEqual([{ n: 3 }]);
  });
});

describe("DROPMALFORMED", () => {
  const dropping = (type) => spark.read.option("mode", "DROPMALFORMED").schema(`id int, v ${type}`);

  it.each([
    ["decimal(10, 2)", "19.999", "5.25"],
    ["date", "2026-03-01 08:30:00", "2026-03-01"],
    ["timestamp", "2026-03-01T08:30:00.1234567", "2026-03-01T08:30:00"],
  ])("fails for a %s that Spark would round, and drops what Spark drops", async (type, rounded, exact) => {
    const path = file("rows.csv", `1,${rounded}\n2,${exact}\n`);
    await expectError("FILE_DAMAGED", dropping(type).csv(path).collect(), rounded, "a type that holds it");
    const json = file("rows.json", `{"id":1,"v":${type.startsWith("decimal") ? rounded : `"${rounded}"`}}\n`);
    await expectError("FILE_DAMAGED", dropping(type).json(json).collect(), rounded);
    const ids = async (frame) => (await frame.collect()).map(({ id }) => id);
    expect(await ids(dropping(type).csv(file("bad.csv", `1,n/a\n2,${exact}\nx,${rounded}\n4.5,\n`)))).toEqual([2]);
    const skipping = spark.read.option("badRecords", "skip").schema(`id int, v ${type}`);
    expect(await ids(skipping.csv(path))).toEqual([2]);
  });

  it("drops a number that is too large for its decimal, as Spark does", async () => {
    const rows = dropping("decimal(4, 2)").csv(file("rows.csv", "1,123.456\n2,1\n"));
    expect(await rows.collect()).toMatchObject([{ id: 2 }]);
  });
});

describe("forms", () => {
  const long = "x".repeat(300);

  it.each([[[false]], [[5, false]], [[{ truncate: false }]], [[5, { truncate: false }]], [[5, true]], [[]]])(
    "show takes %j",
    async (args) => {
      using log = vi.spyOn(console, "log").mockImplementation(() => {});
      await spark.createDataFrame([{ long }]).show(...args);
      expect(log.mock.calls.join().includes(long)).toBe(JSON.stringify(args).includes("false"));
    },
  );

  it("createDataFrame names the values of rows, and infers Spark's types", async () => {
    const rows = [
      ["u1", 1, 1.5, [1]],
      [null, 2, 2, []],
    ];
    for (const given of [rows, vc.parallelize(rows)]) {
      const frame = spark.createDataFrame(given, ["user", "2024", "a.b", "ids"]);
      expect((await frame.dtypes()).join(" ")).toBe("user,string 2024,bigint a.b,double ids,array<bigint>");
      expect(await frame.orderBy("2024").first()).toEqual({ user: "u1", 2024: 1, "a.b": 1.5, ids: [1] });
    }
    for (const bad of [[[1, 2], [3]], [{ a: 1, b: 2 }]])
      await expect(async () => spark.createDataFrame(bad, ["a", "b"]).collect()).rejects.toThrow("array of 2 values");
    expect(() => spark.createDataFrame([[1, 2]], ["a", "A"])).toThrow(/two columns/);
    const late = vc.range(0, 3000, 1, 1).map((n) => [n < 2999 ? n : 0.5]);
    await expect(spark.createDataFrame(late, ["n"]).collect()).rejects.toThrow("0.5");
  });

  const people = spark.createDataFrame(
    [[1, "Ada", "1.50", [1]]],
    "id int, name string, due decimal(5, 2), tags array<int>",
  );

  it.each(["parquet", "json", "delta"])("%s ignores the options of CSV in a chain", async (format) => {
    const path = newPath();
    await people.write.format(format).option("header", "true").option("delimiter", "|").save(path);
    const chain = spark.read.format(format).options({ header: true, inferSchema: true, sep: "|", multiLine: false });
    expect(await chain.load(path).count()).toBe(1);
  });

  it("the options of Delta, and those that the format would apply in Spark, stay errors", async () => {
    await expect(async () => people.write.option("replaceWhere", "id = 1").parquet(newPath())).rejects.toThrow(
      "replaceWhere",
    );
    expect(() => spark.read.option("versionAsOf", 1).parquet("a")).toThrow("version");
    expect(() => spark.read.option("dateFormat", "dd.MM.yyyy").json("a")).toThrow("dateFormat");
    expect(() => spark.read.option("haeder", true).parquet("a")).toThrow("haeder");
  });

  it.each(["csv", "json", "parquet"])("the reader of %s takes the schema of a frame", async (format) => {
    const frame = format === "csv" ? people.drop("tags") : people;
    const path = newPath();
    await frame.write.format(format).option("header", false).save(path);
    const read = spark.read
      .schema(await frame.schema())
      .format(format)
      .load(path);
    expect([await read.dtypes(), await read.collect()]).toEqual([await frame.dtypes(), await frame.collect()]);
    expect(await spark.createDataFrame([], await frame.schema()).dtypes()).toEqual(await frame.dtypes());
  });

  it.each([
    [{ header: true }, "id,name,city\n1,Ada,Oslo\n"],
    [{ header: true, mode: "DROPMALFORMED" }, "id,name,city\n1,Ada,Oslo\n"],
    [{ header: false }, "1,Ada,Oslo\n"],
  ])("a CSV schema that is shorter than its file is named as the cause, with %j", async (options, text) => {
    const read = (schema) => spark.read.options(options).schema(schema).csv(file("people.csv", text)).collect();
    await expect(read("id int, name string")).rejects.toThrow(/the schema has 2 columns, but .* has 3/);
    expect(await read("id int, name string, city string")).toHaveLength(1);
  });
});

describe("streams", () => {
  it("refuse a reducer that counts its calls in a field", () => {
    const groups = readStream(vc, memorySource()).groupByKey((row) => row.shop);
    const refusal = { code: "MERGE_DEPENDS_ON_PARTITIONS", message: expect.stringContaining("a.n + b.n") };
    expect(() => groups.reduce((a) => ({ ...a, n: a.n + 1 }))).toThrow(expect.objectContaining(refusal));
  });

  it("go on after a sink has stored answers in the rows of a batch", async () => {
    const source = memorySource();
    let batches = 0;
    const addBatch = async (rows) => {
      await rows.foreachAsync(async (row) => {
        row.label = await Promise.resolve(row.id);
      });
      batches++;
    };
    const query = await readStream(vc, source)
      .withWatermark((row) => row.at, "1 hour")
      .dropDuplicates((row) => row.id)
      .filter((row) => row.id > 0)
      .writeStream({ sink: { addBatch }, badRecordSink: memorySink() });
    for (const id of [1, 2, 3]) {
      source.addData([{ id, at: new Date(id) }]);
      await query.processAllAvailable();
    }
    await query.stop();
    expect(batches).toBeGreaterThanOrEqual(3);
  });
});
