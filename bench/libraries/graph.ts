/**
 * Compares the warm CPU time of `volley/graph` and GraphX on a cached random graph with 4 partitions and 10 edges per
 * vertex. The argument is the number of edges, by default 2 million.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { VolleyContext } from "volley";
import { Graph } from "volley/graph";
import { seededRandom } from "../../examples/data/seeded-random.ts";
import { sparkClassPath } from "../../test/kit/spark-jars.ts";
import { warmCpuSeconds } from "../kit/cpu-seconds.ts";

/** The most CPU time that Volley should take, as a multiple of GraphX's. */
const GOALS = { pageRank: 0.35, components: 1 };

function writeEdges(path: string, count: number): void {
  const random = seededRandom(1);
  const vertex = () => Math.floor((random() * count) / 10);
  writeFileSync(path, Array.from({ length: count }, () => `${vertex()} ${vertex()}\n`).join(""));
}

async function measureVolley(path: string): Promise<Record<string, number>> {
  const vc = await VolleyContext.create({ master: "local[2]", progress: false });
  const graph = Graph.edgeListFile(vc, path, { numPartitions: 4 }).cache();
  await graph.numVertices();
  const pageRank = await warmCpuSeconds(async () => (await graph.staticPageRank(10)).vertices.count());
  const components = await warmCpuSeconds(async () => {
    const labels = await graph
      .mapVertices((id) => id)
      .pregel({
        initialMsg: Infinity,
        vprog: (_id, label, message) => Math.min(label, message),
        sendMsg(edge) {
          if (edge.srcAttr < edge.dstAttr) edge.sendToDst(edge.srcAttr);
          else if (edge.dstAttr < edge.srcAttr) edge.sendToSrc(edge.dstAttr);
        },
        mergeMsg: (a, b) => Math.min(a, b),
      });
    return labels.vertices.count();
  });
  await vc.stop();
  return { pageRank, components };
}

function measureGraphX(path: string): Record<string, number> {
  const opens = ["java.lang", "java.lang.invoke", "java.nio", "java.util", "sun.nio.ch"];
  const flags = ["-Xmx2g", ...opens.map((name) => `--add-opens=java.base/${name}=ALL-UNNAMED`)];
  const command = [...flags, "-cp", sparkClassPath(), "bench/peers/GraphXBench.java", path];
  const lines = execFileSync("java", command, { encoding: "utf8", stdio: "pipe" }).trim().split("\n");
  return Object.fromEntries(lines.map((line) => [line.split(" ")[0], Number(line.split(" ")[1])]));
}

const directory = mkdtempSync(join(tmpdir(), "volley-bench-"));
try {
  const path = join(directory, "edges.txt");
  writeEdges(path, Number(process.argv[2] ?? 2_000_000));
  const [volley, graphX] = [await measureVolley(path), measureGraphX(path)];
  for (const [name, goal] of Object.entries(GOALS)) {
    const [own, peer] = [volley[name]!, graphX[name]!];
    console.log(
      `${name}: ${own.toFixed(2)} CPU seconds, GraphX ${peer.toFixed(2)}, ratio ${(own / peer).toFixed(2)}, goal ${goal}`,
    );
  }
} finally {
  rmSync(directory, { recursive: true });
}
