/**
 * Routes through which other executors push blocks to this one: replicas of cached partitions, and blocks migrated
 * during decommissioning.
 *
 * A body is read only when it fits in the in-flight budget, which applies backpressure to the sender. It is read
 * directly into shared memory (or to disk, if large) and verified before it is stored. An unwanted body is read and
 * discarded, so that the sender still receives the response.
 */

import type { IncomingMessage } from "node:http";
import { crc32 as zlibCrc32 } from "node:zlib";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { StorageLevel } from "@volley/engine/lineage/storage-level.js";
import { type BlockId, parseBlockName } from "@volley/engine/wire/block-id.js";
import { parseBoundedJson } from "@volley/engine/wire/json-depth.js";
import { CRC_HEADER, MAP_OUTPUT_INDEX_BYTES_MAX, MOVED_BLOCK_BYTES_MAX } from "@volley/engine/wire/limits.js";
import { type MapOutputIndex, MapOutputIndexSchema } from "@volley/engine/wire/messages.js";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { allocateShared } from "../shared/shared-memory.js";
import type { FetchBudget } from "./fetch-budget.js";
import { isIndexOf, SegmentChecker } from "./segment-checker.js";

const crc32 = zlibCrc32 as (bytes: Uint8Array, before?: number) => number;

export const BLOCK_TYPE = "application/octet-stream";
/** Larger map outputs are streamed to disk. */
const IN_MEMORY_BYTES_MAX = 64 << 20;

/** The outcome of receiving a block. `differs` means that a block with this name but other contents exists. */
export type Received = "kept" | "full" | "differs";

export interface IncomingServices {
  /** Returns false once this executor is decommissioning or stopping. */
  takesBlocks(): boolean;
  /** Limits the incoming bytes in flight, across all senders. */
  readonly incoming: FetchBudget;
  /** Larger cached partitions would not be stored, so they are rejected up front. */
  readonly cachedBytesMax: number;
  cached(id: BlockId & { kind: "rdd" }, bytes: Uint8Array, level: StorageLevel): Promise<Received>;
  hasOutput(id: BlockId & { kind: "shuffle" }): boolean;
  /** `bytes` is either the whole output or a stream of chunks. Both forms are verified. */
  output(
    id: BlockId & { kind: "shuffle" },
    index: MapOutputIndex,
    bytes: Uint8Array | AsyncIterable<Uint8Array>,
  ): Promise<Received>;
}

const STATUS: Readonly<Record<Received, number>> = { kept: 200, full: 507, differs: 409 };

export function addIncomingRoutes(app: FastifyInstance, services: IncomingServices): void {
  app.addContentTypeParser(BLOCK_TYPE, (_request, _payload, done) => done(null));
  const config = { config: { contentType: BLOCK_TYPE }, onRequest: rejectUnboundedBody };
  app.put("/v1/blocks/:name", config, async (request, reply) => {
    const id = parseBlockName((request.params as { name: string }).name);
    const level = levelOf((request.query as { level?: unknown }).level);
    if (id?.kind !== "rdd" || level === undefined) return respondAndDrain(request, reply, 400);
    if (lengthOf(request) > services.cachedBytesMax) return respondAndDrain(request, reply, 507);
    return receive(request, reply, services, lengthOf(request), async (body, length) => {
      const bytes = allocateShared(length);
      let checksum = 0;
      let at = 0;
      for await (const piece of body) {
        bytes.set(piece, at);
        at += piece.byteLength;
        checksum = crc32(piece, checksum);
      }
      if (String(checksum) !== request.headers[CRC_HEADER])
        throw new VolleyError("BLOCK_CORRUPT", "a block arrived corrupted");
      return services.cached(id, bytes, level);
    });
  });
  app.put("/v1/outputs/:name", config, async (request, reply) => {
    const id = parseBlockName((request.params as { name: string }).name);
    const indexBytes = indexBytesOf((request.query as { index?: unknown }).index);
    if (id?.kind !== "shuffle" || indexBytes === undefined) return respondAndDrain(request, reply, 400);
    // This is a retry: the output already arrived, but the sender missed the response.
    if (services.hasOutput(id)) return respondAndDrain(request, reply, 200);
    const inMemory = Math.min(lengthOf(request), IN_MEMORY_BYTES_MAX);
    return receive(request, reply, services, inMemory, (body, length) =>
      receiveOutput(body, length, indexBytes, id, services),
    );
  });
}

/** Rejects a body of unknown or excessive length before any other processing, without reading it. */
function rejectUnboundedBody(request: FastifyRequest, reply: FastifyReply, done: () => void): void {
  const length = lengthOf(request);
  if (length <= MOVED_BLOCK_BYTES_MAX) return done();
  void reply
    .code(Number.isNaN(length) ? 411 : 413)
    .header("connection", "close")
    .send();
}

function lengthOf(request: FastifyRequest): number {
  return Number(request.headers["content-length"] ?? Number.NaN);
}

/**
 * Waits for budget, reads the body, and responds with the outcome. `inFlight` is the memory that the body occupies
 * until it is stored.
 */
async function receive(
  request: FastifyRequest,
  reply: FastifyReply,
  services: IncomingServices,
  inFlight: number,
  read: (body: AsyncIterable<Uint8Array>, length: number) => Promise<Received>,
): Promise<void> {
  if (!services.takesBlocks()) return respondAndDrain(request, reply, 503);
  const { incoming } = services;
  const length = lengthOf(request);
  await incoming.reserveWhenAvailable(inFlight);
  try {
    const received = await read(readExactly(request.raw, length), length);
    return respondAndDrain(request, reply, STATUS[received]);
  } catch (error) {
    if (VolleyError.is(error, "BLOCK_CORRUPT")) return respondAndDrain(request, reply, 422);
    // The block fits neither in memory nor on disk.
    if (VolleyError.is(error, "OUT_OF_MEMORY") || VolleyError.is(error, "OUTPUT_FAILED"))
      return respondAndDrain(request, reply, 507);
    throw error;
  } finally {
    incoming.release(inFlight);
  }
}

async function receiveOutput(
  body: AsyncIterable<Uint8Array>,
  length: number,
  indexBytes: number,
  id: BlockId & { kind: "shuffle" },
  services: IncomingServices,
): Promise<Received> {
  const pieces = body[Symbol.asyncIterator]();
  const { index, rest } = await readIndex(pieces, indexBytes, length);
  const checker = new SegmentChecker(index);
  const checked = checkedPieces(rest, pieces, checker);
  const bytesLength = length - indexBytes;
  if (bytesLength > IN_MEMORY_BYTES_MAX) return services.output(id, index, checked);
  const bytes = allocateShared(bytesLength);
  let at = 0;
  for await (const piece of checked) {
    bytes.set(piece, at);
    at += piece.byteLength;
  }
  return services.output(id, index, bytes);
}

async function readIndex(
  pieces: AsyncIterator<Uint8Array>,
  indexBytes: number,
  length: number,
): Promise<{ index: MapOutputIndex; rest: Uint8Array }> {
  const parts: Uint8Array[] = [];
  let receivedBytes = 0;
  while (receivedBytes < indexBytes) {
    const { value, done } = await pieces.next();
    if (done === true) throw damagedIndex();
    parts.push(value);
    receivedBytes += value.byteLength;
  }
  const all = Buffer.concat(parts);
  let parsed: unknown;
  try {
    parsed = parseBoundedJson(all.toString("utf8", 0, indexBytes));
  } catch (error) {
    if (VolleyError.is(error, "PROTOCOL")) throw damagedIndex();
    throw error;
  }
  const index = MapOutputIndexSchema.safeParse(parsed);
  if (!index.success || !isIndexOf(index.data, length - indexBytes)) throw damagedIndex();
  return { index: index.data, rest: all.subarray(indexBytes) };
}

async function* checkedPieces(
  first: Uint8Array,
  more: AsyncIterator<Uint8Array>,
  checker: SegmentChecker,
): AsyncGenerator<Uint8Array> {
  for (let piece = first; ;) {
    checker.take(piece);
    yield piece;
    const { value, done } = await more.next();
    if (done === true) break;
    piece = value;
  }
  checker.end();
}

/** Yields the request body. Throws BLOCK_CORRUPT if it does not have the declared length. */
async function* readExactly(raw: IncomingMessage, length: number): AsyncGenerator<Uint8Array> {
  let left = length;
  try {
    // Keep the connection open, so that a consumer that stops reading early can still respond.
    for await (const piece of raw.iterator({ destroyOnReturn: false }) as AsyncIterable<Uint8Array>) {
      if (piece.byteLength > left) break;
      left -= piece.byteLength;
      yield piece;
    }
  } catch (cause) {
    throw new VolleyError("BLOCK_CORRUPT", "the connection closed in the middle of a block", { cause });
  }
  if (left !== 0) throw new VolleyError("BLOCK_CORRUPT", "a block does not have its declared length");
}

/** Sends an empty response with this status and discards the rest of the request body. */
function respondAndDrain(request: FastifyRequest, reply: FastifyReply, status: number): void {
  request.raw.resume();
  void reply.code(status).header("content-type", "application/json").send("{}");
}

/** Looks up a storage level by an untrusted name. Inherited properties such as `__proto__` must not match. */
function levelOf(name: unknown): StorageLevel | undefined {
  if (typeof name !== "string" || !Object.hasOwn(StorageLevel, name)) return undefined;
  return StorageLevel[name as keyof typeof StorageLevel];
}

function indexBytesOf(text: unknown): number | undefined {
  if (typeof text !== "string" || !/^[1-9]\d{0,8}$/.test(text)) return undefined;
  const bytes = Number(text);
  return bytes <= MAP_OUTPUT_INDEX_BYTES_MAX ? bytes : undefined;
}

function damagedIndex(): VolleyError {
  return new VolleyError("BLOCK_CORRUPT", "the index of a map output is invalid");
}
