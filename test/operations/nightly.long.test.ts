/** The job of the recipe "A nightly job" through a bad night. `npm run stress nightly` makes the outage longer. */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { expect, it, onTestFinished } from "vitest";
import { VolleyContext } from "volley";
import { datasetFile } from "../../examples/data/vega.ts";
import { forwardRequest } from "../kit/forward-request.ts";
import { INSTALL_TIMEOUT_MS } from "../kit/install.ts";
import { startMinio } from "../kit/minio.ts";
import { useStrictWarnings } from "../kit/warnings.ts";

useStrictWarnings();

const OUTAGE_MS = Number(process.env["NIGHTLY_OUTAGE_MS"] ?? 13_000);
const DRIVER = fileURLToPath(new URL("nightly-driver.ts", import.meta.url));
const TWO_HOSTS_DRIVER = fileURLToPath(new URL("two-hosts-driver.ts", import.meta.url));
const PUBLISHES_SCORES = /^POST .*\/scratch\/.*\/scores\/rows-[^/]+\/part-\d+\?uploadId/;
const COMMITS = /^PUT .*\/_delta_log\/0+\.json/;

it("ends with an exact table, repeats no stored partition, and explains itself", {
  timeout: INSTALL_TIMEOUT_MS,
}, async () => {
  const directory = mkdtempSync(join(tmpdir(), "volley-nightly-"));
  const minio = await startMinio();
  onTestFinished(() => minio.stop().then(() => rmSync(directory, { recursive: true })));
  const flights: { origin: string; delay: number }[] = JSON.parse(
    readFileSync(datasetFile("flights-20k.json"), "utf8"),
  );
  for (let file = 0; file < 4; file++) {
    const Body = JSON.stringify(flights.filter((_, index) => index % 4 === file));
    await minio.client.putObject({ Bucket: "test", Key: `flights/${file}.json`, Body });
  }

  // MinIO knows only the new key. The file gets it when the driver has read the old one, which the proxy reports as expired.
  const { accessKeyId, secretAccessKey } = minio.options.credentials;
  const keys = join(directory, "keys");
  const writeKeys = (secret: string, id: string) =>
    writeFileSync(keys, `[default]\naws_access_key_id=${id}\naws_secret_access_key=${secret}\n`);
  const old = { accessKeyId: "the-old-key", secretAccessKey: "the-old-secret-7b1d" };
  writeKeys(old.secretAccessKey, old.accessKeyId);
  let driver: ChildProcess;
  const published = new Set<string>();
  let expired = 0;
  const proxy = createServer((incoming, response) => {
    const request = `${incoming.method} ${incoming.url}`;
    if (incoming.headers.authorization?.includes(old.accessKeyId)) {
      expired++;
      writeKeys(secretAccessKey, accessKeyId);
      incoming.resume().on("end", () => response.writeHead(400).end("<Error><Code>ExpiredToken</Code></Error>"));
      return;
    }
    forwardRequest(minio.options.endpoint, incoming, response, (reply) => {
      const isNew = PUBLISHES_SCORES.test(request) && reply.statusCode === 200 && !published.has(request);
      if (isNew) published.add(request);
      if (isNew && published.size === 5) {
        proxy.close().closeAllConnections();
        setTimeout(() => proxy.listen(port, "127.0.0.1"), OUTAGE_MS);
      }
      if (COMMITS.test(request) || (isNew && published.size === 25)) driver.kill("SIGKILL");
      reply.pipe(response.writeHead(reply.statusCode!, reply.headers));
    });
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  const { port } = proxy.address() as AddressInfo;
  onTestFinished(() => proxy.close().closeAllConnections());

  const calls = join(directory, "calls");
  async function attempt(name: string, master: string) {
    writeFileSync(calls, "");
    const env = {
      ...process.env,
      TMPDIR: directory,
      AWS_SHARED_CREDENTIALS_FILE: keys,
      AWS_ENDPOINT_URL: `http://127.0.0.1:${port}`,
      AWS_REGION: "us-east-1",
    };
    driver = spawn(process.execPath, ["--import", "tsx", DRIVER, name, master, calls], {
      env,
      stdio: ["ignore", "ignore", "pipe"],
    });
    const [log, [status, signal]] = await Promise.all([text(driver.stderr!), once(driver, "exit")]);
    const computed = new Set(readFileSync(calls, "utf8").split("\n").filter(Boolean).map(Number));
    return { log, end: signal ?? status, computed };
  }

  const first = await attempt("first", "local-cluster[2,1,512]");
  expect(first.end, first.log).toBe("SIGKILL");
  expect(expired).toBeGreaterThan(0);
  expect(first.log.match(/Z warn executor \S+ on \S+ was lost/g), first.log).toHaveLength(6);
  expect(first.log).toMatch(/Z warn a cloud store is unavailable/);
  const { Contents = [] } = await minio.client.listObjectsV2({
    Bucket: "test",
    Prefix: "scratch/2001-03-31/scores/rows-",
  });
  const stored = Contents.flatMap(({ Key = "" }) => /rows-[^/]+\/part-(\d+)$/.exec(Key)?.[1] ?? []).map(Number);
  expect(stored.length).toBeGreaterThanOrEqual(25);
  expect(stored.length).toBeLessThan(40);

  const second = await attempt("second", "local[3]");
  expect(second.end, second.log).toBe("SIGKILL");
  expect(second.log).toMatch(/reuses all partitions in .+delays/);
  expect(second.log).toMatch(/reuses [23]\d of 40 partitions/);
  expect(stored.filter((partition) => second.computed.has(partition))).toEqual([]);

  const third = await attempt("third", "local[1]");
  expect(third.end, third.log).toBe(0);
  expect(third.computed.size).toBe(0);
  expect((second.log + third.log).match(/ warn .*/g)).toEqual([
    ...Array(4).fill(expect.stringContaining("[RESULTS_REUSED]")),
    expect.stringContaining('already has the idempotencyKey "scores-2001-03-31"'),
  ]);
  for (const secret of [secretAccessKey, old.secretAccessKey])
    expect(first.log + second.log + third.log).not.toContain(secret);

  const originToDelays = new Map<string, number[]>();
  for (const { origin, delay } of flights) originToDelays.set(origin, [...(originToDelays.get(origin) ?? []), delay]);
  const expected = [...originToDelays].map(
    ([origin, delays]) => `${origin} ${delays.length} ${delays.sort((a, b) => a - b)[delays.length >> 1]}`,
  );
  await using vc = await VolleyContext.create({ master: "local[1]", s3: minio.options });
  const rows = await vc
    .deltaTable<{ origin: string; flights: number; medianDelay: number }>("s3://test/scores")
    .collect();
  expect(rows.map((row) => `${row.origin} ${row.flights} ${row.medianDelay}`).sort()).toEqual(expected.sort());
});

it("finishes beside a full disk, keeps its partitions after a kill, and commits no row of the old code", {
  timeout: INSTALL_TIMEOUT_MS,
}, async () => {
  const directory = mkdtempSync(join(tmpdir(), "volley-nightly-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const all: { delay: number }[] = JSON.parse(readFileSync(datasetFile("flights-20k.json"), "utf8"));
  const flights = all.map(({ delay }, id) => ({ id, delay }));
  const arrive = (name: string, rows: readonly object[]) =>
    writeFileSync(join(directory, "flights", name), rows.map((row) => `${JSON.stringify(row)}\n`).join(""));
  async function attempt(maxDelay: number, killAfter: number) {
    const args = ["--import", "tsx", TWO_HOSTS_DRIVER, directory, String(maxDelay), String(killAfter)];
    const driver = spawn(process.execPath, args, { stdio: ["ignore", "ignore", "pipe"] });
    const [log, [status, signal]] = await Promise.all([text(driver.stderr), once(driver, "exit")]);
    return { log, end: signal ?? status };
  }
  mkdirSync(join(directory, "flights"));
  arrive("early.json", flights.slice(0, 15_000));

  const first = await attempt(60, 9);
  expect(first.end, first.log).toBe("SIGKILL");
  expect(first.log).toMatch(/Z warn .*127\.0\.0\.3/);
  const unchanged = await attempt(60, 6);
  expect(unchanged.end, unchanged.log).toBe("SIGKILL");
  expect(unchanged.log).toMatch(/reuses [1-9] of \d+ partitions/);
  expect(unchanged.log).not.toContain("computes all rows again");

  arrive("late.json", flights.slice(15_000));
  const corrected = await attempt(600, -1);
  expect(corrected.end, corrected.log).toBe(0);
  expect(corrected.log).toMatch(
    /computes all rows again .* because jsonFile .* has changed, and the input .+late\.json is new/,
  );
  await using vc = await VolleyContext.create({ master: "local[1]" });
  const rows = await vc.deltaTable<{ id: number; delay: number }>(join(directory, "table-600")).collect();
  expect(rows.sort((a, b) => a.id - b.id)).toEqual(flights.filter(({ delay }) => delay <= 600));
});
