/**
 * The driver's state for torrent broadcasts: large values are split into pieces that executors fetch from each other.
 * core/torrent-broadcast.ts decides which executor fetches which piece from which peer.
 */

import { crc32 } from "node:zlib";
import { blockName } from "@volley/engine/wire/block-id.js";
import { BROADCAST_PIECE_BYTES } from "@volley/engine/wire/limits.js";
import type { PiecesReply, PiecesRequest } from "@volley/engine/wire/messages.js";
import { type Assignment, TorrentBroadcast } from "../../core/torrent-broadcast.js";
import { HttpError } from "../../net/http-error.js";
import type { ExecutorRegistry } from "../executors/executor-registry.js";
import type { DriverBlocks } from "./driver-blocks.js";

interface TorrentState {
  readonly bytes: Uint8Array;
  readonly torrent: TorrentBroadcast;
  /** The CRC-32 of each piece, computed when the piece is first assigned. */
  readonly checksums: (number | undefined)[];
}

export class Broadcasts {
  readonly #blocks: DriverBlocks;
  readonly #registry: ExecutorRegistry;
  readonly #now: () => number;
  readonly #torrents = new Map<number, TorrentState>();

  constructor(blocks: DriverBlocks, registry: ExecutorRegistry, now: () => number) {
    this.#blocks = blocks;
    this.#registry = registry;
    this.#now = now;
  }

  /** Whether the value should be fetched in pieces. With only one executor, it is fetched in a single request. */
  usesTorrent(bytes: Uint8Array): boolean {
    return bytes.byteLength > BROADCAST_PIECE_BYTES && this.#registry.count > 1;
  }

  pieces({ broadcastId, ...peer }: PiecesRequest): PiecesReply {
    const state = this.#of(broadcastId);
    const { bytes, torrent } = state;
    let assignment = torrent.next(peer, this.#now());
    while (assignment.kind === "piece" && !this.#isAvailable(assignment.from)) {
      torrent.forget(assignment.from as string);
      assignment = torrent.next(peer, this.#now());
    }
    return {
      bytes: bytes.byteLength,
      pieceBytes: BROADCAST_PIECE_BYTES,
      assignment: assignment.kind === "piece" ? this.#addressed(state, assignment) : assignment,
    };
  }

  /** Called when the broadcast's copies are removed, after which no executor can serve its pieces. */
  forget(broadcastId: number): void {
    this.#torrents.delete(broadcastId);
  }

  #of(broadcastId: number): TorrentState {
    let state = this.#torrents.get(broadcastId);
    if (state === undefined) {
      const bytes = this.#blocks.get({ kind: "broadcast", broadcastId });
      if (bytes === undefined)
        throw new HttpError(404, "BLOCK_LOST", `the driver has no ${blockName({ kind: "broadcast", broadcastId })}`);
      const pieces = Math.max(1, Math.ceil(bytes.byteLength / BROADCAST_PIECE_BYTES));
      state = {
        bytes,
        torrent: new TorrentBroadcast(pieces),
        checksums: new Array<number | undefined>(pieces).fill(undefined),
      };
      this.#torrents.set(broadcastId, state);
    }
    return state;
  }

  #isAvailable(executorId: string | undefined): boolean {
    return executorId === undefined || this.#registry.get(executorId) !== undefined;
  }

  #addressed(
    { bytes, checksums }: TorrentState,
    { piece, from }: Assignment & { kind: "piece" },
  ): PiecesReply["assignment"] {
    const start = piece * BROADCAST_PIECE_BYTES;
    checksums[piece] ??= crc32(bytes.subarray(start, start + BROADCAST_PIECE_BYTES));
    const link = from === undefined ? undefined : this.#registry.get(from);
    if (link === undefined) return { kind: "piece", piece, crc32: checksums[piece] };
    return { kind: "piece", piece, crc32: checksums[piece], from: link.client.address };
  }
}
