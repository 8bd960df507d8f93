/** DataFrames that a loop builds. */

import { describe, expect, it } from "vitest";
import * as F from "volley/sql";
import { startFixture } from "./fixture.ts";

const { vc } = await startFixture();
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

  it("joins twelve counts back", async () => {
    const counted = upTo(12).reduce(
      (rows, n) => rows.join(rows.groupBy("kind").agg(F.count().alias(`count${n}`)), "kind", "left"),
      days,
    );
    const rows = await counted.collect();
    expect(rows.map(({ count1, count12 }) => [count1, count12])).toEqual(upTo(100).map(() => [25, 25]));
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
