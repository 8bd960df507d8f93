/**
 * npm run bench ml neighbors -- [--count=20000] [--size=384] [--k=10]
 *
 * Finds the nearest items of random queries by the cosine distance, with `nearestNeighborsJoin` and with the exact index
 * of faiss. Compares their CPU time and their results. Needs Python.
 */

import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { VolleyContext } from "volley";
import { nearestNeighborsJoin } from "volley/ml";
import { installMlPeers } from "../../test/kit/install.ts";
import { usageOfTree } from "../kit/process-tree.ts";

const { values } = parseArgs({
  options: {
    count: { type: "string", default: "20000" },
    size: { type: "string", default: "384" },
    k: { type: "string", default: "10" },
  },
});
const [count, size, k] = [Number(values.count), Number(values.size), Number(values.k)];
const directory = mkdtempSync(join(tmpdir(), "volley-neighbors-"));
const path = join(directory, "vectors");
const python = installMlPeers();
const script = fileURLToPath(new URL("../peers/neighbors.py", import.meta.url));
const env = { ...process.env, OMP_NUM_THREADS: "1" };
const output = execFileSync(python, [script, path, values.count, values.size, values.k], { env, maxBuffer: 1 << 30 });
const faiss = JSON.parse(String(output)) as { seconds: number; ids: number[][]; distances: number[][] };
const vectors = new Float32Array(new Uint8Array(readFileSync(path)).buffer);
rmSync(directory, { recursive: true });

const vc = await VolleyContext.create({ master: "local[2]", progress: false });
const side = (first: number) =>
  vc.parallelize(
    Array.from({ length: count }, (_, id) => ({ id, v: vectors.slice((first + id) * size, (first + id + 1) * size) })),
  );
const before = usageOfTree(process.pid).cpuSeconds;
const pairs = await nearestNeighborsJoin(side(0), side(count), { inputCol: "v", k })
  .map(({ datasetA, datasetB, distCol }) => [datasetA.id, datasetB.id, distCol] as const)
  .collect();
const seconds = usageOfTree(process.pid).cpuSeconds - before;
await vc.stop();

// faiss rounds to float32, so it may choose another last neighbor among those at almost the same distance.
const others = pairs.filter(([query, item]) => !faiss.ids[query]!.includes(item));
const wrong = pairs.filter(
  ([query, item, distance]) => Math.abs(distance - faiss.distances[query]!.at(faiss.ids[query]!.indexOf(item))!) > 1e-5,
);
console.log(`faiss: ${faiss.seconds.toFixed(1)} CPU seconds`);
console.log(
  `Volley: ${seconds.toFixed(1)} CPU seconds, ${(seconds / faiss.seconds).toFixed(1)} times faiss (target: 12)`,
);
console.log(`${pairs.length} pairs, of which faiss lacks ${others.length}; ${wrong.length} distances differ`);
if (wrong.length > 0 || pairs.length !== count * Math.min(k, count)) process.exitCode = 1;
