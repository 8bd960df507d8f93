/** DuckDB's side of run.ts, with the arguments of volley.mjs. */
import { mkdirSync } from "node:fs";
import { DuckDBInstance } from "@duckdb/node-api";

const [job, input, airports, output] = process.argv.slice(2);
const literal = (text) => `'${text.replaceAll("'", "''")}'`;
const rows = literal(job === "gzip" ? `${input}/*.json.gz` : input);
const REQUEST = literal(String.raw`^\S+ \S+ \S+ \[[^\]]+\] "\w+ /flights/(\w+)/\S+ [^"]+" (\d+) (\d+)$`);
const connection = await (await DuckDBInstance.create()).connect();

async function totals(key, value, from) {
  const result = await connection.runAndReadAll(`SELECT ${key}, sum(${value})::DOUBLE FROM ${from} GROUP BY 1`);
  console.log(JSON.stringify(result.getRowsJS().sort()));
}

function save(sql) {
  mkdirSync(output);
  return connection.run(`COPY (${sql}) TO ${literal(`${output}/part.json`)}`);
}

const JOBS = {
  csv: () => totals("carrier", "distance", rows),
  json: () => totals("club.league", "list_sum([ticket.cents FOR ticket IN tickets])", rows),
  log() {
    const lines = `read_csv(${rows}, columns = { line: 'VARCHAR' }, delim = '\t', quote = '', header = false)`;
    const matches = `(SELECT regexp_extract(line, ${REQUEST}, ['carrier', 'status', 'size']) AS found FROM ${lines})`;
    return totals("found.carrier", "found.size::INT", `${matches} WHERE found.status = '200'`);
  },
  parquet: () => totals("carrier", "distance", `${rows} WHERE month <= 9`),
  filter: () => save(`FROM ${rows} WHERE route.miles > 2000`),
  latest: () => save(`FROM ${rows} QUALIFY row_number() OVER (PARTITION BY id ORDER BY revision DESC) = 1`),
  join: () => totals("state", "distance", `${rows} JOIN ${literal(airports)} ON dest = iata`),
};
await JOBS[{ quoted: "csv", gzip: "json", broadcastJoin: "join" }[job] ?? job]();
