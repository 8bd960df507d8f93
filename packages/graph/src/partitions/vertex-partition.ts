import { copyRow } from "volley/internal";
import { type Column, type Ids, indexIds, sortedIds, toColumn, valuesOf } from "./arrays.js";
import type { MirrorList } from "./edge-partition.js";
import { type InputBlock, requireOneIdType } from "./input-blocks.js";
import type { VertexId } from "./types.js";

/** The vertices of one partition, numbered from 0 in the order of their ids. */
export interface VertexPartition<Id, V> {
  readonly ids: Ids<Id>;
  readonly attrs: Column<V>;
  /** 1 for each vertex that received a message in the last superstep. */
  readonly active: Uint8Array;
  /** The routing table: for each edge partition in turn, the vertices that it mirrors, in the order of its mirrors. */
  readonly routes: Int32Array;
  /** The route to edge partition p is `routes[routeOffsets[p]]` to `routes[routeOffsets[p + 1] - 1]`. */
  readonly routeOffsets: Int32Array;
}

export function routeTo({ routes, routeOffsets }: VertexPartition<unknown, unknown>, partition: number): Int32Array {
  return routes.subarray(routeOffsets[partition], routeOffsets[partition + 1]);
}

/** `mirrorLists` is ordered by edge partition, as the blocks of a shuffle are. */
export function buildVertexPartition<Id extends VertexId, V>(
  blocks: readonly InputBlock<Id, V>[],
  mirrorLists: readonly MirrorList<Id>[],
  defaultAttr: V,
  numPartitions: number,
): VertexPartition<Id, V> {
  requireOneIdType([...blocks, ...mirrorLists]);
  const idToAttr = attrsById(blocks);
  const routeOffsets = new Int32Array(numPartitions + 1);
  for (const { from, ids } of mirrorLists) {
    for (const id of ids) {
      if (!idToAttr.has(id)) idToAttr.set(id, copyRow(defaultAttr));
    }
    routeOffsets[from + 1] = ids.length;
  }
  for (let partition = 0; partition < numPartitions; partition++)
    routeOffsets[partition + 1]! += routeOffsets[partition]!;

  const ids = sortedIds(idToAttr.keys());
  const idToVertex = indexIds(ids);
  const routes = new Int32Array(routeOffsets[numPartitions]!);
  let position = 0;
  for (const list of mirrorLists) {
    for (const id of list.ids) routes[position++] = idToVertex.get(id)!;
  }

  const attrs = toColumn(Array.from(ids, (id) => idToAttr.get(id) as V));
  return { ids, attrs, active: new Uint8Array(ids.length), routes, routeOffsets };
}

/** If an id occurs more than once, its first attribute is used. Attributes are copied, because a block keeps shared objects. */
function attrsById<Id, V>(blocks: readonly InputBlock<Id, V>[]): Map<Id, V> {
  const idToAttr = new Map<Id, V>();
  for (const { ids, attrs } of blocks) {
    const values = valuesOf(attrs);
    for (let i = 0; i < ids.length; i++) {
      if (!idToAttr.has(ids[i]!)) idToAttr.set(ids[i]!, copyRow(values[i] as V));
    }
  }
  return idToAttr;
}

export function* verticesOf<Id, V>({ ids, attrs }: VertexPartition<Id, V>): Iterable<[Id, V]> {
  const values = valuesOf(attrs);
  for (let vertex = 0; vertex < ids.length; vertex++) yield [ids[vertex]!, values[vertex] as V];
}

export function mapVertexAttrs<Id, V, V2>(
  vertices: VertexPartition<Id, V>,
  f: (id: Id, attr: V) => V2,
): VertexPartition<Id, V2> {
  const values = valuesOf(vertices.attrs);
  return { ...vertices, attrs: toColumn(Array.from(vertices.ids, (id, vertex) => f(id, values[vertex] as V))) };
}

export function joinVertexAttrs<Id extends VertexId, V, U, V2>(
  vertices: VertexPartition<Id, V>,
  blocks: readonly InputBlock<Id, U>[],
  matched: (id: Id, attr: V, value: U) => V2,
  unmatched: (id: Id, attr: V) => V2,
): VertexPartition<Id, V2> {
  // Ids of another type, such as 1 instead of 1n, would silently match nothing.
  requireOneIdType([{ sampleId: vertices.ids[0] }, ...blocks]);
  const idToValue = attrsById(blocks);
  return mapVertexAttrs(vertices, (id, attr) =>
    idToValue.has(id) ? matched(id, attr, idToValue.get(id) as U) : unmatched(id, attr),
  );
}
