/**
 * Measures the CPU time that sending the AWS SDK to a cluster host costs the driver and an executor. The goal is at most
 * two seconds for each.
 */
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { VolleyContext } from "volley";
import { usageOfTree } from "../kit/process-tree.ts";

const BOOT_SCRIPT = readFileSync(new URL("../../packages/volley/dist/entries/boot.cjs", import.meta.url), "utf8");
const secret = randomBytes(32).toString("hex");
const vc = await VolleyContext.create({ master: "external", driverHost: "127.0.0.1", secret, progress: false });
const args = ["-e", BOOT_SCRIPT, JSON.stringify({ driver: vc.driverAddress })];
const host = spawn(process.execPath, args, { stdio: ["pipe", "inherit", "inherit"] });
host.stdin.write(`${secret}\n`);

const rows = vc.range(0, 1, 1, 1);
await rows.map((n) => n).count();
const [driverBefore, hostBefore] = [process.cpuUsage(), usageOfTree(host.pid!).cpuSeconds];
vc.addPackage("@aws-sdk/client-s3");
await rows.map((n) => n).count();
const { user, system } = process.cpuUsage(driverBefore);
console.log(`driver: ${((user + system) / 1e6).toFixed(1)} CPU seconds`);
console.log(`executor: ${(usageOfTree(host.pid!).cpuSeconds - hostBefore).toFixed(1)} CPU seconds`);
await vc.stop();
