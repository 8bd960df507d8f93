/** Small Parquet tables of several files, with NULL keys, duplicates, mixed key types and an empty table. */

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { DuckDBConnection } from "@duckdb/node-api";
import type { SqlSession } from "volley/sql";

const pick = (salt: number, count: number) => `(hash(i, ${salt}) % ${count})::INTEGER`;

const TABLES = {
  a: {
    files: 3,
    rows: 240,
    columns: `i::INTEGER AS id, nullif(${pick(1, 22)} - 4, 3) AS k, nullif(${pick(2, 40)}, 0) / 4 AS v,
      ['x', 'X', 'y', 'z', '', NULL][${pick(3, 6)} + 1] AS s, range(${pick(4, 4)}) AS l`,
  },
  b: {
    files: 2,
    rows: 50,
    columns: `i::INTEGER AS id, nullif(${pick(5, 24)} - 8, 5)::BIGINT AS k, (nullif(${pick(6, 30)}, 1) / 2)::DECIMAL(9, 2) AS v,
      ['x', 'y', 'w', NULL][${pick(7, 4)} + 1] AS s`,
  },
  c: {
    files: 1,
    rows: 9,
    columns: `i::INTEGER AS id, (i * 2 - 4)::SMALLINT AS k, i::INTEGER AS v, ['x', 'y'][i % 2 + 1] AS s`,
  },
  e: { files: 2, rows: 0, columns: "i::INTEGER AS id, i::INTEGER AS k, i::DOUBLE AS v, i::VARCHAR AS s" },
};

/**
 * Two files of several row groups, so that DuckDB's threads share them. Each customer has one order with a date and
 * one without. It is too large for the random queries.
 */
export async function createLargeOrders(directory: string, duckDb: DuckDBConnection): Promise<string> {
  const path = join(directory, "orders");
  mkdirSync(path);
  for (const [file, placed] of ["TIMESTAMP '2024-01-01' + to_seconds(i % 1000)", "NULL::TIMESTAMP"].entries()) {
    const rows = `SELECT i AS customer, ${placed} AS placed, ${file} AS file FROM range(200000) t(i)`;
    await duckDb.run(`COPY (${rows}) TO '${path}/${file}.parquet' (ROW_GROUP_SIZE 50000)`);
  }
  await duckDb.run(`CREATE VIEW orders AS FROM '${path}/*.parquet'`);
  return path;
}

/** With these options, every file is a split of its own. */
export const SMALL_SPLITS = { distribute: "always", maxPartitionBytes: 1, shufflePartitions: 3 } as const;

/** Writes the tables, and creates their views in DuckDB and in the sessions. If `isSkewed`, half of `a` has one key. */
export async function createTables(
  directory: string,
  duckDb: DuckDBConnection,
  sessions: readonly SqlSession[],
  { isSkewed = false } = {},
): Promise<void> {
  for (const [name, { files, rows, columns }] of Object.entries(TABLES)) {
    const path = join(directory, name);
    mkdirSync(path);
    for (let file = 0; file < files; file++) {
      const range = `range(${(rows / files) * file}, ${(rows / files) * (file + 1)}) t(i)`;
      const items = isSkewed && name === "a" ? "* REPLACE (if(id % 2 = 0, 4, k) AS k)" : "*";
      await duckDb.run(`COPY (SELECT ${items} FROM (SELECT ${columns} FROM ${range})) TO '${path}/${file}.parquet'`);
    }
    await duckDb.run(`CREATE VIEW ${name} AS FROM '${path}/*.parquet'`);
    for (const session of sessions) session.read.parquet(path).createOrReplaceTempView(name);
  }
}
