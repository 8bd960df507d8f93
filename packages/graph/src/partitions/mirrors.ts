/** Copies vertex attributes to the edge partitions that mirror the vertices. The routes make ids unnecessary. */

import { type Column, gather, valuesOf } from "./arrays.js";
import type { EdgePartition } from "./edge-partition.js";
import type { Addressed } from "./input-blocks.js";
import { routeTo, type VertexPartition } from "./vertex-partition.js";

/** The state of the mirrors that the vertex partition `from` owns in one edge partition. */
export interface MirrorBlock<V> {
  readonly from: number;
  readonly attrs: Column<V>;
  readonly active: Uint8Array;
}

/** The state of all mirrors of an edge partition. */
export interface Mirrors<V> {
  readonly attrs: ArrayLike<V>;
  readonly active: Uint8Array;
}

export function* sendMirrors<V>(
  vertices: VertexPartition<unknown, V>,
  from: number,
): Iterable<Addressed<MirrorBlock<V>>> {
  for (let partition = 0; partition < vertices.routeOffsets.length - 1; partition++) {
    const route = routeTo(vertices, partition);
    if (route.length === 0) continue;
    const active = new Uint8Array(route.length);
    for (let i = 0; i < route.length; i++) active[i] = vertices.active[route[i]!]!;
    yield [partition, { from, attrs: gather(valuesOf(vertices.attrs), route), active }];
  }
}

export function receiveMirrors<V>(edges: EdgePartition<unknown, unknown>, blocks: MirrorBlock<V>[]): Mirrors<V> {
  const count = edges.ids.length;
  const isNumeric = blocks.every((block) => block.attrs instanceof Float64Array);
  const attrs = (isNumeric ? new Float64Array(count) : new Array(count)) as V[];
  const active = new Uint8Array(count);
  for (const block of blocks) {
    const start = edges.ownerOffsets[block.from]!;
    const values = valuesOf(block.attrs);
    for (let i = 0; i < values.length; i++) attrs[start + i] = values[i] as V;
    active.set(block.active, start);
  }
  return { attrs, active };
}
