/** The loop and the pool of run.ts. Arguments: "loop" or "piscina", and then those of volley.mjs. */
import { mkdirSync, readdirSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { availableParallelism } from "node:os";

const [side, job, input, airports, output] = process.argv.slice(2);
const steps = await import("./parts.mjs");
const threads = side === "loop" ? 1 : availableParallelism();

/** A part is a compressed file, or an equal share of a plain one for each thread. */
function rangesOf() {
  if (job === "gzip") return readdirSync(input).map((name) => ({ path: `${input}/${name}` }));
  const offsetOf = (index) => Math.floor((statSync(input).size * index) / threads);
  return Array.from({ length: threads }, (_, at) => ({ path: input, start: offsetOf(at), end: offsetOf(at + 1) }));
}

async function runParts(parts) {
  if (side === "loop") return Array.fromAsync(parts, (part) => steps[job]({ ...part, usesReadline: true }));
  const { Piscina } = createRequire(new URL("../.peers/node/package.json", import.meta.url))("piscina");
  const pool = new Piscina({ filename: import.meta.resolve("./parts.mjs"), minThreads: threads, maxThreads: threads });
  return Promise.all(parts.map((part) => pool.run(part, { name: job })));
}

function merged(maps, combine) {
  const all = new Map();
  for (const map of maps)
    for (const [key, value] of map) all.set(key, all.has(key) ? combine(all.get(key), value) : value);
  return all;
}

mkdirSync(output);
const results = await runParts(rangesOf().map((range) => ({ ...range, airports, output })));
if (job === "latest") {
  const latest = merged(results, (a, b) => (b.revision > a.revision ? b : a));
  await steps.saveLines(`${output}/part.json`, (save) => latest.values().forEach(save));
} else if (job !== "filter") console.log(JSON.stringify([...merged(results, (a, b) => a + b)].sort()));
