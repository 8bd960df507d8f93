import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll } from "vitest";
import { type BootProcess, boot } from "./boot-process.js";
import { clusterContract } from "./contract.js";

const directory = mkdtempSync(join(tmpdir(), "cluster-"));
const secretFile = join(directory, "secret");
const dir = join(directory, "hosts");
const executors: BootProcess[] = [];
writeFileSync(secretFile, "a secret of more than thirty-two characters\n", { mode: 0o600 });
afterAll(() => {
  for (const { child } of executors) child.kill("SIGKILL");
  rmSync(directory, { recursive: true, force: true });
});

clusterContract("external", {
  options: () => ({ master: "external", driverHost: "127.0.0.1", secretFile, executorMemoryMiB: 256 }),
  startExecutors: ({ driverAddress: driver }) => {
    executors.push(boot({ driver, secretFile, dir }), boot({ driver, secretFile, dir }));
  },
  leftovers: () => [
    ...readdirSync(dir),
    ...executors.filter(({ child }) => child.exitCode === null).map(({ child }) => `process ${child.pid}`),
  ],
});
