/** Lets Ctrl-C cancel jobs in Node's own REPL, which would otherwise only stop waiting for them. */

import type { Key } from "node:readline";
import { isatty } from "node:tty";

interface Cancellable {
  readonly driver: { readonly isStopped: boolean };
  cancelAllJobs(reason: string): void;
}

const contexts = new Set<Cancellable>();

/** Does nothing in a script. Loading `node:repl` to ask it would change error handling in the whole process. */
export function cancelOnReplInterrupt(context: Cancellable): void {
  const hasScript = process.argv.length > 1;
  if (hasScript || !isatty(0)) return;
  // The REPL's terminal is in raw mode, so Ctrl-C arrives as a key instead of a signal.
  if (contexts.size === 0) process.stdin.on("keypress", onKey);
  contexts.add(context);
}

function onKey(_text: unknown, key?: Key): void {
  if (key?.ctrl !== true || key.name !== "c") return;
  for (const context of contexts) {
    if (context.driver.isStopped) contexts.delete(context);
    else context.cancelAllJobs("Ctrl-C was pressed");
  }
  if (contexts.size === 0) process.stdin.off("keypress", onKey);
}
