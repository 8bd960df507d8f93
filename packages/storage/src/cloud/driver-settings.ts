import { VolleyError } from "@volley/engine/lib/errors.js";
import type { CloudService, SettingsOf, SettingsSource, StoreOptions } from "@volley/engine/wire/store-settings.js";
import { AZURE_PACKAGE, azureSettingsResolver } from "./azure-settings.js";
import { gcsSettingsResolver } from "./gcs-settings.js";
import { S3_PACKAGE, s3SettingsResolver } from "./s3-settings.js";
import type { VendedCredentials } from "./vended-credentials.js";

/** The SDK that an executor needs for each service. Only the driver uses Google's. */
export const SDK_PACKAGES: Readonly<Record<CloudService, string | undefined>> = {
  s3: S3_PACKAGE,
  gcs: undefined,
  azure: AZURE_PACKAGE,
};

/** Finds the settings and credentials of each store on this machine, in its vendor's usual way. */
export function driverSettings({ s3, gcs, azure }: StoreOptions, vended?: VendedCredentials): SettingsSource {
  const resolvers: { [Service in CloudService]: (account: string | undefined) => Promise<SettingsOf<Service>> } = {
    s3: s3SettingsResolver(s3),
    gcs: gcsSettingsResolver(gcs),
    azure: azureSettingsResolver(azure),
  };
  return (store) =>
    store.credentialsId === undefined
      ? resolvers[store.service](store.account)
      : (vended?.settings(store) ??
        Promise.reject(new VolleyError("UNAUTHORIZED", "no catalog has vended these credentials")));
}
