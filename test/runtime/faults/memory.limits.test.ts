/**
 * Runs each wide operator over four times the executor's memory budget. The result must be correct, and the process
 * must stay within the budget plus the overhead documented in docs/internals/reliability.md.
 */

import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { HashPartitioner, VolleyContext } from "volley";
import { takePeakMiB } from "../../kit/peak-memory.js";

const BUDGET_MIB = 16;
/**
 * Node itself, plus uncollected garbage in the slot's heap and in shared memory, and fragmentation from freed buffers.
 * Up to 175 MiB was measured on a busy machine.
 */
const OVERHEAD_MIB = 110 + 140;
const ROWS = 250_000;
const KEYS = 50_000;
const PARTITIONS = 16;

let vc: VolleyContext;
let lost = 0;
let spilled = 0;
beforeAll(async () => {
  vc = await VolleyContext.create({ master: `local-cluster[1,1,${BUDGET_MIB}]`, progress: false });
  vc.addListener({
    onExecutorRemoved: () => lost++,
    onTaskEnd: ({ metrics }) => {
      spilled += metrics.spilledBytes ?? 0;
    },
  });
  await vc.range(0, 1, 1, 1).count();
});
afterAll(() => vc.stop());

/** About 67 MB: four times the budget. */
const text = (index: number) => `${index}-${"abcdefghijklmnopqrstuvwxyz".repeat(10)}`;
const rows = () => vc.range(0, ROWS, 1, PARTITIONS).map((index) => [index % KEYS, text(index)] as [number, string]);

async function expectWithinBudget(job: () => Promise<unknown>, answer: unknown): Promise<void> {
  takePeakMiB(vc);
  spilled = 0;
  expect(await job()).toEqual(answer);
  const peak = takePeakMiB(vc);
  process.stdout.write(`    peak ${Math.round(peak)} MiB, spilled ${Math.round(spilled / 2 ** 20)} MiB\n`);
  expect(lost).toBe(0);
  expect(peak).toBeLessThan(BUDGET_MIB + OVERHEAD_MIB);
}

describe.runIf(process.platform === "linux")("over four times the budget", () => {
  it("groupByKey", async () => {
    const groups = rows().groupByKey(4);
    await expectWithinBudget(
      () =>
        groups
          .map(([, values]) => values.length)
          .stats()
          .then(({ count, sum, max }) => [count, sum, max]),
      [KEYS, ROWS, ROWS / KEYS],
    );
  }, 120_000);

  it("reduceByKey of distinct strings", async () => {
    const counts = rows()
      .map(([, value]) => [value, 1])
      .reduceByKey((a, b) => a + b, 4);
    await expectWithinBudget(() => counts.count(), ROWS);
  }, 120_000);

  it("reduceByKey of two million distinct numbers", async () => {
    const many = 2_000_000;
    const counts = vc
      .range(0, many, 1, PARTITIONS)
      .map((index) => [(index * 7919) % 2_000_003, 1])
      .reduceByKey((a, b) => a + b, 4);
    await expectWithinBudget(async () => [await counts.count(), await counts.values().sum()], [many, many]);
  }, 120_000);

  it("distinct", async () => {
    await expectWithinBudget(
      () =>
        rows()
          .map(([, value]) => value)
          .distinct(4)
          .count(),
      ROWS,
    );
  }, 120_000);

  it("sortBy", async () => {
    const sorted = rows().sortBy(([, value]) => value, { numPartitions: 4 });
    const inOrder = sorted.mapPartitions(function* (values) {
      let last = "";
      let count = 0;
      for (const [, value] of values) {
        if (value < last) throw new Error("out of order");
        last = value;
        count++;
      }
      yield count;
    });
    await expectWithinBudget(() => inOrder.sum(), ROWS);
  }, 120_000);

  it("join", async () => {
    const others = vc.range(0, KEYS, 1, 4).map((key) => [key, -key]);
    await expectWithinBudget(
      () =>
        rows()
          .join(others, 4)
          .filter(([key, [, other]]) => key === -other)
          .count(),
      ROWS,
    );
  }, 120_000);

  it("cogroup", async () => {
    const lengths = rows().mapValues((value) => value.length);
    const sizes = rows()
      .cogroup(lengths, 4)
      .map(([, [left, right]]) => left.length + right.length);
    await expectWithinBudget(() => sizes.sum(), 2 * ROWS);
  }, 120_000);

  it("cartesian", async () => {
    const left = vc.range(0, ROWS, 1, PARTITIONS).map(text);
    await expectWithinBudget(() => left.cartesian(vc.range(0, 3, 1, 2)).count(), 3 * ROWS);
  }, 120_000);

  it("cogroup of two sides that are both larger than memory", async () => {
    const others = rows().mapValues((value) => `other ${value}`);
    const sizes = rows()
      .cogroup(others, 4)
      .map(([, [left, right]]) => left.length * right.length);
    await expectWithinBudget(() => sizes.sum(), KEYS * (ROWS / KEYS) ** 2);
  }, 120_000);

  it("cartesian whose right side is larger than memory", async () => {
    const right = vc.range(0, ROWS, 1, 1).map(text);
    const pairs = vc.range(0, 3, 1, 1).cartesian(right);
    const numbers = pairs.map(([left, value]) => left * ROWS + Number.parseInt(value, 10));
    await expectWithinBudget(
      () => numbers.stats().then(({ count, sum, max }) => [count, sum, max]),
      [3 * ROWS, (3 * ROWS * (3 * ROWS - 1)) / 2, 3 * ROWS - 1],
    );
    expect(spilled).toBeGreaterThan(25 << 20);
  }, 120_000);

  it("one key with all the rows", async () => {
    const one = vc
      .range(0, 2_000_000, 1, PARTITIONS)
      .map((index) => ["the key", index])
      .groupByKey(2);
    await expectWithinBudget(() => one.map(([, values]) => values.length).collect(), [2_000_000]);
  }, 120_000);

  // The exchanges of SQL have such rows.
  it("a shuffle of rows of 4 MiB", async () => {
    const pieces = vc.range(0, 200, 1, 1).map((index) => [index, new Uint8Array(4 << 20).fill(1)] as const);
    const lengths = pieces.partitionBy(new HashPartitioner(4)).map(([, bytes]) => bytes.length);
    await expectWithinBudget(() => lengths.sum(), 200 * (4 << 20));
  }, 120_000);

  it("a cached RDD", async () => {
    const cached = rows().cache();
    await expectWithinBudget(async () => [await cached.count(), await cached.count()], [ROWS, ROWS]);
    await cached.unpersist();
  }, 120_000);
});
