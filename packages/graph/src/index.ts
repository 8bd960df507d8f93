/** Property graphs, Pregel and graph algorithms, modeled on GraphX. See docs/libraries/graph.md. */

export type { PageRankOptions, StaticPageRankOptions } from "./algorithms/page-rank.js";
export type { PregelOptions, VertexProgram } from "./algorithms/pregel.js";
export type { AlgorithmOptions, SuperstepReport } from "./algorithms/supersteps.js";
export { Graph, type GraphOptions, type SubgraphOptions } from "./graph.js";
export type { EdgeDirection } from "./operators/neighbors.js";
export type { ActiveDirection, Edge, EdgeContext, EdgeTriplet, Messaging, VertexId } from "./partitions/types.js";
