/** One job on a real PostgreSQL server. postgres.long.test.ts has the details and the faults. */

import { expect, it, onTestFinished } from "vitest";
import { VolleyContext } from "volley";
import { postgresQuery, postgresTable, saveToPostgres } from "volley/postgres";
import { SqlSession } from "volley/sql";
import { Authority } from "../../kit/certificates.ts";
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

it("copies a table through a DataFrame with its microseconds", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const { url, sql, stop } = await startPostgres();
  onTestFinished(stop);
  await sql(`CREATE TABLE events (id int, at timestamp, instant timestamptz);
    INSERT INTO events SELECT id, at::timestamp, at::timestamptz FROM (VALUES (1, '2025-03-01 10:11:12.123456+02'),
      (2, '2025-03-01 10:11:12.5+02'), (3, null), (4, '1969-12-31 23:59:59.9999+00')) AS rows(id, at);
    CREATE TABLE copy (LIKE events)`);
  const expected = await sql("SELECT * FROM events ORDER BY 1");

  // The warning PRECISION_LOST would fail the job.
  await using vc = await VolleyContext.create({ master: "local[2]", warnings: "strict" });
  const session = await SqlSession.create(vc, { timeZone: "Asia/Tokyo" });
  const events = postgresTable(vc, { url, table: "events", partitionColumn: "id", numPartitions: 2 });
  expect(await events.getNumPartitions()).toBe(2);
  // The DataFrame shares the snapshot that the RDD has taken.
  await sql("DELETE FROM events WHERE id = 1");
  const declared = session.createDataFrame(events, { id: "integer", at: "timestamp", instant: "timestamptz" });
  for (const frame of [session.createDataFrame(events), declared]) {
    await saveToPostgres(frame.orderBy("id"), { url, table: "copy", mode: "overwrite" });
    expect(await sql("SELECT * FROM copy ORDER BY 1")).toBe(expected);
  }

  // A cached RDD keeps its rows, so the DataFrame must not read the table again.
  const cached = postgresTable(vc, { url, table: "copy", columns: ["id"] }).cache();
  expect(await cached.count()).toBe(4);
  await sql("DELETE FROM copy");
  expect(await session.createDataFrame(cached).count()).toBe(4);
});

it("uses TLS once the server offers it, unless the URL says otherwise", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const { url, sql, stop } = await startPostgres();
  onTestFinished(stop);
  await using vc = await VolleyContext.create({ master: "local[1]" });
  const query = "SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()";
  const isEncrypted = async (parameters = "") =>
    (await postgresQuery(vc, { url: url + parameters, query }).first()).ssl;
  expect(await isEncrypted()).toBe(false);

  // The server writes these files itself, because it insists on owning its key.
  const { key, cert } = new Authority("test").issue({ names: ["localhost"] });
  for (const [name, pem] of Object.entries({ "server.key": key, "server.crt": cert }))
    await sql(`COPY (SELECT unnest(string_to_array('${pem}', chr(10)))) TO PROGRAM 'umask 077; cat > ${name}'`);
  await sql("ALTER SYSTEM SET ssl = on");
  await sql("SELECT pg_reload_conf()");
  await expect.poll(() => sql("SHOW ssl")).toBe("on");
  expect([await isEncrypted(), await isEncrypted("?sslmode=disable")]).toEqual([true, false]);
});
