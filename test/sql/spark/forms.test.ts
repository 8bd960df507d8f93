/** The rules of PySpark's forms that answers.test.ts cannot compare with Spark: errors, partitions and orders. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import * as F from "volley/sql";
import { startFixture } from "../fixture.ts";

const { vc, directory } = await startFixture();
const spark = await F.SqlSession.create(vc, { warehouse: join(directory, "lake") });
const people = spark.createDataFrame([{ home: null, office: "Oslo", n: 1 }], "home string, office string, n int");
const partitionsOf = async (frame) => (await frame.rdd()).glom().collect();

describe("a string among the operands of a function", () => {
  it("offers lit if it names no column", async () => {
    await expect(people.select(F.coalesce("home", "unknown")).first()).rejects.toThrow('write lit("unknown")');
  });

  it("is text beside a column in a callback, unless it also names a column", async () => {
    expect(await people.select((c) => ({ x: F.coalesce(c.home, "Office"), y: F.upper("office") })).first()).toEqual({
      x: "Office",
      y: "OSLO",
    });
    const ambiguous = people.select((c) => ({ x: F.coalesce(c.home, "office") }));
    await expect(ambiguous.first()).rejects.toThrow(/lit\("office"\).*col\("office"\)/);
  });

  it("is a name for a udf, whose types may be Spark's", async () => {
    const letters = F.udf((text) => [{ first: text[0] }], {
      args: [F.StringType()],
      returns: F.ArrayType(F.StructType([F.StructField("first", F.StringType())])),
    });
    expect(await people.select(letters("office").alias("x")).first()).toEqual({ x: [{ first: "O" }] });
    expect(await people.select(() => ({ x: letters("text") })).first()).toEqual({ x: [{ first: "t" }] });
  });
});

it("names the columns of stack with alias", async () => {
  const stacked = people.select(F.sparkExpr("stack(1, office, n)").alias("city", "count"));
  expect(await stacked.first()).toEqual({ city: "Oslo", count: 1 });
});

it("refuses two generators, also outside a callback", () => {
  const each = () => F.explode(F.array("n", "n"));
  expect(() => people.select(each().alias("x"), each().alias("y"))).toThrow("explode twice");
});

it("casts the parts of a nested value as Spark does", async () => {
  const lists = spark.createDataFrame([{ ids: ["4", "4.5"] }]);
  await expect(lists.select(F.col("ids").cast("array<int>")).first()).rejects.toThrow("4.5");
  expect(await lists.select(F.col("ids").tryCast("array<int>")).first()).toEqual({ ids: [4, null] });
  await expect(people.select(F.col("office").cast("array<int>")).first()).rejects.toThrow("fromJson");
});

describe("JavaScript's operators on columns", () => {
  it.each([
    ["&&", () => F.col("n").gt(1) && F.col("n").lt(5)],
    ["||", () => F.isnull("home") || F.isnull("office")],
    ["??", () => F.col("home") ?? "none"],
    ["!", () => !F.sparkExpr`n > 1`],
    [
      "?:",
      () => {
        const isLarge = F.col("n").gt(1);
        return isLarge ? "large" : "small";
      },
    ],
  ])("refuses %s", (operator, build) => {
    expect(build).toThrow(`${operator} tests the column`);
  });

  it("accepts the tests of other values", async () => {
    const build = (given?: F.Condition, isStrict = true) => {
      const positive = F.col("n").gt(0);
      const optional = isStrict ? positive : undefined;
      const rows = people.where("n > 0");
      return (rows ?? people).where(given?.not() ?? (optional && F.col("n").lt(5)) ?? positive);
    };
    expect(await build().count()).toBe(1);
  });
});

describe("df.col", () => {
  it("fails if both sides of a join are derived from the DataFrame", async () => {
    const joined = people.where("n > 0").crossJoin(people.where("n < 5"));
    await expect(joined.select(people.col("n")).first()).rejects.toThrow('the name "n" is ambiguous');
  });

  it("does not mean a later column of that name", async () => {
    for (const changed of [people.withColumn("n", F.lit(2)), people.fillna(0)])
      await expect(changed.select(people.col("n")).first()).rejects.toThrow('df.col("n") is not among');
  });

  it("finds a column that a select has left out, and one of a cache", async () => {
    const cached = people.where("n > 0").cache();
    expect(await cached.select("office").where(cached.col("n").eq(1)).count()).toBe(1);
    expect(await cached.select(people.col("n")).first()).toEqual({ n: 1 });
    await cached.unpersist();
  });
});

describe.each(["auto", "always"] as const)("with distribute: %s", async (distribute) => {
  const session = await F.SqlSession.create(vc, { distribute });
  const rows = Array.from({ length: 1000 }, (_, at) => ({ key: at % 100, at: (at * 7) % 1000, kind: at % 3 }));
  const events = session.createDataFrame(vc.parallelize(rows, 4));
  const newest = Array.from(Map.groupBy(rows, ({ key }) => key).values(), (own) =>
    Math.max(...own.map(({ at }) => at)),
  );
  const sorted = events.orderBy(F.desc("at"));

  it.each([
    ["a grouping", sorted.groupBy("key", "at").count()],
    ["a repartition", sorted.repartition(3)],
    ["distinct", sorted.distinct()],
    [
      "all of them",
      sorted.dropDuplicates("key", "kind").repartition(3, "kind").groupBy("key", "kind").agg(F.max("at").alias("at")),
    ],
  ])("dropDuplicates keeps the order of a sort through %s", async (_, frame) => {
    const kept = await frame.dropDuplicates("key").orderBy("key").collect();
    expect(kept.map(({ at }) => at)).toEqual(newest);
  });

  it("coalesce joins neighboring partitions", async () => {
    expect(await partitionsOf(events.coalesce(2))).toEqual([rows.slice(0, 500), rows.slice(500)]);
    expect((await partitionsOf(events.union(events).coalesce(3))).flat()).toEqual([...rows, ...rows]);
    expect(await partitionsOf(events.coalesce(9))).toHaveLength(4);
  });

  it("sortWithinPartitions keeps the partitions of repartition", async () => {
    const spread = events.repartition(3, "key").select("at", "key");
    const expected = (await partitionsOf(spread)).map((own) => own.toSorted((a, b) => a.at - b.at));
    expect(await partitionsOf(spread.sortWithinPartitions("at"))).toEqual(expected);
  });
});

describe("chains", () => {
  const path = join(directory, "days.csv");
  writeFileSync(path, "day,n\n03/02/2024,\n");

  it.each([
    ["header", () => spark.read.option("sep", ",").csv(path)],
    ["header", () => people.write.mode("overwrite").csv(join(directory, "out"))],
    ["colour", () => spark.read.option("colour", "red").json(path)],
    ["formats", () => spark.read.format("orc").load(path)],
    ["format delta", () => people.write.format("csv").saveAsTable("people")],
  ])("name the %s in an error", async (word, run) => {
    await expect(async () => run()).rejects.toThrow(word);
  });

  it("are changed by their calls, and share nothing", async () => {
    const reader = spark.read;
    reader.option("header", true).option("dateFormat", "dd/MM/yyyy");
    const schema = F.StructType([F.StructField("on", F.DateType()), F.StructField("count", F.LongType(), false)]);
    expect(await reader.schema(schema).csv(path).first()).toEqual({ on: new Date("2024-02-03"), count: null });
    expect(await spark.read.csv(path).columns()).toEqual(["day", "n"]);
  });

  it("write and read tables, which localCheckpoint fixes and CACHE does not", async () => {
    await people.write.format("delta").saveAsTable("staff");
    await spark.execute("cache table everyone as select * from staff");
    const fixed = await spark.read.table("staff").localCheckpoint();
    await people.write.mode("append").insertInto("staff");
    const first = spark.read.option("versionAsOf", "0").table("staff");
    expect(await Promise.all([fixed, first, spark.table("everyone")].map((rows) => rows.count()))).toEqual([1, 1, 2]);
  });
});

it("CACHE TABLE keeps the rows of a view until REFRESH", async () => {
  spark.range(1).select(F.rand().alias("draw")).createOrReplaceTempView("draws");
  await spark.execute("cache table draws");
  const before = await spark.table("draws").first();
  expect(await spark.table("draws").first()).toEqual(before);
  await spark.execute("refresh table draws");
  expect(await spark.table("draws").first()).not.toEqual(before);
  await expect(spark.execute("refresh table absent")).rejects.toThrow("absent");
});

it("treats a captured session as a context", async () => {
  class Job {
    static factor = 2;
    double(n: number) {
      return { n: n * Job.factor };
    }
    run() {
      return spark.createDataFrame(vc.parallelize([1]).map((n) => this.double(n))).collect();
    }
  }
  expect(await new Job().run()).toEqual([{ n: 2 }]);
  await expect(
    vc
      .parallelize([1])
      .map(() => spark.table("t"))
      .count(),
  ).rejects.toThrow("the SqlSession is used inside");
});
