/**
 * Prefetches the remote segments of one reduce partition and delivers them in map partition order.
 *
 * Bytes in flight are limited per task and per executor. A request is sent if it fits under both limits, or if the task
 * has nothing in flight, so that an oversized segment still makes progress and no task waits forever for another.
 *
 * The size of a segment is only estimated until its holder has replied. The holder leaves out what exceeds the estimate
 * of a request, and those segments are requested again with their exact sizes, so skew cannot overrun the limits.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { TaskFetchError } from "@volley/engine/runtime/task/task-io.js";
import type { MapStatus } from "@volley/engine/wire/messages.js";
import type { ChunkSource } from "../io/chunk-source.js";
import type { BlockClient } from "../net/block-client.js";
import type { FetchBudget } from "../net/fetch-budget.js";
import type { ShuffleLocations } from "./shuffle-location-cache.js";

/** Bytes per request: small enough that several requests can run concurrently within the limit. */
const REQUEST_BYTES_MAX = 8 << 20;
const REQUEST_SEGMENTS_MAX = 1_000;
/** Estimates are this much above the mean size, so that few segments need a second request. */
const ESTIMATE_FACTOR = 1.5;
const ESTIMATE_EXTRA_BYTES = 1 << 10;
const END_OF_RUN = new Uint8Array(0);
/** The pauses before further attempts to reach an executor, which let a brief network fault pass. */
const RETRY_PAUSES_MS = [500, 1_000, 2_000];
/** After the first retry, no other one begins later than this, because attempts that time out have waited long enough. */
const RETRY_LIMIT_MS = 10_000;

interface SegmentRequest {
  /** Position in the delivery order. */
  readonly position: number;
  readonly status: MapStatus;
  /** The size of the whole segment, if it is known. */
  readonly bytes: number | undefined;
  /** Bytes of the segment received so far. */
  readonly from: number;
}

interface Fetch {
  readonly executorId: string;
  readonly segments: SegmentRequest[];
  /** Bytes counted as in flight: the expected size of the response. */
  bytes: number;
}

export interface RemoteRead {
  readonly shuffleId: number;
  readonly reducePartition: number;
  /** Outputs on other executors that may have rows for the reduce partition, by map partition. */
  readonly outputs: readonly MapStatus[];
  /** The positions in `outputs` after which an empty chunk is delivered, because the reader turns to local segments. */
  readonly runEnds: ReadonlySet<number>;
  readonly locations: ShuffleLocations;
  readonly refresh: () => Promise<ShuffleLocations>;
}

export class RemoteSegments implements ChunkSource {
  readonly #read: RemoteRead;
  readonly #client: BlockClient;
  readonly #budget: FetchBudget;
  readonly #fetches: Fetch[];
  /** Received chunks by segment, in order. */
  readonly #arrived: Uint8Array[][];
  /** Bytes of the current segment that have been delivered. */
  #deliveredBytes = 0;
  /** The size of each segment, which is infinite until it is known. */
  readonly #sizes: number[];
  #locations: ShuffleLocations;
  /** Why the last request to an executor failed. */
  readonly #executorToError = new Map<string, VolleyError>();
  #refreshed: Promise<ShuffleLocations> | undefined;
  #nextFetch = 0;
  /** The first segment that has not been fully delivered. */
  #cursor = 0;
  #inFlight = 0;
  #failure: unknown;
  #closed = false;
  #wake: () => void = () => undefined;

  constructor(read: RemoteRead, client: BlockClient, budget: FetchBudget) {
    this.#read = read;
    this.#locations = read.locations;
    this.#client = client;
    this.#budget = budget;
    this.#sizes = read.outputs.map(() => Number.POSITIVE_INFINITY);
    this.#arrived = read.outputs.map(() => []);
    this.#fetches = planFetches(
      read.outputs.map((status, position) => ({ position, status, bytes: undefined, from: 0 })),
    );
    this.#pump();
  }

  async next(): Promise<{ chunks: readonly Uint8Array[]; done: boolean }> {
    while (this.#isWaiting) {
      if (this.#failure !== undefined) throw this.#failure;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    for (; this.#cursor < this.#arrived.length; this.#cursor++) {
      for (const chunk of this.#arrived[this.#cursor]!.splice(0)) {
        chunks.push(chunk);
        bytes += chunk.byteLength;
        this.#deliveredBytes += chunk.byteLength;
      }
      if (this.#deliveredBytes < this.#sizes[this.#cursor]!) break;
      this.#deliveredBytes = 0;
      if (this.#read.runEnds.has(this.#cursor)) chunks.push(END_OF_RUN);
    }
    this.#release(bytes);
    this.#pump();
    return { chunks, done: this.#cursor === this.#arrived.length };
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#release(this.#inFlight);
  }

  /** Whether nothing of the current segment can be delivered yet. */
  get #isWaiting(): boolean {
    return this.#arrived[this.#cursor]?.length === 0 && this.#sizes[this.#cursor] !== 0;
  }

  #release(bytes: number): void {
    this.#inFlight -= bytes;
    this.#budget.release(bytes);
  }

  #pump(): void {
    while (!this.#closed && this.#failure === undefined && this.#nextFetch < this.#fetches.length) {
      const { bytes } = this.#fetches[this.#nextFetch]!;
      const fits = this.#inFlight + bytes <= this.#budget.taskBytesMax && this.#budget.fits(bytes);
      if (this.#inFlight > 0 && !fits && !this.#promoteAwaitedFetch()) {
        this.#budget.onRelease(() => this.#pump());
        return;
      }
      const fetch = this.#fetches[this.#nextFetch++]!;
      this.#adjustInFlight(fetch.bytes);
      this.#run(fetch).catch((error: unknown) => {
        this.#failure ??= error;
        this.#wake();
      });
    }
  }

  /**
   * Moves the request that the reader is waiting for to the front, and returns false if there is none. That request must
   * go out even over the limit: the bytes in flight may all belong to later segments, which cannot be released before it.
   */
  #promoteAwaitedFetch(): boolean {
    if (!this.#isWaiting) return false;
    const index = this.#fetches.findIndex(
      ({ segments }, at) => at >= this.#nextFetch && segments[0]?.position === this.#cursor,
    );
    if (index < 0) return false;
    this.#fetches.splice(this.#nextFetch, 0, ...this.#fetches.splice(index, 1));
    return true;
  }

  async #run(fetch: Fetch): Promise<void> {
    const missing = await this.#fetch(fetch);
    this.#adjustInFlight(-fetch.bytes);
    if (missing.length === 0) return;
    const begun = missing.find(({ from }) => from > 0);
    // A segment cannot be assembled from chunks of two different attempts.
    if (begun !== undefined) throw this.#lost(begun.status, "cannot be read to its end");
    // Retry once with fresh locations, because the cached ones may predate a recomputed output.
    this.#refreshed ??= this.#read.refresh();
    this.#locations = await this.#refreshed;
    for (const again of planFetches(this.#relocate(missing))) {
      this.#adjustInFlight(again.bytes);
      const [lost] = await this.#fetch(again);
      if (lost !== undefined) throw this.#lost(lost.status, "cannot be read");
    }
  }

  /** Queues the segments that arrive and returns the missing ones. */
  async #fetch(fetch: Fetch): Promise<readonly SegmentRequest[]> {
    const address = this.#locations.executors.get(fetch.executorId);
    if (address === undefined) return fetch.segments;
    const { shuffleId, reducePartition } = this.#read;
    const outputs = fetch.segments.map(({ status, from }) => ({
      mapPartition: status.mapPartition,
      attempt: status.attempt,
      ...(from === 0 ? {} : { from }),
    }));
    const limit = fetch.segments[0]!.bytes === undefined ? { bytesMax: fetch.bytes } : {};
    let segments: Awaited<ReturnType<BlockClient["segments"]>>;
    try {
      const request = () => this.#client.segments(address, { shuffleId, reducePartition, outputs, ...limit });
      segments = await this.#retry(request, fetch.segments[0]!.status);
      this.#executorToError.delete(fetch.executorId);
    } catch (error) {
      if (!VolleyError.is(error)) throw error;
      this.#executorToError.set(fetch.executorId, error);
      return fetch.segments;
    }
    if (this.#closed) return [];
    const missing: SegmentRequest[] = [];
    const unfinished: SegmentRequest[] = [];
    let receivedBytes = 0;
    for (const [index, segment] of segments.entries()) {
      const wanted = fetch.segments[index]!;
      // A request with exact sizes has no limit, so nothing may be left out of its reply.
      if (segment === undefined || (segment.chunk.length === 0 && wanted.bytes !== undefined)) {
        missing.push(wanted);
        continue;
      }
      const { chunk, segmentBytes: bytes } = segment;
      this.#sizes[wanted.position] = bytes;
      receivedBytes += chunk.length;
      if (chunk.length > 0) this.#arrived[wanted.position]!.push(chunk);
      const from = wanted.from + chunk.length;
      if (from < bytes) unfinished.push({ ...wanted, bytes, from });
    }
    this.#fetches.splice(this.#nextFetch, 0, ...planFetches(unfinished));
    // Replace the estimate with the actual size. Missing segments are retried regardless of the limits.
    this.#adjustInFlight(receivedBytes - fetch.bytes);
    fetch.bytes = 0;
    this.#wake();
    this.#pump();
    return missing;
  }

  /** Repeats a request that gets no answer, as long as the driver says that `status` is still the output's location. */
  async #retry<T>(request: () => Promise<T>, status: MapStatus): Promise<T> {
    const deadline = performance.now() + RETRY_LIMIT_MS;
    for (let retries = 0; ; retries++) {
      try {
        return await request();
      } catch (error) {
        const pauseMs = RETRY_PAUSES_MS[retries];
        const isLate = retries > 0 && performance.now() > deadline;
        if (!isUnreachable(error) || pauseMs === undefined || isLate || this.#closed) throw error;
        this.#refreshed = this.#read.refresh();
        const { outputs } = await this.#refreshed;
        if (!outputs.some((now) => now.mapPartition === status.mapPartition && isSameOutput(now, status))) throw error;
        await sleep(pauseMs);
        if (this.#closed) throw error;
      }
    }
  }

  #adjustInFlight(bytes: number): void {
    // `close` has already released all counted bytes.
    if (this.#closed) return;
    if (bytes < 0) return this.#release(-bytes);
    this.#inFlight += bytes;
    this.#budget.take(bytes);
  }

  #relocate(missing: readonly SegmentRequest[]): SegmentRequest[] {
    const partitionToStatus = new Map(this.#locations.outputs.map((status) => [status.mapPartition, status]));
    return missing.map((wanted) => {
      const status = partitionToStatus.get(wanted.status.mapPartition);
      if (status === undefined || isSameOutput(status, wanted.status))
        throw this.#lost(wanted.status, "is no longer at its reported location");
      // The recomputed output can have another size. None of the segment has been delivered yet.
      return { ...wanted, status, bytes: undefined };
    });
  }

  #lost(status: MapStatus, what: string): TaskFetchError {
    const { shuffleId } = this.#read;
    const { mapPartition, executorId } = status;
    const error = this.#executorToError.get(executorId);
    const why = error === undefined ? `on executor ${executorId} ${what}` : `cannot be fetched: ${error.message}`;
    const fetch = { shuffleId, mapPartition, executorId, ...(isUnreachable(error) && { isUnreachable: true }) };
    return new TaskFetchError(fetch, `map output ${mapPartition} of shuffle ${shuffleId} ${why}`);
  }
}

function isUnreachable(error: unknown): boolean {
  return VolleyError.is(error, "FETCH_FAILED") && error.cause !== undefined;
}

function isSameOutput(a: MapStatus, b: MapStatus): boolean {
  return a.executorId === b.executorId && a.attempt === b.attempt;
}

/** Groups nearby segments on the same executor into requests, ordered by their first segment. */
function planFetches(segments: readonly SegmentRequest[]): Fetch[] {
  const fetches: Fetch[] = [];
  const open = new Map<string, Fetch>();
  for (const segment of segments) {
    const { executorId, meanSegmentBytes } = segment.status;
    const wholeBytes = segment.bytes ?? Math.ceil(meanSegmentBytes * ESTIMATE_FACTOR) + ESTIMATE_EXTRA_BYTES;
    // For a larger segment, the response contains only one chunk.
    const bytes = Math.min(wholeBytes - segment.from, REQUEST_BYTES_MAX);
    let fetch = open.get(executorId);
    if (
      fetch === undefined ||
      fetch.bytes + bytes > REQUEST_BYTES_MAX ||
      fetch.segments.length === REQUEST_SEGMENTS_MAX
    ) {
      fetch = { executorId, segments: [], bytes: 0 };
      open.set(executorId, fetch);
      fetches.push(fetch);
    }
    fetch.segments.push(segment);
    fetch.bytes += bytes;
  }
  return fetches;
}
