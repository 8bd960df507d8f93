/** The options of the methods that call an asynchronous function for each row, and the lineage that they result in. */

import { parseFunctionSource } from "../analysis/parse-function.js";
import { isFunctionNode } from "../analysis/syntax.js";
import { inheritedFactsOf } from "../compiler/inherited-facts.js";
import { checkOptions, type OptionRule, SIGNAL_RULE } from "../lib/arguments/check-options.js";
import type { CallSite } from "../lib/call-sites/call-site.js";
import { checkedAt } from "../lib/call-sites/call-site-errors.js";
import { isHttpUrl } from "../lib/files/locations.js";
import { DELAY_MS_MAX, type RetryPolicy } from "../lib/retry.js";
import type { RddNode } from "../lineage/node.js";
import { inOrder } from "../operators/narrow/in-order.js";
import { mapAsync } from "../operators/narrow/map-async.js";
import { memoized } from "../operators/shuffle/memoize.js";
import type { RateLimit } from "../runtime/calls/call-host.js";
import type { CallKind, CallSettings } from "../runtime/calls/caller.js";
import {
  rejectIndexParameter,
  requireAnyFunction,
  requireFunction,
  requireInteger,
  throwInvalid,
  throwInvalidAt,
} from "./arguments.js";
import { driverRowsOf } from "./driver-rows.js";
import type { RddBase } from "./rdd-base.js";

/** High enough to hide a service's latency, but low enough not to overload it when many tasks run at once. */
const CONCURRENCY_DEFAULT = 8;
/** More pending calls would only hold more rows in memory, with no benefit. */
const CONCURRENCY_MAX = 10_000;
/** So many failures in a row point to a wrong key or an outage, not to bad rows. */
const CONSECUTIVE_FAILURES_DEFAULT = 100;
const RETRY_DEFAULTS = { attempts: 5, minDelayMs: 200, maxDelayMs: 30_000 };

/** How a failed call is repeated. The delay doubles after each attempt, with jitter. */
export interface RetryOptions {
  /** The number of attempts, including the first. Defaults to 5. */
  readonly attempts?: number | undefined;
  /** The shortest delay. Defaults to 200. */
  readonly minDelayMs?: number | undefined;
  /** The longest delay, unless the error's `retryAfterMs` is longer. Defaults to 30,000. */
  readonly maxDelayMs?: number | undefined;
  /** Returns whether to try again after this error. By default, every error is retried except a programming error, such as a TypeError that is not a network failure. */
  // biome-ignore lint/suspicious/noExplicitAny: as in Promise.catch, the caller knows what its function throws
  readonly when?: ((error: any) => unknown) | undefined;
}

/** A limit of `calls` per `perMs` milliseconds. With `weight`, it limits the sum of the rows' weights, such as tokens. */
export interface RateLimitOptions<T = unknown> {
  /** The most calls in one period, across all executors. With `weight`, the largest sum of their weights. */
  readonly calls: number;
  /** The length of the period, in milliseconds. */
  readonly perMs: number;
  /** Returns the weight of a row. The weights of a chunk's rows add up. By default, each call weighs 1. */
  readonly weight?: ((row: T) => number) | undefined;
}

/** Options for the methods that take asynchronous functions. `T` is the row, and `E` is the result of `onError`. */
export interface AsyncOptions<T = unknown, E = never> {
  /** The maximum number of concurrent calls per task. Defaults to 8, or for `foreachAsync` after a sort to one call in all. */
  readonly concurrency?: number | undefined;
  /** Repeats a failed call instead of its task. If the last attempt fails and there is no `onError`, the job fails. */
  readonly retry?: RetryOptions | undefined;
  /** An attempt that takes longer fails with CALL_TIMED_OUT, and its signal is aborted. There is no default. */
  readonly timeoutMs?: number | undefined;
  /**
   * Allows `calls` attempts per `perMs` milliseconds across all executors, evenly spread. Operators that are given the
   * same object share the limit. A list applies several limits, and `weight` counts a row as more than one call.
   */
  readonly rateLimit?: RateLimitOptions<T> | readonly RateLimitOptions<T>[] | undefined;
  /** Fails the job when this many rows end in `onError` without a success between them, also across tasks. Defaults to 100; `Infinity` turns it off. */
  readonly maxConsecutiveFailures?: number | undefined;
  /** The most attempts that one action may make across all executors. The next one fails with CALL_BUDGET_EXCEEDED. */
  readonly maxCalls?: number | undefined;
  /** Provides the result for a row whose last attempt has failed. */
  // biome-ignore lint/suspicious/noExplicitAny: as in Promise.catch, the caller knows what its function throws
  readonly onError?: ((error: any, row: T) => E | PromiseLike<E>) | undefined;
  /**
   * Stores each successful result under its row's key in the directory `path`, on disk or in a cloud store. The function is never
   * called for a key that has a result, also in later runs. Keys are compared by value. By default, the whole row is
   * the key. A `key` must determine the result: the job fails if a reused result repeats a field of another row.
   *
   * If the function has changed since it stored results, the action fails. With a `revision`, the function is not compared,
   * and only the results of that revision are used.
   */
  readonly memoize?:
    | {
        readonly path: string | URL;
        readonly key?: ((row: T) => unknown) | undefined;
        readonly revision?: string | number | undefined;
      }
    | undefined;
}

const FUNCTION: OptionRule = [(value) => typeof value === "function", "a function"];
const COUNT: OptionRule = [(value) => Number.isSafeInteger(value) && (value as number) > 0, "a positive integer"];
export const COUNT_OR_INFINITY: OptionRule = [
  (value) => value === Infinity || COUNT[0](value),
  "a positive integer or Infinity",
];
const DELAY: OptionRule = [
  (value) => typeof value === "number" && value >= 0 && value <= DELAY_MS_MAX,
  `a number from 0 to ${DELAY_MS_MAX}`,
];
const DURATION: OptionRule = [(value) => DELAY[0](value) && value !== 0, `a positive number up to ${DELAY_MS_MAX}`];
const REVISION: OptionRule = [(value) => typeof value === "string" || Number.isFinite(value), "a string or a number"];
const DIRECTORY: OptionRule = [
  (value) => (typeof value === "string" || value instanceof URL) && value !== "" && !isHttpUrl(String(value)),
  "the path of a directory or a URL such as s3://bucket/key",
];

/** Throws INVALID_ARGUMENT unless `options` are valid options of `mapAsync`. */
export function requireAsyncOptions(options: AsyncOptions<never, unknown>, method: string, isAction: boolean): void {
  const nested = { retry: undefined, rateLimit: undefined, memoize: undefined };
  const rules = {
    concurrency: undefined,
    timeoutMs: DURATION,
    onError: FUNCTION,
    maxConsecutiveFailures: COUNT_OR_INFINITY,
    maxCalls: COUNT_OR_INFINITY,
    ...nested,
  };
  checkOptions(options, method, isAction ? { ...rules, signal: SIGNAL_RULE } : rules);
  const { concurrency = CONCURRENCY_DEFAULT, retry, rateLimit, memoize } = options;
  requireInteger(concurrency, method, "concurrency", 1, CONCURRENCY_MAX);
  if (retry !== undefined) {
    checkOptions(retry, `${method}: retry`, { attempts: COUNT, minDelayMs: DELAY, maxDelayMs: DELAY, when: FUNCTION });
    const { minDelayMs, maxDelayMs } = retryPolicyOf(retry);
    if (minDelayMs > maxDelayMs) throwInvalid(`${method}: retry: minDelayMs must not be greater than maxDelayMs`);
  }
  for (const limit of rateLimit === undefined ? [] : [rateLimit].flat())
    checkOptions(
      limit,
      `${method}: rateLimit`,
      { calls: COUNT, perMs: DURATION, weight: FUNCTION },
      { required: ["calls", "perMs"] },
    );
  if (memoize !== undefined) {
    checkOptions(
      memoize,
      `${method}: memoize`,
      { path: DIRECTORY, key: FUNCTION, revision: REVISION },
      { required: ["path"] },
    );
    if (memoize.key !== undefined) requireFunction(memoize.key, `${method}: memoize: key`);
  }
}

/** A default delay gives way to the one that the user has set. */
export function retryPolicyOf({
  attempts = RETRY_DEFAULTS.attempts,
  minDelayMs,
  maxDelayMs,
  when,
}: RetryOptions): RetryPolicy {
  return {
    attempts,
    minDelayMs: minDelayMs ?? Math.min(RETRY_DEFAULTS.minDelayMs, maxDelayMs ?? DELAY_MS_MAX),
    maxDelayMs: maxDelayMs ?? Math.max(RETRY_DEFAULTS.maxDelayMs, minDelayMs ?? 0),
    when,
  };
}

const optionToLimitId = new WeakMap<object, number>();
let limitIds = 0;
let operatorIds = 0;

function rateLimitOf(option: Omit<RateLimit, "limitId">): RateLimit {
  if (!optionToLimitId.has(option)) optionToLimitId.set(option, limitIds++);
  return { limitId: optionToLimitId.get(option)!, calls: option.calls, perMs: option.perMs, weight: option.weight };
}

/** Whether a function declares a second parameter. One with a default, such as `model = "small"`, keeps that value. */
function takesSignal(f: Function, source: string): boolean {
  const node = parseFunctionSource(source)?.node;
  if (node === undefined || !isFunctionNode(node)) return f.length > 1;
  const second = node.params[1];
  return (
    second !== undefined &&
    (second.type !== "AssignmentPattern" || (second.right.type === "ObjectExpression" && source.includes("signal")))
  );
}

/** Validates the arguments of an asynchronous method, and creates the node that makes its calls. */
export function callNode(
  { services, node }: RddBase,
  site: CallSite,
  { kind, chunkSize }: { readonly kind: CallKind; readonly chunkSize?: number },
  f: (row: never, attempt: never) => unknown,
  options: AsyncOptions<never, unknown>,
): RddNode {
  checkedAt(site, () => requireAsyncOptions(options, site.operator, kind === "foreach"));
  requireAnyFunction(f, site.operator);
  const source = Function.prototype.toString.call(f);
  if (!source.includes("signal")) rejectIndexParameter(f, site.operator);
  const { maxConsecutiveFailures = CONSECUTIVE_FAILURES_DEFAULT, maxCalls = Infinity } = options;
  const isSorted = kind === "foreach" && inheritedFactsOf(node).order === "sortsAll";
  const { concurrency = isSorted ? 1 : CONCURRENCY_DEFAULT, retry, timeoutMs, rateLimit, onError, memoize } = options;
  if (isSorted && memoize !== undefined && options.concurrency === undefined)
    throwInvalidAt(
      site,
      `${site.operator} follows a sort, but memoize makes its calls in another order. If their order does not matter, pass concurrency: ${CONCURRENCY_DEFAULT}. Otherwise, remove memoize`,
    );
  const limits = [...new Set([rateLimit ?? []].flat())].map(rateLimitOf);
  const settings: CallSettings = {
    ...{ kind, concurrency, chunkSize, timeoutMs, maxConsecutiveFailures },
    site: String(site),
    hasOwnConcurrency: options.concurrency !== undefined || isSorted,
    takesSignal: takesSignal(f, source),
    ...(kind === "foreach" && { driverRows: driverRowsOf(node, site) }),
    hasOwnKey: memoize?.key !== undefined,
    budget: maxCalls === Infinity ? undefined : { operatorId: operatorIds++, maxCalls },
    retry: retry && retryPolicyOf(retry),
    rateLimit: limits.length === 0 ? undefined : limits,
    onError: onError as CallSettings["onError"],
  };
  const make = services.lineage.nodeFactoryAt(site);
  if (memoize === undefined) {
    const remedy = `concurrency: ${CONCURRENCY_DEFAULT}`;
    const input = isSorted && concurrency === 1 ? inOrder(make, node, { numPartitions: 1, remedy }) : node;
    return mapAsync(make, input, { f: f as never, settings });
  }
  return memoized(make, node, memoize.key, {
    f: f as never,
    settings,
    open: services.files.openMemo.bind(services.files, memoize, f, site),
  });
}
