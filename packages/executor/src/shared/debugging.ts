/** Lets an executor run as a worker thread of a driver that is being debugged. */

import { getEnvironmentData, type MessagePort, setEnvironmentData } from "node:worker_threads";

const KEY = "volley.isDebugged";
/** The resolution of timeouts under a debugger. */
const TICK_MS = 20;

/** Whether a debugger may hold this thread or the driver for any time. */
export function isDebugged(): boolean {
  return getEnvironmentData(KEY) === true;
}

/** Gives this thread the parts of `process` that an executor needs and that worker threads lack. */
export function actAsChildProcess(port: MessagePort): void {
  // The slots inherit this.
  setEnvironmentData(KEY, true);
  const send = (message: unknown, _handle: unknown, _options: unknown, sent?: () => void) => {
    port.postMessage(message);
    sent?.();
  };
  // The thread shares the driver's working directory.
  const members = { send, connected: true, chdir() {} };
  for (const [name, value] of Object.entries(members)) Object.defineProperty(process, name, { value });
  port.on("message", (message) => process.emit("message", message, undefined));
}

/** Like `setTimeout`, but a pause of the thread counts as one tick. Returns a function that cancels it. */
export function afterRunningFor(milliseconds: number, expire: () => void): () => void {
  let leftMs = milliseconds;
  const timer = setInterval(() => {
    leftMs -= TICK_MS;
    if (leftMs > 0) return;
    clearInterval(timer);
    expire();
  }, TICK_MS);
  return () => clearInterval(timer);
}

/**
 * Gives each request of `fetch`, undici and Node's default agents its own connection. A paused thread does not notice
 * that a server has closed an idle connection, so the first call after a breakpoint would fail.
 */
export function disableKeepAlive(): void {
  // An import would also load these modules when nothing is debugged.
  process.getBuiltinModule("node:http").globalAgent.maxFreeSockets = 0;
  process.getBuiltinModule("node:https").globalAgent.maxFreeSockets = 0;
  process.getBuiltinModule("node:diagnostics_channel").subscribe("undici:request:create", (message) => {
    const { request } = message as { request: { upgrade: unknown; addHeader(name: string, value: string): void } };
    if (!request.upgrade) request.addHeader("connection", "close");
  });
}
