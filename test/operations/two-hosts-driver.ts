/**
 * One attempt of a nightly job on two hosts, of which the second has a full disk, for nightly.long.test.ts. Its arguments
 * are a directory, the largest delay that the schema accepts, and the number of tasks after which the driver is killed.
 */

import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { VolleyContext } from "volley";
import { z } from "zod";
import { boot } from "../cluster/boot-process.ts";

const [directory, maxDelay, killAfter] = process.argv.slice(2) as [string, string, string];
const secretFile = join(directory, "secret");
writeFileSync(secretFile, "a-secret-of-more-than-thirty-two-characters", { mode: 0o600 });
const options = { secretFile, driverHost: "127.0.0.1", executorMemoryMiB: 256, logLevel: "info" } as const;
const vc = await VolleyContext.create({ master: "external", ...options });
const hosts = ["127.0.0.2", "127.0.0.3"];
const executors = hosts.map((host) => boot({ driver: vc.driverAddress, secretFile, dir: directory, host }).child);
await new Promise<void>((resolve) => {
  vc.addListener({ onExecutorAdded: () => void (vc.driver.executors().length === hosts.length && resolve()) });
});

function processTree(pid: string): string[] {
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").split(" ").filter(Boolean);
  return [pid, ...children.flatMap(processTree)];
}
for (const pid of processTree(String(executors[1]?.pid))) execFileSync("prlimit", ["--pid", pid, "--fsize=0"]);

let succeeded = 0;
vc.addListener({
  onTaskEnd({ outcome }) {
    if (outcome === "succeeded") succeeded++;
    if (succeeded !== Number(killAfter)) return;
    for (const executor of executors) executor.kill("SIGINT");
    process.kill(process.pid, "SIGKILL");
  },
});

const Flight = z.object({ id: z.number(), delay: z.number().max(Number(maxDelay)) });
const flights = await vc
  .jsonFile(join(directory, "flights"), { schema: Flight, badRecords: "skip", minPartitions: 24 })
  .mapPartitionsAsync(async function* (rows) {
    // The healthy host is busy whenever the broken one is free.
    await sleep(200);
    yield* rows;
  })
  .durable(join(directory, "scratch"));
await flights.saveAsDeltaTable(join(directory, `table-${maxDelay}`), { schema: Flight, mode: "overwrite" });
await vc.stop();
