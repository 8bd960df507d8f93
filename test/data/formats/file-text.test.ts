/** A text function gets the file's text of an inferred column, or fails. It never gets the converted value. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import * as F from "volley/sql";
import { sharedContext } from "volley/testing";
import { temporaryDirectory } from "../../kit/marker-files.ts";

const shared = sharedContext({ beforeAll, afterAll }, { master: "local[1]", logLevel: "silent" });
let session: F.SqlSession;
beforeAll(async () => {
  session = await F.SqlSession.create(shared.vc);
});

function read(...lines: string[]) {
  const path = join(temporaryDirectory(), "orders.csv");
  writeFileSync(path, ["id;day;price", ...lines, ""].join("\n"));
  return session.read.csv(path);
}

const LINES = ["1;30.09.2024;12,50", "2;15.10.2024;1.204,75"];
const orders = () => read(...LINES);
const halves = () => LINES.map((line) => read(line));
const united = ([first, second]) => first.union(second);
const labeled = (rows) => rows.withColumn("label", F.concatWs(" ", "day", "price"));
const REFUSAL = /"(day|price)" is read as (DATE|DOUBLE|BIGINT).*varchar/;

function inView(rows) {
  rows.createOrReplaceTempView("orders");
  return session.table("orders");
}

describe("a text function", () => {
  it.each([
    ["after repartition", () => labeled(orders().repartition(2))],
    ["after repartition by a key, and coalesce", () => labeled(orders().repartition(3, "id").coalesce(1))],
    ["before repartition", () => labeled(orders()).repartition(2)],
    ["after a union", () => labeled(united(halves()))],
    ["after a union of repartitioned sides", () => labeled(united(halves().map((half) => half.repartition(2))))],
    ["after a view", () => labeled(inView(orders().coalesce(1)))],
    [
      "after a union in SQL",
      () => {
        const [first, second] = halves();
        return session.sql`select id, substr(day, 1) || ' ' || price as label from (from ${first} union all from ${second})`;
      },
    ],
    [
      "in Spark's SQL over a view of a union",
      () => {
        inView(united(halves()));
        return session.sparkSql("with o as (select * from orders) select id, concat(day, ' ', price) as label from o");
      },
    ],
  ])("gets the file's text %s", async (_, rows) => {
    expect(await rows().orderBy("id").select("label").collect()).toEqual([
      { label: "30.09.2024 12,50" },
      { label: "15.10.2024 1.204,75" },
    ]);
  });

  it.each([
    ["a cache", () => orders().cache()],
    ["a cache of repartitioned rows", () => orders().repartition(2).cache()],
    ["a union with a cache", () => read(LINES[0]).union(read(LINES[1]).cache())],
  ])("fails after %s", async (_, rows) => {
    await expect(labeled(rows()).collect()).rejects.toThrow(REFUSAL);
  });

  it("fails after a union has widened the type", async () => {
    const rows = read("1;1,5;1.200").union(read("2;2,5;0.5"));
    await expect(rows.select(F.concatWs(" ", "id", "price")).collect()).rejects.toThrow(REFUSAL);
  });

  it.each([
    ["year", () => F.year("day")],
    ["tryToDate", () => F.tryToDate("day")],
    ["dateFormat", () => F.dateFormat("day", "yyyy")],
    ["tryCast", () => F.col("price").tryCast("double")],
  ])("fails if %s needs the value of the same column", async (_, column) => {
    await expect(labeled(orders()).withColumn("value", column()).collect()).rejects.toThrow(REFUSAL);
  });
});

it("keeps the date for a pattern, if a function without one needs it too", async () => {
  const rows = orders().select(F.toDate("day", "dd.MM.yyyy").alias("date"), F.year("day").alias("year"));
  expect(await rows.first()).toEqual({ date: new Date("2024-09-30"), year: 2024 });
});

it("does not order doubtful text after repartition", async () => {
  const seats = read("1;x;2", "2;x;10", "3;x;12A").repartition(2);
  await expect(seats.orderBy("price").collect()).rejects.toThrow('"12A" is not a number');
});

it.each([
  ["a label", () => labeled(orders().repartition(2))],
  ["a cached label", () => labeled(orders()).cache()],
  ["a pattern after a cache", () => orders().cache().withColumn("date", F.toDate("day", "dd.MM.yyyy"))],
])("has the dtypes that it saves, with %s", async (_, create) => {
  const [rows, path] = [create(), join(temporaryDirectory(), "saved")];
  const before = await rows.dtypes();
  await rows.write.parquet(path);
  expect([await session.read.parquet(path).dtypes(), await rows.dtypes()]).toEqual([before, before]);
});

it("a cleaned text can be cast in an aggregate, also if it is the first column", async () => {
  const euros = F.regexpReplace(F.regexpReplace("price", "[^0-9,]", ""), ",", ".").cast("double");
  expect(await orders().select("price").agg(F.sum(euros).alias("total")).collect()).toEqual([{ total: 1217.25 }]);
});

it("a text function in a lambda gets the file's text of a column outside it", async () => {
  const labels = F.transform(F.array(F.lit("a")), (item) => F.concatWs(" ", item, "price"));
  expect(await orders().select(labels.alias("labels")).first()).toEqual({ labels: ["a 12,50"] });
});
