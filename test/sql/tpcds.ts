/**
 * npm run stress tpcds -- [--scale=0.01] [--queries=1,14]
 *
 * Compares the 99 TPC-DS queries with plain DuckDB, under both values of `distribute`. The generator and the queries come
 * from DuckDB 1.0's Python package, which has them built in. Needs Python.
 */

import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { isDeepStrictEqual, parseArgs } from "node:util";
import { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { installPython } from "../kit/install.ts";
import { actualRows, comparable, expectedRows, openDuckDb } from "./oracle.ts";

const GENERATE = `
import duckdb, json, sys
directory, scale = sys.argv[1:]
db = duckdb.connect()
db.execute("SET enable_progress_bar = false")
db.execute(f"CALL dsdgen(sf = {float(scale)})")
for (table,) in db.execute("SHOW TABLES").fetchall():
    db.execute(f"COPY {table} TO '{directory}/{table}.parquet' (ROW_GROUP_SIZE 10240)")
print(json.dumps([query for (query,) in db.execute("SELECT query FROM tpcds_queries() ORDER BY query_nr").fetchall()]))
`;

const { values } = parseArgs({ options: { scale: { type: "string", default: "0.01" }, queries: { type: "string" } } });
const directory = mkdtempSync(join(tmpdir(), "volley-tpcds-"));
try {
  const python = join(installPython("duckdb-1.0", "duckdb==1.0.0"), "python");
  const queries: string[] = JSON.parse(
    execFileSync(python, ["-c", GENERATE, directory, values.scale], { encoding: "utf8" }),
  );
  await using vc = await VolleyContext.create({ master: "local[2]", progress: false });
  const duckDb = await openDuckDb({ optimize: true });
  // The fact tables have several splits at any scale.
  const maxPartitionBytes = Math.ceil(Number(values.scale) * 50e6);
  const sessions = {
    auto: await SqlSession.create(vc, { distribute: "auto" }),
    always: await SqlSession.create(vc, { distribute: "always", maxPartitionBytes }),
  };
  for (const name of readdirSync(directory)) {
    const [table, path] = [basename(name, ".parquet"), join(directory, name)];
    await duckDb.run(`CREATE VIEW ${table} AS FROM '${path}'`);
    for (const session of Object.values(sessions)) session.read.parquet(path).createOrReplaceTempView(table);
  }

  const numbers = values.queries?.split(",").map(Number) ?? queries.map((_, index) => index + 1);
  let [failures, empty] = [0, 0];
  for (const number of numbers) {
    // Query 90 has an alias that has since become a reserved word.
    const sql = queries[number - 1]!.replace(/;\s*$/, "").replace(/\) AT,/, ') "at",');
    // Some queries leave the order of ties open.
    const expected = comparable(await expectedRows(duckDb, sql), false);
    if (expected.length === 0) empty++;
    if (number % 10 === 0) console.log(`query ${number}...`);
    for (const [distribute, session] of Object.entries(sessions)) {
      const problem = await actualRows(session, sql).then(
        (rows) => (isDeepStrictEqual(comparable(rows, false), expected) ? undefined : "the rows differ from DuckDB's"),
        String,
      );
      if (problem === undefined) continue;
      failures++;
      console.log(`query ${number}, distribute "${distribute}": ${problem}`);
    }
  }
  console.log(`${numbers.length} queries, ${empty} of them without rows at this scale: ${failures} failures`);
  process.exitCode = failures === 0 ? 0 : 1;
} finally {
  rmSync(directory, { recursive: true, force: true });
}
