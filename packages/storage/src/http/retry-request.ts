/** Repeats a request to a remote store that has failed temporarily, which costs far less than repeating its task. */

import { setTimeout as delay } from "node:timers/promises";
import { withRetries } from "@volley/engine/lib/retry.js";

/** The delays add up to between 21 and 43 seconds, which outlasts S3's throttling of a prefix. */
const POLICY = { attempts: 10, minDelayMs: 50, maxDelayMs: 15_000 };
/** A server that cannot be reached at all usually has a wrong address, which should be reported soon. */
const UNREACHABLE_ATTEMPTS = 4;
/** A server may ask for any delay in Retry-After. */
const DELAY_MS_MAX = 60_000;

const INTERRUPTED_CODE = /^(ECONNRESET|EPIPE|ECONNABORTED|EAI_AGAIN|UND_ERR_(SOCKET|RES_CONTENT_LENGTH_MISMATCH))$/;

/** The errors after which a request is repeated, with the number of attempts that each allows. */
const errorToAttempts = new WeakMap<object, number>();

/** Limits the attempts of a request by time instead of by their number. */
export interface RetryDeadline {
  /** Is called after each temporary failure. Returns the time left, or undefined if the number of attempts applies. */
  remainingMs(error: Error): number | undefined;
  /** Returns the signals that end a delay early, because they shorten the time left. */
  interruptions(): readonly AbortSignal[];
  /** Returns the longest delay, or undefined for the default. A store's settings arrive with its first request. */
  maxDelayMs(): number | undefined;
}

/** Rejects with the last error if it is not temporary, the attempts or the time are used up, or `signal` is aborted. */
export function retryRequest<T>(request: () => Promise<T>, signal?: AbortSignal, deadline?: RetryDeadline): Promise<T> {
  let made = 0;
  let last: unknown;
  let remainingMs: number | undefined;
  const when = (error: unknown) => {
    last = error;
    made++;
    const attempts = errorToAttempts.get(error as object);
    if (attempts === undefined) return false;
    remainingMs = deadline?.remainingMs(error as Error);
    return remainingMs === undefined ? made < attempts : remainingMs > 0;
  };
  const sleep = async (backoffMs: number) => {
    const maxDelayMs = deadline?.maxDelayMs() ?? Number.POSITIVE_INFINITY;
    // A shortened delay keeps its jitter, so that the requests of many tasks do not arrive together.
    const ms = backoffMs > maxDelayMs ? (maxDelayMs * (1 + Math.random())) / 2 : backoffMs;
    const ended = AbortSignal.any([signal ?? [], deadline?.interruptions() ?? []].flat());
    await delay(Math.min(ms, remainingMs ?? DELAY_MS_MAX), undefined, { signal: ended }).catch(() => {
      if (signal?.aborted === true) throw last;
    });
  };
  const policy = { ...POLICY, attempts: Number.POSITIVE_INFINITY, when };
  return withRetries(request, policy, { sleep, random: Math.random });
}

export function isTemporaryStatus(status: number): boolean {
  return status === 408 || status === 429 || (status >= 500 && status !== 501);
}

/** Marks the error of a response with a temporary status, or of one that was cut off. */
export function temporary<E extends object>(error: E): E {
  errorToAttempts.set(error, POLICY.attempts);
  return error;
}

/** Marks the error of a request without a response. `cause` is what the HTTP client threw. */
export function unanswered<E extends object>(error: E, cause: unknown): E {
  const { code = "" } = ((cause as Error).cause ?? cause) as NodeJS.ErrnoException;
  errorToAttempts.set(error, INTERRUPTED_CODE.test(code) ? POLICY.attempts : UNREACHABLE_ATTEMPTS);
  return error;
}
