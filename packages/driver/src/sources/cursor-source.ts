/**
 * Reads the source of `fromAsyncIterable` into blocks. Actions share one read, which stops when the last of them is cancelled.
 * A function can start again after a failure. An iterable cannot, because it would then look shorter than it is.
 */

import { Readable } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import { decodeRows } from "@volley/engine/columnar/block-reader.js";
import { BlockWriter, encodeRows } from "@volley/engine/columnar/block-writer.js";
import type { ClassRegistry } from "@volley/engine/columnar/types.js";
import { RowCopier } from "@volley/engine/columnar/values/row-copier.js";
import type { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { showValue } from "@volley/engine/lib/text/show-value.js";
import { useHiddenClassesInApplication } from "@volley/engine/lib/values/hidden-class.js";
import { describeThrown } from "@volley/engine/lineage/describe-thrown.js";
import { sliceStart } from "@volley/engine/operators/sources/parallelize.js";
import { throwInvalid } from "@volley/engine/rdd/arguments.js";
import { untilAborted } from "../runtime/signal-fan-out.js";
import { COMPARED_ROWS_MIN } from "./slice-encoder.js";
import type { SourceStore, StoredBlock } from "./source-store.js";

const BATCH_ROWS = 4096;
const BLOCK_BYTES = 1 << 20;
const PARTITION_BYTES_MAX = 32 << 20;
/** Leaves room for partitions whose rows are larger than the average. */
const PARTITION_BYTES = 28 << 20;
/** With one partition per slot, all would end together, and neither progress nor a streamed result would show before. */
const PARTITIONS_PER_SLOT = 4;

type Rows = AsyncIterable<unknown> | Iterable<unknown>;
export type RowSource = Rows | ((options: { readonly signal: AbortSignal }) => Rows | PromiseLike<Rows>);

export interface CursorOptions {
  readonly store: SourceStore;
  readonly site: CallSite;
  readonly numSlices: number | undefined;
  readonly defaultParallelism: number;
}

interface Block {
  readonly read: StoredBlock;
  readonly rows: number;
  readonly bytes: number;
}

/** An iterator that has been requested. */
interface Cursor {
  readonly rows: Rows;
  /** It does not wait, because a generator's `return` queues behind a `next` that may never end. */
  close(): void;
}

function isRows(value: unknown): value is Rows {
  return typeof value === "object" && value !== null && (Symbol.asyncIterator in value || Symbol.iterator in value);
}

export class CursorSource {
  readonly #options: CursorOptions;
  /** Undefined if the source is an iterable. */
  readonly #start: Exclude<RowSource, Rows> | undefined;
  #unread: Cursor | undefined;
  #failure: unknown;
  #reading: { readonly bounds: Promise<number[]>; readonly controller: AbortController } | undefined;
  #waiting = 0;

  constructor(source: RowSource, options: CursorOptions) {
    this.#options = options;
    // `readline` drops the lines that arrive before its iterator exists.
    if (isRows(source)) this.#unread = cursorOf(source);
    else if (typeof source === "function") this.#start = source;
    else
      throwInvalid(
        "fromAsyncIterable takes an async iterable, such as a cursor or a stream, or a function that returns one",
      );
  }

  /** Closes an iterator that no action has begun to read. */
  closeUnread(): void {
    this.#unread?.close();
  }

  /** Resolves with the first block of each partition, followed by the number of blocks. */
  async read(rddId: number, signal: AbortSignal | undefined): Promise<number[]> {
    signal?.throwIfAborted();
    if (this.#reading === undefined) {
      const controller = new AbortController();
      this.#reading = { controller, bounds: this.#readOnce(rddId, controller.signal) };
    }
    const { bounds, controller } = this.#reading;
    this.#waiting++;
    try {
      return await untilAborted(bounds, signal);
    } finally {
      this.#waiting--;
      // An action that was waiting behind the cancelled one takes its place within this turn.
      if (signal?.aborted) setImmediate(() => this.#waiting === 0 && controller.abort(signal.reason));
    }
  }

  async #readOnce(rddId: number, signal: AbortSignal): Promise<number[]> {
    const { store, site } = this.#options;
    const classes = store.registryFor(rddId, site);
    const add = (bytes: Uint8Array, rows: number): Block => ({
      read: store.add(rddId, bytes),
      rows,
      bytes: bytes.length,
    });
    try {
      const blocks = await untilAborted(this.#readBlocks(classes, add, signal), signal);
      const partitions = partitionsOf(blocks, this.#options, classes, add);
      store.serve(
        rddId,
        partitions.flat().map(({ read }) => read),
      );
      const bounds = [0];
      for (const { length } of partitions) bounds.push((bounds.at(-1) as number) + length);
      return bounds;
    } catch (error) {
      store.discard(rddId);
      this.#reading = undefined;
      this.#failure ??= error;
      throw error;
    }
  }

  async #readBlocks(classes: ClassRegistry, add: AddBlock, signal: AbortSignal): Promise<Block[]> {
    const cursor = this.#start === undefined ? this.#unread : await open(this.#start, signal);
    this.#unread = undefined;
    if (cursor === undefined) throw cannotRestart(this.#failure);
    if (signal.aborted) cursor.close();
    signal.throwIfAborted();
    signal.addEventListener("abort", cursor.close);
    const blocks: Block[] = [];
    const newWriter = () => new BlockWriter(classes, { batchRows: BATCH_ROWS });
    let writer = newWriter();
    let isInSource = true;
    const copier = new RowCopier(classes);
    try {
      for await (const row of cursor.rows) {
        isInSource = false;
        signal.throwIfAborted();
        // The writer encodes a batch at a time, and a source may fill one object or one buffer again for its next row.
        writer.push(copier.copy(row));
        if (writer.rowCount === COMPARED_ROWS_MIN) useHiddenClassesInApplication();
        if (writer.encodedBytes >= BLOCK_BYTES) {
          blocks.push(add(writer.finish(), writer.rowCount));
          writer = newWriter();
          // A source that never waits would keep heartbeats and cancellation from being handled.
          await nextTurn();
        }
        isInSource = true;
      }
    } catch (error) {
      if (isInSource) throw sourceFailed(error);
      if (!signal.aborted) cursor.close();
      throw error;
    } finally {
      signal.removeEventListener("abort", cursor.close);
    }
    signal.throwIfAborted();
    return [...blocks, add(writer.finish(), writer.rowCount)];
  }
}

type AddBlock = (bytes: Uint8Array, rows: number) => Block;

/** The loop over `rows` does not close the source when it is left, so that `close` does so exactly once. */
function cursorOf(source: Rows): Cursor {
  const isAsync = Symbol.asyncIterator in source;
  const iterator = isAsync ? source[Symbol.asyncIterator]() : source[Symbol.iterator]();
  const steps = () => ({ next: () => iterator.next() });
  const close = async () => {
    if (source instanceof Readable) source.destroy();
    await iterator.return?.();
  };
  return {
    rows: (isAsync ? { [Symbol.asyncIterator]: steps } : { [Symbol.iterator]: steps }) as Rows,
    // The action reports why the read has ended, which matters more than a failure to close.
    close: () => void close().catch(() => undefined),
  };
}

async function open(start: Exclude<RowSource, Rows>, signal: AbortSignal): Promise<Cursor> {
  let source: unknown;
  try {
    source = start({ signal });
    // Some cursors have a `then` that would fetch all their rows.
    if (!isRows(source)) source = await source;
    if (isRows(source)) return cursorOf(source);
  } catch (error) {
    throw sourceFailed(error);
  }
  throwInvalid(
    `the function given to fromAsyncIterable must return an iterable or a promise of one, not ${showValue(source)}`,
  );
}

function sourceFailed(cause: unknown): VolleyError {
  const message = `the source given to fromAsyncIterable failed: ${cause instanceof Error ? String(cause) : describeThrown(cause)}`;
  return new VolleyError("USER_FUNCTION_FAILED", message, { cause });
}

function cannotRestart(first: unknown): VolleyError {
  const isKnown = VolleyError.is(first) && first.code !== "CANCELLED";
  const cause = VolleyError.is(first, "USER_FUNCTION_FAILED") ? first.cause : first;
  const message = `an earlier action read only a part of this source, which cannot start again: ${describeThrown(first)}. To allow a retry, pass a function that opens it: vc.fromAsyncIterable(() => openCursor())`;
  return new VolleyError(isKnown ? first.code : "USER_FUNCTION_FAILED", message, { cause });
}

/** Returns the blocks of each partition. Partitions have equal numbers of rows, so a block at a boundary is split. */
function partitionsOf(
  blocks: readonly Block[],
  options: CursorOptions,
  classes: ClassRegistry,
  add: AddBlock,
): Block[][] {
  const total = (key: "rows" | "bytes", of: readonly Block[]) => of.reduce((sum, block) => sum + block[key], 0);
  const { numSlices, defaultParallelism } = options;
  const length = total("rows", blocks);
  const forProgress = Math.min(length, PARTITIONS_PER_SLOT * defaultParallelism);
  const forMemory = Math.ceil(total("bytes", blocks) / PARTITION_BYTES);
  const count = numSlices ?? Math.max(defaultParallelism, forProgress, forMemory);
  const partitions = Array.from({ length: count }, (): Block[] => []);
  let partition = 0;
  let first = 0;
  for (const block of blocks) {
    let rows: unknown[] | undefined;
    for (let from = 0; from < block.rows;) {
      while (sliceStart(length, count, partition + 1) <= first + from) partition++;
      const until = Math.min(block.rows, sliceStart(length, count, partition + 1) - first);
      if (until - from < block.rows) rows ??= decodeRows(block.read(), classes);
      partitions[partition]?.push(
        rows === undefined ? block : add(encodeRows(rows.slice(from, until), classes), until - from),
      );
      from = until;
    }
    first += block.rows;
  }
  return numSlices === undefined ? partitions.flatMap(withinLimit) : partitions;
}

function withinLimit(blocks: readonly Block[]): Block[][] {
  const runs: Block[][] = [[]];
  let bytes = 0;
  for (const block of blocks) {
    if (bytes > 0 && bytes + block.bytes > PARTITION_BYTES_MAX) {
      runs.push([]);
      bytes = 0;
    }
    runs.at(-1)?.push(block);
    bytes += block.bytes;
  }
  return runs;
}
