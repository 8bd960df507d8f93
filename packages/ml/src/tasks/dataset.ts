/** The first pass of every stage that learns from vectors: validate the rows, pack them into blocks, and summarize. */

import type { RDD } from "volley";
import { type Block, BlockBuilder, selectFeatures } from "../data/block.js";
import { columnError, directionOf, readIndex, readTarget, readVector, readWeight, wrongSize } from "../data/columns.js";
import { lowerBound, sizeOf, type Vector } from "../data/vector.js";
import {
  addBlock,
  arrangeMoments,
  emptyFeatureMoments,
  type FeatureMoments,
  mergeFeatureMoments,
  occurringFeatures,
} from "./feature-moments.js";
import { type Aggregator, aggregate, applyKernel, type Consumer, increment, mergeCounts } from "./kernel.js";
import { addValue, emptyMoments, type Moments, mergeMoments, type Summary, toSummary } from "./moments.js";
import { type FitRun, noRows } from "./run.js";

export interface DatasetColumns {
  readonly featuresCol: string;
  /** Without it, all labels are 0. */
  readonly labelCol?: string | undefined;
  /** Without it, all weights are 1. Rows with the weight 0 are validated and left out. */
  readonly weightCol?: string | undefined;
  /** If set, labels must be classes below this limit. Otherwise they are any finite numbers. */
  readonly maxClasses?: number | undefined;
  /** Whether features may be NaN. */
  readonly allowsMissing?: boolean | undefined;
  /** Whether vectors are scaled to the length 1. A zero vector is then an error. */
  readonly isNormalized?: boolean | undefined;
  /** Task code that throws if the learner cannot use a row's features. */
  readonly checkFeatures?: ((features: Vector, row: unknown) => void) | undefined;
}

export interface Dataset {
  readonly blocks: RDD<Block>;
  readonly count: number;
  /** The total weight of the rows. */
  readonly weight: number;
  /** A population variance is this share of the sample variance: (n - 1) / n without weights. */
  readonly populationShare: number;
  /** The number of features in the blocks. */
  readonly size: number;
  /** The size of the user's vectors. */
  readonly fullSize: number;
  /** The index of each feature in the user's vectors. Undefined if the blocks have all features. */
  readonly featureIds: Int32Array | undefined;
  readonly features: Summary;
  readonly label: { readonly mean: number; readonly std: number };
  /** The weight of the rows in each class up to the largest. Empty unless labels are classes. */
  readonly classCounts: readonly number[];
}

interface Totals {
  readonly column: string;
  count: number;
  weight: number;
  squaredWeights: number;
  /** -1 until a row has shown the number of features. */
  size: number;
  readonly features: FeatureMoments;
  readonly labels: Moments;
  readonly classCounts: Map<number, number>;
}

/** Leaving out the features that never occur takes another pass, which pays off if they are more than this share. */
const MAX_ABSENT_SHARE = 0.25;

/** Prepares rows for several passes. The blocks are persisted until the run ends. */
export async function cacheDataset(run: FitRun, rows: RDD<unknown>, columns: DatasetColumns): Promise<Dataset> {
  const blocks = run.persist(pack(run, rows, columns));
  return describe(blocks, await totalsOf(run, blocks, columns), columns);
}

/**
 * Like `cacheDataset`, but leaves out the features that are zero in every row, except for those in `alsoKept`. The
 * weights, centers and sums of each iteration then have the size of the vocabulary instead of that of hashed vectors.
 * Use `expand` on the results.
 */
export async function cacheCompactDataset(
  run: FitRun,
  rows: RDD<unknown>,
  columns: DatasetColumns,
  alsoKept: readonly number[] = [],
): Promise<Dataset> {
  const packed = run.persist(pack(run, rows, columns));
  const totals = await totalsOf(run, packed, columns);
  const featureIds = Int32Array.from(new Set([...occurringFeatures(totals.features), ...alsoKept])).sort();
  if (featureIds.length === 0 || featureIds.length >= (1 - MAX_ABSENT_SHARE) * totals.size)
    return describe(packed, totals, columns);
  const blocks = run.persist(restrictBlocks(run, packed, featureIds));
  await blocks.count(run.action);
  await run.unpersist(packed);
  return describe(blocks, totals, columns, featureIds);
}

export function restrictBlocks(run: FitRun, blocks: RDD<Block>, featureIds: Int32Array | undefined): RDD<Block> {
  return featureIds === undefined ? blocks : applyKernel(run.name, blocks, restrict, featureIds);
}

function restrict(featureIds: Int32Array, emit: (block: Block) => void): Consumer<Block> {
  return { add: (block) => emit(selectFeatures(block, featureIds)) };
}

/** Converts one value for each feature of the blocks to one for each of the user's features. */
export function expand({ featureIds, fullSize }: Dataset, values: ArrayLike<number>, absent = 0): number[] {
  if (featureIds === undefined) return Array.from(values);
  const result = new Array<number>(fullSize).fill(absent);
  for (let j = 0; j < featureIds.length; j++) result[featureIds[j]!] = values[j]!;
  return result;
}

/** Summarizes a vector column in one pass, without persisting anything. */
export async function summarizeColumn(run: FitRun, rows: RDD<unknown>, featuresCol: string): Promise<Summary> {
  const blocks = pack(run, rows, { featuresCol });
  return describe(blocks, await totalsOf(run, blocks, { featuresCol }), { featuresCol }).features;
}

function pack(run: FitRun, rows: RDD<unknown>, columns: DatasetColumns): RDD<Block> {
  return applyKernel(run.name, rows, packRows, columns);
}

async function totalsOf(run: FitRun, blocks: RDD<Block>, columns: DatasetColumns): Promise<Totals> {
  const totals = await aggregate(run, blocks, blockTotals, columns);
  if (totals.count === 0) throw noRows(run, columns.weightCol);
  return totals;
}

function describe(blocks: RDD<Block>, totals: Totals, columns: DatasetColumns, featureIds?: Int32Array): Dataset {
  const { count, weight, size: fullSize } = totals;
  const size = featureIds?.length ?? fullSize;
  // Spark's unbiased estimate for weighted rows.
  const unbiased = weight - totals.squaredWeights / weight;
  // Extreme weights make it cancel or overflow, and every feature would then look constant.
  const divisor = unbiased > 0 || count === 1 ? unbiased : weight;
  const positionOf = (feature: number) => (featureIds === undefined ? feature : lowerBound(featureIds, feature));
  const features = toSummary(arrangeMoments(totals.features, size, positionOf), weight, divisor);
  const labels = toSummary(totals.labels, weight, divisor);
  checkVariances(columns.featuresCol, features);
  if (columns.labelCol !== undefined) checkVariances(columns.labelCol, labels);
  const numClasses = Math.max(-1, ...totals.classCounts.keys()) + 1;
  return {
    blocks,
    count,
    weight,
    populationShare: Math.max(divisor, 0) / weight,
    size,
    fullSize,
    featureIds,
    features,
    label: { mean: labels.mean[0]!, std: labels.std[0]! },
    classCounts: Array.from({ length: numClasses }, (_, label) => totals.classCounts.get(label) ?? 0),
  };
}

function checkVariances(column: string, { variance, min, max }: Summary): void {
  const index = variance.findIndex((value) => !Number.isFinite(value));
  if (index < 0) return;
  throw columnError(column, `has values from ${min[index]} to ${max[index]}, whose variance overflows; rescale them`);
}

function packRows(columns: DatasetColumns, emit: (block: Block) => void, partition: number): Consumer<unknown> {
  let builder = new BlockBuilder();
  let firstRow = 0;
  let size: number | undefined;
  const flush = () => {
    if (builder.rowCount > 0) emit(builder.build(partition, firstRow));
    firstRow += builder.rowCount;
    builder = new BlockBuilder();
  };
  return {
    add(row) {
      const vector = readVector(row, columns.featuresCol, size, columns.allowsMissing);
      size ??= sizeOf(vector);
      columns.checkFeatures?.(vector, row);
      const label = readLabel(row, columns);
      const weight = readWeight(row, columns.weightCol);
      if (weight > 0)
        builder.add(columns.isNormalized ? directionOf(vector, columns.featuresCol, row) : vector, label, weight);
      if (builder.isFull) flush();
    },
    end: flush,
  };
}

function readLabel(row: unknown, { labelCol, maxClasses }: DatasetColumns): number {
  if (labelCol === undefined) return 0;
  return maxClasses === undefined ? readTarget(row, labelCol) : readIndex(row, labelCol, maxClasses, "classes");
}

const blockTotals: Aggregator<DatasetColumns, Block, Totals> = {
  zero: ({ featuresCol }) => ({
    column: featuresCol,
    count: 0,
    weight: 0,
    squaredWeights: 0,
    size: -1,
    features: emptyFeatureMoments(),
    labels: emptyMoments(1),
    classCounts: new Map(),
  }),
  add(totals, block, { maxClasses }) {
    totals.count += block.rowCount;
    totals.size = block.size;
    addBlock(totals.features, block);
    for (let row = 0; row < block.rowCount; row++) {
      const weight = block.weights[row]!;
      // The weights are summed in the same order as those of each feature, so the sums are equal if it is never zero.
      totals.weight += weight;
      totals.squaredWeights += weight * weight;
      addValue(totals.labels, 0, block.labels[row]!, weight);
      if (maxClasses !== undefined) increment(totals.classCounts, block.labels[row]!, weight);
    }
  },
  merge(a, b) {
    if (a.count === 0) return b;
    if (b.count === 0) return a;
    if (a.size !== b.size) throw wrongSize(a.column, a.size, b.size);
    a.count += b.count;
    a.weight += b.weight;
    a.squaredWeights += b.squaredWeights;
    mergeFeatureMoments(a.features, b.features);
    mergeMoments(a.labels, b.labels);
    mergeCounts(a.classCounts, b.classCounts);
    return a;
  },
};
