/** A script totals a German export by district, joins the totals with the features of a map, and saves one array for a web page. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import * as F from "volley/sql";
import { sharedContext } from "volley/testing";
import { z } from "zod";
import { temporaryDirectory } from "../../kit/marker-files.ts";

const shared = sharedContext({ beforeAll, afterAll }, { master: "local[2]", logLevel: "silent" });
let session: F.SqlSession;
beforeAll(async () => {
  session = await F.SqlSession.create(shared.vc);
});

function save(name: string, text: string): string {
  const path = join(temporaryDirectory(), name);
  writeFileSync(path, text);
  return path;
}

const HEADER = "district;day;price\r\n";
const SEPTEMBER = "Mitte;30.09.2024;12,50\r\nSüd;29.09.2024;1.204,75\r\n";
const OCTOBER = "Mitte;01.10.2024;0,25\r\nMitte;15.10.2024;1.000,00\r\n";
const FEATURES = ["Mitte", "Nord", "Süd"].map((name, at) => ({
  type: "Feature",
  properties: { name },
  geometry: { type: "Point", coordinates: [13.5 + at, 52.5] },
}));
const MAP = JSON.stringify({ type: "FeatureCollection", about: { features: [0] }, features: FEATURES }, null, 1);
const PAGE = [
  { district: "Mitte", month: 9, total: 12.5, position: [13.5, 52.5] },
  { district: "Mitte", month: 10, total: 1000.25, position: [13.5, 52.5] },
  { district: "Süd", month: 9, total: 1204.75, position: [15.5, 52.5] },
];

const chain = (path) => session.read.option("header", true).option("inferSchema", true).option("sep", ";").csv(path);
const plain = (path) => session.read.csv(path);
const cleaned = (rows) =>
  rows
    .withColumn("price", F.regexpReplace(F.regexpReplace(F.col("price").cast("string"), "\\.", ""), ",", "."))
    .withColumn("price", F.col("price").cast("double"))
    .withColumn("day", F.toDate("day", "dd.MM.yyyy"));
const whole = (read) => read(save("sales.csv", HEADER + SEPTEMBER + OCTOBER));

describe.each([
  ["a ported chain that cleans the text", chain, cleaned],
  ["a read without cleaning", plain, (rows) => rows],
])("%s", (_, read, clean) => {
  it.each([
    ["no other step", () => clean(whole(read))],
    ["a cache first", () => clean(whole(read).cache())],
    ["repartition first", () => clean(whole(read).repartition(3))],
    ["repartition and a cache last", () => clean(whole(read)).repartition(3).cache()],
    ["a union", () => clean(read(save("9.csv", HEADER + SEPTEMBER)).union(read(save("10.csv", HEADER + OCTOBER))))],
  ])("saves the page with %s", async (_, sales) => {
    const totals = sales().groupBy("district", F.month("day").alias("month")).agg(F.sum("price").alias("total"));
    const districts = session.read
      .json(save("districts.geojson", MAP), { rowsAt: "features" })
      .select(F.col("properties.name").alias("district"), F.col("geometry.coordinates").alias("position"));
    const page = join(temporaryDirectory(), "page.json");
    const rows = totals.join(districts, "district").orderBy("district", "month");
    expect(await rows.write.json(page, { singleFile: true, array: true })).toMatchObject({ rows: 3, files: 1 });
    expect(JSON.parse(readFileSync(page, "utf8"))).toEqual(PAGE);
  });
});

it("saves the page with RDDs", async () => {
  const { vc } = shared;
  const schema = z.object({ district: z.string(), day: z.date(), price: z.number() });
  const totals = whole((path) => vc.csvFile(path, { schema }))
    .map(({ district, day, price }) => [[district, day.getUTCMonth() + 1], price])
    .reduceByKey((a, b) => a + b)
    .map(([[district, month], total]) => [district, { month, total }]);
  const districts = vc
    .jsonFile(save("districts.geojson", MAP), { rowsAt: "features" })
    .map(({ properties, geometry }) => [properties.name, geometry.coordinates]);
  const page = join(temporaryDirectory(), "page.json");
  await totals
    .join(districts)
    .map(([district, [sales, position]]) => ({ district, ...sales, position }))
    .sortBy(({ district, month }) => [district, month])
    .saveAsJsonFile(page, { singleFile: true, array: true });
  expect(JSON.parse(readFileSync(page, "utf8"))).toEqual(PAGE);
});
