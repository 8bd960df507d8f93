/** Triangle counts and clustering coefficients. Vertices collect their neighbors, and edges intersect these lists. */

import { type GraphData, mapEdgePartitions, mapVertices, withoutEdgeAttrs } from "../operators/graph-data.js";
import { add, append } from "../operators/messaging.js";
import { type Ids, sortedIds } from "../partitions/arrays.js";
import { mergeParallelEdges } from "../partitions/edge-partition.js";
import type { EdgeContext, VertexId } from "../partitions/types.js";
import { iterate, type VertexProgram } from "./pregel.js";
import type { Supersteps } from "./supersteps.js";

/** The lists are sorted, have no duplicates, and do not contain the vertex itself. */
interface Neighborhood {
  readonly successors: Ids<VertexId>;
  readonly neighbors: Ids<VertexId>;
  readonly count: number;
}

type Program<M> = VertexProgram<VertexId, Neighborhood, unknown, M>;

function contains(sorted: Ids<VertexId>, id: VertexId): boolean {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]! < id) low = middle + 1;
    else high = middle;
  }
  return sorted[low] === id;
}

/** Searches the longer list for the ids of the shorter one, so that an edge to a hub is cheap. */
function countCommon(a: Ids<VertexId>, b: Ids<VertexId>): number {
  if (a.length > b.length) return countCommon(b, a);
  let count = 0;
  for (let i = 0; i < a.length; i++) {
    if (contains(b, a[i]!)) count++;
  }
  return count;
}

/** Selects one edge for each pair of neighbors, which may be linked in both directions. */
function representsPair({ srcId, dstId, dstAttr }: EdgeContext<VertexId, Neighborhood, unknown, number>): boolean {
  return srcId < dstId || (srcId > dstId && !contains(dstAttr.successors, srcId));
}

const COLLECT_PREDECESSORS: Program<VertexId[]> = {
  sendMsg(edge) {
    if (edge.srcId !== edge.dstId) edge.sendToDst([edge.srcId]);
  },
  mergeMsg: append,
  vprog: (_id, vertex, ids) => ({ ...vertex, neighbors: sortedIds(ids) }),
};

const ADD_SUCCESSORS: Program<VertexId[]> = {
  sendMsg(edge) {
    if (edge.srcId !== edge.dstId) edge.sendToSrc([edge.dstId]);
  },
  mergeMsg: append,
  vprog: (_id, vertex, ids) => ({
    ...vertex,
    successors: sortedIds(ids),
    neighbors: sortedIds(new Set([...vertex.neighbors, ...ids])),
  }),
};

/** A vertex counts each triangle twice, once for each of its two other corners. */
const COUNT_COMMON_NEIGHBORS: Program<number> = {
  sendMsg(edge) {
    if (!representsPair(edge)) return;
    const count = countCommon(edge.srcAttr.neighbors, edge.dstAttr.neighbors);
    edge.sendToSrc(count);
    edge.sendToDst(count);
  },
  mergeMsg: add,
  vprog: (_id, vertex, count) => ({ ...vertex, count }),
};

/** A vertex counts the ordered pairs of its neighbors that are linked by an edge. */
const COUNT_LINKED_NEIGHBORS: Program<number> = {
  ...COUNT_COMMON_NEIGHBORS,
  sendMsg(edge) {
    if (!representsPair(edge)) return;
    edge.sendToSrc(countCommon(edge.srcAttr.neighbors, edge.dstAttr.successors));
    edge.sendToDst(countCommon(edge.dstAttr.neighbors, edge.srcAttr.successors));
  },
};

async function countInNeighborhoods(
  run: Supersteps,
  graph: GraphData<VertexId, unknown, unknown>,
  counter: Program<number>,
) {
  const structure = withoutEdgeAttrs(run.name, graph);
  const distinctEdges = mapEdgePartitions(run.name, structure, (edges) => mergeParallelEdges(edges, () => 0));
  let current = mapVertices(run.name, distinctEdges, (): Neighborhood => ({ successors: [], neighbors: [], count: 0 }));
  current = await iterate(run, current, COLLECT_PREDECESSORS, 1);
  current = await iterate(run, current, ADD_SUCCESSORS, 1);
  return iterate(run, current, counter, 1);
}

export async function triangleCount(run: Supersteps, graph: GraphData<VertexId, unknown, unknown>) {
  const counted = await countInNeighborhoods(run, graph, COUNT_COMMON_NEIGHBORS);
  return mapVertices(run.name, counted, (_id, { count }) => count / 2).vertices;
}

export async function localClusteringCoefficient(run: Supersteps, graph: GraphData<VertexId, unknown, unknown>) {
  const counted = await countInNeighborhoods(run, graph, COUNT_LINKED_NEIGHBORS);
  return mapVertices(run.name, counted, (_id, { count, neighbors: { length } }) =>
    length < 2 ? 0 : count / (length * (length - 1)),
  ).vertices;
}
