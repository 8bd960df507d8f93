/** A nightly job in a company's surroundings: an HTTP proxy, PgBouncer in transaction mode, and PostgreSQL 18 with timeouts. */

import { execFile } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { postgresTable, saveToPostgres } from "volley/postgres";
import { keepLease } from "../../../packages/postgres/src/staging-table.ts";
import { freePort } from "../../kit/free-port.ts";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { appears, blockUntil, temporaryDirectory } from "../../kit/marker-files.ts";
import { type Postgres, startPgBouncer, startPostgres } from "../../kit/postgres.ts";
import { PACKAGE_ENTRY } from "../../kit/script-process.ts";
import { sharedContext } from "../../streaming/kit.ts";

const SECRET = "made-up-52be07a1";
const END_TASKS =
  "SELECT pg_terminate_backend(pid, 30000) FROM pg_stat_activity WHERE application_name LIKE 'volley_staging%'";
const context = sharedContext({ master: "local[2]", maxTaskAttempts: 1 });
let server: Postgres;
let pooler: Awaited<ReturnType<typeof startPgBouncer>>;

beforeAll(async () => {
  server = await startPostgres("", 18);
  pooler = await startPgBouncer(server);
}, INSTALL_TIMEOUT_MS);

afterAll(async () => {
  await pooler.stop();
  await server.stop();
});

/** Starts a save whose only task waits, and returns the function that lets it finish. */
async function pausedSave(table: string) {
  const markers = temporaryDirectory();
  const rows = context()
    .parallelize([{ id: 0 }], 1)
    .map((row) => {
      writeFileSync(join(markers, "started"), "");
      blockUntil(join(markers, "go"));
      return row;
    });
  const saving = saveToPostgres(rows, { url: pooler.url, table });
  await Promise.race([appears(join(markers, "started")), saving]);
  return () => {
    writeFileSync(join(markers, "go"), "");
    return saving;
  };
}

it("runs a job through both, beside another save, and shows no secret of its failed row", async () => {
  await server.sql("CREATE TABLE tenants (id int, plan text)");
  // Nothing listens at the origin, so only the proxy can answer.
  const origin = `http://127.0.0.1:${await freePort()}`;
  let exports = 0;
  const proxy = createServer(({ url }, response) => {
    if (!url!.includes("/export")) return void response.end("gold");
    const line = (id: number) => `${id},https://files.invalid/${id}?sig=${SECRET},Server=db;Password=${SECRET}\n`;
    response.writeHead(200, { etag: `"${++exports}"` }).end(`id,link,database\n${[1, 2, 3].map(line).join("")}`);
  });
  proxy.on("connect", (_, socket) => socket.write("HTTP/1.1 200 OK\r\n\r\n", () => proxy.emit("connection", socket)));
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => proxy.close().closeAllConnections());

  const directory = temporaryDirectory();
  const script = `
    import { VolleyContext } from ${JSON.stringify(PACKAGE_ENTRY)};
    import { saveToPostgres } from ${JSON.stringify(join(dirname(PACKAGE_ENTRY), "libraries/postgres.js"))};
    const vc = await VolleyContext.create({ master: "local[1]", logLevel: "debug", eventLogDir: "out", reportFile: "out/report.html" });
    const tenants = vc.csvFile("${origin}/export?key=" + process.env.KEY);
    const withPlan = async (tenant) => {
      if (tenant.id === "3") throw new Error("cannot reach " + tenant.database + " for " + tenant.link);
      return { id: Number(tenant.id), plan: await (await fetch("${origin}/plans")).text() };
    };
    const target = { url: process.env.DATABASE, table: "tenants" };
    await saveToPostgres(tenants.filter(({ id }) => id !== "3").mapAsync(withPlan), target);
    await saveToPostgres(tenants.mapAsync(withPlan), target);`;
  writeFileSync(join(directory, "nightly.mjs"), script);
  const env = {
    ...process.env,
    http_proxy: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    no_proxy: "",
    NO_PROXY: "",
    KEY: SECRET,
    DATABASE: pooler.url,
  };
  const finishOther = await pausedSave("tenants");
  const output = await new Promise<string>((resolve) =>
    execFile(process.execPath, ["--use-env-proxy", "nightly.mjs"], { cwd: directory, env }, (_, ...all) =>
      resolve(all.join("")),
    ),
  );
  await finishOther();

  expect(output).toContain("cannot reach Server=db;Password=[hidden] for https://files.invalid/3?[hidden]");
  expect([await server.sql("SELECT * FROM tenants ORDER BY id"), exports]).toEqual(["0|\n1|gold\n2|gold", 1]);
  const written = readdirSync(join(directory, "out")).map((name) => readFileSync(join(directory, "out", name), "utf8"));
  expect(written).toHaveLength(2);
  for (const text of [output, ...written]) expect(text).not.toMatch(new RegExp(`${SECRET}|${server.password}`));
  expect(await server.sql("SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'")).toBe("0");
  expect(await server.sql("SELECT count(*) FROM pg_tables WHERE tablename LIKE 'volley%'")).toBe("0");
});

it("renews the lease of a staging table", async () => {
  await server.sql("CREATE TABLE leased (); COMMENT ON TABLE leased IS 'Leased until 1000'");
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  const endLease = keepLease(pooler.url, { schema: "public", name: "leased" });
  vi.advanceTimersByTime(60_000);
  endLease();
  vi.useRealTimers();
  const leaseEnd = "SELECT split_part(obj_description('leased'::regclass), ' ', 3)";
  await expect.poll(async () => 1000 * Number(await server.sql(leaseEnd))).toBeGreaterThan(Date.now() + 600_000);
});

it("reports a wrong password as UNAUTHORIZED, which is not retried", async () => {
  const rows = postgresTable(context(), { url: pooler.url.replace(server.password, "wrong"), table: "tenants" });
  await expect(rows.count()).rejects.toMatchObject({ code: "UNAUTHORIZED" });
});

it("hides a credential in the key that a save repeats", async () => {
  await server.sql(`CREATE TABLE keys (api_key text PRIMARY KEY); INSERT INTO keys VALUES ('${SECRET}')`);
  const rows = context().parallelize([{ api_key: SECRET }, { api_key: SECRET }], 1);
  const target = { url: pooler.url, table: "keys" };
  await expect(saveToPostgres(rows, target)).rejects.toThrow("Key (api_key)=([hidden])");
  await expect(saveToPostgres(rows, { ...target, mode: "upsert", key: "api_key" })).rejects.toThrow("= ([hidden])");
});

it("saves and reads rows whose functions take longer than transaction_timeout", async () => {
  await server.sql(`CREATE ROLE limited LOGIN SUPERUSER PASSWORD '${server.password}';
    ALTER ROLE limited SET transaction_timeout = '1s'; CREATE TABLE slow_rows (n int)`);
  const table = { url: server.url.replace("volley:", "limited:"), table: "slow_rows" };
  const slowly = <T>(row: T) => sleep(1500, row);
  await saveToPostgres(
    context()
      .parallelize([{ n: 1 }], 1)
      .mapAsync(slowly),
    table,
  );
  const rows = postgresTable(context(), { ...table, partitionColumn: "n" });
  for (const _ of [1, 2]) expect(await rows.mapAsync(slowly).collect()).toEqual([{ n: 1 }]);
});

it("reports the server's reason for ending a connection while a function runs", async () => {
  await server.sql("CREATE TABLE ended (id int)");
  const rows = context()
    .parallelize([{ id: 1 }], 1)
    .mapAsync(async (row) => {
      await new Promise((resolve) => execFile("psql", ["-c", END_TASKS, url], resolve));
      return row;
    });
  const { url } = server;
  await expect(saveToPostgres(rows, { url, table: "ended" })).rejects.toThrow("administrator command (SQLSTATE 57P01)");
});
