/** The side of Polars for Node in the queries of run.ts, with the arguments of volley-sql.mjs. */
import { mkdirSync } from "node:fs";
import { createRequire } from "node:module";

const pl = createRequire(new URL("../.peers/node/package.json", import.meta.url))("nodejs-polars");
const [job, input, airports, output] = process.argv.slice(2);
const flights = input.endsWith(".parquet")
  ? pl.scanParquet(input)
  : input.endsWith(".json")
    ? pl.scanJson(input)
    : pl.scanCSV(input, { parseDates: true });

const print = async (frame) => console.log(JSON.stringify((await frame.collect()).toRecords()));

async function save(frame, format = "parquet") {
  mkdirSync(output);
  const path = `${output}/part.${format}`;
  const rows = await frame.collect();
  if (format === "json") rows.writeJSON(path, { format: "lines" });
  else if (format === "csv") rows.writeCSV(path);
  else rows.writeParquet(path, { compression: "snappy" });
}

const JOBS = {
  first: () => print(flights.select("carrier", "flight", "tailnum").head(5)),
  totals: () =>
    print(
      flights
        .groupBy("carrier")
        .agg(pl.col("carrier").count().alias("flights"), pl.col("distance").sum().alias("miles"))
        .sort("carrier"),
    ),
  latest: () =>
    save(
      flights
        .sort(["time_hour", "carrier", "flight", "dest"], [true, false, false, false])
        .unique({ subset: ["tailnum"], keep: "first", maintainOrder: true }),
    ),
  join: () => save(flights.join(pl.scanCSV(airports).select("iata", "state"), { leftOn: "dest", rightOn: "iata" })),
  "to-csv": () => save(flights, "csv"),
  "to-json": () => save(flights, "json"),
  "to-parquet": () => save(flights),
};
await JOBS[job]();
