/** Shortest paths by Bellman-Ford: an edge sends a message whenever it shortens a known path. */

import { VolleyError } from "volley";
import { showValue } from "volley/internal";
import { type GraphData, mapEdgePartitions, mapVertices, withoutEdgeAttrs } from "../operators/graph-data.js";
import { requireId } from "../partitions/checks.js";
import { edgesOf, mapEdgeAttrs } from "../partitions/edge-partition.js";
import type { Edge, VertexId } from "../partitions/types.js";
import { iterate, type VertexProgram } from "./pregel.js";
import type { Supersteps } from "./supersteps.js";

const DISTANCE_FROM_SOURCE: VertexProgram<VertexId, number, number, number> = {
  sendMsg(edge) {
    const distance = edge.srcAttr + edge.attr;
    if (distance < edge.dstAttr) edge.sendToDst(distance);
  },
  mergeMsg: Math.min,
  vprog: (_id, distance, message) => Math.min(distance, message),
  activeDirection: "out",
};

function checkedWeight<E>(edge: Edge<VertexId, E>, weightOf: (edge: Edge<VertexId, E>) => number | bigint): number {
  const weight = weightOf(edge);
  if ((typeof weight === "number" || typeof weight === "bigint") && weight >= 0) return Number(weight);
  const which = `the edge from ${showValue(edge.srcId)} to ${showValue(edge.dstId)}`;
  throw new VolleyError(
    "INVALID_DATA",
    `the weight of ${which} must be a number of at least 0, not ${showValue(weight)}`,
  );
}

export async function distancesFrom<E>(
  run: Supersteps,
  graph: GraphData<VertexId, unknown, E>,
  source: VertexId,
  weightOf: (edge: Edge<VertexId, E>) => number | bigint,
) {
  await run.requireSource(graph.vertices, source);
  const weighted = mapEdgePartitions(run.name, graph, (edges) =>
    mapEdgeAttrs(edges, edgesOf(edges), (edge) => checkedWeight(edge, weightOf)),
  );
  const start = mapVertices(run.name, weighted, (id) => (id === source ? 0 : Infinity));
  return (await iterate(run, start, DISTANCE_FROM_SOURCE)).vertices;
}

/** The number of hops to each landmark that is known to be reachable. */
type Hops = Map<VertexId, number>;

function fewestHops(a: Hops, b: Hops): Hops {
  const merged = new Map(a);
  for (const [landmark, hops] of b) merged.set(landmark, Math.min(hops, a.get(landmark) ?? Infinity));
  return merged;
}

const HOPS_TO_LANDMARKS: VertexProgram<VertexId, Hops, unknown, Hops> = {
  sendMsg(edge) {
    const shorter: Hops = new Map();
    for (const [landmark, hops] of edge.dstAttr) {
      if (hops + 1 < (edge.srcAttr.get(landmark) ?? Infinity)) shorter.set(landmark, hops + 1);
    }
    if (shorter.size > 0) edge.sendToSrc(shorter);
  },
  mergeMsg: fewestHops,
  vprog: (_id, hops, message) => fewestHops(hops, message),
  activeDirection: "in",
};

export async function shortestPaths(
  run: Supersteps,
  graph: GraphData<VertexId, unknown, unknown>,
  landmarks: Set<VertexId>,
) {
  const samples = [...new Map(Array.from(landmarks, (id) => [typeof id, id])).values()];
  const structure = withoutEdgeAttrs(run.name, graph);
  const start = mapVertices(run.name, structure, (id): Hops => {
    // A landmark of another type, such as 1 instead of 1n, would silently be unreachable.
    for (const sample of samples) requireId(sample, id);
    return new Map(landmarks.has(id) ? [[id, 0]] : []);
  });
  return (await iterate(run, start, HOPS_TO_LANDMARKS)).vertices;
}
