/**
 * Runs the 24 validation cases of LDBC Graphalytics: six algorithms on four graphs each.
 *
 *     npm run stress graphalytics -- <directory>
 *
 * The directory is `validation-graphs` of https://github.com/ldbc/ldbc_graphalytics.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { VolleyContext } from "volley";
import { type Edge, Graph } from "volley/graph";

type Input = Graph<number, number, number>;

interface Parameters {
  readonly source: number;
  readonly labelSteps: number;
  readonly rankIterations: number;
}

const ALGORITHMS: Record<string, (graph: Input, parameters: Parameters) => Promise<Input>> = {
  bfs: (graph, { source }) => graph.bfs(source),
  cdlp: (graph, { labelSteps }) => graph.labelPropagation(labelSteps),
  lcc: (graph) => graph.localClusteringCoefficient(),
  async pr(graph, { rankIterations }) {
    const count = await graph.numVertices();
    const ranks = await graph.staticPageRank(rankIterations, { redistributeDangling: true });
    return ranks.mapVertices((_id, rank) => rank / count);
  },
  sssp: (graph, { source }) => graph.sssp(source, (edge) => edge.attr),
  wcc: (graph) => graph.connectedComponents(),
};

/** The paths are relative to the directory, and `input` has no extension. */
function casesOf(algorithm: string) {
  const own = (prefix: string, rankIterations: number) => ({
    input: `${algorithm}/${prefix}-input`,
    output: `${algorithm}/${prefix}-output`,
    parameters: { source: 1, labelSteps: 5, rankIterations },
  });
  const example = (kind: string, source: number) => ({
    input: `example/example-${kind}`,
    output: `example/example-${kind}-${algorithm.toUpperCase()}`,
    parameters: { source, labelSteps: 2, rankIterations: 2 },
  });
  return [own("dir", 14), own("undir", 26), example("directed", 1), example("undirected", 2)];
}

/** Unreachable vertices have the value `infinity` or 2^63 - 1. */
function readNumbers(path: string): number[][] {
  const parse = (field: string) => (/^(infinity|9223372036854775807)$/i.test(field) ? Infinity : Number(field));
  const lines = readFileSync(path, "utf8").split("\n");
  return lines.filter((line) => line.trim() !== "").map((line) => line.trim().split(/\s+/).map(parse));
}

/** Reads either a vertex file and an edge file, which lists an undirected edge once, or adjacency lists. */
function readGraph(vc: VolleyContext, path: string, isUndirected: boolean): Input {
  const hasEdgeFile = existsSync(`${path}.e`);
  const vertexLines = readNumbers(hasEdgeFile ? `${path}.v` : path);
  const edgeLines = hasEdgeFile
    ? readNumbers(`${path}.e`).flatMap(([a, b, weight]) => [[a, b, weight], ...(isUndirected ? [[b, a, weight]] : [])])
    : vertexLines.flatMap(([id, ...neighbors]) => neighbors.map((neighbor) => [id, neighbor]));
  const edges = edgeLines.map(([srcId, dstId, attr = 1]) => ({ srcId, dstId, attr }) as Edge<number, number>);
  const vertices = vertexLines.map(([id]): [number, number] => [id!, 0]);
  return Graph.from(vc.parallelize(vertices, 2), vc.parallelize(edges, 3), 0);
}

/** Components may have any labels, so they are compared by their lowest id. */
function relabelByLowestId(rows: [number, number][]): [number, number][] {
  return rows.map(([id, label]) => [id, Math.min(...rows.filter((row) => row[1] === label).map((row) => row[0]))]);
}

function findDifferences(algorithm: string, actual: Map<number, number>, rows: [number, number][]): string[] {
  const expected = new Map(algorithm === "wcc" ? relabelByLowestId(rows) : rows);
  const tolerance = ["pr", "sssp", "lcc"].includes(algorithm) ? 1e-4 : 0;
  const agree = (a = Number.NaN, b = Number.NaN) => a === b || (b !== Infinity && Math.abs(a - b) <= tolerance * b);
  return [...new Set([...actual.keys(), ...expected.keys()])]
    .filter((id) => !agree(actual.get(id), expected.get(id)))
    .map((id) => `  vertex ${id}: ${actual.get(id)} instead of ${expected.get(id)}`);
}

const directory = process.argv[2];
if (directory === undefined)
  throw new Error("Usage: npm run stress graphalytics -- <directory of the validation graphs>");

const vc = await VolleyContext.create({ master: "local[2]", progress: false });
let [passed, failed] = [0, 0];
for (const [algorithm, run] of Object.entries(ALGORITHMS)) {
  for (const { input, output, parameters } of casesOf(algorithm)) {
    const result = await run(readGraph(vc, join(directory, input), input.includes("undir")), parameters);
    const expected = readNumbers(join(directory, output)) as [number, number][];
    const differences = findDifferences(algorithm, new Map(await result.vertices.collect()), expected);
    console.log([`${differences.length === 0 ? "pass" : "FAIL"} ${output}`, ...differences].join("\n"));
    if (differences.length === 0) passed++;
    else failed++;
  }
}
await vc.stop();
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
