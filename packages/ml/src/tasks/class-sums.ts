import { addRow, type Block } from "../data/block.js";
import { addInto, toRows } from "../data/vector.js";
import type { Dataset } from "./dataset.js";
import { type Aggregator, aggregate } from "./kernel.js";
import type { FitRun } from "./run.js";

/** Returns the weighted sum of the feature vectors of each class. */
export async function classSums(run: FitRun, { blocks, classCounts, size }: Dataset): Promise<number[][]> {
  return toRows(await aggregate(run, blocks, sumsByLabel, classCounts.length * size), classCounts.length);
}

const sumsByLabel: Aggregator<number, Block, Float64Array> = {
  zero: (length) => new Float64Array(length),
  add(sums, block) {
    for (let row = 0; row < block.rowCount; row++)
      addRow(block, row, block.weights[row]!, sums, block.labels[row]! * block.size);
  },
  merge: addInto,
};
