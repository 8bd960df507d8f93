import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import * as F from "volley/sql";
import { startFixture } from "../fixture.ts";
import { runEarthquakeJob, writeEarthquakes } from "./earthquake-job.ts";

const { vc, directory } = await startFixture();
const records = writeEarthquakes(directory).map(({ id, properties, geometry }) => ({
  ...properties,
  id,
  latitude: geometry.coordinates[1],
  depth: geometry.coordinates[2],
  products: properties.types.toUpperCase().split(",").filter(Boolean),
}));

/** Compares a report, whose first column is its key, with the number of times that each key occurs. */
function expectCounts(report: readonly { count: number | null }[], keys: readonly unknown[]): void {
  const counts = new Map<unknown, number>();
  for (const key of keys) counts.set(key, (counts.get(key) ?? 0) + 1);
  expect(new Map(report.map((row) => [Object.values(row)[0], row.count]))).toEqual(counts);
}

it.each(["auto", "always"] as const)(
  "cleans, saves and reports with distribute: %s",
  { timeout: 300_000 },
  async (distribute) => {
    const session = await F.SqlSession.create(vc, { distribute });
    const reports = await runEarthquakeJob(session, directory);

    const regions = await session.read.parquet(join(directory, "regions")).collect();
    const keyToRegion = new Map(regions.map(({ key, region, network }) => [key, `${region} ${network}`]));
    const facts = await session.read.parquet(join(directory, "facts")).select("id", "key").collect();
    expect(facts.map(({ id, key }) => `${id} ${keyToRegion.get(key)}`).sort()).toEqual(
      records.map(({ id, place, net }) => `${id} ${place.trim().split(", ").at(-1)} ${net.toUpperCase()}`).sort(),
    );

    const hours = records.filter(({ status }) => status === "reviewed").map(({ time }) => new Date(time).getUTCHours());
    expectCounts(
      reports.days,
      records.map(({ time }) => new Date(time).toISOString().slice(0, 10)),
    );
    expectCounts(
      reports.layers,
      records.map(({ depth }) => ["shallow", "middle", "deep"][Number(depth >= 70) + Number(depth >= 300)]),
    );
    expectCounts(
      reports.shifts,
      hours.map((hour) => (hour >= 6 && hour < 18 ? "day" : "night")),
    );
    expectCounts(
      reports.labels,
      records.map(({ net, mag }) => `${net.toUpperCase()}/${Math.floor(mag)}`),
    );
    expectCounts(
      reports.products,
      records.flatMap(({ products }) => products),
    );
    expectCounts(
      reports.lastProducts,
      records.map(({ products }) => products.at(-1)),
    );
    expectCounts(
      reports.felt,
      records.flatMap(({ felt, latitude }) => Array(felt ?? 0).fill(latitude < 0 ? "south" : "north")),
    );
    const scores = records.map(({ id, sig, felt }) => ({ id, score: sig + 2 * (felt ?? 0) }));
    expect(reports.top).toEqual(scores.sort((a, b) => b.score - a.score || a.id.localeCompare(b.id)).slice(0, 5));
  },
);

describe("the types of a step", async () => {
  const session = await F.SqlSession.create(vc);

  it("follow a change of its input or of its values", async () => {
    const path = join(directory, "changing.json");
    const values = session.read.json(path).select(() => ({ v: F.col("box").getField("v") }));
    const rounded = (places: number) => values.select((c) => ({ v: F.round(c.v, places) })).first();
    writeFileSync(path, '{"box":{"v":7}}');
    expect(await rounded(2)).toEqual({ v: 7 });
    writeFileSync(path, '{"box":{"v":1.005}}');
    expect([await rounded(2), await rounded(1)]).toEqual([{ v: 1.01 }, { v: 1 }]);
  });

  it("keep their own parameters on either side of a join", async () => {
    const plus = (name: string, n: number) => session.range(1).select((c) => ({ [name]: c.id.plus(n) }));
    expect(await plus("a", 1).crossJoin(plus("b", 2)).first()).toEqual({ a: 1, b: 2 });
    expect(await plus("b", 2).crossJoin(plus("a", 1)).first()).toEqual({ a: 1, b: 2 });
  });

  it("are found from the inside for the field of a list", async () => {
    const items = [{ x: 2 }, { x: 1 }, { x: 2 }];
    const orders = session.createDataFrame([{ items, parcels: [{ items }] }]);
    const found = orders.select((c) => ({
      last: F.elementAt(c.items.getField("x"), -1),
      distinct: F.arrayDistinct(c.items.getField("x")),
      rest: F.slice(c.items.getField("x"), 2, 2),
      flat: F.flatten(c.parcels.getField("items")).getField("x"),
      least: F.transform(c.parcels, (parcel) => F.arrayMin(parcel.getField("items").getField("x"))),
    }));
    expect(await found.first()).toEqual({ last: 2, distinct: [2, 1], rest: [1, 2], flat: [2, 1, 2], least: [1] });
    const grouped = session.sparkSql`select array_max((items).x) v from ${orders} o group by array_max((o.ITEMS).x)`;
    expect(await grouped.collect()).toEqual([{ v: 2 }]);
  });
});
