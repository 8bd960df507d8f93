/** HTTP client that fetches blocks and shuffle segments from other executors, and pushes blocks to them. */

import type { Readable } from "node:stream";
import { crc32 as zlibCrc32 } from "node:zlib";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { sharedPools } from "@volley/engine/lib/memory/executor-size.js";
import type { ExecutorConfig } from "@volley/engine/wire/executor-config.js";
import { CRC_HEADER } from "@volley/engine/wire/limits.js";
import type { ExecutorAddress, SegmentsRequest } from "@volley/engine/wire/messages.js";
import { requestHeaders } from "@volley/engine/wire/request-headers.js";
import { clientTls } from "@volley/engine/wire/tls.js";
import { type Dispatcher, Pool } from "undici";
import { isReset, readInto, readShared } from "./driver-client.js";

const crc32 = zlibCrc32 as (bytes: Uint8Array) => number;

const HEADERS_TIMEOUT_MS = 15_000;
/** The maximum time between two chunks of a response body. */
const BODY_TIMEOUT_MS = 15_000;
const CONNECT_TIMEOUT_MS = 5_000;
const KEEP_ALIVE_MS = 30_000;

export interface BlockUpload {
  readonly length: number;
  /** The checksum of the whole body. Omitted if the body contains checksums for its parts. */
  readonly crc32?: number | undefined;
  /** Opens a stream from the first byte. Called again if the first attempt hit a closed socket. */
  open(): Readable;
}

type Config = Pick<ExecutorConfig, "driverUrl" | "secret" | "applicationId" | "tls" | "slots">;

export class BlockClient {
  readonly #config: Config;
  readonly #originToPool = new Map<string, Pool>();

  constructor(config: Config) {
    this.#config = config;
  }

  /**
   * Fetches the body of a reply with segments into shared memory. The slot that reads it checks it. Throws
   * FETCH_FAILED, whose `cause` is the network's error if the executor could not be reached.
   */
  async segments(address: ExecutorAddress, request: SegmentsRequest): Promise<Uint8Array> {
    const response = await this.#request(address, {
      method: "POST",
      path: "/v1/segments",
      headers: { ...this.#headersFor(address), "content-type": "application/json" },
      body: JSON.stringify(request),
    });
    return readShared(response, lengthOf(response), "a reply with segments").catch((error: unknown) => {
      throw VolleyError.is(error, "FETCH_FAILED") ? this.#unreachable(address, error.cause) : error;
    });
  }

  /** Fetches a block into shared memory. Returns undefined if the executor does not have it. */
  async block(address: ExecutorAddress, name: string): Promise<Uint8Array | undefined> {
    const response = await this.#request(
      address,
      { method: "GET", path: `/v1/blocks/${name}`, headers: this.#headersFor(address) },
      [404],
    );
    if (response.statusCode === 404) {
      await response.body.dump();
      return undefined;
    }
    return readShared(response, lengthOf(response), name);
  }

  /** Fills `target` with a range of a block. Throws if the range is missing or arrives corrupted. */
  async part(address: ExecutorAddress, path: string, target: Uint8Array, checksum: number): Promise<void> {
    const headers = this.#headersFor(address);
    await readInto(await this.#request(address, { method: "GET", path, headers }), target, path, checksum);
  }

  /** Sends a replica to another executor. */
  async put(address: ExecutorAddress, name: string, bytes: Uint8Array, level: string): Promise<void> {
    const response = await this.#request(address, {
      method: "PUT",
      path: `/v1/blocks/${name}?level=${level}`,
      headers: {
        ...this.#headersFor(address),
        "content-type": "application/octet-stream",
        [CRC_HEADER]: String(crc32(bytes)),
      },
      body: bytes,
    });
    await response.body.dump();
  }

  /** Streams a stored block to another executor and returns the HTTP status. Throws if there is no response. */
  async upload(address: ExecutorAddress, path: string, body: BlockUpload): Promise<number> {
    const pool = this.#poolOf(address);
    const headers = {
      ...this.#headersFor(address),
      "content-type": "application/octet-stream",
      "content-length": String(body.length),
      ...(body.crc32 === undefined ? {} : { [CRC_HEADER]: String(body.crc32) }),
    };
    const response = await this.#retryOnReset(address, () =>
      pool.request({ method: "PUT", path, headers, body: body.open() }),
    );
    await response.body.dump();
    return response.statusCode;
  }

  async close(): Promise<void> {
    await Promise.all([...this.#originToPool.values()].map((pool) => pool.destroy()));
  }

  async #request(
    address: ExecutorAddress,
    options: Dispatcher.RequestOptions,
    acceptedStatuses: readonly number[] = [],
  ): Promise<Dispatcher.ResponseData> {
    const pool = this.#poolOf(address);
    const response = await this.#retryOnReset(address, () => pool.request(options));
    if (response.statusCode === 200 || acceptedStatuses.includes(response.statusCode)) return response;
    await response.body.dump();
    throw new VolleyError(
      "FETCH_FAILED",
      `executor ${address.executorId} at ${this.#authorityOf(address)} responded with status ${response.statusCode}`,
    );
  }

  async #retryOnReset<T>(address: ExecutorAddress, call: () => Promise<T>): Promise<T> {
    try {
      try {
        return await call();
      } catch (error) {
        if (!isReset(error)) throw error;
        return await call();
      }
    } catch (cause) {
      throw this.#unreachable(address, cause);
    }
  }

  #unreachable(address: ExecutorAddress, cause: unknown): VolleyError {
    const { message, code } = cause as NodeJS.ErrnoException;
    const executor = `executor ${address.executorId} at ${this.#authorityOf(address)}`;
    return new VolleyError("FETCH_FAILED", `${executor} is not responding: ${message || code}`, { cause });
  }

  #headersFor({ incarnation }: ExecutorAddress) {
    return requestHeaders(this.#config, incarnation);
  }

  /** Returns the `host:port` that this executor dials. */
  #authorityOf({ host, port, isBesideDriver }: ExecutorAddress): string {
    if (isBesideDriver === true) return `${new URL(this.#config.driverUrl).hostname}:${port}`;
    return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
  }

  #poolOf(address: ExecutorAddress): Pool {
    const { tls } = this.#config;
    const origin = `${tls === undefined ? "http" : "https"}://${this.#authorityOf(address)}`;
    let pool = this.#originToPool.get(origin);
    if (pool === undefined) {
      pool = new Pool(origin, {
        connections: sharedPools(this.#config.slots).connections,
        pipelining: 1,
        headersTimeout: HEADERS_TIMEOUT_MS,
        bodyTimeout: BODY_TIMEOUT_MS,
        keepAliveTimeout: KEEP_ALIVE_MS,
        connect: { timeout: CONNECT_TIMEOUT_MS, ...(tls === undefined ? {} : clientTls(tls)) },
      });
      this.#originToPool.set(origin, pool);
    }
    return pool;
  }
}

function lengthOf(response: Dispatcher.ResponseData): number {
  const length = Number(response.headers["content-length"]);
  if (!Number.isSafeInteger(length)) throw new VolleyError("PROTOCOL", "a reply has no length");
  return length;
}
