import * as fc from "fast-check";
import { expect, it } from "vitest";
import { PairsBatch } from "../../columnar/pairs-batch.js";
import { keysOf, valuesOf } from "../../kernels/hash/pair-columns.js";
import { compareValues, isGreater } from "../../lib/keys/ordering.js";
import { mergeRuns } from "./merge-runs.js";

type Pair = readonly [key: unknown, value: string];

const byKey = (a: Pair, b: Pair): number => compareValues(a[0], b[0]);

function* batchesOf(pairs: readonly Pair[], rows: number): Generator<PairsBatch> {
  for (let from = 0; from < pairs.length; from += rows) {
    const some = pairs.slice(from, from + rows);
    yield new PairsBatch([], []);
    yield new PairsBatch(
      some.map(([key]) => key),
      some.map(([, value]) => value),
    );
  }
}

it.each<[string, fc.Arbitrary<unknown>]>([
  ["numbers", fc.constantFrom(-1, -0, 0, 0.5, 3, Number.POSITIVE_INFINITY, Number.NaN)],
  ["strings", fc.string({ unit: fc.constantFrom("a", "é", "\uffff", "😀"), maxLength: 3 })],
  ["tuples", fc.tuple(fc.nat(3), fc.nat(3))],
])("merging runs of %s matches a stable sort of all rows", async (_, key) => {
  const keysOfRuns = fc.array(fc.array(key, { maxLength: 500, size: "max" }));
  await fc.assert(
    fc.property(keysOfRuns, fc.integer({ min: 1, max: 300 }), (keys, rows) => {
      const runs = keys.map((ofRun, run) => ofRun.map((one, i): Pair => [one, `${run}/${i}`]).sort(byKey));
      const merged = [
        ...mergeRuns(
          runs.map((run) => batchesOf(run, rows)),
          isGreater,
        ),
      ];
      const pairs = merged.flatMap((batch) => Array.from(keysOf(batch), (one, i) => [one, valuesOf(batch)[i]]));
      expect(pairs).toEqual(runs.flat().sort(byKey));
    }),
    { seed: 8, numRuns: 30 },
  );
});
