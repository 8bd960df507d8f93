/** Watches the processes that user code starts. */

import childProcess, { type ChildProcess } from "node:child_process";
import { subscribe } from "node:diagnostics_channel";
import { syncBuiltinESMExports } from "node:module";
import type { FromSlot } from "../shared/slot-messages.js";

type Spawning = ChildProcess & { spawn(options: { readonly detached?: boolean }): unknown };

/** Tells the main thread of each process, because Node leaves them running when their thread ends. */
export function reportChildProcesses(post: (message: FromSlot) => void): void {
  subscribe("child_process", (message) => {
    const child = (message as { process: Spawning }).process;
    const { spawn } = child;
    // The "spawn" event would come too late for a task that never yields again.
    child.spawn = (options) => {
      const result = spawn.call(child, options);
      const { pid } = child;
      if (pid === undefined || options.detached === true) return result;
      post({ type: "childProcess", pid, isRunning: true });
      child.once("exit", () => post({ type: "childProcess", pid, isRunning: false }));
      return result;
    };
  });
}

/** Calls `listener` before each process starts. Node publishes no event for the synchronous functions. */
export function beforeChildProcesses(listener: () => void): void {
  subscribe("child_process", listener);
  for (const name of ["spawnSync", "execSync", "execFileSync"] as const) {
    const apply = (start: (...args: never[]) => unknown, self: unknown, args: unknown[]) => {
      listener();
      return Reflect.apply(start, self, args);
    };
    Object.assign(childProcess, { [name]: new Proxy(childProcess[name], { apply }) });
  }
  syncBuiltinESMExports();
}
