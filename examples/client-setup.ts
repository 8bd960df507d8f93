/**
 * Uses a database connection and a configured package in tasks, with `vc.setup`.
 *
 * A connection cannot be serialized, so each slot opens its own, and the function gets that of its slot. In Spark this
 * takes a lazy singleton or `mapPartitions`. The job looks up the airports of a flight list in an embedded DuckDB.
 */
import { DuckDBInstance } from "@duckdb/node-api";
import { VolleyContext } from "volley";
import { z } from "zod";
import { datasetFile } from "./data/vega.ts";

const airportsFile = datasetFile("airports.csv");
const vc = await VolleyContext.create();

const { connection } = await vc.setup(
  async () => {
    z.config(z.locales.de());
    const connection = await (await DuckDBInstance.create()).connect();
    await connection.run("CREATE TABLE airports AS FROM read_csv(?)", [airportsFile]);
    return { connection };
  },
  ({ connection }) => connection.closeSync(),
);

async function cityOf(code: string): Promise<string> {
  const { error } = z.string().length(3).safeParse(code);
  if (error !== undefined) return `${code}: ${error.issues[0]?.message}`;
  const result = await connection.runAndReadAll("SELECT city FROM airports WHERE iata = ?", [code]);
  return `${code}: ${result.getRows()[0]?.[0]}`;
}

const cities = vc.parallelize(["SFO", "ORD", "Boston"]).mapAsync(cityOf, { concurrency: 1 });
for (const line of await cities.collect()) console.log(line);
await vc.stop();
