/** No kind of secret reaches an event, the event log or a report. */

import { randomUUID } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { freePort } from "../kit/free-port.ts";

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

it("opens metricsPort only on loopback with a local master, and survives its own SIGCONT", async () => {
  const metricsPort = await freePort();
  await using vc = await VolleyContext.create({ master: "local[1]", metricsPort });
  const outcomeAt = (host: string) =>
    new Promise((resolve) => {
      const socket = connect(metricsPort, host, () => resolve(socket.destroy() && "open"));
      socket.on("error", () => resolve("closed"));
    });
  // A server on all addresses would also answer at the second one.
  expect([await outcomeAt("127.0.0.1"), await outcomeAt("127.0.0.2")]).toEqual(["open", "closed"]);
  process.kill(process.pid, "SIGCONT");
  expect(
    await vc
      .range(0, 1)
      .map((n) => n + metricsPort)
      .collect(),
  ).toEqual([metricsPort]);
});
