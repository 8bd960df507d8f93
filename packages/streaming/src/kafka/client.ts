/** The parts that the Kafka source and sink share. The client is an optional peer, and is loaded on first use. */

import type * as Kafka from "@platformatic/kafka";
import { VolleyError } from "volley";
import { requirePeer, showValue } from "volley/extend";
import { invalidArgument } from "../core/arguments.js";

export const READ_COMMITTED = 1;

export function loadKafka(): typeof Kafka {
  return requirePeer("@platformatic/kafka", "Kafka in volley/streaming", "@platformatic/kafka@1");
}

/** Accepts an array of names, or a string of names separated by commas. */
export function parseList(list: string | readonly string[], name: string): string[] {
  const items: unknown = typeof list === "string" ? list.split(",").map((item) => item.trim()) : list;
  if (Array.isArray(items) && items.length > 0 && items.every((item) => typeof item === "string" && item !== ""))
    return [...new Set<string>(items)];
  throw invalidArgument(`${name} must be a comma-separated string or an array of strings, not ${showValue(list)}`);
}

/** The delays add up to about seven seconds, which outlasts the election of a partition's leader or a coordinator. */
export function clientOptions(servers: readonly string[]) {
  return {
    clientId: "volley",
    bootstrapBrokers: [...servers],
    autocreateTopics: true,
    retries: 9,
    retryDelay: (_client: object, _operation: string, attempt: number) => Math.min(25 * 2 ** attempt, 2000),
  };
}

/** Creates a client for requests about offsets and metadata. It never joins its group, and creates no topic. */
export function createConsumer(servers: readonly string[], groupId = "volley"): Kafka.Consumer {
  return new (loadKafka().Consumer)({ ...clientOptions(servers), groupId, autocreateTopics: false });
}

/** Runs requests to Kafka, and converts the client's errors to KAFKA_FAILED. */
export async function request<T>(servers: readonly string[], action: string, run: () => Promise<T>): Promise<T> {
  try {
    return await run();
  } catch (cause) {
    if (VolleyError.is(cause)) throw cause;
    const message = `cannot ${action} with the Kafka brokers at ${servers.join(", ")}: ${rootCause(cause)}`;
    throw new VolleyError("KAFKA_FAILED", message, { cause });
  }
}

/** The client wraps the informative error in several layers, one of which lists all attempts. */
function rootCause(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const inner: unknown = error instanceof AggregateError ? error.errors.findLast(Boolean) : error.cause;
  return inner === undefined ? error.message : rootCause(inner);
}
