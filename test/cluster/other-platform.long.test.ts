/** A cluster whose hosts have different processor types. */

import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { boot } from "./boot-process.ts";

const directory = mkdtempSync(join(tmpdir(), "other-platform-"));
afterAll(() => rmSync(directory, { recursive: true }));
const secretFile = join(directory, "secret");
writeFileSync(secretFile, randomBytes(32).toString("hex"), { mode: 0o600 });
// DuckDB chooses its native package by `process.arch`. Only a preloaded script with this name reaches the slots.
const preload = join(directory, ".pnp.cjs");
writeFileSync(
  preload,
  'Object.defineProperty(process, "arch", { value: process.arch === "arm64" ? "x64" : "arm64" });',
);
const OTHER = { NODE_OPTIONS: `--require ${JSON.stringify(preload)}` };

async function startCluster(...hosts: NodeJS.ProcessEnv[]): Promise<VolleyContext> {
  const vc = await VolleyContext.create({
    master: "external",
    driverHost: "127.0.0.1",
    secretFile,
    logLevel: "silent",
  });
  const started = hosts.map((env) => boot({ driver: vc.driverAddress, secretFile, dir: directory }, [], env));
  onTestFinished(async () => {
    await vc.stop();
    await Promise.all(started.map(({ ended }) => ended));
  });
  await expect.poll(() => vc.statusTracker.getExecutorInfos().length, { timeout: 60_000 }).toBe(hosts.length);
  return vc;
}

async function countInSql(vc: VolleyContext): Promise<number> {
  const files = [0, 1, 2, 3].map((part) => join(directory, `${part}.csv`));
  for (const file of files) writeFileSync(file, "v\n1\n2\n");
  const rows = (await SqlSession.create(vc)).read.csv(files, { schema: { v: "integer" } });
  return (
    await rows
      .repartition(8)
      .where((c) => c.v.gt(1))
      .collect()
  ).length;
}

it("tasks with native addons run on the hosts that can load them, and other tasks on all hosts", async () => {
  const vc = await startCluster({}, OTHER);
  expect(await countInSql(vc)).toBe(4);
  const importing = vc.range(0, 8, 1, 8).mapAsync(async () => typeof (await import("@duckdb/node-api")).version);
  expect(await importing.collect()).toEqual(Array(8).fill("function"));
  const architectures = vc
    .range(0, 2, 1, 2)
    .barrier()
    .mapPartitions(() => [process.arch]);
  expect((await architectures.collect()).sort()).toEqual(["arm64", "x64"]);
});

it("a job fails if no host can load its addon", async () => {
  await expect(countInSql(await startCluster(OTHER))).rejects.toMatchObject({
    code: "PACKAGE_UNAVAILABLE",
    message: expect.stringContaining("built for another platform"),
  });
});
