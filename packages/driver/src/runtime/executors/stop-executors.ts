/** Stops executors that are not the driver's child processes. */

import type { ExecutorLink } from "./executor-link.js";

/** How long an executor has to reply, beyond its wait for pending work. An unreachable one never does. */
const REPLY_MS = 1_500;

/** Asks the executors to stop. Returns their warnings about pending work that was cut off after `timeoutMs`. */
export async function stopExecutors(
  links: Iterable<ExecutorLink>,
  reason: string,
  timeoutMs: number | undefined,
): Promise<string[]> {
  const warnings: string[] = [];
  const replies = Array.from(links, async ({ client, identity }) => {
    warnings.push(...(await client.stop({ epoch: identity.epoch, reason, timeoutMs })));
  });
  let timer: NodeJS.Timeout | undefined;
  const deadline = new Promise((resolve) => {
    timer = setTimeout(resolve, (timeoutMs ?? 0) + REPLY_MS);
  });
  // An executor that misses the request exits when it notices that the driver is gone.
  await Promise.race([Promise.allSettled(replies), deadline]);
  clearTimeout(timer);
  return warnings;
}

export function pendingWorkWarning(warnings: readonly string[], timeoutMs: number | undefined): string {
  return `stop() cut off work that tasks left pending (${[...new Set(warnings)].join("; ")}). Await it in the task, for example with foreachPartitionAsync, close connections in a task completion listener, or raise stopTimeoutMs (${timeoutMs} ms).`;
}
