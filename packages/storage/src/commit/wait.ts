import { setTimeout as delay } from "node:timers/promises";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { Warn } from "@volley/engine/lib/warning-codes.js";

/** Most waits are for a commit that ends sooner, and are not worth a message. */
const WARN_AFTER_MS = 3_000;

export interface WaitTools {
  /** Throws if the caller should stop waiting. */
  readonly checkCancelled: () => void;
  readonly warn?: Warn | undefined;
  /** See the option of this name. */
  readonly lockTimeoutMs?: number | undefined;
}

/**
 * Starts a wait for another save, and returns the function that pauses between attempts. It warns once about a long
 * wait, and rejects with OUTPUT_FAILED after `lockTimeoutMs`. `cause` completes the sentence "waiting for".
 */
export function startWait(target: string, cause: string, tools: WaitTools): (pauseMs: number) => Promise<void> {
  const { checkCancelled, warn, lockTimeoutMs = Number.POSITIVE_INFINITY } = tools;
  const startedAt = performance.now();
  let hasWarned = false;
  return async (pauseMs) => {
    const waitedMs = performance.now() - startedAt;
    if (waitedMs >= lockTimeoutMs) {
      const message = `cannot write ${target}: gave up after ${Math.round(waitedMs / 1000)} s of waiting for ${cause}. Stop the other save, or raise lockTimeoutMs`;
      throw new VolleyError("OUTPUT_FAILED", message, { details: { path: target } });
    }
    if (waitedMs >= WARN_AFTER_MS && !hasWarned) {
      hasWarned = true;
      warn?.("WAITING", `${target}: waiting for ${cause}`);
    }
    await delay(pauseMs);
    checkCancelled();
  };
}
