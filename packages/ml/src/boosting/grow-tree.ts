/**
 * Grows one tree leaf by leaf, always splitting the leaf with the largest gain, as LightGBM does (Ke et al., 2017). It
 * runs in a task if that has all rows, and otherwise on the driver.
 */

import { type BestSplit, findBestSplit, newtonStep, type TreeScale } from "./best-split.js";
import {
  type BoostedTree,
  type BoostingPlan,
  COUNT,
  CURVATURE,
  histogramBytes,
  type NodeSplit,
  WIDTH,
} from "./plan.js";

/** The training rows of one tree. */
export interface HistogramSource {
  /**
   * The number of leaves to examine in one request. Looking ahead saves requests, and does not change the tree. With 1,
   * `splits` are always the first splits of the final tree.
   */
  readonly lookahead: number;
  /** Returns the histograms of some nodes, one after another. Later requests only append to `splits`. */
  histograms(splits: readonly NodeSplit[], nodes: readonly number[]): Float64Array | Promise<Float64Array>;
}

interface Node {
  /** The number of the node in requests. */
  readonly id: number;
  readonly depth: number;
  readonly sums: Float64Array;
  best?: BestSplit | undefined;
  histogram?: Float64Array | undefined;
  children?: readonly Node[];
}

/** Leaves keep their histograms up to this size in total. Both children of any other leaf are summed from their rows. */
const MAX_KEPT_BYTES = 16 << 20;

/** Returns the memory that the histograms of a tree take at most, without looking ahead. */
export function maxHistogramBytes(plan: BoostingPlan): number {
  const bytes = histogramBytes(plan);
  return Math.min(plan.maxLeaves * bytes, MAX_KEPT_BYTES) + 4 * bytes;
}

export async function growTree(
  source: HistogramSource,
  plan: BoostingPlan,
  isFirstIteration: boolean,
): Promise<BoostedTree> {
  const histogram = await source.histograms([], [0]);
  const explorer = new Explorer(source, plan, histogram, isFirstIteration);
  const splits: NodeSplit[] = [];
  const values: number[] = [];
  // The leaves that can be split, with the best one last. Without the rounding, the order of the rows would break ties.
  const queue: { node: Node; index: number; priority: number }[] = [];
  const addLeaf = (node: Node) => {
    const index = values.push(newtonStep(node.sums, plan)) - 1;
    if (node.best === undefined) return;
    const priority = Math.fround(node.best.gain);
    queue.splice(queue.findLastIndex((other) => other.priority < priority) + 1, 0, { node, index, priority });
  };
  addLeaf(explorer.root);
  for (let remaining = plan.maxLeaves - 1; remaining > 0 && queue.length > 0; remaining--) {
    const { node, index } = queue.pop()!;
    if (node.children === undefined) {
      const batch = [node];
      for (let i = queue.length - 1; i >= 0 && queue.length - i < remaining && batch.length < source.lookahead; i--) {
        if (queue[i]!.node.children === undefined) batch.push(queue[i]!.node);
      }
      await explorer.expand(batch, remaining > 1);
    }
    splits.push({ node: index, rule: node.best!.rule, gain: node.best!.gain });
    for (const child of node.children!) addLeaf(child);
  }
  return { splits, values };
}

/** Creates the children of nodes, and finds their best splits. */
class Explorer {
  readonly root: Node;
  readonly #source: HistogramSource;
  readonly #plan: BoostingPlan;
  readonly #splits: NodeSplit[] = [];
  #scale: TreeScale;
  #keptBytes = 0;

  constructor(source: HistogramSource, plan: BoostingPlan, histogram: Float64Array, isFirstIteration: boolean) {
    this.#source = source;
    this.#plan = plan;
    this.#scale = { isFirstIteration, rootCurvature: histogram[CURVATURE]!, rootGain: 0 };
    this.root = { id: 0, depth: 0, sums: histogram.slice(0, WIDTH) };
    this.#examine(this.root, histogram);
    this.#scale = { ...this.#scale, rootGain: this.root.best?.gain ?? 0 };
  }

  async expand(parents: readonly Node[], examinesChildren: boolean): Promise<void> {
    const requests: { node: Node; sibling?: Node; ofParent?: Float64Array }[] = [];
    for (const parent of parents) {
      const { histogram, best } = parent;
      const id = 2 * this.#splits.push({ node: parent.id, rule: best!.rule, gain: best!.gain }) - 1;
      const sides = [best!.left, parent.sums.map((total, k) => total - best!.left[k]!)];
      parent.children = sides.map((sums, side) => ({ id: id + side, depth: parent.depth + 1, sums }));
      parent.histogram = undefined;
      this.#keptBytes -= histogram?.byteLength ?? 0;
      const [smaller, larger] = parent.children.toSorted((a, b) => a.sums[COUNT]! - b.sums[COUNT]!) as [Node, Node];
      if (!examinesChildren || !this.#maySplit(larger)) continue;
      if (histogram === undefined) requests.push({ node: smaller }, { node: larger });
      else requests.push({ node: smaller, sibling: larger, ofParent: histogram });
    }
    if (requests.length === 0) return;
    const ids = requests.map(({ node }) => node.id);
    const all = await this.#source.histograms(this.#splits, ids);
    const length = all.length / requests.length;
    for (const [index, { node, sibling, ofParent }] of requests.entries()) {
      const histogram = requests.length === 1 ? all : all.slice(index * length, (index + 1) * length);
      this.#examine(node, histogram);
      if (sibling !== undefined) this.#examine(sibling, subtract(ofParent!, histogram));
    }
  }

  #maySplit({ depth, sums }: Node): boolean {
    return depth < this.#plan.maxDepth && sums[COUNT]! >= 2 * this.#plan.minInstancesPerNode;
  }

  #examine(node: Node, histogram: Float64Array): void {
    if (this.#maySplit(node)) node.best = findBestSplit(histogram, this.#plan, this.#scale);
    if (node.best === undefined || this.#keptBytes + histogram.byteLength > MAX_KEPT_BYTES) return;
    node.histogram = histogram;
    this.#keptBytes += histogram.byteLength;
  }
}

function subtract(target: Float64Array, other: Float64Array): Float64Array {
  for (let i = 0; i < target.length; i++) target[i]! -= other[i]!;
  return target;
}
