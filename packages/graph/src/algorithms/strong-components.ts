/** Strongly connected components, which label a vertex with the lowest id in its component. */

import { type GraphData, mapVertices, withoutEdgeAttrs } from "../operators/graph-data.js";
import { valuesOf } from "../partitions/arrays.js";
import type { VertexId } from "../partitions/types.js";
import type { VertexPartition } from "../partitions/vertex-partition.js";
import { iterate, type VertexProgram } from "./pregel.js";
import type { Supersteps } from "./supersteps.js";

function lower(a: VertexId, b: VertexId): VertexId {
  return b < a ? b : a;
}

/** The lowest id that reaches a vertex, and the lowest id that the vertex reaches. */
type Reach = readonly [ancestor: VertexId, descendant: VertexId];

interface SccState {
  readonly reach: Reach;
  /** The vertex's `reach` in the previous round. Only the edges within a group are followed. */
  readonly group: Reach | undefined;
}

function lowerReach(a: Reach, b: Reach): Reach {
  return [lower(a[0], b[0]), lower(a[1], b[1])];
}

const LOWEST_REACH: VertexProgram<VertexId, SccState, unknown, Reach> = {
  sendMsg({ srcAttr: src, dstAttr: dst, sendToSrc, sendToDst }) {
    if (src.group?.[0] !== dst.group?.[0] || src.group?.[1] !== dst.group?.[1]) return;
    if (src.reach[0] < dst.reach[0]) sendToDst([src.reach[0], dst.reach[1]]);
    if (dst.reach[1] < src.reach[1]) sendToSrc([src.reach[0], dst.reach[1]]);
  },
  mergeMsg: lowerReach,
  vprog: (_id, { reach, group }, message) => ({ reach: lowerReach(reach, message), group }),
};

/** A vertex that both reaches and is reached by its lowest ancestor is in that ancestor's component. */
function isResolved({ reach }: SccState): boolean {
  return reach[0] === reach[1];
}

function startNextRound(id: VertexId, state: SccState): SccState {
  return { reach: isResolved(state) ? state.reach : [id, id], group: state.reach };
}

function countUnresolved({ attrs }: VertexPartition<VertexId, SccState>): number {
  return Array.from(valuesOf(attrs)).filter((state) => !isResolved(state)).length;
}

/**
 * Each round spreads the lowest id both along and against the edges. The vertices of a component end with the same two
 * ids, so the next round can treat each pair of ids as a separate graph. A round resolves at least one component in
 * each of these groups.
 */
export async function stronglyConnectedComponents(run: Supersteps, graph: GraphData<VertexId, unknown, unknown>) {
  const structure = withoutEdgeAttrs(run.name, graph);
  let current = mapVertices(run.name, structure, (id): SccState => ({ reach: [id, id], group: undefined }));
  for (;;) {
    current = await iterate(run, current, LOWEST_REACH);
    const unresolved = await run.summarize(current.vertices, countUnresolved);
    if (unresolved.every((count) => count === 0)) break;
    current = mapVertices(run.name, current, startNextRound);
  }
  return mapVertices(run.name, current, (_id, { reach }) => reach[0]).vertices;
}
