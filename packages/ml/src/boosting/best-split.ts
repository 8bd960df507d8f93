/** Finds the split of a node that lowers the second-order approximation of the loss most (Chen and Guestrin, 2016). */

import { MISSING_BIN } from "../trees/binning.js";
import { LOSSES } from "./losses.js";
import { type BoostingPlan, COUNT, CURVATURE, DESCENT, type Rule, WEIGHT, WIDTH } from "./plan.js";

export interface BestSplit {
  readonly rule: Rule;
  readonly gain: number;
  /** The sums of the rows that go to the left. */
  readonly left: Float64Array;
}

/** What the nodes of a tree inherit from its root. */
export interface TreeScale {
  readonly isFirstIteration: boolean;
  readonly rootCurvature: number;
  /** 0 for the root itself. */
  readonly rootGain: number;
}

/**
 * Sums differ by rounding with the order of the rows. Values that differ by less than this share count as equal, so that
 * the first candidate wins however the rows are partitioned.
 */
const ROUNDING = 1e-11;
/** As in LightGBM, a category with fewer rows in a node counts as missing, because its mean is mostly noise. */
const MIN_CATEGORY_ROWS = 10;

/** Returns the value of a leaf with these sums. */
export function newtonStep(sums: Float64Array, { loss }: BoostingPlan): number {
  const { maxStep } = LOSSES[loss];
  return sums[CURVATURE]! > 0 ? Math.max(-maxStep, Math.min(sums[DESCENT]! / sums[CURVATURE]!, maxStep)) : 0;
}

/** Returns undefined if no split is allowed or useful. */
export function findBestSplit(histogram: Float64Array, plan: BoostingPlan, scale: TreeScale): BestSplit | undefined {
  const search = new SplitSearch(histogram, plan, scale);
  for (let feature = 0; feature < plan.zeroBins.length; feature++) search.tryFeature(feature);
  return search.best;
}

/** Returns twice the decrease in the loss that the step of a leaf achieves. */
function scoreOf(descent: number, curvature: number, maxStep: number): number {
  const size = Math.abs(descent);
  return size > maxStep * curvature ? maxStep * (2 * size - maxStep * curvature) : size * (size / curvature);
}

/** Every candidate arranges the bins of a feature in some order, and sends the first few to the left. */
class SplitSearch {
  best: BestSplit | undefined;
  readonly #histogram: Float64Array;
  readonly #plan: BoostingPlan;
  readonly #scale: TreeScale;
  /** The sums of the rows whose value counts as missing. */
  readonly #missing = new Float64Array(WIDTH);

  constructor(histogram: Float64Array, plan: BoostingPlan, scale: TreeScale) {
    this.#histogram = histogram;
    this.#plan = plan;
    this.#scale = scale;
  }

  tryFeature(feature: number): void {
    const histogram = this.#histogram;
    const missing = this.#missing.fill(0);
    const { offsets, isCategorical, minInstancesPerNode } = this.#plan;
    const start = offsets[feature]!;
    const end = offsets[feature + 1]!;
    addUnstoredRows(histogram, start, end, start + this.#plan.zeroBins[feature]! * WIDTH);
    const minRows = isCategorical[feature] ? Math.min(MIN_CATEGORY_ROWS, minInstancesPerNode) : 1;
    const order: number[] = [];
    for (let at = start; at < end; at += WIDTH) {
      const rows = histogram[at + COUNT]!;
      if (rows >= minRows && at !== start + MISSING_BIN * WIDTH) {
        order.push(at);
      } else if (rows > 0) {
        for (let k = 0; k < WIDTH; k++) missing[k]! += histogram[at + k]!;
      }
    }
    if (isCategorical[feature]) {
      // The best subset is a prefix in the order of the steps (Fisher, 1958). Without the rounding, the order of the
      // rows would break ties.
      const stepAt = (at: number) => Math.fround(histogram[at + DESCENT]! / histogram[at + CURVATURE]!) || 0;
      order.sort((a, b) => stepAt(a) - stepAt(b) || a - b);
    }
    this.#tryOrder(feature, order, false);
    if (missing[COUNT]! > 0) this.#tryOrder(feature, order, true);
  }

  /** `order` has the positions of bins in the histogram. */
  #tryOrder(feature: number, order: readonly number[], isMissingLeft: boolean): void {
    const histogram = this.#histogram;
    const { minInstancesPerNode, minInfoGain, loss } = this.#plan;
    const { maxStep } = LOSSES[loss];
    const allDescent = histogram[DESCENT]!;
    const allCurvature = histogram[CURVATURE]!;
    const maxCount = histogram[COUNT]! - minInstancesPerNode;
    const before = scoreOf(allDescent, allCurvature, maxStep);
    // The sums of a side with next to no curvature are rounding errors.
    const minCurvature = ROUNDING * this.#scale.rootCurvature;
    const minNoise = Number.EPSILON * this.#scale.rootGain;
    let descent = isMissingLeft ? this.#missing[DESCENT]! : 0;
    let curvature = isMissingLeft ? this.#missing[CURVATURE]! : 0;
    let weight = isMissingLeft ? this.#missing[WEIGHT]! : 0;
    let count = isMissingLeft ? this.#missing[COUNT]! : 0;
    let bestGain = this.best?.gain ?? 0;
    let bestLength = 0;
    for (let i = 0; i < order.length; i++) {
      const at = order[i]!;
      descent += histogram[at + DESCENT]!;
      curvature += histogram[at + CURVATURE]!;
      weight += histogram[at + WEIGHT]!;
      count += histogram[at + COUNT]!;
      if (count > maxCount) break;
      if (count < minInstancesPerNode || curvature <= minCurvature || allCurvature - curvature <= minCurvature)
        continue;
      const after =
        scoreOf(descent, curvature, maxStep) + scoreOf(allDescent - descent, allCurvature - curvature, maxStep);
      const gain = after - before;
      if (!(gain > bestGain + ROUNDING * after + minNoise)) continue;
      if (minInfoGain > 0 && this.#infoGain(gain, descent, weight) < minInfoGain) continue;
      bestGain = gain;
      bestLength = i + 1;
    }
    if (bestLength > 0) this.best = { gain: bestGain, ...this.#describe(feature, order, bestLength, isMissingLeft) };
  }

  /** Returns the decrease in variance that `minInfoGain` limits, given the sums of the left side. */
  #infoGain(gain: number, descent: number, weight: number): number {
    const total = this.#histogram;
    const factor = LOSSES[this.#plan.loss].residualFactors?.[this.#scale.isFirstIteration ? 0 : 1];
    if (factor === undefined) return gain / total[CURVATURE]!;
    const share = weight / total[WEIGHT]!;
    const difference = descent / weight - (total[DESCENT]! - descent) / (total[WEIGHT]! - weight);
    return share * (1 - share) * (factor * difference) ** 2;
  }

  #describe(feature: number, order: readonly number[], length: number, isMissingLeft: boolean) {
    const { offsets, isCategorical } = this.#plan;
    const left = isMissingLeft ? this.#missing.slice() : new Float64Array(WIDTH);
    for (let i = 0; i < length; i++) {
      for (let k = 0; k < WIDTH; k++) left[k]! += this.#histogram[order[i]! + k]!;
    }
    // If the node has no missing values, later ones follow the majority.
    const followsLeft = this.#missing[COUNT]! > 0 ? isMissingLeft : 2 * left[WEIGHT]! >= this.#histogram[WEIGHT]!;
    const binOf = (at: number) => (at - offsets[feature]!) / WIDTH;
    const hasOnlyMissingOnRight = length === order.length;
    const bin = binOf(hasOnlyMissingOnRight ? offsets[feature + 1]! - WIDTH : order[length - 1]!);
    const categories = isCategorical[feature]
      ? (followsLeft ? order.slice(length) : order.slice(0, length)).map(binOf).sort((a, b) => a - b)
      : null;
    return { left, rule: { feature, bin, missing: Number(!followsLeft), categories } };
  }
}

/** The rows that are in none of a feature's bins are sparse rows that do not store it. They belong to the bin of zero. */
function addUnstoredRows(histogram: Float64Array, start: number, end: number, zeroAt: number): void {
  let rows = 0;
  for (let at = start + COUNT; at < end; at += WIDTH) rows += histogram[at]!;
  if (rows === histogram[COUNT]) return;
  for (let k = 0; k < WIDTH; k++) {
    let unstored = histogram[k]!;
    for (let at = start + k; at < end; at += WIDTH) unstored -= histogram[at]!;
    histogram[zeroAt + k]! += unstored;
  }
}
