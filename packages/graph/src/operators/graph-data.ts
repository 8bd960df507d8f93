/** The distributed representation of a graph, and the operators that build it and replace its attributes. */

import type { HashPartitioner, RDD } from "volley";
import { declareFacts, mapWithNumPartitions, shuffleBlocks } from "volley/extend";
import { buildEdgePartition, type EdgePartition, listMirrors } from "../partitions/edge-partition.js";
import { type Addressed, packEdges, packVertices } from "../partitions/input-blocks.js";
import type { Edge, VertexId } from "../partitions/types.js";
import {
  buildVertexPartition,
  joinVertexAttrs,
  mapVertexAttrs,
  type VertexPartition,
} from "../partitions/vertex-partition.js";
import { flatMapPartition, PARTITION_FACTS, zipWithBlocks } from "./partition-rdds.js";

/** Both RDDs have one row per partition. */
export interface GraphData<Id, V, E> {
  readonly vertices: RDD<VertexPartition<Id, V>>;
  readonly edges: RDD<EdgePartition<Id, E>>;
  /** Provides the number of partitions, which is known only when a job starts if the edges are read from files. */
  readonly partitioner: HashPartitioner;
}

export function shuffle<B>(name: string, blocks: RDD<Addressed<B>>, partitioner: HashPartitioner): RDD<B> {
  return shuffleBlocks(blocks, partitioner, { name }).rdd;
}

function shuffleVertexRows<Id extends VertexId, V>(
  name: string,
  rows: RDD<readonly [Id, V]>,
  partitioner: HashPartitioner,
) {
  const blocks = mapWithNumPartitions(rows, partitioner, packVertices<Id, V>, { name });
  return shuffle(name, declareFacts(blocks, PARTITION_FACTS), partitioner);
}

export function buildGraph<Id extends VertexId, V, E>(
  name: string,
  vertexRows: RDD<readonly [Id, V]>,
  edgeRows: RDD<Edge<Id, E>>,
  defaultAttr: V,
  partitioner: HashPartitioner,
): GraphData<Id, V, E> {
  const edgeBlocks = shuffle(
    name,
    declareFacts(mapWithNumPartitions(edgeRows, partitioner, packEdges<Id, E>, { name }), PARTITION_FACTS),
    partitioner,
  );
  const edges = mapWithNumPartitions(
    edgeBlocks,
    partitioner,
    (blocks, count) => [buildEdgePartition([...blocks], count)],
    { name },
  );
  const mirrorLists = shuffle(name, flatMapPartition(name, edges, listMirrors<Id>), partitioner);
  const mirrors = mapWithNumPartitions(mirrorLists, partitioner, (lists, count) => [{ lists: [...lists], count }], {
    name,
  });
  const vertices = zipWithBlocks(
    name,
    mirrors,
    shuffleVertexRows(name, vertexRows, partitioner),
    ({ lists, count }, blocks) => [buildVertexPartition(blocks, lists, defaultAttr, count)],
  );
  return { vertices, edges, partitioner };
}

export function mapVertices<Id, V, E, V2>(
  name: string,
  graph: GraphData<Id, V, E>,
  f: (id: Id, attr: V) => V2,
): GraphData<Id, V2, E> {
  return { ...graph, vertices: flatMapPartition(name, graph.vertices, (vertices) => [mapVertexAttrs(vertices, f)]) };
}

export function joinVertices<Id extends VertexId, V, E, U, V2>(
  name: string,
  graph: GraphData<Id, V, E>,
  rows: RDD<readonly [Id, U]>,
  matched: (id: Id, attr: V, value: U) => V2,
  unmatched: (id: Id, attr: V) => V2,
): GraphData<Id, V2, E> {
  const vertices = zipWithBlocks(
    name,
    graph.vertices,
    shuffleVertexRows(name, rows, graph.partitioner),
    (own, blocks) => [joinVertexAttrs(own, blocks, matched, unmatched)],
  );
  return { ...graph, vertices };
}

export function mapEdgePartitions<Id, V, E, E2>(
  name: string,
  graph: GraphData<Id, V, E>,
  f: (edges: EdgePartition<Id, E>) => EdgePartition<Id, E2>,
): GraphData<Id, V, E2> {
  return { ...graph, edges: flatMapPartition(name, graph.edges, (edges) => [f(edges)]) };
}

/** Drops the edge attributes, so that an algorithm that ignores them does not decode them in every superstep. */
export function withoutEdgeAttrs<Id, V, E>(name: string, graph: GraphData<Id, V, E>): GraphData<Id, V, unknown> {
  return mapEdgePartitions(name, graph, (edges) => ({ ...edges, attrs: new Float64Array(0) }));
}
