/** The algorithms agree with graphology, or with their definition on plain arrays where graphology lacks them. */
import { MultiDirectedGraph } from "graphology";
import { connectedComponents, stronglyConnectedComponents } from "graphology-components";
import { centrality } from "graphology-metrics";
import { dijkstra, singleSourceLength } from "graphology-shortest-path";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { VolleyContext } from "volley";
import type { VertexId } from "volley/graph";
import { graphOf, lowest, type Model, rowsOf, unordered, valuesOf } from "./kit.ts";

function toGraphology({ ids, edges }: Model) {
  const graph = new MultiDirectedGraph();
  for (const id of ids) graph.addNode(id, { id });
  for (const { srcId, dstId, attr } of edges) graph.addEdge(srcId, dstId, { cost: attr });
  return graph;
}

function expectClose(actual: Map<VertexId, number>, expected: Map<VertexId, number>, tolerance: number) {
  expect(actual.size).toBe(expected.size);
  const isClose = ([id, value]: [VertexId, number]) => Math.abs(actual.get(id)! - value) <= tolerance * (value + 1e-3);
  expect([...expected].filter((entry) => !isClose(entry))).toEqual([]);
}

function plainPageRank({ ids, edges }: Model, iterations: number, resetProb: number, source?: VertexId) {
  const start = new Map(ids.map((id) => [id, source === undefined || id === source ? 1 : 0]));
  const degrees = new Map<VertexId, number>();
  for (const { srcId } of edges) degrees.set(srcId, (degrees.get(srcId) ?? 0) + 1);
  let ranks: Map<VertexId, number> = start;
  for (let i = 0; i < iterations; i++) {
    const next = new Map(ids.map((id) => [id, resetProb * start.get(id)!]));
    for (const { srcId, dstId } of edges)
      next.set(dstId, next.get(dstId)! + ((1 - resetProb) * ranks.get(srcId)!) / degrees.get(srcId)!);
    ranks = next;
  }
  const scale = (source === undefined ? ids.length : 1) / [...ranks.values()].reduce((a, b) => a + b);
  return new Map(ids.map((id) => [id, ranks.get(id)! * scale]));
}

/** Defines a test of each algorithm on the graph of `model`. */
export function testAlgorithms(context: () => VolleyContext, model: Model): void {
  const oracle = toGraphology(model);
  const idOf = (node: string) => oracle.getNodeAttribute(node, "id") as VertexId;
  const perVertex = <V>(f: (node: string) => V) => new Map(model.ids.map((id) => [id, f(String(id))]));
  const labelsOf = (components: string[][]) =>
    new Map(
      components.flatMap((nodes) => {
        const label = lowest(nodes.map(idOf));
        return nodes.map((node) => [idOf(node), label] as const);
      }),
    );
  const source = model.edges[0]!.srcId;
  let graph: ReturnType<typeof graphOf>;
  beforeAll(() => {
    graph = graphOf(context(), model).cache();
  });
  afterAll(() => graph.unpersist());

  it("connectedComponents, which keeps the edges", async () => {
    const result = await graph.connectedComponents();
    expect(await valuesOf(result)).toEqual(labelsOf(connectedComponents(oracle)));
    expect(await rowsOf(result.edges)).toEqual(unordered(model.edges));
  });

  it("stronglyConnectedComponents", async () => {
    expect(await valuesOf(graph.stronglyConnectedComponents())).toEqual(labelsOf(stronglyConnectedComponents(oracle)));
  });

  it("bfs and shortestPaths", async () => {
    const hopsFrom = new Map(
      oracle.mapNodes((node) => [node, singleSourceLength(oracle, node)] as const).slice(0, 200),
    );
    const hops = hopsFrom.get(String(source))!;
    expect(await valuesOf(graph.bfs(source))).toEqual(perVertex((node) => hops[node] ?? Infinity));

    const landmarks = [source, model.ids[35]!, model.ids[55]!];
    const actual = await valuesOf(graph.shortestPaths(landmarks));
    for (const [node, lengths] of hopsFrom) {
      const reached = landmarks.filter((landmark) => lengths[String(landmark)] !== undefined);
      expect(actual.get(idOf(node))).toEqual(new Map(reached.map((landmark) => [landmark, lengths[String(landmark)]])));
    }
  });

  it("sssp", async () => {
    const paths = dijkstra.singleSource(oracle, String(source), "cost");
    const cheapest = (from: string, to: string) => Math.min(...oracle.mapOutEdges(from, to, (_, { cost }) => cost));
    const costOf = (path: string[]) => path.slice(1).reduce((sum, to, i) => sum + cheapest(path[i]!, to), 0);
    expect(await valuesOf(graph.sssp(source, (edge) => edge.attr))).toEqual(
      perVertex((node) => (paths[node] === undefined ? Infinity : costOf(paths[node]))),
    );
  });

  it("staticPageRank, global and personalized", async () => {
    expectClose(await valuesOf(graph.staticPageRank(4)), plainPageRank(model, 4, 0.15), 1e-12);
    const personalized = graph.staticPageRank(3, { sourceId: source, resetProb: 0.3 });
    expectClose(await valuesOf(personalized), plainPageRank(model, 3, 0.3, source), 1e-12);
  });

  it("pageRank converges to graphology's ranks", async () => {
    const ranks = centrality.pagerank(oracle, { alpha: 0.4, tolerance: 1e-14, getEdgeWeight: null });
    const expected = perVertex((node) => ranks[node]! * model.ids.length);
    expectClose(await valuesOf(graph.pageRank(1e-5, { resetProb: 0.6 })), expected, 1e-4);
  });

  it("triangleCount and localClusteringCoefficient", async () => {
    const neighbors = perVertex((node) => new Set(oracle.neighbors(node).filter((other) => other !== node)));
    /** The ordered pairs of a node's neighbors that `linked` connects. */
    const countLinks = (node: string, linked: (from: string) => string[]) => {
      const own = neighbors.get(idOf(node))!;
      return [...own].flatMap((a) => linked(a).filter((b) => b !== a && own.has(b))).length;
    };
    const linkedNodes = perVertex((node) => oracle.neighbors(node));
    const successors = perVertex((node) => oracle.outNeighbors(node));
    expect(await valuesOf(graph.triangleCount())).toEqual(
      perVertex((node) => countLinks(node, (a) => linkedNodes.get(idOf(a))!) / 2),
    );
    expect(await valuesOf(graph.localClusteringCoefficient())).toEqual(
      perVertex((node) => {
        const k = neighbors.get(idOf(node))!.size;
        return k < 2 ? 0 : countLinks(node, (a) => successors.get(idOf(a))!) / (k * (k - 1));
      }),
    );
  });

  it("labelPropagation", async () => {
    let labels = perVertex(idOf);
    for (let step = 0; step < 3; step++) {
      const votes = perVertex(() => new Map<VertexId, number>());
      const vote = (to: VertexId, label: VertexId) => votes.get(to)!.set(label, (votes.get(to)!.get(label) ?? 0) + 1);
      for (const { srcId, dstId } of model.edges) {
        vote(dstId, labels.get(srcId)!);
        vote(srcId, labels.get(dstId)!);
      }
      labels = perVertex((node) => {
        const counts = [...votes.get(idOf(node))!];
        const most = Math.max(...counts.map(([, count]) => count));
        return counts.length === 0 ? idOf(node) : lowest(counts.flatMap(([id, count]) => (count === most ? [id] : [])));
      });
    }
    expect(await valuesOf(graph.labelPropagation(3))).toEqual(labels);
  });
}
