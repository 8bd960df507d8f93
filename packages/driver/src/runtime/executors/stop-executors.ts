/** Stops executors that are not the driver's child processes. */

import type { ExecutorLink } from "./executor-link.js";
import { within } from "./within.js";

/** How long an executor has to reply. An unreachable one never does. */
const REPLY_MS = 1_500;

/** An executor that misses the request exits when it notices that the driver is gone. */
export async function stopExecutors(links: Iterable<ExecutorLink>, reason: string): Promise<void> {
  const replies = Array.from(links, ({ client, identity }) => client.stop({ epoch: identity.epoch, reason }));
  await within(Promise.allSettled(replies), REPLY_MS);
}
