/** The options that the Kafka source and sink share. No error shows the value of a credential. */

import { checkOptions } from "volley/extend";
import { parseDuration, showValue } from "volley/internal";
import { invalidArgument, requireOneOf } from "../core/arguments.js";
import type { Duration } from "../core/duration.js";

/** How to reach a Kafka cluster. Credentials are sent to the executors, but are never logged or stored. */
export interface KafkaConnectionOptions {
  /** Brokers as `host:port`, in an array or separated by commas. */
  readonly bootstrapServers: string | readonly string[];
  /** Encrypts the connections. `true` trusts the authorities that Node trusts. */
  readonly tls?: boolean | KafkaTlsOptions | undefined;
  /** Authenticates with a password or with an OAuth token. */
  readonly sasl?:
    | {
        readonly mechanism: "PLAIN" | "SCRAM-SHA-256" | "SCRAM-SHA-512";
        readonly username: string;
        readonly password: string;
      }
    | { readonly mechanism: "OAUTHBEARER"; readonly token: string | (() => string | Promise<string>) }
    | undefined;
  /** How long to retry while the brokers are unavailable, before the query fails. The default is 5 minutes. */
  readonly retryTimeout?: Duration | undefined;
}

/** The options of Node's `tls.connect` that apply to brokers. Certificates and keys are PEM contents, not paths. */
export interface KafkaTlsOptions {
  /** The authorities to trust instead of Node's. */
  readonly ca?: string | Uint8Array | undefined;
  /** The client's certificate, for mutual TLS. */
  readonly cert?: string | Uint8Array | undefined;
  /** The client's private key. */
  readonly key?: string | Uint8Array | undefined;
  /** Decrypts `key`. */
  readonly passphrase?: string | undefined;
  /** The name that the brokers' certificates must have. By default, it is each broker's host. */
  readonly servername?: string | undefined;
  /** false accepts any certificate, which is not safe outside of tests. */
  readonly rejectUnauthorized?: boolean | undefined;
}

export interface Cluster {
  readonly servers: readonly string[];
  readonly tls: KafkaTlsOptions | undefined;
  readonly sasl: KafkaConnectionOptions["sasl"];
  readonly retryTimeoutMs: number;
}

export const CONNECTION_OPTIONS = ["bootstrapServers", "tls", "sasl", "retryTimeout"] as const;
const MECHANISMS = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"];

export function parseCluster(options: KafkaConnectionOptions, method: string): Cluster {
  const { bootstrapServers, tls = false, sasl, retryTimeout = "5 minutes" } = options;
  if (String(bootstrapServers).includes("@"))
    throw invalidArgument(`${method}: bootstrapServers takes host:port. Pass credentials in the option sasl`);
  return {
    servers: parseList(bootstrapServers, `${method}: bootstrapServers`),
    tls: tls === false ? undefined : parseTls(tls === true ? {} : tls, `${method}: tls`),
    sasl: sasl === undefined ? undefined : parseSasl(sasl, `${method}: sasl`),
    retryTimeoutMs: parseDuration(retryTimeout, `${method}: retryTimeout`),
  };
}

/** Accepts an array of names, or a string of names separated by commas. */
export function parseList(list: string | readonly string[], name: string): string[] {
  const items: unknown = typeof list === "string" ? list.split(",").map((item) => item.trim()) : list;
  if (Array.isArray(items) && items.length > 0 && items.every((item) => typeof item === "string" && item !== ""))
    return [...new Set<string>(items)];
  throw invalidArgument(`${name} must be a comma-separated string or an array of strings, not ${showValue(list)}`);
}

function parseTls(tls: KafkaTlsOptions, name: string): KafkaTlsOptions {
  requireObject(tls, name);
  checkOptions(tls, name, ["ca", "cert", "key", "passphrase", "servername", "rejectUnauthorized"]);
  const parsed = Object.fromEntries(Object.entries(tls).filter(([, value]) => value !== undefined));
  for (const field of ["ca", "cert", "key"] as const) {
    const pem = tls[field];
    if (pem === undefined) continue;
    parsed[field] = pem instanceof Uint8Array ? new TextDecoder().decode(pem) : pem;
    if (typeof parsed[field] !== "string" || !parsed[field].includes("-----BEGIN"))
      throw invalidArgument(`${name}.${field} must be the contents of a PEM file. Read it with readFileSync`);
  }
  return parsed;
}

function parseSasl(sasl: NonNullable<Cluster["sasl"]>, name: string): Cluster["sasl"] {
  requireObject(sasl, name);
  requireOneOf(sasl.mechanism, `${name}.mechanism`, MECHANISMS);
  const fields = sasl.mechanism === "OAUTHBEARER" ? ["token"] : ["username", "password"];
  checkOptions(sasl, name, ["mechanism", ...fields]);
  for (const field of fields) {
    const value = (sasl as Record<string, unknown>)[field];
    if (typeof value === "string" ? value === "" : field !== "token" || typeof value !== "function")
      throw invalidArgument(`${name}.${field} must be a non-empty string${field === "token" ? " or a function" : ""}`);
  }
  return { ...sasl };
}

function requireObject(value: unknown, name: string): void {
  if (typeof value !== "object" || value === null || Array.isArray(value))
    throw invalidArgument(`${name} must be an object of options`);
}
