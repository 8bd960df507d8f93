/** Sends requests to S3 and converts their failures to VolleyErrors. */

import { setMaxListeners } from "node:events";
import type { S3 } from "@aws-sdk/client-s3";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { S3Settings } from "@volley/engine/wire/s3-settings.js";
import { fileChanged, networkReason } from "../file-errors.js";
import { isTemporaryStatus, retryRequest, temporary, unanswered } from "../retry-request.js";
import { parseS3Url } from "./s3-url.js";
import { createClient } from "./sdk.js";

const CONNECT_TIMEOUT_MS = 10_000;
const IDLE_TIMEOUT_MS = 120_000;

export interface S3Request<T, F> {
  /** The URL of the object or directory. */
  readonly path: string;
  readonly isWrite?: boolean;
  /** Aborting it ends the retries. */
  readonly signal?: AbortSignal | undefined;
  /** It is called again after a temporary failure. */
  send(s3: S3, object: { Bucket: string; Key: string }): Promise<T>;
  /** The results for HTTP statuses that are not failures, such as 404. A missing bucket always fails. */
  readonly onStatus?: Readonly<Record<number, F>>;
}

export class S3Connection {
  readonly #settings: () => Promise<S3Settings>;
  #client: Promise<S3> | undefined;
  #closed = new AbortController();
  /** False for AWS itself. It is known once a request has been sent. */
  hasCustomEndpoint = false;

  constructor(settings: () => Promise<S3Settings>) {
    this.#settings = settings;
  }

  request<T, F = never>(request: S3Request<T, F>): Promise<T | F> {
    // Each waiting request listens to the signal.
    setMaxListeners(0, this.#closed.signal);
    return retryRequest(() => this.#requestOnce(request), request.signal ?? this.#closed.signal);
  }

  async #requestOnce<T, F>({ path, isWrite = false, send, onStatus = {} }: S3Request<T, F>): Promise<T | F> {
    const object = parseS3Url(path);
    this.#client ??= this.#connect().catch((error: unknown) => {
      this.#client = undefined;
      throw error;
    });
    const client = await this.#client;
    try {
      return await send(client, object);
    } catch (error) {
      if (VolleyError.is(error)) throw error;
      const { name, $metadata } = error as Error & { $metadata?: { httpStatusCode?: number } };
      const status = $metadata?.httpStatusCode ?? 0;
      if (name !== "NoSuchBucket" && status in onStatus) return onStatus[status] as F;
      throw requestError(error as Error, status, path, isWrite);
    }
  }

  close(): void {
    this.#closed.abort();
    this.#closed = new AbortController();
    // A failure to connect has been reported by the request that caused it.
    this.#client?.then((client) => client.destroy()).catch(() => {});
    this.#client = undefined;
  }

  async #connect(): Promise<S3> {
    const { endpoint, region, forcePathStyle } = await this.#settings();
    this.hasCustomEndpoint = endpoint !== undefined;
    return createClient({
      ...(endpoint === undefined ? {} : { endpoint }),
      region,
      forcePathStyle,
      credentials: () => this.#credentials(),
      followRegionRedirects: true,
      // The SDK's own retry corrects a skewed clock. It gives up within a second, and does not cover reading the body.
      maxAttempts: 2,
      // Several S3-compatible servers reject the SDK's optional checksums. The signature already covers the body.
      requestChecksumCalculation: "WHEN_REQUIRED",
      responseChecksumValidation: "WHEN_REQUIRED",
      requestHandler: { connectionTimeout: CONNECT_TIMEOUT_MS, socketTimeout: IDLE_TIMEOUT_MS },
    });
  }

  async #credentials() {
    const { accessKeyId, secretAccessKey, sessionToken, expiresAt } = (await this.#settings()).credentials;
    return {
      accessKeyId,
      secretAccessKey,
      ...(sessionToken === undefined ? {} : { sessionToken }),
      ...(expiresAt === undefined ? {} : { expiration: new Date(expiresAt) }),
    };
  }
}

/** The SDK's error is not kept as the cause, because it can contain the signed request with its session token. */
function requestError(error: Error, status: number, path: string, isWrite: boolean): VolleyError {
  const details = { path };
  const action = `cannot ${isWrite ? "write" : "read"} ${path}`;
  if (error.name === "NoSuchBucket")
    return new VolleyError("FILE_NOT_FOUND", `${action}: there is no bucket ${parseS3Url(path).Bucket}`, { details });
  const response = `S3 responded with status ${status}${/^Unknown|^\d+$/.test(error.name) ? "" : ` (${error.name})`}`;
  if (status === 401 || status === 403 || /^(Expired|Invalid)Token/.test(error.name))
    return new VolleyError("UNAUTHORIZED", `${action}: ${response}. Check the credentials and their permissions`, {
      details,
    });
  if (!isWrite && status === 404) return new VolleyError("FILE_NOT_FOUND", `there is no file ${path}`, { details });
  if (!isWrite && status === 412) return fileChanged(path);
  const reason = status === 0 ? networkReason(error) : `${response}: ${error.message}`;
  const failure = new VolleyError(isWrite ? "OUTPUT_FAILED" : "FILE_UNREADABLE", `${action}: ${reason}`, { details });
  if (status === 0) return unanswered(failure, error);
  // A successful status fails if the body is cut off. S3 reports an upload that stalled with status 400.
  return isTemporaryStatus(status) || status < 300 || error.name === "RequestTimeout" ? temporary(failure) : failure;
}
