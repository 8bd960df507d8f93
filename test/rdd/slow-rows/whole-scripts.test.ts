/** Nested loops and chains of steps use idle slots, and give the answer of a loop. */

import { execFileSync } from "node:child_process";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type RDD, VolleyContext, type VolleyEvent } from "volley";
import { checkArchives, checkScript, parseScript, scriptsOf } from "../../../examples/format-check.ts";
import { callLog, newDirectory, upTo } from "./call-log.ts";

const IDS = upTo(120);
type Slow = (id: number) => number;
let vc: VolleyContext;
let reports: Extract<VolleyEvent, { kind: "taskProgress" }>[] = [];

beforeAll(async () => {
  vc = await VolleyContext.create({ master: "local[4]", warnings: "strict" });
  vc.addListener({ onEvent: (event) => void (event.kind === "taskProgress" && reports.push(event)) });
});
afterAll(() => vc.stop());

/** Returns one partition of numbers, whose count the user has not chosen. */
function numbers(count: number): RDD<number> {
  const path = join(newDirectory(), "numbers.gz");
  writeFileSync(path, gzipSync(upTo(count).join("\n")));
  return vc.textFile(path).map(Number);
}

const entriesOf = (half: number) => upTo(60).map((at) => ({ id: 60 * half + at, tags: ["a"] }));
/** Like a package's object, it cannot be copied. */
const parsed = (id: number) => ({ read: () => id });

it("checks the scripts of two archives in order, in more slots than there are partitions", async () => {
  const directory = newDirectory();
  const archives = ["fastify", "semver"].map((name) => {
    const root = dirname(createRequire(import.meta.url).resolve(name));
    execFileSync("tar", ["czf", join(directory, `${name}.tgz`), name === "fastify" ? "lib" : "classes"], { cwd: root });
    return join(directory, `${name}.tgz`);
  });
  writeFileSync(join(directory, "list.txt"), archives.join("\n"));
  reports = [];
  await checkArchives(vc, join(directory, "list.txt"), join(directory, "report"));
  const expected = await Promise.all(archives.flatMap(scriptsOf).map(parseScript).map(checkScript));
  expect(await vc.parquetFile(join(directory, "report")).collect()).toEqual(expected);
  expect(Math.max(...reports.map(({ slots = 1 }) => slots))).toBeGreaterThan(1);
});

it.each<[string, (slow: Slow) => Pick<RDD<number>, "collect">]>([
  [
    "the elements of two rows",
    (slow) =>
      numbers(2)
        .flatMap(entriesOf)
        .map(({ id }) => slow(id)),
  ],
  [
    "calls for the elements of one row",
    (slow) =>
      numbers(1)
        .flatMap(() => IDS.map((id) => ({ id })))
        .mapAsync(async ({ id }) => slow(id)),
  ],
  [
    "the elements that a call returns",
    (slow) =>
      numbers(2)
        .flatMapAsync(async (half) => entriesOf(half))
        .map(({ id }) => slow(id)),
  ],
  [
    "elements that become a package's objects",
    (slow) =>
      numbers(2)
        .flatMap(entriesOf)
        .map(({ id }) => parsed(id))
        .mapAsync(async ({ read }) => slow(read()), { onError: () => -1 }),
  ],
  [
    "two calls",
    (slow) =>
      numbers(120)
        .mapAsync(async (id) => parsed(id))
        .mapAsync(async ({ read }) => slow(read())),
  ],
  [
    "many rows whose elements cannot be copied",
    (slow) =>
      numbers(60)
        .flatMap((pair) => [parsed(2 * pair), parsed(2 * pair + 1)])
        .map(({ read }) => slow(read())),
  ],
])("shares %s", async (_, build) => {
  const log = callLog();
  expect(await build(log.shared).collect()).toEqual(IDS);
  expect(log.ids()).toEqual(IDS);
  expect(log.threads().length).toBeGreaterThan(1);
});

it("shares the elements that go to foreach", async () => {
  const { shared, ids, threads } = callLog();
  await numbers(2)
    .flatMap(entriesOf)
    .foreach(({ id }) => void shared(id));
  expect(ids()).toEqual(IDS);
  expect(threads().length).toBeGreaterThan(1);
});

it("counts shared elements that have become a package's objects", async () => {
  const { shared, threads } = callLog();
  expect(
    await numbers(2)
      .flatMap(entriesOf)
      .map(({ id }) => parsed(shared(id)))
      .count(),
  ).toBe(IDS.length);
  expect(threads().length).toBeGreaterThan(1);
});

it("shares a few slow elements whose rows are only counted", async () => {
  const { shared, threads } = callLog();
  const rows = numbers(1)
    .flatMap(() => upTo(6))
    .flatMap((part) => upTo(20).map((at) => 20 * part + at));
  expect(await rows.map(shared).count()).toBe(IDS.length);
  expect(threads().length).toBeGreaterThan(1);
});

it("keeps the rows of a generator, which may hold a file for each", async () => {
  const { slow, threads } = callLog();
  const directory = newDirectory();
  const files = numbers(1).flatMap(function* () {
    for (const id of IDS) {
      const path = join(directory, String(id));
      writeFileSync(path, "");
      try {
        yield { id, path };
      } finally {
        rmSync(path);
      }
    }
  });
  expect(await files.filter(({ id, path }) => slow(id, 5) >= 0 && existsSync(path)).count()).toBe(IDS.length);
  expect(threads()).toHaveLength(1);
});

it("keeps elements that have an object in common", async () => {
  const { slow } = callLog();
  const rows = numbers(1).flatMap(() => {
    const counter = { next: 0 };
    return IDS.map(() => ({ counter }));
  });
  expect(await rows.map(({ counter }) => slow(counter.next++, 5)).collect()).toEqual(IDS);
});

it("stops after consecutive failures of calls for shared elements", async () => {
  const { shared } = callLog();
  const call = async ({ id }: { id: number }) => (shared(id) < 50 ? id : Promise.reject(new Error("down")));
  const results = numbers(2)
    .flatMap(entriesOf)
    .mapAsync(call, { onError: () => -1, maxConsecutiveFailures: 70 });
  await expect(results.collect()).rejects.toMatchObject({ code: "TOO_MANY_FAILED_CALLS" });
});

it("keeps word count in one loop", async () => {
  const words = vc.parallelize(["a b"]).flatMap((line) => line.split(/\s+/));
  const pairs = words.filter((word) => /\w/.test(word)).map((word): [string, number] => [word.toLowerCase(), 1]);
  expect(await pairs.reduceByKey((a, b) => a + b).explain()).not.toContain("t.runs.chain");
});

it("keeps the steps after a flatMap of many rows in one loop", async () => {
  const planOf = (rows: number) =>
    vc
      .range(rows)
      .flatMap((row) => [row])
      .map(() => Date.now())
      .explain();
  expect(await planOf(10)).toContain("t.runs.chain");
  expect(await planOf(10_000)).not.toContain("t.runs.chain");
});

it("names the pending rows of calls that never end", async () => {
  await using own = await VolleyContext.create({ master: "local[1]", taskTimeoutMs: 2_000, maxTaskAttempts: 1 });
  const hang = (id: number) =>
    id % 7 === 6 ? new Promise<number>((resolve) => setTimeout(resolve, 3_000, id)) : Promise.resolve(id);
  const error = { code: "TASK_TIMEOUT", details: { record: "6, 13" } };
  await expect(own.range(20).mapAsync(hang).collect()).rejects.toMatchObject(error);
});

it("gives each executor a partition of a small file", async () => {
  await using cluster = await VolleyContext.create({ master: "local-cluster[3,1,512]" });
  const path = join(newDirectory(), "ids.csv");
  writeFileSync(path, ["id", ...IDS].join("\n"));
  expect([await cluster.textFile(path).getNumPartitions(), await cluster.csvFile(path).getNumPartitions()]).toEqual([
    3, 3,
  ]);
});
