/** Kills the driver and the executors of `victim.ts` at random moments, and restarts it until it finishes. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { Prng } from "@volley/engine/lib/math/prng.js";
import { expect } from "vitest";
import { commandOfTestFile } from "../../kit/each-seed.ts";
import { isRunning } from "../../kit/script-process.ts";
import { chooseSeeds, hasChosenSeeds, howToRepeat } from "../../kit/seeds.ts";

export interface VictimSettings {
  /** Directories, or topics if `kafka` is the address of a broker. */
  readonly input: string;
  readonly output: string;
  readonly kafka?: string;
  readonly checkpointLocation: string;
  readonly rowsPerBatch: number;
}

/** One query lives through the kills of all seeds, so that its checkpoint ages. */
const SEEDS = chooseSeeds("31");
export const KILLS = 4 * SEEDS.length;
export const KILLS_TIMEOUT_MS = 120_000 + KILLS * 30_000;
const VICTIM = fileURLToPath(new URL("victim.ts", import.meta.url));
/** The victim gets this many batches ahead before each run, so it rarely finishes before it is killed. */
const BACKLOG_BATCHES = 5;

export interface KillPlan {
  readonly settings: VictimSettings;
  readonly env: NodeJS.ProcessEnv;
  /** Adds the ids in [from, to) to the input. */
  readonly addRows: (from: number, to: number) => unknown;
  readonly readOutput: () => string[] | Promise<string[]>;
}

/** Each run loses an executor and then its driver. Afterwards, every row must be in the output exactly once. */
export async function expectExactlyOnce({ settings, env, addRows, readOutput }: KillPlan): Promise<void> {
  const random = new Prng(SEEDS[0]);
  const repeat = howToRepeat(`${SEEDS[0]}-${SEEDS.at(-1)}`, `${commandOfTestFile()} -t kills`);
  const total = { batches: 0, commits: 0, driverKills: 0, executorKills: 0 };
  for (let isLast = false; !isLast;) {
    isLast = total.driverKills + total.executorKills >= KILLS;
    const goal = isLast ? total.batches : Math.max(total.batches + 1, total.commits + BACKLOG_BATCHES);
    for (; total.batches < goal; total.batches++)
      await addRows(total.batches * settings.rowsPerBatch, (total.batches + 1) * settings.rowsPerBatch);
    const run = await runVictim(settings, env, isLast ? undefined : random);
    total.commits += run.commits;
    total.driverKills += run.driverKills;
    total.executorKills += run.executorKills;
    if (hasChosenSeeds()) process.stderr.write(`${JSON.stringify(total)}\n`);
  }

  const rows = (await readOutput()).map((line) => line.split(":").map(Number) as [id: number, rank: number]);
  const ascending = (numbers: number[]) => numbers.sort((a, b) => a - b);
  const sequence = (length: number) => Array.from({ length }, (_, index) => index);
  expect(ascending(rows.map(([id]) => id)), repeat).toEqual(sequence(total.batches * settings.rowsPerBatch));
  for (const key of sequence(5)) {
    const ranks = rows.filter(([id]) => id % 5 === key).map(([, rank]) => rank);
    expect(ascending(ranks), repeat).toEqual(sequence(ranks.length));
  }
}

async function runVictim(settings: VictimSettings, env: NodeJS.ProcessEnv, random: Prng | undefined) {
  const driver = spawn(process.execPath, ["--import", "tsx", VICTIM, JSON.stringify(settings)], {
    env: { ...process.env, ...env },
    stdio: ["ignore", "pipe", "inherit"],
  });
  const executorJob = random === undefined ? -1 : 2 + random.nextInt(3);
  const driverJob = random === undefined ? -1 : executorJob + 1 + random.nextInt(4);
  const counts = { jobs: 0, commits: 0, executorKills: 0 };
  const timers: NodeJS.Timeout[] = [];
  let lastJob = { at: performance.now(), tookMs: Number.POSITIVE_INFINITY };

  // A random fraction of a job's duration puts the kill anywhere in the protocol, on a fast or a slow machine.
  const soon = (kill: () => void) =>
    timers.push(setTimeout(kill, ((random?.nextInt(100) ?? 0) / 100) * Math.min(lastJob.tookMs, 400)));
  const killExecutor = (pid: number | undefined) => {
    // Killing an executor whose driver is already dead would test nothing.
    if (pid === undefined || driver.killed || !isRunning(pid)) return;
    process.kill(pid, "SIGKILL");
    counts.executorKills++;
  };
  createInterface({ input: driver.stdout }).on("line", (line) => {
    const [event, ...pids] = line.split(" ");
    if (event === "commit") counts.commits++;
    if (event !== "job") return;
    lastJob = { at: performance.now(), tookMs: performance.now() - lastJob.at };
    counts.jobs++;
    if (counts.jobs === executorJob) soon(killExecutor.bind(undefined, pids.map(Number)[random?.nextInt(2) ?? 0]));
    if (counts.jobs === driverJob) soon(() => driver.kill("SIGKILL"));
  });
  const [code, signal] = await once(driver, "close");
  for (const timer of timers) clearTimeout(timer);
  expect(signal ?? code, "the victim neither finished nor was killed").toBeOneOf([0, "SIGKILL"]);
  return { ...counts, driverKills: signal === "SIGKILL" ? 1 : 0 };
}
