/**
 * npm run stress tpcds -- [--scale=0.01] [--queries=1,14]
 *
 * Compares the 99 TPC-DS queries with plain DuckDB, under both values of `distribute`. Needs Python.
 */

import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { isDeepStrictEqual, parseArgs } from "node:util";
import { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { actualRows, comparable, expectedRows, openDuckDb } from "./oracle.ts";
import { generateTpcds } from "./tpcds-tables.ts";

const { values } = parseArgs({ options: { scale: { type: "string", default: "0.01" }, queries: { type: "string" } } });
const directory = mkdtempSync(join(tmpdir(), "volley-tpcds-"));
try {
  const queries = generateTpcds(directory, Number(values.scale), 10_240);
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
    const sql = queries[number - 1]!;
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
