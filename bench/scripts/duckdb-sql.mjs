/** DuckDB's side of the scripts of run.ts, with the arguments of volley-sql.mjs. */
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

const rowsOf = async (sql, values) => (await connection.runAndReadAll(sql, values)).getRowsJS();

/** Runs a script that queries a table of the flights many times. */
async function overTable(script) {
  await connection.run(`CREATE TABLE kept AS SELECT month, dep_delay, distance, hour FROM ${flights}`);
  console.log(JSON.stringify(await script(await import("./steps.mjs"))));
}

async function countOf(question) {
  const sql = "SELECT count(*)::INT FROM kept WHERE month = 1 + $1 % 12 AND dep_delay > $1";
  return (await rowsOf(sql, [question]))[0][0];
}

async function sumsOf(centers) {
  const gaps = centers.map((_, at) => `abs($${at + 1}::DOUBLE - distance)`);
  const nearest = `CASE least(${gaps}) ${gaps.map((gap, at) => `WHEN ${gap} THEN ${at}`).join(" ")} END`;
  const sql = `SELECT count(*)::INT, sum(distance)::DOUBLE FROM kept GROUP BY ${nearest} ORDER BY min(distance)`;
  return (await rowsOf(sql, centers)).flat();
}

const JOBS = {
  async logs() {
    const logs = `read_csv(${literal(`${input}/*`)}, delim = ' ', names = ['time', 'carrier', 'dest', 'miles'])`;
    const sql = `SELECT carrier, sum(miles)::INT FROM ${logs} WHERE time >= '2013-03-01T00:00:00Z' GROUP BY 1 ORDER BY 1`;
    console.log(JSON.stringify(await rowsOf(sql)));
  },
  questions: () => overTable(({ ask }) => ask(countOf)),
  rounds: () => overTable(({ cluster }) => cluster(sumsOf)),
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
