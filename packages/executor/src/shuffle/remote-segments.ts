/**
 * Plans, in the slot, the requests for the remote segments of one reduce partition, and checks their replies. The main thread
 * only sends them (segment-fetches.ts).
 *
 * A request asks one executor for a range of map partitions. Requests are started in the order in which they are needed,
 * while their bytes fit under the task's limit. The one that the reader waits for is always started.
 *
 * The size of a segment is only estimated until its holder has replied. The holder leaves out what exceeds the estimate
 * of a request, and those segments are requested again with their exact sizes, so skew cannot overrun the limit.
 */

import { crc32 as zlibCrc32 } from "node:zlib";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { ExecutorAddress, MapStatus } from "@volley/engine/wire/messages.js";
import { decodeSegmentsReply, type ReceivedSegment } from "@volley/engine/wire/segments-reply.js";
import { recordSharedBytes } from "../shared/shared-memory.js";
import type { SlotChannel } from "../shared/slot-channel.js";
import type { FetchFailure, SegmentFetch } from "../shared/slot-messages.js";

const crc32 = zlibCrc32 as (bytes: Uint8Array) => number;

/** The bytes of a request. The reader holds a reply of each executor, and the next ones should fit beside those. */
const REQUEST_BYTES_MAX = 8 << 20;
const REQUEST_BYTES_MIN = 64 << 10;
const REQUESTS_PER_EXECUTOR = 2;
/** Bounds the time for which one request occupies the holder's main thread. */
const REQUEST_SEGMENTS_MAX = 4_096;
/** Estimates are this much above the mean size, so that few segments need a second request. */
const ESTIMATE_FACTOR = 1.5;
const ESTIMATE_EXTRA_BYTES = 1 << 10;
/** Less arrives so quickly that requesting it early is not worth another message to the main thread. */
const PREFETCH_BYTES_MIN = 256 << 10;

export interface RemoteRead {
  readonly shuffleId: number;
  readonly reducePartition: number;
  /** Outputs on other executors that may have rows for the reduce partition, by map partition. */
  readonly outputs: readonly MapStatus[];
  readonly executors: ReadonlyMap<string, ExecutorAddress>;
  /** The limit for bytes that have been requested and not yet read. */
  readonly fetchBytes: number;
}

/** One chunk of one output's segment. */
interface WantedChunk {
  readonly status: MapStatus;
  readonly index: number;
  /** Its expected size. */
  bytes: number;
  fetch: Fetch | undefined;
  /** Set when it has arrived. An empty segment has one empty chunk. */
  outcome: Uint8Array | FetchFailure | undefined;
  /** The segment's next chunk, which is known once the first has been described. */
  next: WantedChunk | undefined;
}

/** A request for chunks that are on the same executor and have the same index. */
interface Fetch {
  readonly id: number;
  readonly chunks: WantedChunk[];
  readonly isEstimate: boolean;
  /** The bytes that count toward the limit: first the expected size of the reply, and then its real size. */
  bytes: number;
  /** The chunks that have arrived and keep the reply in memory. */
  unread: number;
}

const NOT_SERVED: FetchFailure = { error: undefined, isUnreachable: false };

export class RemoteSegments {
  readonly #channel: Pick<SlotChannel, "ask" | "post">;
  readonly #read: RemoteRead;
  readonly #requestBytes: number;
  /** The first chunk of each segment that has not been read, with the next one last. */
  readonly #segments: WantedChunk[];
  /** The requests that have not been started, with the one that is needed first last. */
  readonly #planned: Fetch[] = [];
  #lastId = 0;
  #inFlight = 0;
  #stream: number | undefined;

  constructor(channel: Pick<SlotChannel, "ask" | "post">, read: RemoteRead) {
    this.#channel = channel;
    this.#read = read;
    const shareBytes = read.fetchBytes / REQUESTS_PER_EXECUTOR / Math.max(1, read.executors.size - 1);
    this.#requestBytes = Math.max(REQUEST_BYTES_MIN, Math.min(REQUEST_BYTES_MAX, shareBytes));
    this.#segments = read.outputs.map((status) => {
      const estimate = Math.ceil(status.meanSegmentBytes * ESTIMATE_FACTOR) + ESTIMATE_EXTRA_BYTES;
      return wantedChunk(status, 0, Math.min(estimate, REQUEST_BYTES_MAX));
    });
    this.#plan(this.#segments, true);
    this.#segments.reverse();
  }

  /** Starts the first requests, so that they overlap with reading local segments. */
  prefetch(): void {
    const bytes = this.#read.outputs.reduce((sum, { meanSegmentBytes }) => sum + meanSegmentBytes, 0);
    if (bytes >= PREFETCH_BYTES_MIN) this.#exchange(undefined);
  }

  /** Yields the chunks of the next output's segment. If one cannot be read, returns why, and whether others were yielded. */
  *nextSegment(): Generator<Uint8Array, (FetchFailure & { readonly isBegun: boolean }) | undefined> {
    for (let chunk = this.#segments.pop(); chunk !== undefined; chunk = chunk.next) {
      while (chunk.outcome === undefined) this.#exchange(chunk.fetch);
      const { outcome, fetch } = chunk;
      if (!(outcome instanceof Uint8Array)) return { ...outcome, isBegun: chunk.index > 0 };
      if (outcome.length === 0 || fetch === undefined) continue;
      chunk.outcome = undefined;
      yield outcome;
      fetch.unread--;
      if (fetch.unread === 0) this.#inFlight -= fetch.bytes;
    }
    return undefined;
  }

  /** Drops the replies that were not read. Without any, the stream holds nothing and closes when the task ends. */
  close(): void {
    if (this.#stream !== undefined && this.#inFlight > 0)
      this.#channel.post({ type: "closeStream", stream: this.#stream });
  }

  /** Groups chunks, which are in reading order, into requests. */
  #plan(chunks: readonly WantedChunk[], isEstimate: boolean): void {
    if (chunks.length === 0) return;
    const executorToFetch = new Map<string, Fetch>();
    for (const chunk of chunks) {
      const { executorId } = chunk.status;
      let fetch = chunk.index === 0 ? executorToFetch.get(executorId) : undefined;
      if (
        fetch === undefined ||
        fetch.bytes + chunk.bytes > this.#requestBytes ||
        fetch.chunks.length === REQUEST_SEGMENTS_MAX
      ) {
        fetch = { id: ++this.#lastId, chunks: [], isEstimate, bytes: 0, unread: 0 };
        this.#planned.push(fetch);
        if (chunk.index === 0) executorToFetch.set(executorId, fetch);
      }
      fetch.chunks.push(chunk);
      fetch.bytes += chunk.bytes;
      chunk.fetch = fetch;
    }
    this.#planned.sort(
      ({ chunks: [a] }, { chunks: [b] }) => b!.status.mapPartition - a!.status.mapPartition || b!.index - a!.index,
    );
  }

  /** Starts the requests that fit, and waits for the reply to `awaited`. All requests before that one have been answered. */
  #exchange(awaited: Fetch | undefined): void {
    const start: SegmentFetch[] = [];
    for (let fetch = this.#planned.at(-1); fetch !== undefined; fetch = this.#planned.at(-1)) {
      if (fetch !== awaited && this.#inFlight + fetch.bytes > this.#read.fetchBytes) break;
      this.#planned.pop();
      this.#inFlight += fetch.bytes;
      start.push(this.#messageOf(fetch));
    }
    if (start.length === 0 && awaited === undefined) return;
    const { stream, outcome } = this.#channel.ask({
      op: "fetchSegments",
      stream: this.#stream,
      start,
      take: awaited?.id,
    });
    this.#stream = stream;
    if (awaited === undefined || outcome === undefined) return;
    this.#inFlight -= awaited.bytes;
    if ("body" in outcome) this.#receive(awaited, outcome.body);
    else failChunks(awaited, outcome);
  }

  #messageOf({ id, chunks, isEstimate, bytes }: Fetch): SegmentFetch {
    const { shuffleId, reducePartition, executors } = this.#read;
    const { status: first, index } = chunks[0]!;
    const address = executors.get(first.executorId);
    const mapRange: [number, number] = [first.mapPartition, chunks.at(-1)!.status.mapPartition + 1];
    const request = { shuffleId, reducePartition, mapRange, chunk: index, ...(isEstimate && { bytesMax: bytes }) };
    return { id, address, request, first };
  }

  #receive(fetch: Fetch, body: Uint8Array): void {
    recordSharedBytes(body.byteLength);
    let received: ReceivedSegment[];
    try {
      received = decodeSegmentsReply(body);
    } catch (error) {
      if (!VolleyError.is(error)) throw error;
      return failChunks(fetch, { error: error.message, isUnreachable: false });
    }
    const again: WantedChunk[] = [];
    let at = 0;
    for (const chunk of fetch.chunks) {
      // The holder may also have outputs of attempts that the driver has not accepted.
      while (at < received.length && isBefore(received[at]!, chunk.status)) at++;
      const segment = received[at];
      if (segment?.mapPartition !== chunk.status.mapPartition || segment.attempt !== chunk.status.attempt) {
        chunk.outcome = NOT_SERVED;
        continue;
      }
      if (segment.isIncluded) {
        chunk.outcome = segment.length > 0 && crc32(segment.bytes) === segment.crc32 ? segment.bytes : NOT_SERVED;
        fetch.unread++;
      } else if (segment.chunkCount === 0 && chunk.index === 0) {
        chunk.outcome = segment.bytes;
      } else if (fetch.isEstimate) {
        chunk.bytes = segment.length;
        again.push(chunk);
      } else {
        chunk.outcome = NOT_SERVED;
      }
      if (fetch.isEstimate) addLaterChunks(chunk, segment, again);
    }
    fetch.bytes = body.byteLength;
    if (fetch.unread > 0) this.#inFlight += fetch.bytes;
    this.#plan(again, false);
  }
}

function wantedChunk(status: MapStatus, index: number, bytes: number): WantedChunk {
  return { status, index, bytes, fetch: undefined, outcome: undefined, next: undefined };
}

/** Links the further chunks of a large segment to its first, whose size is the estimate for theirs. */
function addLaterChunks(first: WantedChunk, { chunkCount, length }: ReceivedSegment, wanted: WantedChunk[]): void {
  let last = first;
  for (let index = 1; index < chunkCount; index++) {
    last.next = wantedChunk(first.status, index, length);
    last = last.next;
    wanted.push(last);
  }
}

function failChunks(fetch: Fetch, failure: FetchFailure): void {
  for (const chunk of fetch.chunks) chunk.outcome = failure;
}

function isBefore(segment: ReceivedSegment, status: MapStatus): boolean {
  if (segment.mapPartition !== status.mapPartition) return segment.mapPartition < status.mapPartition;
  return segment.attempt !== status.attempt;
}
