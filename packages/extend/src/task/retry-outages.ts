import { setTimeout } from "node:timers/promises";
import { withRetries } from "@volley/engine/lib/retry.js";

/** An outage that is shorter than this, such as the election of a leader, causes no warning. */
const QUIET_OUTAGE_MS = 5000;

/** How a connector waits for a server that is unavailable. */
export interface OutagePolicy {
  /** How long to retry after the first failure. */
  readonly timeoutMs: number;
  /** Whether an error may go away by itself. */
  readonly isOutage: (error: unknown) => boolean;
  /** Called once, when the outage has lasted five seconds. */
  readonly onLongOutage?: ((error: unknown) => void) | undefined;
  /** Ends the attempts with its reason. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Repeats `attempt` during an outage, and rejects with its last error once the timeout has passed.
 *
 * @example await retryOutages(connect, { timeoutMs: 60_000, isOutage: (error) => error instanceof TypeError })
 */
export async function retryOutages<T>(attempt: () => Promise<T>, policy: OutagePolicy): Promise<T> {
  const { timeoutMs, isOutage, onLongOutage, signal } = policy;
  let firstFailureMs: number | undefined;
  let isLong = false;
  const when = (error: unknown) => {
    firstFailureMs ??= performance.now();
    const outageMs = performance.now() - firstFailureMs;
    if (!isOutage(error) || outageMs >= timeoutMs) return false;
    if (outageMs >= QUIET_OUTAGE_MS && !isLong) {
      isLong = true;
      onLongOutage?.(error);
    }
    return true;
  };
  try {
    return await withRetries(
      attempt,
      { attempts: Number.POSITIVE_INFINITY, minDelayMs: 100, maxDelayMs: 3000, when },
      { sleep: (ms) => setTimeout(ms, undefined, { signal }), random: Math.random },
    );
  } catch (error) {
    signal?.throwIfAborted();
    throw error;
  }
}
