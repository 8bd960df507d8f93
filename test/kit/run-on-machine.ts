/** Runs a TypeScript program in its own process, on a simulated machine. */

import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

export interface Machine {
  readonly cores: number;
  readonly gibibytes: number;
}

const PRELOAD = fileURLToPath(new URL("./simulated-machine.cjs", import.meta.url));

/** Rejects if the program fails. `child` is the running process. */
export function runOnMachine({ cores, gibibytes }: Machine, script: string, args: readonly string[] = []) {
  const env = { ...process.env, SIMULATED_MACHINE: `${cores},${gibibytes}` };
  return promisify(execFile)(process.execPath, ["--require", PRELOAD, "--import", "tsx", script, ...args], { env });
}
