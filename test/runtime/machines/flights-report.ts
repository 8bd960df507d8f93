/** A user's job with default options: reads the flights in `input`, and saves the same results through RDDs and through SQL. */

import { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { z } from "zod";
import { datasetFile } from "../../../examples/data/vega.ts";

const [input, output] = process.argv.slice(2);
const vc = await VolleyContext.create();

const schema = z.object({ delay: z.int(), distance: z.int(), origin: z.string(), destination: z.string() });
const states = vc
  .csvFile(datasetFile("airports.csv"), { schema: z.object({ iata: z.string(), state: z.string() }) })
  .map((airport): [string, string] => [airport.iata, airport.state]);
const flights = vc
  .csvFile(`${input}/flights.csv`, { schema })
  .union(vc.jsonFile(`${input}/flights.jsonl`, { schema }))
  .keyBy((flight) => flight.origin)
  .join(states)
  .map(([, [{ origin, delay, distance }, state]]) => ({ state, origin, delay, distance }))
  .cache();
await flights
  .map(({ state, delay }): [string, [number, number]] => [state, [1, delay]])
  .reduceByKey((a, b) => [a[0] + b[0], a[1] + b[1]])
  .map(([state, [flights, delay]]) => ({ state, flights, delay }))
  .sortBy((row) => row.state)
  .saveAsCsvFile(`${output}/rdd/report`);
await flights.saveAsParquetFile(`${output}/rdd/flights`, { partitionBy: "state" });
flights.unpersist();

for (const distribute of ["auto", "always"] as const) {
  const session = await SqlSession.create(vc, { distribute });
  session.read.csv(`${input}/flights.csv`).createOrReplaceTempView("csv_flights");
  session.read.json(`${input}/flights.jsonl`).createOrReplaceTempView("json_flights");
  session.read.csv(datasetFile("airports.csv")).createOrReplaceTempView("airports");
  const joined = session
    .sql(`select state, origin, delay, distance
      from (select origin, delay, distance from csv_flights union all select origin, delay, distance from json_flights)
      join airports on origin = iata`)
    .cache();
  joined.createOrReplaceTempView("joined");
  await session
    .sql("select state, count(*) as flights, sum(delay)::bigint as delay from joined group by state")
    .write.csv(`${output}/${distribute}/report`);
  await joined.write.parquet(`${output}/${distribute}/flights`, { partitionBy: "state" });
  joined.unpersist();
}

console.log(vc.defaultParallelism);
await vc.stop();
