import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { VolleyContext } from "volley";
import { type Edge, Graph, type SuperstepReport, type VertexId } from "volley/graph";
import { testAlgorithms } from "./algorithm-cases.ts";
import { graphOf, MODELS, pathGraph, valuesOf } from "./kit.ts";

let vc: VolleyContext;
beforeAll(async () => {
  vc = await VolleyContext.create({ master: "local[2]", logLevel: "silent" });
});
afterAll(() => vc.stop());

describe.each(["integer ids", "bigint ids"])("a random multigraph with %s", (name) => {
  testAlgorithms(() => vc, MODELS[name]!);
});

describe("pregel", () => {
  const model = MODELS["string ids"]!;

  it.each(["out", "in", "either", "both"] as const)("follows the active direction %s", async (activeDirection) => {
    const isSending = (edge: Edge<VertexId, number>, srcAttr: number) => (srcAttr + edge.attr * 4) % 3 !== 0;
    const values = new Map(model.vertices.map(([id, value]) => [id, value + 1]));
    const expectedReports: SuperstepReport[] = [];
    let active = new Set(model.ids);
    for (let superstep = 1; superstep <= 3; superstep++) {
      const inbox = new Map<VertexId, number>();
      for (const edge of model.edges) {
        const [src, dst] = [active.has(edge.srcId), active.has(edge.dstId)];
        const isActive = { out: src, in: dst, either: src || dst, both: src && dst }[activeDirection];
        if (isActive && isSending(edge, values.get(edge.srcId)!))
          inbox.set(edge.dstId, (inbox.get(edge.dstId) ?? 0) + values.get(edge.srcId)!);
      }
      for (const [id, sum] of inbox) values.set(id, values.get(id)! + sum);
      active = new Set(inbox.keys());
      expectedReports.push({ superstep, activeVertices: active.size });
    }

    const reports: SuperstepReport[] = [];
    const result = graphOf(vc, model).pregel({
      initialMsg: 1,
      vprog: (_id, value, sum) => value + sum,
      sendMsg(edge) {
        if (isSending(edge, edge.srcAttr)) edge.sendToDst(edge.srcAttr);
      },
      mergeMsg: (a, b) => a + b,
      maxIterations: 3,
      activeDirection,
      onSuperstep: (report) => reports.push(report),
    });
    expect(await valuesOf(result)).toEqual(values);
    expect(reports).toEqual(expectedReports);
  });

  it("rejects when it is cancelled or a function throws, and leaves nothing persisted", async () => {
    const controller = new AbortController();
    const cancelled = pathGraph(vc, 50, 2).bfs(0, { signal: controller.signal, onSuperstep: () => controller.abort() });
    await expect(cancelled).rejects.toMatchObject({ code: "CANCELLED" });
    const sendMsg = () => {
      throw new Error("no route");
    };
    await expect(
      pathGraph(vc, 2, 1).pregel({ initialMsg: 0, vprog: () => 0, sendMsg, mergeMsg: Math.min }),
    ).rejects.toMatchObject({ code: "USER_FUNCTION_FAILED", message: expect.stringContaining("no route") });
    expect(vc.getPersistentRDDs().size).toBe(0);
  });

  it("keeps the lineage short and few RDDs persisted, and its result outlives unpersist", async () => {
    let mostPersisted = 0;
    const onSuperstep = () => {
      mostPersisted = Math.max(mostPersisted, vc.getPersistentRDDs().size);
    };
    const result = await pathGraph(vc, 45, 1).bfs(0, { onSuperstep });
    expect(mostPersisted).toBeLessThanOrEqual(3);
    expect(vc.getPersistentRDDs().size).toBe(0);
    expect((await result.vertices.toDebugString()).split("\n").length).toBeLessThan(10);
    await result.cache().numVertices();
    await result.unpersist();
    expect(await valuesOf(result)).toEqual(new Map(Array.from({ length: 46 }, (_, n) => [n, n])));
  });
});

it.each([1, 1237])("finds the components of long paths in few supersteps, with ids in steps of %i", async (step) => {
  // Two paths, of the positions below 3,000 and of the others. The step is coprime to the number of ids.
  const idOf = (position: number) => (position * step + 17) % 5000;
  const positions = Array.from({ length: 5000 }, (_, position) => position);
  const edges = positions
    .filter((at) => at !== 0 && at !== 3000)
    .map((at) => ({ srcId: idOf(at), dstId: idOf(at - 1), attr: 0 }));
  let supersteps = 0;
  const result = await Graph.fromEdges(vc.parallelize(edges, 5), 0).connectedComponents({
    onSuperstep: () => supersteps++,
  });
  const labels = [positions.slice(0, 3000), positions.slice(3000)].map((path) => Math.min(...path.map(idOf)));
  expect(await valuesOf(result)).toEqual(new Map(positions.map((at) => [idOf(at), labels[Number(at >= 3000)]])));
  expect(supersteps).toBeLessThan(16);
});

it("rejects ids of another type than the graph's, which would match nothing", async () => {
  const graph = Graph.fromEdges(vc.parallelize([{ srcId: 1n, dstId: 2n, attr: 0 }], 1), 0);
  await expect(graph.bfs(1 as never)).rejects.toThrow("bigints");
  await expect(graph.shortestPaths([1 as never])).rejects.toMatchObject({ code: "INVALID_DATA" });
  const joined = graph.joinVertices(vc.parallelize([[1, 5]], 1) as never, () => 1);
  await expect(joined.numVertices()).rejects.toMatchObject({ code: "INVALID_DATA" });
});

it("every algorithm returns an empty graph for an empty graph", async () => {
  const graph = Graph.fromEdges(vc.emptyRDD<Edge<number, number>>(), 0);
  const results = await Promise.all([
    graph.pageRank(1e-3),
    graph.staticPageRank(1, { redistributeDangling: true }),
    graph.connectedComponents(),
    graph.stronglyConnectedComponents(),
    graph.triangleCount(),
    graph.localClusteringCoefficient(),
    graph.labelPropagation(2),
    graph.shortestPaths([]),
    graph.bfs(1),
  ]);
  for (const result of results) expect(await result.numVertices()).toBe(0);
});

type Path = Graph<number, number, number>;
const PROGRAM = { initialMsg: 0, vprog: () => 0, sendMsg: () => {}, mergeMsg: Math.min };

it.each<[code: string, text: string, run: (graph: Path) => Promise<unknown>]>([
  ["INVALID_ARGUMENT", "99", (graph) => graph.bfs(99)],
  ["INVALID_ARGUMENT", '"1"', (graph) => graph.sssp("1" as never, () => 1)],
  ["INVALID_ARGUMENT", "77", (graph) => graph.pageRank(0.1, { sourceId: 77 })],
  ["INVALID_ARGUMENT", "-0.5", (graph) => graph.pageRank(-0.5)],
  ["INVALID_ARGUMENT", "2.5", (graph) => graph.labelPropagation(2.5)],
  ["INVALID_DATA", "-2.5", (graph) => graph.sssp(2, (edge) => (edge.srcId === 0 ? -2.5 : 1))],
  ["INVALID_DATA", "NaN", (graph) => graph.sssp(0, () => Number.NaN)],
  ["INVALID_ARGUMENT", "1.5", (graph) => graph.staticPageRank(1, { resetProb: 1.5 })],
  ["INVALID_ARGUMENT", "damping", (graph) => graph.staticPageRank(1, { damping: 1 } as never)],
  ["INVALID_ARGUMENT", '"up"', (graph) => graph.pregel({ ...PROGRAM, activeDirection: "up" as never })],
  ["INVALID_ARGUMENT", "maxIterations", (graph) => graph.pregel({ ...PROGRAM, maxIterations: -1 })],
  ["PROMISE_IN_SYNC_FUNCTION", "sendMsg", (graph) => graph.pregel({ ...PROGRAM, sendMsg: async () => {} })],
  ["INVALID_ARGUMENT", "vprog", (graph) => graph.pregel({ ...PROGRAM, vprog: undefined as never })],
])("rejects with %s, naming %s", async (code, text, run) => {
  await expect(run(pathGraph(vc, 2, 1))).rejects.toMatchObject({ code, message: expect.stringContaining(text) });
});
