/** Runs the iterations of boosting: in one task if the rows fit in the memory of a slot, and otherwise on all executors. */

import { setImmediate } from "node:timers/promises";
import { type RDD, TaskContext } from "volley";
import { type Batch, mapBatchesAsync, replicate } from "volley/extend";
import { addInto } from "../data/vector.js";
import { type Aggregator, aggregate, withArgs } from "../tasks/kernel.js";
import type { FitRun } from "../tasks/run.js";
import { growTree, maxHistogramBytes } from "./grow-tree.js";
import { MarginCache, updateDerivatives } from "./margin-cache.js";
import {
  type BoostedBlock,
  type BoostedTree,
  type BoostingPlan,
  histogramBytes,
  type InputBlock,
  type Iteration,
  type NodeSplit,
} from "./plan.js";
import { advance, isFinished, lossSums, meanLosses, NO_PROGRESS, type Progress } from "./progress.js";
import { TreeRows } from "./tree-rows.js";

/** The histograms of one job take at most this much in each task, unless those of a single split need more. */
const MAX_JOB_BYTES = 16 << 20;
/** While only the web UI is watching, a task returns after this many iterations, so that its chart keeps moving. */
const ITERATIONS_PER_UPDATE = 10;

/** Returns the trees up to the last improvement, and the validation loss of every iteration. */
export async function train(
  run: FitRun,
  input: RDD<InputBlock>,
  plan: BoostingPlan,
): Promise<{ trees: BoostedTree[]; validationLosses: number[] }> {
  const memory = await aggregate(run, input, memoryNeeds, plan);
  const bytes = memory.bytes + maxHistogramBytes(plan);
  let gathered = bytes <= memory.slotShare ? new MarginCache(run, replicate(input, 1), plan) : undefined;
  const distributed = new MarginCache(run, input, plan);
  // Training waits for the user's callback after every iteration.
  const maxCount = run.onProgress !== undefined ? 1 : plan.isObserved ? ITERATIONS_PER_UPDATE : plan.maxIter;
  const trees: BoostedTree[] = [];
  const validationLosses: number[] = [];
  let progress = NO_PROGRESS;
  while (!isFinished(progress, plan)) {
    const iterations =
      gathered === undefined
        ? [await iterateOnAll(run, distributed, trees, plan)]
        : await iterateOnOne(run, await gathered.after(trees), { plan, progress, maxCount, bytes });
    if (iterations.length === 0) gathered = undefined;
    for (const iteration of iterations) {
      const { loss, validationLoss } = iteration;
      progress = advance(progress, iteration, plan);
      trees.push(...iteration.trees);
      if (plan.hasValidation) validationLosses.push(validationLoss);
      if (plan.isObserved)
        await run.report({ iteration: progress.iterationCount, loss, ...(plan.hasValidation && { validationLoss }) });
    }
  }
  return { trees: trees.slice(0, progress.bestIteration * plan.intercepts.length), validationLosses };
}

/** Finds the memory that one task would need for the rows, and the least that a slot offers. */
const memoryNeeds: Aggregator<BoostingPlan, InputBlock, { bytes: number; slotShare: number }> = {
  zero: () => ({ bytes: 0, slotShare: Infinity }),
  add(needs, { bins, offsets, indices, rowCount }, { intercepts }) {
    // A row has a label, a weight and a place in `TreeRows`, and for each class a margin and two derivatives.
    needs.bytes += bins.byteLength + offsets.byteLength + indices.byteLength + rowCount * (21 + 24 * intercepts.length);
    needs.slotShare = TaskContext.get()!.memory.slotShare;
  },
  merge: (a, b) => ({ bytes: a.bytes + b.bytes, slotShare: Math.min(a.slotShare, b.slotShare) }),
};

interface TaskRequest {
  readonly plan: BoostingPlan;
  readonly progress: Progress;
  /** The largest number of iterations to run. */
  readonly maxCount: number;
  readonly bytes: number;
}

/** Returns no iterations if the task's executor does not have the memory after all. */
function iterateOnOne(run: FitRun, blocks: RDD<BoostedBlock>, request: TaskRequest): Promise<Iteration[]> {
  return mapBatchesAsync(blocks, withArgs(iterateInTask, request), { name: run.name }).collect(run.action);
}

async function* iterateInTask(
  { plan, progress, maxCount, bytes }: TaskRequest,
  batches: AsyncIterable<Batch<BoostedBlock>>,
): AsyncGenerator<Iteration> {
  const task = TaskContext.get()!;
  if (!task.memory.reserve(bytes)) return;
  const blocks: BoostedBlock[] = [];
  for await (const batch of batches) {
    for (const block of batch.rows())
      blocks.push({ ...block, margins: block.margins.slice(), derivatives: block.derivatives.slice() });
  }
  const width = plan.intercepts.length;
  for (let count = 0; count < maxCount && !isFinished(progress, plan); count++) {
    if (count > 0) {
      for (const block of blocks) updateDerivatives(block, plan);
    }
    const trees: BoostedTree[] = [];
    for (let k = 0; k < width; k++) {
      // A cancellation arrives through the event loop.
      await setImmediate();
      task.signal.throwIfAborted();
      const rows = new TreeRows(blocks, plan, progress.iterationCount * width + k);
      trees.push(await growTree(rows, plan, progress.iterationCount === 0));
      rows.addToMargins(trees[k]!);
    }
    const sums = lossSums.zero(plan, 0);
    for (const block of blocks) lossSums.add(sums, block, plan);
    const iteration = { trees, ...meanLosses(sums) };
    progress = advance(progress, iteration, plan);
    yield iteration;
  }
}

/** Grows the trees on the driver. A job sums the histograms for all leaves that may still be split. */
async function iterateOnAll(
  run: FitRun,
  cache: MarginCache,
  earlier: readonly BoostedTree[],
  plan: BoostingPlan,
): Promise<Iteration> {
  const blocks = await cache.after(earlier);
  const lookahead = Math.max(1, Math.floor(MAX_JOB_BYTES / (2 * histogramBytes(plan))));
  const trees: BoostedTree[] = [];
  while (trees.length < plan.intercepts.length) {
    const treeId = earlier.length + trees.length;
    const histograms = (splits: readonly NodeSplit[], nodes: readonly number[]) =>
      aggregate(run, blocks, histogramSums, { plan, treeId, splits: [...splits], nodes });
    trees.push(await growTree({ lookahead, histograms }, plan, earlier.length === 0));
  }
  if (!plan.isObserved && !plan.hasValidation) return { trees, loss: Number.NaN, validationLoss: Number.NaN };
  return { trees, ...meanLosses(await aggregate(run, await cache.after([...earlier, ...trees]), lossSums, plan)) };
}

const histogramSums: Aggregator<
  { plan: BoostingPlan; treeId: number; splits: readonly NodeSplit[]; nodes: readonly number[] },
  BoostedBlock,
  Float64Array
> = {
  zero: ({ plan, nodes }) => new Float64Array(nodes.length * plan.offsets.at(-1)!),
  add(sums, block, { plan, treeId, splits, nodes }) {
    if (!block.isValidation) new TreeRows([block], plan, treeId).histograms(splits, nodes, sums);
  },
  merge: addInto,
};
