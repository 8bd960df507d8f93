/** The iterations of ALS. Each half sends one side's factors through a shuffle, and solves the other side. */

import type { RDD } from "volley";
import { type Batch, mapBatches, shuffleBlocks } from "volley/extend";
import type { Id } from "../data/columns.js";
import { addInto } from "../data/vector.js";
import { innerProduct } from "../math/functions.js";
import { createRandom, drawGaussian } from "../math/random.js";
import { type Aggregator, aggregate, applyKernel, type Consumer, withArgs } from "../tasks/kernel.js";
import type { FitRun } from "../tasks/run.js";
import { addOuterProduct, type FactorBlock, type SolverSettings, solveBlock } from "./least-squares.js";
import type { RatingBlock, Ratings } from "./rating-blocks.js";

/** The latent factor of a user or an item. */
export interface Factor<Key = Id> {
  /** The user or the item. */
  readonly id: Key;
  /** The factor, which has `rank` elements. */
  readonly features: number[];
}

interface Settings extends SolverSettings {
  readonly maxIter: number;
  readonly seed: number;
}

interface Totals {
  /** The lower triangle of the sum of the factors' outer products. Only implicit feedback needs it. */
  readonly gram: Float64Array;
  error: number;
  penalty: number;
}

/** The users or the items, with their current factors. */
interface Side extends Totals {
  readonly ratings: RDD<RatingBlock>;
  readonly factors: RDD<FactorBlock>;
}

/** If the context has a checkpoint directory, the lineage is cut this often, which releases the earlier shuffles. */
const ITERATIONS_PER_CHECKPOINT = 10;

export async function factorize(
  run: FitRun,
  { byUser, byItem, count, numPartitions, hasBigints }: Ratings,
  settings: Settings,
): Promise<{ userFactors: RDD<Factor>; itemFactors: RDD<Factor> }> {
  const { name } = run;
  const compute = async (ratings: RDD<RatingBlock>, factors: RDD<FactorBlock>): Promise<Side> => {
    return { ratings, factors, ...(await aggregate(run, run.persist(factors), factorTotals, settings)) };
  };
  const solve = (ratings: RDD<RatingBlock>, source: Side) => {
    const messages = mapBatches([source.ratings, source.factors], withArgs(sendFactors, settings.rank), { name });
    const received = shuffleBlocks(messages, numPartitions, { name }).rdd;
    return mapBatches([ratings, received], withArgs(solveFactors, { settings, gram: source.gram }), { name });
  };

  let users = await compute(byUser, applyKernel(name, byUser, initialFactors, settings));
  let items: Side | undefined;
  for (let iteration = 1; iteration <= settings.maxIter; iteration++) {
    if (items !== undefined) await run.unpersist(items.factors);
    items = await compute(byItem, solve(byItem, users));
    await run.unpersist(users.factors);
    const userFactors = solve(byUser, items);
    if (iteration % ITERATIONS_PER_CHECKPOINT === 0 && byUser.context.getCheckpointDir() !== undefined)
      userFactors.checkpoint();
    users = await compute(byUser, userFactors);
    await run.report({ iteration, loss: (users.error + users.penalty + items.penalty) / count });
  }

  // The model reads its factors from the output of a last shuffle. Unlike a cache, that is released automatically when
  // the model is no longer used.
  const publish = async ({ ratings, factors }: Side, isBigint: boolean) => {
    const blocks = mapBatches([ratings, factors], attachIds, { name });
    const shuffle = shuffleBlocks(blocks, numPartitions, { name });
    await shuffle.runMapStage(run.action);
    return shuffle.rdd.flatMap(withArgs(factorRows, { rank: settings.rank, isBigint }));
  };
  return { userFactors: await publish(users, hasBigints[0]), itemFactors: await publish(items!, hasBigints[1]) };
}

function rowsOf<T>(batches: Iterable<Batch<T>>): T[] {
  return Array.from(batches, (batch) => batch.rows()).flat() as T[];
}

/** Random unit vectors. Each depends only on the seed and the id, so the partitioning does not change the model. */
function initialFactors({ rank, seed }: Settings, emit: (block: FactorBlock) => void): Consumer<RatingBlock> {
  return {
    add({ ids }) {
      const factors = new Float64Array(ids.length * rank);
      for (const [index, id] of ids.entries()) {
        const random = createRandom(seed, id);
        const factor = factors.subarray(index * rank, (index + 1) * rank);
        for (let i = 0; i < rank; i++) factor[i] = drawGaussian(random);
        const norm = Math.sqrt(innerProduct(factor, factor));
        for (let i = 0; i < rank; i++) factor[i]! /= norm;
      }
      emit({ factors, error: 0, penalty: 0 });
    },
  };
}

const factorTotals: Aggregator<Settings, FactorBlock, Totals> = {
  zero: ({ rank, implicitPrefs }) => ({
    gram: new Float64Array(implicitPrefs ? rank * rank : 0),
    error: 0,
    penalty: 0,
  }),
  add(totals, { factors, error, penalty }, { rank, implicitPrefs }) {
    totals.error += error;
    totals.penalty += penalty;
    if (!implicitPrefs) return;
    for (let from = 0; from < factors.length; from += rank) addOuterProduct(totals.gram, factors, from, rank, 1);
  },
  merge: (a, b) => ({ gram: addInto(a.gram, b.gram), error: a.error + b.error, penalty: a.penalty + b.penalty }),
};

function* sendFactors(
  rank: number,
  ratingBatches: Iterable<Batch<RatingBlock>>,
  factorBatches: Iterable<Batch<FactorBlock>>,
): Generator<[partition: number, factors: Float64Array]> {
  const { routes } = rowsOf(ratingBatches)[0]!;
  const { factors } = rowsOf(factorBatches)[0]!;
  for (const [partition, route] of routes.entries()) {
    const message = new Float64Array(route.length * rank);
    for (let index = 0; index < route.length; index++) {
      for (let i = 0; i < rank; i++) message[index * rank + i] = factors[route[index]! * rank + i]!;
    }
    if (route.length > 0) yield [partition, message];
  }
}

function solveFactors(
  { settings, gram }: { settings: Settings; gram: Float64Array },
  ratingBatches: Iterable<Batch<RatingBlock>>,
  messageBatches: Iterable<Batch<Float64Array>>,
): FactorBlock[] {
  const messages = rowsOf(messageBatches);
  const received = new Float64Array(messages.reduce((total, { length }) => total + length, 0));
  let end = 0;
  for (const message of messages) {
    received.set(message, end);
    end += message.length;
  }
  return [solveBlock(rowsOf(ratingBatches)[0]!, received, gram, settings)];
}

interface LabeledFactors {
  readonly ids: Id[];
  readonly factors: Float64Array;
}

function attachIds(
  ratingBatches: Iterable<Batch<RatingBlock>>,
  factorBatches: Iterable<Batch<FactorBlock>>,
  partition: number,
): [partition: number, block: LabeledFactors][] {
  return [[partition, { ids: rowsOf(ratingBatches)[0]!.ids, factors: rowsOf(factorBatches)[0]!.factors }]];
}

function* factorRows(
  { rank, isBigint }: { rank: number; isBigint: boolean },
  { ids, factors }: LabeledFactors,
): Generator<Factor> {
  for (const [index, id] of ids.entries())
    yield {
      id: isBigint && typeof id === "number" ? BigInt(id) : id,
      features: Array.from(factors.subarray(index * rank, (index + 1) * rank)),
    };
}
