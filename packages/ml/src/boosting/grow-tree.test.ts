import { expect, it } from "vitest";
import { createRandom } from "../math/random.js";
import { growTree } from "./grow-tree.js";
import { type BoostedBlock, type BoostingPlan, histogramOffsets, type NodeSplit } from "./plan.js";
import { TreeRows } from "./tree-rows.js";

const ROWS = 500;
const SIZE = 4;

function randomBlock(partition: number): BoostedBlock {
  const random = createRandom(partition);
  const bins = new Uint8Array(ROWS * SIZE).map(() => 12 * random());
  // Sums of integers are exact in any order.
  const descentOf = (row: number) => Math.round(bins[row * SIZE]! * (bins[row * SIZE + 1]! % 3) + 9 * random());
  const derivatives = new Float64Array(2 * ROWS).map((_, at) => (at % 2 === 0 ? descentOf(at / 2) : 1));
  const none = new Int32Array();
  const ones = new Float64Array(ROWS).fill(1);
  const layout = { partition, firstRow: 0, rowCount: ROWS, size: SIZE, offsets: none, indices: none };
  return { ...layout, bins, labels: ones, weights: ones, margins: ones, derivatives, isValidation: false };
}

// With 60,000 bins, only two leaves can keep their histograms.
it.each([12, 60_000])("grows the same tree in fewer requests by looking ahead, with %i bins", async (binCount) => {
  const blocks = [0, 1, 2].map(randomBlock);
  const planWith = (bins: number) =>
    ({
      loss: "squared",
      intercepts: [0],
      maxLeaves: 20,
      maxDepth: 30,
      minInstancesPerNode: 5,
      minInfoGain: 0,
      subsamplingRate: 0.8,
      seed: 1,
      offsets: histogramOffsets(Int32Array.of(12, bins, bins, bins)),
      zeroBins: new Int32Array(SIZE).fill(1),
      isCategorical: [false, true, true, true],
    }) as unknown as BoostingPlan;
  const expected = await growTree(new TreeRows(blocks, planWith(12), 0), planWith(12), true);
  const plan = planWith(binCount);
  let requests = 0;
  const histograms = (splits: readonly NodeSplit[], nodes: readonly number[]) => {
    requests++;
    return new TreeRows(blocks, plan, 0).histograms(splits, nodes);
  };
  expect(await growTree({ lookahead: 4, histograms }, plan, true)).toEqual(expected);
  expect(expected.splits).toHaveLength(19);
  expect(requests).toBeLessThan(14);
});
