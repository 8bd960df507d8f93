/** The first pass of every stage that learns from vectors: validate the rows, pack them into blocks, and summarize. */

import type { RDD } from "volley";
import { type Block, BlockBuilder, forEachValue } from "../data/block.js";
import { columnError, readIndex, readNumber, readVector, wrongSize } from "../data/columns.js";
import { sizeOf } from "../data/vector.js";
import { type Aggregator, aggregate, applyKernel, type Consumer, increment, mergeCounts } from "./kernel.js";
import { addValue, emptyMoments, type Moments, mergeMoments, type Summary, toSummary } from "./moments.js";
import { type FitRun, noRows } from "./run.js";

export interface DatasetColumns {
  readonly featuresCol: string;
  /** Without it, all labels are 0. */
  readonly labelCol?: string | undefined;
  /** If set, labels must be classes below this limit. Otherwise they are any finite numbers. */
  readonly maxClasses?: number | undefined;
}

export interface Dataset {
  readonly blocks: RDD<Block>;
  readonly count: number;
  /** The number of features. */
  readonly size: number;
  readonly features: Summary;
  readonly label: { readonly mean: number; readonly std: number };
  /** The number of rows in each class up to the largest. Empty unless labels are classes. */
  readonly classCounts: readonly number[];
}

interface Totals {
  readonly column: string;
  count: number;
  /** Undefined until a row has shown the number of features. */
  features: Moments | undefined;
  readonly labels: Moments;
  readonly classCounts: Map<number, number>;
}

/** Prepares rows for several passes. The blocks are persisted until the run ends. */
export function cacheDataset(run: FitRun, rows: RDD<unknown>, columns: DatasetColumns): Promise<Dataset> {
  return describe(run, run.persist(pack(run, rows, columns)), columns);
}

/** Summarizes a vector column in one pass, without persisting anything. */
export async function summarizeColumn(run: FitRun, rows: RDD<unknown>, featuresCol: string): Promise<Summary> {
  return (await describe(run, pack(run, rows, { featuresCol }), { featuresCol })).features;
}

function pack(run: FitRun, rows: RDD<unknown>, columns: DatasetColumns): RDD<Block> {
  return applyKernel(run.name, rows, packRows, columns);
}

async function describe(run: FitRun, blocks: RDD<Block>, columns: DatasetColumns): Promise<Dataset> {
  const totals = await aggregate(run, blocks, blockTotals, columns);
  if (totals.features === undefined) throw noRows(run);
  const { count } = totals;
  const features = toSummary(totals.features, count);
  const labels = toSummary(totals.labels, count);
  checkVariances(columns.featuresCol, features);
  if (columns.labelCol !== undefined) checkVariances(columns.labelCol, labels);
  const numClasses = Math.max(-1, ...totals.classCounts.keys()) + 1;
  return {
    blocks,
    count,
    size: features.mean.length,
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
      const vector = readVector(row, columns.featuresCol, size);
      size ??= sizeOf(vector);
      builder.add(vector, readLabel(row, columns));
      if (builder.isFull) flush();
    },
    end: flush,
  };
}

function readLabel(row: unknown, { labelCol, maxClasses }: DatasetColumns): number {
  if (labelCol === undefined) return 0;
  return maxClasses === undefined ? readNumber(row, labelCol) : readIndex(row, labelCol, maxClasses, "classes");
}

const blockTotals: Aggregator<DatasetColumns, Block, Totals> = {
  zero: ({ featuresCol }) => ({
    column: featuresCol,
    count: 0,
    features: undefined,
    labels: emptyMoments(1),
    classCounts: new Map(),
  }),
  add(totals, block, { maxClasses }) {
    totals.count += block.rowCount;
    const features = (totals.features ??= emptyMoments(block.size));
    forEachValue(block, (feature, value) => addValue(features, feature, value));
    for (const label of block.labels) {
      addValue(totals.labels, 0, label);
      if (maxClasses !== undefined) increment(totals.classCounts, label);
    }
  },
  merge(a, b) {
    if (a.features === undefined) return b;
    if (b.features === undefined) return a;
    const [size, otherSize] = [a.features.mean.length, b.features.mean.length];
    if (size !== otherSize) throw wrongSize(a.column, size, otherSize);
    a.count += b.count;
    mergeMoments(a.features, b.features);
    mergeMoments(a.labels, b.labels);
    mergeCounts(a.classCounts, b.classCounts);
    return a;
  },
};
