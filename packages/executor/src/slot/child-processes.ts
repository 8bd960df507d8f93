/** Tells the main thread of the processes that user code starts, because Node leaves them running when their thread ends. */

import type { ChildProcess } from "node:child_process";
import { subscribe } from "node:diagnostics_channel";
import type { FromSlot } from "../shared/slot-messages.js";

type Spawning = ChildProcess & { spawn(options: { readonly detached?: boolean }): unknown };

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
