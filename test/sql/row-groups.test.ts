/** Queries that DuckDB runs on several threads, over sort keys with nulls, against DuckDB without its optimizer. */

import { join } from "node:path";
import { expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { errorOf, startFixture } from "./fixture.ts";
import { actualRows, expectedRows } from "./oracle.ts";
import { createLargeOrders } from "./tables.ts";

const { vc, duckDb, directory } = await startFixture();
const path = await createLargeOrders(directory, duckDb);
const sessions = [await SqlSession.create(vc), await SqlSession.create(vc, { distribute: "always" })];
for (const session of sessions) session.read.parquet(path).createOrReplaceTempView("orders");

it.each([
  "FROM orders QUALIFY row_number() OVER (PARTITION BY customer ORDER BY placed NULLS LAST) = 1",
  "FROM orders QUALIFY row_number() OVER (PARTITION BY customer ORDER BY placed DESC) <= 1",
  "FROM orders QUALIFY rank() OVER (PARTITION BY customer ORDER BY placed NULLS FIRST) = 1",
  "SELECT DISTINCT ON (customer) * FROM orders ORDER BY customer, placed NULLS LAST",
  "FROM orders ORDER BY placed DESC NULLS LAST, customer LIMIT 500",
  // An upsert with `sequenceBy` finds the latest row of a key in this way.
  "FROM orders QUALIFY placed = max(placed) OVER (PARTITION BY customer)",
])("%s", async (rows) => {
  const sql = `SELECT file, count(*), sum(customer) FROM (${rows}) GROUP BY file ORDER BY file`;
  const expected = await expectedRows(duckDb, sql);
  // A wrong answer depends on how the threads meet.
  for (const session of [...sessions, ...sessions]) expect(await actualRows(session, sql)).toEqual(expected);
});

it("rejects an old date in Spark's legacy calendar in a part of a file, whose footer the driver has read", async () => {
  const file = join(directory, "legacy.parquet");
  const rows = "SELECT if(i = 9000, DATE '1000-01-06', DATE '2000-01-01') AS day FROM range(10000) t(i)";
  await duckDb.run(
    `COPY (${rows}) TO '${file}' (ROW_GROUP_SIZE 2048, KV_METADATA {'org.apache.spark.legacyDateTime': ''})`,
  );
  const session = await SqlSession.create(vc, { distribute: "always", maxPartitionBytes: 100 });
  expect(await session.read.parquet(file).explain()).not.toContain("(1 task)");
  expect((await errorOf(session.read.parquet(file).collect())).code).toBe("FILE_UNSUPPORTED");
});
