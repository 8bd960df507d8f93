import * as fc from "fast-check";
import { expect, it } from "vitest";
import { partitionOfKey } from "volley/extend";
import { buildEdgePartition, edgesOf, listMirrors, mergeParallelEdges, reverseEdges } from "./edge-partition.js";
import { type Addressed, packEdges } from "./input-blocks.js";
import type { Edge, VertexId } from "./types.js";
import { buildVertexPartition, routeTo } from "./vertex-partition.js";

type AnyEdge = Edge<VertexId, number>;

const edgesWith = (id: fc.Arbitrary<VertexId>) =>
  fc.array(fc.record({ srcId: id, dstId: id, attr: fc.integer({ min: 0, max: 99 }) }), { maxLength: 60 });
const multigraphs = fc.oneof(edgesWith(fc.integer({ min: -5, max: 5 })), edgesWith(fc.constantFrom(..."abcdéf")));

function forEachGraph(check: (edges: AnyEdge[], partitions: ReturnType<typeof partitionEdges>) => void) {
  const partitionCounts = fc.integer({ min: 1, max: 7 });
  return fc.assert(
    fc.property(multigraphs, partitionCounts, (edges, count) => check(edges, partitionEdges(edges, count))),
    { seed: 1 },
  );
}

const blocksFor = <Block>(partition: number, blocks: readonly Addressed<Block>[]) =>
  blocks.filter(([to]) => to === partition).map(([, block]) => block);

function partitionEdges(edges: AnyEdge[], count: number) {
  const blocks = [...packEdges(edges, count)];
  return Array.from({ length: count }, (_, partition) => buildEdgePartition(blocksFor(partition, blocks), count));
}

const listed = (edges: AnyEdge[]) => edges.map(({ srcId, dstId, attr }) => `${srcId}>${dstId}:${attr}`).sort();

it("stores every edge once, and reverses it", () =>
  forEachGraph((edges, partitions) => {
    expect(listed(partitions.flatMap((partition) => [...edgesOf(partition)]))).toEqual(listed(edges));
    expect(listed(partitions.flatMap((partition) => [...edgesOf(reverseEdges(partition))]))).toEqual(
      listed(edges.map(({ srcId, dstId, attr }) => ({ srcId: dstId, dstId: srcId, attr }))),
    );
  }));

it("keeps parallel edges in one partition, where they are merged", () =>
  forEachGraph((edges, partitions) => {
    const totals = new Map<string, AnyEdge>();
    for (const edge of edges) {
      const ends = `${edge.srcId}>${edge.dstId}`;
      totals.set(ends, { ...edge, attr: edge.attr + (totals.get(ends)?.attr ?? 0) });
    }
    const merged = partitions.flatMap((partition) => [...edgesOf(mergeParallelEdges(partition, (a, b) => a + b))]);
    expect(listed(merged)).toEqual(listed([...totals.values()]));
  }));

it("numbers its mirrors in the order in which their owners route attributes to them", () =>
  forEachGraph((_, partitions) => {
    const lists = partitions.flatMap((partition, from) => [...listMirrors(partition, from)]);
    const owners = partitions.map((_, owner) =>
      buildVertexPartition([], blocksFor(owner, lists), 0, partitions.length),
    );
    for (const [owner, { ids }] of owners.entries())
      expect([...ids].filter((id) => partitionOfKey(id, owners.length) !== owner)).toEqual([]);
    for (const [index, { ids }] of partitions.entries()) {
      const routed = owners.flatMap((vertices) => Array.from(routeTo(vertices, index), (at) => vertices.ids[at]));
      expect(routed).toEqual([...ids]);
    }
  }));
