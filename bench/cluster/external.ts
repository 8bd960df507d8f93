/**
 * Compares `external` with `local-cluster` on this machine: the time to the first row, and the CPU time of a warm
 * shuffle of 100 MB with and without encryption. The goal is at most 1.5 times the cost of `local-cluster`.
 */
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { VolleyContext, type VolleyOptions } from "volley";
import { warmCpuSeconds } from "../kit/cpu-seconds.ts";

const BOOT_SCRIPT = readFileSync(new URL("../../packages/volley/dist/entries/boot.cjs", import.meta.url), "utf8");
const secret = randomBytes(32).toString("hex");
const external = { master: "external", driverHost: "127.0.0.1", executorMemoryMiB: 512, secret };
const CASES: Record<string, VolleyOptions> = {
  "local-cluster": { master: "local-cluster[2,1,512]" },
  "external without TLS": { ...external, insecure: true },
  external,
};

function startExecutor(driver: string, insecure: boolean | undefined): void {
  const args = ["-e", BOOT_SCRIPT, JSON.stringify({ driver, insecure })];
  spawn(process.execPath, args, { stdio: ["pipe", "inherit", "inherit"] }).stdin.write(`${secret}\n`);
}

let baseline: number | undefined;
for (const [name, options] of Object.entries(CASES)) {
  const startedAt = performance.now();
  const vc = await VolleyContext.create({ ...options, progress: false });
  if (options.master === "external") for (const _ of [0, 1]) startExecutor(vc.driverAddress, options.insecure);
  await vc.range(0, 1).first();
  const firstRowMs = performance.now() - startedAt;
  const rows = vc
    .range(0, 100_000, 1, 2)
    .barrier()
    .mapPartitions((numbers) => Array.from(numbers, (n) => new Float64Array(125).fill(n)))
    .cache();
  await rows.count();
  const seconds = await warmCpuSeconds(() => rows.repartition(4).count());
  baseline ??= seconds;
  const ratio = (seconds / baseline).toFixed(2);
  console.log(
    `${name}: first row after ${firstRowMs.toFixed(0)} ms; ${seconds.toFixed(2)} CPU seconds, ratio ${ratio}`,
  );
  await vc.stop();
}
