import { LocalContext } from "@volley/testkit/engine/local-context.js";
import { expect, it } from "vitest";
import { CHUNK_ROWS, ChunkedRows } from "./chunked-rows.js";

it.each([0, 1, CHUNK_ROWS - 1, CHUNK_ROWS, 2 * CHUNK_ROWS + 1])(
  "%i rows reach a partition function",
  async (length) => {
    const rows = Array.from({ length }, (_, i) => (i % 5 === 0 ? undefined : i));
    const all = new LocalContext(1).parallelize(rows, 1).mapPartitions((given) => [[...given], [...given]]);
    expect(await all.explain()).toContain("oneByOne");
    expect(await all.collect()).toEqual([rows, []]);
  },
);

it("range and shuffle rows are also delivered in chunks", async () => {
  const count = 2 * CHUNK_ROWS + 1;
  const numbers = new LocalContext(1).range(0, count, 1, 1);
  for (const rdd of [numbers, numbers.distinct(), numbers.repartition(1)]) {
    const all = rdd.mapPartitions((given) => [...given]);
    expect(await all.explain()).toContain("oneByOne");
    expect(await all.collect()).toEqual([...Array(count).keys()]);
  }
  const sums = numbers
    .map((n): [number, number] => [n, n])
    .reduceByKey((a, b) => a + b)
    .mapPartitions((given) => [...given]);
  expect(await sums.explain()).toContain("oneByOne");
  expect(await sums.collect()).toEqual(Array.from({ length: count }, (_, n) => [n, n]));
});

it("user functions are not called for rows that were not requested", async () => {
  const first = new LocalContext(1)
    .parallelize(["1", "{"], 1)
    .map((text) => JSON.parse(text))
    .mapPartitions(([one]) => [one]);
  expect(await first.collect()).toEqual([1]);
});

it("a reader that stops early closes the chunk source", () => {
  const chunks = (function* () {
    yield [1, 2];
    yield [3];
  })();
  const rows = new ChunkedRows(chunks);
  const [first] = rows;
  expect([first, [...chunks], [...rows]]).toEqual([1, [], []]);
});
