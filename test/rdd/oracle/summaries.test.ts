/** Checks `summarize` and `summarizeByKey` on executors, against DuckDB on real flights. */

import { readFileSync } from "node:fs";
import { DuckDBInstance } from "@duckdb/node-api";
import { expect, it } from "vitest";
import { z } from "zod";
import { datasetFile } from "../../../examples/data/vega.ts";
import { onEveryMaster } from "../../kit/masters.ts";

const FLIGHTS = datasetFile("flights-20k.json");
const schema = z.object({
  date: z.string(),
  delay: z.number(),
  distance: z.number(),
  origin: z.string(),
  destination: z.string(),
});

onEveryMaster("summaries", (context) => {
  it("describe the flights of each airport as DuckDB does", async () => {
    const flights = context().parallelize(JSON.parse(readFileSync(FLIGHTS, "utf8")), 5);
    const airports = flights
      .keyBy((f) => f.origin)
      .summarizeByKey((s) => ({
        n: s.count(),
        delay: s.mean((f) => f.delay),
        spread: s.sampleStdev((f) => f.delay),
        p90: s.quantile(0.9, (f) => f.delay),
        routes: s.countDistinct((f) => f.destination),
        worst: s.top(3, (f) => f.delay),
      }));
    const rows = airports.map(([origin, summary]) => ({ origin, ...summary }));

    const connection = await (await DuckDBInstance.create()).connect();
    const result = await connection.runAndReadAll(`
      select origin, count(*)::int n, avg(delay) delay, stddev_samp(delay) spread, quantile_cont(delay, 0.9) p90,
        count(distinct destination)::int routes, list(date order by delay desc, position)[:3] worst
      from (select *, row_number() over () as position from read_json('${FLIGHTS}')) group by origin order by origin`);
    connection.closeSync();
    const near = (value) => (value === null ? null : expect.closeTo(value, 8));
    const expected = result.getRowObjectsJS().map((row) => ({
      ...row,
      spread: near(row.spread),
      p90: near(row.p90),
      worst: row.worst.map((date) => expect.objectContaining({ date, origin: row.origin })),
    }));
    expect(await rows.sortBy((row) => row.origin).collect()).toEqual(expected);
  });

  it("let a reader and an earlier shuffle skip the fields that no selector reads", async () => {
    const flights = context().jsonFile(FLIGHTS, { schema, multiLine: true });
    const describe = (s) => ({ n: s.count(), miles: s.sum((f) => f.distance) });
    const byOrigin = flights.keyBy((f) => f.origin);
    const plan = await byOrigin.summarizeByKey(describe).explain();
    expect(plan).toMatch(/\["(origin","distance|distance","origin)"\]/);
    expect(await byOrigin.repartition(2).summarizeByKey(describe).explain()).toContain("shufflePruning");
    const miles = JSON.parse(readFileSync(FLIGHTS, "utf8")).reduce((sum, f) => sum + f.distance, 0);
    expect(await flights.summarize(describe)).toEqual({ n: 20_000, miles });
  });
});
