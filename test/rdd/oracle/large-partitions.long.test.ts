/** A large partition of a text file is computed by exactly one task, so functions can keep state across its rows. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { withModifiedCaptures } from "../../kit/masters.ts";

const LINES = 36_000;
const KEYS = 7;
const directory = mkdtempSync(join(tmpdir(), "volley-shared-"));
const path = join(directory, "long.txt");
writeFileSync(path, Array.from({ length: LINES }, (_, i) => `${i} ${"é".repeat(480 + (i % 40))}\n`).join(""));
afterAll(() => rmSync(directory, { recursive: true }));

const numbers = Array.from({ length: LINES }, (_, i) => i);
const groups = Array.from({ length: KEYS }, (_, key) => [key, numbers.filter((i) => i % KEYS === key)]);

withModifiedCaptures("a text file with two 17 MiB partitions", (context) => {
  const keyed = () =>
    context()
      .textFile(path, 2)
      .map((line): [number, number] => [Number.parseInt(line, 10) % KEYS, Number.parseInt(line, 10)]);
  const tasksOf = async (rdd: { explain(): Promise<string> }) => /(\d+) tasks.*, writes/.exec(await rdd.explain())?.[1];

  it("is written to a shuffle by one task per partition, each value once and in order", {
    timeout: 60_000,
  }, async () => {
    const grouped = keyed().groupByKey(3);
    expect(await keyed().getNumPartitions()).toBe(2);
    expect(await tasksOf(grouped)).toBe("2");
    expect((await grouped.collect()).sort(([a], [b]) => a - b)).toEqual(groups);
  });

  it("returns the same rows to actions, with one task per partition", { timeout: 60_000 }, async () => {
    const rows = keyed().values();
    const tasks = () => context().summary().tasks;
    const before = tasks();
    expect(await rows.collect()).toEqual(numbers);
    expect(tasks() - before).toBe(2);
    expect(await rows.count()).toBe(LINES);
    expect(await rows.reduce((a, b) => Math.max(a, b))).toBe(LINES - 1);
    expect(await rows.max()).toBe(LINES - 1);
    expect(await rows.takeOrdered(3)).toEqual([0, 1, 2]);
    expect(await keyed().countByKey()).toEqual(new Map(groups.map(([key, all]) => [key, (all as number[]).length])));
    expect(
      await rows
        .zipWithIndex()
        .filter(([row, index]) => row !== index)
        .count(),
    ).toBe(0);
    expect(await rows.fold(1, (a, b) => Math.max(a, b))).toBe(LINES - 1);
  });

  it("is not split for mapPartitions or in the cache", { timeout: 60_000 }, async () => {
    const sizes = keyed().mapPartitions((rows) => [[0, [...rows].length]] as [number, number][]);
    expect(await tasksOf(sizes.groupByKey(1))).toBe("2");
    const [[, counts]] = (await sizes.groupByKey(1).collect()) as [[number, number[]]];
    expect([counts.length, counts.reduce((a, b) => a + b)]).toEqual([2, LINES]);
    expect(await tasksOf(keyed().cache().groupByKey(1))).toBe("2");
  });

  it("is not split for stateful functions", { timeout: 60_000 }, async () => {
    let row = 0;
    const seen = new Set<number>();
    const next = () => row++;
    const counted = keyed().map(([key]): [number, number] => [key, next()]);
    const first = keyed().filter(([key]) => !seen.has(key) && seen.add(key) !== undefined);
    expect(await counted.filter(([, at]) => at === 0).count()).toBe(2);
    expect(await first.count()).toBe(2 * KEYS);
  });

  it("reports the original partition in errors, and can be persisted after a failed job", {
    timeout: 60_000,
  }, async () => {
    const rows = keyed();
    const limit = context().broadcast({ fails: true });
    const last = LINES - 1;
    const grouped = rows
      .filter(([, i]) => {
        if (limit.value.fails && i === last) throw new Error("the last line");
        return true;
      })
      .groupByKey(2);
    await expect(grouped.count()).rejects.toMatchObject({ code: "USER_FUNCTION_FAILED", details: { partition: 1 } });
    rows.cache();
    await expect(grouped.count()).rejects.toMatchObject({ details: { partition: 1 } });
    await rows.unpersist();
  });
});
