/** Tells outages from permanent failures of Kafka requests, and retries the former. */

import { types } from "node:util";
import { VolleyError } from "volley";
import { retryOutages, type Warn } from "volley/internal";
import type { Cluster } from "./connection-options.js";

/**
 * The codes of errors that are not temporary. The client's own `canRetry` does not tell, because it is also false for
 * timeouts and for errors that only need a new connection or a new transaction.
 */
const PERMANENT_CODES =
  /AUTHORIZATION_FAILED|AUTHENTICATION_FAILED|UNSUPPORTED|TOO_LARGE|CERT|ERR_TLS|ERR_OSSL|UNABLE_TO_VERIFY|ILLEGAL_SASL|POLICY|UNKNOWN_MEMBER_ID|INVALID_(RECORD|TOPIC|TIMESTAMP|TRANSACTION_TIMEOUT)/;

/** Returns the error for a topic that does not exist. */
export function unknownTopic(topic: string): Error {
  const message = `the topic "${topic}" does not exist. Check its name, or create it`;
  return Object.assign(new Error(message), { unknownTopic: topic });
}

/** Returns the topic that a request failed for because it does not exist. */
export function unknownTopicOf(error: unknown): string | undefined {
  return causesOf(error)
    .map((cause) => (cause as { unknownTopic?: string }).unknownTopic)
    .find(Boolean);
}

/** Returns the error for a missing permission, such as `Read on the topic "orders"`. */
export function missingAcl(acl: string): Error {
  return Object.assign(new Error(`not authorized: the user needs the ACL ${acl}`), { code: "AUTHORIZATION_FAILED" });
}

/** Returns the names of the protocol's errors in a response, such as "NOT_COORDINATOR". None means that there was no response. */
export function protocolErrorsOf(error: unknown): string[] {
  return causesOf(error).flatMap((cause) => (cause as { apiId?: string }).apiId ?? []);
}

export function isTransient(error: unknown): boolean {
  if (VolleyError.is(error) || unknownTopicOf(error) !== undefined) return false;
  return !causesOf(error).some((cause) => {
    const { apiId, code } = cause as { apiId?: string; code?: string };
    return PERMANENT_CODES.test(`${apiId ?? code}`);
  });
}

/** The client wraps the informative error in several layers, one of which lists all attempts. */
function causesOf(error: unknown): Error[] {
  if (!(error instanceof Error) && !types.isNativeError(error)) return [];
  return [error, ...(error instanceof AggregateError ? error.errors : [error.cause]).flatMap(causesOf)];
}

export function rootCause(error: unknown): string {
  return causesOf(error).at(-1)?.message ?? String(error);
}

/** Converts an error of the client to KAFKA_FAILED. */
export function kafkaFailure({ servers }: Cluster, action: string, cause: unknown, advice = ""): VolleyError {
  if (VolleyError.is(cause)) return cause;
  const message = `cannot ${action} with the Kafka brokers at ${servers.join(", ")}: ${rootCause(cause)}${advice}`;
  return new VolleyError("KAFKA_FAILED", message, { cause });
}

export interface RetryContext {
  readonly signal?: AbortSignal | undefined;
  readonly warn?: Warn | undefined;
}

/** Repeats `attempt` after transient errors, until the cluster's `retryTimeout` has passed since the first. */
export async function retrying<T>(
  cluster: Cluster,
  action: string,
  { signal, warn }: RetryContext,
  attempt: () => Promise<T>,
): Promise<T> {
  const onLongOutage = (error: unknown) =>
    warn?.("RETRYING", `is retrying, because it ${kafkaFailure(cluster, action, error).message}`);
  try {
    return await retryOutages(attempt, {
      timeoutMs: cluster.retryTimeoutMs,
      isOutage: isTransient,
      onLongOutage,
      signal,
    });
  } catch (error) {
    signal?.throwIfAborted();
    const advice = isTransient(error) ? `. It retried for ${cluster.retryTimeoutMs} ms (retryTimeout)` : "";
    throw kafkaFailure(cluster, action, error, advice);
  }
}

/** A task waits about as long as the election of a leader takes. It must not keep its slot from other queries for longer. */
const TASK_PATIENCE_MS = 3_000;

/** Like `retrying`, but leaves a longer outage to the driver, with KAFKA_UNAVAILABLE. */
export async function retryingInTask<T>(
  cluster: Cluster,
  action: string,
  signal: AbortSignal,
  attempt: () => Promise<T>,
): Promise<T> {
  try {
    const timeoutMs = Math.min(cluster.retryTimeoutMs, TASK_PATIENCE_MS);
    return await retryOutages(attempt, { timeoutMs, isOutage: isTransient, signal });
  } catch (cause) {
    signal.throwIfAborted();
    const failure = kafkaFailure(cluster, action, cause);
    throw isTransient(cause) ? new VolleyError("KAFKA_UNAVAILABLE", failure.message, { cause }) : failure;
  }
}
