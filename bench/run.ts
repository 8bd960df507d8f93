/**
 * `npm run bench core` measures the engine against its performance goals, running each script in `bench/figures/` in a new
 * process. Arguments select scripts by name: `npm run bench core -- first-answer empty-jobs`. Prints a table. With
 * `--workloads`, it compares engines instead; see compare.ts.
 */
import { execFile } from "node:child_process";
import { readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { FIGURE_HEADINGS, type Figure, figureRow } from "./kit/figure.ts";

const HERE = dirname(fileURLToPath(import.meta.url));
const SCRIPT_MS_MAX = 5 * 60 * 1000;

async function measure(script: string): Promise<Figure[]> {
  const path = join(HERE, "figures", `${script}.ts`);
  const { stdout } = await promisify(execFile)(process.execPath, ["--import", "tsx", path], {
    timeout: SCRIPT_MS_MAX,
    maxBuffer: 16 * 1024 * 1024,
  });
  return stdout
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as Figure);
}

async function main(): Promise<void> {
  const chosen = process.argv.slice(2);
  const all = readdirSync(join(HERE, "figures"))
    .filter((name) => name.endsWith(".ts"))
    .map((name) => name.slice(0, -".ts".length));
  console.log(FIGURE_HEADINGS.join("\n"));
  for (const script of all.filter((name) => chosen.length === 0 || chosen.includes(name)))
    console.log((await measure(script)).map(figureRow).join("\n"));
}

if (process.argv.some((word) => word.startsWith("--workloads"))) await import("./compare.ts");
else await main();
