/**
 * The storage credentials that Iceberg catalogs have vended for their tables. A catalog may name an endpoint, but only the
 * credentials that it has vended itself are sent there.
 */

import { VolleyError } from "@volley/engine/lib/errors.js";
import type { VendedAccess } from "@volley/engine/rdd/file-system.js";
import type { CloudService, SettingsOf, StoreId, StoreOptions } from "@volley/engine/wire/store-settings.js";
import { azureSettingsResolver } from "./azure-settings.js";
import { parseCloudUrl, storeKey } from "./cloud-url.js";
import { gcsEndpoint } from "./gcs-settings.js";
import { s3SettingsResolver } from "./s3-settings.js";

/** Catalogs do not always say when credentials expire. Those of AWS last at least this long. */
const ASSUMED_LIFETIME_MS = 15 * 60_000;

type Properties = VendedAccess["properties"];

interface Credentials<Service extends CloudService = CloudService> {
  readonly expiresAt: number;
  settings(): Promise<SettingsOf<Service>>;
}

/** Returns undefined if the properties have no credentials for the store. */
type Parser<Service extends CloudService> = (
  properties: Properties,
  options: StoreOptions,
  host: string | undefined,
) => Credentials<Service> | undefined;

const expiry = (text: string | undefined) => Number(text) || Date.now() + ASSUMED_LIFETIME_MS;

const PARSERS: { [Service in CloudService]: Parser<Service> } = {
  s3(properties, { s3 = {} }) {
    const { "s3.access-key-id": accessKeyId, "s3.secret-access-key": secretAccessKey } = properties;
    if (!accessKeyId || !secretAccessKey) return undefined;
    const expiresAt = expiry(properties["s3.session-token-expires-at-ms"]);
    const sessionToken = properties["s3.session-token"] || undefined;
    const credentials = { accessKeyId, secretAccessKey, sessionToken, expiresAt };
    const pathStyle = properties["s3.path-style-access"];
    const settings = s3SettingsResolver({
      endpoint: properties["s3.endpoint"] || s3.endpoint,
      region: properties["s3.region"] || properties["client.region"] || s3.region,
      forcePathStyle: pathStyle === undefined ? s3.forcePathStyle : pathStyle === "true",
      credentials,
    });
    return { expiresAt, settings };
  },

  gcs(properties, { gcs }) {
    const token = properties["gcs.oauth2.token"];
    if (!token) return undefined;
    const expiresAt = expiry(properties["gcs.oauth2.token-expires-at"]);
    const endpoint = properties["gcs.service.host"] || gcsEndpoint(gcs);
    return {
      expiresAt,
      settings: async () => ({ endpoint, headers: { Authorization: `Bearer ${token}` }, expiresAt }),
    };
  },

  azure(properties, { azure }, host) {
    // The name of a property ends with the host or the name of the account.
    const find = (name: string) => properties[`${name}.${host}`] ?? properties[`${name}.${host?.split(".")[0]}`];
    const sasToken = find("adls.sas-token") ?? properties["adls.sas-token"];
    if (!sasToken) return undefined;
    const expiresAt = expiry(find("adls.sas-token-expires-at-ms"));
    const account = host?.split(".")[0] ?? azure?.account;
    const endpoint = (azure?.account ?? account) === account ? azure?.endpoint : undefined;
    const resolve = azureSettingsResolver({ account, endpoint, sasToken });
    return { expiresAt, settings: async () => ({ ...(await resolve(host)), expiresAt }) };
  },
};

interface Entry {
  readonly access: VendedAccess;
  credentials: Promise<Credentials>;
  renewAt: number;
}

export class VendedCredentials {
  readonly #options: StoreOptions;
  readonly #keyToId = new Map<string, string>();
  readonly #storeToEntry = new Map<string, Entry>();

  constructor(options: StoreOptions) {
    this.#options = options;
  }

  /** Returns the `credentialsId` of the directory's files, or undefined if the catalog has vended no credentials. */
  add(access: VendedAccess): string | undefined {
    const credentials = this.#parse(access.directory, access.properties);
    if (credentials === undefined) return undefined;
    // Reading a table again keeps its id, so that executors keep their connections.
    const key = JSON.stringify([access.key, access.directory]);
    const credentialsId = this.#keyToId.get(key) ?? crypto.randomUUID();
    this.#keyToId.set(key, credentialsId);
    const entry = { access, credentials: Promise.resolve(credentials), renewAt: halfwayTo(credentials) };
    this.#storeToEntry.set(storeKey({ ...parseCloudUrl(access.directory), credentialsId }), entry);
    return credentialsId;
  }

  /** Returns undefined for an unknown id. Credentials are renewed after half of their lifetime. */
  settings<Service extends CloudService>(store: StoreId<Service>): Promise<SettingsOf<Service>> | undefined {
    const entry = this.#storeToEntry.get(storeKey(store));
    if (entry === undefined) return undefined;
    if (Date.now() >= entry.renewAt) entry.credentials = this.#renew(entry);
    return entry.credentials.then(({ settings }) => settings() as Promise<SettingsOf<Service>>);
  }

  /** Makes the next request for these credentials ask the catalog for new ones. */
  expire(store: StoreId): void {
    const entry = this.#storeToEntry.get(storeKey(store));
    if (entry !== undefined) entry.renewAt = 0;
  }

  async #renew(entry: Entry): Promise<Credentials> {
    const { directory, renew } = entry.access;
    // Concurrent requests share this renewal. If it fails, the next request tries again.
    entry.renewAt = Number.POSITIVE_INFINITY;
    let credentials: Credentials | undefined;
    try {
      credentials = this.#parse(directory, await renew());
    } finally {
      entry.renewAt = credentials === undefined ? 0 : halfwayTo(credentials);
    }
    if (credentials !== undefined) return credentials;
    throw new VolleyError("UNAUTHORIZED", `the catalog no longer vends credentials for ${directory}`);
  }

  #parse(directory: string, properties: Properties): Credentials | undefined {
    const { service, account } = parseCloudUrl(directory);
    return PARSERS[service](properties, this.#options, account);
  }
}

function halfwayTo({ expiresAt }: Credentials): number {
  return (Date.now() + expiresAt) / 2;
}
