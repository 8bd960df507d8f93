/**
 * The rows of `parallelize` and `fromAsyncIterable`, as encoded blocks that the driver serves to executors. A source keeps
 * its first blocks in memory and the others in one file, until its RDD is garbage-collected.
 */

import { closeSync, mkdirSync, openSync, readSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";
import { types } from "node:util";
import { SHARED_MEMORY_ADVICE } from "@volley/capture/warnings/capture-warnings.js";
import { decodeRows } from "@volley/engine/columnar/block-reader.js";
import type { ClassRegistry } from "@volley/engine/columnar/types.js";
import { assert } from "@volley/engine/lib/assert.js";
import type { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { WarningCode } from "@volley/engine/lib/warning-codes.js";
import { sliceOf } from "@volley/engine/operators/sources/parallelize.js";
import type { Driver } from "../runtime/driver.js";
import type { ClassTable } from "../shared/class-table.js";
import { SliceEncoder } from "./slice-encoder.js";

const SOURCE_MEMORY_BYTES_MAX = 16 << 20;
/** The limit for all sources together, because a loop can create any number of them. */
const MEMORY_BYTES_MAX = 128 << 20;
/** A smaller source is not worth an open file. */
const SOURCE_MEMORY_BYTES_MIN = 256 << 10;
/** One read or write moves less than 2 GiB. */
const TRANSFER_BYTES_MAX = 1 << 30;

/** Returns the bytes of a stored block. */
export type StoredBlock = () => Uint8Array;

interface SourceStoreParts {
  readonly driver: Pick<Driver, "putBlock" | "removeSource" | "config" | "observers">;
  readonly classes: ClassTable;
  /** The scheduler of garbage collections, which needs to know how much a source holds. */
  readonly gc: { stored(kind: "rdd", rddId: number, bytes: number): void };
}

/** A cursor that the user has passed, and that must be closed even if no action reads it. */
interface OpenCursor {
  closeUnread(): void;
}

interface StoredSource {
  memoryBytes: number;
  fileBytes: number;
  /** It stays open, because a cleaner of temporary files may delete it, and the rows have no other copy. */
  file: { readonly path: string; readonly descriptor: number } | undefined;
}

export class SourceStore {
  readonly #parts: SourceStoreParts;
  readonly #encoder = new SliceEncoder();
  readonly #rddIdToSource = new Map<number, StoredSource>();
  readonly #rddIdToClasses = new Map<number, Set<Function>>();
  readonly #rddIdToBlocks = new Map<number, readonly StoredBlock[]>();
  readonly #rddIdToCursor = new Map<number, WeakRef<OpenCursor>>();
  #memoryBytes = 0;

  constructor(parts: SourceStoreParts) {
    this.#parts = parts;
  }

  /** Encodes the slices now. A slice with a row that cannot be encoded fails the actions that read it. */
  copy(rddId: number, rows: readonly unknown[], numSlices: number, site: CallSite): void {
    const classes = this.registryFor(rddId, site);
    const start = performance.now();
    const blocks = Array.from({ length: numSlices }, (_, index) => {
      try {
        return this.#addOrKeep(rddId, this.#encoder.encode(sliceOf(rows, numSlices, index), classes));
      } catch (error) {
        return failing(error);
      }
    });
    this.#parts.driver.observers.stageAdvisor.encodedSource(rddId, site, performance.now() - start);
    this.serve(rddId, blocks);
  }

  /** Encodes a slice whenever an executor requests it, for rows that the user cannot change. */
  serveLazily(rddId: number, numSlices: number, slice: (index: number) => readonly unknown[]): void {
    const encode = (index: number) => () => this.#encoder.encode(slice(index), this.#parts.classes);
    this.serve(
      rddId,
      Array.from({ length: numSlices }, (_, index) => encode(index)),
    );
  }

  /** Serves the slices that an operator has computed on the driver. */
  serveSlices(rddId: number, slices: readonly (readonly unknown[])[]): void {
    this.serveLazily(rddId, slices.length, (index) => slices[index] ?? []);
  }

  serve(rddId: number, blocks: readonly StoredBlock[]): void {
    this.#rddIdToBlocks.set(rddId, blocks);
    for (const [partition, block] of blocks.entries())
      this.#parts.driver.putBlock({ kind: "source", rddId, partition }, block);
  }

  /** Drops the executors' copies of slices that have been changed in place. */
  async serveAgain(rddId: number): Promise<void> {
    const blocks = this.#rddIdToBlocks.get(rddId);
    if (blocks === undefined) return;
    const removed = this.#parts.driver.removeSource(rddId);
    this.serve(rddId, blocks);
    await removed;
  }

  /** Decodes the rows of a source that is served, one slice at a time. */
  *rowsOf(rddId: number): Iterable<unknown> {
    for (const block of this.#rddIdToBlocks.get(rddId) ?? []) yield* decodeRows(block(), this.#parts.classes);
  }

  /** Returns the registry to encode a source's rows with. It notes their classes, which each action captures again. */
  registryFor(rddId: number, site: CallSite): ClassRegistry {
    const { classes, driver } = this.#parts;
    const found = this.classesOf(rddId);
    return {
      byId: (classId) => classes.byId(classId),
      idOf(constructor) {
        const classId = classes.idOf(constructor);
        if (classes.own.has(constructor)) found.add(constructor);
        return classId;
      },
      onView({ buffer }) {
        if (types.isSharedArrayBuffer(buffer))
          driver.observers.warnings.once(
            "SHARED_MEMORY_COPIED",
            `a row of ${site} is in a SharedArrayBuffer. ${SHARED_MEMORY_ADVICE}`,
          );
      },
    };
  }

  /** Returns the program's classes among the rows of a source. The set grows while a cursor is read. */
  classesOf(rddId: number): Set<Function> {
    const found = this.#rddIdToClasses.get(rddId) ?? new Set();
    this.#rddIdToClasses.set(rddId, found);
    return found;
  }

  /** @throws OUTPUT_FAILED if the block needs the disk and cannot be written */
  add(rddId: number, bytes: Uint8Array): StoredBlock {
    const source = this.#rddIdToSource.get(rddId) ?? { memoryBytes: 0, fileBytes: 0, file: undefined };
    this.#rddIdToSource.set(rddId, source);
    this.#parts.gc.stored("rdd", rddId, bytes.length);
    const room = Math.min(
      SOURCE_MEMORY_BYTES_MAX - source.memoryBytes,
      Math.max(SOURCE_MEMORY_BYTES_MIN - source.memoryBytes, MEMORY_BYTES_MAX - this.#memoryBytes),
    );
    const directory = bytes.length > room ? this.#parts.driver.config.localDirectory?.() : undefined;
    if (directory === undefined) {
      source.memoryBytes += bytes.length;
      this.#memoryBytes += bytes.length;
      return inMemory(bytes);
    }
    const position = source.fileBytes;
    try {
      source.file ??= createFile(directory, `source-${rddId}`);
      transfer(writeSync, source.file.descriptor, bytes, position);
    } catch (cause) {
      const message = `cannot store the rows of a source in ${directory}: ${(cause as Error).message}. Free some space, or set localDir to another disk`;
      throw new VolleyError("OUTPUT_FAILED", message, { cause });
    }
    source.fileBytes += bytes.length;
    return inFile(source.file.descriptor, position, bytes.length);
  }

  /** The rows of an array have fitted in memory before, so they need not fail for lack of a disk. */
  #addOrKeep(rddId: number, bytes: Uint8Array): StoredBlock {
    try {
      return this.add(rddId, bytes);
    } catch (error) {
      if (!VolleyError.is(error)) throw error;
      this.#warn("STORAGE_PROBLEM", `${error.message}. The rows stay in the driver's memory`);
      return inMemory(bytes);
    }
  }

  /** Frees the blocks that `add` has stored. */
  discard(rddId: number): void {
    const source = this.#rddIdToSource.get(rddId);
    this.#rddIdToSource.delete(rddId);
    this.#memoryBytes -= source?.memoryBytes ?? 0;
    if (source?.file === undefined) return;
    closeSync(source.file.descriptor);
    rmSync(source.file.path, { force: true });
  }

  /** Logs a message, unless it has been logged before. */
  #warn(code: WarningCode, message: string): void {
    this.#parts.driver.observers.warnings.once(code, message);
  }

  addCursor(rddId: number, cursor: OpenCursor): void {
    this.#rddIdToCursor.set(rddId, new WeakRef(cursor));
  }

  closeUnreadCursors(): void {
    for (const cursor of this.#rddIdToCursor.values()) cursor.deref()?.closeUnread();
  }

  close(): void {
    for (const rddId of this.#rddIdToSource.keys()) this.discard(rddId);
  }

  /** Called when a node has been garbage-collected. It need not be a source. */
  remove(rddId: number): void {
    this.discard(rddId);
    this.#rddIdToClasses.delete(rddId);
    this.#rddIdToBlocks.delete(rddId);
    this.#rddIdToCursor.delete(rddId);
    void this.#parts.driver.removeSource(rddId);
  }
}

// These closures are created here so that they share no scope with the rows or the node, which they would keep alive.

function inMemory(bytes: Uint8Array): StoredBlock {
  return () => bytes;
}

function inFile(descriptor: number, position: number, length: number): StoredBlock {
  return () => transfer(readSync, descriptor, new Uint8Array(length), position);
}

function failing(error: unknown): StoredBlock {
  // Until it is formatted, a stack trace holds the receivers and functions of its frames.
  void (error as Error | undefined)?.stack;
  return () => {
    throw error;
  };
}

type Transfer = (descriptor: number, bytes: Uint8Array, offset: number, length: number, position: number) => number;

function transfer(move: Transfer, descriptor: number, bytes: Uint8Array, position: number): Uint8Array {
  for (let done = 0; done < bytes.length;) {
    const moved = move(descriptor, bytes, done, Math.min(bytes.length - done, TRANSFER_BYTES_MAX), position + done);
    assert(moved > 0, "the file of a source has all its blocks");
    done += moved;
  }
  return bytes;
}

function createFile(directory: string, name: string): StoredSource["file"] & object {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const path = join(directory, name);
  return { path, descriptor: openSync(path, "wx+", 0o600) };
}
