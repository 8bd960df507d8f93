/** What the subcommands that serve until they are stopped have in common. */

import { stripTerminalEscapes } from "@volley/engine/lib/text/terminal-text.js";

const SIGNALS = ["SIGINT", "SIGTERM"] as const;

/** Writes to stderr, because stdout has only the `ready` line. */
export function log(message: string): void {
  process.stderr.write(`${new Date().toISOString()} ${stripTerminalEscapes(message)}\n`);
}

/**
 * Prints `ready ADDRESS` and serves until SIGINT or SIGTERM. After SIGTERM, a service that can drain does so. A second
 * signal ends the process immediately.
 */
export async function serve(
  address: string,
  service: { close(): Promise<void>; drain?(): Promise<void>; closed?: Promise<void> },
): Promise<void> {
  const keepAlive = setInterval(() => {}, 1 << 30);
  // The service continues if whatever reads its output goes away.
  for (const stream of [process.stdout, process.stderr]) stream.on("error", () => {});
  const cause = await new Promise<unknown>((resolve, reject) => {
    const stop = (received: unknown) => {
      for (const signal of SIGNALS) process.off(signal, stop);
      resolve(received);
    };
    for (const signal of SIGNALS) process.on(signal, stop);
    service.closed?.then(stop, reject);
    process.stdout.write(`ready ${address}\n`);
  });
  await (cause === "SIGTERM" && service.drain !== undefined ? service.drain() : service.close());
  clearInterval(keepAlive);
}
