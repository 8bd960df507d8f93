/**
 * Sends each request to the region of its bucket. The SDK's own option forgets a redirect, so that every body is sent twice,
 * and does not follow the status 400 that HEAD gets for a bucket in an opt-in region.
 *
 * @see https://github.com/boto/botocore/pull/3303
 */

import type { S3 } from "@aws-sdk/client-s3";

interface S3Error extends Error {
  readonly $metadata?: { readonly httpStatusCode?: number };
  readonly $response?: { readonly headers?: Readonly<Record<string, string | undefined>> };
}

/** The SDK makes up these names for an answer without an error code, such as that to HEAD. */
export function errorCodeOf({ name }: Error): string | undefined {
  return /^Unknown|^Error$|^\d+$/.test(name) ? undefined : name;
}

export class RegionalClients {
  readonly #defaultRegion: string;
  readonly #create: (region: string) => S3;
  readonly #regionToClient = new Map<string, S3>();
  /** The buckets that have answered or named their region. */
  readonly #bucketToRegion = new Map<string, string>();
  readonly #seenErrors = new WeakSet<Error>();
  /** Clients that take no further requests, but may still have some. */
  readonly #retired: S3[] = [];

  constructor(defaultRegion: string, create: (region: string) => S3) {
    this.#defaultRegion = defaultRegion;
    this.#create = create;
    // A missing SDK is an error of the connection, and not of a request.
    this.#clientOf(defaultRegion);
  }

  async send<T>(bucket: string, send: (s3: S3) => Promise<T>): Promise<T> {
    const region = this.#bucketToRegion.get(bucket) ?? this.#defaultRegion;
    const client = this.#clientOf(region);
    try {
      const result = await send(client);
      if (!this.#bucketToRegion.has(bucket)) this.#bucketToRegion.set(bucket, region);
      return result;
    } catch (error) {
      this.#retireIfStuck(client, region, error as Error);
      const actual = await this.#redirectOf(error as S3Error, bucket);
      if (actual === undefined || actual === region) throw error;
      this.#bucketToRegion.set(bucket, actual);
      return send(this.#clientOf(actual));
    }
  }

  destroy(): void {
    for (const client of [...this.#regionToClient.values(), ...this.#retired]) client.destroy();
  }

  /** SDK 3.1194 caches a failure to create the session of a directory bucket, and throws that same error for every later request. */
  #retireIfStuck(client: S3, region: string, error: Error): void {
    if (this.#seenErrors.has(error) && this.#regionToClient.get(region) === client) {
      this.#regionToClient.delete(region);
      this.#retired.push(client);
    }
    this.#seenErrors.add(error);
  }

  /** Returns the bucket's region if the error may be due to another one. */
  async #redirectOf(error: S3Error, bucket: string): Promise<string | undefined> {
    const status = error.$metadata?.httpStatusCode;
    if (status !== 301 && status !== 400) return undefined;
    const known = regionOf(error) ?? this.#bucketToRegion.get(bucket);
    const code = errorCodeOf(error);
    const mayRedirect = status === 301 || code === undefined || code === "IllegalLocationConstraintException";
    if (known !== undefined || !mayRedirect) return known;
    try {
      return (await this.#clientOf(this.#defaultRegion).headBucket({ Bucket: bucket })).BucketRegion;
    } catch (answer) {
      // HeadBucket names the region even if it fails.
      const status = (answer as S3Error).$metadata?.httpStatusCode;
      if (status === undefined || status >= 500) throw answer;
      return regionOf(answer as S3Error);
    }
  }

  #clientOf(region: string): S3 {
    const client = this.#regionToClient.get(region) ?? this.#create(region);
    this.#regionToClient.set(region, client);
    return client;
  }
}

function regionOf({ $response }: S3Error): string | undefined {
  return $response?.headers?.["x-amz-bucket-region"];
}
