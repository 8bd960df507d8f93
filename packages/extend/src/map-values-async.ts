import { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import type { RetryPolicy } from "@volley/engine/lib/retry.js";
import {
  type AsyncOptions,
  callNode,
  type RetryOptions,
  requireAsyncOptions,
  retryPolicyOf,
} from "@volley/engine/rdd/async-options.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import { baseOf, derive } from "@volley/engine/rdd/rdd-base.js";

/**
 * Like `mapAsync`, for the values of pairs. `onError` and `memoize.key` also receive only the value.
 *
 * @example mapValuesAsync(pairs, (url) => download(url), { retry: {} })
 */
export function mapValuesAsync<K, V, U, E = never>(
  pairs: RDD<readonly [K, V]>,
  f: (value: V, attempt: { readonly signal: AbortSignal }) => U | PromiseLike<U>,
  options: AsyncOptions<V, E> = {},
): RDD<[K, U | E]> {
  const site = new CallSite("mapAsync");
  return derive(pairs, site, () => callNode(baseOf(pairs), site, { kind: "mapValues" }, f, options));
}

/** Throws INVALID_ARGUMENT unless `options` are valid options of `mapAsync`. `method` is the function that the user called. */
export function checkAsyncOptions(options: AsyncOptions<never, unknown>, method: string): void {
  requireAsyncOptions(options, method, false);
}

/**
 * Checks an option like the `retry` of `mapAsync`, and returns its policy for `withRetries`.
 *
 * @example parseRetryOptions({ attempts: 3 }, "writeStream")
 */
export function parseRetryOptions(retry: RetryOptions, method: string): RetryPolicy {
  requireAsyncOptions({ retry }, method, false);
  return retryPolicyOf(retry);
}
