/** PageRank by power iteration. It loops over the partitions' arrays directly, with no function call per edge. */

import type { RDD } from "volley";
import { type GraphData, shuffle, withoutEdgeAttrs } from "../operators/graph-data.js";
import { add, zipWithMirrors } from "../operators/messaging.js";
import { flatMapPartition, zipWithBlocks } from "../operators/partition-rdds.js";
import { requireOption } from "../partitions/checks.js";
import type { EdgePartition } from "../partitions/edge-partition.js";
import { countActive, type Mailbox, receiveMessages, sendMessages } from "../partitions/messages.js";
import type { VertexId } from "../partitions/types.js";
import type { VertexPartition } from "../partitions/vertex-partition.js";
import type { AlgorithmOptions, Supersteps } from "./supersteps.js";

/** The options of `Graph.pageRank`. */
export interface PageRankOptions<Id> extends AlgorithmOptions {
  /** The probability of jumping instead of following an edge, from 0 to 1. The default is 0.15. */
  readonly resetProb?: number | undefined;
  /** Computes personalized PageRank, in which every jump leads to this vertex. */
  readonly sourceId?: Id | undefined;
}

/** The options of `Graph.staticPageRank`. */
export interface StaticPageRankOptions<Id> extends PageRankOptions<Id> {
  /** Makes vertices without outgoing edges jump in every iteration, as in LDBC Graphalytics. The default is false. */
  readonly redistributeDangling?: boolean | undefined;
}

/** The attribute of a vertex is the share of its rank that it passes along each outgoing edge. */
interface RankPartition extends VertexPartition<VertexId, number> {
  readonly ranks: Float64Array;
  readonly outDegrees: Float64Array;
  /** The largest change of a rank in the last iteration. */
  readonly maxChange: number;
}

/** In one iteration, a vertex gets `damping` times the shares it receives, plus `jump` if jumps can lead to it. */
interface Update {
  readonly damping: number;
  readonly jump: number;
  readonly sourceId: VertexId | undefined;
}

function countOutEdges({ ids, offsets }: EdgePartition<VertexId, unknown>): Mailbox<number> {
  const degrees = new Float64Array(ids.length).map((_, src) => offsets[src + 1]! - offsets[src]!);
  return { messages: degrees, has: new Uint8Array(ids.length).fill(1) };
}

function sumShares({ ids, offsets, targets }: EdgePartition<VertexId, unknown>, shares: ArrayLike<number>) {
  const sums = new Float64Array(ids.length);
  const has = new Uint8Array(ids.length);
  for (let src = 0; src < ids.length; src++) {
    const share = shares[src]!;
    for (let edge = offsets[src]!, end = offsets[src + 1]!; edge < end; edge++) {
      const dst = targets[edge]!;
      sums[dst]! += share;
      has[dst] = 1;
    }
  }
  return { messages: sums, has };
}

function withRanks(vertices: RankPartition, ranks: Float64Array): RankPartition {
  return { ...vertices, ranks, attrs: ranks.map((rank, vertex) => rank / vertices.outDegrees[vertex]!) };
}

function initialRanks(
  vertices: VertexPartition<VertexId, unknown>,
  degrees: Mailbox<number>,
  sourceId: VertexId | undefined,
): RankPartition {
  const ranks = Float64Array.from(vertices.ids, (id) => (sourceId === undefined || id === sourceId ? 1 : 0));
  const outDegrees = ranks.map((_, vertex) => degrees.messages[vertex] ?? 0);
  return withRanks({ ...vertices, attrs: ranks, ranks, outDegrees, maxChange: Infinity }, ranks);
}

function updateRanks(vertices: RankPartition, inbox: Mailbox<number>, { damping, jump, sourceId }: Update) {
  const ranks = new Float64Array(vertices.ids.length);
  let maxChange = 0;
  for (let vertex = 0; vertex < ranks.length; vertex++) {
    const isJumpTarget = sourceId === undefined || vertices.ids[vertex] === sourceId;
    const rank = (isJumpTarget ? jump : 0) + damping * (inbox.messages[vertex] ?? 0);
    const change = Math.abs(rank - vertices.ranks[vertex]!);
    // Rounding can make the last bits alternate forever, which must not prevent convergence.
    if (change > 16 * Number.EPSILON * rank) maxChange = Math.max(maxChange, change);
    ranks[vertex] = rank;
  }
  return withRanks({ ...vertices, active: inbox.has, maxChange }, ranks);
}

function summarizeRanks(vertices: RankPartition) {
  const { ranks, outDegrees, maxChange } = vertices;
  let rankSum = 0;
  let danglingSum = 0;
  for (let vertex = 0; vertex < ranks.length; vertex++) {
    rankSum += ranks[vertex]!;
    if (outDegrees[vertex] === 0) danglingSum += ranks[vertex]!;
  }
  return { vertexCount: ranks.length, activeCount: countActive(vertices), rankSum, danglingSum, maxChange };
}

type Structure = GraphData<VertexId, unknown, unknown>;

function start(name: string, graph: Structure, sourceId: VertexId | undefined): RDD<RankPartition> {
  const degrees = flatMapPartition(name, graph.edges, (edges, index) =>
    sendMessages(edges, countOutEdges(edges), index),
  );
  return zipWithBlocks(name, graph.vertices, shuffle(name, degrees, graph.partitioner), (vertices, blocks) => [
    initialRanks(vertices, receiveMessages(vertices, blocks, add), sourceId),
  ]);
}

function step(name: string, graph: Structure, state: RDD<RankPartition>, update: Update): RDD<RankPartition> {
  const current = { ...graph, vertices: state as RDD<unknown> as RDD<VertexPartition<VertexId, number>> };
  const sums = zipWithMirrors(name, current, (edges, mirrors, index) =>
    sendMessages(edges, sumShares(edges, mirrors.attrs), index),
  );
  return zipWithBlocks(name, state, shuffle(name, sums, graph.partitioner), (vertices, blocks) => [
    updateRanks(vertices, receiveMessages(vertices, blocks, add), update),
  ]);
}

function scaled(name: string, state: RDD<RankPartition>, factor: number): RDD<VertexPartition<VertexId, number>> {
  return flatMapPartition(name, state, ({ ids, ranks, active, routes, routeOffsets }) => [
    { ids, attrs: ranks.map((rank) => rank * factor), active, routes, routeOffsets },
  ]);
}

/** Iterates `numIter` times, or until no rank changes by more than `tol`. */
export async function pageRank(
  run: Supersteps,
  graph: Structure,
  { numIter = Infinity, tol = -Infinity }: { numIter?: number; tol?: number },
  { resetProb = 0.15, sourceId, redistributeDangling = false }: StaticPageRankOptions<VertexId>,
) {
  requireOption(
    typeof resetProb === "number" && resetProb >= 0 && resetProb <= 1,
    "resetProb",
    "from 0 to 1",
    resetProb,
  );
  requireOption(typeof redistributeDangling === "boolean", "redistributeDangling", "a boolean", redistributeDangling);
  if (sourceId !== undefined) await run.requireSource(graph.vertices, sourceId);

  const structure = withoutEdgeAttrs(run.name, graph);
  run.persist(structure.edges);
  let state = start(run.name, structure, sourceId);
  let parts = await run.advance(state, summarizeRanks);
  const total = (field: keyof (typeof parts)[number]) => parts.reduce((sum, part) => sum + part[field], 0);
  const jumpTargets = sourceId === undefined ? total("vertexCount") : 1;
  const damping = 1 - resetProb;

  for (let iteration = 0; iteration < numIter && parts.some((part) => part.maxChange > tol); iteration++) {
    const jump = resetProb + (redistributeDangling ? (damping * total("danglingSum")) / jumpTargets : 0);
    state = step(run.name, structure, state, { damping, jump, sourceId });
    parts = await run.advance(state, summarizeRanks);
    await run.report(total("activeCount"));
  }
  return scaled(run.name, state, total("rankSum") > 0 ? jumpTargets / total("rankSum") : 1);
}
