/** A client of Confluent's Schema Registry. No error shows a credential. */

import { VolleyError } from "volley";
import { checkOptions } from "volley/extend";
import { outsideClient, retryOutages, type Warn } from "volley/internal";
import { invalidArgument } from "../core/arguments.js";

/** The options of `schemaRegistry`. Credentials are sent to the executors, but are never logged or stored. */
export interface SchemaRegistryOptions {
  /** The registry's address, such as `https://registry.example.com`. */
  readonly url: string | URL;
  /** The user or API key, for basic authentication. */
  readonly username?: string | undefined;
  /** The password or API secret. */
  readonly password?: string | undefined;
  /** A bearer token, or a function that returns the current one. The function runs on the driver and on the executors. */
  readonly token?: string | (() => string | Promise<string>) | undefined;
}

/** A Schema Registry, for the options `key` and `value` of `kafkaSource` and `kafkaSink`. See `schemaRegistry`. */
export interface SchemaRegistry {
  /** The registry's address, without credentials. */
  readonly url: string;
  /** @internal Returns the value of the header Authorization. As a function, it is not shown when the object is printed. */
  readonly authorization: () => Promise<string | undefined>;
}

/** A version of a schema, as the registry returns it. */
export interface RegisteredSchema {
  readonly id?: number;
  readonly schema: string;
  /** The default is "AVRO". */
  readonly schemaType?: string;
  readonly references?: readonly { readonly name: string; readonly subject: string; readonly version: number }[];
}

/** The text of a schema, and those of the schemas that it refers to, each after its own references. */
export interface ResolvedSchema {
  readonly type: string;
  readonly text: string;
  readonly references: readonly { readonly name: string; readonly text: string }[];
}

export interface Patience {
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
  readonly warn?: Warn | undefined;
}

const REQUEST_TIMEOUT_MS = 10_000;
/** The registry's codes for a subject, a version and a schema that do not exist. Any other 404 is from a wrong URL. */
const NOT_FOUND_CODES = [40401, 40402, 40403];
/** The statuses with which the registry rejects a schema as incompatible or invalid. */
const REJECTED_STATUSES = [409, 422];
const REDIRECT_STATUSES = [301, 302, 303, 307, 308];
const REDIRECTS_MAX = 5;

const client = outsideClient(() => import("undici"));

/**
 * Describes a Schema Registry with Confluent's API. Each slot fetches a schema once. While the registry is unreachable or
 * rejects the credentials, a query retries for the `retryTimeout` of its source or sink, and no record counts as bad.
 *
 * @throws INVALID_ARGUMENT for an invalid URL, or for both a password and a token
 * @example kafkaSource({ bootstrapServers, subscribe: "orders", value: { format: "avro", registry: schemaRegistry({ url }) } })
 */
export function schemaRegistry(options: SchemaRegistryOptions): SchemaRegistry {
  const isText = (value: unknown) => typeof value === "string" && value !== "";
  const isUrl = (value: unknown) => URL.canParse(String(value)) && /^https?:\/\//.test(String(value));
  const rules = {
    url: [isUrl, "an http:// or https:// URL"],
    username: [isText, "a non-empty string"],
    password: [isText, "a non-empty string"],
    token: [(value: unknown) => isText(value) || typeof value === "function", "a non-empty string or a function"],
  } as const;
  checkOptions(options, "schemaRegistry", rules, { required: ["url"], hidesValues: true });
  const url = new URL(options.url);
  const { username = decodeURIComponent(url.username), password = decodeURIComponent(url.password), token } = options;
  if ((username === "") !== (password === "") || (username !== "" && token !== undefined))
    throw invalidArgument("schemaRegistry takes either a username and a password, or a token");
  const basic = username === "" ? undefined : Buffer.from(`${username}:${password}`).toString("base64");
  return {
    url: `${url.origin}${url.pathname.replace(/\/+$/, "")}`,
    authorization: authorizationOf.bind(undefined, basic, token),
  };
}

async function authorizationOf(basic: string | undefined, token: SchemaRegistryOptions["token"]) {
  if (token === undefined) return basic && `Basic ${basic}`;
  // The error for a header with a line break, which a token from a file has, would show the token.
  return `Bearer ${(typeof token === "string" ? token : await token()).replace(/\s/g, "")}`;
}

/** Sends a GET, or a POST if there is a body. Returns undefined if the registry says that there is no such thing. */
export async function askRegistry<T>(registry: SchemaRegistry, path: string, patience: Patience, body?: object) {
  const describe = (error: unknown) => {
    const { message, cause } = error as Error & { cause?: NodeJS.ErrnoException };
    return `cannot ${body ? "post to" : "get"} ${registry.url}${path} at the Schema Registry: ${cause?.message || cause?.code || message}`;
  };
  const attempt = async (): Promise<T | undefined> => {
    const authorization = await registry.authorization();
    const response = await fetchFromServer(`${registry.url}${path}`, {
      headers: { "content-type": "application/vnd.schemaregistry.v1+json", ...(authorization && { authorization }) },
      signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
      ...(body && { method: "POST", body: JSON.stringify(body) }),
    });
    const { status } = response;
    if (REDIRECT_STATUSES.includes(status)) {
      await response.body?.cancel();
      throw registryFailure(describe(new Error("it redirects to another server, or without end. Use its final URL")));
    }
    // The error page of a proxy is not JSON, and its status then says what is wrong.
    const answer = Object(await response.json().catch(() => undefined));
    if (response.ok && (body ? Number.isInteger(answer.id) : typeof answer.schema === "string")) return answer;
    if (status === 404 && body === undefined && NOT_FOUND_CODES.includes(answer.error_code)) return undefined;
    const advice = status === 401 || status === 403 ? "Check the credentials" : "Check the URL";
    const error = new Error(
      `it answered with the status ${status}. ${status < 500 && status !== 429 ? advice : "It is unavailable"}`,
    );
    if (!REJECTED_STATUSES.includes(status)) throw error;
    throw registryFailure(describe(new Error(String(answer.message).slice(0, 500))));
  };
  const { timeoutMs, signal, warn } = patience;
  const onLongOutage = (error: unknown) => warn?.("RETRYING", `is retrying, because it ${describe(error)}`);
  try {
    return await retryOutages(attempt, {
      timeoutMs,
      signal,
      onLongOutage,
      isOutage: (error) => !VolleyError.is(error),
    });
  } catch (error) {
    signal?.throwIfAborted();
    throw VolleyError.is(error)
      ? error
      : registryFailure(`${describe(error)}. It retried for ${timeoutMs} ms (retryTimeout)`);
  }
}

/** Follows only redirects within the server, so that a registry cannot send requests to other hosts of the network. */
async function fetchFromServer(url: string, init: RequestInit, redirects = 0): Promise<Response> {
  const response = await client.fetch(url, { ...init, redirect: "manual" });
  if (!REDIRECT_STATUSES.includes(response.status) || redirects === REDIRECTS_MAX) return response;
  const next = new URL(response.headers.get("location") ?? "", url);
  if (next.origin !== new URL(url).origin) return response;
  await response.body?.cancel();
  return fetchFromServer(next.href, init, redirects + 1);
}

/** Adds the schemas that one refers to. */
export async function withReferences(
  registry: SchemaRegistry,
  root: RegisteredSchema,
  patience: Patience,
): Promise<ResolvedSchema> {
  const references: { name: string; text: string }[] = [];
  const seen = new Set<string>();
  const visit = async (schema: RegisteredSchema) => {
    for (const { name, subject, version } of schema.references ?? []) {
      if (seen.has(name)) continue;
      seen.add(name);
      const path = `${versionsPath(subject)}/${Number(version)}`;
      const found = await askRegistry<RegisteredSchema>(registry, path, patience);
      if (found === undefined) throw registryFailure(`a schema refers to ${registry.url}${path}, which does not exist`);
      await visit(found);
      references.push({ name, text: found.schema });
    }
  };
  await visit(root);
  return { type: root.schemaType ?? "AVRO", text: root.schema, references };
}

export function versionsPath(subject: string): string {
  return `/subjects/${encodeURIComponent(subject)}/versions`;
}

export function registryFailure(message: string): VolleyError {
  return new VolleyError("SCHEMA_REGISTRY_FAILED", message);
}
