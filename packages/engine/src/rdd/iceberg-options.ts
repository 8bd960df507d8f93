/** The options that `icebergTable` and `session.read.iceberg` have in common. */

import { checkOptions, type OptionRule } from "../lib/check-options.js";
import { isPlainObject } from "../lib/plain-object.js";
import { throwInvalid } from "./arguments.js";
import { DELTA_LOG_OPTIONS } from "./file-formats.js";

/** How requests to a catalog are signed with AWS Signature Version 4. */
export interface SigV4Options {
  /** The default is the region in the host name of the catalog, or else that of the context's `s3` settings. */
  readonly region?: string | undefined;
  /** The signing name. The default is "glue" or "s3tables" for the hosts of those services, and else "execute-api". */
  readonly service?: string | undefined;
}

/** An Iceberg REST catalog. Set at most one of `token`, `credential` and `sigv4`. They never leave the driver. */
export interface IcebergCatalog {
  /** The URL of the catalog, without `/v1`. */
  readonly uri: string;
  /** The name or the location of the warehouse, if the catalog has several. */
  readonly warehouse?: string | undefined;
  /** The part of request paths after `/v1`, for a catalog that does not announce it. */
  readonly prefix?: string | undefined;
  /** A bearer token. */
  readonly token?: string | undefined;
  /** "client-id:client-secret", which is exchanged for tokens with OAuth 2. */
  readonly credential?: string | undefined;
  /** The OAuth scope. The default is "catalog". */
  readonly scope?: string | undefined;
  /** The URL of the OAuth token endpoint. The default is the catalog's `/v1/oauth/tokens`. */
  readonly oauth2ServerUri?: string | undefined;
  /** Signs requests with the context's AWS credentials, as AWS Glue and S3 Tables require. */
  readonly sigv4?: boolean | SigV4Options | undefined;
  /** Further headers of each request to the catalog. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
}

/** The options of `icebergTable` and `session.read.iceberg` that concern the table's metadata. */
export interface IcebergOptions {
  /** The catalog that has the table. Without one, the table is named by the path of a metadata file. */
  readonly catalog?: IcebergCatalog | undefined;
  /** Reads this snapshot, with the schema that it had. Most ids exceed 2^53, so pass a bigint or a string. */
  readonly snapshotId?: bigint | string | number | undefined;
  /**
   * The other directories in which the table may have files. By default, reading fails with PATH_NOT_ALLOWED if the
   * metadata names a file outside the table's own directory.
   */
  readonly allowedRoots?: readonly (string | URL)[] | undefined;
}

const isHeaderValue = (value: unknown) => typeof value === "string" && /^[ -~]+$/.test(value);
const isObject = (value: unknown): value is object =>
  typeof value === "object" && value !== null && isPlainObject(value);
const isSnapshotId = (value: unknown) =>
  typeof value === "string" ? /^-?\d+$/.test(value) : typeof value === "bigint" || Number.isSafeInteger(value);

const TEXT: OptionRule = [(value) => typeof value === "string" && value !== "", "a non-empty string"];
const HTTP_URL: OptionRule = [
  (value) => typeof value === "string" && /^https?:\/\/[^/@?#]+(\/[^?#]*)?$/i.test(value) && URL.canParse(value),
  "an http:// or https:// URL without a user or a query",
];

export const ICEBERG_OPTIONS = ["catalog", "snapshotId", "allowedRoots"];

/** Returns a copy of the options. Throws INVALID_ARGUMENT unless they are valid. */
export function checkedIcebergOptions(options: IcebergOptions, method: string): IcebergOptions {
  checkOptions(options, method, {
    catalog: undefined,
    snapshotId: [isSnapshotId, "a bigint or a string of digits, because a number loses digits above 2^53"],
    allowedRoots: DELTA_LOG_OPTIONS.allowedRoots,
  });
  const { catalog, snapshotId, allowedRoots } = options;
  if (catalog !== undefined) checkCatalog(catalog, `${method}: catalog`);
  return { catalog: structuredClone(catalog), snapshotId, allowedRoots: allowedRoots?.map(String) };
}

function checkCatalog(catalog: IcebergCatalog, subject: string): void {
  const isHeader = ([name, value]: [string, unknown]) => /^[\w-]+$/.test(name) && isHeaderValue(value);
  checkOptions(
    catalog,
    subject,
    {
      uri: HTTP_URL,
      warehouse: TEXT,
      prefix: TEXT,
      token: [isHeaderValue, "a non-empty line of ASCII text"],
      credential: TEXT,
      scope: TEXT,
      oauth2ServerUri: HTTP_URL,
      sigv4: [(value) => typeof value === "boolean" || isObject(value), "true, false or { region, service }"],
      headers: [(value) => isObject(value) && Object.entries(value).every(isHeader), "an object of ASCII strings"],
    },
    { required: ["uri"], hidesValues: true },
  );
  const { token, credential, sigv4 } = catalog;
  if (typeof sigv4 === "object") checkOptions(sigv4, `${subject}.sigv4`, { region: TEXT, service: TEXT });
  if ([token, credential, sigv4].filter(Boolean).length > 1)
    throwInvalid(`${subject} takes only one of token, credential and sigv4`);
}
