/** Loads Google's SDK, which is an optional peer dependency, and finds the driver's credentials with it. */

import type { Storage } from "@google-cloud/storage";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { GcsOptions, GcsSettings } from "@volley/engine/wire/store-settings.js";
import { requirePeer } from "../peers/require-peer.js";

const GCS_PACKAGE = "@google-cloud/storage";
const EMULATOR_VARIABLE = "STORAGE_EMULATOR_HOST";

type Auth = Storage["storageTransport"]["authClient"];

function createAuth(projectId: string | undefined): Auth {
  const sdk = requirePeer<{ Storage: typeof Storage }>(GCS_PACKAGE, "Reading and writing gs:// URLs");
  const storage = new sdk.Storage(projectId === undefined ? {} : { projectId });
  // Before version 9, the client is a property of the storage itself.
  return (storage.storageTransport ?? storage).authClient;
}

/** Returns undefined for Google's own endpoint. */
export function gcsEndpoint({ endpoint }: GcsOptions = {}): string | undefined {
  return endpoint ?? (process.env[EMULATOR_VARIABLE] || undefined)?.replace(/^(?!https?:)/, "http://");
}

/** Returns a function that gets an access token from Application Default Credentials. The SDK caches and renews it. */
export function gcsSettingsResolver({ endpoint, projectId }: GcsOptions = {}): () => Promise<GcsSettings> {
  let auth: Auth | undefined;
  return async () => {
    auth ??= createAuth(projectId);
    const { env } = process;
    const url = gcsEndpoint({ endpoint });
    const namesCredentials = Boolean(env["GOOGLE_APPLICATION_CREDENTIALS"] || env["GCE_METADATA_HOST"]);
    // An endpoint without TLS is an emulator, which must not get a developer's own token.
    if (url !== undefined && !url.startsWith("https:") && !namesCredentials) return { endpoint: url, headers: {} };
    try {
      const client = await auth.getClient();
      // The result is a plain object or a `Headers`, depending on the version.
      const headers = Object.fromEntries(new Headers(await client.getRequestHeaders()));
      return { endpoint: url, headers, expiresAt: client.credentials.expiry_date ?? 0 };
    } catch (error) {
      throw new VolleyError(
        "UNAUTHORIZED",
        `no Google credentials were found (${(error as Error).message.split("\n")[0]}). Run \`gcloud auth application-default login\`, ` +
          "or set GOOGLE_APPLICATION_CREDENTIALS. A public object can be read through its https:// URL",
      );
    }
  };
}
