/** The pool of typed arrays needs captured closures, so it is tested on executors. The fuzzer has the hard cases. */

import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { mapBatches, packVectors, VolleyContext } from "volley";

const ROWS = 1_000;
let vc: VolleyContext;

beforeAll(async () => {
  vc = await VolleyContext.create({ master: "local[1]" });
});
afterAll(() => vc.stop());

const vectorOf = (i: number) => new Float64Array(16).fill(i);
const vectors = () => vc.range(0, ROWS, 1, 1).map(vectorOf);

describe("arrayPooling", () => {
  it("reuses the arrays that the state does not hold", async () => {
    const doubled = vectors()
      .cache()
      .map((x) => x.map((v) => 2 * v));
    type State = { first: Float64Array | null; last: Float64Array | null };
    const zero: State = { first: null, last: null };
    const keepEnds = (state: State, x: Float64Array) => ({ ...state, first: state.first ?? x, last: x });
    const { first, last } = await doubled.aggregate(zero, keepEnds, (_, state) => state);
    expect([first, last]).toEqual([vectorOf(0), vectorOf(2 * (ROWS - 1))]);
    expect(await doubled.explain()).toContain("arrayPooling");
    expect(await doubled.collect()).toEqual(Array.from({ length: ROWS }, (_, i) => vectorOf(2 * i)));
  });

  it("returns the same results when typed arrays begin only after many plain ones", async () => {
    const rows = vc.range(0, 3000, 1, 1).map((i) => (i < 2000 ? (Array(16).fill(i) as never) : vectorOf(i)));
    const sum = await rows.map((x) => x.map((v) => 2 * v)).reduce((a, b) => b.map((v, d) => v + a[d]!));
    expect(sum).toEqual(vectorOf(3000 * 2999));
  });

  it("reuses the arrays that the states of reduceByKey do not hold", async () => {
    const pairs = vectors()
      .cache()
      .map((x): [number, [Float64Array, Float64Array]] => [x[0]! % 2, [x.slice(), x]]);
    const reduced = pairs.reduceByKey(([first, sum], [, x]) => [first, sum.map((v, d) => v + x[d]!)]);
    expect(await reduced.explain()).toContain("arrayPooling");
    expect(new Map(await reduced.collect())).toEqual(
      new Map([0, 1].map((key) => [key, [vectorOf(key), vectorOf((ROWS / 2) * (ROWS / 2 - 1 + key))]])),
    );
  });

  it("does not apply to a function that can keep an array", async () => {
    const kept: Float64Array[] = [];
    expect(await vectors().explain()).toContain("arrayPooling");
    const keeping = vectors().map((x) => (kept[0] ??= x));
    expect(await keeping.explain()).not.toContain("arrayPooling");
  });

  it("reports the error of the function as it was written", async () => {
    const failing = vc.range(0, ROWS, 1, 1).map((i) => (i === 500 ? ({} as Float64Array) : vectorOf(i)));
    await expect(failing.map((row) => row.map((v) => v + 1)).reduce((a) => a)).rejects.toMatchObject({
      cause: { message: "row.map is not a function", stack: expect.not.stringContaining("ArrayPool.map") },
    });
  });

  it("advises against allocations that it cannot pool", async () => {
    const numbers = vc.range(0, 100_000, 1, 1).cache();
    await numbers.count();
    await numbers.map(vectorOf).reduce((a) => a);
    const pairs = numbers.map((i): [number, Float64Array] => [i % 2, vectorOf(i)]);
    await pairs.groupByKey().count();
    // The pool handles `map`, but not `from` with a callback.
    await numbers.map((i) => Float64Array.from({ length: 16 }, () => i)).reduce((a) => a.map((v) => v));
    const site = expect.stringMatching(/^map at array-pooling.test.ts:\d+/);
    const advice = { rule: "typed-array-per-row", site };
    await expect.poll(() => vc.summary().advice).toMatchObject([advice, advice]);
  });
});

describe("packVectors", () => {
  it("keeps all vectors and labels in order, across blocks and partitions", async () => {
    const points = vc.range(0, 9_000, 1, 2).map((i): [number, number[]] => [-i - 1, [i, i + 0.5]]);
    const rows = mapBatches(packVectors(points).cache(), function* (batches) {
      for (const batch of batches)
        for (const { rowCount, size, values, labels } of batch.rows())
          for (let i = 0; i < rowCount; i++) yield [labels[i], [...values.subarray(i * size, (i + 1) * size)]];
    });
    expect(await rows.collect()).toEqual(await points.collect());
  });

  it("packs vectors without labels, also from an asynchronous step, and makes no empty block", async () => {
    const rows = vc.parallelize([Float32Array.of(1, 2)], 2).mapAsync(async (vector) => vector);
    const block = { rowCount: 1, size: 2, values: Float64Array.of(1, 2), labels: new Float64Array(0) };
    expect(await packVectors(rows).collect()).toEqual([block]);
  });

  it.each([
    [[1, 2, 3], "a vector has 3 elements, but an earlier one has 2"],
    [[null, 2], "an element must be a number, but is null"],
    [[1, [1, 2]], "either all rows or none must have a label"],
    ["12", "each row must be an array of numbers"],
  ])("rejects the row %j", async (row, problem) => {
    const rows = vc.parallelize([[1, 2], row] as number[][], 1);
    const message = expect.stringContaining(problem);
    await expect(packVectors(rows).count()).rejects.toMatchObject({ code: "INVALID_DATA", message });
  });
});
