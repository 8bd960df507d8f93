/**
 * Runs wide operators over four times a memory budget that is large compared with Node itself. The result must be
 * correct, and the process must stay within 130% of the budget. To use another budget: `WIDE_MEMORY_MIB=512 npm test
 * -- test/runtime/faults/large-memory`.
 */

import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { VolleyContext } from "volley";
import { takePeakMiB } from "../../kit/peak-memory.js";

const BUDGET_MIB = Number(process.env.WIDE_MEMORY_MIB ?? 256);
const SHARE_MAX = 1.3;
const PARTITIONS = 16;
/** At 270 bytes per row, this is four times the budget. */
const ROWS = Math.ceil((4 * BUDGET_MIB * 2 ** 20) / 270 / 10) * 10;
const KEYS = ROWS / 10;

let vc: VolleyContext;
let lost = 0;
beforeAll(async () => {
  vc = await VolleyContext.create({ master: `local-cluster[1,2,${BUDGET_MIB}]`, progress: false });
  vc.addListener({ onExecutorRemoved: () => lost++ });
  await vc.range(0, 1, 1, 1).count();
});
afterAll(() => vc.stop());

const text = (index: number) => `${index}-${"abcdefghijklmnopqrstuvwxyz".repeat(10)}`;
const strings = () => vc.range(0, ROWS, 1, PARTITIONS).map(text);
const rows = () => vc.range(0, ROWS, 1, PARTITIONS).map((index): [number, string] => [index % KEYS, text(index)]);

/** Enough reducers that each partition fits in a fraction of the budget, as any engine requires. */
const REDUCERS = 16;

interface Case {
  readonly name: string;
  job(): Promise<unknown>;
  readonly answer: unknown;
}

const MANY_NUMBERS = 20_000_000;

const CASES: readonly Case[] = [
  {
    name: "five million rows under one key",
    job: () =>
      vc
        .range(0, 5_000_000, 1, PARTITIONS)
        .map((index) => ["the key", index])
        .groupByKey(2)
        .map(([, values]) => values.length)
        .collect(),
    answer: [5_000_000],
  },
  {
    name: "groupByKey",
    job: () =>
      rows()
        .groupByKey(REDUCERS)
        .map(([, values]) => values.length)
        .sum(),
    answer: ROWS,
  },
  {
    name: `reduceByKey of ${MANY_NUMBERS / 1e6} million distinct numbers`,
    job: () =>
      vc
        .range(0, MANY_NUMBERS, 1, PARTITIONS)
        .map((index): [number, number] => [(index * 7919) % 20_000_003, 1])
        .reduceByKey((a, b) => a + b, REDUCERS)
        .values()
        .sum(),
    answer: MANY_NUMBERS,
  },
  {
    name: "reduceByKey of distinct strings",
    job: () =>
      strings()
        .map((value): [string, number] => [value, 1])
        .reduceByKey((a, b) => a + b, REDUCERS)
        .count(),
    answer: ROWS,
  },
  { name: "distinct", job: () => strings().distinct(REDUCERS).count(), answer: ROWS },
  {
    name: "sortBy",
    job: () =>
      strings()
        .sortBy((value) => value, { numPartitions: REDUCERS })
        .mapPartitions(function* (values) {
          let last = "";
          let count = 0;
          for (const value of values) {
            if (value < last) throw new Error("out of order");
            last = value;
            count++;
          }
          yield count;
        })
        .sum(),
    answer: ROWS,
  },
  {
    name: "join of two sides that are both larger than memory",
    job: () =>
      rows()
        .join(
          vc.range(0, KEYS, 1, PARTITIONS).map((key): [number, string] => [key, text(key).repeat(10)]),
          REDUCERS,
        )
        .filter(
          ([key, [left, right]]) => Number.parseInt(left, 10) % KEYS === key && Number.parseInt(right, 10) === key,
        )
        .count(),
    answer: ROWS,
  },
  {
    name: "cogroup of two sides that are both larger than memory",
    job: () =>
      rows()
        .cogroup(
          rows().mapValues((value) => `other ${value}`),
          REDUCERS,
        )
        .map(([, [left, right]]) => left.length * right.length)
        .sum(),
    answer: KEYS * 100,
  },
  {
    name: "cartesian whose right side is larger than memory",
    job: () => vc.range(0, 3, 1, 1).cartesian(strings().coalesce(1)).count(),
    answer: 3 * ROWS,
  },
  {
    name: "cartesian whose right side is a shuffle that spilled",
    job: () =>
      vc
        .range(0, 2, 1, 1)
        .cartesian(rows().groupByKey(REDUCERS))
        .map(([left, [, values]]) => left * values.length)
        .sum(),
    answer: ROWS,
  },
];

describe.runIf(process.platform === "linux")(`four times ${BUDGET_MIB} MiB`, () => {
  for (const { name, job, answer } of CASES) {
    it(name, { timeout: 600_000 }, async () => {
      takePeakMiB(vc);
      const startedAt = performance.now();
      expect(await job()).toEqual(answer);
      const peak = takePeakMiB(vc);
      const seconds = (performance.now() - startedAt) / 1000;
      process.stdout.write(`    ${name}: peak ${Math.round(peak)} MiB, ${seconds.toFixed(1)} s\n`);
      expect(lost).toBe(0);
      expect(peak).toBeLessThan(BUDGET_MIB * SHARE_MAX);
    });
  }
});
