import { execFile } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { VolleyContext } from "volley";
import { runVolley } from "../../kit/volley-command.ts";
import { clusterContract } from "../contract.js";
import { measureBackend } from "./measure.ts";
import { DEPLOY, NODE_ADDRESS, POLLING, processesMentioning, System, TIMEOUT_MS } from "./system.ts";

const system = new System("slurm");
const project = join(system.directory, "project");
const scratch = join(system.directory, "scratch");
const secretFile = join(system.directory, "secret");
const options = { master: "external", driverHost: NODE_ADDRESS, secretFile, executorMemoryMiB: 512 };

async function slurm(program: string, ...args: string[]): Promise<string> {
  const env = { ...system.env, SLURM_CONF: join(system.directory, "slurm.conf"), TMPDIR: scratch };
  return (await promisify(execFile)(program, args, { env, cwd: project })).stdout;
}

async function startExecutors({ driverAddress }: VolleyContext): Promise<void> {
  const executor = `node_modules/.bin/volley executor --driver ${driverAddress} --secret-file ${secretFile}`;
  await slurm("sbatch", "--ntasks", "2", "--wrap", `srun --kill-on-bad-exit=0 ${executor}`);
}

async function leftovers(): Promise<string[]> {
  const jobs = (await slurm("squeue", "--noheader")).split("\n").filter(Boolean);
  return [...jobs, ...readdirSync(scratch), ...processesMentioning(scratch)];
}

beforeAll(async () => {
  mkdirSync(scratch);
  await runVolley(["secret", secretFile]);
  await system.start();
});
afterAll(() => system.stop());

clusterContract("Slurm", { options: () => options, startExecutors, leftovers, timeoutMs: TIMEOUT_MS / 2 });

describe("Slurm", () => {
  it("measures the time to the first row and a warm job", () => measureBackend(options, startExecutors));

  it("runs a driver and its executors as one job with volley.sbatch", async () => {
    writeFileSync(
      join(project, "main.mjs"),
      `import { VolleyContext } from "volley";
      const vc = await VolleyContext.create();
      console.log("the sum is", await vc.range(0, Number(process.argv[2])).sum());
      await vc.range(0, 1).foreach(() => console.log("printed by a task"));
      await vc.stop();`,
    );
    const script = join(DEPLOY, "slurm/volley.sbatch");
    await slurm("sbatch", "--wait", "--ntasks", "2", "--output", "job.out", script, "main.mjs", "100");
    expect(readFileSync(join(project, "job.out"), "utf8")).toContain("the sum is 4950");
    expect(readFileSync(join(project, "job.out"), "utf8").match(/printed by a task/g)).toHaveLength(1);
    expect(readdirSync(project).filter((name) => name.startsWith(".volley"))).toEqual([]);
    await expect.poll(leftovers, POLLING).toEqual([]);
  });
});
