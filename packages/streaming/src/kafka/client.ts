/** Connections to Kafka, and the handling of their failures. The client is an optional peer, and is loaded on first use. */

import { isIP } from "node:net";
import { setTimeout } from "node:timers/promises";
import type * as Kafka from "@platformatic/kafka";
import { VolleyError } from "volley";
import { requirePeer, withRetries } from "volley/extend";
import type { Cluster } from "./connection-options.js";

export const READ_COMMITTED = 1;
/** The special timestamps of Kafka's ListOffsets request. */
export const POSITIONS = { earliest: -2n, latest: -1n };

/**
 * The codes of errors that are not temporary. The client's own `canRetry` does not tell, because it is also false for
 * timeouts and for errors that only need a new connection or a new transaction.
 */
const PERMANENT_CODES =
  /AUTHORIZATION_FAILED|AUTHENTICATION_FAILED|UNSUPPORTED|TOO_LARGE|CERT|ERR_TLS|ERR_OSSL|UNABLE_TO_VERIFY|ILLEGAL_SASL|POLICY|INVALID_(RECORD|TOPIC|TIMESTAMP|TRANSACTION_TIMEOUT)/;

export function loadKafka(): typeof Kafka {
  return requirePeer("@platformatic/kafka", "Kafka in volley/streaming", "@platformatic/kafka@1");
}

/** The client retries only briefly, because it may keep asking a broker that is no longer the leader. */
export function clientOptions({ servers, tls, sasl }: Cluster) {
  // Hosted clusters route connections by the server name, which must not be an IP address.
  const hasHostNames = servers.every((server) => !server.startsWith("[") && isIP(server.split(":")[0]!) === 0);
  return {
    clientId: "volley",
    bootstrapBrokers: [...servers],
    retries: 4,
    retryDelay: (_client: object, _operation: string, attempt: number) => 25 * 2 ** attempt,
    ...(tls && {
      tls: tls as NonNullable<Kafka.ConnectionOptions["tls"]>,
      tlsServerName: tls.servername ?? hasHostNames,
    }),
    ...(sasl && { sasl }),
  };
}

/** Creates a client for requests about offsets and metadata. It never joins its group, and creates no topic. */
export function createConsumer(cluster: Cluster, groupId = "volley"): Kafka.Consumer {
  return new (loadKafka().Consumer)({ ...clientOptions(cluster), groupId, autocreateTopics: false });
}

/** Returns the topic that a request failed for because it does not exist. The client reports it only in a message. */
export function unknownTopicOf(error: unknown): string | undefined {
  return causesOf(error)
    .map((cause) => /^Unknown topic (.+)\.$/.exec(cause.message)?.[1])
    .find(Boolean);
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
  if (!(error instanceof Error)) return [];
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
  readonly warn?: ((message: string) => void) | undefined;
}

/** An outage that is shorter than this, such as the election of a leader, causes no warning. */
const QUIET_OUTAGE_MS = 5000;

/** Repeats `attempt` after transient errors, until the cluster's `retryTimeout` has passed since the first. */
export async function retrying<T>(
  cluster: Cluster,
  action: string,
  { signal, warn }: RetryContext,
  attempt: () => Promise<T>,
): Promise<T> {
  let firstFailureMs: number | undefined;
  let hasWarned = false;
  const when = (error: unknown) => {
    firstFailureMs ??= performance.now();
    const outageMs = performance.now() - firstFailureMs;
    if (!isTransient(error) || outageMs >= cluster.retryTimeoutMs) return false;
    if (outageMs >= QUIET_OUTAGE_MS && !hasWarned) {
      hasWarned = true;
      warn?.(`is retrying, because it ${kafkaFailure(cluster, action, error).message}`);
    }
    return true;
  };
  const policy = { attempts: Number.POSITIVE_INFINITY, minDelayMs: 100, maxDelayMs: 3000, when };
  try {
    return await withRetries(attempt, policy, {
      sleep: (ms) => setTimeout(ms, undefined, { signal }),
      random: Math.random,
    });
  } catch (error) {
    signal?.throwIfAborted();
    const advice = isTransient(error) ? `. It retried for ${cluster.retryTimeoutMs} ms (retryTimeout)` : "";
    throw kafkaFailure(cluster, action, error, advice);
  }
}

/** A client that is replaced after each failure, so that no stale leader, metadata or connection outlives one. */
export class Session {
  readonly #cluster: Cluster;
  readonly #context: RetryContext;
  #consumer: Kafka.Consumer | undefined;
  #isClosed = false;

  constructor(cluster: Cluster, context: RetryContext) {
    this.#cluster = cluster;
    this.#context = context;
  }

  /** Requests must not overlap. */
  request<T>(action: string, run: (consumer: Kafka.Consumer) => Promise<T>): Promise<T> {
    return retrying(this.#cluster, action, this.#context, async () => {
      if (this.#isClosed) throw new VolleyError("CANCELLED", "the connection to Kafka was closed");
      this.#consumer ??= createConsumer(this.#cluster);
      try {
        return await run(this.#consumer);
      } catch (error) {
        await this.#disconnect();
        throw error;
      }
    });
  }

  close(): Promise<void> {
    this.#isClosed = true;
    return this.#disconnect();
  }

  async #disconnect(): Promise<void> {
    const consumer = this.#consumer;
    this.#consumer = undefined;
    // The client has no work to finish, so it does not matter if a broken connection fails to close.
    await Promise.allSettled([consumer?.close()]);
  }
}
