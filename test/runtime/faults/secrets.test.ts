/** No kind of secret reaches an event, the event log or a report. */

import { randomUUID, timingSafeEqual } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createSecrets, SecretCheck as DriverCheck } from "@volley/driver/internal/net/secrets.js";
import { SecretCheck as ExecutorCheck } from "@volley/executor/internal/net/secret.js";
import { expect, it, onTestFinished, vi } from "vitest";
import { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { freePort } from "../../kit/free-port.ts";
import { sendRaw } from "../../kit/raw-http.ts";

vi.mock(import("node:crypto"), async (original) => {
  const crypto = await original();
  return { ...crypto, timingSafeEqual: vi.fn(crypto.timingSafeEqual) };
});

const failWith = (vc: VolleyContext, message: string) =>
  vc.parallelize([message], 1).foreach((text) => {
    console.error(text);
    throw new Error(text);
  });

const USES: Record<string, (secret: string, vc: VolleyContext, session: SqlSession) => Promise<unknown>> = {
  "a parameter": (secret, _, session) =>
    session.sql`select md5(id::text || ${secret}) from ${session.range(0, 3)}`.collect(),
  "a part of a parameter": (secret, _, session) =>
    session.sql`select md5(id::text || upper(${secret})[1:20]) from ${session.range(0, 3)}`.collect(),
  "a parameter in an error": (secret, _, session) =>
    session.sql`select (id::text || ${secret})::int from ${session.range(0, 3)}`.collect(),
  "a password in a URL": (secret, vc) => failWith(vc, `cannot reach postgres://app:${secret}@db.test/shop`),
  "a presigned URL": (secret, vc) => failWith(vc, `cannot get https://files.test/a?token=${secret}`),
  "a SAS in an input": (secret, vc) => vc.textFile(`http://files.test/a?sv=1&sig=${secret}`).count(),
  "a SAS in an Azure URL": (secret, vc) => failWith(vc, `abfss://c@a.dfs.core.windows.net/a?sv=1&sig=${secret}`),
  "a connection string": (secret, vc) => failWith(vc, `AccountName=a;AccountKey=${secret};`),
  "a quoted password": (secret, vc) => failWith(vc, `password='a \\' ${secret}'`),
  "a password in double quotes": (secret, vc) => failWith(vc, `Password="a ${secret}";`),
  "a password of ODBC": (secret, vc) => failWith(vc, `Pwd={a;${secret}}`),
};

it("keeps every kind of secret out of every output", async () => {
  const directory = mkdtempSync(join(tmpdir(), "volley-secrets-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const secrets = new Map([...Object.keys(USES), "an option"].map((kind) => [kind, randomUUID()]));
  const vc = await VolleyContext.create({
    master: "local[1]",
    maxTaskAttempts: 1,
    logLevel: "silent",
    eventLogDir: directory,
    reportFile: join(directory, "report.html"),
    azure: { account: "a", sasToken: secrets.get("an option") },
  });
  for (const distribute of ["always", "auto"] as const) {
    const session = await SqlSession.create(vc, { distribute });
    for (const [kind, use] of Object.entries(USES)) await Promise.allSettled([use(secrets.get(kind)!, vc, session)]);
  }
  await vc.stop();

  const outputs = readdirSync(directory).map((name) => readFileSync(join(directory, name), "utf8"));
  expect(outputs.map((text) => /md5/.test(text) && text.includes("postgres://db.test/shop"))).toEqual([true, true]);
  const leaked = [...secrets].filter(([, secret]) => String(outputs).toLowerCase().includes(secret.slice(0, 18)));
  expect(leaked).toEqual([]);
});

async function expectOnlyLoopback(port: number): Promise<void> {
  const outcomeAt = (host: string) =>
    new Promise((resolve) => {
      const socket = connect(port, host, () => resolve(socket.destroy() && "open"));
      socket.on("error", () => resolve("closed"));
    });
  // A server on all addresses would also answer at the second one.
  expect([await outcomeAt("127.0.0.1"), await outcomeAt("127.0.0.2")]).toEqual(["open", "closed"]);
}

it("gives each application its own secrets, which are in no argument, variable, URL or log", async () => {
  const eventLogDir = mkdtempSync(join(tmpdir(), "volley-secrets-"));
  onTestFinished(() => rmSync(eventLogDir, { recursive: true }));
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  await using other = await VolleyContext.create({ master: "local[1]" });
  await using vc = await VolleyContext.create({ master: "local[1]", eventLogDir, logLevel: "debug", uiPort: 0 });
  const secrets = [vc, other].flatMap(({ driver }) => Object.values(driver.secrets));
  expect(new Set(secrets).size).toBe(6);
  const ofExecutor = await vc
    .parallelize(["cmdline", "environ"], 1)
    .map((name) => readFileSync(`/proc/self/${name}`, "utf8"))
    .collect();
  await vc.stop();
  const logs = readdirSync(eventLogDir).map((name) => readFileSync(join(eventLogDir, name), "utf8"));
  const visible = String([ofExecutor, logs, write.mock.calls]);
  expect(visible).toContain("/enter");
  expect(secrets.filter((secret) => visible.includes(secret))).toEqual([]);
});

it("listens on loopback, and rejects a wrong secret before the body arrives", async () => {
  await using vc = await VolleyContext.create({ master: "local[1]" });
  await vc.range(1).count();
  const routeToPort = { report: Number(new URL(vc.driver.url).port), launch: vc.driver.executors()[0]!.port };
  for (const [route, port] of Object.entries(routeToPort)) {
    await expectOnlyLoopback(port);
    const headers = "Authorization: Bearer wrong\r\nContent-Type: application/json\r\nContent-Length: 9";
    const response = await sendRaw(port, `POST /v1/${route} HTTP/1.1\r\nHost: 127.0.0.1:${port}\r\n${headers}\r\n\r\n`);
    expect(response.status).toBe(401);
  }
});

// A measurement of time would be too noisy, so this checks that Node's comparison decides.
it("compares secrets in constant time", () => {
  const secrets = createSecrets();
  const [driver, executor] = [new DriverCheck(secrets), new ExecutorCheck(secrets.executor)];
  const header = `Bearer ${secrets.executor}`;
  expect([driver.scopeOf(header), executor.matches(header)]).toEqual(["executor", true]);
  vi.mocked(timingSafeEqual).mockReturnValue(false);
  onTestFinished(() => void vi.mocked(timingSafeEqual).mockReset());
  expect([driver.scopeOf(header), executor.matches(header)]).toEqual([undefined, false]);
});

it("opens metricsPort only on loopback with a local master, and survives its own SIGCONT", async () => {
  const metricsPort = await freePort();
  await using vc = await VolleyContext.create({ master: "local[1]", metricsPort });
  await expectOnlyLoopback(metricsPort);
  process.kill(process.pid, "SIGCONT");
  expect(
    await vc
      .range(0, 1)
      .map((n) => n + metricsPort)
      .collect(),
  ).toEqual([metricsPort]);
});
