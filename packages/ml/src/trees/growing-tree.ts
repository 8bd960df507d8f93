import { sum } from "../data/vector.js";
import { normalize } from "../math/functions.js";
import { type Impurity, impurityOf, noiseOf, type Split, weightOf } from "./split-search.js";
import { LEAF, type Tree } from "./tree.js";

interface Node {
  statistics: Float64Array;
  split?: Split;
  left?: number;
}

/** A tree whose thresholds are still bins. */
export interface GrownTree {
  readonly tree: Tree;
  /** For each feature that the tree uses, the gains of its splits, multiplied by the weights of their rows. */
  readonly importances: Map<number, number>;
}

/** A tree on the driver while it grows. */
export class GrowingTree {
  /** The number of the tree in its ensemble. */
  readonly id: number;
  readonly #impurity: Impurity;
  readonly #nodes: Node[] = [{ statistics: new Float64Array(0) }];

  constructor(id: number, impurity: Impurity) {
    this.id = id;
    this.#impurity = impurity;
  }

  /** Records a node's statistics and its split, if it has one. Returns the children that are not pure. */
  update(node: number, statistics: Float64Array, split: Split | undefined): number[] {
    this.#nodes[node] = split === undefined ? { statistics } : { statistics, split, left: this.#nodes.length };
    if (split === undefined) return [];
    return [split.left, split.right].flatMap((ofChild) => {
      const child = this.#nodes.push({ statistics: ofChild }) - 1;
      return impurityOf(ofChild, this.#impurity) > noiseOf(ofChild, this.#impurity) ? [child] : [];
    });
  }

  /** Returns the splits so far, without values, for routing rows to leaves. */
  routes(): Tree {
    return {
      feature: this.#nodes.map(({ split }) => split?.feature ?? LEAF),
      threshold: this.#nodes.map(({ split }) => split?.bin ?? 0),
      left: this.#nodes.map(({ left }) => left ?? 0),
      missing: this.#nodes.map(({ split }) => split?.missing ?? 0),
      categories: this.#nodes.map(({ split }) => split?.categories ?? null),
      value: [],
    };
  }

  /** Returns the impurity of the leaves, averaged over the rows. */
  meanImpurity(): number {
    const leaves = this.#nodes.filter(({ split }) => split === undefined);
    const shares = normalize(leaves.map(({ statistics }) => weightOf(statistics, this.#impurity)));
    return sum(leaves.map(({ statistics }, index) => shares[index]! * impurityOf(statistics, this.#impurity)));
  }

  /**
   * Flattens the tree. `center` is the number that was subtracted from regression targets. Unlike Spark's default, leaves
   * that predict the same class are not merged, because their probabilities differ.
   */
  finish(center: number): GrownTree {
    const tree: Tree = { feature: [], threshold: [], left: [], missing: [], categories: [], value: [] };
    const importances = new Map<number, number>();
    const queue = [this.#nodes[0]!];
    for (const { statistics, split, left } of queue) {
      const weight = weightOf(statistics, this.#impurity);
      const isRegression = this.#impurity === "variance";
      tree.value.push(isRegression ? [center + statistics[1]! / (weight || 1)] : Array.from(statistics, withoutNoise));
      tree.missing.push(split?.missing ?? 0);
      tree.categories.push(split?.categories ?? null);
      tree.feature.push(split?.feature ?? LEAF);
      tree.threshold.push(split?.bin ?? 0);
      tree.left.push(split === undefined ? 0 : queue.length);
      if (split === undefined) continue;
      queue.push(this.#nodes[left!]!, this.#nodes[left! + 1]!);
      importances.set(split.feature, (importances.get(split.feature) ?? 0) + split.gain * weight);
    }
    return { tree, importances };
  }
}

/** The weights of a right child are differences, which rounding can make negative. */
function withoutNoise(weight: number): number {
  return Math.max(weight, 0);
}
