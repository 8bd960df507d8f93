/** Assigns rows to the folds of a cross-validation. */

import type { RDD } from "volley";
import { asRow, columnError, MAX_CLASSES, readIndex, readPresent, toNumber, wrongValue } from "../data/columns.js";
import { createRandom, type Random } from "../math/random.js";
import {
  type Aggregator,
  aggregatePartitions,
  applyKernel,
  type Consumer,
  increment,
  mergeCounts,
} from "../tasks/kernel.js";
import type { FitRun } from "../tasks/run.js";

export interface FoldRule {
  readonly numFolds: number;
  readonly foldCol?: string | undefined;
  readonly stratifyCol?: string | undefined;
  readonly seed: number;
}

type Assigned = [fold: number, row: unknown];
type Counts = Map<string, number>;

/** The result is persisted, which keeps the folds disjoint even if the order of the rows is not reproducible. */
export async function assignFolds(run: FitRun, rows: RDD<unknown>, rule: FoldRule): Promise<RDD<Assigned>> {
  const { stratifyCol } = rule;
  if (stratifyCol === undefined) return run.persist(applyKernel(run.name, rows, assignIndependently, rule));
  // Both passes must see the same rows. They are held in an RDD of the run's own, because the input is the user's.
  const held = run.persist(applyKernel(run.name, rows, passOn, undefined));
  const counts = await aggregatePartitions(run, held, classCounts, stratifyCol).collect(run.action);
  // The rows are numbered class after class, and within a class partition after partition.
  const next: Counts = new Map();
  let total = 0;
  for (const [label, count] of counts.reduce(mergeCounts, new Map())) {
    next.set(label, total);
    total += count;
  }
  const ranges = counts.map((ofPartition) => {
    const own = new Map(Array.from(ofPartition, ([label, count]) => [label, { start: next.get(label)!, count }]));
    mergeCounts(next, ofPartition);
    return own;
  });
  return run.persist(applyKernel(run.name, held, assignByClass, { ...rule, stratifyCol, ranges }));
}

function passOn(_: undefined, emit: (row: unknown) => void): Consumer<unknown> {
  return { add: emit };
}

function assignIndependently(
  { numFolds, foldCol, seed }: FoldRule,
  emit: (row: Assigned) => void,
  partition: number,
): Consumer<unknown> {
  const random = createRandom(seed, "folds", partition);
  const foldOf = (row: unknown) =>
    foldCol === undefined
      ? Math.floor(random() * numFolds)
      : readIndex(row, foldCol, numFolds, "folds", "check numFolds");
  return { add: (row) => emit([foldOf(row), row]) };
}

function readClass(row: unknown, column: string): string {
  const value = readPresent(row, column);
  if (typeof value === "string" || Number.isFinite(toNumber(value))) return String(value);
  throw wrongValue(asRow(row), column, "classes (strings, numbers or booleans)");
}

const classCounts: Aggregator<string, unknown, Counts> = {
  zero: () => new Map(),
  add(counts, row, column) {
    increment(counts, readClass(row, column));
    if (counts.size > MAX_CLASSES)
      throw columnError(
        column,
        `has more than ${MAX_CLASSES} classes`,
        row,
        "group the values with quantileDiscretizer",
      );
  },
  merge: mergeCounts,
};

interface Strata extends FoldRule {
  readonly stratifyCol: string;
  /** The numbers of the rows of each partition and class. */
  readonly ranges: readonly ReadonlyMap<string, { start: number; count: number }>[];
}

/** The numbers, modulo `numFolds`, determine how many rows each fold gets. The rows draw those places at random. */
function assignByClass(
  { numFolds, stratifyCol, seed, ranges }: Strata,
  emit: (row: Assigned) => void,
  partition: number,
): Consumer<unknown> {
  const random = createRandom(seed, "folds", partition);
  const classToPlaces = new Map<string, number[]>();
  for (const [label, { start, count }] of ranges[partition]!) {
    const below = (end: number, fold: number) => Math.ceil((end - fold) / numFolds);
    classToPlaces.set(
      label,
      Array.from({ length: numFolds }, (_, fold) => below(start + count, fold) - below(start, fold)),
    );
  }
  return { add: (row) => emit([takePlace(classToPlaces.get(readClass(row, stratifyCol)) ?? [], random), row]) };
}

function takePlace(places: number[], random: Random): number {
  let rest = random() * places.reduce((a, b) => a + b, 0);
  const fold = places.findIndex((count) => (rest -= count) < 0);
  // No place is left only if lost rows were recomputed with other values.
  if (fold < 0) return 0;
  places[fold]!--;
  return fold;
}
