/** Messages are merged once in the edge partition that sends them, and again in the vertex partition that gets them. */

import { TaskContext } from "volley";
import { type Column, gather, toColumn, valuesOf } from "./arrays.js";
import type { EdgePartition } from "./edge-partition.js";
import type { Addressed } from "./input-blocks.js";
import type { Mirrors } from "./mirrors.js";
import type { ActiveDirection, Messaging } from "./types.js";
import { bindUserSendMsg } from "./user-functions.js";
import { routeTo, type VertexPartition } from "./vertex-partition.js";

/** At most one message for each mirror or vertex. `has` marks them, because any value is a valid message. */
export interface Mailbox<M> {
  readonly messages: { [index: number]: M; readonly length: number };
  readonly has: Uint8Array;
}

/** The messages from the edge partition `from` to one vertex partition. */
export interface MessageBlock<M> {
  readonly from: number;
  /** The position of each receiver in the route to `from`. */
  readonly positions: Int32Array;
  readonly messages: Column<M>;
}

/** The functions of Volley's own algorithms have no `userAccess`, and run without copies. */
export interface EdgeScan<Id, V, E, M> extends Messaging<Id, V, E, M> {
  /** What the user's `sendMsg` may do with the attributes of vertices. */
  readonly userAccess?: "read" | "modify";
}

/** Whether an edge sends messages, indexed by `2 * sourceIsActive + destinationIsActive`. */
const SENDS = {
  all: [true, true, true, true],
  either: [false, true, true, true],
  out: [false, false, true, true],
  in: [false, true, false, true],
  both: [false, false, false, true],
} as const;

const SOURCES_PER_CANCELLATION_CHECK = 1024;

function createMailbox<M>(size: number): Mailbox<M> {
  return { messages: new Array<M>(size), has: new Uint8Array(size) };
}

function deliver<M>({ messages, has }: Mailbox<M>, index: number, message: M, merge: (a: M, b: M) => M): void {
  messages[index] = has[index] ? merge(messages[index] as M, message) : message;
  has[index] = 1;
}

/** Calls `sendMsg` on the edges that `direction` selects, and returns the merged message of each mirror. */
export function scanEdges<Id, V, E, M>(
  edges: EdgePartition<Id, E>,
  { attrs, active }: Mirrors<V>,
  { sendMsg, mergeMsg, userAccess }: EdgeScan<Id, V, E, M>,
  direction: ActiveDirection | "all",
): Mailbox<M> {
  const { ids, offsets, targets } = edges;
  const edgeAttrs = valuesOf(edges.attrs);
  const sends = SENDS[direction];
  const outbox = createMailbox<M>(ids.length);
  let src = 0;
  let dst = 0;
  const context = {
    srcId: ids[0] as Id,
    dstId: ids[0] as Id,
    attr: edgeAttrs[0] as E,
    srcAttr: attrs[0] as V,
    dstAttr: attrs[0] as V,
    sendToSrc: (message: M) => deliver(outbox, src, message, mergeMsg),
    sendToDst: (message: M) => deliver(outbox, dst, message, mergeMsg),
  };
  const send = userAccess === undefined ? sendMsg : bindUserSendMsg(context, sendMsg, userAccess === "read");
  for (; src < ids.length; src++) {
    if (src % SOURCES_PER_CANCELLATION_CHECK === 0) TaskContext.get()?.signal.throwIfAborted();
    for (let edge = offsets[src]!; edge < offsets[src + 1]!; edge++) {
      dst = targets[edge]!;
      if (!sends[2 * active[src]! + active[dst]!]) continue;
      context.srcId = ids[src]!;
      context.dstId = ids[dst]!;
      context.attr = edgeAttrs[edge] as E;
      context.srcAttr = attrs[src] as V;
      context.dstAttr = attrs[dst] as V;
      send(context);
    }
  }
  return outbox;
}

/** Splits the messages of an edge partition's mirrors into one block for each owner. */
export function* sendMessages<M>(
  { ownerOffsets }: EdgePartition<unknown, unknown>,
  { messages, has }: Mailbox<M>,
  from: number,
): Iterable<Addressed<MessageBlock<M>>> {
  for (let owner = 0; owner < ownerOffsets.length - 1; owner++) {
    const start = ownerOffsets[owner]!;
    const end = ownerOffsets[owner + 1]!;
    const buffer = new Int32Array(end - start);
    let count = 0;
    for (let mirror = start; mirror < end; mirror++) {
      if (has[mirror]) buffer[count++] = mirror;
    }
    if (count === 0) continue;
    const mirrors = buffer.subarray(0, count);
    yield [owner, { from, positions: mirrors.map((mirror) => mirror - start), messages: gather(messages, mirrors) }];
  }
}

export function receiveMessages<M>(
  vertices: VertexPartition<unknown, unknown>,
  blocks: readonly MessageBlock<M>[],
  mergeMsg: (a: M, b: M) => M,
): Mailbox<M> {
  const inbox = createMailbox<M>(vertices.ids.length);
  for (const { from, positions, messages } of blocks) {
    const route = routeTo(vertices, from);
    const values = valuesOf(messages);
    for (let i = 0; i < positions.length; i++) deliver(inbox, route[positions[i]!]!, values[i] as M, mergeMsg);
  }
  return inbox;
}

export function* receiversOf<Id, M>({ ids }: VertexPartition<Id, unknown>, inbox: Mailbox<M>): Iterable<[Id, M]> {
  for (let vertex = 0; vertex < ids.length; vertex++) {
    if (inbox.has[vertex]) yield [ids[vertex]!, inbox.messages[vertex] as M];
  }
}

/** Calls `vprog` on the vertices that have a message, and makes them the active vertices. */
export function applyMessages<Id, V, M>(
  vertices: VertexPartition<Id, V>,
  { messages, has }: Mailbox<M>,
  vprog: (id: Id, attr: V, message: M) => V,
): VertexPartition<Id, V> {
  const attrs = Array.from(valuesOf(vertices.attrs));
  for (let vertex = 0; vertex < attrs.length; vertex++) {
    if (has[vertex]) attrs[vertex] = vprog(vertices.ids[vertex]!, attrs[vertex] as V, messages[vertex] as M);
  }
  return { ...vertices, attrs: toColumn(attrs), active: has };
}

export function countActive({ active }: VertexPartition<unknown, unknown>): number {
  return active.reduce((count, flag) => count + flag, 0);
}
