/** One job on a real PostgreSQL server. postgres.long.test.ts has the details and the faults. */

import { expect, it, onTestFinished } from "vitest";
import { VolleyContext } from "volley";
import { postgresTable, saveToPostgres } from "volley/postgres";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { startPostgres } from "../../kit/postgres.ts";

it("reads a table that psql wrote, and saves one that psql reads", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const { url, sql, stop } = await startPostgres();
  onTestFinished(stop);
  await sql(`CREATE TABLE numbers AS SELECT n FROM generate_series(1, 1000) n;
    CREATE TABLE totals (digit int PRIMARY KEY, total int)`);

  await using vc = await VolleyContext.create({ master: "local[2]" });
  const totals = postgresTable<{ n: number }>(vc, { url, table: "numbers" })
    .map(({ n }): [number, number] => [n % 10, n])
    .reduceByKey((a, b) => a + b)
    .map(([digit, total]) => ({ digit, total }));
  await saveToPostgres(totals, { url, table: "totals" });

  expect(await sql("SELECT * FROM totals ORDER BY 1")).toBe(
    await sql("SELECT n % 10, sum(n) FROM numbers GROUP BY 1 ORDER BY 1"),
  );
});
