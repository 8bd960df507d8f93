/** Runs random programs in one process and deserializes their functions in another. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { transformSync } from "esbuild";
import { randomProgram } from "./random-program.js";
import { type Outcome, out, runCases } from "./runners.js";

const fixtures = join(dirname(fileURLToPath(import.meta.url)), "fixtures");

/** The entry script. It skips programs that throw while loading. */
const MAIN = `
import { captureAll } from "./capture-all.js";
const { captureEnvelope } = await import(process.argv[3]);
const cases = {};
for (const seed of SEEDS) {
  const { root } = await import("./" + seed + ".js").catch(() => ({}));
  if (root !== undefined) cases[seed] = () => root;
}
await captureAll(cases, captureEnvelope, process.argv[2]);
`;

export async function runPrograms(seeds: readonly number[]): Promise<Outcome[]> {
  const directory = join(out, "random");
  mkdirSync(directory, { recursive: true });
  const write = (name: string, text: string): void => writeFileSync(join(directory, name), text);
  write("package.json", `{ "type": "module" }`);
  write("capture-all.js", transformSync(readFileSync(join(fixtures, "capture-all.ts"), "utf8"), { loader: "ts" }).code);
  for (const seed of seeds) write(`${seed}.js`, randomProgram(seed));
  write("main.js", MAIN.replace("SEEDS", JSON.stringify(seeds)));
  return runCases({ name: "random programs", prepare: () => [join(directory, "main.js")] });
}
