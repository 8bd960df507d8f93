/** Long runs on executor processes. `GRAPH_SUPERSTEPS=3000` makes the second test as long as that. */
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { afterAll, expect, it } from "vitest";
import type { SuperstepReport } from "volley/graph";
import { pidsOf, startCluster } from "../../kit/local-cluster.ts";
import { pathGraph, valuesOf } from "./kit.ts";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

const directory = mkdtempSync(join(tmpdir(), "volley-graph-"));
afterAll(() => rmSync(directory, { recursive: true }));

const distances = (length: number) => new Map(Array.from({ length: length + 1 }, (_, n) => [n, n]));

it("survives killed executors with a checkpoint directory, and keeps one checkpoint", {
  timeout: 300_000,
}, async () => {
  const vc = await startCluster({ logLevel: "silent" });
  vc.setCheckpointDir(directory);
  const kill = (pids: number[]) => {
    for (const pid of pids) process.kill(pid, "SIGKILL");
  };
  const supersteps: number[] = [];
  const onSuperstep = ({ superstep }: SuperstepReport) => {
    supersteps.push(superstep);
    if (superstep === 5) kill(pidsOf(vc).slice(1));
    if (superstep === 45) kill(pidsOf(vc));
  };
  const result = await pathGraph(vc, 65, 2).bfs(0, { onSuperstep });
  kill(pidsOf(vc));
  expect(await valuesOf(result)).toEqual(distances(65));
  expect(supersteps).toEqual(Array.from({ length: 65 }, (_, n) => n + 1));
  const [application] = readdirSync(directory);
  expect(readdirSync(join(directory, application!)).filter((name) => name.startsWith("rdd-"))).toHaveLength(1);
});

it("starts again if an executor dies with a local checkpoint", { timeout: 300_000 }, async () => {
  const vc = await startCluster({ logLevel: "silent" });
  const supersteps: number[] = [];
  const onSuperstep = ({ superstep }: SuperstepReport) => {
    supersteps.push(superstep);
    if (superstep === 33) for (const pid of pidsOf(vc)) process.kill(pid, "SIGKILL");
  };
  expect(await valuesOf(pathGraph(vc, 36, 2).bfs(0, { onSuperstep }))).toEqual(distances(36));
  expect(supersteps).toEqual(Array.from({ length: 36 }, (_, n) => n + 1));
  expect(vc.getPersistentRDDs().size).toBe(0);
});

it("runs again if an executor dies after a run with local checkpoints", { timeout: 300_000 }, async () => {
  const vc = await startCluster({ logLevel: "silent" });
  const controller = new AbortController();
  let reports = 0;
  const options = { signal: controller.signal, onSuperstep: () => reports++ };
  const result = await pathGraph(vc, 22, 2).reverse().shortestPaths([0], options);
  controller.abort();
  const hops = result.vertices.mapValues((toLandmarks) => toLandmarks.get(0)!);
  const sorted = hops.sortByKey();
  await sorted.count();

  process.kill(pidsOf(vc)[0]!, "SIGKILL");
  const visits = vc.longAccumulator();
  const [rows] = await Promise.all([sorted.collect(), hops.foreach(() => visits.add(1))]);
  expect(rows).toEqual([...distances(22)]);
  expect(visits.value).toBe(23);

  for (const pid of pidsOf(vc)) process.kill(pid, "SIGKILL");
  expect(new Map(await hops.collect())).toEqual(distances(22));
  expect(reports).toBe(22);
  expect(vc.getPersistentRDDs().size).toBe(0);
});

it("does not replace a lost result by a different one", { timeout: 300_000 }, async () => {
  const vc = await startCluster({ logLevel: "silent" }, 1);
  let weight = 1;
  const result = await pathGraph(vc, 22, 1).sssp(0, () => weight);
  weight = 2;
  for (const pid of pidsOf(vc)) process.kill(pid, "SIGKILL");
  await expect(valuesOf(result)).rejects.toMatchObject({ code: "NONDETERMINISTIC_OUTPUT" });
});

it("keeps the driver's memory level", { timeout: 1_800_000 }, async () => {
  const length = Number(process.env.GRAPH_SUPERSTEPS ?? 400);
  const vc = await startCluster({}, 1);
  const heaps: number[] = [];
  const onSuperstep = ({ superstep }: SuperstepReport) => {
    if (superstep % 100 !== 0) return;
    collectGarbage();
    heaps.push(process.memoryUsage().heapUsed);
  };
  expect(await valuesOf(pathGraph(vc, length, 1).bfs(0, { onSuperstep }))).toEqual(distances(length));
  expect(heaps.at(-1)! - heaps[1]!).toBeLessThan(8 << 20);
});
