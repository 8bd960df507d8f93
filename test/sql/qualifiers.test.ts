import { join } from "node:path";
import { describe, expect, expectTypeOf, it } from "vitest";
import * as F from "volley/sql";
import { errorOf, startFixture } from "./fixture.ts";

const { vc, directory } = await startFixture();
const SCHEMA = { id: "integer not null", price: "integer not null" } as const;

describe.each(["auto", "always"] as const)("with distribute: %s", async (distribute) => {
  const session = await F.SqlSession.create(vc, { distribute });
  const frameOf = (...pairs: [number, number][]) =>
    session.createDataFrame(
      pairs.map(([id, price]) => ({ id, price })),
      SCHEMA,
    );
  const s = frameOf([1, 10], [2, 20]).alias("s");
  const t = frameOf([2, 25], [3, 30]).alias("t");
  const left = s.join(t, "id", "left");
  const values = async (frame: { collect(): Promise<object[]> }) => (await frame.collect()).map(Object.values).sort();

  it("gives rows and files plain names", async () => {
    const rows = await left.select("t.*").orderBy("t.id").collect();
    expect(rows).toEqual([
      { id: null, price: null },
      { id: 2, price: 25 },
    ]);
    expectTypeOf(rows).toEqualTypeOf<{ id: number | null; price: number | null }[]>();
    await s.join(t, "id", "anti").write.parquet(join(directory, distribute));
    expect(await session.read.parquet(join(directory, distribute)).collect()).toEqual([{ id: 1, price: 10 }]);
  });

  it("finds a side's column in callbacks and in SQL text", async () => {
    const both = left.select((c) => ({
      id: c.id,
      typed: c["t.price"].minus(F.col<number>("s.price")),
      spark: F.sparkExpr`t.price - s.price`,
      duckDb: F.expr`t.price - s.price + ${0}`,
    }));
    expect(await values(both)).toEqual([
      [1, null, null, null],
      [2, 5, 5, 5],
    ]);
    expect(
      await left
        .selectExpr("s.*", "t.price + 1 as next")
        .where(() => F.sparkExpr`s.id = 2`)
        .collect(),
    ).toEqual([{ id: 2, price: 20, next: 26 }]);
    expect(await values(s.join(t, () => F.sparkExpr`s.price + 5 = t.price`).select("t.id"))).toEqual([[2]]);
  });

  it("shows a named key once, and keeps that of each side", async () => {
    const full = s.join(t, "id", "full");
    expect(await full.columns()).toEqual(["id", "price", "price"]);
    expect(await values(full.select((c) => ({ id: c.id, s: c["s.id"], t: c["t.id"] })))).toEqual([
      [1, 1, null],
      [2, 2, 2],
      [3, null, 3],
    ]);
    expect(await values(s.join(t, "id", "right").select("s.id"))).toEqual([[null], [2]]);
  });

  it("refuses only ambiguous uses, and says what to write", async () => {
    expect(await left.count()).toBe(2);
    expect(
      await frameOf([1, 1])
        .join(frameOf([1, 2]), "id")
        .count(),
    ).toBe(1);
    const uses = [
      left,
      left.select("price"),
      left.where(() => F.sparkExpr`price > 0`),
      left.selectExpr("s.price", "t.price"),
    ];
    for (const use of [...uses, session.sql`select * from ${left}`])
      expect((await errorOf(use.collect())).message).toContain(
        'select("s.price"), or remove the other, as in drop("t.price")',
      );
    expect(
      (
        await errorOf(
          frameOf([1, 1])
            .join(frameOf([1, 2]), "id")
            .collect(),
        )
      ).message,
    ).toContain('alias("l")');
  });

  it("drops the column of one side or of both", async () => {
    expect(await left.drop("t.price").orderBy("id").first()).toEqual({ id: 1, price: 10 });
    expect(await left.drop("price").orderBy("id").first()).toEqual({ id: 1 });
    expect(await values(left.drop("t.price").where((c) => c["t.price"].gt(0)))).toEqual([[2, 20]]);
    expect(await values(left.drop("t.price").where((c) => c.price.gt(10)))).toEqual([[2, 20]]);
  });

  it("keeps qualifiers through later steps", async () => {
    const steps = left
      .where((c) => c.id.gt(0))
      .orderBy("t.price")
      .withColumn("one", () => F.lit(1))
      .drop("one")
      .distinct()
      .cache()
      .join(frameOf([1, 7], [2, 8]).alias("u"), "id");
    expect(await values(steps.select((c) => ({ a: c["s.price"], b: c["t.id"], c: c["u.price"] })))).toEqual([
      [10, null, 7],
      [20, 2, 8],
    ]);
    const grouped = left.select("s.price", "t.price").groupBy("s.price", "t.price").count();
    expect(
      await grouped
        .where((c) => c["t.price"].isNull())
        .drop("t.price")
        .collect(),
    ).toEqual([{ price: 10, count: 1 }]);
    expect(
      (
        await errorOf(
          left
            .select("s.*")
            .alias("x")
            .select("s.id" as "id")
            .collect(),
        )
      ).code,
    ).toBe("SQL_ANALYSIS");
  });

  it("prefers a column whose own name has a dot", async () => {
    const dotted = s.withColumn("s.price", () => F.lit(-1));
    expect(await dotted.select((c) => ({ v: c["s.price"] })).first()).toEqual({ v: -1 });
  });
});
