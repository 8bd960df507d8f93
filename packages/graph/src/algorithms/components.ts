/**
 * Connected components by alternating large-star and small-star steps (Kiveris et al., 2014). A round about halves the
 * length of every path, and the rounds end when each vertex has one parent, which has none itself.
 */

import type { RDD } from "volley";
import { mapBatches } from "volley/extend";
import { type GraphData, shuffle } from "../operators/graph-data.js";
import { add } from "../operators/messaging.js";
import { flatMapPartition, rowsOf, zipWithBlocks } from "../operators/partition-rdds.js";
import type { Addressed } from "../partitions/input-blocks.js";
import {
  answerRequests,
  concatenateLinks,
  contractEdges,
  type Links,
  lowestParents,
  requestParents,
  shortenLinks,
} from "../partitions/links.js";
import type { VertexId } from "../partitions/types.js";
import { mapVertexAttrs } from "../partitions/vertex-partition.js";
import type { Supersteps } from "./supersteps.js";

export async function connectedComponents(run: Supersteps, graph: GraphData<VertexId, unknown, unknown>) {
  const { name } = run;
  const { partitioner } = graph;
  const receive = (blocks: RDD<Addressed<Links>>): RDD<Links> =>
    mapBatches(shuffle(name, blocks, partitioner), (batches) => [concatenateLinks(rowsOf(batches))], { name });

  let links = receive(flatMapPartition(name, run.persist(graph.edges), contractEdges));
  for (;;) {
    const changed = (await run.advance(links, (own) => own.changed)).reduce(add, 0);
    if (changed === 0) break;
    await run.report(changed);
    const requests = flatMapPartition(name, links, (own, index) =>
      requestParents(own, index, partitioner.numPartitions),
    );
    const answers = zipWithBlocks(name, links, shuffle(name, requests, partitioner), answerRequests);
    links = receive(
      zipWithBlocks(name, links, shuffle(name, answers, partitioner), (own, received, index) =>
        shortenLinks(own, received, index, partitioner.numPartitions),
      ),
    );
  }
  return zipWithBlocks(name, graph.vertices, links, (vertices, [own]) => {
    const roots = lowestParents(own!);
    return [mapVertexAttrs(vertices, (id) => roots.get(id) ?? id)];
  });
}
