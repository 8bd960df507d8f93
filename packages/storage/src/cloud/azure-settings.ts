/** Loads Azure's SDK, which is an optional peer dependency, and finds the driver's credentials with it. */

import type { TokenCredential } from "@azure/identity";
import type { StorageSharedKeyCredential } from "@azure/storage-blob";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { AzureOptions, AzureSettings } from "@volley/engine/wire/store-settings.js";
import { requirePeer } from "../peers/require-peer.js";

export const AZURE_PACKAGE = "@azure/storage-blob";
const SCOPE = "https://storage.azure.com/.default";
const SIGNATURE_MS = 3_600_000;

export function loadAzureSdk(): typeof import("@azure/storage-blob") {
  return requirePeer(AZURE_PACKAGE, "Reading and writing abfss:// and az:// URLs");
}

/** An account that the options or the environment describe. */
interface Configured {
  readonly account?: string | undefined;
  readonly endpoint?: string | undefined;
  readonly key?: string | StorageSharedKeyCredential | undefined;
  readonly sasToken?: string | undefined;
}

/**
 * Returns a function that finds the credentials for the account with this host name or, without one, for the configured
 * account. It tries the options, the `AZURE_STORAGE_*` variables, and Microsoft Entra ID.
 */
export function azureSettingsResolver(
  options: AzureOptions = {},
): (host: string | undefined) => Promise<AzureSettings> {
  let identity: TokenCredential | undefined;
  return async (host) => {
    const sdk = loadAzureSdk();
    const named = host?.split(".")[0];
    const found = configuredAccount(options);
    // A key or a signature belongs to one account, and must not be sent to another.
    const configured = named === undefined || (found.account ?? named) === named ? found : {};
    const { account = named, key, sasToken } = configured;
    const defaultHost = host?.replace(".dfs.", ".blob.") ?? (account && `${account}.blob.core.windows.net`);
    const endpoint = (configured.endpoint ?? (defaultHost && `https://${defaultHost}`))?.replace(/\/+$/, "");
    if (endpoint === undefined || (key !== undefined && account === undefined))
      throw new VolleyError(
        "INVALID_OPTION",
        "an az:// URL does not name its storage account. Set AZURE_STORAGE_ACCOUNT or the option azure.account, " +
          "or write abfss://container@account.dfs.core.windows.net/key",
      );
    if (sasToken !== undefined) return { endpoint, sasToken: sasToken.replace(/^\?/, "") };
    if (key !== undefined)
      return { endpoint, ...sign(typeof key === "string" ? new sdk.StorageSharedKeyCredential(account!, key) : key) };
    try {
      identity ??= new (requirePeer<typeof import("@azure/identity")>(
        "@azure/identity",
        "Signing in with Microsoft Entra ID",
      ).DefaultAzureCredential)();
      const { token, expiresOnTimestamp } = (await identity.getToken(SCOPE))!;
      return { endpoint, accessToken: token, expiresAt: expiresOnTimestamp };
    } catch (error) {
      const reason = VolleyError.is(error) ? error.message : "Run `az login`, or give the machine a managed identity";
      throw new VolleyError(
        "UNAUTHORIZED",
        `no Azure credentials were found for ${endpoint}. Set AZURE_STORAGE_KEY, AZURE_STORAGE_SAS_TOKEN or the option azure, or use Microsoft Entra ID. ${reason}`,
      );
    }
  };
}

function configuredAccount({ accountKey, ...options }: AzureOptions): Configured {
  const variable = (...names: string[]) => names.map((name) => process.env[`AZURE_STORAGE_${name}`]).find(Boolean);
  const connectionString = variable("CONNECTION_STRING");
  const inherited: Configured =
    connectionString !== undefined
      ? parseConnectionString(connectionString)
      : {
          account: variable("ACCOUNT", "ACCOUNT_NAME"),
          key: variable("KEY", "ACCOUNT_KEY"),
          sasToken: variable("SAS_TOKEN"),
        };
  const isSameAccount = options.account === undefined || (inherited.account ?? options.account) === options.account;
  const defaults = isSameAccount ? inherited : {};
  const credentials =
    (accountKey ?? options.sasToken) === undefined ? defaults : { key: accountKey, sasToken: options.sasToken };
  return {
    ...credentials,
    account: options.account ?? defaults.account,
    endpoint: options.endpoint ?? defaults.endpoint,
  };
}

function parseConnectionString(text: string): Configured {
  const { BlobServiceClient, StorageSharedKeyCredential } = loadAzureSdk();
  try {
    const { url, accountName, credential } = BlobServiceClient.fromConnectionString(text);
    const [endpoint, sasToken] = url.split("?");
    const key = credential instanceof StorageSharedKeyCredential ? credential : undefined;
    return { account: accountName || undefined, endpoint, key, sasToken };
  } catch {
    // The SDK's message can quote the string, which contains the key.
    throw new VolleyError("INVALID_OPTION", "AZURE_STORAGE_CONNECTION_STRING is not a valid connection string");
  }
}

/** Creates a shared access signature for the account's blobs, so that its key never leaves the driver. */
function sign(key: StorageSharedKeyCredential): { sasToken: string; expiresAt: number } {
  const { AccountSASPermissions, generateAccountSASQueryParameters } = loadAzureSdk();
  const expiresAt = Date.now() + SIGNATURE_MS;
  const values = { permissions: AccountSASPermissions.parse("rwdlc"), services: "b", resourceTypes: "co" };
  const signature = generateAccountSASQueryParameters({ ...values, expiresOn: new Date(expiresAt) }, key);
  return { sasToken: signature.toString(), expiresAt };
}
