/** Grows trees together, level by level. A level is one job, unless its histograms are too large for one. */

import { sum } from "../data/vector.js";
import { createRandom, drawSubset } from "../math/random.js";
import { aggregate } from "../tasks/kernel.js";
import type { FitRun } from "../tasks/run.js";
import type { BinnedDataset } from "./binning.js";
import { GrowingTree, type GrownTree } from "./growing-tree.js";
import {
  type HistogramLayout,
  histogramSums,
  layOutHistogram,
  type Sampling,
  statisticsWidth,
  type TreeRequest,
} from "./histograms.js";
import { findBestSplit, type SplitRules } from "./split-search.js";

export interface Growth extends SplitRules {
  /** The numbers of the trees in their ensemble. */
  readonly treeIds: readonly number[];
  readonly maxDepth: number;
  /** 0 for regression. */
  readonly numClasses: number;
  /** A number near the mean of the regression targets. */
  readonly center: number;
  /** How many features each node draws as candidates. */
  readonly featuresPerNode: number;
  readonly sampling: Sampling;
  /** Receives the mean impurity of the leaves after each level. */
  readonly onLevel?: (level: number, impurity: number) => Promise<void>;
}

interface OpenNode {
  readonly tree: GrowingTree;
  readonly node: number;
}

interface Candidate extends OpenNode {
  readonly layout: HistogramLayout;
}

/** The histograms of one job take at most 16 MiB in each task, unless a single node needs more. */
const MAX_HISTOGRAM_LENGTH = 1 << 21;

export async function growTrees(run: FitRun, data: BinnedDataset, growth: Growth): Promise<GrownTree[]> {
  const trees = growth.treeIds.map((id) => new GrowingTree(id, growth.impurity));
  const layoutOf = layoutChooser(data, growth);
  let open: OpenNode[] = trees.map((tree) => ({ tree, node: 0 }));
  // Even a tree of depth 0 needs one pass, for the statistics of its root.
  for (let level = 1; level <= Math.max(growth.maxDepth, 1) && open.length > 0; level++) {
    const children: OpenNode[][] = [];
    for (const group of groupByMemory(open, layoutOf)) children.push(await splitNodes(run, data, growth, group));
    open = children.flat();
    await growth.onLevel?.(level, sum(trees.map((tree) => tree.meanImpurity())) / trees.length);
  }
  return trees.map((tree) => tree.finish(growth.center));
}

/** Returns a function that chooses the candidate features of a node. */
function layoutChooser({ binCounts }: BinnedDataset, growth: Growth): (node: OpenNode) => HistogramLayout {
  const { featuresPerNode, maxDepth, sampling } = growth;
  const width = statisticsWidth(growth.numClasses) + Number(growth.isWeighted);
  const layOut = (features: Int32Array) => layOutHistogram(features, binCounts, width);
  if (maxDepth === 0 || featuresPerNode >= binCounts.length) {
    const shared = layOut(Int32Array.from(maxDepth === 0 ? [] : binCounts.keys()));
    return () => shared;
  }
  return ({ tree, node }) =>
    layOut(drawSubset(createRandom(sampling.seed, "features", tree.id, node), featuresPerNode, binCounts.length));
}

function* groupByMemory(
  nodes: readonly OpenNode[],
  layoutOf: (node: OpenNode) => HistogramLayout,
): Generator<Candidate[]> {
  const group: Candidate[] = [];
  let length = 0;
  for (const node of nodes) {
    const layout = layoutOf(node);
    if (group.length > 0 && length + layout.length > MAX_HISTOGRAM_LENGTH) {
      yield group.splice(0);
      length = 0;
    }
    group.push({ ...node, layout });
    length += layout.length;
  }
  yield group;
}

/** Runs one job for the histograms of some nodes, splits them, and returns the children that may split again. */
async function splitNodes(run: FitRun, data: BinnedDataset, growth: Growth, group: Candidate[]): Promise<OpenNode[]> {
  const { numClasses, isWeighted, center, sampling } = growth;
  const { blocks, zeroBins } = data;
  const layouts = group.map(({ layout }) => layout);
  const starts = new Int32Array(group.length);
  for (let index = 1; index < group.length; index++) starts[index] = starts[index - 1]! + layouts[index - 1]!.length;
  const request = {
    trees: requestsByTree(group),
    layouts,
    starts,
    numClasses,
    isWeighted,
    center,
    zeroBins,
    sampling,
  };
  const sums = await aggregate(run, blocks, histogramSums, request);

  return group.flatMap(({ tree, node, layout }, index) => {
    const histogram = sums.subarray(starts[index], starts[index]! + layout.length);
    const split = findBestSplit(histogram, layout, data, growth);
    const children = tree.update(node, histogram.slice(0, statisticsWidth(numClasses)), split);
    return children.map((child) => ({ tree, node: child }));
  });
}

function requestsByTree(group: readonly OpenNode[]): TreeRequest[] {
  const requests = new Map<GrowingTree, TreeRequest>();
  for (const [index, { tree, node }] of group.entries()) {
    if (!requests.has(tree)) {
      const routes = tree.routes();
      requests.set(tree, { id: tree.id, tree: routes, histogramOfNode: new Int32Array(routes.left.length).fill(-1) });
    }
    requests.get(tree)!.histogramOfNode[node] = index;
  }
  return [...requests.values()];
}
