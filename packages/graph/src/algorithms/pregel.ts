/** The Pregel loop (Malewicz et al., 2010), with the semantics of GraphX's `Pregel`. */

import { type GraphData, mapVertices } from "../operators/graph-data.js";
import { add, exchangeMessages, userEdgeScan } from "../operators/messaging.js";
import { zipWithBlocks } from "../operators/partition-rdds.js";
import { requireOption, requireSynchronous } from "../partitions/checks.js";
import { applyMessages, countActive, type EdgeScan, receiveMessages } from "../partitions/messages.js";
import type { ActiveDirection, Messaging } from "../partitions/types.js";
import { startVertex, withOwnResults } from "../partitions/user-functions.js";
import { type AlgorithmOptions, Supersteps } from "./supersteps.js";

/** The functions that a superstep calls. */
export interface VertexProgram<Id, V, E, M> extends Messaging<Id, V, E, M> {
  /** Returns the new attribute of a vertex that has received a message. */
  readonly vprog: (id: Id, attr: V, message: M) => V;
  /** The edges that send messages after a superstep. The default is "either". */
  readonly activeDirection?: ActiveDirection | undefined;
}

/** The argument of `Graph.pregel`. */
export interface PregelOptions<Id, V, E, M> extends VertexProgram<Id, V, E, M>, AlgorithmOptions {
  /** The message that `vprog` receives for every vertex before the first superstep. */
  readonly initialMsg: M;
  /** The maximum number of supersteps. The default is `Infinity`. */
  readonly maxIterations?: number | undefined;
}

const OPTIONS = ["initialMsg", "vprog", "sendMsg", "mergeMsg", "maxIterations", "activeDirection"];
const DIRECTIONS = ["out", "in", "either", "both"];

export function pregel<Id, V, E, M>(graph: GraphData<Id, V, E>, options: PregelOptions<Id, V, E, M>) {
  const run = new Supersteps("pregel", options, OPTIONS);
  const { initialMsg, vprog, sendMsg, mergeMsg, maxIterations = Infinity, activeDirection = "either" } = options;
  for (const [name, f] of Object.entries({ vprog, sendMsg, mergeMsg })) {
    requireOption(typeof f === "function", name, "a function", f);
    requireSynchronous(f, name);
  }
  const isCount = maxIterations === Infinity || (Number.isInteger(maxIterations) && maxIterations >= 0);
  requireOption(isCount, "maxIterations", "an integer of at least 0, or Infinity", maxIterations);
  requireOption(DIRECTIONS.includes(activeDirection), "activeDirection", DIRECTIONS.join(" or "), activeDirection);

  const ownVprog = withOwnResults(vprog);
  const program = { ...userEdgeScan({ sendMsg, mergeMsg }), vprog: ownVprog, activeDirection };
  return run.execute(graph, async () => {
    const start = mapVertices(run.name, graph, (id, attr) => startVertex(ownVprog, initialMsg, id, attr));
    return (await iterate(run, start, program, maxIterations)).vertices;
  });
}

/** Runs supersteps until no message is sent. All edges send messages in the first one. */
export async function iterate<Id, V, E, M>(
  run: Supersteps,
  graph: GraphData<Id, V, E>,
  program: VertexProgram<Id, V, E, M> & EdgeScan<Id, V, E, M>,
  maxIterations = Infinity,
): Promise<GraphData<Id, V, E>> {
  run.persist(graph.edges);
  // A superstep reads its vertices twice, and both reads must see the same attributes.
  await run.advance(graph.vertices, countActive);
  let current = graph;
  for (let iteration = 0; iteration < maxIterations; iteration++) {
    current = superstep(run.name, current, program, iteration === 0 ? "all" : (program.activeDirection ?? "either"));
    const activeVertices = (await run.advance(current.vertices, countActive)).reduce(add, 0);
    if (activeVertices === 0) break;
    await run.report(activeVertices);
  }
  return current;
}

function superstep<Id, V, E, M>(
  name: string,
  graph: GraphData<Id, V, E>,
  program: VertexProgram<Id, V, E, M> & EdgeScan<Id, V, E, M>,
  direction: ActiveDirection | "all",
): GraphData<Id, V, E> {
  const messages = exchangeMessages(name, graph, program, direction);
  const vertices = zipWithBlocks(name, graph.vertices, messages, (own, blocks) => [
    applyMessages(own, receiveMessages(own, blocks, program.mergeMsg), program.vprog),
  ]);
  return { ...graph, vertices };
}
