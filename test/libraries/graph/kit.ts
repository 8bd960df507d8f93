/** Seeded random multigraphs as plain arrays, and helpers that compare them with a Graph. */
import type { RDD, VolleyContext } from "volley";
import { type Edge, Graph, type VertexId } from "volley/graph";
import { RandomData } from "../../kit/random-data.ts";

export interface Model {
  readonly vertices: [VertexId, number][];
  readonly edges: Edge<VertexId, number>[];
  readonly ids: VertexId[];
  readonly numPartitions: number;
}

/** The graph has loops, parallel and opposite edges, isolated vertices, several components, and a hub. */
function randomModel(seed: number, idOf: (n: number) => VertexId, numPartitions: number, hubDegree: number): Model {
  const random = new RandomData(seed);
  const pairs: [number, number][] = [];
  for (let i = 0; i < 70; i++) pairs.push([random.int(30), random.int(30)]);
  for (let i = 0; i < 25; i++) pairs.push([30 + random.int(20), 30 + random.int(20)]);
  for (const [a, b] of pairs.slice(0, 8)) pairs.push([a, b], [b, a], [a, a]);
  for (let i = 0; i < hubDegree; i++) pairs.push(random.int(3) === 0 ? [60 + i, 5] : [5, 60 + i]);
  for (let i = 0; i < hubDegree / 10; i++) pairs.push([60 + 2 * i, 61 + 2 * i]);
  const ids = Array.from({ length: 60 + hubDegree }, (_, n) => idOf(n));
  return {
    vertices: ids.map((id) => [id, random.int(100)]),
    edges: pairs.map(([a, b]) => ({ srcId: idOf(a), dstId: idOf(b), attr: random.int(40) / 4 })),
    ids,
    numPartitions,
  };
}

export const MODELS: Record<string, Model> = {
  "integer ids": randomModel(1, (n) => (n % 2 === 0 ? -7 * n + 3 : 2 ** 52 + 11 * n), 3, 3000),
  "bigint ids": randomModel(3, (n) => (n % 2 === 0 ? BigInt(-7 * n + 3) : 2n ** 62n + BigInt(n)), 2, 40),
  "string ids": randomModel(2, (n) => `${["é", "Z", "a", "😀", ""][n % 5]}${n}`, 2, 40),
};

export function graphOf(vc: VolleyContext, { vertices, edges, numPartitions }: Model): Graph<VertexId, number, number> {
  return Graph.from(vc.parallelize(vertices, 2), vc.parallelize(edges, 2), -1, { numPartitions });
}

/** The path 0 -> 1 -> ... -> length. */
export function pathGraph(vc: VolleyContext, length: number, numPartitions: number): Graph<number, number, number> {
  return Graph.fromEdges(
    vc.range(0, length, 1, numPartitions).map((n) => ({ srcId: n, dstId: n + 1, attr: 1 })),
    0,
  );
}

export async function valuesOf<Id extends VertexId, V, E>(graph: Graph<Id, V, E> | Promise<Graph<Id, V, E>>) {
  return new Map(await (await graph).vertices.collect());
}

/** Makes rows comparable regardless of their order. */
export function unordered(rows: readonly unknown[]): string[] {
  return rows.map((row) => JSON.stringify(row, (_, value) => (typeof value === "bigint" ? `${value}n` : value))).sort();
}

export async function rowsOf<T>(rdd: RDD<T>): Promise<string[]> {
  return unordered(await rdd.collect());
}

export function lowest(ids: readonly VertexId[]): VertexId {
  return ids.toSorted((a, b) => (a < b ? -1 : 1))[0]!;
}
