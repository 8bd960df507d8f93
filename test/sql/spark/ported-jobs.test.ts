/** What jobs that are ported from PySpark rely on, besides the values of functions. */

import { describe, expect, it } from "vitest";
import * as F from "volley/sql";
import { startFixture } from "../fixture.ts";

const { vc } = await startFixture();

describe.each(["auto", "always"] as const)("with distribute: %s", async (distribute) => {
  const session = await F.SqlSession.create(vc, { distribute });
  const rows = session.createDataFrame([
    { Item: "tea", price: 17.6, tip: 10 },
    { Item: "jam", price: -1.5, tip: null },
  ]);
  const valuesOf = async (frame: F.DataFrame<{ v: unknown }>) => (await frame.collect()).map(({ v }) => v);

  it("finds registered functions in expr and sparkExpr", async () => {
    const spark = rows.select(() => ({ v: F.sparkExpr`concat(Shout(item), 'shout(')` }));
    await expect(spark.collect()).rejects.toThrow("the function shout");
    session.udf.register(
      "shout",
      F.udf((text) => `${text}!`, { args: ["varchar"], returns: "varchar" }),
    );
    expect(await valuesOf(spark)).toEqual(["tea!shout(", "jam!shout("]);
    const duck = rows.select((c) => ({ v: F.expr`SHOUT (shout(${c.Item})) || 'shout('` }));
    expect(await valuesOf(duck)).toEqual(["tea!!shout(", "jam!!shout("]);
  });

  it("replaces a column that is named in another case", async () => {
    const replaced = rows.withColumn("ITEM", (c) => F.upper(c.Item));
    expect(await replaced.columns()).toEqual(["ITEM", "price", "tip"]);
    expect(await replaced.first()).toEqual({ ITEM: "TEA", price: 17.6, tip: 10 });
    await expect(rows.withColumns((c) => ({ a: c.tip, A: c.price })).collect()).rejects.toThrow("two columns");
  });

  it("converts the arguments of a UDF as cast does, on every route", async () => {
    const same = F.udf((n) => n, { args: ["integer"], returns: "integer" });
    session.udf.register("same", same);
    for (const frame of [
      rows.select((c) => ({ v: same(c.price) })),
      rows.select(() => ({ v: F.expr`same(price)` })),
      session.sql<{ v: unknown }>`select same(price) v from ${rows}`,
      session.sql<{ v: unknown }>`select price.same() v from ${rows}`,
      session.sparkSql<{ v: unknown }>`select same(price) v from ${rows}`,
    ])
      expect(await valuesOf(frame)).toEqual([17, -1]);
    await expect(session.sql`select same('4.99')`.collect()).rejects.toThrow("decimal(38, 18)");
    const text = F.udf((value) => value, { args: ["varchar"], returns: "varchar" });
    expect(await valuesOf(rows.select((c) => ({ v: text(F.expr`${c.price} * 1e7`) })))).toEqual(["1.76E8", "-1.5E7"]);
  });

  it("reads text with a fraction as Spark 3 did, by the advice of the error", async () => {
    const texts = session.createDataFrame([{ s: "4.99" }, { s: "-4.99" }, { s: "many" }]);
    await expect(texts.select((c) => ({ v: c.s.cast("int") })).collect()).rejects.toThrow("decimal(38, 18) first");
    const advised = texts.select((c) => ({ v: c.s.tryCast("decimal(38, 18)").tryCast("int") }));
    expect(await valuesOf(advised)).toEqual([4, -4, null]);
  });

  it("refuses a default after a column, but not after an ordinary value", async () => {
    expect(() => rows.agg((c) => ({ v: F.avg(c.tip ?? 0) }))).toThrow("coalesce");
    expect(() => rows.agg((c) => ({ v: F.avg(c.tip) ?? 0 }))).toThrow("coalesce");
    expect(() => rows.withColumn("v", ({ tip }) => tip.plus(1) || 0)).toThrow("coalesce");
    expect(() => rows.orderBy((c) => c["tip"] ?? c.price)).toThrow("coalesce");
    expect(() => rows.join(rows, (a, b) => a.price.eq(b.tip ?? 0))).toThrow("coalesce");
    const options: { tip?: number } = {};
    const quiet = rows.select((c) => ({
      v: F.coalesce(c.tip, options.tip ?? [options].map((c) => c.tip ?? 3)[0] ?? 0),
    }));
    expect(await valuesOf(quiet)).toEqual([10, 3]);
  });
});
