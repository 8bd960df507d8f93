/**
 * Ways to run out of memory in a user function. Each fails with OUT_OF_MEMORY and reports what held the memory, after
 * one retry with an executor to itself. Concurrent jobs stay correct, and the next job works. Depending on the pattern,
 * V8 terminates the thread or the process, or the executor stops itself.
 */

import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { VolleyContext, VolleyError } from "volley";

let vc: VolleyContext;
/** The number of attempts that ran out of memory. */
let ranOut = 0;
beforeAll(async () => {
  vc = await VolleyContext.create({ master: "local-cluster[1,2,64]", progress: false, logLevel: "silent" });
  vc.addListener({ onTaskEnd: ({ code }) => void (ranOut += Number(code === "OUT_OF_MEMORY")) });
  await vc.range(0, 2, 1, 2).count();
});
afterAll(() => vc.stop());

const patterns: readonly (readonly [string, (x: number) => unknown])[] = [
  [
    "a growing Map",
    (x) => {
      const map = new Map<number, object>();
      for (let i = x; ; i++) map.set(i, { i });
    },
  ],
  [
    "huge arrays",
    (x) => {
      const all: number[][] = [];
      for (;;) all.push(new Array<number>(3e7).fill(x));
    },
  ],
  [
    "a sort of twenty million",
    (x) => {
      const all: unknown[] = [];
      for (;;) all.push(Array.from({ length: 2e7 }, (_, i) => ((i * 7919) % 20_000_003) + x).sort((a, b) => a - b));
    },
  ],
  [
    "the split of a huge string",
    (x) => {
      const all: unknown[] = [];
      for (;;) all.push(`${x} `.repeat(2e7).split(" "));
    },
  ],
  [
    "many small objects",
    (x) => {
      const all: object[] = [];
      for (let i = x; ; i++) all.push({ i, next: { i } });
    },
  ],
  [
    "strings",
    (x) => {
      const all: string[] = [];
      for (let i = x; ; i++) all.push(`${i}`.repeat(2000).toUpperCase());
    },
  ],
  [
    "typed arrays",
    (x) => {
      const all: unknown[] = [];
      for (;;) all.push(new Float64Array(1 << 20).fill(x));
    },
  ],
  [
    "Buffers",
    (x) => {
      const all: unknown[] = [];
      for (;;) all.push(Buffer.alloc(4 << 20, x));
    },
  ],
  [
    "long integers",
    (x) => {
      const all: bigint[] = [];
      for (let i = x; ; i++) all.push(2n ** BigInt(100_000 + i));
    },
  ],
  [
    "a growing Set of strings",
    (x) => {
      const set = new Set<string>();
      for (let i = x; ; i++) set.add(`the string number ${i}`);
    },
  ],
];

describe("a function that exhausts memory", () => {
  it.each(patterns)(
    "%s",
    async (_, hoard) => {
      ranOut = 0;
      const bystander = vc.range(0, 20, 1, 20).map((i) => i * 2);
      const bystanderSum = bystander.sum();
      const error: unknown = await vc
        .parallelize([1], 1)
        .map((x) => hoard(x))
        .collect()
        .catch((reason: unknown) => reason);
      expect(VolleyError.is(error, "OUT_OF_MEMORY"), String(error)).toBe(true);
      const { message, details } = error as VolleyError;
      expect(message).toMatch(/ran out of memory|exceeded the memory limit/);
      expect(message).toMatch(/(of at most 256 MiB|limited to 256 MiB|in buffers).*with a budget of 64 MiB/);
      expect(Number(/its heap had (\d+) MiB/.exec(message)?.[1] ?? 128)).toBeGreaterThanOrEqual(128);
      expect(message).toContain("Raise executorMemoryMiB");
      expect(message.split("\n").length).toBeLessThanOrEqual(12);
      expect([details.operator, details.place?.file]).toEqual(["map", import.meta.filename]);
      // The retry may have a later attempt number, if an attempt was lost with the process that the first one filled.
      expect(ranOut).toBe(2);
      expect(await bystanderSum).toBe(380);
      expect(await bystander.sum()).toBe(380);
    },
    120_000,
  );
});

it("a hash table that fills the heap is reported with its operator and row count", async () => {
  const big = vc.range(0, 60, 1, 1).flatMap((i) => Array.from({ length: 1_000 }, (_, j) => [`${i} ${j}`, i]));
  // The table's size is sampled while its entries are small, and it is far too large before the next sample.
  const combined = big.aggregateByKey(
    { all: [] as unknown[] },
    (zero, value) => {
      zero.all.push(value < 5 ? value : new Array(2_000_000).fill(value));
      return zero;
    },
    (a) => a,
    1,
  );
  const error: unknown = await combined.count().catch((reason: unknown) => reason);
  expect(VolleyError.is(error, "OUT_OF_MEMORY"), String(error)).toBe(true);
  expect((error as VolleyError).message).toMatch(/a table of \d+ rows used about \d+ MiB/);
}, 120_000);
