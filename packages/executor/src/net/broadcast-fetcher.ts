/**
 * Fetches large broadcasts in pieces, like Spark's torrent broadcast. The driver assigns each piece a source: itself,
 * or an executor that already has it. Pieces are verified on arrival and served to other executors while the rest is
 * still downloading.
 */

import { setTimeout as delay } from "node:timers/promises";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { PiecesReply } from "@volley/engine/wire/messages.js";
import { allocateShared } from "../shared/shared-memory.js";
import type { BlockClient } from "./block-client.js";
import type { DriverClient } from "./driver-client.js";

/** Concurrent piece downloads. Ideally one is from the driver and the rest are from executors. */
const FETCHES_MAX = 3;
/**
 * Delay before asking again when all missing pieces are in transit to other executors. It starts at about the transfer
 * time of a piece and grows with each wait.
 */
const WAIT_MS = 10;
const WAIT_MS_MAX = 40;

type PieceAssignment = PiecesReply["assignment"] & { kind: "piece" };

export interface BroadcastFetcherDependencies {
  readonly executorId: string;
  readonly epoch: () => number;
  readonly driver: DriverClient;
  readonly client: BlockClient;
}

export class BroadcastFetcher {
  readonly #dependencies: BroadcastFetcherDependencies;
  readonly #downloads = new Map<number, BroadcastDownload>();

  constructor(dependencies: BroadcastFetcherDependencies) {
    this.#dependencies = dependencies;
  }

  /** Fetches the whole broadcast into shared memory. Received pieces are served to peers until `keep` resolves. */
  async fetch(broadcastId: number, store: (bytes: Uint8Array) => Promise<void>): Promise<Uint8Array> {
    const download = new BroadcastDownload(broadcastId, this.#dependencies);
    this.#downloads.set(broadcastId, download);
    try {
      const bytes = await download.run();
      await store(bytes);
      return bytes;
    } finally {
      download.close();
      this.#downloads.delete(broadcastId);
    }
  }

  /** Returns a range of a broadcast that is being fetched, or undefined if that range has not arrived. */
  part(broadcastId: number, from: number, until: number): Uint8Array | undefined {
    return this.#downloads.get(broadcastId)?.part(from, until);
  }
}

class BroadcastDownload {
  readonly #broadcastId: number;
  readonly #dependencies: BroadcastFetcherDependencies;
  #bytes: Uint8Array | undefined;
  #pieceBytes = 0;
  readonly #receivedPieces = new Set<number>();
  readonly #fetching = new Map<number, string | undefined>();
  readonly #failedPeers = new Set<string>();
  /** Serializes requests to the driver, because each one reports the outcome of the previous one. */
  #requestQueue: Promise<unknown> = Promise.resolve();
  #closed = false;

  constructor(broadcastId: number, dependencies: BroadcastFetcherDependencies) {
    this.#broadcastId = broadcastId;
    this.#dependencies = dependencies;
  }

  async run(): Promise<Uint8Array> {
    await Promise.all(Array.from({ length: FETCHES_MAX }, () => this.#work()));
    const bytes = this.#bytes;
    if (bytes === undefined || this.#receivedPieces.size * this.#pieceBytes < bytes.byteLength)
      throw new VolleyError("BLOCK_LOST", `broadcast ${this.#broadcastId} could not be fetched completely`);
    return bytes;
  }

  close(): void {
    this.#closed = true;
  }

  part(from: number, until: number): Uint8Array | undefined {
    const bytes = this.#bytes;
    if (bytes === undefined || !(from < until) || until > bytes.byteLength) return undefined;
    for (let piece = Math.floor(from / this.#pieceBytes); piece * this.#pieceBytes < until; piece++) {
      if (!this.#receivedPieces.has(piece)) return undefined;
    }
    return bytes.subarray(from, until);
  }

  async #work(): Promise<void> {
    for (let waits = 1; !this.#closed;) {
      const assignment = await this.#next();
      if (assignment.kind === "done") return;
      if (assignment.kind === "piece") {
        waits = 1;
        await this.#fetch(assignment);
      } else await delay(Math.min(WAIT_MS * waits++, WAIT_MS_MAX));
    }
  }

  #next(): Promise<PiecesReply["assignment"]> {
    const next = this.#requestQueue.then(() => this.#requestAssignment());
    // A failure goes to this caller only. The next caller sends its own request.
    this.#requestQueue = next.catch(() => undefined);
    return next;
  }

  async #requestAssignment(): Promise<PiecesReply["assignment"]> {
    const { driver, executorId, epoch } = this.#dependencies;
    const { bytes, pieceBytes, assignment } = await driver.pieces({
      executorId,
      epoch: epoch(),
      broadcastId: this.#broadcastId,
      has: [...this.#receivedPieces],
      fetching: [...this.#fetching].map(([piece, from]) => (from === undefined ? { piece } : { piece, from })),
      distrusts: [...this.#failedPeers],
    });
    if (this.#bytes === undefined) {
      this.#bytes = allocateShared(bytes);
      this.#pieceBytes = pieceBytes;
    }
    if (this.#bytes.byteLength !== bytes || this.#pieceBytes !== pieceBytes)
      throw new VolleyError("BLOCK_LOST", `broadcast ${this.#broadcastId} changed size while it was being fetched`);
    if (assignment.kind !== "piece") return assignment;
    if (assignment.piece * pieceBytes >= bytes)
      throw new VolleyError("PROTOCOL", `broadcast ${this.#broadcastId} has no piece ${assignment.piece}`);
    this.#fetching.set(assignment.piece, assignment.from?.executorId);
    return assignment;
  }

  async #fetch({ piece, from, crc32 }: PieceAssignment): Promise<void> {
    const bytes = this.#bytes as Uint8Array;
    const range = [piece * this.#pieceBytes, Math.min((piece + 1) * this.#pieceBytes, bytes.byteLength)] as const;
    // A failed transfer leaves partial data here, which is never read.
    const target = bytes.subarray(...range);
    const path = `/v1/blocks/broadcast_${this.#broadcastId}?range=${range[0]}-${range[1]}`;
    const { client, driver } = this.#dependencies;
    try {
      if (from === undefined) await driver.part(path, target, crc32);
      else await client.part(from, path, target, crc32);
      this.#receivedPieces.add(piece);
    } catch (error) {
      if (from === undefined || !VolleyError.is(error)) throw error;
      this.#failedPeers.add(from.executorId);
    } finally {
      this.#fetching.delete(piece);
    }
  }
}
