/** The URLs of cloud object stores. Keys are literal, without percent escapes, as in the vendors' command-line tools. */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { withoutSecrets } from "@volley/engine/lib/files/locations.js";
import type { CloudService, StoreId } from "@volley/engine/wire/store-settings.js";

export interface CloudUrl extends StoreId {
  /** The normalized URL of the bucket. */
  readonly root: string;
  /** The bucket or, in Azure, the container. */
  readonly bucket: string;
  readonly key: string;
}

interface Scheme {
  readonly service: CloudService;
  readonly scheme: string;
  /** Captures the bucket, and the account if there is one. */
  readonly authority: RegExp;
  readonly example: string;
}

const BUCKET = /^(\w[\w.-]*)$/;
const S3: Scheme = { service: "s3", scheme: "s3", authority: BUCKET, example: "bucket" };
const ABFSS: Scheme = {
  service: "azure",
  scheme: "abfss",
  // Access tokens are sent to this host, so it must be one of Microsoft's.
  authority: /^([a-z0-9$-]+)@([a-z0-9]+\.(?:dfs|blob)\.core\.(?:windows\.net|chinacloudapi\.cn|usgovcloudapi\.net))$/,
  example: "container@account.dfs.core.windows.net",
};
const SCHEMES: Readonly<Record<string, Scheme>> = {
  s3: S3,
  s3a: S3,
  gs: { service: "gcs", scheme: "gs", authority: BUCKET, example: "bucket" },
  az: { service: "azure", scheme: "az", authority: /^([a-z0-9$-]+)$/, example: "container" },
  abfs: ABFSS,
  abfss: ABFSS,
};

/** Splits a URL for which `isCloudUrl` holds. Throws INVALID_ARGUMENT if its bucket is not valid. */
export function parseCloudUrl(url: string): CloudUrl {
  const [, written = "", authority = "", key = ""] = /^(\w+):\/\/([^/]*)(?:\/(.*))?$/s.exec(url) ?? [];
  const { service, scheme, authority: pattern, example } = SCHEMES[written.toLowerCase()] ?? S3;
  const [, bucket, account] = pattern.exec(authority) ?? [];
  if (bucket !== undefined) return { service, account, root: `${scheme}://${authority}`, bucket, key };
  throw new VolleyError(
    "INVALID_ARGUMENT",
    `${withoutSecrets(url)} is not a valid URL. Write ${scheme}://${example}/key, without credentials or wildcards before the key`,
  );
}

/** Returns the URL with the usual name of its scheme, and without trailing slashes. */
export function normalizeCloudUrl(url: string): string {
  const { root, key } = parseCloudUrl(url);
  return `${root}/${key}`.replace(/\/+$/, "");
}

/** Returns a text that is equal for the URLs that share credentials. */
export function storeKey({ service, account = "", credentialsId = "" }: StoreId): string {
  return JSON.stringify([service, account, credentialsId]);
}
