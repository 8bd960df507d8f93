/**
 * The encoding of state. A segment is an immutable sequence of entries, sorted by the hash of their keys, in the cache as
 * in the checkpoint. Its indexes are typed arrays, which every slot of an executor reads in shared memory, so a task
 * decodes only the small chunks that hold the keys of its batch.
 */

import { type DirectoryHandle, deserialize, readObject, serialize, writeObject } from "volley/extend";
import { estimateSize, withChecksum } from "volley/internal";
import { verified } from "../checkpoint/checksum.js";
import { ABSENT, createEntry, type Entry, NEVER } from "./entry.js";

/** Reading one entry decodes its whole chunk, but each chunk has a fixed cost too. */
const CHUNK_ENTRIES = 32;
const CHUNK_BYTES = 8 << 10;
/** A page is a row of the cache. Every batch looks at each page, so there must be few. */
const PAGE_BYTES = 1 << 20;
const LENGTH_BYTES = 4;

/** A chunk stores only those of these fields in which some entry differs from the default. */
const OPTIONAL_FIELDS = ["side", "time", "batchId", "eventTimer", "clockTimer", "expiresAt", "isRounded"] as const;
/** Only the chunks of Volley 0.1 lack this field. In later ones, its column is empty if it is unused. */
const IS_ROUNDED = OPTIONAL_FIELDS.indexOf("isRounded");
type OptionalField = (typeof OPTIONAL_FIELDS)[number];
type Chunk = [keys: unknown[], values: unknown[], removed: number[], ...columns: [field: number, values: number[]][]];

/** Sorted times, and the hash of the key that each belongs to. */
export interface Timers {
  readonly times: Float64Array;
  readonly hashes: Uint32Array;
}

/** Consecutive entries of a segment. It has at least one. */
export interface Page {
  /** The hash of each entry. */
  readonly hashes: Uint32Array;
  /** For each chunk, the number of entries and of bytes up to its end. */
  readonly entryEnds: Uint32Array;
  readonly byteEnds: Uint32Array;
  readonly chunks: Uint8Array;
  readonly eventTimers: Timers;
  readonly clockTimers: Timers;
}

export function decodeChunk(page: Page, chunk: number): Entry[] {
  const bytes = page.chunks.subarray(page.byteEnds[chunk - 1] ?? 0, page.byteEnds[chunk]);
  const [keys, values, removed, ...columns] = deserialize(bytes) as Chunk;
  const first = page.entryEnds[chunk - 1] ?? 0;
  const entries = keys.map((key, at) => createEntry(page.hashes[first + at]!, key, values[at]));
  for (const at of removed) entries[at]!.value = ABSENT;
  for (const [field, column] of columns) {
    for (let at = 0; at < column.length; at++) entries[at]![OPTIONAL_FIELDS[field]!] = column[at]!;
  }
  if (!columns.some(([field]) => field === IS_ROUNDED)) {
    for (const entry of entries) entry.isRounded = Number(typeof entry.key === "object");
  }
  return entries;
}

function encodeChunk(entries: readonly Entry[]): Uint8Array {
  const chunk: Chunk = [[], [], []];
  const used = new Set<OptionalField>();
  for (const { key, value, side, time, batchId, eventTimer, clockTimer, expiresAt, isRounded } of entries) {
    if (value === ABSENT) chunk[2].push(chunk[0].length);
    chunk[0].push(key);
    chunk[1].push(value === ABSENT ? undefined : value);
    if (side !== 0 || time !== 0 || batchId !== 0) used.add("side").add("time").add("batchId");
    if (eventTimer !== NEVER) used.add("eventTimer");
    if (clockTimer !== NEVER) used.add("clockTimer");
    if (expiresAt !== NEVER) used.add("expiresAt");
    if (isRounded === 1) used.add("isRounded");
  }
  if (!used.has("isRounded")) chunk.push([IS_ROUNDED, []]);
  for (const field of used) chunk.push([OPTIONAL_FIELDS.indexOf(field), entries.map((entry) => entry[field])]);
  return serialize(chunk);
}

class PageBuilder {
  readonly hashes: number[] = [];
  readonly entryEnds: number[] = [];
  readonly byteEnds: number[] = [];
  readonly chunks: Uint8Array[] = [];
  readonly eventTimers: [time: number, hash: number][] = [];
  readonly clockTimers: [time: number, hash: number][] = [];
  bytes = 0;

  addChunk(entries: readonly Entry[]): void {
    for (const { hash, eventTimer, clockTimer, expiresAt } of entries) {
      this.hashes.push(hash);
      if (eventTimer !== NEVER) this.eventTimers.push([eventTimer, hash]);
      if (clockTimer !== NEVER || expiresAt !== NEVER) this.clockTimers.push([Math.min(clockTimer, expiresAt), hash]);
    }
    const chunk = encodeChunk(entries);
    this.bytes += chunk.length;
    this.chunks.push(chunk);
    this.entryEnds.push(this.hashes.length);
    this.byteEnds.push(this.bytes);
  }

  build(): Page {
    const chunks = new Uint8Array(this.bytes);
    for (const [at, chunk] of this.chunks.entries()) chunks.set(chunk, this.byteEnds[at - 1] ?? 0);
    return {
      hashes: new Uint32Array(this.hashes),
      entryEnds: new Uint32Array(this.entryEnds),
      byteEnds: new Uint32Array(this.byteEnds),
      chunks,
      eventTimers: sortTimers(this.eventTimers),
      clockTimers: sortTimers(this.clockTimers),
    };
  }
}

function sortTimers(timers: [time: number, hash: number][]): Timers {
  timers.sort((a, b) => a[0] - b[0]);
  return {
    times: new Float64Array(timers.map((timer) => timer[0])),
    hashes: new Uint32Array(timers.map((timer) => timer[1])),
  };
}

/** Builds a segment from entries that are added in order. */
export class SegmentWriter {
  readonly #pages: Page[] = [];
  #page = new PageBuilder();
  #chunk: Entry[] = [];
  #chunkBytes = 0;

  add(entry: Entry): void {
    if (typeof entry.value === "object" || typeof entry.value === "string")
      this.#chunkBytes += estimateSize(entry.value);
    if (this.#chunk.push(entry) >= CHUNK_ENTRIES || this.#chunkBytes >= CHUNK_BYTES) this.#flush(PAGE_BYTES);
  }

  finish(): Page[] {
    this.#flush(1);
    return this.#pages;
  }

  #flush(pageBytes: number): void {
    if (this.#chunk.length > 0) this.#page.addChunk(this.#chunk);
    this.#chunk = [];
    this.#chunkBytes = 0;
    if (this.#page.bytes < pageBytes) return;
    this.#pages.push(this.#page.build());
    this.#page = new PageBuilder();
  }
}

/** A segment of one operator in the checkpoint. It has one object per partition. */
export interface SegmentFile {
  readonly directory: DirectoryHandle;
  readonly prefix: string;
}

/** Returns the size of the object in bytes. */
export function writeSegment(file: SegmentFile, partition: number, pages: readonly Page[]): number {
  const framed = pages.flatMap((page) => {
    const encoded = serialize(page);
    const length = Buffer.alloc(LENGTH_BYTES);
    length.writeUInt32LE(encoded.length);
    return [length, encoded];
  });
  const bytes = withChecksum(framed);
  writeObject(file.directory, `${file.prefix}-${partition}`, bytes);
  return bytes.length;
}

export function* readSegment(file: SegmentFile, partition: number): Generator<Page> {
  const name = `${file.prefix}-${partition}`;
  const bytes = verified(readObject(file.directory, name), `${file.directory.path}/${name}`);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  for (let start = 0; start < bytes.length;) {
    const end = start + LENGTH_BYTES + view.getUint32(start, true);
    yield deserialize(bytes.subarray(start + LENGTH_BYTES, end)) as Page;
    start = end;
  }
}
