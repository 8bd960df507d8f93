import { join } from "node:path";
import { expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { startFixture } from "./fixture.ts";
import { actualRows, comparable, expectedRows } from "./oracle.ts";
import { generateTpch, TPCH_QUERIES, TPCH_TABLES } from "./tpch.ts";

const { vc, duckDb, directory } = await startFixture({ master: "local-cluster[2,1,1024]" });
// Without the optimizer, the joins of these queries are cross products.
await duckDb.run("PRAGMA enable_optimizer");
const options = { maxPartitionBytes: 600_000 };
const sessions = [
  await SqlSession.create(vc, options),
  await SqlSession.create(vc, { ...options, autoBroadcastJoinThreshold: -1 }),
];
generateTpch(directory, 0.02, "--row-group-bytes=500000");
for (const table of TPCH_TABLES) {
  const path = join(directory, `${table}.parquet`);
  await duckDb.run(`CREATE VIEW ${table} AS FROM '${path}'`);
  for (const session of sessions) session.read.parquet(path).createOrReplaceTempView(table);
}

it("splits the large tables", async () => {
  for (const session of sessions) {
    expect(await (await session.table("lineitem").rdd()).getNumPartitions()).toBeGreaterThan(3);
    expect(await (await session.table("orders").rdd()).getNumPartitions()).toBeGreaterThan(1);
  }
});

it.each(TPCH_QUERIES.map((sql, index) => ({ number: index + 1, sql })))(
  "query $number returns what DuckDB returns, with and without broadcasts, and needs no fallback",
  async ({ sql }) => {
    const expected = comparable(await expectedRows(duckDb, sql), true);
    for (const session of sessions) {
      expect(await session.sql(sql).explain()).not.toContain("Fallback");
      expect(comparable(await actualRows(session, sql), true)).toEqual(expected);
    }
  },
);
