/** Plain DuckDB over the same files: the answers that `volley/sql` must return. */

import { type DuckDBConnection, DuckDBInstance } from "@duckdb/node-api";
import type { SqlSession } from "volley/sql";

export type Rows = (string | null)[][];

/**
 * By default the optimizer is off, because an oracle that shares it with `volley/sql` would share its wrong answers.
 * Benchmarks and queries with many joins need it.
 */
export async function openDuckDb({ threads = 1, optimize = false } = {}): Promise<DuckDBConnection> {
  const connection = await (await DuckDBInstance.create(":memory:", { threads: String(threads) })).connect();
  await connection.run("SET TimeZone = 'UTC'");
  if (!optimize) await connection.run("PRAGMA disable_optimizer");
  return connection;
}

/** Both engines return every column as text, so that the comparison does not depend on the conversion to JavaScript. */
function asText(sql: string): string {
  return `SELECT CAST(COLUMNS(*) AS VARCHAR) FROM (${sql}\n)`;
}

export async function expectedRows(duckDb: DuckDBConnection, sql: string): Promise<Rows> {
  return (await duckDb.runAndReadAll(asText(sql))).getRows() as Rows;
}

export async function actualRows(session: SqlSession, sql: string): Promise<Rows> {
  return (await session.sql(asText(sql)).collect()).map((row) => Object.values(row));
}

/** Rounds fractions to nine digits, which hides the order of floating-point sums, and sorts unless the query does. */
export function comparable(rows: Rows, isOrdered: boolean): string[] {
  const round = (cell: string | null) =>
    cell !== null && /^-?\d+\.\d{6,}(e[+-]\d+)?$|^-?\d+\.\d+$/.test(cell) ? Number(Number(cell).toPrecision(9)) : cell;
  const lines = rows.map((row) => JSON.stringify(row.map(round)));
  return isOrdered ? lines : lines.sort();
}
