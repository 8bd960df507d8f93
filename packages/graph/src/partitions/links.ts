/**
 * The steps of connected components within a partition. A link leads from a vertex, the child, to a lower id in the
 * same component, the parent. It is stored in the child's partition. Every step preserves the components.
 */

import { partitionOfKey } from "volley/extend";
import { type Ids, indexIds, toIds } from "./arrays.js";
import type { EdgePartition } from "./edge-partition.js";
import type { Addressed } from "./input-blocks.js";
import type { VertexId } from "./types.js";

export interface Links {
  readonly children: Ids<VertexId>;
  readonly parents: Ids<VertexId>;
  /** How many vertices got a lower parent in the step that made these links. */
  readonly changed: number;
}

/** Asks a partition for the parents of some of its vertices. */
export interface ParentRequest {
  readonly from: number;
  readonly ids: Ids<VertexId>;
}

/** A union-find structure over the positions of `ids`, in which the root of a set is its lowest id. */
class Forest {
  readonly #ids: Ids<VertexId>;
  readonly #parents: Int32Array;

  constructor(ids: Ids<VertexId>) {
    this.#ids = ids;
    this.#parents = new Int32Array(ids.length).map((_, vertex) => vertex);
  }

  join(first: number, second: number): void {
    const a = this.#rootOf(first);
    const b = this.#rootOf(second);
    if (this.#ids[a]! < this.#ids[b]!) this.#parents[b] = a;
    else this.#parents[a] = b;
  }

  /** Links each vertex to its root. Partition `from` always gets a block, which carries `changed`. */
  *sendLinks(from: number, numPartitions: number, changed?: number): Iterable<Addressed<Links>> {
    const blocks = Array.from({ length: numPartitions }, () => ({
      children: [] as VertexId[],
      parents: [] as VertexId[],
    }));
    let count = 0;
    for (let vertex = 0; vertex < this.#ids.length; vertex++) {
      const root = this.#rootOf(vertex);
      if (root === vertex) continue;
      const block = blocks[partitionOfKey(this.#ids[vertex]!, numPartitions)]!;
      block.children.push(this.#ids[vertex]!);
      block.parents.push(this.#ids[root]!);
      count++;
    }
    for (const [to, { children, parents }] of blocks.entries()) {
      if (to !== from && children.length === 0) continue;
      yield [to, { children: toIds(children), parents: toIds(parents), changed: to === from ? (changed ?? count) : 0 }];
    }
  }

  #rootOf(vertex: number): number {
    const parents = this.#parents;
    while (parents[vertex] !== vertex) vertex = parents[vertex] = parents[parents[vertex]!]!;
    return vertex;
  }
}

/** Replaces the edges of a partition by at most one link per vertex. */
export function contractEdges(edges: EdgePartition<VertexId, unknown>, from: number): Iterable<Addressed<Links>> {
  const { ids, offsets, targets, ownerOffsets } = edges;
  const forest = new Forest(ids);
  for (let src = 0; src < ids.length; src++) {
    for (let edge = offsets[src]!; edge < offsets[src + 1]!; edge++) forest.join(src, targets[edge]!);
  }
  return forest.sendLinks(from, ownerOffsets.length - 1);
}

export function concatenateLinks(blocks: readonly Links[]): Links {
  return {
    children: toIds(blocks.flatMap(({ children }) => Array.from(children))),
    parents: toIds(blocks.flatMap(({ parents }) => Array.from(parents))),
    changed: blocks.reduce((total, { changed }) => total + changed, 0),
  };
}

export function lowestParents({ children, parents }: Links): Map<VertexId, VertexId> {
  const childToParent = new Map<VertexId, VertexId>();
  for (let i = 0; i < children.length; i++) {
    const known = childToParent.get(children[i]!);
    if (known === undefined || parents[i]! < known) childToParent.set(children[i]!, parents[i]!);
  }
  return childToParent;
}

/** A partition asks for each parent once, so the root of a huge component gets one request per partition. */
export function requestParents({ parents }: Links, from: number, numPartitions: number): Addressed<ParentRequest>[] {
  const lists = Array.from({ length: numPartitions }, (): VertexId[] => []);
  for (const id of new Set(parents)) lists[partitionOfKey(id, numPartitions)]!.push(id);
  return lists.flatMap((ids, to): Addressed<ParentRequest>[] =>
    ids.length > 0 ? [[to, { from, ids: toIds(ids) }]] : [],
  );
}

export function answerRequests(links: Links, requests: readonly ParentRequest[]): Addressed<Links>[] {
  const childToParent = lowestParents(links);
  return requests.map(({ from, ids }) => {
    const children = Array.from(ids).filter((id) => childToParent.has(id));
    return [
      from,
      { children: toIds(children), parents: toIds(children.map((id) => childToParent.get(id)!)), changed: 0 },
    ];
  });
}

/**
 * Moves each link from its parent to the lowest grandparent (large-star), and then links all vertices that are connected
 * within the partition to the lowest of them (small-star). Neither step adds to the number of links.
 */
export function shortenLinks(links: Links, answers: readonly Links[], from: number, numPartitions: number) {
  const grandparents = lowestParents(concatenateLinks(answers));
  const lowest = lowestParents(links);
  const targets = Array.from(links.parents, (parent) => grandparents.get(parent) ?? parent);
  const ids = [...new Set([...lowest.keys(), ...targets])];
  const idToVertex = indexIds(ids);
  const forest = new Forest(ids);
  const changed = new Set<VertexId>();
  for (const [i, target] of targets.entries()) {
    const child = links.children[i]!;
    forest.join(idToVertex.get(child)!, idToVertex.get(target)!);
    if (target !== links.parents[i] || target !== lowest.get(child)) changed.add(child);
  }
  return forest.sendLinks(from, numPartitions, changed.size);
}
