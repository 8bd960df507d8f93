/** Replaces each value by its rank within its feature, with one sort of all values. */

import type { RDD } from "volley";
import { type Block, copyRow } from "../data/block.js";
import { zeros } from "../data/vector.js";
import type { Dataset } from "../tasks/dataset.js";
import { applyKernel, type Consumer, withArgs } from "../tasks/kernel.js";
import type { FitRun } from "../tasks/run.js";

type Cell = [key: [feature: number, value: number], rowId: number];
type Rank = [feature: number, rank: number];

/** The id of a row combines its partition and its position in it. */
const ROWS_PER_PARTITION = 2 ** 33;

/**
 * Returns the rows in any order. Ties get the mean of their ranks. The ranks of each feature continue from those of the
 * previous one, which does not change any correlation.
 */
export function rankFeatures(run: FitRun, { blocks, size }: Dataset): RDD<{ ranks: number[] }> {
  const sorted = blocks.flatMap(cellsOf).sortByKey().zipWithIndex();
  return applyKernel(run.name, sorted, averageTies, undefined).groupByKey().map(withArgs(toRankVector, size));
}

function* cellsOf(block: Block): Generator<Cell> {
  const values = new Float64Array(block.size);
  for (let row = 0; row < block.rowCount; row++) {
    const id = block.partition * ROWS_PER_PARTITION + block.firstRow + row;
    for (const [feature, value] of copyRow(block, row, values).entries()) yield [[feature, value], id];
  }
}

/** Equal keys are in the same partition of a sorted RDD, so no run of ties is split. */
function averageTies(_: undefined, emit: (rank: [rowId: number, Rank]) => void): Consumer<[Cell, position: number]> {
  let current = { feature: -1, value: 0, first: 0, rowIds: [] as number[] };
  const end = () => {
    const { feature, first, rowIds } = current;
    for (const rowId of rowIds) emit([rowId, [feature, first + (rowIds.length + 1) / 2]]);
  };
  return {
    add([[[feature, value], rowId], position]) {
      if (feature !== current.feature || value !== current.value) {
        end();
        current = { feature, value, first: position, rowIds: [] };
      }
      current.rowIds.push(rowId);
    },
    end,
  };
}

function toRankVector(size: number, [, cells]: [number, Rank[]]): { ranks: number[] } {
  const ranks = zeros(size);
  for (const [feature, rank] of cells) ranks[feature] = rank;
  return { ranks };
}
