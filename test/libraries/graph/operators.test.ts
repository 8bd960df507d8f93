/** The operators agree with the same operations on plain arrays. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { VolleyContext } from "volley";
import { type Edge, Graph, type VertexId } from "volley/graph";
import { graphOf, MODELS, pathGraph, rowsOf, unordered, valuesOf } from "./kit.ts";

const directory = mkdtempSync(join(tmpdir(), "volley-graph-"));
let vc: VolleyContext;
beforeAll(async () => {
  vc = await VolleyContext.create({ master: "local[2]", logLevel: "silent" });
});
afterAll(async () => {
  await vc.stop();
  rmSync(directory, { recursive: true });
});

function writeFile(name: string, text: string): string {
  writeFileSync(join(directory, name), text);
  return join(directory, name);
}

function sumByKey<K>(pairs: [K, number][]): Map<K, number> {
  const sums = new Map<K, number>();
  for (const [key, value] of pairs) sums.set(key, (sums.get(key) ?? 0) + value);
  return sums;
}

describe.each(Object.entries(MODELS))("a random multigraph with %s", (_, model) => {
  const { vertices, edges, ids } = model;
  const attrs = new Map(vertices);
  const triplets = edges.map((edge) => ({ ...edge, srcAttr: attrs.get(edge.srcId)!, dstAttr: attrs.get(edge.dstId)! }));
  let graph: ReturnType<typeof graphOf>;
  beforeAll(() => {
    graph = graphOf(vc, model).cache();
  });
  afterAll(() => graph.unpersist());

  it("has its vertices, edges and triplets", async () => {
    expect(await valuesOf(graph)).toEqual(attrs);
    expect(await rowsOf(graph.edges)).toEqual(unordered(edges));
    expect(await rowsOf(graph.triplets)).toEqual(unordered(triplets));
    expect([await graph.numVertices(), await graph.numEdges()]).toEqual([vertices.length, edges.length]);
  });

  it("counts degrees and collects neighbors", async () => {
    const incoming = edges.map(({ srcId, dstId }): [VertexId, VertexId] => [dstId, srcId]);
    const outgoing = edges.map(({ srcId, dstId }): [VertexId, VertexId] => [srcId, dstId]);
    for (const [direction, degrees, pairs] of [
      ["in", graph.inDegrees, incoming],
      ["out", graph.outDegrees, outgoing],
      ["either", graph.degrees, [...incoming, ...outgoing]],
    ] as const) {
      expect(new Map(await degrees.collect())).toEqual(sumByKey(pairs.map(([id]) => [id, 1])));
      const lists = await graph.collectNeighborIds(direction).collect();
      expect(lists).toHaveLength(ids.length);
      expect(unordered(lists.flatMap(([id, list]) => list.map((other) => [id, other])))).toEqual(unordered(pairs));
    }
  });

  it("maps attributes and reverses edges", async () => {
    const mapped = graph
      .mapTriplets(({ srcAttr, attr, dstAttr }) => [srcAttr, attr, dstAttr])
      .mapVertices((id, attr) => ({ id, attr }))
      .reverse()
      .mapEdges(({ srcId, attr }) => `${srcId}:${attr}`);
    expect(await rowsOf(mapped.triplets)).toEqual(
      unordered(
        triplets.map(({ srcId, dstId, attr, srcAttr, dstAttr }) => ({
          srcId: dstId,
          dstId: srcId,
          attr: `${dstId}:${[srcAttr, attr, dstAttr]}`,
          srcAttr: { id: dstId, attr: dstAttr },
          dstAttr: { id: srcId, attr: srcAttr },
        })),
      ),
    );
  });

  it("merges parallel edges", async () => {
    const merged = await graph.groupEdges((a, b) => a + b).edges.collect();
    const keyed = ({ srcId, dstId, attr }: Edge<VertexId, number>): [string, number] => [`${srcId} ${dstId}`, attr];
    expect(unordered(merged.map(keyed))).toEqual(unordered([...sumByKey(edges.map(keyed))]));
  });

  it("selects subgraphs and masks with them", async () => {
    const subgraph = graph.subgraph({ vpred: (_id, attr) => attr % 4 !== 0, epred: (triplet) => triplet.attr > 3 });
    const keptVertices = vertices.filter(([, attr]) => attr % 4 !== 0);
    const kept = triplets.filter(({ srcAttr, dstAttr, attr }) => srcAttr % 4 !== 0 && dstAttr % 4 !== 0 && attr > 3);
    expect(await valuesOf(subgraph)).toEqual(new Map(keptVertices));
    expect(await rowsOf(subgraph.triplets)).toEqual(unordered(kept));

    const masked = graph.mask(subgraph.mapVertices(() => "other").mapEdges(() => null));
    const ends = new Set(kept.map(({ srcId, dstId }) => `${srcId} ${dstId}`));
    expect(await valuesOf(masked)).toEqual(new Map(keptVertices));
    expect(await rowsOf(masked.edges)).toEqual(
      unordered(edges.filter((edge) => ends.has(`${edge.srcId} ${edge.dstId}`))),
    );
  });

  it("joins rows to vertices", async () => {
    const absent = typeof ids[0] === "string" ? "absent" : typeof ids[0] === "bigint" ? 1n : 1;
    const rows = new Map([...ids.slice(0, 20), absent].map((id, index) => [id, index]));
    const rdd = vc.parallelize([...rows], 2);
    expect(await valuesOf(graph.joinVertices(rdd, (_id, attr, value) => attr + value))).toEqual(
      new Map(vertices.map(([id, attr]) => [id, attr + (rows.get(id) ?? 0)])),
    );
    expect(await valuesOf(graph.outerJoinVertices(rdd, (_id, _attr, value) => value))).toEqual(
      new Map(ids.map((id) => [id, rows.get(id)])),
    );
  });

  it("aggregates messages in both directions", async () => {
    const sums = graph.aggregateMessages<number>(
      ({ srcAttr, dstAttr, attr, sendToSrc, sendToDst }) => {
        if (srcAttr > dstAttr) sendToDst(attr);
        if (attr > 8) sendToSrc(dstAttr);
      },
      (a, b) => a + b,
    );
    const toDst = triplets.filter((t) => t.srcAttr > t.dstAttr).map((t): [VertexId, number] => [t.dstId, t.attr]);
    const toSrc = triplets.filter((t) => t.attr > 8).map((t): [VertexId, number] => [t.srcId, t.dstAttr]);
    expect(new Map(await sums.collect())).toEqual(sumByKey([...toDst, ...toSrc]));
  });
});

it("gives unlisted vertices the default attribute, also when there are no edges", async () => {
  const vertices = vc.parallelize<[number, string]>([[1, "listed"]]);
  const graph = Graph.from(vertices, vc.parallelize([{ srcId: 1, dstId: 2, attr: 0 }]), "default");
  expect(await rowsOf(graph.vertices)).toEqual(['[1,"listed"]', '[2,"default"]']);
  expect(await Graph.from(vertices, vc.emptyRDD<Edge<number, 0>>(), "").vertices.collect()).toEqual([[1, "listed"]]);
});

it("accepts any row as an attribute or message", async () => {
  class Box {
    readonly content = new Set([1n]);
  }
  const values = [undefined, null, new Box(), new Date(5), Float32Array.of(1, 2), -0, "text"];
  const graph = pathGraph(vc, values.length, 2).mapVertices((id) => values[id]);
  const received = graph.aggregateMessages<unknown>(
    (edge) => edge.sendToDst(edge.srcAttr),
    (a) => a,
  );
  expect(new Map(await received.collect())).toStrictEqual(new Map(values.map((value, id) => [id + 1, value])));
});

it("does not let a function change the typed arrays of a cached graph", async () => {
  const graph = pathGraph(vc, 3, 1).mapVertices(() => Float64Array.of(1));
  await graph.cache().numVertices();
  await graph.mapVertices((_id, vector) => vector.fill(9)).numVertices();
  expect(await graph.vertices.map(([, vector]) => vector[0]).collect()).toEqual([1, 1, 1, 1]);
  await graph.unpersist();
});

it("keeps shared edges cached until the last graph is unpersisted", async () => {
  const evaluations = vc.longAccumulator();
  const first = pathGraph(vc, 3, 1).mapEdges(() => evaluations.add(1));
  const second = first.mapVertices(() => 1);
  await first.cache().numEdges();
  await second.cache().numEdges();
  await first.unpersist();
  await second.numEdges();
  expect(evaluations.value).toBe(3);
  await second.unpersist();
  expect(vc.getPersistentRDDs().size).toBe(0);
});

// The number of partitions is estimated as 2 until the first action has listed the files.
it.each([1, 3, 8])(
  "a graph from a file of %i partitions has each vertex once, and uses all partitions",
  async (count) => {
    const ids = Array.from({ length: 300 }, (_, id) => id);
    const lines = vc.textFile(writeFile(`ids-${count}`, ids.join("\n")), count).map(Number);
    const graph = Graph.from(
      lines.map((id): [number, string] => [id, `vertex ${id}`]),
      lines.map((id) => ({ srcId: id, dstId: id % 7, attr: 0 })),
      "unknown",
    );
    expect(await valuesOf(graph.connectedComponents())).toEqual(new Map(ids.map((id) => [id, id % 7])));
    const marked = graph.joinVertices(
      vc.parallelize(ids.map((id): [number, string] => [id, "!"])),
      (_, name, mark) => name + mark,
    );
    expect(await rowsOf(marked.vertices)).toEqual(unordered(ids.map((id) => [id, `vertex ${id}!`])));
    expect(
      await graph.vertices
        .glom()
        .map((rows) => rows.length)
        .min(),
    ).toBeGreaterThan(0);
  },
);

describe("edgeListFile", () => {
  it("skips comments and empty lines, and has as many partitions as the input", async () => {
    const paths = ["# from to\n1\t2\n\n", "  2   -3 \r\n", "1 2", "7 7\n", "8 1\n"].map((text, i) =>
      writeFile(`${i}`, text),
    );
    const graph = Graph.edgeListFile(vc, paths);
    const edges = await graph.triplets.map((t) => `${t.srcId}>${t.dstId} ${t.srcAttr}${t.attr}${t.dstAttr}`).collect();
    expect(edges.sort()).toEqual(["1>2 111", "1>2 111", "2>-3 111", "7>7 111", "8>1 111"]);
    expect(await graph.edges.getNumPartitions()).toBe(await vc.textFile(paths).getNumPartitions());
    expect(await Graph.edgeListFile(vc, paths, { numPartitions: 3 }).vertices.getNumPartitions()).toBe(3);
  });

  it("reads an empty file as an empty graph", async () => {
    expect(await valuesOf(Graph.edgeListFile(vc, writeFile("empty", "")).connectedComponents())).toEqual(new Map());
  });

  it.each(["3", "3 x", "3 4.5", "3 4 5", "3 9007199254740993"])("rejects the line %j", async (line) => {
    await expect(Graph.edgeListFile(vc, writeFile("bad", `1 2\n${line}\n`)).numEdges()).rejects.toMatchObject({
      code: "INVALID_DATA",
      message: expect.stringContaining(line),
    });
  });
});

const loop = (id: unknown) => ({ srcId: id, dstId: id, attr: 0 });

it.each<[text: string, vertices: unknown[], edges: unknown[]]>([
  ["1.5", [], [loop(1.5)]],
  ["2n", [[2n, 0]], [loop(1)]],
  ["[1, 2]", [], [[1, 2]]],
  ['"b"', [], [{ srcId: 1, dstId: "b" }]],
  ['"c"', [], [loop(1), loop("c")]],
  ['"d"', [["d", 0]], [loop(1)]],
])("rejects invalid or mixed ids, naming %s", async (text, vertices, edges) => {
  const graph = Graph.from(vc.parallelize(vertices, 1) as never, vc.parallelize(edges, 7) as never, 0);
  await expect(graph.numVertices()).rejects.toMatchObject({
    code: "INVALID_DATA",
    message: expect.stringContaining(text),
  });
});

it.each<[code: string, text: string, call: (graph: Graph<number, number, number>) => unknown]>([
  ["INVALID_ARGUMENT", "partitions", (graph) => Graph.fromEdges(graph.edges, 0, { partitions: 2 } as never)],
  ["INVALID_ARGUMENT", "numPartitions", (graph) => Graph.fromEdges(graph.edges, 0, { numPartitions: 0 })],
  ["INVALID_ARGUMENT", "pred", (graph) => graph.subgraph({ pred: () => true } as never)],
  ["INVALID_ARGUMENT", "an RDD", () => Graph.fromEdges([] as never, 0)],
  ["INVALID_ARGUMENT", '"both"', (graph) => graph.collectNeighborIds("both" as never)],
])("throws %s at once, naming %s", (code, text, call) => {
  expect(() => call(pathGraph(vc, 1, 1))).toThrow(
    expect.objectContaining({ code, message: expect.stringContaining(text) }),
  );
});
