import { describe, expect, it } from "vitest";
import { LocalContext } from "../testing/local-context.js";

const ROWS = 3000;
const KEYS = 70;

/** What a Map of the same functions gives. */
function merged<V, C>(valueOf: (i: number) => V, create: (value: V) => C, merge: (total: C, value: V) => C) {
  const totals = new Map<number, C>();
  for (let i = 0; i < ROWS; i++) {
    const known = totals.get(i % KEYS);
    totals.set(i % KEYS, known === undefined ? create(valueOf(i)) : merge(known, valueOf(i)));
  }
  return [...totals];
}

describe("numbers that a function merges part by part lie side by side", () => {
  const vc = new LocalContext(2);
  const rows = <V>(valueOf: (i: number) => V) =>
    vc.range(0, ROWS, 1, 1).map((i): [number, V] => [i % KEYS, valueOf(i)]);

  it("in objects and arrays, whatever number they are", async () => {
    const odd = (i: number) => [0, -0, Number.NaN, 0.1, 2 ** 53, Number.NEGATIVE_INFINITY, 7][(i * 31) % 7] as number;
    type Stats = { n: number; sum: number; min: number; last: number; first: number };
    const zero: Stats = { n: 0, sum: 0, min: Number.POSITIVE_INFINITY, last: 0, first: 1 };
    const add = (a: Stats, v: number) => ({
      n: a.n + 1,
      sum: a.sum + v,
      min: Math.min(a.min, v),
      last: v,
      first: a.first,
    });
    const stats = rows(odd).aggregateByKey(zero, add, (a, b) => ({
      n: a.n + b.n,
      sum: a.sum + b.sum,
      min: Math.min(a.min, b.min),
      last: b.last,
      first: a.first,
    }));
    expect(await stats.explain()).toContain("t.roomForParts(");
    expect(await stats.collect()).toEqual(merged(odd, (v) => add(zero, v), add));
    const pairs = rows((i): [number, number] => [i / 4, 1]).reduceByKey(([a, m], [b, n]) => [a + b, m + n]);
    expect(await pairs.collect()).toEqual(
      merged(
        (i) => [i / 4, 1] as const,
        (pair) => pair as readonly [number, number],
        ([a, m], [b, n]) => [a + b, m + n] as const,
      ),
    );
  });

  it("until one of them is something else, and after that too", async () => {
    for (const from of [0, KEYS, 2 * KEYS, 5 * KEYS + 3, ROWS - KEYS]) {
      const valueOf = (i: number) => ({ n: 1, last: (i >= from && i % 3 === 0 ? `text ${i}` : i) as number | string });
      const merge = (a: { n: number; last: number | string }, b: { n: number; last: number | string }) => ({
        n: a.n + b.n,
        last: b.last,
      });
      expect(await rows(valueOf).reduceByKey(merge).collect()).toEqual(merged(valueOf, (value) => value, merge));
    }
  });
});
