/** Decommissioning of an executor, with a passive fake driver and peer executors. */

import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import type { SegmentsRequest } from "@volley/engine/wire/messages.js";
import { decodeSegmentsReply } from "@volley/engine/wire/segments-reply.js";
import { script, useExecutors } from "@volley/testkit/executor/executor-fixture.js";
import type { ExecutorProcess } from "@volley/testkit/executor/executor-process.js";
import { describe, expect, test } from "vitest";

const executors = useExecutors();
const NOTHING = { epoch: 7, rddIds: [], shuffleIds: [], broadcastIds: [], sourceRddIds: [], blocks: [] };
const LEVELS = { MEMORY_ONLY: "useMemory: true, useDisk: false", DISK_ONLY: "useMemory: false, useDisk: true" };
const cache = (rddId: number, mib: number, level: keyof typeof LEVELS = "MEMORY_ONLY") =>
  script(
    `return io.putCached({ kind: 'rdd', rddId: ${rddId}, partition: task.partition }, io.allocate(${mib} << 20).fill(task.partition + 1), { name: '${level}', ${LEVELS[level]}, replication: 1 })`,
  );
/** Two segments of `mib` MiB each, with an empty one between them. */
const mapOutput = (mib: number) => `(task, io) => {
  const size = ${mib} << 20;
  const bytes = io.allocate(size * 2);
  bytes.fill(task.partition + 1, 0, size);
  bytes.fill(task.partition + 101, size);
  const checksums = Uint32Array.of(io.crc32(bytes.subarray(0, size)), 0, io.crc32(bytes.subarray(size)));
  return { mapOutput: { bytes, offsets: Float64Array.of(0, size, size, size * 2), rows: Float64Array.of(1, 0, 1), checksums } };
}`;
/** Resolves once the endless task is running. A decommissioning executor would return a task that is still queued. */
async function runEndless(executor: ExecutorProcess): Promise<void> {
  await executor.run("(task, io) => { process._rawDebug('runs'); for (;;) io.checkCancelled(); }");
  await executor.printed("runs");
}

const decommission = (executor: ExecutorProcess) => {
  executor.child.kill("SIGTERM");
};
const reportsOf = (executorId: string) => executors.driver.reports.filter((report) => report.executorId === executorId);
const movesOf = (executorId: string) => reportsOf(executorId).flatMap(({ moved }) => moved ?? []);
const hasLeft = (executorId: string) => reportsOf(executorId).some(({ leaving }) => leaving?.hasLeft === true);
async function runMaps(executor: ExecutorProcess, mib: number, count = 1): Promise<void> {
  const ids = await executor.run(
    mapOutput(mib),
    Array.from({ length: count }, () => ({})),
    { shuffleId: 5 },
  );
  const ends = await executor.ends(ids);
  expect(ends.map(({ end }) => end.outcome)).toEqual(ends.map(() => "succeeded"));
}
const pair = () => Promise.all([executors.start({ executorId: "1" }), executors.start({ executorId: "2" })]);

async function segment(executor: ExecutorProcess, mapPartition: number, reducePartition: number): Promise<Uint8Array> {
  const request: SegmentsRequest = { shuffleId: 5, reducePartition, mapRange: [mapPartition, mapPartition + 1] };
  const response = await executor.post("/v1/segments", request);
  const segments = decodeSegmentsReply(new Uint8Array(await response.arrayBuffer()));
  const { bytes } = segments[0]!;
  expect(segments).toMatchObject([{ mapPartition, attempt: 0, crc32: crc32(bytes), length: bytes.length }]);
  return bytes;
}

const isAll = (bytes: Uint8Array, value: number, length: number) =>
  Buffer.compare(bytes, new Uint8Array(length).fill(value)) === 0;

describe("a decommissioning executor", () => {
  test("exits immediately if it has no tasks or blocks", async () => {
    // An executor that waited for this timeout would outlast the test.
    const executor = await executors.start({ decommissionMs: 600_000 });
    decommission(executor);
    expect(await executor.exited).toEqual({ code: 0, signal: null });
    expect(hasLeft("1")).toBe(true);
    expect(existsSync(executor.config.applicationDir)).toBe(false);
  });

  test("migrates cached partitions and map outputs to a peer and reports their locations", async () => {
    const [first, second] = await pair();
    await first.ends(await first.run(cache(1, 3), [{}, {}]));
    await first.ends(await first.run(cache(2, 2, "DISK_ONLY")));
    await runMaps(first, 1, 2);
    decommission(first);
    expect((await first.exited).code).toBe(0);
    expect(movesOf("1").sort((a, b) => a.mapPartition - b.mapPartition)).toEqual(
      [0, 1].map((mapPartition) => ({ shuffleId: 5, mapPartition, attempt: 0, toExecutorId: "2" })),
    );
    const { driver } = executors;
    const held = () =>
      reportsOf("2").flatMap(({ blocks }) =>
        blocks.map(({ block, where }) => `${block.kind} ${"rddId" in block ? block.rddId : ""} ${where}`),
      );
    await driver.until(() => held().length === 3);
    expect(held().sort()).toEqual(["rdd 1 memory", "rdd 1 memory", "rdd 2 disk"]);
    for (const partition of [0, 1]) {
      expect(isAll(await segment(second, partition, 0), partition + 1, 1 << 20)).toBe(true);
      expect(isAll(await segment(second, partition, 2), partition + 101, 1 << 20)).toBe(true);
    }
  });

  test("accepts no new tasks, returns queued ones, and lets running ones finish", async () => {
    const executor = await executors.start({ slots: 1 });
    const { driver } = executors;
    const [running, waiting] = (await executor.run(
      "(task, io) => { process._rawDebug('runs'); const until = Date.now() + 1500; while (Date.now() < until); return {}; }",
      [{}, {}],
    )) as [number, number];
    await executor.printed("runs");
    decommission(executor);
    await driver.until(() => driver.ended.has(waiting));
    expect(driver.ended.get(waiting)?.end.outcome).toBe("killed");
    expect(driver.ended.has(running)).toBe(false);
    expect(await executor.launch({})).toEqual({ executorId: "1", accepted: false });
    expect((await executor.exited).code).toBe(0);
    expect(driver.ended.get(running)?.end.outcome).toBe("succeeded");
  });

  test("keeps results until the driver has fetched them", async () => {
    const executor = await executors.start();
    const [taskId] = await executor.run("(task, io) => ({ result: io.allocate(1 << 20).fill(7) })");
    const { driver } = executors;
    await driver.until(() => driver.ended.has(taskId as number));
    decommission(executor);
    await driver.until(() => reportsOf("1").some(({ leaving }) => leaving !== undefined));
    const response = await executor.call(`/v1/blocks/result_${taskId}`);
    expect((await response.arrayBuffer()).byteLength).toBe(1 << 20);
    expect(hasLeft("1")).toBe(false);
    await executor.post("/v1/remove", { ...NOTHING, blocks: [`result_${taskId}`] });
    expect((await executor.exited).code).toBe(0);
    expect(hasLeft("1")).toBe(true);
  });

  test("waits for a peer to appear, but not beyond its timeout", async () => {
    const first = await executors.start({ executorId: "1" });
    await first.ends(await first.run(cache(1, 1)));
    decommission(first);
    await executors.driver.until(() => executors.driver.locationRequests > 1);
    const second = await executors.start({ executorId: "2" });
    expect((await first.exited).code).toBe(0);
    expect((await second.call("/v1/blocks/rdd_1_0")).status).toBe(200);

    const third = await executors.start({ executorId: "3", decommissionMs: 1_200 });
    await runEndless(third);
    const startedAt = performance.now();
    decommission(third);
    expect((await third.exited).code).toBe(0);
    expect(performance.now() - startedAt).toBeGreaterThan(1_000);
    expect(hasLeft("3")).toBe(true);
  });

  test("drops cached partitions that peers have no room for; map outputs go to disk", async () => {
    const [first, second] = await Promise.all([
      executors.start({ executorId: "1" }),
      executors.start({ executorId: "2", memoryBytes: 4 << 20 }),
    ]);
    await first.ends(await first.run(cache(1, 8)));
    await runMaps(first, 4);
    decommission(first);
    expect((await first.exited).code).toBe(0);
    expect(movesOf("1")).toHaveLength(1);
    expect((await second.call("/v1/blocks/rdd_1_0")).status).toBe(404);
    expect(existsSync(join(second.config.localDir, "blocks", "shuffle_5_0_0"))).toBe(true);
    expect((await segment(second, 0, 2)).byteLength).toBe(4 << 20);
  });

  test("sends a large map output straight to disk", async () => {
    const [first, second] = await pair();
    await runMaps(first, 40);
    decommission(first);
    expect((await first.exited).code).toBe(0);
    expect(existsSync(join(second.config.localDir, "blocks", "shuffle_5_0_0"))).toBe(true);
    expect(isAll(await segment(second, 0, 2), 101, 40 << 20)).toBe(true);
  });

  test("does not migrate blocks that are corrupt on disk", async () => {
    const [first, second] = await pair();
    await first.ends(await first.run(cache(1, 1, "DISK_ONLY")));
    writeFileSync(join(first.config.localDir, "blocks", "rdd_1_0"), new Uint8Array(1 << 20).fill(9));
    decommission(first);
    expect((await first.exited).code).toBe(0);
    expect((await second.call("/v1/blocks/rdd_1_0")).status).toBe(404);
  });

  test("does not migrate to a peer that is also decommissioning", async () => {
    const [first, second] = await Promise.all([
      executors.start({ executorId: "1", decommissionMs: 2_000 }),
      executors.start({ executorId: "2", decommissionMs: 2_000 }),
    ]);
    await runEndless(second);
    await runMaps(first, 1);
    decommission(second);
    await executors.driver.until(() => reportsOf("2").some(({ leaving }) => leaving !== undefined));
    decommission(first);
    expect((await first.exited).code).toBe(0);
    expect(movesOf("1")).toEqual([]);
    await second.exited;
  });
});
