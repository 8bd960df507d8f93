import { partitionOfKey } from "volley/extend";
import { copyRow } from "volley/internal";
import {
  type Column,
  countingSort,
  gather,
  type Ids,
  indexIds,
  sortedIds,
  toColumn,
  toIds,
  valuesOf,
} from "./arrays.js";
import { type Addressed, type InputBlock, requireOneIdType } from "./input-blocks.js";
import type { Edge, EdgeTriplet, VertexId } from "./types.js";

/**
 * The edges of one partition in compressed sparse row (CSR) form. The vertices that they connect are called mirrors, and
 * are numbered from 0, so that a scan of the edges indexes arrays instead of hashing ids.
 */
export interface EdgePartition<Id, E> {
  /** The id of each mirror. Mirrors are grouped by the vertex partition that owns them, and then sorted. */
  readonly ids: Ids<Id>;
  /** Vertex partition p owns the mirrors `ownerOffsets[p]` to `ownerOffsets[p + 1] - 1`. */
  readonly ownerOffsets: Int32Array;
  /** Mirror m is the source of the edges `offsets[m]` to `offsets[m + 1] - 1`. */
  readonly offsets: Int32Array;
  /** The destination mirror of each edge. */
  readonly targets: Int32Array;
  readonly attrs: Column<E>;
}

/** Tells a vertex partition which of its vertices the edge partition `from` mirrors. */
export interface MirrorList<Id> {
  readonly from: number;
  readonly ids: Ids<Id>;
  readonly sampleId: Id | undefined;
}

export function buildEdgePartition<Id extends VertexId, E>(
  blocks: readonly InputBlock<Id, E>[],
  numPartitions: number,
): EdgePartition<Id, E> {
  requireOneIdType(blocks);
  const { ids, ownerOffsets } = numberMirrors(blocks, numPartitions);
  const idToMirror = indexIds(ids);
  const edgeCount = blocks.reduce((count, block) => count + block.ids.length / 2, 0);
  const sources = new Int32Array(edgeCount);
  const targets = new Int32Array(edgeCount);
  const attrs: E[] = [];
  for (const block of blocks) {
    const blockAttrs = valuesOf(block.attrs);
    for (let i = 0; i < blockAttrs.length; i++) {
      sources[attrs.length] = idToMirror.get(block.ids[2 * i]!)!;
      targets[attrs.length] = idToMirror.get(block.ids[2 * i + 1]!)!;
      attrs.push(copyRow(blockAttrs[i] as E));
    }
  }
  return { ids, ownerOffsets, ...compress(ids.length, sources, targets, toColumn(attrs)) };
}

/** Sorting makes the numbers independent of the order of the edges, so a recomputed partition has the same numbers. */
function numberMirrors<Id extends VertexId>(blocks: readonly InputBlock<Id, unknown>[], numPartitions: number) {
  const distinct = new Set<Id>();
  for (const { ids } of blocks) {
    for (let i = 0; i < ids.length; i++) distinct.add(ids[i]!);
  }
  const sorted = sortedIds(distinct);
  const owners = Int32Array.from(sorted, (id) => partitionOfKey(id, numPartitions));
  const { order, offsets } = countingSort(owners, numPartitions);
  return { ids: toIds(Array.from(order, (index) => sorted[index]!)), ownerOffsets: offsets };
}

function compress<E>(mirrorCount: number, sources: Int32Array, targets: Int32Array, attrs: Column<E>) {
  const { order, offsets } = countingSort(sources, mirrorCount);
  return { offsets, targets: order.map((edge) => targets[edge]!), attrs: gather(valuesOf(attrs), order) };
}

export function* listMirrors<Id extends VertexId>(
  { ids, ownerOffsets }: EdgePartition<Id, unknown>,
  from: number,
): Iterable<Addressed<MirrorList<Id>>> {
  for (let owner = 0; owner < ownerOffsets.length - 1; owner++) {
    const owned = (ids as Id[]).slice(ownerOffsets[owner], ownerOffsets[owner + 1]);
    if (owner === 0 || owned.length > 0) yield [owner, { from, ids: owned, sampleId: ids[0] }];
  }
}

export function* edgesOf<Id, E>({ ids, offsets, targets, attrs }: EdgePartition<Id, E>): Iterable<Edge<Id, E>> {
  const values = valuesOf(attrs);
  for (let src = 0; src < ids.length; src++) {
    for (let edge = offsets[src]!; edge < offsets[src + 1]!; edge++)
      yield { srcId: ids[src]!, dstId: ids[targets[edge]!]!, attr: values[edge] as E };
  }
}

/** Each triplet has its own copy of the attributes of its vertices, unless the triplets `areOnlyRead`. */
export function* tripletsOf<Id, V, E>(
  { ids, offsets, targets, attrs }: EdgePartition<Id, E>,
  mirrorAttrs: ArrayLike<V>,
  areOnlyRead = false,
): Iterable<EdgeTriplet<Id, V, E>> {
  const share = (attr: V) => (areOnlyRead ? attr : copyRow(attr));
  const values = valuesOf(attrs);
  for (let src = 0; src < ids.length; src++) {
    for (let edge = offsets[src]!; edge < offsets[src + 1]!; edge++) {
      const dst = targets[edge]!;
      const srcAttr = share(mirrorAttrs[src] as V);
      const dstAttr = share(mirrorAttrs[dst] as V);
      yield { srcId: ids[src]!, dstId: ids[dst]!, attr: values[edge] as E, srcAttr, dstAttr };
    }
  }
}

/** Replaces the attributes. `rows` has one row per edge, in the partition's order. */
export function mapEdgeAttrs<Id, Row, E>(
  edges: EdgePartition<Id, unknown>,
  rows: Iterable<Row>,
  f: (row: Row) => E,
): EdgePartition<Id, E> {
  return { ...edges, attrs: toColumn(Array.from(rows, (row) => copyRow(f(row)))) };
}

export function reverseEdges<Id, E>(edges: EdgePartition<Id, E>): EdgePartition<Id, E> {
  const { ids, offsets, targets, attrs } = edges;
  const sources = new Int32Array(targets.length);
  for (let src = 0; src < ids.length; src++) sources.fill(src, offsets[src], offsets[src + 1]);
  return { ...edges, ...compress(ids.length, targets, sources, attrs) };
}

export function mergeParallelEdges<Id, E>(edges: EdgePartition<Id, E>, merge: (a: E, b: E) => E): EdgePartition<Id, E> {
  const oldAttrs = valuesOf(edges.attrs);
  const offsets = new Int32Array(edges.offsets.length);
  const targets: number[] = [];
  const attrs: E[] = [];
  const lastEdgeTo = new Int32Array(edges.ids.length).fill(-1);
  for (let src = 0; src < edges.ids.length; src++) {
    for (let edge = edges.offsets[src]!; edge < edges.offsets[src + 1]!; edge++) {
      const dst = edges.targets[edge]!;
      const last = lastEdgeTo[dst]!;
      if (last >= offsets[src]!) {
        attrs[last] = merge(attrs[last] as E, oldAttrs[edge] as E);
      } else {
        lastEdgeTo[dst] = targets.length;
        targets.push(dst);
        attrs.push(oldAttrs[edge] as E);
      }
    }
    offsets[src + 1] = targets.length;
  }
  return { ...edges, offsets, targets: new Int32Array(targets), attrs: toColumn(attrs) };
}
