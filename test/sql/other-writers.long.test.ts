// Needs Java.
/**
 * Random queries over the Parquet files of other engines. DuckDB trusts the same statistics as Volley, so the oracle
 * never sees the files: it is a table in memory, queried with the optimizer off.
 */

import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { Prng } from "@volley/engine/lib/math/prng.js";
import { beforeAll, describe, expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { INSTALL_TIMEOUT_MS, installPython } from "../kit/install.ts";
import { startFixture } from "./fixture.ts";
import { actualRows, comparable, expectedRows, type Rows } from "./oracle.ts";
import { randomQuery } from "./random-queries.ts";
import { SMALL_SPLITS } from "./tables.ts";

const { vc, duckDb, directory } = await startFixture();

/** Values rise with the row, so that statistics skip row groups. Some groups are constant, or all NaN, or all null. */
function floatAt(i: number, salt: number): string | null {
  const group = (Math.floor(i / 8) + salt) % 12;
  if (group === 2 || (group % 2 === 1 && i % 8 === salt + 1)) return "NaN";
  if (group === 4 || (group % 3 === 0 && i % 8 === 6)) return null;
  if (group === 8 && i % 8 < 2) return i % 8 === 0 ? "Infinity" : "-Infinity";
  return String(group === 5 ? 5 : Math.floor(i / 2) / 4);
}

const ROWS = Array.from({ length: 96 }, (_, i) => {
  const [k, s] = [i % 13 === 0 ? null : Math.floor(i / 5) - 3, ["x", "y", "", null, "é"][Math.floor(i / 7) % 5]];
  return [i, k, floatAt(i, 0), s, floatAt(i, 1), floatAt(i, 2)];
});
const VIEWS = { a: "TRUE", b: "v > 4", c: "id < 9", e: "id < 0" };

const literal = (value: unknown) => (value === null ? "NULL" : `'${value}'`);
await duckDb.run(`PRAGMA disable_optimizer;
  CREATE TABLE t AS SELECT id::INTEGER AS id, k::INTEGER AS k, v::DOUBLE AS v, s, f::FLOAT AS f, {x: x::DOUBLE} AS r
  FROM (VALUES ${ROWS.map((row) => `(${row.map(literal)})`)}) AS given(id, k, v, s, f, x)`);
for (const [name, test] of Object.entries(VIEWS)) await duckDb.run(`CREATE VIEW ${name} AS FROM t WHERE ${test}`);

/** Returns a query of the kinds that statistics can answer or prune. */
function randomScan(seed: number): string {
  const random = new Prng(seed);
  const choose = <T>(choices: readonly T[]): T => choices[random.nextUint32() % choices.length]!;
  const column = () => choose(["v", "f", "r.x"]);
  const value = () => choose(["0", "2.5", "5", "5", "9", "100", "'NaN'::DOUBLE", "'Infinity'::DOUBLE"]);
  const test = () =>
    choose([
      () => `${column()} ${choose(["=", "<>", "<", "<=", ">", ">="])} ${value()}`,
      () => `${column()} ${choose(["", "NOT"])} BETWEEN ${value()} AND ${value()}`,
      () => `${column()} ${choose(["", "NOT"])} IN (${value()}, ${value()})`,
      () => `${column()} IS ${choose(["NULL", "NOT NULL", `DISTINCT FROM ${value()}`])}`,
      () => `${choose(["", "NOT"])} isnan(${column()})`,
      () => choose(["k > 8", "k IS NULL", "s = ''", "s > 'y'"]),
    ])();
  const where = choose([test, test, () => `${test()} ${choose(["AND", "OR"])} ${test()}`])();
  return choose([
    () => `SELECT id FROM a WHERE ${where}`,
    () => `SELECT count(*), min(${column()}), max(${column()}) FROM a ${choose(["", `WHERE ${where}`])}`,
    () => `SELECT id FROM a ORDER BY ${column()} ${choose(["ASC", "DESC", "DESC NULLS FIRST"])}, id LIMIT 3`,
    () => `SELECT a.id FROM a JOIN (SELECT ${column()} AS key FROM a WHERE ${where}) ON ${column()} = key`,
  ])();
}

/** The sign of NaN depends on the order of the operations. */
const normal = (rows: Rows) =>
  comparable(rows, false)
    .map((line) => line.replaceAll("-nan", "nan"))
    .sort();

describe.each([
  ["pyarrow", 0],
  ["polars", 100],
  ["spark", 200],
])("the files of %s", (writer, firstSeed) => {
  const sessions: SqlSession[] = [];

  beforeAll(async () => {
    const programs =
      writer === "spark"
        ? installPython("pyspark", "pyspark==4.3.0", "numpy", "scikit-learn")
        : installPython("formats", "pyarrow", "polars", "duckdb");
    const [python, path] = [join(programs, "python"), join(directory, writer)];
    const script = fileURLToPath(new URL("other-writers.py", import.meta.url));
    const env = { ...process.env, PYSPARK_PYTHON: python, TMPDIR: directory };
    execFileSync(python, [script, writer, path], { input: JSON.stringify(ROWS), env, stdio: "pipe" });
    for (const options of [{}, SMALL_SPLITS]) {
      const session = await SqlSession.create(vc, options);
      session.read.parquet(path).createOrReplaceTempView("t");
      for (const [name, test] of Object.entries(VIEWS))
        session.sql(`FROM t WHERE ${test}`).createOrReplaceTempView(name);
      sessions.push(session);
    }
  }, INSTALL_TIMEOUT_MS);

  it.each(Array.from({ length: 40 }, (_, index) => firstSeed + index))("answer random query %i", async (seed) => {
    const sql = seed % 8 === 0 ? randomQuery(seed).sql : randomScan(seed);
    const expected = normal(await expectedRows(duckDb, sql));
    for (const session of sessions) expect(normal(await actualRows(session, sql)), sql).toEqual(expected);
  });
});
