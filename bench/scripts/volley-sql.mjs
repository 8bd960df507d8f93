/** Volley's side of the queries of run.ts. Arguments: the job, the flights, the airports, the output, and "zod" or "inferred". */
import { VolleyContext } from "volley";
import { count, rowNumber, SqlSession, sum, Window } from "volley/sql";

const [job, input, airportsPath, output, typing] = process.argv.slice(2);
const schema = typing === "zod" ? (await import("./flight.mjs")).Flight : undefined;

await using vc = await VolleyContext.create();
const { read } = await SqlSession.create(vc);
const flights = input.endsWith(".parquet")
  ? read.parquet(input, { schema })
  : input.endsWith(".json")
    ? read.json(input, { schema })
    : read.csv(input, { schema });

const print = async (frame) => console.log(JSON.stringify(await frame.collect()));
const JOBS = {
  first: () => print(flights.select("carrier", "flight", "tailnum").limit(5)),
  totals: () =>
    print(
      flights
        .groupBy("carrier")
        .agg((c) => ({ flights: count(), miles: sum(c.distance) }))
        .orderBy("carrier"),
    ),
  latest: () =>
    flights
      .withColumn("n", (c) =>
        rowNumber().over(Window.partitionBy(c.tailnum).orderBy(c.time_hour.desc(), c.carrier, c.flight, c.dest)),
      )
      .filter((c) => c.n.eq(1))
      .drop("n")
      .write.parquet(output),
  join: () =>
    flights
      .join(read.csv(airportsPath).select("iata", "state"), (flight, airport) => flight.dest.eq(airport.iata))
      .write.parquet(output),
  "to-csv": () => flights.write.csv(output),
  "to-json": () => flights.write.json(output),
  "to-parquet": () => flights.write.parquet(output),
};
await JOBS[job]();
