/**
 * Cleans up executors and files however the user's process ends. The hooks are installed only while a context is
 * running.
 *
 * When the event loop empties, the contexts are stopped and a line on stderr says that stop() was not called.
 *
 * On exit (process.exit or an uncaught error), executors are killed and files are removed synchronously.
 *
 * On SIGINT, SIGTERM or SIGHUP, the contexts are stopped and the signal is re-raised, so that the exit status reflects
 * it. Running actions reject with CANCELLED; if the script does not catch that, it still exits silently by the signal.
 * If the script has its own handler for the signal, Volley leaves the signal to it.
 *
 * Nothing runs here after SIGKILL. Executors detect it through their IPC channel.
 */

import { spawnSync } from "node:child_process";
import { constants } from "node:os";
import { inspect } from "node:util";
import { isInspectorOpen } from "@volley/capture/inspector/is-debugged.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { writeStderr } from "../observe/write-stderr.js";
import { handleSignalsByDefault } from "./default-signal-handler.js";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

export interface Guarded {
  readonly appName: string;
  /** Stops the context, and rejects if work that tasks left pending has failed. If `isSignal` is true, it does not wait for pending work. */
  stop(reason: string, isSignal: boolean): Promise<void>;
  /** Synchronously kills processes and removes files. */
  killNow(): void;
}

const guarded = new Set<Guarded>();
let stoppingForSignal = false;
let removeSignalHandlers: (() => void) | undefined;

/** Guards a context until the returned function is called. */
export function guardProcess(context: Guarded): () => void {
  if (guarded.size === 0) install();
  guarded.add(context);
  return () => {
    if (guarded.delete(context) && guarded.size === 0) uninstall();
  };
}

function install(): void {
  process.on("beforeExit", onBeforeExit);
  process.on("exit", killAll);
  removeSignalHandlers = handleSignalsByDefault(SIGNALS, onSignal);
}

function uninstall(): void {
  process.off("beforeExit", onBeforeExit);
  process.off("exit", killAll);
  removeSignalHandlers?.();
}

function killAll(): void {
  for (const context of guarded) context.killNow();
}

function stopAll(reason: string, isSignal = false): Promise<unknown> {
  return Promise.all(Array.from(guarded, (context) => context.stop(reason, isSignal).catch(failScript)));
}

function failScript(error: unknown): void {
  writeStderr(`${inspect(error)}\n`);
  process.exitCode ||= 1;
}

function onBeforeExit(): void {
  for (const { appName } of guarded) {
    writeStderr(
      `volley: the script ended while the context "${appName}" was running; it has been stopped. Call \`await vc.stop()\` when you are done with it.\n`,
    );
  }
  void stopAll("the script ended");
}

function onSignal(signal: NodeJS.Signals, isReraised: boolean): void {
  if (stoppingForSignal || isReraised) {
    // A second Ctrl-C, or a library that has run its exit hooks and expects the process to end now.
    raise(signal);
    return;
  }
  stoppingForSignal = true;
  process.on("uncaughtException", onUncaught);
  void stopAll(`the process received ${signal}`, true).then(() => raise(signal));
}

/** Suppresses the expected cancellation errors during a signal shutdown. Other errors get Node's default handling. */
function onUncaught(error: unknown): void {
  if (VolleyError.is(error, "CANCELLED") || VolleyError.is(error, "CONTEXT_STOPPED")) return;
  process.off("uncaughtException", onUncaught);
  setImmediate(() => {
    throw error;
  });
}

function raise(signal: NodeJS.Signals): void {
  killAll();
  guarded.clear();
  uninstall();
  stoppingForSignal = false;
  process.off("uncaughtException", onUncaught);
  // Windows cannot raise a signal, so the process exits with the status that a shell would report.
  if (process.platform === "win32") process.exit(128 + constants.signals[signal]);
  // Before it exits or signals itself, Node waits for a monitor's inspector session to disconnect, which may never happen.
  if (isInspectorOpen()) spawnSync(process.execPath, ["-e", `process.kill(${process.pid}, "${signal}")`], { env: {} });
  process.kill(process.pid, signal);
}
