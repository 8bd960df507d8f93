/**
 * The chaos workloads: jobs over synthetic rows, each with an expected answer computed with arrays. Answers are
 * JSON-serializable, so that the victim's process can report them without loss.
 */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { StorageLevel, type VolleyContext, VolleyError } from "volley";

export interface Workload {
  /** The approximate number of task starts and ends in a run without failures. Faults are scheduled on this scale. */
  readonly ticks: number;
  /** The run may write to `directory`. */
  run(vc: VolleyContext, directory: string): Promise<unknown>;
  expected(): unknown;
}

const ROWS = 24_000;
const PARTITIONS = 8;
const REDUCERS = 5;
const ROUNDS = 5;

/** Returns a pseudo-random number from 0 to 2^32 - 1. */
function scramble(value: number): number {
  let bits = Math.imul(value ^ 0x9e3779b9, 0x85ebca6b);
  bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35);
  return (bits ^ (bits >>> 16)) >>> 0;
}

/** Waits now and then, so that tasks last long enough to be hit. */
function slowly(value: number): number {
  if (value % 1_000 === 0) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
  let result = value;
  for (let round = 0; round < 20; round++) result = scramble(result + round);
  return result;
}

const indices = (): number[] => Array.from({ length: ROWS }, (_, index) => index);
const wordOf = (index: number) => `word-${slowly(index) % 997}`;
const byStringKey = (a: readonly unknown[], b: readonly unknown[]) => (String(a[0]) < String(b[0]) ? -1 : 1);

function counted(words: readonly string[]): [string, number][] {
  const counts = new Map<string, number>();
  for (const word of words) counts.set(word, (counts.get(word) ?? 0) + 1);
  return [...counts].sort(byStringKey);
}

/** Values of each key in the order of the rows. */
function grouped(rows: readonly (readonly [string, number])[]): Map<string, number[]> {
  const groups = new Map<string, number[]>();
  for (const [key, value] of rows) {
    const values = groups.get(key);
    if (values === undefined) groups.set(key, [value]);
    else values.push(value);
  }
  return groups;
}

const wordCount: Workload = {
  ticks: 26,
  async run(vc) {
    const counts = vc
      .range(0, ROWS, 1, PARTITIONS)
      .map((index) => [wordOf(index), 1])
      .reduceByKey((a, b) => a + b, REDUCERS);
    return (await counts.collect()).sort(byStringKey);
  },
  expected: () => counted(indices().map(wordOf)),
};

const join_: Workload = {
  ticks: 42,
  async run(vc) {
    const left = vc.range(0, ROWS, 1, PARTITIONS).map((index) => [wordOf(index), index]);
    const right = vc.range(0, 997, 1, 4).map((number) => [`word-${number}`, slowly(number)]);
    const sums = left.join(right, REDUCERS).mapValues(([a, b]) => a + (b % 1000));
    return (await sums.reduceByKey((a, b) => a + b).collect()).sort(byStringKey);
  },
  expected() {
    const groups = grouped(indices().map((index) => [wordOf(index), index] as const));
    const sums = [...groups].map(([word, values]) => {
      const other = slowly(Number(word.slice(5))) % 1000;
      return [word, values.reduce((sum, value) => sum + value + other, 0)];
    });
    return sums.sort(byStringKey);
  },
};

const sort: Workload = {
  ticks: 42,
  run: async (vc) =>
    vc
      .range(0, ROWS, 1, PARTITIONS)
      .map(slowly)
      .sortBy((value) => value, { numPartitions: REDUCERS })
      .collect(),
  expected: () =>
    indices()
      .map(slowly)
      .sort((a, b) => a - b),
};

const cachedIteration: Workload = {
  ticks: (ROUNDS + 1) * PARTITIONS * 2,
  async run(vc) {
    const values = vc.range(0, ROWS, 1, PARTITIONS).map(slowly).persist(StorageLevel.MEMORY_ONLY);
    const sums: number[] = [];
    for (let round = 1; round <= ROUNDS; round++) sums.push(await values.map((value) => value % (round * 7)).sum());
    return sums;
  },
  expected() {
    const values = indices().map(slowly);
    return Array.from({ length: ROUNDS }, (_, index) =>
      values.reduce((sum, value) => sum + (value % ((index + 1) * 7)), 0),
    );
  },
};

const groupByKey: Workload = {
  ticks: 26,
  async run(vc) {
    const groups = vc
      .range(0, ROWS, 1, PARTITIONS)
      .map((index) => [wordOf(index), index])
      .groupByKey(REDUCERS);
    return (await groups.collect()).sort(byStringKey);
  },
  expected: () => [...grouped(indices().map((index) => [wordOf(index), index] as const))].sort(byStringKey),
};

const saveAsTextFile: Workload = {
  ticks: 16,
  async run(vc, directory) {
    const target = join(directory, "saved");
    await vc.range(0, ROWS, 1, PARTITIONS).map(wordOf).saveAsTextFile(target);
    return linesOfSaved(target);
  },
  expected: () => indices().map(wordOf),
};

/** Rows get random keys. Every attempt must partition them identically, or rows would be duplicated and lost. */
const randomPlaces: Workload = {
  ticks: 26,
  async run(vc) {
    const placed = vc.range(0, ROWS, 1, PARTITIONS).map((index) => [Math.floor(Math.random() * 997), slowly(index)]);
    const values = await placed
      .groupByKey(REDUCERS)
      .flatMap(([, group]) => group)
      .collect();
    return values.sort((a, b) => a - b);
  },
  expected: () => sort.expected(),
};

/** Rows get keys from the clock, so no two attempts agree. Each row must still appear exactly once. */
const clockPlaces: Workload = {
  ticks: 26,
  async run(vc) {
    const placed = vc
      .range(0, ROWS, 1, PARTITIONS)
      .map((index) => [Math.floor(performance.now() * 1e3) % 997, slowly(index)]);
    const values = await placed
      .groupByKey(REDUCERS)
      .flatMap(([, group]) => group)
      .collect();
    return values.sort((a, b) => a - b);
  },
  expected: () => sort.expected(),
};

/**
 * Reads two shuffles with one job per partition, and counts with an accumulator in an action. Both must be exact,
 * whichever executors die during or between the jobs.
 */
const iterator: Workload = {
  ticks: 60,
  async run(vc) {
    const sums = vc
      .range(0, ROWS, 1, PARTITIONS)
      .map((index) => [slowly(index) % 997, index])
      .reduceByKey((a, b) => a + b, REDUCERS)
      .map(([key, sum]) => [key % 10, sum])
      .groupByKey(REDUCERS);
    let sum = 0;
    for await (const [, group] of sums.toLocalIterator()) for (const value of group) sum += value;
    const seen = vc.longAccumulator();
    await sums.foreach(([, group]) => seen.add(group.length));
    return [sum, seen.value];
  },
  expected: () => [(ROWS * (ROWS - 1)) / 2, new Set(indices().map((index) => slowly(index) % 997)).size],
};

const SLOW_ROWS = 150;

/** All slow rows are in the first partition, so idle slots hold some of them while the others' tasks end. */
const stolenRows: Workload = {
  ticks: 16,
  async run(vc) {
    const calls = vc.longAccumulator();
    const rows = vc.range(0, ROWS).filter((index) => index < SLOW_ROWS);
    const cancelled = rows.foreach((index) => void slowly(1_000 * index), { signal: AbortSignal.timeout(400) });
    await cancelled.catch((error: unknown) => {
      if (!VolleyError.is(error, "CANCELLED")) throw error;
    });
    const values = rows.map((index) => {
      calls.add(1);
      return slowly(1_000 * index);
    });
    return [await values.sortBy((value) => value).collect(), calls.value];
  },
  expected: () => [
    Array.from({ length: SLOW_ROWS }, (_, index) => slowly(1_000 * index)).sort((a, b) => a - b),
    SLOW_ROWS,
  ],
};

/** The lines of a directory of saved text, read without Volley. */
export function linesOfSaved(target: string): string[] {
  const parts = readdirSync(target).filter((name) => name.startsWith("part-"));
  const text = parts.sort().map((name) => readFileSync(join(target, name), "utf8"));
  return text.join("").split("\n").slice(0, -1);
}

export const WORKLOADS = {
  wordCount,
  join: join_,
  sort,
  cachedIteration,
  groupByKey,
  saveAsTextFile,
  randomPlaces,
  clockPlaces,
  iterator,
  stolenRows,
} as const satisfies Record<string, Workload>;
export type WorkloadName = keyof typeof WORKLOADS;
