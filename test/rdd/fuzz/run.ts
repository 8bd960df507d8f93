/** `npm run stress programs`: the differential fuzzer. docs/internals/fuzzing.md describes the options. */

import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { build } from "esbuild";
import { chooseSeeds, SeedProgress } from "../../kit/seeds.ts";

export interface Batch {
  readonly first: number;
  readonly count: number;
  readonly master: string;
  readonly every: number;
  readonly shrinks: number;
  readonly file: string | undefined;
}

export interface BatchMessage {
  readonly outcome: string;
  /** Set if the program shows a difference. */
  readonly report: string | undefined;
  readonly applied: readonly string[];
}

/** V8 keeps every script that it has compiled while the debugger is on, so workers are replaced regularly. */
const BATCH_SEEDS_MAX = 1000;

const option = (value: string | number) => ({ type: "string", default: String(value) }) as const;
const { values } = parseArgs({
  options: {
    master: option("local[2]"),
    every: option(50),
    shrinks: option(5),
    jobs: option(availableParallelism()),
    file: { type: "string" },
  },
});

// The bundle starts faster and runs faster than the sources do under tsx. It must be able to resolve `volley`.
const cache = fileURLToPath(new URL("../../../node_modules/.cache/", import.meta.url));
mkdirSync(cache, { recursive: true });
const directory = mkdtempSync(join(cache, "programs-"));
process.on("exit", () => rmSync(directory, { recursive: true }));
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1));
const worker = join(directory, "batch.mjs");
await build({
  entryPoints: [fileURLToPath(new URL("batch.ts", import.meta.url))],
  outfile: worker,
  bundle: true,
  platform: "node",
  format: "esm",
  conditions: ["volley-source"],
  external: ["volley"],
  banner: { js: 'const require = process.getBuiltinModule("node:module").createRequire(import.meta.url);' },
});

const tally = new Map<string, number>();
let failures = 0;
const seeds = chooseSeeds("1");
const progress = new SeedProgress(seeds, "npm run stress programs");
let nextSeed = seeds[0];
const endSeed = nextSeed + (values.file === undefined ? seeds.length : 1);
const batchSize = Math.min(BATCH_SEEDS_MAX, Math.ceil(seeds.length / Number(values.jobs)));
await Promise.all(Array.from({ length: Number(values.jobs) }, runBatches));
for (const [outcome, programs] of [...tally].sort()) console.log(`${String(programs).padStart(7)}  ${outcome}`);
console.log(`${failures} failures in ${process.uptime().toFixed()} s`);
process.exitCode = failures > 0 ? 1 : 0;

async function runBatches(): Promise<void> {
  while (nextSeed < endSeed) {
    const [first, count] = [nextSeed, Math.min(batchSize, endSeed - nextSeed)];
    nextSeed += count;
    const { master, file } = values;
    const shrinks = Number(values.shrinks) - failures;
    const batch: Batch = { first, count, master, every: Number(values.every), shrinks, file };
    const child = fork(worker, [JSON.stringify(batch)], { execArgv: [] });
    const kill = () => child.kill();
    process.on("exit", kill);
    let checked = 0;
    child.on("message", (message) => {
      record(first + checked, message as BatchMessage);
      checked++;
    });
    const [status] = await once(child, "close");
    process.off("exit", kill);
    if (status !== 0)
      record(first + checked, {
        outcome: "crashed",
        report: `seed ${first + checked} crashed its worker`,
        applied: [],
      });
  }
}

function record(seed: number, { outcome, report, applied }: BatchMessage): void {
  for (const key of [outcome, ...applied.map((name) => `applied ${name}`)]) tally.set(key, (tally.get(key) ?? 0) + 1);
  if (report !== undefined) {
    failures++;
    console.log(report);
  }
  progress.finish(seed, report === undefined, `-- --master="${values.master}" --every=${values.every}`);
}
