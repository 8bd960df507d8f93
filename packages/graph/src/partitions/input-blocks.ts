/** Validates input rows and packs them into blocks, addressed to the partitions that will store them. */

import { VolleyError } from "volley";
import { partitionOfKey } from "volley/extend";
import { showValue } from "volley/internal";
import { type Column, type Ids, toColumn, toIds } from "./arrays.js";
import { requireId } from "./checks.js";
import type { Edge, VertexId } from "./types.js";

export type Addressed<Block> = [partition: number, block: Block];

export interface InputBlock<Id, A> {
  /** One id per vertex, or the source and destination of each edge in turn. */
  readonly ids: Ids<Id>;
  readonly attrs: Column<A>;
  /** Any id that the sender has seen. Partition 0 gets a block from every sender, so it detects mixed id types. */
  readonly sampleId: Id | undefined;
}

/** Limits the rows that a task buffers for each partition. */
const BLOCK_ROWS = 16_384;

class BlockBuilder<Id extends VertexId, A> {
  readonly #buffers: { ids: Id[]; attrs: A[] }[];
  #sampleId: Id | undefined;

  constructor(numPartitions: number) {
    this.#buffers = Array.from({ length: numPartitions }, () => ({ ids: [], attrs: [] }));
  }

  check(id: Id): void {
    requireId(id, this.#sampleId);
    this.#sampleId ??= id;
  }

  /** Returns whether the partition's block is full. */
  add(partition: number, attr: A, ...ids: Id[]): boolean {
    const buffer = this.#buffers[partition]!;
    buffer.ids.push(...ids);
    return buffer.attrs.push(attr) === BLOCK_ROWS;
  }

  take(partition: number): Addressed<InputBlock<Id, A>> {
    const { ids, attrs } = this.#buffers[partition]!;
    this.#buffers[partition] = { ids: [], attrs: [] };
    return [partition, { ids: toIds(ids), attrs: toColumn(attrs), sampleId: this.#sampleId }];
  }

  *takeAll(): Iterable<Addressed<InputBlock<Id, A>>> {
    for (const [partition, { ids }] of this.#buffers.entries()) {
      if (partition === 0 || ids.length > 0) yield this.take(partition);
    }
  }
}

/** A vertex is stored in the partition that the hash of its id selects. */
export function* packVertices<Id extends VertexId, V>(rows: Iterable<readonly [Id, V]>, numPartitions: number) {
  const blocks = new BlockBuilder<Id, V>(numPartitions);
  for (const row of rows) {
    if (!Array.isArray(row))
      throw new VolleyError("INVALID_DATA", `expected an [id, value] pair, not ${showValue(row)}`);
    const [id, attr] = row as [Id, V];
    blocks.check(id);
    const partition = partitionOfKey(id, numPartitions);
    if (blocks.add(partition, attr, id)) yield blocks.take(partition);
  }
  yield* blocks.takeAll();
}

/**
 * The n edge partitions form a grid, in which the source selects the column and the destination selects the row (GraphX's
 * EdgePartition2D). This spreads the edges of a hub, limits each vertex to about 2 sqrt(n) edge partitions, and keeps
 * parallel edges together.
 */
export function* packEdges<Id extends VertexId, E>(edges: Iterable<Edge<Id, E>>, numPartitions: number) {
  const blocks = new BlockBuilder<Id, E>(numPartitions);
  const columnSize = Math.ceil(Math.sqrt(numPartitions));
  for (const edge of edges) {
    if (edge?.srcId === undefined || edge.dstId === undefined)
      throw new VolleyError("INVALID_DATA", `an edge must be an object { srcId, dstId, attr }, not ${showValue(edge)}`);
    const { srcId, dstId, attr } = edge;
    blocks.check(srcId);
    blocks.check(dstId);
    const columnStart = Math.floor(partitionOfKey(srcId, numPartitions) / columnSize) * columnSize;
    const partition = columnStart + partitionOfKey(dstId, Math.min(columnSize, numPartitions - columnStart));
    if (blocks.add(partition, attr, srcId, dstId)) yield blocks.take(partition);
  }
  yield* blocks.takeAll();
}

export function requireOneIdType(blocks: readonly { readonly sampleId: VertexId | undefined }[]): void {
  const samples = blocks.flatMap(({ sampleId }) => sampleId ?? []);
  for (const id of samples) requireId(id, samples[0]);
}

/** Parses a line of an edge list, and returns no edge for a comment or an empty line. */
export function parseEdgeLine(line: string): Edge<number, number>[] {
  const text = line.trim();
  if (text === "" || text.startsWith("#")) return [];
  const match = /^([+-]?\d+)\s+([+-]?\d+)$/.exec(text);
  const srcId = Number(match?.[1]);
  const dstId = Number(match?.[2]);
  if (Number.isSafeInteger(srcId) && Number.isSafeInteger(dstId)) return [{ srcId, dstId, attr: 1 }];
  throw new VolleyError("INVALID_DATA", `a line of an edge list must have two safe integers, not ${showValue(line)}`);
}
