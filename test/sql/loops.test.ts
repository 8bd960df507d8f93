/** DataFrames that a loop builds. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import * as F from "volley/sql";
import { startFixture } from "./fixture.ts";

const { vc, directory } = await startFixture();
const upTo = (count: number) => Array.from({ length: count }, (_, index) => index + 1);

describe.each(["auto", "always"] as const)("with distribute: %s", async (distribute) => {
  const session = await F.SqlSession.create(vc, { distribute });
  const days = session.createDataFrame(upTo(100).map((day) => ({ shop: "north", day, kind: day % 4 })));

  it("adds 90 lags", async () => {
    const byDay = F.Window.partitionBy("shop").orderBy("day");
    const lagged = upTo(90).reduce((rows, n) => rows.withColumn(`lag${n}`, F.lag("day", n).over(byDay)), days);
    const last = (await lagged.collect()).find(({ day }) => day === 100);
    expect(upTo(90).map((n) => last[`lag${n}`])).toEqual(upTo(90).map((n) => 100 - n));
  });

  it("computes windows with the same keys in one step, and others after it", async () => {
    const byDay = F.Window.partitionBy("kind").orderBy("day");
    const rows = await days
      .withColumn("before", F.lag("day").over(byDay))
      .withColumn("pair", F.sum("day").over(byDay.rowsBetween(-1, 0)))
      .withColumn("twoBefore", F.lag("before").over(byDay))
      .withColumn("place", F.rowNumber().over(F.Window.orderBy(F.desc("day"))))
      .withColumn("id", F.monotonicallyIncreasingId())
      .where("day = 10")
      .collect();
    expect(rows).toMatchObject([{ before: 6, pair: 16, twoBefore: 2, place: 91, id: 90 }]);
  });

  it("nests 100 replacements, and 100 choices", async () => {
    const spelled = upTo(100).reduce((text, n) => F.regexpReplace(text, `<${n}>`, `<${n + 1}>`), F.lit("a <1> b"));
    const doubled = upTo(100).reduce((rest, n) => F.when(F.col("day").eq(n), 2 * n).otherwise(rest), F.lit(0.5));
    expect(await days.where("day = 7").select({ spelled, doubled }).collect()).toEqual([
      { spelled: "a <101> b", doubled: 14 },
    ]);
  });

  it("samples a sample twelve times", async () => {
    const samples = [days];
    for (const seed of upTo(12)) samples.push(samples.at(-1).sample(0.95, seed));
    const [last, before] = await Promise.all([12, 11].map((round) => samples[round].collect()));
    expect(last.length).toBeGreaterThan(30);
    expect(last.length).toBeLessThan(80);
    expect(before).toEqual(expect.arrayContaining(last));
  });

  it("refuses a query that is too deep, with advice that works", async () => {
    const add = (column, count) => upTo(count).reduce((sum) => sum.plus(1), column);
    await expect(days.select(add(F.col("day"), 510)).collect()).rejects.toMatchObject({
      code: "SQL_UNSUPPORTED",
      message: expect.stringMatching(/more than 1000 levels.* several calls of withColumn/),
    });
    const divided = days.withColumn("n", add(F.col("day"), 255)).withColumn("n", add(F.col("n"), 255));
    expect(await divided.where("day = 1").first()).toMatchObject({ n: 511 });
  });

  it("sums 100 terms in Spark's SQL", async () => {
    const sum = days.where("day = 2").selectExpr(
      `${upTo(100)
        .map(() => "day")
        .join(" + ")} as total`,
    );
    expect(await sum.collect()).toEqual([{ total: 200 }]);
  });

  it("renames and casts each column", async () => {
    const names = upTo(50).map((n) => `Sensor ${n}`);
    const wide = session.createDataFrame([Object.fromEntries(names.map((name, index) => [name, String(index)]))]);
    const tidy = names.reduce(
      (rows, name, index) =>
        rows.withColumnRenamed(name, `s${index}`).withColumn(`s${index}`, F.col(`s${index}`).cast("int")),
      wide,
    );
    expect(Object.values(await tidy.first())).toEqual(names.map((_, index) => index));
    const zipped = wide.select(F.array("Sensor 1").alias("a")).localCheckpoint();
    const renamed = (await zipped).withColumnRenamed("a", "b").select(F.arraysZip("b").alias("pairs"));
    expect(await renamed.first()).toEqual({ pairs: [{ b: "0" }] });
  });

  describe("unites files", () => {
    const read = (name: string, text: string, options = {}) => {
      writeFileSync(join(directory, name), text);
      return session.read.csv(join(directory, name), options);
    };

    it("that are read in the same way as one source, in the order of the union", async () => {
      const all = [3, 1, 2].map((day) => read(`${day}.csv`, `day,shop\n${day},s${day}\n`)).reduce((a, b) => a.union(b));
      expect(await all.collect()).toEqual([3, 1, 2].map((day) => ({ day, shop: `s${day}` })));
      expect(await all.explain()).toContain("files: 3");
      expect(await all.inputFiles()).toHaveLength(3);
    });

    it("that differ, or that it has already", async () => {
      const first = read("first.csv", "day,shop\n1,NA\n");
      const all = first
        .union(first)
        .union(read("nulls.csv", "day,shop\n2,NA\n3,b\n", { nullValue: "NA" }))
        .union(read("swapped.csv", "shop;day\nc;4.5\n"));
      const expected = [
        [1, "NA"],
        [1, "NA"],
        [2, null],
        [3, "b"],
        [4.5, "c"],
      ];
      expect((await all.collect()).map(Object.values)).toEqual(expected);
      const nulls = read("a.csv", "shop\nNA\nb\n").union(read("b.csv", "shop\nNA\nb\n", { nullValue: "NA" }));
      expect((await nulls.collect()).map(({ shop }) => shop)).toEqual(["NA", "b", null, "b"]);
    });

    it("and gives the bad records of each to its own accumulator", async () => {
      const sinks = [vc.collectionAccumulator(), vc.collectionAccumulator()];
      const [one, other] = sinks.map((badRecords, n) =>
        read(`bad${n}.csv`, `day\n${n}\nbad${n}\n`, { schema: { day: "integer" }, badRecords }),
      );
      expect(await one.union(other).collect()).toEqual([{ day: 0 }, { day: 1 }]);
      expect(sinks.map(({ value }) => value)).toMatchObject([[{ text: "bad0" }], [{ text: "bad1" }]]);
    });
  });

  it("joins twelve counts back", async () => {
    const counted = upTo(12).reduce(
      (rows, n) => rows.join(rows.groupBy("kind").agg(F.count().alias(`count${n}`)), "kind", "left"),
      days,
    );
    const rows = await counted.collect();
    expect(rows.map(({ count1, count12 }) => [count1, count12])).toEqual(upTo(100).map(() => [25, 25]));
    const pivoted = counted.groupBy("shop").pivot("kind").agg(F.sum("count12"));
    expect(await pivoted.collect()).toEqual([{ shop: "north", 0: 625, 1: 625, 2: 625, 3: 625 }]);
  });
});

it("unites 500 sources", async () => {
  const session = await F.SqlSession.create(vc);
  const pages = upTo(500).map((page) => session.createDataFrame([{ page }]));
  expect(
    await pages
      .reduce((all, next) => all.union(next))
      .agg(F.sum("page").alias("sum"))
      .first(),
  ).toEqual({ sum: 125_250 });
});
