/** Retries with exponential back-off and jitter. The caller provides time and randomness. */

import { INT32_MAX } from "./math/int32.js";

export interface RetryPolicy {
  /** The number of attempts, including the first. */
  readonly attempts: number;
  readonly minDelayMs: number;
  readonly maxDelayMs: number;
  /** Returns whether an error may be retried. By default, every error may. */
  readonly when?: ((error: unknown) => unknown) | undefined;
}

export interface RetryHost {
  /** A rejection ends the attempts. */
  sleep(milliseconds: number): Promise<void>;
  /** Returns a number from 0 to 1. */
  random(): number;
  /** Returns the delay that an error asks for. The default is its `retryAfterMs`. */
  retryAfterMs?(error: unknown): number | undefined;
}

/** Node runs a timer at once if its delay is longer than this. */
export const DELAY_MS_MAX = INT32_MAX;

/**
 * Calls `attempt` until it succeeds, and rejects with its last error if the policy allows no further attempt. The n-th
 * delay is between 2^(n-1) and 2^n times `minDelayMs`, and at most `maxDelayMs`. An error's numeric `retryAfterMs`
 * overrides a shorter delay.
 */
export async function withRetries<T>(attempt: () => Promise<T>, policy: RetryPolicy, host: RetryHost): Promise<T> {
  const { attempts, minDelayMs, maxDelayMs, when } = policy;
  let ceilingMs = minDelayMs;
  for (let made = 1; ; made++) {
    try {
      return await attempt();
    } catch (error) {
      if (made >= attempts || (when !== undefined && !(await when(error)))) throw error;
      ceilingMs = Math.min(maxDelayMs, 2 * ceilingMs);
      const floorMs = Math.max(minDelayMs, ceilingMs / 2);
      const backoffMs = floorMs + host.random() * (ceilingMs - floorMs);
      const askedMs =
        host.retryAfterMs?.(error) ?? (error as { retryAfterMs?: unknown } | null | undefined)?.retryAfterMs;
      await host.sleep(
        Math.min(DELAY_MS_MAX, typeof askedMs === "number" && askedMs > backoffMs ? askedMs : backoffMs),
      );
    }
  }
}
