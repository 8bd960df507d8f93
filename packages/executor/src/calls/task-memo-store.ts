/**
 * Reads and writes the memoized results of one task. Files have unique names, and one is removed only after its results
 * have been written to another. A task that finds a file missing therefore only has to list the files again.
 */

import { encodeValue, NO_CLASSES } from "@volley/engine/columnar/values/value-codec.js";
import { ValueDecoder } from "@volley/engine/columnar/values/value-decoder.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { isRemote } from "@volley/engine/lib/files/locations.js";
import type { HashRange, Memo, MemoStore, StoredResult } from "@volley/engine/runtime/calls/call-host.js";
import type { TaskIo } from "@volley/engine/runtime/task/task-io.js";
import { MEMO_FILES_MAX } from "@volley/engine/wire/limits.js";
import { checkedPayload, withChecksum } from "@volley/storage/checksums/checksum.js";
import {
  encodeEntry,
  forEachEntry,
  type MemoFile,
  newMemoFile,
  overlaps,
  parseMemoFile,
  recoverEntries,
} from "@volley/storage/memo-file.js";
import type { AskDriver } from "./ask-driver.js";

/** Leaves a second for the write itself, so that a result is durable within two. */
const FLUSH_AFTER_MS = 1_000;
/** Files are read whole, and merged up to this size. */
const FILE_BYTES = 4 << 20;
/** Fewer small files are not worth merging. */
const SMALL_FILES_MIN = 4;
/** A long task merges its files after this many writes. */
const WRITES_PER_COMPACTION = 32;

type Objects = Required<Pick<TaskIo, "readObject" | "writeObject">>;

export class TaskMemoStore implements MemoStore {
  readonly #memo: Memo;
  readonly #range: HashRange;
  readonly #objects: Objects;
  readonly #ask: AskDriver;
  #files: MemoFile[] = [];
  #unwritten: Uint8Array[] = [];
  #unwrittenBytes = 0;
  #flushAt = 0;
  #timer: NodeJS.Timeout | undefined;
  #writes = 0;
  /** The error of a write that a timer started. */
  #failure: unknown;
  #isUrgent = false;

  constructor(memo: Memo, range: HashRange, objects: Objects, ask: AskDriver) {
    this.#memo = memo;
    this.#range = range;
    this.#objects = objects;
    this.#ask = ask;
  }

  list(): void {
    const { names = [] } = this.#ask({ op: "listMemo", memoId: this.#memo.memoId, ...this.#range });
    const files = names.flatMap((name) => parseMemoFile(name) ?? []);
    this.#files = files.filter(({ source }) => this.#memo.usedSources?.includes(source) ?? true);
  }

  averageBytes(): number | undefined {
    const sum = (field: "bytes" | "results") => this.#files.reduce((total, file) => total + file[field], 0);
    return this.#files.length === 0 ? undefined : sum("bytes") / sum("results");
  }

  find(...[range, wanted, visit]: Parameters<MemoStore["find"]>): void {
    for (const file of this.#files.filter((candidate) => overlaps(candidate, range))) {
      const entries = this.#read(file);
      if (entries === undefined) {
        this.#listWithout(file);
        this.find(range, wanted, visit);
        return;
      }
      const decoder = new ValueDecoder(NO_CLASSES);
      decoder.attach(entries);
      forEachEntry(entries, (hash, start, end) => {
        if (hash < range.from || hash >= range.until || !wanted.has(hash)) return;
        visit(hash, decoder.decode(start, end) as StoredResult);
      });
    }
  }

  add(hash: number, result: StoredResult): void {
    const entry = encodeEntry(hash, serialize(result));
    if (this.#unwritten.push(entry) === 1) {
      this.#flushAt = performance.now() + FLUSH_AFTER_MS;
      this.#timer = setTimeout(() => this.#flushInBackground(), FLUSH_AFTER_MS);
    }
    this.#unwrittenBytes += entry.length;
    if (this.#failure !== undefined) throw this.#failure;
    // A function that computes without waiting keeps the timer from running.
    if (this.#isUrgent || this.#unwrittenBytes >= FILE_BYTES || performance.now() >= this.#flushAt) this.flush();
  }

  /** Writes every result at once from now on, because the task has been cancelled and may be terminated. */
  hurry(): void {
    this.#isUrgent = true;
    this.#flushInBackground();
  }

  flush(): void {
    clearTimeout(this.#timer);
    if (this.#unwritten.length > 0) {
      this.#write(this.#unwritten, this.#memo.source);
      this.#unwritten = [];
      this.#unwrittenBytes = 0;
      if (this.#isUrgent) return;
      // On a local disk, the driver's lock keeps other applications out.
      if (isRemote(this.#memo.directory.path)) this.#ask({ op: "checkMemo", memoId: this.#memo.memoId });
      if (++this.#writes % WRITES_PER_COMPACTION === 0) this.compact();
    }
    if (this.#failure !== undefined) throw this.#failure;
  }

  compact(): void {
    const { from, until } = this.#range;
    const small = this.#files.filter((file) => file.bytes < FILE_BYTES / 2 && file.from >= from && file.until <= until);
    if (small.length < SMALL_FILES_MIN) return;
    small.sort((a, b) => a.source.localeCompare(b.source) || a.from - b.from);
    let group: MemoFile[] = [];
    let bytes = 0;
    for (const file of small) {
      if (bytes + file.bytes > FILE_BYTES || group.length === MEMO_FILES_MAX || file.source !== group[0]?.source) {
        this.#merge(group);
        group = [];
        bytes = 0;
      }
      group.push(file);
      bytes += file.bytes;
    }
    this.#merge(group);
  }

  #merge(files: readonly MemoFile[]): void {
    if (files.length < 2) return;
    this.#replace(
      files,
      files.flatMap((file) => this.#read(file) ?? []),
    );
  }

  #flushInBackground(): void {
    try {
      this.flush();
    } catch (error) {
      this.#failure = error;
    }
  }

  #write(entries: readonly Uint8Array[], source: string): void {
    const payload = Buffer.concat(entries);
    const file = newMemoFile(payload, source);
    this.#objects.writeObject(this.#memo.directory, file.name, withChecksum([payload]));
    this.#files.push(file);
  }

  #replace(files: readonly MemoFile[], entries: readonly Uint8Array[], recovered?: number): void {
    if (entries.length > 0) this.#write(entries, files[0]!.source);
    this.#ask({ op: "removeMemoFiles", memoId: this.#memo.memoId, names: files.map(({ name }) => name), recovered });
    this.#files = this.#files.filter((file) => !files.includes(file));
  }

  /** Returns undefined if the file has been replaced, which includes a damaged file. */
  #read(file: MemoFile): Uint8Array | undefined {
    const bytes = this.#objects.readObject(this.#memo.directory, file.name);
    if (bytes === undefined) return undefined;
    const entries = checkedPayload(bytes);
    if (entries?.length === file.bytes) return entries;
    const intact = recoverEntries(bytes, file);
    this.#replace([file], intact, intact.length);
    return undefined;
  }

  #listWithout({ name }: MemoFile): void {
    this.list();
    if (!this.#files.some((file) => file.name === name)) return;
    const path = `${this.#memo.directory.path}/${name}`;
    throw new VolleyError("FILE_UNREADABLE", `${path} is listed, but cannot be read`, { details: { path } });
  }
}

function serialize(result: StoredResult): Uint8Array {
  try {
    return encodeValue(result, NO_CLASSES);
  } catch (cause) {
    const message = `memoize stores only plain data, without functions or instances of your classes: ${(cause as Error).message}`;
    throw new VolleyError(VolleyError.is(cause) ? cause.code : "INVALID_DATA", message, { cause });
  }
}
