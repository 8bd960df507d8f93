/** Sends requests with a vendor's SDK: renews its credentials, repeats temporary failures and converts errors. */

import { setMaxListeners } from "node:events";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { withoutSecrets } from "@volley/engine/lib/locations.js";
import { fileChanged, networkReason } from "../file-errors.js";
import { isTemporaryStatus, retryRequest, temporary, unanswered } from "../retry-request.js";
import { type CloudUrl, parseCloudUrl } from "./cloud-url.js";

/** Credentials are renewed this long before they expire, which is after the vendors' own libraries have new ones. */
const RENEW_BEFORE_MS = 90_000;
/** The limits on one request, after which it is repeated. */
const METADATA_TIMEOUT_MS = 20_000;
const TRANSFER_TIMEOUT_MS = 300_000;

/** What an SDK's error says about the response. */
export interface Failure {
  /** 0 if there was no response. */
  readonly status: number;
  /** The service's own error code, such as `AccessDenied`. */
  readonly code?: string | undefined;
  readonly isMissingBucket?: boolean;
  /** Set these if the status alone does not say so. */
  readonly isDenied?: boolean;
  readonly isTemporary?: boolean;
}

export interface Vendor<Sdk> {
  /** The service's name in messages. */
  readonly name: string;
  readonly bucketNoun: "bucket" | "container";
  /** Whether the SDK notices a stalled connection itself. */
  readonly hasTimeouts?: boolean;
  /** It is called again shortly before `expiresAt`, in epoch milliseconds. */
  connect(): Promise<{ readonly sdk: Sdk; readonly expiresAt?: number | undefined }>;
  describe(error: Error): Failure;
  destroy?(sdk: Sdk): void;
}

export interface CloudRequest<Sdk, T, F> {
  /** The URL of the object or directory. */
  readonly path: string;
  readonly isWrite?: boolean;
  /** Whether the request moves an object's contents, and so may take long. */
  readonly isTransfer?: boolean;
  /** Aborting it ends the retries. */
  readonly signal?: AbortSignal | undefined;
  /** It is called again after a temporary failure. `signal` is aborted if the request is cancelled or stalls. */
  send(sdk: Sdk, url: CloudUrl, signal: AbortSignal): Promise<T>;
  /** The results for HTTP statuses that are not failures, such as 404. A missing bucket always fails. */
  readonly onStatus?: Readonly<Record<number, F>>;
}

export class Connection<Sdk> {
  readonly #vendor: Vendor<Sdk>;
  #connected: ReturnType<Vendor<Sdk>["connect"]> | undefined;
  #closed = new AbortController();

  constructor(vendor: Vendor<Sdk>) {
    this.#vendor = vendor;
  }

  request<T, F = never>(request: CloudRequest<Sdk, T, F>): Promise<T | F> {
    // Each waiting request listens to the signal.
    setMaxListeners(0, this.#closed.signal);
    return retryRequest(() => this.#requestOnce(request), request.signal ?? this.#closed.signal);
  }

  close(): void {
    this.#closed.abort();
    this.#closed = new AbortController();
    // A failure to connect has been reported by the request that caused it.
    this.#connected?.then(({ sdk }) => this.#vendor.destroy?.(sdk)).catch(() => {});
    this.#connected = undefined;
  }

  async #requestOnce<T, F>(request: CloudRequest<Sdk, T, F>): Promise<T | F> {
    const { path, isWrite = false, onStatus = {} } = request;
    const url = parseCloudUrl(path);
    const sdk = await this.#sdk();
    try {
      return await this.#withTimeout((signal) => request.send(sdk, url, signal), request);
    } catch (error) {
      if (VolleyError.is(error)) throw error;
      const failure = this.#vendor.describe(error as Error);
      if (failure.isMissingBucket !== true && failure.status in onStatus) return onStatus[failure.status] as F;
      throw this.#requestError(error as Error, failure, path, isWrite);
    }
  }

  async #withTimeout<T>(
    send: (signal: AbortSignal) => Promise<T>,
    { signal: cancelled, isTransfer }: CloudRequest<Sdk, T, unknown>,
  ): Promise<T> {
    const timeoutMs = isTransfer === true ? TRANSFER_TIMEOUT_MS : METADATA_TIMEOUT_MS;
    const controller = new AbortController();
    const abort = () => controller.abort();
    cancelled?.addEventListener("abort", abort);
    let timer: NodeJS.Timeout | undefined;
    const stalled = new Promise<never>((_, reject) => {
      if (this.#vendor.hasTimeouts === true) return;
      timer = setTimeout(() => {
        reject(new Error(`the request did not end within ${timeoutMs / 1000} s`));
        abort();
      }, timeoutMs).unref();
    });
    try {
      cancelled?.throwIfAborted();
      return await Promise.race([send(controller.signal), stalled]);
    } finally {
      clearTimeout(timer);
      cancelled?.removeEventListener("abort", abort);
    }
  }

  async #sdk(): Promise<Sdk> {
    const current = this.#connected ?? this.#connect();
    const { sdk, expiresAt = Number.POSITIVE_INFINITY } = await current;
    if (expiresAt - Date.now() > RENEW_BEFORE_MS) return sdk;
    return (await (this.#connected === current || this.#connected === undefined ? this.#connect() : this.#connected))
      .sdk;
  }

  #connect() {
    this.#connected = this.#vendor.connect().catch((error: unknown) => {
      this.#connected = undefined;
      throw error;
    });
    return this.#connected;
  }

  /** The SDK's error is not kept as the cause, because it can contain the request with its token. */
  #requestError(error: Error, failure: Failure, path: string, isWrite: boolean): VolleyError {
    const { status, code } = failure;
    const { name, bucketNoun } = this.#vendor;
    const details = { path };
    const action = `cannot ${isWrite ? "write" : "read"} ${path}`;
    if (failure.isMissingBucket === true) {
      const message = `${action}: there is no ${bucketNoun} ${parseCloudUrl(path).bucket}`;
      return new VolleyError("FILE_NOT_FOUND", message, { details });
    }
    const response = `${name} responded with status ${status}${code === undefined ? "" : ` (${code})`}`;
    if (status === 401 || status === 403 || failure.isDenied === true) {
      const message = `${action}: ${response}. Check the credentials and their permissions`;
      return new VolleyError("UNAUTHORIZED", message, { details });
    }
    if (!isWrite && status === 404) return new VolleyError("FILE_NOT_FOUND", `there is no file ${path}`, { details });
    if (!isWrite && (status === 412 || status === 416)) return fileChanged(path);
    const reason =
      status === 0 ? networkReason(error) : `${response}: ${withoutSecrets(error.message.split("\n")[0]!)}`;
    const result = new VolleyError(isWrite ? "OUTPUT_FAILED" : "FILE_UNREADABLE", `${action}: ${reason}`, { details });
    // A successful status fails if the body is cut off.
    if (failure.isTemporary === true || (status > 0 && status < 300) || isTemporaryStatus(status))
      return temporary(result);
    return status === 0 ? unanswered(result, error) : result;
  }
}
