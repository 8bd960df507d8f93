/** Checks of the types of ported jobs, which `npm run typecheck` makes. The functions are never called. */

import { expect, expectTypeOf, it } from "vitest";
import * as ml from "volley/ml";
import type * as F from "volley/sql";
import { col, window } from "volley/sql";

declare function rowOf<T, Q>(frame: F.DataFrame<T, Q>): T;

type Sale = { id: number; at: Date; note?: string; shop: { city: string; at: { x: number } } | null };

function fieldsAndKeys(sales: F.DataFrame<Sale>) {
  expectTypeOf(rowOf(sales.select("id", "shop.city", "shop.at.*"))).toEqualTypeOf<{
    id: number;
    city: string | null;
    x: number | null;
  }>();
  const counts = sales
    .groupBy(
      "id",
      (c) => window(c.at, "1 day"),
      (c) => ({ next: c.id.plus(1) }),
    )
    .count();
  expectTypeOf(rowOf(counts.select("window.start", "id", "next", "count"))).toEqualTypeOf<{
    start: Date;
    id: number;
    next: number;
    count: number;
  }>();
  expectTypeOf(rowOf(sales.withColumn("id", (c) => c.at).drop("shop", "at"))).toEqualTypeOf<{
    id: Date;
    note?: string;
  }>();
  // @ts-expect-error: there is no such struct
  sales.select("store.city");
  // @ts-expect-error: there is no such column
  sales.groupBy("town");
}

async function untypedRowsInMl(session: F.SqlSession, sales: F.DataFrame<Sale>) {
  const frame = session.createDataFrame([[1, 2, 3]], ["x", "y", "label"]);
  const assembler = ml.vectorAssembler({ inputCols: ["x", "y"], outputCol: "features" });
  const rows = (await assembler.fit(frame)).transform(await frame.rdd());
  const model = await ml.linearRegression().fit(rows);
  await ml.regressionEvaluator().evaluate(model.transform(rows));
  const chain = await ml.pipeline().add(assembler).add(ml.logisticRegression()).fit(frame);
  expectTypeOf((await chain.transform(await frame.rdd()).first()).prediction).toBeNumber();
  await Promise.all([ml.als().fit(frame), ml.fpGrowth().fit(frame), ml.correlation(frame, "features")]);
  await Promise.all([ml.summarize(frame, "features"), ml.classificationReport(frame)]);
  // @ts-expect-error: typed rows must have the columns
  await ml.linearRegression().fit(sales);
  await session.read
    .schema(await sales.schema())
    .csv("sales")
    .show(5, false);
  await session.read.json("sales", { schema: await sales.schema() }).show({ truncate: false });
  // @ts-expect-error: this is JavaScript's comparison
  sales.where((c) => c.id.gt(1).and(c.id !== undefined));
}

function untypedRows(rows: F.DataFrame, sales: F.DataFrame<Sale>) {
  const joined = rows.alias("r").join(rows, () => col("r.id").gt(1));
  expectTypeOf(rowOf(joined.select("r.id", "state"))["id"]).toBeAny();
  expectTypeOf(rowOf(rows.select("a").drop("b"))["c"]).toBeAny();
  // A named column is known to exist, also with noUncheckedIndexedAccess.
  rows
    .select("a", "b")
    .drop("b")
    .where((c) => c.a.gt(1));
  let df: F.DataFrame = sales;
  df = df.withColumn("next", () => col("id").plus(1));
  df = df.select("id", "shop.*").drop("city");
  df = df.select(() => ({ id: col("id") }));
  return df.groupBy(window(col("at"), "1 day"), col("id")).count();
}

function longChain(rows: F.DataFrame<{ c0: number }>) {
  const last = rows
    .withColumn("c1", (c) => c.c0.plus(1))
    .withColumn("c2", (c) => c.c1.plus(1))
    .withColumn("c3", (c) => c.c2.plus(1))
    .withColumn("c4", (c) => c.c3.plus(1))
    .withColumn("c5", (c) => c.c4.plus(1))
    .withColumn("c6", (c) => c.c5.plus(1))
    .withColumn("c7", (c) => c.c6.plus(1))
    .withColumn("c8", (c) => c.c7.plus(1))
    .withColumn("c9", (c) => c.c8.plus(1))
    .withColumn("c10", (c) => c.c9.plus(1))
    .withColumn("c11", (c) => c.c10.plus(1))
    .withColumn("c12", (c) => c.c11.plus(1))
    .withColumn("c13", (c) => c.c12.plus(1))
    .withColumn("c14", (c) => c.c13.plus(1))
    .withColumn("c15", (c) => c.c14.plus(1))
    .withColumn("c16", (c) => c.c15.plus(1))
    .withColumn("c17", (c) => c.c16.plus(1))
    .withColumn("c18", (c) => c.c17.plus(1))
    .withColumn("c19", (c) => c.c18.plus(1))
    .withColumn("c20", (c) => c.c19.plus(1))
    .withColumn("c21", (c) => c.c20.plus(1))
    .withColumn("c22", (c) => c.c21.plus(1))
    .withColumn("c23", (c) => c.c22.plus(1))
    .withColumn("c24", (c) => c.c23.plus(1))
    .withColumn("c25", (c) => c.c24.plus(1))
    .withColumn("c26", (c) => c.c25.plus(1))
    .withColumn("c27", (c) => c.c26.plus(1))
    .withColumn("c28", (c) => c.c27.plus(1))
    .withColumn("c29", (c) => c.c28.plus(1))
    .withColumn("c30", (c) => c.c29.plus(1))
    .withColumn("c31", (c) => c.c30.plus(1))
    .withColumn("c32", (c) => c.c31.plus(1))
    .withColumn("c33", (c) => c.c32.plus(1))
    .withColumn("c34", (c) => c.c33.plus(1))
    .withColumn("c35", (c) => c.c34.plus(1))
    .withColumn("c36", (c) => c.c35.plus(1))
    .withColumn("c37", (c) => c.c36.plus(1))
    .withColumn("c38", (c) => c.c37.plus(1))
    .withColumn("c39", (c) => c.c38.plus(1))
    .withColumn("c40", (c) => c.c39.plus(1))
    .withColumn("c41", (c) => c.c40.plus(1))
    .withColumn("c42", (c) => c.c41.plus(1))
    .withColumn("c43", (c) => c.c42.plus(1))
    .withColumn("c44", (c) => c.c43.plus(1))
    .withColumn("c45", (c) => c.c44.plus(1))
    .withColumn("c46", (c) => c.c45.plus(1))
    .withColumn("c47", (c) => c.c46.plus(1))
    .withColumn("c48", (c) => c.c47.plus(1))
    .withColumn("c49", (c) => c.c48.plus(1))
    .withColumn("c50", (c) => c.c49.plus(1))
    .withColumn("c51", (c) => c.c50.plus(1))
    .withColumn("c52", (c) => c.c51.plus(1))
    .withColumn("c53", (c) => c.c52.plus(1))
    .withColumn("c54", (c) => c.c53.plus(1))
    .withColumn("c55", (c) => c.c54.plus(1))
    .withColumn("c56", (c) => c.c55.plus(1))
    .withColumn("c57", (c) => c.c56.plus(1))
    .withColumn("c58", (c) => c.c57.plus(1))
    .withColumn("c59", (c) => c.c58.plus(1))
    .withColumn("c60", (c) => c.c59.plus(1));
  expectTypeOf(rowOf(last).c0).toEqualTypeOf<number>();
  expectTypeOf(rowOf(last).c60).toEqualTypeOf<number>();
}

it("is checked by the compiler", () => {
  expect([untypedRowsInMl, fieldsAndKeys, untypedRows, longChain]).toHaveLength(4);
});
