/** A worker process of `npm run stress programs`. It checks a range of seeds and sends each result to its parent. */

import { readFileSync } from "node:fs";
import { OPTIMIZATION_NAMES } from "@volley/engine/lib/optimizations.js";
import { check } from "./compare.ts";
import { type Engine, inProcess, onMaster } from "./engines.ts";
import { fuzz } from "./fuzz.ts";
import { largeProgram, smallProgram } from "./generator/program.ts";
import { script } from "./generator/scripts.ts";
import { RandomThieves } from "./random-thieves.ts";
import { rerun, startRerunCheck } from "./reruns.ts";
import type { Batch, BatchMessage } from "./run.ts";
import { startScriptCheck } from "./scripts.ts";

const LARGE_EVERY = 500;

const { first, count, master, every, shrinks, file } = JSON.parse(process.argv[2]!) as Batch;
const send = (message: BatchMessage) => new Promise((resolve) => process.send?.(message, resolve));

const local = [inProcess(false), inProcess(true)];
const withoutOne = OPTIMIZATION_NAMES.map((name) => inProcess({ disable: [name] }));
const real = [await onMaster(master, false), await onMaster(master, true)];
const scripts = await startScriptCheck(master);
const reruns = await startRerunCheck();
try {
  if (file === undefined) await checkSeeds();
  else {
    const { difference } = await check(readFileSync(file, "utf8"), [...local, ...withoutOne, ...real]);
    await send({ outcome: difference?.kind ?? "agreed", report: difference?.details, applied: [] });
  }
} finally {
  for (const engine of [...real, scripts, reruns]) await engine.stop();
}
process.disconnect();

function enginesFor(seed: number): Engine[] {
  const engines = [...local, inProcess(true, () => new RandomThieves(seed))];
  // A pass must not depend on another one having run.
  if (seed % 10 === 5) engines.push(withoutOne[Math.floor(seed / 10) % withoutOne.length]!);
  if (seed % every === 0) engines.push(...real);
  return engines;
}

async function checkSeeds(): Promise<void> {
  let failures = 0;
  for (let seed = first; seed < first + count; seed++) {
    const isLarge = seed % LARGE_EVERY === 0;
    const engines = isLarge ? real : enginesFor(seed);
    const options = { shrinks: failures < shrinks && !isLarge };
    const ofProgram = await fuzz(seed, isLarge ? largeProgram : smallProgram, engines, options);
    const ofScript = await fuzz(seed, script, scripts.check, options);
    const ofRerun = seed % every === 0 ? await fuzz(seed, rerun, reruns.check, options) : undefined;
    const failed = [ofScript, ofRerun].find((result) => result?.difference !== undefined);
    const { oracle, difference, report, applied = [] } = failed ?? ofProgram;
    if (difference !== undefined) failures++;
    await send({ outcome: difference?.kind ?? `agreed (oracle: ${oracle})`, report, applied });
  }
}
