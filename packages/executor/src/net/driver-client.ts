/**
 * The executor's HTTP client for the driver. Reports have sequence numbers, so every call is safe to retry. Retrying is
 * up to the caller: this client makes one attempt, or two if a keep-alive socket turns out to be closed.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { crc32 as zlibCrc32 } from "node:zlib";
import { type ErrorCode, type Failure, VolleyError } from "@volley/engine/lib/errors.js";
import { sharedPools } from "@volley/engine/lib/memory/executor-size.js";
import { withRetries } from "@volley/engine/lib/retry.js";
import {
  type CodeReply,
  CodeReplySchema,
  type CodeRequest,
  FileReplySchema,
  type FileRequest,
} from "@volley/engine/wire/cluster.js";
import type { ExecutorConfig } from "@volley/engine/wire/executor-config.js";
import { decodeFrames, encodeFrames, FRAMES_TYPE } from "@volley/engine/wire/frames.js";
import { parseBoundedJson } from "@volley/engine/wire/json-depth.js";
import { CRC_HEADER } from "@volley/engine/wire/limits.js";
import {
  type CallsReply,
  CallsReplySchema,
  type CallsRequest,
  type LocationsReply,
  LocationsReplySchema,
  type LocationsRequest,
  type LockReply,
  LockReplySchema,
  type LockRequest,
  type PiecesReply,
  PiecesReplySchema,
  type PiecesRequest,
  type RegisterReply,
  RegisterReplySchema,
  type RegisterRequest,
  type ReportReply,
  ReportReplySchema,
  type ReportRequest,
} from "@volley/engine/wire/messages.js";
import { requestHeaders } from "@volley/engine/wire/request-headers.js";
import {
  type CloudService,
  SETTINGS_SCHEMAS,
  type SettingsOf,
  type StoreId,
  type StoreReport,
  StoreUnavailableSchema,
} from "@volley/engine/wire/store-settings.js";
import { clientTls, tlsRejectionReason } from "@volley/engine/wire/tls.js";
import { type Dispatcher, Pool } from "undici";
import * as z from "zod";
import { isDebugged } from "../shared/debugging.js";
import { errorOf } from "../shared/failure.js";
import { allocateShared } from "../shared/shared-memory.js";
import { DriverContact } from "./driver-contact.js";

const crc32 = zlibCrc32 as (bytes: Uint8Array) => number;

/** The driver shares its thread with the user's script, which may be busy for long. */
const HEADERS_TIMEOUT_MS = 30_000;
const CONNECT_TIMEOUT_MS = 5_000;
/** Shorter than the server's keep-alive timeout of 72 s. */
const KEEP_ALIVE_MS = 30_000;
/** Reports and lookups need connections beside those over which the slots fetch blocks. */
const CONTROL_CONNECTIONS = 2;
const CALLS_RETRY = { attempts: 6, minDelayMs: 100, maxDelayMs: 2_000 };

/** An error response contains only a code and a short message. */
const ERROR_RESPONSE_BYTES_MAX = 16 << 10;
const ErrorResponseSchema = z.object({ code: z.string(), message: z.string().max(4096) });

export class DriverClient {
  readonly contact: DriverContact;
  readonly #pool: Pool;
  readonly #headers: Readonly<Record<string, string>>;
  readonly #applicationId: string;

  readonly #hasTls: boolean;

  constructor(
    config: Pick<ExecutorConfig, "driverUrl" | "secret" | "applicationId" | "incarnation" | "tls" | "slots">,
  ) {
    const { driverUrl: url, applicationId, tls } = config;
    this.contact = new DriverContact(url);
    this.#hasTls = tls !== undefined;
    this.#headers = requestHeaders(config, config.incarnation);
    this.#applicationId = applicationId;
    this.#pool = new Pool(url, {
      connections: sharedPools(config.slots).connections + CONTROL_CONNECTIONS,
      pipelining: 1,
      headersTimeout: unlessDebugged(HEADERS_TIMEOUT_MS),
      bodyTimeout: unlessDebugged(HEADERS_TIMEOUT_MS),
      keepAliveTimeout: KEEP_ALIVE_MS,
      connect: { timeout: unlessDebugged(CONNECT_TIMEOUT_MS), ...(tls === undefined ? {} : clientTls(tls)) },
    });
  }

  register(request: RegisterRequest): Promise<RegisterReply> {
    return this.#postJson("/v1/register", request, RegisterReplySchema);
  }

  /** Whether the error looks like a rejected client certificate. A driver that has just died looks the same. */
  isLikelyTlsRejection(error: VolleyError): boolean {
    return this.#hasTls && isReset(error.cause);
  }

  report(request: ReportRequest, frames: readonly Uint8Array[]): Promise<ReportReply> {
    const body = Buffer.concat(encodeFrames(JSON.stringify(request), frames));
    return this.#post("/v1/report", body, FRAMES_TYPE, ReportReplySchema);
  }

  locations(request: LocationsRequest): Promise<LocationsReply> {
    return this.#postJson("/v1/locations", request, LocationsReplySchema);
  }

  lock(request: LockRequest): Promise<LockReply> {
    return this.#postJson("/v1/locks", request, LockReplySchema);
  }

  /** Waits out a short outage, because a failed task would repeat its calls. */
  async calls(request: CallsRequest): Promise<CallsReply> {
    const when = (error: unknown) => VolleyError.is(error, "FETCH_FAILED");
    const post = () => this.#postJson("/v1/calls", request, CallsReplySchema);
    const policy = { ...CALLS_RETRY, when };
    const host = { sleep: (ms: number) => sleep(ms, undefined, { ref: false }), random: Math.random };
    const reply = await withRetries(post, policy, host).catch((cause: unknown) => {
      // The scheduler would interpret FETCH_FAILED as a lost map output.
      throw new VolleyError("BLOCK_LOST", "the driver did not answer a request of an asynchronous operator", { cause });
    });
    if (reply.failure !== undefined) throw new VolleyError(reply.failure.code as ErrorCode, reply.failure.message);
    return reply;
  }

  pieces(request: PiecesRequest): Promise<PiecesReply> {
    return this.#postJson("/v1/pieces", request, PiecesReplySchema);
  }

  async storeSettings<Service extends CloudService>({
    service,
    ...request
  }: StoreId<Service> & StoreReport): Promise<SettingsOf<Service>> {
    const schema = StoreUnavailableSchema.or(SETTINGS_SCHEMAS[service as CloudService]);
    const reply = await this.#postJson(`/v1/${service}`, request, schema).catch((cause: unknown) => {
      // The scheduler would interpret FETCH_FAILED as a lost map output.
      throw new VolleyError("FILE_UNREADABLE", "the driver did not provide the settings for a cloud store", { cause });
    });
    if ("unavailable" in reply) throw new VolleyError("UNAUTHORIZED", reply.unavailable);
    return reply as SettingsOf<Service>;
  }

  /** The driver may have to pack large packages first. A driver that is gone is noticed by its silence. */
  code(request: CodeRequest): Promise<CodeReply> {
    return this.#post("/v1/code", JSON.stringify(request), "application/json", CodeReplySchema, 0);
  }

  /** Accesses one of the driver's files. Returns the bytes that were read, if any. */
  async file(request: FileRequest, bytes: Uint8Array | undefined): Promise<Uint8Array | undefined> {
    const path = "/v1/files";
    const headers = { ...this.#headers, "content-type": FRAMES_TYPE };
    const body = Buffer.concat(encodeFrames(JSON.stringify(request), bytes === undefined ? [] : [bytes]));
    const response = await this.#request({ method: "POST", path, headers, body });
    if (response.statusCode !== 200) throw await errorOfResponse(response, path);
    const { json, frames } = decodeFrames(await guard(() => response.body.bytes()));
    const { failure } = FileReplySchema.parse(parseBoundedJson(json));
    if (failure !== undefined) throw errorOf(failure as Failure);
    return frames[0];
  }

  /** Passes the body of a GET request to `consume`, whose own errors stay as they are. */
  async download(path: string, consume: (body: AsyncIterable<Uint8Array>) => Promise<void>): Promise<void> {
    const response = await this.#request({ method: "GET", path, headers: this.#headers });
    if (response.statusCode !== 200) throw await errorOfResponse(response, path);
    await consume(guardedChunks(response.body));
  }

  /** Fills `target` with a range of a block. Throws if the range does not arrive intact. */
  async part(path: string, target: Uint8Array, checksum: number): Promise<void> {
    const response = await this.#request({ method: "GET", path, headers: this.#headers });
    if (response.statusCode !== 200) {
      await response.body.dump();
      throw statusError(response.statusCode, path);
    }
    await readInto(response, target, path, checksum);
  }

  /** Fetches a block from the driver into shared memory. Returns undefined if it must be fetched in pieces. */
  async block(name: string): Promise<Uint8Array | undefined> {
    const response = await this.#request({
      method: "GET",
      path: `/v1/blocks/${name}`,
      headers: this.#headers,
    });
    const length = Number(response.headers["content-length"]);
    if (response.statusCode === 300) {
      await response.body.dump();
      return undefined;
    }
    if (response.statusCode !== 200 || !Number.isSafeInteger(length)) {
      await response.body.dump();
      throw statusError(response.statusCode, `the block ${name}`);
    }
    return readShared(response, length, name);
  }

  async close(): Promise<void> {
    await this.#pool.destroy();
  }

  #postJson<S extends z.ZodType>(path: string, request: unknown, schema: S): Promise<z.infer<S>> {
    return this.#post(path, JSON.stringify(request), "application/json", schema);
  }

  async #post<S extends z.ZodType>(
    path: string,
    body: string | Buffer,
    contentType: string,
    schema: S,
    headersTimeout = HEADERS_TIMEOUT_MS,
  ): Promise<z.infer<S>> {
    const headers = { ...this.#headers, "content-type": contentType };
    const response = await this.#request({
      method: "POST",
      path,
      headers,
      body,
      headersTimeout: unlessDebugged(headersTimeout),
    });
    if (response.statusCode !== 200) throw await errorOfResponse(response, path);
    const reply = schema.safeParse(parseBoundedJson(await guard(() => response.body.text())));
    if (!reply.success) throw new VolleyError("PROTOCOL", `the driver's response to ${path} is malformed`);
    const other = (reply.data as { applicationId?: string }).applicationId;
    // After the driver dies, another process may reuse its port.
    if (other !== undefined && other !== this.#applicationId) {
      throw new VolleyError("UNAUTHORIZED", "another application is listening at the driver's address");
    }
    return reply.data;
  }

  async #request(options: Dispatcher.RequestOptions): Promise<Dispatcher.ResponseData> {
    const send = async () => {
      try {
        const response = await this.#pool.request(options);
        this.contact.responded();
        return response;
      } catch (error) {
        this.contact.failed(error);
        throw error;
      }
    };
    try {
      return await send();
    } catch (error) {
      if (!isReset(error)) throw unreachableDriver(error);
    }
    return guard(send);
  }
}

/** Reads a body of known length directly into shared memory and verifies it. */
export async function readShared(response: Dispatcher.ResponseData, length: number, name: string): Promise<Uint8Array> {
  const bytes = allocateShared(length);
  const expected = response.headers[CRC_HEADER];
  await readInto(response, bytes, name, expected === undefined ? undefined : Number(expected));
  return bytes;
}

/** Like `readShared`, but reads into an existing buffer, which the body must fill exactly. */
export async function readInto(
  response: Dispatcher.ResponseData,
  bytes: Uint8Array,
  name: string,
  checksum: number | undefined,
): Promise<void> {
  const length = bytes.byteLength;
  let at = 0;
  await guard(async () => {
    for await (const chunk of response.body as AsyncIterable<Uint8Array>) {
      if (at + chunk.byteLength > length) throw new VolleyError("BLOCK_CORRUPT", `${name} is longer than announced`);
      bytes.set(chunk, at);
      at += chunk.byteLength;
    }
  });
  if (at !== length || (checksum !== undefined && checksum !== crc32(bytes)))
    throw new VolleyError("BLOCK_CORRUPT", `${name} arrived damaged`);
}

/** Converts an error response to an error. For VERSION_MISMATCH and CONTEXT_STOPPED, the driver's own message is preserved. */
async function errorOfResponse(response: Dispatcher.ResponseData, path: string): Promise<VolleyError> {
  const length = Number(response.headers["content-length"]);
  if (!(length <= ERROR_RESPONSE_BYTES_MAX)) {
    await response.body.dump();
    return statusError(response.statusCode, path);
  }
  const parsed = ErrorResponseSchema.safeParse(jsonOf(await guard(() => response.body.text())));
  if (parsed.success && (parsed.data.code === "VERSION_MISMATCH" || parsed.data.code === "CONTEXT_STOPPED"))
    return new VolleyError(parsed.data.code, parsed.data.message);
  return statusError(response.statusCode, path);
}

/** Returns undefined if the text is not valid JSON. */
function jsonOf(text: string): unknown {
  try {
    return parseBoundedJson(text);
  } catch (error) {
    if (!VolleyError.is(error, "PROTOCOL")) throw error;
    return undefined;
  }
}

function statusError(status: number, what: string): VolleyError {
  const code: ErrorCode =
    status === 401 || status === 403
      ? "UNAUTHORIZED"
      : status === 404
        ? "BLOCK_LOST"
        : // The driver has dropped this executor: it was replaced by another incarnation, or fenced.
          status === 409 || status === 410
          ? "EXECUTOR_LOST"
          : "PROTOCOL";
  return new VolleyError(code, `the driver responded to the request for ${what} with status ${status}`);
}

async function guard<T>(call: () => Promise<T>): Promise<T> {
  try {
    return await call();
  } catch (error) {
    throw VolleyError.is(error) ? error : unreachableDriver(error);
  }
}

async function* guardedChunks(body: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
  const chunks = body[Symbol.asyncIterator]();
  try {
    for (;;) {
      const next = await guard(() => chunks.next());
      if (next.done === true) return;
      yield next.value;
    }
  } finally {
    await chunks.return?.();
  }
}

/** FETCH_FAILED means "no response", which is the only retryable failure of these calls. */
function unreachableDriver(cause: unknown): VolleyError {
  const reason = tlsRejectionReason(cause);
  if (reason !== undefined)
    return new VolleyError("TLS_REFUSED", `this executor does not accept its driver: ${reason}`, { cause });
  return new VolleyError("FETCH_FAILED", `the driver is not responding: ${(cause as Error).message}`, { cause });
}

/** Whether the socket was closed while a request was in flight. */
export function isReset(error: unknown): boolean {
  const code = (error as { code?: string } | null)?.code;
  return code === "UND_ERR_SOCKET" || code === "ECONNRESET" || code === "EPIPE";
}

/** A debugger may hold the driver for any time. For undici, 0 means no timeout. */
function unlessDebugged(timeoutMs: number): number {
  return isDebugged() ? 0 : timeoutMs;
}
