/** DuckDB's side of the queries of run.ts, with the arguments of volley-sql.mjs. */
import { mkdirSync } from "node:fs";
import { DuckDBInstance } from "@duckdb/node-api";

const [job, input, airports, output] = process.argv.slice(2);
const literal = (path) => `'${path.replaceAll("'", "''")}'`;
const flights = `${literal(input)} AS flights`;
const connection = await (await DuckDBInstance.create()).connect();

async function print(sql) {
  console.log(JSON.stringify((await connection.runAndReadAll(sql)).getRowObjectsJS()));
}

function save(sql, format = "parquet") {
  mkdirSync(output);
  return connection.run(`COPY (${sql}) TO ${literal(`${output}/part.${format}`)}`);
}

const JOBS = {
  first: () => print(`SELECT carrier, flight::INT AS flight, tailnum FROM ${flights} LIMIT 5`),
  totals: () =>
    print(
      `SELECT carrier, count(*)::INT AS flights, sum(distance)::INT AS miles FROM ${flights} GROUP BY 1 ORDER BY 1`,
    ),
  latest: () =>
    save(`FROM ${flights}
      QUALIFY row_number() OVER (PARTITION BY tailnum ORDER BY time_hour DESC, carrier, flight, dest) = 1`),
  join: () => save(`SELECT flights.*, iata, state FROM ${flights} JOIN ${literal(airports)} ON dest = iata`),
  "to-csv": () => save(`FROM ${flights}`, "csv"),
  "to-json": () => save(`FROM ${flights}`, "json"),
  "to-parquet": () => save(`FROM ${flights}`),
};
await JOBS[job]();
