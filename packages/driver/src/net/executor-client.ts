/**
 * The driver's HTTP client for one executor. All calls are idempotent (duplicates are detected by epoch and seq), so a
 * call whose socket was reset is retried on another socket. Executors respond immediately, so a call without a
 * response after HEADERS_TIMEOUT_MS has failed.
 */
import { crc32 } from "node:zlib";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { decodeFrames, encodeFrames, FRAMES_TYPE } from "@volley/engine/wire/frames.js";
import { parseBoundedJson } from "@volley/engine/wire/json-depth.js";
import { CRC_HEADER, REPORT_BYTES_MAX } from "@volley/engine/wire/limits.js";
import {
  type DrainReply,
  DrainReplySchema,
  type DrainRequest,
  type ExecutorAddress,
  type InspectReply,
  InspectReplySchema,
  type InspectRequest,
  type KillRequest,
  type LaunchReply,
  LaunchReplySchema,
  type LaunchRequest,
  type RemoveRequest,
  type StopRequest,
} from "@volley/engine/wire/messages.js";
import { type ApplicationCredentials, requestHeaders } from "@volley/engine/wire/request-headers.js";
import { CLOSED_HINT, clientTls, type Tls, tlsRejectionReason } from "@volley/engine/wire/tls.js";
import { type Dispatcher, Pool } from "undici";

const HEADERS_TIMEOUT_MS = 15_000;
/** Applies between two chunks of a body, not to the whole body. */
const BODY_TIMEOUT_MS = 15_000;
const CONNECT_TIMEOUT_MS = 5_000;
/** Below the server's 72 s, so that no request goes out on a socket that the server is closing. */
const KEEP_ALIVE_MS = 30_000;
/** One connection for control messages, which are sent sequentially, and the rest for fetching results. */
const CONNECTIONS_MAX = 5;
/**
 * A process that exits closes its sockets one by one. Each pooled connection can be reset, and then one more that its
 * listening socket has accepted meanwhile. Only the retry after those is sure to be refused, which shows the exit.
 */
const RESET_RETRIES_MAX = CONNECTIONS_MAX + 1;

export class ExecutorClient {
  readonly address: ExecutorAddress;
  readonly #pool: Pool;
  readonly #headers: Readonly<Record<string, string>>;

  readonly #hasTls: boolean;

  constructor(address: ExecutorAddress, credentials: ApplicationCredentials, tls?: Tls) {
    this.address = address;
    this.#hasTls = tls !== undefined;
    this.#headers = requestHeaders(credentials, address.incarnation);
    // Only a certificate needs the machine's name, which may not resolve here.
    const name = address.isBesideDriver === true && !(tls !== undefined && "cert" in tls) ? "127.0.0.1" : address.host;
    const host = name.includes(":") ? `[${name}]` : name;
    this.#pool = new Pool(`${tls === undefined ? "http" : "https"}://${host}:${address.port}`, {
      connections: CONNECTIONS_MAX,
      pipelining: 1,
      headersTimeout: HEADERS_TIMEOUT_MS,
      bodyTimeout: BODY_TIMEOUT_MS,
      connect: { timeout: CONNECT_TIMEOUT_MS, ...(tls === undefined ? {} : clientTls(tls)) },
      keepAliveTimeout: KEEP_ALIVE_MS,
    });
  }

  /**
   * Resolves once the executor has received the tasks, without waiting for them to finish. The reply includes a report
   * if they finished almost immediately.
   */
  async launch(
    request: LaunchRequest,
    frames: readonly Uint8Array[],
  ): Promise<{ readonly reply: LaunchReply; readonly frames: readonly Uint8Array[] }> {
    const body = Buffer.concat(encodeFrames(JSON.stringify(request), frames));
    const answer = await this.#post("/v1/launch", body, FRAMES_TYPE);
    const { json, frames: answered } = decodeFrames(answer);
    const reply = LaunchReplySchema.safeParse(parseBoundedJson(json));
    if (!reply.success) throw this.#error("PROTOCOL", "sent an invalid reply to a launch");
    // Another process may have taken over the port after the executor died.
    if (reply.data.executorId !== this.address.executorId)
      throw this.#error("EXECUTOR_LOST", `was replaced by another executor (${reply.data.executorId})`);
    return { reply: reply.data, frames: answered };
  }

  async kill(request: KillRequest): Promise<void> {
    await this.#post("/v1/kill", JSON.stringify(request), "application/json");
  }

  async inspect(request: InspectRequest): Promise<InspectReply> {
    const body = await this.#post("/v1/inspect", JSON.stringify(request), "application/json");
    const reply = InspectReplySchema.safeParse(parseBoundedJson(Buffer.from(body).toString()));
    if (!reply.success) throw this.#error("PROTOCOL", "sent an invalid stack or profile");
    return reply.data;
  }

  async remove(request: RemoveRequest): Promise<void> {
    await this.#post("/v1/remove", JSON.stringify(request), "application/json");
  }

  async drain(request: DrainRequest): Promise<DrainReply> {
    const body = await this.#post("/v1/drain", JSON.stringify(request), "application/json");
    const reply = DrainReplySchema.safeParse(parseBoundedJson(Buffer.from(body).toString()));
    if (!reply.success) throw this.#error("PROTOCOL", "sent an invalid list of pending work");
    return reply.data;
  }

  async stop(request: StopRequest): Promise<void> {
    await this.#post("/v1/stop", JSON.stringify(request), "application/json");
  }

  /** Fetches a block and verifies its checksum. Throws BLOCK_LOST, BLOCK_CORRUPT or EXECUTOR_LOST. */
  async fetchBlock(name: string, bytesMax: number): Promise<Uint8Array> {
    const response = await this.#request({
      method: "GET",
      path: `/v1/blocks/${name}`,
      headers: this.#headers,
    });
    const length = Number(response.headers["content-length"] ?? Number.NaN);
    if (response.statusCode !== 200 || !(length <= bytesMax)) {
      await response.body.dump();
      if (response.statusCode === 200)
        throw this.#error("BLOCK_CORRUPT", `sent ${length} bytes for ${name}, but at most ${bytesMax} were expected`);
      throw this.#error("BLOCK_LOST", `has no block ${name} (status ${response.statusCode})`);
    }
    const received = await this.#guard(() => receive(response.body, length));
    const expected = response.headers[CRC_HEADER];
    if (received === undefined || (expected !== undefined && Number(expected) !== received.checksum))
      throw this.#error("BLOCK_CORRUPT", `sent ${name} with a wrong checksum`);
    return received.bytes;
  }

  /** Closes all connections. Calls in flight fail. */
  async close(): Promise<void> {
    await this.#pool.destroy();
  }

  async #post(path: string, body: Buffer | string, contentType: string): Promise<Uint8Array> {
    const response = await this.#request({
      method: "POST",
      path,
      headers: { ...this.#headers, "content-type": contentType },
      body,
    });
    const length = Number(response.headers["content-length"] ?? 0);
    if (response.statusCode === 200 && length <= REPORT_BYTES_MAX) return this.#guard(() => response.body.bytes());
    await response.body.dump();
    if (response.statusCode === 401 || response.statusCode === 403)
      throw this.#error("UNAUTHORIZED", `rejected the secret at ${path}`);
    throw this.#error(
      response.statusCode === 410 ? "EXECUTOR_LOST" : "PROTOCOL",
      `answered ${path} with status ${response.statusCode}`,
    );
  }

  async #request(options: Dispatcher.RequestOptions): Promise<Dispatcher.ResponseData> {
    const response = await this.#send(options);
    if (response.statusCode !== 408) return response;
    // The script blocked the event loop after the connection had opened, and the executor stopped waiting for the request.
    await response.body.dump();
    return this.#send(options);
  }

  async #send(options: Dispatcher.RequestOptions): Promise<Dispatcher.ResponseData> {
    for (let resets = 0; ; resets++) {
      try {
        return await this.#pool.request(options);
      } catch (error) {
        const isRefused = (error as { code?: string }).code === "ECONNREFUSED";
        if (isRefused && resets > 0) throw new ExecutorExitedMidCall(this.address, error);
        if (!isReset(error) || resets === RESET_RETRIES_MAX) throw this.#lost(error);
      }
    }
  }

  async #guard<T>(call: () => Promise<T>): Promise<T> {
    try {
      return await call();
    } catch (error) {
      throw this.#lost(error);
    }
  }

  #lost(error: unknown): VolleyError {
    const tlsProblem = tlsRejectionReason(error);
    if (tlsProblem !== undefined) return this.#error("TLS_REFUSED", `failed the TLS handshake: ${tlsProblem}`, error);
    if (this.#hasTls && isReset(error)) return this.#error("EXECUTOR_LOST", `cannot be reached: ${CLOSED_HINT}`, error);
    return this.#error(
      "EXECUTOR_LOST",
      `cannot be reached: ${error instanceof Error ? error.message : String(error)}`,
      error,
    );
  }

  #error(
    code: "PROTOCOL" | "TLS_REFUSED" | "EXECUTOR_LOST" | "BLOCK_LOST" | "BLOCK_CORRUPT" | "UNAUTHORIZED",
    what: string,
    cause?: unknown,
  ): VolleyError {
    return new VolleyError(code, `executor ${this.address.executorId} ${what}`, {
      ...(cause === undefined ? {} : { cause }),
      details: { executorId: this.address.executorId },
    });
  }
}

/**
 * The connection was reset during a call and a retry was refused. The requested work may have started and crashed the
 * process.
 */
export class ExecutorExitedMidCall extends VolleyError {
  constructor({ executorId }: ExecutorAddress, cause: unknown) {
    super("EXECUTOR_LOST", `executor ${executorId} exited before it responded`, { cause, details: { executorId } });
  }
}

/**
 * Streams a body of `length` bytes into one preallocated buffer, because concatenating chunks would double the memory
 * use. Returns undefined if the length does not match.
 */
async function receive(
  body: AsyncIterable<Uint8Array>,
  length: number,
): Promise<{ readonly bytes: Uint8Array; readonly checksum: number } | undefined> {
  const bytes = new Uint8Array(length);
  let at = 0;
  let checksum = 0;
  for await (const chunk of body) {
    if (at + chunk.byteLength > length) return undefined;
    bytes.set(chunk, at);
    checksum = crc32(chunk, checksum);
    at += chunk.byteLength;
  }
  return at === length ? { bytes, checksum } : undefined;
}

/**
 * Whether the socket was closed with a request in flight, in which case the server may or may not have processed it.
 */
function isReset(error: unknown): boolean {
  const code = (error as { code?: string }).code;
  return code === "UND_ERR_SOCKET" || code === "ECONNRESET" || code === "EPIPE";
}
