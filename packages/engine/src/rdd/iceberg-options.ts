/** The options that `icebergTable` and `session.read.iceberg` have in common. */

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
