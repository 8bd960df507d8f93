/** What follows from the facts and types of a tree: no branch is evaluated, and no frame stored, without need. */

import { join } from "node:path";
import { describe, expect, it } from "vitest";
import * as F from "volley/sql";
import { errorOf, startFixture } from "../fixture.ts";

const { vc, directory } = await startFixture();

describe.each(["auto", "always"] as const)("with distribute: %s", async (distribute) => {
  const session = await F.SqlSession.create(vc, { distribute });
  const rows = session.createDataFrame([{ x: "2024-01-02", k: 1n }]);
  const day = new Date("2024-01-02");

  it("evaluates only the branches that a row needs", async () => {
    const typed = rows.select((c) => ({
      a: F.coalesce(F.toDate(c.x, "yyyy-MM-dd"), F.toDate(c.x, "dd/MM/yyyy")),
      b: F.when(c.k.eq(1), F.toDate(c.x, "yyyy-M-d")).otherwise(F.toDate(c.x, "dd/MM/yyyy")),
      c: F.coalesce(c.k, c.x.cast("int").plus(c.x.cast("int"))),
      d: F.coalesce(c.k.plus(1), c.x.cast("int").plus(c.x.cast("int"))),
    }));
    expect(await typed.collect()).toEqual([{ a: day, b: day, c: 1, d: 2 }]);
    const text = rows.selectExpr(
      "to_date(x, 'yyyy-MM-dd') a",
      "to_date(x, 'yyyy-M-d') b",
      "nvl(k + 1, int(x)) c",
      "coalesce(k + 2, int(x)) d",
      "coalesce(null, k, int(x), int(x)) e",
    );
    expect(await text.collect()).toEqual([{ a: day, b: day, c: 2, d: 3, e: 1 }]);
    const needed = rows.selectExpr("coalesce(try_to_date(x, 'dd.MM.yyyy'), to_date(x, 'dd/MM/yyyy'))");
    expect((await errorOf(needed.collect())).message).toContain("does not fit the datetime pattern");
  });

  it("repeats an earlier item in SQL text too", async () => {
    const selected = session.range(2, 3).select((c) => ({
      next: c.id.plus(1),
      pair: F.sparkExpr`named_struct('a', next * 2)`,
      half: F.sparkExpr`pair.a / 4 + 10`,
    }));
    expect(await selected.collect()).toEqual([{ next: 3, pair: { a: 6 }, half: 11.5 }]);
  });

  it("repeats an earlier item that a later one names", async () => {
    const totals = rows.agg(() => ({ n: F.count(), twice: F.col<number>("n").times(2) }));
    expect(await totals.first()).toEqual({ n: 1, twice: 2 });
  });

  it("casts constants as it casts columns", async () => {
    const casts =
      "cast(1.9 as bigint) a, cast('2024-01-02' as date) b, try_cast('2024-02-30' as date) c, cast(-1.9 as int) d";
    expect(await session.sparkSql(`select ${casts}`).first()).toEqual({ a: 1, b: day, c: null, d: -1 });
  });
});

it("stores a frame that is used twice only if it can vary", async () => {
  const session = await F.SqlSession.create(vc, { distribute: "always" });
  const path = join(directory, "sales");
  await session.sql("select range % 5 shop, range amount, range / 3 price from range(100)").write.parquet(path);
  const sales = session.read.parquet(path);
  const scansOf = async (frame: F.DataFrame) => {
    const [one, other] = [1, 2].map((shop) => frame.where(() => F.col("shop").eq(shop))) as [F.DataFrame, F.DataFrame];
    return (await one.union(other).explain()).match(/Scan /g)?.length;
  };
  const totals = (name: string) => sales.groupBy("shop").agg(() => ({ total: F.sum(F.col(name)) }));
  expect(await scansOf(sales.where(() => F.col("amount").cast("int").gt(0)))).toBe(2);
  expect(await scansOf(totals("amount"))).toBe(2);
  expect(await scansOf(totals("price"))).toBe(1);
  expect(await scansOf(sales.where(() => F.rand().gt(0.5)))).toBe(1);
});
