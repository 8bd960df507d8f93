/**
 * Measures the options of `mapAsync`: the calls that a killed job repeats, the share of a rate limit that is used, and the
 * cost of a run in which every result is stored.
 *
 * Usage: npm run bench calls -- [kill] [rate] [rerun]
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { VolleyContext } from "volley";
import { warmCpuSeconds } from "../kit/cpu-seconds.ts";

const KILLED_CALLS = 20_000;
const STORED_ROWS = 1_000_000;
const key = (id: number) => id;

async function repeatedCalls(path: string): Promise<void> {
  let calls = 0;
  const server = createServer((_, response) => {
    if (++calls === KILLED_CALLS / 2) first.kill("SIGKILL");
    setTimeout(() => response.end("1"), 20);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const args = [...process.execArgv, process.argv[1]!, "job", String((server.address() as AddressInfo).port), path];
  const run = () => spawn(process.execPath, args, { stdio: "inherit" });
  const first = run();
  await once(first, "exit");
  await once(run(), "exit");
  server.close();
  console.log(`calls repeated after a kill: ${calls - KILLED_CALLS} (target: at most 1,700)`);
}

async function achievedRate(vc: VolleyContext): Promise<void> {
  for (const calls of [20, 200, 2_000]) {
    const times = await vc
      .range(5 * calls)
      .mapAsync(async () => Date.now(), { rateLimit: { calls, perMs: 1_000 } })
      .collect();
    times.sort((a, b) => a - b);
    const share = (1_000 * (times.length - 1)) / (times.at(-1)! - times[0]!) / calls;
    const peak = Math.max(...times.map((time, index) => times.findLastIndex((at) => at < time + 1_000) - index + 1));
    console.log(`limit ${calls}/s: ${(100 * share).toFixed(0)}% used (target: 90%), at most ${peak} in one second`);
  }
}

async function rerunCost(vc: VolleyContext, path: string): Promise<void> {
  const pairs = () => vc.range(STORED_ROWS).map((id): [number, string] => [id, `label ${id}`]);
  const joined = await warmCpuSeconds(() => pairs().join(pairs()).count());
  const labels = () => vc.range(STORED_ROWS).mapAsync(async (id) => `label ${id}`, { memoize: { path, key } });
  const rerun = await warmCpuSeconds(() => labels().count());
  console.log(`rerun: ${rerun.toFixed(2)} s of CPU, ${(rerun / joined).toFixed(1)} times a join (target: at most 5)`);
}

const vc = await VolleyContext.create({ master: "local[2]", progress: false });
const names = process.argv.slice(2);
if (names[0] === "job") {
  const [, port, path = ""] = names;
  const call = async (id: number) => (await fetch(`http://127.0.0.1:${port}/${id}`)).text();
  await vc.range(KILLED_CALLS).foreachAsync(call, { concurrency: 8, memoize: { path, key } });
} else {
  const directory = mkdtempSync(join(tmpdir(), "volley-bench-"));
  const isSelected = (name: string) => names.length === 0 || names.includes(name);
  if (isSelected("rate")) await achievedRate(vc);
  if (isSelected("rerun")) await rerunCost(vc, join(directory, "rerun"));
  if (isSelected("kill")) await repeatedCalls(join(directory, "kill"));
  rmSync(directory, { recursive: true });
}
await vc.stop();
