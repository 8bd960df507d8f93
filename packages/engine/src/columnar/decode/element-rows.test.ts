import { LocalContext } from "@volley/testkit/engine/local-context.js";
import { expect, it } from "vitest";

const ROWS = 1000;

const VALUES: Record<string, (i: number) => unknown> = {
  objects: (i) => ({ id: i, name: `n${i % 9}`, tags: [i, `${i}`] }),
  "objects, some of them null": (i) => (i % 10 === 0 ? null : { id: i }),
  "objects that lack fields": (i) => (i % 3 === 0 ? { id: i } : { id: i, note: "x" }),
  strings: (i) => `text ${i}`,
  numbers: (i) => i / 4,
  nothing: () => undefined,
  "values of many kinds": (i) => [i, `t${i}`, null, { i }, [i]][i % 5],
  dates: (i) => new Date(i),
};

it.each(Object.keys(VALUES))("values of pairs become rows by copying columns: %s", async (kind) => {
  const valueOf = VALUES[kind]!;
  const sorted = new LocalContext(2)
    .range(0, ROWS, 1, 3)
    .map((i) => [(i * 7) % ROWS, valueOf(i)] as [number, unknown])
    .sortByKey();
  const expected = Array.from({ length: ROWS }, (_, i) => [(i * 7) % ROWS, valueOf(i)] as const).sort(
    ([a], [b]) => a - b,
  );
  expect(await sorted.values().explain()).toContain("t.batches.elementRows(");
  expect(await sorted.values().collect()).toEqual(expected.map(([, value]) => value));
  const some = sorted.filter(([key]) => key % 2 === 0).values();
  expect(await some.collect()).toEqual(expected.filter(([key]) => key % 2 === 0).map(([, value]) => value));
});

it("a value that a function has mutated keeps the mutation", async () => {
  const raised = new LocalContext(2)
    .range(0, ROWS, 1, 2)
    .map((i): [number, { n: number }] => [i, { n: i }])
    .sortByKey()
    .filter(([, value]) => {
      value.n += 1;
      return value.n > 10;
    })
    .values();
  expect(await raised.collect()).toEqual(Array.from({ length: ROWS - 10 }, (_, i) => ({ n: i + 11 })));
});
