import { type ActionOptions, HashPartitioner, type RDD, type VolleyContext } from "volley";
import { defaultHashPartitioner } from "volley/extend";
import { onlyReadsArguments, releaseRdd, requireRdd, retainRdd } from "volley/internal";
import { connectedComponents } from "./algorithms/components.js";
import { labelPropagation } from "./algorithms/label-propagation.js";
import { type PageRankOptions, pageRank, type StaticPageRankOptions } from "./algorithms/page-rank.js";
import { distancesFrom, shortestPaths } from "./algorithms/paths.js";
import { type PregelOptions, pregel } from "./algorithms/pregel.js";
import { stronglyConnectedComponents } from "./algorithms/strong-components.js";
import { type AlgorithmOptions, Supersteps } from "./algorithms/supersteps.js";
import { localClusteringCoefficient, triangleCount } from "./algorithms/triangles.js";
import { buildGraph, type GraphData, joinVertices, mapEdgePartitions, mapVertices } from "./operators/graph-data.js";
import { aggregateMessages, userEdgeScan, zipWithMirrors } from "./operators/messaging.js";
import { countEdges, type EdgeDirection, neighborIds } from "./operators/neighbors.js";
import { flatMapPartition } from "./operators/partition-rdds.js";
import {
  isVertexId,
  requireArgument,
  requireKnownOptions,
  requireOption,
  requireSynchronous,
} from "./partitions/checks.js";
import { edgesOf, mapEdgeAttrs, mergeParallelEdges, reverseEdges, tripletsOf } from "./partitions/edge-partition.js";
import { parseEdgeLine } from "./partitions/input-blocks.js";
import type { Edge, EdgeContext, EdgeTriplet, VertexId } from "./partitions/types.js";
import { withOwnResults } from "./partitions/user-functions.js";
import { type VertexPartition, verticesOf } from "./partitions/vertex-partition.js";

/** The options of the functions that create a graph. */
export interface GraphOptions {
  /** The number of vertex partitions and of edge partitions. The default is the number of partitions of the edges. */
  readonly numPartitions?: number | undefined;
}

/** The argument of `Graph.subgraph`. A missing predicate accepts everything. */
export interface SubgraphOptions<Id, V, E> {
  /** Selects the edges to keep. It is called only for edges whose two vertices are kept. */
  readonly epred?: ((triplet: EdgeTriplet<Id, V, E>) => unknown) | undefined;
  /** Selects the vertices to keep. */
  readonly vpred?: ((id: Id, attr: V) => unknown) | undefined;
}

/**
 * An immutable directed multigraph with an attribute of type `V` on each vertex and of type `E` on each edge. Loops and
 * parallel edges are allowed. Represent an undirected graph by listing each edge in both directions.
 *
 * Operators are lazy, like RDD transformations. Algorithms run at once, and resolve with a graph that has the same edges
 * and new vertex attributes. A function may modify the attributes that it receives. See docs/libraries/graph.md.
 *
 * @example
 * const ranks = await Graph.edgeListFile(vc, "follows.tsv").pageRank(1e-4);
 * await ranks.vertices.top(10, (a, b) => a[1] - b[1]);
 * @see GraphX's Graph and GraphOps
 */
export class Graph<Id extends VertexId, V, E> {
  readonly #data: GraphData<Id, V, E>;
  readonly #views = new Map<string, unknown>();

  private constructor(data: GraphData<Id, V, E>) {
    this.#data = data;
  }

  /**
   * Creates a graph from `[id, attr]` pairs and edges. A vertex that occurs only in edges gets `defaultVertexAttr`. If an
   * id is listed more than once, one of its attributes is used.
   *
   * @example Graph.from(vc.parallelize([[1, "Ada"]]), vc.parallelize([{ srcId: 1, dstId: 2, attr: 0.5 }]), "unknown")
   * @throws INVALID_ARGUMENT; INVALID_DATA from the action, unless the ids are all safe integers, all bigints or all strings
   */
  static from<Id extends VertexId, V, E>(
    vertices: RDD<[Id, V]> | RDD<readonly [Id, V]>,
    edges: RDD<Edge<Id, E>>,
    defaultVertexAttr: V,
    options: GraphOptions = {},
  ): Graph<Id, V, E> {
    requireRdd(vertices, "Graph.from");
    requireRdd(edges, "Graph.from");
    const count = numPartitionsOf(options);
    const partitioner = count === undefined ? defaultHashPartitioner(edges) : new HashPartitioner(count);
    return new Graph(
      buildGraph("Graph.from", vertices as RDD<readonly [Id, V]>, edges, defaultVertexAttr, partitioner),
    );
  }

  /**
   * Creates a graph from edges. Every vertex that they mention has the attribute `defaultValue`.
   *
   * @example Graph.fromEdges(vc.parallelize([{ srcId: "a", dstId: "b", attr: 1 }]), 0)
   */
  static fromEdges<Id extends VertexId, V, E>(
    edges: RDD<Edge<Id, E>>,
    defaultValue: V,
    options: GraphOptions = {},
  ): Graph<Id, V, E> {
    requireRdd(edges, "Graph.fromEdges");
    return Graph.from(edges.context.emptyRDD<[Id, V]>(), edges, defaultValue, options);
  }

  /**
   * Reads text files in which each line has a source id and a destination id, separated by white space. Empty lines and
   * lines that start with `#` are skipped. All attributes are 1. `paths` is interpreted as by `textFile`.
   *
   * @example Graph.edgeListFile(vc, "follows/*.tsv", { numPartitions: 16 })
   * @throws INVALID_DATA from the action, for any other line
   * @see GraphX's GraphLoader.edgeListFile
   */
  static edgeListFile(
    vc: VolleyContext,
    paths: string | readonly string[],
    options: GraphOptions = {},
  ): Graph<number, number, number> {
    requireArgument(typeof vc?.textFile === "function", "the first argument of edgeListFile", "a VolleyContext", vc);
    return Graph.fromEdges(vc.textFile(paths, numPartitionsOf(options)).flatMap(parseEdgeLine), 1, options);
  }

  // --- Views ---------------------------------------------------------------------------------------------------------

  /** The `[id, attr]` pair of every vertex, in no particular order. */
  get vertices(): RDD<[Id, V]> {
    return this.#view("vertices", (name) => flatMapPartition(name, this.#data.vertices, verticesOf<Id, V>));
  }

  /** The edges, in no particular order. */
  get edges(): RDD<Edge<Id, E>> {
    return this.#view("edges", (name) => flatMapPartition(name, this.#data.edges, edgesOf<Id, E>));
  }

  /** The edges with the attributes of their vertices, in no particular order. */
  get triplets(): RDD<EdgeTriplet<Id, V, E>> {
    return this.#view("triplets", (name) =>
      zipWithMirrors(name, this.#data, (edges, mirrors) => tripletsOf(edges, mirrors.attrs)),
    );
  }

  /** The number of incoming edges of each vertex that has any. */
  get inDegrees(): RDD<[Id, number]> {
    return this.#view("inDegrees", (name) => countEdges(name, this.#data, "in"));
  }

  /** The number of outgoing edges of each vertex that has any. */
  get outDegrees(): RDD<[Id, number]> {
    return this.#view("outDegrees", (name) => countEdges(name, this.#data, "out"));
  }

  /** The number of edges of each vertex that has any. A loop counts twice. */
  get degrees(): RDD<[Id, number]> {
    return this.#view("degrees", (name) => countEdges(name, this.#data, "either"));
  }

  /** Counts the vertices. */
  numVertices(options?: ActionOptions): Promise<number> {
    return flatMapPartition("numVertices", this.#data.vertices, ({ ids }) => [ids.length]).sum(options);
  }

  /** Counts the edges. */
  numEdges(options?: ActionOptions): Promise<number> {
    return flatMapPartition("numEdges", this.#data.edges, ({ targets }) => [targets.length]).sum(options);
  }

  /** A property returns the same RDD every time, so that `graph.vertices.cache()` has an effect. */
  #view<T>(name: string, create: (name: string) => RDD<T>): RDD<T> {
    if (!this.#views.has(name)) this.#views.set(name, create(name));
    return this.#views.get(name) as RDD<T>;
  }

  // --- Operators -----------------------------------------------------------------------------------------------------

  /**
   * Replaces the attribute of every vertex.
   *
   * @example graph.mapVertices((id, name) => name.length)
   */
  mapVertices<V2>(f: (id: Id, attr: V) => V2): Graph<Id, V2, E> {
    requireSynchronous(f, "the argument of mapVertices");
    return new Graph(mapVertices("mapVertices", this.#data, withOwnResults(f)));
  }

  /**
   * Replaces the attribute of every edge.
   *
   * @example graph.mapEdges((edge) => 1 / edge.attr)
   */
  mapEdges<E2>(f: (edge: Edge<Id, E>) => E2): Graph<Id, V, E2> {
    requireSynchronous(f, "the argument of mapEdges");
    return new Graph(mapEdgePartitions("mapEdges", this.#data, (edges) => mapEdgeAttrs(edges, edgesOf(edges), f)));
  }

  /**
   * Like `mapEdges`, for a function that also needs the attributes of the edge's vertices.
   *
   * @example graph.mapTriplets(({ srcAttr, dstAttr }) => srcAttr === dstAttr)
   */
  mapTriplets<E2>(f: (triplet: EdgeTriplet<Id, V, E>) => E2): Graph<Id, V, E2> {
    requireSynchronous(f, "the argument of mapTriplets");
    const areOnlyRead = onlyReadsArguments(f, []);
    const edges = zipWithMirrors("mapTriplets", this.#data, (own, mirrors) => [
      mapEdgeAttrs(own, tripletsOf(own, mirrors.attrs, areOnlyRead), f),
    ]);
    return new Graph({ ...this.#data, edges });
  }

  /** Reverses the direction of every edge. */
  reverse(): Graph<Id, V, E> {
    return new Graph(mapEdgePartitions("reverse", this.#data, reverseEdges<Id, E>));
  }

  /**
   * Merges all edges that have the same source and destination. `merge` must be commutative and associative.
   *
   * @example graph.groupEdges((a, b) => a + b)
   */
  groupEdges(merge: (a: E, b: E) => E): Graph<Id, V, E> {
    requireSynchronous(merge, "the argument of groupEdges");
    return new Graph(mapEdgePartitions("groupEdges", this.#data, (edges) => mergeParallelEdges(edges, merge)));
  }

  /**
   * Keeps the vertices that satisfy `vpred`, and the edges between them that satisfy `epred`.
   *
   * @example graph.subgraph({ vpred: (id, name) => name !== "unknown", epred: (triplet) => triplet.attr > 0.1 })
   * @throws INVALID_ARGUMENT
   */
  subgraph(options: SubgraphOptions<Id, V, E> = {}): Graph<Id, V, E> {
    requireKnownOptions(options, "subgraph", ["epred", "vpred"]);
    const { epred = () => true, vpred = () => true } = options;
    requireOption(typeof epred === "function", "epred", "a function", epred);
    requireOption(typeof vpred === "function", "vpred", "a function", vpred);
    const vertices = this.vertices.filter(([id, attr]) => vpred(id, attr));
    const edges = this.triplets.filter((t) => vpred(t.srcId, t.srcAttr) && vpred(t.dstId, t.dstAttr) && epred(t));
    return this.#rebuild("subgraph", vertices, edges as RDD<unknown> as RDD<Edge<Id, E>>);
  }

  /**
   * Keeps the vertices whose id, and the edges whose source and destination, also occur in `other`. The attributes are
   * those of this graph.
   *
   * @example components.mask(graph.subgraph({ vpred: (id, name) => name !== "unknown" }))
   */
  mask<V2, E2>(other: Graph<Id, V2, E2>): Graph<Id, V, E> {
    requireArgument(other instanceof Graph, "the argument of mask", "a Graph", other);
    const vertices = this.vertices.join(other.vertices.mapValues(() => 0)).mapValues(([attr]) => attr);
    const otherEnds = other.edges.map(({ srcId, dstId }): [Id[], number] => [[srcId, dstId], 0]).reduceByKey(() => 0);
    const edges = this.edges
      .map((edge): [Id[], Edge<Id, E>] => [[edge.srcId, edge.dstId], edge])
      .join(otherEnds)
      .map(([, [edge]]) => edge);
    return this.#rebuild("mask", vertices, edges);
  }

  /** `vertices` includes both ends of every edge, so the default attribute is never used. */
  #rebuild(name: string, vertices: RDD<[Id, V]>, edges: RDD<Edge<Id, E>>): Graph<Id, V, E> {
    return new Graph(
      buildGraph(name, vertices as RDD<readonly [Id, V]>, edges, undefined as V, this.#data.partitioner),
    );
  }

  /**
   * Updates the vertices that have a row in `rdd`, and leaves the others unchanged. If a vertex has several rows, one of
   * them is used.
   *
   * @example graph.joinVertices(newNames, (id, oldName, newName) => newName)
   */
  joinVertices<U>(rdd: RDD<[Id, U]> | RDD<readonly [Id, U]>, f: (id: Id, attr: V, value: U) => V): Graph<Id, V, E> {
    requireRdd(rdd, "joinVertices");
    requireSynchronous(f, "the second argument of joinVertices");
    return new Graph(
      joinVertices("joinVertices", this.#data, rdd as RDD<readonly [Id, U]>, withOwnResults(f), (_id, attr) => attr),
    );
  }

  /**
   * Replaces the attribute of every vertex. `value` is undefined for a vertex that has no row in `rdd`.
   *
   * @example graph.outerJoinVertices(graph.outDegrees, (id, attr, degree) => degree ?? 0)
   */
  outerJoinVertices<U, V2>(
    rdd: RDD<[Id, U]> | RDD<readonly [Id, U]>,
    f: (id: Id, attr: V, value: U | undefined) => V2,
  ): Graph<Id, V2, E> {
    requireRdd(rdd, "outerJoinVertices");
    requireSynchronous(f, "the second argument of outerJoinVertices");
    const unmatched = (id: Id, attr: V) => f(id, attr, undefined);
    return new Graph(
      joinVertices(
        "outerJoinVertices",
        this.#data,
        rdd as RDD<readonly [Id, U]>,
        withOwnResults(f),
        withOwnResults(unmatched),
      ),
    );
  }

  /**
   * Calls `sendMsg` on every edge, and returns the merged message of each vertex that received any. `mergeMsg` must be
   * commutative and associative.
   *
   * @example graph.aggregateMessages<number>((edge) => edge.sendToDst(edge.attr), (a, b) => a + b)
   */
  aggregateMessages<M>(sendMsg: (edge: EdgeContext<Id, V, E, M>) => void, mergeMsg: (a: M, b: M) => M): RDD<[Id, M]> {
    requireSynchronous(sendMsg, "the first argument of aggregateMessages");
    requireSynchronous(mergeMsg, "the second argument of aggregateMessages");
    return aggregateMessages("aggregateMessages", this.#data, userEdgeScan({ sendMsg, mergeMsg }));
  }

  /**
   * Returns the neighbors of every vertex, with one entry per edge: the sources of its incoming edges, the destinations
   * of its outgoing edges, or both.
   *
   * @example graph.collectNeighborIds("out")
   */
  collectNeighborIds(direction: EdgeDirection): RDD<[Id, Id[]]> {
    const isValid = ["in", "out", "either"].includes(direction);
    requireArgument(isValid, "the direction of collectNeighborIds", '"in", "out" or "either"', direction);
    return neighborIds("collectNeighborIds", this.#data, direction);
  }

  /** Keeps the graph on the executors once it has been computed, in memory or else on disk. Returns this graph. */
  cache(): this {
    retainRdd(this.#data.vertices, this);
    retainRdd(this.#data.edges, this);
    return this;
  }

  /** Undoes `cache`. Vertices or edges that are shared with another cached graph stay cached. */
  async unpersist(): Promise<this> {
    await Promise.all([releaseRdd(this.#data.vertices, this), releaseRdd(this.#data.edges, this)]);
    return this;
  }

  // --- Algorithms ----------------------------------------------------------------------------------------------------

  /**
   * Runs a vertex program. First `vprog` receives `initialMsg` for every vertex, and `sendMsg` is called on every edge.
   * In each superstep, `vprog` is then called on the vertices that received a message, and `sendMsg` on the edges that
   * `activeDirection` selects. The program ends when no message is sent, or after `maxIterations` supersteps.
   *
   * `signal` and `onSuperstep` may be passed with the program or as the second argument.
   *
   * @example
   * await graph.pregel({
   *   initialMsg: -Infinity,
   *   vprog: (id, value, message) => Math.max(value, message),
   *   sendMsg: (edge) => { if (edge.srcAttr > edge.dstAttr) edge.sendToDst(edge.srcAttr); },
   *   mergeMsg: Math.max,
   * });
   * @throws INVALID_ARGUMENT
   * @see GraphX's Pregel
   */
  async pregel<M>(program: PregelOptions<Id, V, E, M>, options: AlgorithmOptions = {}): Promise<Graph<Id, V, E>> {
    requireKnownOptions(options, "the second argument of pregel", ["signal", "onSuperstep"]);
    return new Graph(await pregel(this.#data, { ...program, ...options }));
  }

  /**
   * Runs `numIter` iterations of PageRank. Ranks start at 1, and an iteration sets each to `resetProb + (1 - resetProb) *
   * sum(rank / outDegree)` over the incoming edges. The final ranks are scaled so that their sum is the number of
   * vertices. With `sourceId`, only that vertex starts at 1 and gets `resetProb`, and the final sum is 1.
   *
   * @example await graph.staticPageRank(10, { sourceId: 1 })
   * @throws INVALID_ARGUMENT for an invalid option, or if `sourceId` is not a vertex
   */
  async staticPageRank(numIter: number, options: StaticPageRankOptions<Id> = {}): Promise<Graph<Id, number, E>> {
    requireArgument(Number.isInteger(numIter) && numIter > 0, "numIter", "a positive integer", numIter);
    const run = new Supersteps("staticPageRank", options, ["resetProb", "sourceId", "redistributeDangling"]);
    return this.#execute(run, (graph) => pageRank(run, graph, { numIter }, options));
  }

  /**
   * Like `staticPageRank`, but iterates until no rank changes by more than `tol`.
   *
   * @example await graph.pageRank(1e-4)
   */
  async pageRank(tol: number, options: PageRankOptions<Id> = {}): Promise<Graph<Id, number, E>> {
    requireArgument(Number.isFinite(tol) && tol >= 0, "tol", "a number of at least 0", tol);
    const run = new Supersteps("pageRank", options, ["resetProb", "sourceId"]);
    return this.#execute(run, (graph) => pageRank(run, graph, { tol }, options));
  }

  /**
   * Labels each vertex with the lowest id that it is connected to, ignoring the direction of edges. The number of
   * supersteps grows with the logarithm of the length of the paths.
   */
  async connectedComponents(options: AlgorithmOptions = {}): Promise<Graph<Id, Id, E>> {
    const run = new Supersteps("connectedComponents", options);
    return this.#execute(run, (graph) => connectedComponents(run, graph));
  }

  /** Labels each vertex with the lowest id among the vertices that it both reaches and is reached from. */
  async stronglyConnectedComponents(options: AlgorithmOptions = {}): Promise<Graph<Id, Id, E>> {
    const run = new Supersteps("stronglyConnectedComponents", options);
    return this.#execute(run, (graph) => stronglyConnectedComponents(run, graph));
  }

  /** Counts the triangles that each vertex is part of, ignoring direction, loops and parallel edges. */
  async triangleCount(options: AlgorithmOptions = {}): Promise<Graph<Id, number, E>> {
    const run = new Supersteps("triangleCount", options);
    return this.#execute(run, (graph) => triangleCount(run, graph));
  }

  /**
   * For a vertex with k distinct neighbors other than itself, computes the number of ordered pairs of them that are
   * linked by an edge, divided by k (k - 1). The result is 0 if k is less than 2.
   *
   * @see LDBC Graphalytics, LCC
   */
  async localClusteringCoefficient(options: AlgorithmOptions = {}): Promise<Graph<Id, number, E>> {
    const run = new Supersteps("localClusteringCoefficient", options);
    return this.#execute(run, (graph) => localClusteringCoefficient(run, graph));
  }

  /**
   * Finds communities. Labels start as ids. In each of `maxSteps` steps, all vertices adopt the most frequent label among
   * the other ends of their incoming and outgoing edges, and the lowest label if there is a tie.
   *
   * @example await graph.labelPropagation(5)
   * @see LDBC Graphalytics, CDLP
   */
  async labelPropagation(maxSteps: number, options: AlgorithmOptions = {}): Promise<Graph<Id, Id, E>> {
    requireArgument(Number.isInteger(maxSteps) && maxSteps > 0, "maxSteps", "a positive integer", maxSteps);
    const run = new Supersteps("labelPropagation", options);
    return this.#execute(run, (graph) => labelPropagation(run, graph, maxSteps));
  }

  /**
   * Computes the number of edges on the shortest path from each vertex to each landmark. A landmark that the vertex
   * cannot reach, or that is not in the graph, is absent from its Map.
   *
   * @example await graph.shortestPaths([1, 4])
   * @see GraphX's ShortestPaths
   */
  async shortestPaths(
    landmarks: readonly Id[],
    options: AlgorithmOptions = {},
  ): Promise<Graph<Id, Map<Id, number>, E>> {
    requireArgument(Array.isArray(landmarks) && landmarks.every(isVertexId), "landmarks", "an array of ids", landmarks);
    const run = new Supersteps("shortestPaths", options);
    return this.#execute(run, (graph) => shortestPaths(run, graph, new Set(landmarks)));
  }

  /**
   * Computes the number of edges on the shortest path from `source` to each vertex, or `Infinity` if there is none.
   *
   * @example await graph.bfs(1)
   * @throws INVALID_ARGUMENT if `source` is not a vertex
   */
  async bfs(source: Id, options: AlgorithmOptions = {}): Promise<Graph<Id, number, E>> {
    const run = new Supersteps("bfs", options);
    return this.#execute(run, (graph) => distancesFrom(run, graph, source, () => 1));
  }

  /**
   * Computes the total weight of the lightest path from `source` to each vertex, or `Infinity` if there is none.
   *
   * @example await graph.sssp(1, (edge) => edge.attr)
   * @throws INVALID_ARGUMENT if `source` is not a vertex; INVALID_DATA if a weight is negative or not a number
   */
  async sssp(
    source: Id,
    weight: (edge: Edge<Id, E>) => number | bigint,
    options: AlgorithmOptions = {},
  ): Promise<Graph<Id, number, E>> {
    requireSynchronous(weight, "the second argument of sssp");
    const run = new Supersteps("sssp", options);
    return this.#execute(run, (graph) => distancesFrom(run, graph, source, weight as (edge: unknown) => number));
  }

  /** The built-in algorithms are written once for all types of ids, so their types are less specific than the graph's. */
  async #execute<V2, Computed>(
    run: Supersteps,
    algorithm: (graph: GraphData<VertexId, unknown, unknown>) => Promise<RDD<VertexPartition<VertexId, Computed>>>,
  ): Promise<Graph<Id, V2, E>> {
    const graph = this.#data as unknown as GraphData<VertexId, unknown, unknown>;
    return new Graph((await run.execute(graph, () => algorithm(graph))) as unknown as GraphData<Id, V2, E>);
  }
}

function numPartitionsOf(options: GraphOptions): number | undefined {
  requireKnownOptions(options, "a graph", ["numPartitions"]);
  const { numPartitions: count } = options;
  requireOption(
    count === undefined || (Number.isInteger(count) && count > 0),
    "numPartitions",
    "a positive integer",
    count,
  );
  return count;
}
