/** Joins with a frequent or null key are spread over tasks, and return what plain DuckDB does. */

import { join } from "node:path";
import { expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { startFixture } from "./fixture.ts";

const { vc, duckDb, directory } = await startFixture({ master: "local-cluster[2,1,512]" });
const OPTIONS = {
  distribute: "always",
  autoBroadcastJoinThreshold: -1,
  shufflePartitions: 6,
  maxPartitionBytes: 30_000,
} as const;
const session = await SqlSession.create(vc, OPTIONS);
const TABLES = {
  hot: "SELECT if(i % 3 > 0, 7, i % 500) AS k, i AS v, i % 6 AS file FROM range(30000) t(i)",
  nulls: "SELECT if(i % 5 > 0, NULL, i % 700) AS k, i AS v, i % 6 AS file FROM range(30000) t(i)",
  small: "SELECT nullif(i % 600, 3) AS k, i AS v, i % 2 AS file FROM range(1200) t(i)",
};
for (const [name, query] of Object.entries(TABLES)) {
  await duckDb.run(`CREATE TABLE ${name} AS ${query}`);
  await duckDb.run(
    `COPY ${name} TO '${join(directory, name)}' (FORMAT parquet, PARTITION_BY file, COMPRESSION uncompressed)`,
  );
  session.read.parquet(join(directory, name)).createOrReplaceTempView(name);
}

let plan = "";
let bytesRead: number[] = [];
vc.addListener({
  onEvent(event) {
    if (event.kind === "queryPlan") plan = event.plan;
    if (event.kind === "taskEnd") bytesRead.push(event.metrics["shuffleBytesRead"] ?? 0);
  },
});

const totals = (from: string) =>
  `SELECT a.k::INT AS k, count(*)::INT AS n, sum(a.v)::DOUBLE AS total FROM ${from} GROUP BY 1 ORDER BY 1`;

it.each([
  ["hot a JOIN small b ON a.k = b.k", true],
  ["small b RIGHT JOIN hot a ON a.k = b.k", true],
  ["hot a LEFT JOIN (SELECT k, max(v) AS m FROM small GROUP BY k) b ON a.k = b.k AND a.v > b.m", true],
  ["nulls a JOIN small b ON a.k IS NOT DISTINCT FROM b.k", true],
  ["small a LEFT JOIN hot b ON a.k = b.k", false],
  ["hot a FULL JOIN small b ON a.k = b.k", false],
  ["nulls a LEFT JOIN small b ON a.k = b.k", false],
  ["nulls a ANTI JOIN small b ON a.k = b.k", false],
  ["nulls a FULL JOIN small b ON a.k = b.k", false],
])("joins %s", async (from, isSplit) => {
  expect(await session.sql(totals(from)).collect()).toEqual(
    (await duckDb.runAndReadAll(totals(from))).getRowObjectsJS(),
  );
  expect(plan.includes("SplitSkewedPartitions")).toBe(isSplit);
});

it.each(["hot", "nulls"])("lets no task of a join with %s read more than twice the mean", async (table) => {
  bytesRead = [];
  await session
    .sql(`SELECT a.v, b.v AS w FROM ${table} a LEFT JOIN small b ON a.k = b.k WHERE (a.v + coalesce(b.v, 1)) % 999 = 0`)
    .collect();
  const reads = bytesRead.filter((bytes) => bytes > 0);
  expect(Math.max(...reads)).toBeLessThan((2 * reads.reduce((sum, bytes) => sum + bytes)) / reads.length);
});

it("keeps every row of a skewed partition that is repartitioned", async () => {
  const rows = session.sql<{ k: number; v: number }>("SELECT k, v FROM hot").repartition(6, "k").repartition(3, "v");
  const values = (await rows.collect()).map(({ v }) => v).sort((a, b) => a - b);
  expect(values).toEqual(Array.from({ length: 30_000 }, (_, index) => index));
});

it("splits a skewed partition whose rows are shuffled again", async () => {
  const ranks = (from: string) =>
    `SELECT sum(v * r)::DOUBLE AS total FROM (SELECT v, rank() OVER (PARTITION BY w ORDER BY v) AS r FROM ${from})`;
  const rows = "SELECT k, v, v % 100 AS w FROM hot";
  session.sql(rows).repartition(6, "k").createOrReplaceTempView("by_key");
  expect(await session.sql(ranks("by_key")).collect()).toEqual(
    (await duckDb.runAndReadAll(ranks(`(${rows})`))).getRowObjectsJS(),
  );
  expect(Number(/\((\d+) tasks\) -> shuffle by hash of w/.exec(plan)?.[1])).toBeGreaterThan(6);
});

it("names the key of a window that it cannot split", async () => {
  await session.sql("SELECT max(r) FROM (SELECT rank() OVER (PARTITION BY k ORDER BY v) AS r FROM nulls)").collect();
  const advice = vc.summary().advice.at(-1);
  expect(advice).toMatchObject({ rule: "skewed-key", site: expect.stringContaining("skew.long.test.ts") });
  expect(advice?.message).toMatch(/^The key k = NULL has about \d\d% of 30,000 shuffled rows/);
});

it("joins a small table with computed columns in one task", async () => {
  const auto = await SqlSession.create(vc);
  const path = join(directory, "large.parquet");
  await duckDb.run(`COPY (SELECT i AS k, hash(i) AS v FROM range(400000) t(i)) TO '${path}'`);
  const doubled = auto.sql`SELECT k * 2 + 1 AS k FROM ${auto.read.parquet(join(directory, "small"))}`;
  const sql = (large: string, small: string) => `SELECT sum(k)::DOUBLE AS n FROM ${large} JOIN ${small} USING (k)`;
  doubled.createOrReplaceTempView("doubled");
  auto.read.parquet(path).createOrReplaceTempView("large");
  const expected = await duckDb.runAndReadAll(sql(`'${path}'`, "(SELECT k * 2 + 1 AS k FROM small)"));
  expect(await auto.sql(sql("large", "doubled")).collect()).toEqual(expected.getRowObjectsJS());
});
