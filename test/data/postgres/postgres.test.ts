/** One job on a real PostgreSQL server. postgres.long.test.ts has the details and the faults. */

import { expect, it, onTestFinished } from "vitest";
import { VolleyContext } from "volley";
import { postgresQuery, postgresTable, saveToPostgres } from "volley/postgres";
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
