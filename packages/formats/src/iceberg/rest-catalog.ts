/** Loads tables from a catalog. See rest-catalog-open-api.yaml in apache/iceberg. */

import { type IcebergCatalog, type VolleyContext, VolleyError } from "volley";
import { fileSystem } from "volley/extend";
import { requestText } from "volley/internal";
import { isRecord, parseJson } from "volley/schema";
import { damagedFile, unsupportedFile } from "../read/random-access.js";

/** 419 is the protocol's status for an expired token. */
const UNAUTHENTICATED = [401, 419];
const REASON_LENGTH_MAX = 300;
const AWS_HOST = /^(glue|s3tables)(?:-fips)?\.([a-z\d-]+)\.(?:amazonaws\.com(?:\.cn)?|api\.aws)$/;

type Properties = Readonly<Record<string, string>>;
type Json = Record<string, unknown>;

export interface LoadedTable {
  readonly metadata: unknown;
  readonly metadataLocation: string | undefined;
  /** The storage properties of the table. */
  readonly config: Properties;
  /** Further properties for the files whose URLs have a prefix. */
  readonly credentials: readonly { readonly prefix: string; readonly config: Properties }[];
}

/** The actions of one DataFrame share the configuration and the token. */
const optionsToCatalog = new WeakMap<IcebergCatalog, RestCatalog>();

export class RestCatalog {
  readonly #context: VolleyContext;
  readonly #options: IcebergCatalog;
  readonly #uri: string;
  #token: string | undefined;
  #config: Properties | undefined;

  private constructor(context: VolleyContext, options: IcebergCatalog) {
    this.#context = context;
    this.#options = options;
    this.#uri = options.uri.replace(/(\/+v1)?\/*$/, "");
    this.#token = options.token;
  }

  static of(context: VolleyContext, options: IcebergCatalog): RestCatalog {
    if (!optionsToCatalog.has(options)) optionsToCatalog.set(options, new RestCatalog(context, options));
    return optionsToCatalog.get(options)!;
  }

  /** `name` has the levels of the namespace and the name of the table, separated by dots. */
  async loadTable(name: string, signal?: AbortSignal): Promise<LoadedTable> {
    const levels = name.split(".");
    if (levels.length < 2 || levels.includes("") || name.includes("://"))
      throw new VolleyError(
        "INVALID_ARGUMENT",
        `with a catalog, a table has a name such as "shop.orders", not ${JSON.stringify(name)}`,
      );
    const config = (this.#config ??= await this.#loadConfig(signal));
    const { prefix = this.#options.prefix ?? "", "namespace-separator": separator = "%1F" } = config;
    const parts = levels.map(encodeURIComponent);
    // The catalog sends its prefix and its separator in their encoded form.
    const path = `${prefix}/namespaces/${parts.slice(0, -1).join(separator)}/tables/${parts.at(-1)}`.replace(/^\//, "");
    const table = await this.#get(path, `the table ${name}`, signal, {
      "x-iceberg-access-delegation": "vended-credentials",
    });
    const { metadata, "metadata-location": location, "storage-credentials": credentials } = table;
    const merged = { ...config, ...propertiesOf(table["config"]) };
    if (merged["scan-planning-mode"]?.toLowerCase() === "server")
      throw unsupportedFile(name, "its catalog requires server-side scan planning, which is not supported");
    return {
      metadata,
      metadataLocation: typeof location === "string" && location !== "" ? location : undefined,
      config: merged,
      credentials: (Array.isArray(credentials) ? credentials : [])
        .filter((each) => typeof each?.prefix === "string")
        .map((each) => ({ prefix: each.prefix as string, config: propertiesOf(each.config) })),
    };
  }

  /** A `uri` in the configuration is ignored, so that the user's credentials go only to the host that the user named. */
  async #loadConfig(signal: AbortSignal | undefined): Promise<Properties> {
    const { warehouse, prefix } = this.#options;
    const query = warehouse === undefined ? "" : `?warehouse=${encodeURIComponent(warehouse)}`;
    const subject = warehouse === undefined ? "its configuration" : `the warehouse ${warehouse}`;
    const { defaults, overrides } = await this.#get(`config${query}`, subject, signal);
    return { ...propertiesOf(defaults), ...(prefix !== undefined && { prefix }), ...propertiesOf(overrides) };
  }

  async #get(path: string, subject: string, signal: AbortSignal | undefined, extra: Properties = {}): Promise<Json> {
    const url = new URL(`${this.#uri}/v1/${path}`);
    const service = `the catalog ${this.#uri}`;
    const send = async () => requestText(url, { service, headers: await this.#headers(url, extra, signal), signal });
    let response = await send();
    if (UNAUTHENTICATED.includes(response.status) && this.#options.credential !== undefined) {
      this.#token = undefined;
      response = await send();
    }
    const { status, text } = response;
    const body = objectOf(text);
    if (status === 200 && body !== undefined) return body;
    if (status === 200) throw damagedFile(`the response of ${service} for ${subject}`, "it is not a JSON object");
    const message = `${service} did not provide ${subject}: ${this.#describe(status, body)}`;
    if (status === 404)
      throw new VolleyError("FILE_NOT_FOUND", `${message}. Check the name, and the options uri, warehouse and prefix`);
    if (status === 403 || UNAUTHENTICATED.includes(status))
      throw new VolleyError(
        "UNAUTHORIZED",
        `${message}. Check the option token, credential or sigv4, and its permissions`,
      );
    throw new VolleyError("FILE_UNREADABLE", message);
  }

  async #headers(url: URL, extra: Properties, signal: AbortSignal | undefined): Promise<Properties> {
    const { credential, sigv4 = false } = this.#options;
    const headers = { accept: "application/json", ...extra, ...this.#ownHeaders() };
    if (sigv4 !== false) {
      const [, named = "execute-api", inHost] = AWS_HOST.exec(url.hostname) ?? [];
      const { service = named, region = inHost } = sigv4 === true ? {} : sigv4;
      return fileSystem(this.#context).signAwsRequest({ url, headers, service, region });
    }
    if (credential !== undefined) this.#token ??= await this.#fetchToken(credential, signal);
    return this.#token === undefined ? headers : { ...headers, authorization: `Bearer ${this.#token}` };
  }

  #ownHeaders(): Properties {
    return Object.fromEntries(
      Object.entries(this.#options.headers ?? {}).map(([name, value]) => [name.toLowerCase(), value]),
    );
  }

  /** The client credentials flow of RFC 6749, section 4.4. */
  async #fetchToken(credential: string, signal: AbortSignal | undefined): Promise<string> {
    const { oauth2ServerUri = `${this.#uri}/v1/oauth/tokens`, scope = "catalog" } = this.#options;
    const colon = credential.indexOf(":");
    const form = new URLSearchParams({
      grant_type: "client_credentials",
      ...(colon >= 0 && { client_id: credential.slice(0, colon) }),
      client_secret: credential.slice(colon + 1),
      scope,
    });
    const url = new URL(oauth2ServerUri);
    const service = `the OAuth server ${url}`;
    const headers = url.origin === new URL(this.#uri).origin ? this.#ownHeaders() : {};
    const { status, text } = await requestText(url, { service, headers, form, signal });
    const body = objectOf(text);
    const token = body?.["access_token"];
    if (status === 200 && typeof token === "string" && /^[ -~]+$/.test(token)) return token;
    const advice = "Check the options credential, scope and oauth2ServerUri";
    throw new VolleyError("UNAUTHORIZED", `${service} issued no token: ${this.#describe(status, body)}. ${advice}`);
  }

  /** A server may quote the request in its message. */
  #describe(status: number, body: Json | undefined): string {
    const { error, error_description: description, message } = body ?? {};
    const given = [(error as Json | undefined)?.["message"], description, error, message].find(
      (each) => typeof each === "string",
    );
    const { credential, headers = {} } = this.#options;
    const secrets = [this.#token, credential?.slice(credential.indexOf(":") + 1), ...Object.values(headers)];
    let reason = String(given ?? "");
    for (const secret of secrets) {
      if (secret) reason = reason.replaceAll(secret, "***");
    }
    // AWS adds the signed request, with its session token, on further lines.
    reason = reason
      .split("\n")[0]!
      .replace(/\p{Cc}/gu, " ")
      .slice(0, REASON_LENGTH_MAX);
    return `it responded with status ${status}${reason === "" ? "" : ` (${reason})`}`;
  }
}

function objectOf(text: string): Json | undefined {
  try {
    const value = parseJson(text);
    return isRecord(value) ? (value as Json) : undefined;
  } catch {
    // The caller reports it, without the parser's message, which could quote a secret.
    return undefined;
  }
}

function propertiesOf(json: unknown): Properties {
  const entries = isRecord(json) ? Object.entries(json) : [];
  return Object.fromEntries(entries.flatMap(([name, value]) => (value === null ? [] : [[name, String(value)]])));
}
