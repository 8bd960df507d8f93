/** The two shuffles of a superstep: attributes are sent from vertices to edges, and messages are sent back. */

import type { RDD } from "volley";
import { onlyReadsArguments } from "volley/internal";
import type { EdgePartition } from "../partitions/edge-partition.js";
import {
  type EdgeScan,
  type MessageBlock,
  receiveMessages,
  receiversOf,
  scanEdges,
  sendMessages,
} from "../partitions/messages.js";
import { type Mirrors, receiveMirrors, sendMirrors } from "../partitions/mirrors.js";
import type { ActiveDirection, Messaging } from "../partitions/types.js";
import { type GraphData, shuffle } from "./graph-data.js";
import { flatMapPartition, zipWithBlocks } from "./partition-rdds.js";

/** Calls `f` with each edge partition and the current state of its vertices. */
export function zipWithMirrors<Id, V, E, U>(
  name: string,
  graph: GraphData<Id, V, E>,
  f: (edges: EdgePartition<Id, E>, mirrors: Mirrors<V>, index: number) => Iterable<U>,
): RDD<U> {
  const blocks = shuffle(name, flatMapPartition(name, graph.vertices, sendMirrors<V>), graph.partitioner);
  return zipWithBlocks(name, graph.edges, blocks, (edges, received, index) =>
    f(edges, receiveMirrors(edges, received), index),
  );
}

/** Returns the messages that arrive at each vertex partition. */
export function exchangeMessages<Id, V, E, M>(
  name: string,
  graph: GraphData<Id, V, E>,
  messaging: EdgeScan<Id, V, E, M>,
  direction: ActiveDirection | "all" = "all",
): RDD<MessageBlock<M>> {
  const blocks = zipWithMirrors(name, graph, (edges, mirrors, index) =>
    sendMessages(edges, scanEdges(edges, mirrors, messaging, direction), index),
  );
  return shuffle(name, blocks, graph.partitioner);
}

export function aggregateMessages<Id, V, E, M>(
  name: string,
  graph: GraphData<Id, V, E>,
  messaging: EdgeScan<Id, V, E, M>,
): RDD<[Id, M]> {
  return zipWithBlocks(name, graph.vertices, exchangeMessages(name, graph, messaging), (vertices, blocks) =>
    receiversOf(vertices, receiveMessages(vertices, blocks, messaging.mergeMsg)),
  );
}

export function add(a: number, b: number): number {
  return a + b;
}

/** Merges messages that are lists. Appending in place takes linear time even for a hub. */
export function append<T>(a: T[], b: T[]): T[] {
  for (const item of b) a.push(item);
  return a;
}

/** Finds out what a user's functions need copies of. Call it on the driver. */
export function userEdgeScan<Id, V, E, M>({ sendMsg, mergeMsg }: Messaging<Id, V, E, M>): EdgeScan<Id, V, E, M> {
  const onlyReads = onlyReadsArguments(sendMsg, ["sendToSrc", "sendToDst"]);
  return { sendMsg, mergeMsg, userAccess: onlyReads ? "read" : "modify" };
}
