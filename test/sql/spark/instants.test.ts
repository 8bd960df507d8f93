/** Every source must give the same instants, so that each function of time has Spark's answer for all of them. */

import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import * as F from "volley/sql";
import { z } from "zod";
import { startFixture } from "../fixture.ts";
import { ANSWERS, plain } from "./compare.ts";
import { SCALARS } from "./expressions.ts";
import { COLUMNS, ROWS } from "./tables.ts";

const SPARK_FILE = join(import.meta.dirname, "instants.parquet");
const { vc, directory } = await startFixture();
const session = await F.SqlSession.create(vc, { timeZone: "America/New_York" });
const rows = ROWS.map(({ id, t }) => ({ id: id as number, t: t === null ? null : new Date(t as string) }));
const schema = z.object({ id: z.number(), t: z.date().nullable() });

const usesOnlyT = (text: string) => {
  const words: string[] = text.replace(/'(\\.|[^'])*'/g, "").match(/\w+/g) ?? [];
  return (
    Object.keys(COLUMNS)
      .filter((name) => words.includes(name))
      .join() === "t"
  );
};
const FUNCTIONS = SCALARS.map(([text]) => text).filter(usesOnlyT);

async function saved<T>(name: string, write: (path: string) => unknown, read: (path: string) => T): Promise<T> {
  await write(join(directory, name));
  return read(join(directory, name));
}

const fromSpark = () => session.read.parquet(SPARK_FILE);
const fromDates = () => session.createDataFrame(rows);
const copies = (path: string) => {
  mkdirSync(path);
  copyFileSync(SPARK_FILE, join(path, "spark.parquet"));
  return fromSpark()
    .where((c) => c.id!.lt(0))
    .write.parquet(path, { mode: "append" });
};
const SOURCES: Record<string, () => F.DataFrame<object> | Promise<F.DataFrame<object>>> = {
  "Spark's Parquet": fromSpark,
  "a struct, a list and a map in Spark's Parquet": () =>
    fromSpark().select((c) => ({
      id: c.id!,
      t: F.sparkExpr`if(nested.times[0] = nested.byKey['k'], nested.times[0], null)`,
    })),
  "merged Parquet": () => saved("merged", copies, (path) => session.read.parquet(path, { mergeSchema: true })),
  "Spark's Parquet with a schema": () => session.read.parquet(SPARK_FILE, { schema }),
  "a copy of Spark's Parquet": () =>
    saved(
      "copy",
      (path) => fromSpark().write.parquet(path),
      (path) => session.read.parquet(path),
    ),
  Dates: fromDates,
  "Dates with a schema": () => session.createDataFrame(rows, schema),
  "an RDD": () => session.createDataFrame(vc.parallelize(rows, 2)),
  "an RDD of a DataFrame": async () => session.createDataFrame(await fromSpark().select("id", "t").rdd()),
  "the Parquet of an RDD": () =>
    saved(
      "rdd",
      (path) => vc.parallelize(rows, 1).saveAsParquetFile(path),
      (path) => session.read.parquet(path),
    ),
  "a Delta table": () =>
    saved(
      "delta",
      (path) => fromDates().write.delta(path),
      (path) => session.read.delta(path),
    ),
  "partition directories": () =>
    saved(
      "parts",
      (path) => fromDates().write.parquet(path, { partitionBy: "t" }),
      (path) => session.read.parquet(path),
    ),
  "saved CSV": () =>
    saved(
      "csv",
      (path) => fromDates().write.csv(path),
      (path) => session.read.csv(path),
    ),
  "saved JSON": () =>
    saved(
      "json",
      (path) => fromDates().write.json(path),
      (path) => session.read.json(path, { schema }),
    ),
  "JSON in UTC": () =>
    saved(
      "utc.json",
      (path) => writeFileSync(path, rows.map((row) => JSON.stringify(row)).join("\n")),
      (path) => session.read.json(path, { schema }),
    ),
  "CSV in UTC": () =>
    saved(
      "utc.csv",
      (path) => writeFileSync(path, ["id,t", ...rows.map(({ id, t }) => `${id},${t?.toISOString() ?? ""}`)].join("\n")),
      (path) => session.read.csv(path),
    ),
  constants: () =>
    rows
      .map(({ id, t }) => session.range(1).select(() => ({ id: F.lit(id), t: F.lit(t) })))
      .reduce((all, next) => all.union(next)),
};

describe.each(Object.entries(SOURCES))("the instants of %s", (_, source) => {
  it("have Spark's days and hours", async () => {
    expect(FUNCTIONS.length).toBeGreaterThan(40);
    (await source()).createOrReplaceTempView("source");
    const list = FUNCTIONS.map((text, index) => `${text} c${index}`).join(", ");
    const found = await session.sparkSql(`select ${list} from source order by id`).collect();
    const values = FUNCTIONS.map((text, index) => [text, plain(found.map((row) => row[`c${index}`]))]);
    expect(values).toEqual(FUNCTIONS.map((text) => [text, plain(ANSWERS[text])]));
  });
});

it("leaves a time without a zone in Spark's file as it is", async () => {
  const { wall } =
    await session.sparkSql`select cast(nested.wall as string) wall from ${fromSpark()} where id = 2`.first();
  expect(wall).toBe("2024-03-10 07:00:00");
});

it.each(["UTC", "America/New_York"])("saves a constant Date as an instant in %s", async (timeZone) => {
  const frame = (await F.SqlSession.create(vc, { timeZone })).range(1).select(() => ({ at: F.lit(new Date(0)) }));
  expect(await frame.schema()).toEqual([{ name: "at", type: "TIMESTAMP WITH TIME ZONE" }]);
  expect(await frame.first()).toEqual({ at: new Date(0) });
});
