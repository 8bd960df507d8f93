/** One job on a real PostgreSQL server. postgres.long.test.ts has the details and the faults. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { VolleyContext } from "volley";
import { postgresQuery, postgresTable, saveToPostgres } from "volley/postgres";
import { DeltaTable, max, SqlSession, udf } from "volley/sql";
import { z } from "zod";
import { Authority } from "../../kit/certificates.ts";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { startPostgres } from "../../kit/postgres.ts";
import { warningsOf } from "../../kit/warnings.ts";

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

it("loads new rows into a Delta table five times, to the microsecond", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const { url, sql, stop } = await startPostgres();
  onTestFinished(stop);
  vi.stubEnv("TZ", "America/New_York");
  onTestFinished(() => void vi.unstubAllEnvs());
  await sql("CREATE TABLE events (id int, updated timestamptz, name text)");
  await using vc = await VolleyContext.create({ master: "local[2]" });
  const warnings = warningsOf(vc);
  const session = await SqlSession.create(vc, { timeZone: "America/New_York" });
  const path = join(temporaryDirectory(), "events");
  type Event = { id: number; updated: Date; name: string };
  const notBefore2000 = udf((time) => (time.getFullYear() < 2000 ? null : time), {
    args: ["timestamp"],
    returns: "timestamp",
  });

  async function load(isFirst: boolean): Promise<number> {
    const newest = () =>
      session.read
        .delta<Event>(path)
        .agg((c) => ({ latest: max(c.updated) }))
        .first();
    const { latest } = isFirst ? { latest: new Date(0) } : await newest();
    const later = postgresQuery<Event>(vc, { url, query: "SELECT * FROM events WHERE updated > $1", values: [latest] });
    const trimmed = later.map((event) => ({ ...event, name: event.name.trim() })).distinct();
    const schema = { id: "integer", updated: "timestamptz", name: "varchar" } as const;
    const cleaned = session.createDataFrame(trimmed, schema).withColumn("updated", (c) => notBefore2000(c.updated));
    await DeltaTable.forPath(session, path).upsert(cleaned, { key: ["id", "updated"] });
    return later.count();
  }

  const counts: number[] = [];
  for (let run = 0; run < 5; run++) {
    // The events of a run differ only in their microseconds. The third run finds none.
    if (run !== 2)
      await sql(
        "INSERT INTO events SELECT 1, now() + n * interval '1 microsecond', ' a ' FROM generate_series(1, 3) n",
      );
    counts.push(await load(run === 0));
  }
  expect(counts).toEqual([3, 3, 0, 3, 3]);
  const stored = session.sql<{
    row: string;
  }>`select concat_ws('|', id, epoch_us(updated), name) as row from ${session.read.delta(path)} order by updated`;
  expect((await stored.collect()).map(({ row }) => row).join("\n")).toBe(
    await sql("SELECT id, (extract(epoch FROM updated) * 1000000)::bigint, trim(name) FROM events ORDER BY updated"),
  );
  expect(warnings).toEqual([]);
});

it("saves Temporal values, and takes them as parameters", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const { url, sql, stop } = await startPostgres();
  onTestFinished(stop);
  await sql("CREATE TABLE times (instant timestamptz, local timestamp, day date, rounded timestamptz(3))");
  await using vc = await VolleyContext.create({ master: "local[1]" });
  const instant = Temporal.Instant.from("2026-01-05T10:00:00.123999Z");
  const local = Temporal.PlainDateTime.from("2026-01-05T23:00:00.000001");
  const row = { instant, local, day: local.toPlainDate() };
  await saveToPostgres(vc.parallelize([{ ...row, rounded: instant }]), { url, table: "times" });
  expect(await sql("SELECT to_char(rounded, 'US') FROM times")).toBe("123000");
  const { Instant, PlainDate, PlainDateTime } = Temporal;
  const schema = z.object({
    instant: z.instanceof(Instant),
    local: z.instanceof(PlainDateTime),
    day: z.instanceof(PlainDate),
  });
  const query = "SELECT * FROM times WHERE instant = $1 AND local = $2 AND day = $3";
  expect(await postgresQuery(vc, { url, query, values: Object.values(row), schema }).collect()).toEqual([row]);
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
  const authority = new Authority("test");
  const { key, cert } = authority.issue({ names: ["localhost", "127.0.0.1"] });
  for (const [name, pem] of Object.entries({ "server.key": key, "server.crt": cert }))
    await sql(`COPY (SELECT unnest(string_to_array('${pem}', chr(10)))) TO PROGRAM 'umask 077; cat > ${name}'`);
  await sql("ALTER SYSTEM SET ssl = on");
  await sql("SELECT pg_reload_conf()");
  await expect.poll(() => sql("SHOW ssl")).toBe("on");
  expect([await isEncrypted(), await isEncrypted("?sslmode=disable")]).toEqual([true, false]);

  await expect(isEncrypted("?sslmode=require")).rejects.toThrow(/sslrootcert=.*sslmode=no-verify/);
  const authorityFile = join(temporaryDirectory(), "authority.pem");
  writeFileSync(authorityFile, authority.cert);
  for (const advised of ["?sslmode=no-verify", `?sslmode=require&sslrootcert=${authorityFile}`])
    expect(await isEncrypted(advised)).toBe(true);
});
