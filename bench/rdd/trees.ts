/**
 * `npm run bench trees`: the cached bytes of syntax trees next to their JSON, and the CPU time of `parallelize`, `cache` and
 * `collect` next to two structured clones.
 */

import { readdirSync, readFileSync } from "node:fs";
import { parse } from "acorn";
import { VolleyContext } from "volley";
import { usageOfTree } from "../kit/process-tree.ts";

const DIRECTORY = "node_modules/fastify/lib";
const RUNS = 10;

async function cpuSeconds(run: () => unknown): Promise<number> {
  await run();
  const before = usageOfTree(process.pid).cpuSeconds;
  for (let count = 0; count < RUNS; count++) await run();
  return usageOfTree(process.pid).cpuSeconds - before;
}

const names = readdirSync(DIRECTORY).filter((name) => name.endsWith(".js"));
const text = JSON.stringify(
  names.map((name) => parse(readFileSync(`${DIRECTORY}/${name}`, "utf8"), { ecmaVersion: "latest" })),
);
const trees = JSON.parse(text) as object[];
const vc = await VolleyContext.create({ master: "local[1]" });
await vc.parallelize(trees, 2).cache().count();
console.log(`cached bytes / JSON: ${(vc.summary().cachedBytes / text.length).toFixed(2)}`);
const volley = await cpuSeconds(() => vc.parallelize(trees, 2).cache().collect());
const clones = await cpuSeconds(() => structuredClone(structuredClone(trees)));
console.log(`CPU time / two structured clones: ${(volley / clones).toFixed(2)}`);
await vc.stop();
