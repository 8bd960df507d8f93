/**
 * Decommissions the executor, as in Spark. It accepts no new tasks, lets running tasks finish, migrates cached
 * partitions and map outputs to other executors, and reports their new locations to the driver. Anything not migrated
 * within the grace period is lost.
 *
 * core/migration-plan.ts decides which block goes where. Local copies are not removed, so running tasks can still read them.
 */

import { Readable } from "node:stream";
import { crc32 as zlibCrc32 } from "node:zlib";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { parseBlockName } from "@volley/engine/wire/block-id.js";
import type { ExecutorAddress, LocationsReply, MapOutputIndex as WireIndex } from "@volley/engine/wire/messages.js";
import type { BlockManager, MapOutputIndex } from "./blocks/block-manager.js";
import { streamOf } from "./blocks/block-stream.js";
import { MigrationPlan, type Push, type PushOutcome } from "./core/migration-plan.js";
import type { BlockClient, BlockUpload } from "./net/block-client.js";
import type { Reporter } from "./net/reporter.js";
import type { BlockLocation } from "./shared/slot-messages.js";

const crc32 = zlibCrc32 as (bytes: Uint8Array) => number;

/** Polling interval for changes that raise no event, such as a fetched result or a new executor. */
const POLL_MS = 100;
/** Interval for refreshing the peer list while blocks have no destination. A replacement takes a second to start. */
const PEER_REFRESH_MS = 300;
/** Blocks are sent as zero-copy slices of this size, so that the socket buffers no more at a time. */
const PIECE_BYTES = 1 << 20;

export interface DecommissionerDependencies {
  readonly executorId: string;
  readonly graceMs: number;
  readonly blocks: BlockManager;
  readonly reporter: Reporter;
  readonly client: BlockClient;
  readonly ask: () => Promise<LocationsReply>;
  /** The number of tasks that are unfinished or whose report has not been built yet. */
  readonly taskCount: () => number;
}

export class Decommissioner {
  readonly #dependencies: DecommissionerDependencies;
  readonly #plan = new MigrationPlan();
  readonly #endsAt: number;
  #addresses = new Map<string, ExecutorAddress>();
  #peersRequestedAt = Number.NEGATIVE_INFINITY;
  #isRequestingPeers = false;
  /** Whether there is no executor to migrate to, and none is expected. */
  #isDraining = false;
  #wake: () => void = () => undefined;
  #failure: unknown;

  constructor(dependencies: DecommissionerDependencies) {
    this.#dependencies = dependencies;
    this.#endsAt = performance.now() + dependencies.graceMs;
    dependencies.reporter.leaving(dependencies.graceMs);
  }

  /** Resolves when the executor may stop: all blocks are migrated and the driver knows it, or the time is up. */
  async run(): Promise<void> {
    while (performance.now() < this.#endsAt) {
      this.#poll();
      if (this.#failure !== undefined) throw this.#failure;
      if (this.#isDone()) break;
      await this.#waitForChange(Math.min(POLL_MS, this.#endsAt - performance.now()));
    }
    // A driver that does not respond finds out when the process exits.
    await Promise.race([
      this.#dependencies.reporter.left(),
      delay(Math.max(POLL_MS, this.#endsAt - performance.now())),
    ]);
  }

  /** Called when a task has ended. */
  notifyTaskEnded(): void {
    this.#wake();
  }

  #isDone(): boolean {
    const { taskCount, blocks } = this.#dependencies;
    return taskCount() === 0 && !blocks.hasResults() && (this.#plan.isSettled || this.#isDraining);
  }

  #poll(): void {
    this.#plan.updateBlocks(this.#dependencies.blocks.migratableBlocks());
    this.#requestPeers();
    for (let push = this.#plan.next(); push !== undefined; push = this.#plan.next()) this.#start(push);
  }

  #requestPeers(): void {
    const isWaiting = this.#plan.count("held") > 0 && this.#plan.count("pushing") === 0;
    if (this.#isRequestingPeers || !isWaiting || performance.now() < this.#peersRequestedAt + PEER_REFRESH_MS) return;
    this.#isRequestingPeers = true;
    this.#peersRequestedAt = performance.now();
    this.#dependencies
      .ask()
      .then(
        ({ executors, isDraining }) => {
          this.#isDraining = isDraining === true;
          const peers = executors.filter(({ executorId }) => executorId !== this.#dependencies.executorId);
          this.#addresses = new Map(peers.map((address) => [address.executorId, address]));
          this.#plan.updatePeers(peers.map(({ executorId }) => executorId));
        },
        (error: unknown) => this.#recordError(error),
      )
      .finally(() => {
        this.#isRequestingPeers = false;
        this.#wake();
      });
  }

  #start(push: Push): void {
    this.#push(push)
      .catch((error: unknown): PushOutcome => {
        this.#recordError(error);
        return "failed";
      })
      .then((outcome) => {
        this.#plan.ended(push, outcome);
        this.#wake();
      });
  }

  /** Records unexpected errors only. An unreachable peer or driver is not a failure of this executor. */
  #recordError(error: unknown): void {
    if (!VolleyError.is(error)) this.#failure ??= error;
  }

  async #push({ name, peerId }: Push): Promise<PushOutcome> {
    const { blocks, client, reporter } = this.#dependencies;
    const address = this.#addresses.get(peerId);
    const id = parseBlockName(name);
    const location = blocks.locate(name);
    if (address === undefined) return "failed";
    if (location === undefined || id === undefined) return "gone";
    if (id.kind === "shuffle") {
      const index = blocks.outputIndex(name);
      if (index === undefined) return "gone";
      const text = Buffer.from(indexJson(index));
      const outcome = outcomeOf(
        await client.upload(address, `/v1/outputs/${name}?index=${text.byteLength}`, bodyOf(location, text)),
      );
      const { shuffleId, mapPartition, attempt } = id;
      if (outcome === "kept") reporter.moved({ shuffleId, mapPartition, attempt, toExecutorId: peerId });
      return outcome;
    }
    const level = blocks.levelOf(name);
    if (level === undefined) return "gone";
    return outcomeOf(await client.upload(address, `/v1/blocks/${name}?level=${level.name}`, bodyOf(location)));
  }

  async #waitForChange(ms: number): Promise<void> {
    await Promise.race([
      new Promise<void>((resolve) => {
        this.#wake = resolve;
      }),
      delay(ms),
    ]);
  }
}

function indexJson({ partitions, offsets, checksums, chunks }: MapOutputIndex): string {
  const plain = (part: { readonly offsets: Float64Array; readonly checksums: Uint32Array }) => ({
    offsets: Array.from(part.offsets),
    checksums: Array.from(part.checksums),
  });
  const index: WireIndex = {
    ...(partitions === undefined ? {} : { partitions: Array.from(partitions) }),
    ...plain({ offsets, checksums }),
    ...(chunks === undefined ? {} : { chunks: plain(chunks) }),
  };
  return JSON.stringify(index);
}

/**
 * Builds a request body of `head` followed by the block. A checksum is sent only without `head`, because a map output's
 * index has its own checksums.
 */
function bodyOf(location: BlockLocation, head?: Uint8Array): BlockUpload {
  const length = (location.at === "memory" ? location.bytes.byteLength : location.length) + (head?.byteLength ?? 0);
  return {
    length,
    ...(head === undefined ? { crc32: location.at === "memory" ? crc32(location.bytes) : location.crc32 } : {}),
    open: () => Readable.from(piecesOf(location, head), { objectMode: false, highWaterMark: PIECE_BYTES }),
  };
}

async function* piecesOf(location: BlockLocation, head: Uint8Array | undefined): AsyncGenerator<Uint8Array> {
  if (head !== undefined) yield head;
  if (location.at === "memory") {
    const { bytes } = location;
    for (let at = 0; at < bytes.byteLength; at += PIECE_BYTES)
      yield Buffer.from(bytes.buffer, bytes.byteOffset + at, Math.min(PIECE_BYTES, bytes.byteLength - at));
    return;
  }
  try {
    yield* streamOf(location) as AsyncIterable<Uint8Array>;
  } catch (cause) {
    throw new VolleyError("BLOCK_LOST", "a block's file cannot be read", { cause });
  }
}

function outcomeOf(status: number): PushOutcome {
  switch (status) {
    case 200:
      return "kept";
    case 503:
      return "leaving";
    case 507:
    case 413:
      return "full";
    default:
      return "failed";
  }
}

function delay(ms: number): Promise<void> {
  return new Promise((resolve) => {
    setTimeout(resolve, Math.max(0, ms)).unref();
  });
}
