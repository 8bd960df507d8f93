/**
 * The files of `memoize`, in the subdirectory `results`. A file is immutable, and its name describes it:
 *
 *     v1-<first hash>-<last hash>-<results>-<bytes>-<fingerprint of the function or its revision>-<random>
 *
 * It consists of entries and a checksum. An entry has its own checksum, its length and its key's hash (32 bits each,
 * little-endian), followed by the serialized key and result. The intact entries of a damaged file can thus be recovered.
 */

import { createHash, randomBytes } from "node:crypto";
import { crc32 } from "node:zlib";
import type { HashRange } from "@volley/engine/runtime/calls/call-host.js";

export const RESULTS_DIRECTORY = "results";
const NAME = /^v1-(\d{10})-(\d{10})-(\d+)-(\d+)-([0-9a-f]{8})-[0-9a-f]{16}$/;
const HEADER_BYTES = 12;
const LENGTH_OFFSET = 4;
const HASH_OFFSET = 8;

export interface MemoFile extends HashRange {
  readonly name: string;
  readonly results: number;
  readonly bytes: number;
  readonly source: string;
}

/** Returns undefined if the name is not that of a file of results. */
export function parseMemoFile(name: string): MemoFile | undefined {
  const [, first, last, results, bytes, source] = NAME.exec(name) ?? [];
  if (source === undefined) return undefined;
  return { name, from: Number(first), until: Number(last) + 1, results: Number(results), bytes: Number(bytes), source };
}

/** A revision that consists of stored fingerprints, joined by `+`, stands for those. */
export function fingerprintsOfRevision(revision: string): string[] {
  if (/^[0-9a-f]{8}(?:\+[0-9a-f]{8})*$/.test(revision)) return revision.split("+");
  return [createHash("sha256").update(revision).digest("hex").slice(0, 8)];
}

/** Whether the name is that of a file of results in a later format. */
export function isNewerMemoFile(name: string): boolean {
  return Number(/^v(\d+)-/.exec(name)?.[1]) > 1;
}

/** Describes a new file that consists of `entries`, of which there must be at least one. */
export function newMemoFile(entries: Uint8Array, source: string): MemoFile {
  let first = Number.POSITIVE_INFINITY;
  let last = 0;
  let results = 0;
  forEachEntry(entries, (hash) => {
    first = Math.min(first, hash);
    last = Math.max(last, hash);
    results++;
  });
  const hashes = [first, last].map((hash) => String(hash).padStart(10, "0"));
  return parseMemoFile(["v1", ...hashes, results, entries.length, source, randomBytes(8).toString("hex")].join("-"))!;
}

export function overlaps(a: HashRange, b: HashRange): boolean {
  return a.from < b.until && b.from < a.until;
}

export function encodeEntry(hash: number, body: Uint8Array): Uint8Array {
  const entry = Buffer.allocUnsafe(HEADER_BYTES + body.length);
  entry.writeUInt32LE(entry.length, LENGTH_OFFSET);
  entry.writeUInt32LE(hash, HASH_OFFSET);
  entry.set(body, HEADER_BYTES);
  entry.writeUInt32LE(crc32(entry.subarray(LENGTH_OFFSET)), 0);
  return entry;
}

/** Visits the hash and the position of the body of each entry. The entries must be intact. */
export function forEachEntry(entries: Uint8Array, visit: (hash: number, start: number, end: number) => void): void {
  const view = new DataView(entries.buffer, entries.byteOffset, entries.byteLength);
  for (let at = 0; at < entries.length;) {
    const end = at + view.getUint32(at + LENGTH_OFFSET, true);
    visit(view.getUint32(at + HASH_OFFSET, true), at + HEADER_BYTES, end);
    at = end;
  }
}

/** Returns the intact entries of a damaged file. */
export function recoverEntries(bytes: Uint8Array, { from, until }: HashRange): Uint8Array[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const intact: Uint8Array[] = [];
  for (let at = 0; at + HEADER_BYTES < bytes.length;) {
    const end = at + view.getUint32(at + LENGTH_OFFSET, true);
    const hash = view.getUint32(at + HASH_OFFSET, true);
    const isPlausible = end > at + HEADER_BYTES && end <= bytes.length && hash >= from && hash < until;
    const isIntact = isPlausible && view.getUint32(at, true) === crc32(bytes.subarray(at + LENGTH_OFFSET, end));
    if (isIntact) intact.push(bytes.subarray(at, end));
    at = isIntact ? end : at + 1;
  }
  return intact;
}
