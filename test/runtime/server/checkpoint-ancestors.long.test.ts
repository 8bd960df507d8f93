/** A checkpoint lets the driver collect the RDD's ancestors, and jobs still return the same rows afterwards. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type RDD, VolleyContext } from "volley";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

type Pair = [number, number];

let vc: VolleyContext;
let directory: string;
beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), "server-test-"));
  vc = await VolleyContext.create({ master: "local[2]", logLevel: "silent" });
  vc.setCheckpointDir(directory);
});
afterAll(async () => {
  await vc.stop();
  rmSync(directory, { recursive: true });
});

const PAIRS: Pair[] = [
  [0, 1],
  [1, 2],
  [2, 3],
  [3, 4],
];
const source = () => vc.parallelize(PAIRS, 2);
const sorted = async (rdd: RDD<unknown>) => (await rdd.collect()).map((row) => JSON.stringify(row)).sort();
const add = (a: number, b: number) => a + b;

/** The lineage node of an RDD, which outlives its handle for as long as a descendant refers to it. */
const watch = (rdd: object) => new WeakRef((rdd as { node: object }).node);

async function countAlive(references: readonly WeakRef<object>[]): Promise<number> {
  // A WeakRef keeps its target alive until the end of the turn in which it was used.
  await new Promise(setImmediate);
  collectGarbage();
  return references.filter((reference) => reference.deref() !== undefined).length;
}

const OPERATORS: Record<string, (rdd: RDD<Pair>) => RDD<unknown>> = {
  map: (rdd) => rdd.map(([key, value]) => key + value),
  values: (rdd) => rdd.values(),
  reduceByKey: (rdd) => rdd.reduceByKey(add),
  groupByKey: (rdd) => rdd.groupByKey(),
  join: (rdd) => rdd.join(source()),
  cogroup: (rdd) => rdd.cogroup(source()),
  union: (rdd) => rdd.union(source()),
  cartesian: (rdd) => rdd.cartesian(source()),
  zip: (rdd) => rdd.zip(source()),
  zipWithIndex: (rdd) => rdd.zipWithIndex(),
  coalesce: (rdd) => rdd.coalesce(1),
  distinct: (rdd) => rdd.distinct(),
  sortByKey: (rdd) => rdd.sortByKey(),
  sortBy: (rdd) => rdd.sortBy(([key]) => -key),
  "a shuffle of a sort": (rdd) =>
    rdd
      .sortByKey()
      .map((pair) => pair)
      .reduceByKey(add),
};

/** In a function of its own, so that no variable of the test refers to the ancestor. */
function derive(transform: (rdd: RDD<Pair>) => RDD<unknown>) {
  const ancestor = source();
  return { rdd: transform(ancestor), ancestor: watch(ancestor) };
}

it.each(Object.entries(OPERATORS))("frees the ancestors of %s", async (_, transform) => {
  const plain = transform(source());
  const { rdd, ancestor } = derive(transform);
  rdd.checkpoint();
  await rdd.count();
  expect(await countAlive([ancestor])).toBe(0);
  expect(await sorted(rdd)).toEqual(await sorted(plain));
  expect(await sorted(rdd.repartition(3))).toEqual(await sorted(plain));
  expect(await rdd.take(2)).toEqual((await rdd.collect()).slice(0, 2));
  expect(await rdd.getNumPartitions()).toBe(await plain.getNumPartitions());
  expect(rdd.dependencies.map(({ kind }) => kind)).toEqual(["narrow"]);
});

it.each(["checkpoint", "localCheckpoint"] as const)("keeps a loop's lineage short with %s", async (method) => {
  const steps: WeakRef<object>[] = [];
  let state = source();
  for (let step = 0; step < 10; step++) {
    const previous = state;
    state = previous
      .union(source())
      .reduceByKey(add, 2)
      .mapValues((value) => value);
    state[method]();
    await state.count();
    await previous.unpersist();
    steps.push(watch(state));
  }
  expect(await countAlive(steps)).toBeLessThanOrEqual(2);
  expect(await state.values().sum()).toBe(11 * 10);
});

it("keeps the partitions of an unpersisted local checkpoint for as long as an RDD needs them", async () => {
  /** In a function of its own, so that no variable of the test refers to the checkpoint. */
  async function readAfterUnpersist() {
    const { rdd, ancestor } = derive((pairs) => pairs.values());
    await rdd.localCheckpoint().count();
    expect(await countAlive([ancestor])).toBe(0);
    await rdd.unpersist();
    expect(await rdd.collect()).toEqual([1, 2, 3, 4]);
    return { id: rdd.id, readers: [rdd.map(String)] };
  }
  const { id, readers } = await readAfterUnpersist();
  await countAlive([]);
  expect(await readers[0]?.collect()).toEqual(["1", "2", "3", "4"]);
  readers.length = 0;
  await expect.poll(async () => [await countAlive([]), vc.driver.cachedBlocks(id)]).toEqual([0, []]);
});

it("recomputes a lost shuffle from the checkpoint, with the values that were captured for the shuffle", async () => {
  const { rdd, ancestor } = derive((pairs) => pairs.reduceByKey(add).values());
  rdd.checkpoint();
  let factor = 10;
  const shuffled = (rdd as RDD<number>).map((value) => value * factor).repartition(2);
  expect(await shuffled.sum()).toBe(100);
  expect(await countAlive([ancestor])).toBe(0);
  factor = 1000;
  const replaced = new Promise((resolve) => vc.addListener({ onExecutorAdded: resolve }));
  for (const { pid } of vc.driver.executors()) process.kill(pid, "SIGKILL");
  await replaced;
  expect(await shuffled.sum()).toBe(100);
});

it("leaves the old lineage to a job that is still running over it", async () => {
  const { rdd, ancestor } = derive((pairs) => pairs.union(source()).values());
  const controller = new AbortController();
  const started = new Promise((resolve) => vc.addListener({ onTaskStart: resolve }));
  const blocked = rdd
    .coalesce(1)
    .foreachAsync(() => new Promise(() => {}), { signal: controller.signal })
    .catch((error: { code: string }) => error.code);
  await started;
  rdd.checkpoint();
  await rdd.count();
  expect([rdd.isCheckpointed, rdd.dependencies[0]?.rdd.dependencies.length]).toEqual([true, 2]);
  controller.abort();
  expect(await blocked).toBe("CANCELLED");
  expect(await (rdd as RDD<number>).sum()).toBe(20);
  expect(await countAlive([ancestor])).toBe(0);
});
