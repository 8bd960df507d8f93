/** Finds the best split of a node in its histogram. */

import { sum } from "../data/vector.js";
import { type Binning, MISSING_BIN } from "./binning.js";
import type { HistogramLayout } from "./histograms.js";

export type Impurity = "gini" | "entropy" | "variance";

export interface SplitRules {
  readonly impurity: Impurity;
  readonly minInstancesPerNode: number;
  readonly minInfoGain: number;
  /** If rows have weights, each entry of a histogram ends with the number of its rows. */
  readonly isWeighted: boolean;
}

export interface Split {
  readonly feature: number;
  /** The last bin on the left, if the feature is ordered. */
  readonly bin: number;
  /** As in `Tree`, with bins for categories. */
  readonly missing: number;
  readonly categories: number[] | null;
  /** The decrease in impurity. */
  readonly gain: number;
  readonly left: Float64Array;
  readonly right: Float64Array;
}

/**
 * Sums differ by rounding with the order of the rows. Gains that differ by less than this share of the mean square are
 * treated as equal, so that the first candidate wins however the rows are partitioned.
 */
const ROUNDING = 1e-12;

export function weightOf(statistics: Float64Array, impurity: Impurity): number {
  return impurity === "variance" ? statistics[0]! : sum(statistics);
}

export function impurityOf(statistics: Float64Array, impurity: Impurity): number {
  const weight = weightOf(statistics, impurity);
  if (weight <= 0) return 0;
  if (impurity === "variance") return Math.max(statistics[2]! / weight - (statistics[1]! / weight) ** 2, 0);
  let result = 0;
  for (const ofClass of statistics) {
    const share = ofClass / weight;
    if (share > 0) result += share * (impurity === "gini" ? 1 - share : -Math.log2(share));
  }
  return result;
}

/** Returns the smallest gain that is more than a rounding error. */
export function noiseOf(statistics: Float64Array, impurity: Impurity): number {
  return impurity === "variance" ? (ROUNDING * statistics[2]!) / (statistics[0] || 1) : ROUNDING;
}

/** Returns undefined if no split is allowed or useful. Completes the bins of zero in `histogram`. */
export function findBestSplit(
  histogram: Float64Array,
  { features, offsets, length }: HistogramLayout,
  { zeroBins, thresholds }: Pick<Binning, "zeroBins" | "thresholds">,
  rules: SplitRules,
): Split | undefined {
  const search = new SplitSearch(histogram.subarray(0, offsets[0]), rules);
  for (const [index, feature] of features.entries()) {
    const bins = histogram.subarray(offsets[index], offsets[index + 1] ?? length);
    search.tryFeature(feature, bins, zeroBins[feature]!, thresholds[feature] === null);
  }
  return search.best;
}

/** Every candidate arranges a feature's bins in some order, and sends the first few to the left. */
class SplitSearch {
  best: Split | undefined;
  readonly #total: Float64Array;
  readonly #rules: SplitRules;
  /** The number of statistics in an entry, without the number of rows. */
  readonly #size: number;

  constructor(total: Float64Array, rules: SplitRules) {
    this.#total = total;
    this.#rules = rules;
    this.#size = total.length - Number(rules.isWeighted);
  }

  tryFeature(feature: number, bins: Float64Array, zeroBin: number, isCategorical: boolean): void {
    addUnstoredRows(bins, this.#total, zeroBin);
    const width = this.#total.length;
    const used: number[] = [];
    for (let bin = 0; bin * width < bins.length; bin++) {
      if (this.#rowsAt(bins, bin * width) > 0) used.push(bin);
    }
    if (used.length < 2) return;
    const orders = isCategorical ? this.#categoryOrders(bins, used) : [used];
    if (!isCategorical && used[0] === MISSING_BIN) orders.unshift([...used.slice(1), MISSING_BIN]);
    for (const order of orders) this.#tryOrder(feature, bins, order, isCategorical);
  }

  /**
   * For regression and for two classes, the best subset of the categories is a prefix in the order of their mean targets
   * (Fisher, 1958). With more classes, the order by the share of each class is tried.
   */
  #categoryOrders(bins: Float64Array, used: readonly number[]): number[][] {
    const { impurity } = this.#rules;
    const width = this.#total.length;
    const weights = used.map((bin) => weightOf(bins.subarray(bin * width, bin * width + this.#size), impurity));
    const keys = impurity === "variance" || this.#size === 2 ? [1] : Array.from({ length: this.#size }, (_, k) => k);
    return keys.map((k) => {
      // Without the rounding, the order of the rows would break ties.
      const means = used.map((bin, i) => Math.fround(bins[bin * width + k]! / weights[i]!));
      return [...used.keys()].sort((a, b) => means[a]! - means[b]!).map((i) => used[i]!);
    });
  }

  #tryOrder(feature: number, bins: Float64Array, order: readonly number[], isCategorical: boolean): void {
    const { impurity, minInstancesPerNode, minInfoGain } = this.#rules;
    const total = this.#total;
    const leftEntry = new Float64Array(total.length);
    const rightEntry = new Float64Array(total.length);
    const all = total.subarray(0, this.#size);
    const left = leftEntry.subarray(0, this.#size);
    const right = rightEntry.subarray(0, this.#size);
    const weight = weightOf(all, impurity);
    const before = impurityOf(all, impurity);
    const noise = noiseOf(all, impurity);
    let found: Pick<Split, "gain" | "left" | "right"> | undefined;
    let leftLength = 0;
    for (let i = 0; i + 1 < order.length; i++) {
      for (let k = 0; k < total.length; k++)
        rightEntry[k] = total[k]! - (leftEntry[k]! += bins[order[i]! * total.length + k]!);
      if (Math.min(this.#rowsAt(leftEntry, 0), this.#rowsAt(rightEntry, 0)) < minInstancesPerNode) continue;
      const share = weightOf(left, impurity) / weight;
      // The sums of a side with next to no weight are rounding errors.
      if (Math.min(share, 1 - share) < ROUNDING) continue;
      const gain = before - share * impurityOf(left, impurity) - (1 - share) * impurityOf(right, impurity);
      if (gain < minInfoGain || !(gain > ((found ?? this.best)?.gain ?? 0) + noise)) continue;
      found = { gain, left: left.slice(), right: right.slice() };
      leftLength = i + 1;
    }
    if (found === undefined) return;
    const position = order.indexOf(MISSING_BIN);
    // If the node has no missing values, later ones follow the majority.
    const missing = Number(position < 0 ? weightOf(found.left, impurity) < weight / 2 : position >= leftLength);
    const opposite = missing === 1 ? order.slice(0, leftLength) : order.slice(leftLength);
    const categories = isCategorical ? opposite.sort((a, b) => a - b) : null;
    const hasOnlyMissingOnRight = position === leftLength;
    const bin = hasOnlyMissingOnRight ? bins.length / total.length - 1 : order[leftLength - 1]!;
    this.best = { ...found, feature, bin, missing, categories };
  }

  #rowsAt(entries: Float64Array, from: number): number {
    if (this.#rules.isWeighted) return entries[from + this.#size]!;
    if (this.#rules.impurity === "variance") return entries[from]!;
    let rows = 0;
    for (let k = 0; k < this.#size; k++) rows += entries[from + k]!;
    return rows;
  }
}

/** The rows that are in no bin are sparse rows that do not store the feature. */
function addUnstoredRows(bins: Float64Array, total: Float64Array, zeroBin: number): void {
  const width = total.length;
  for (let k = 0; k < width; k++) {
    let unstored = total[k]!;
    for (let at = k; at < bins.length; at += width) unstored -= bins[at]!;
    bins[zeroBin * width + k]! += unstored;
  }
}
