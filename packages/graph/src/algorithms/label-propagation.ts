/** Community detection by synchronous label propagation, as defined by LDBC Graphalytics (CDLP). */

import { type GraphData, mapVertices, withoutEdgeAttrs } from "../operators/graph-data.js";
import { append } from "../operators/messaging.js";
import type { VertexId } from "../partitions/types.js";
import { iterate, type VertexProgram } from "./pregel.js";
import type { Supersteps } from "./supersteps.js";

/** Returns the most frequent label, and the lowest one if there is a tie. */
function mostFrequent(labels: readonly VertexId[]): VertexId {
  const labelToCount = new Map<VertexId, number>();
  let best = labels[0]!;
  let bestCount = 0;
  for (const label of labels) {
    const count = (labelToCount.get(label) ?? 0) + 1;
    labelToCount.set(label, count);
    if (count > bestCount || (count === bestCount && label < best)) {
      best = label;
      bestCount = count;
    }
  }
  return best;
}

const MOST_FREQUENT_LABEL: VertexProgram<VertexId, VertexId, unknown, VertexId[]> = {
  sendMsg(edge) {
    edge.sendToDst([edge.srcAttr]);
    edge.sendToSrc([edge.dstAttr]);
  },
  mergeMsg: append,
  vprog: (_id, _label, labels) => mostFrequent(labels),
};

export async function labelPropagation(
  run: Supersteps,
  graph: GraphData<VertexId, unknown, unknown>,
  maxSteps: number,
) {
  const start = mapVertices(run.name, withoutEdgeAttrs(run.name, graph), (id) => id);
  return (await iterate(run, start, MOST_FREQUENT_LABEL, maxSteps)).vertices;
}
