/** Reads parts of CSV and JSON Lines files in a task. */

import { type FileRange, type InputFile, readFile } from "volley/extend";
import type { FileLayout } from "./file-scan.js";

const LINE_FEED = 10;

export const SKIP_ADVICE = "To skip or collect such records, set the option badRecords.";
export const TEXT_ADVICE = 'As text, "9" is greater than "10". To compare the values as numbers, use tryCast.';
export const ENCODING_ADVICE = 'Set the option encoding, for example to "windows-1252".';

/** Yields exactly the bytes of a range, or the whole decompressed file. */
export function* readExactRange({ file, start, length }: FileRange): Generator<Uint8Array> {
  let remaining = length === file.size ? Number.POSITIVE_INFINITY : length;
  for (const chunk of readFile(file, { start, expectedLength: length })) {
    yield chunk.subarray(0, Math.min(chunk.length, remaining));
    remaining -= chunk.length;
    if (remaining <= 0) return;
  }
}

/** Yields the lines that begin in a range. `onStart` receives the offset of the first one, unless that is 0. */
export function* readLinesInRange(range: FileRange, onStart?: (offset: number) => void): Generator<Uint8Array> {
  const { file, start, length } = range;
  if (length === file.size) return yield* readExactRange(range);
  // A line begins after a line feed, so the range's lines follow the line feeds from `start - 1` to `last - 1`.
  const last = start + length - 1;
  let position = Math.max(0, start - 1);
  let hasBegun = start === 0;
  for (const chunk of readFile(file, { start: position, expectedLength: length + 1 })) {
    const from: number = hasBegun ? 0 : chunk.indexOf(LINE_FEED) + 1;
    if (from > 0) onStart?.(position + from);
    hasBegun ||= from > 0;
    const end = chunk.indexOf(LINE_FEED, Math.max(0, last - position));
    if (hasBegun) yield chunk.subarray(from, end < 0 ? chunk.length : end + 1);
    if (end >= 0) return;
    position += chunk.length;
  }
}

/** Returns the first `bytes` decompressed bytes of a file, as the only row of a partition. */
export function readHead(bytes: number, file: InputFile): Uint8Array[] {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for (const chunk of readFile(file, { expectedLength: bytes })) {
    chunks.push(chunk);
    length += chunk.length;
    if (length >= bytes) break;
  }
  return [new Uint8Array(Buffer.concat(chunks, Math.min(length, bytes)))];
}

/** Cuts chunks again, so that each ends after a line feed or at the end of the text. */
export function* wholeLines(chunks: Iterable<Uint8Array>): Generator<Buffer> {
  let pending: Uint8Array[] = [];
  for (const chunk of chunks) {
    const end = chunk.lastIndexOf(LINE_FEED) + 1;
    if (end > 0) {
      yield Buffer.concat([...pending, chunk.subarray(0, end)]);
      pending = [];
    }
    if (end < chunk.length) pending.push(chunk.subarray(end));
  }
  if (pending.length > 0) yield Buffer.concat(pending);
}

export function* linesOf(chunks: Iterable<Uint8Array>): Generator<string> {
  for (const chunk of wholeLines(chunks)) {
    const lines = chunk.toString().split("\n");
    if (lines.at(-1) === "") lines.pop();
    yield* lines;
  }
}

/** Names a line of the local copy of a part. In a copy of multi-line JSON, each value has one line. */
export function placeOf({ file, start }: FileRange, line: number, layout: FileLayout): string {
  const unit = layout.format === "json" && layout.isMultiLine ? "value" : "line";
  return `${file.path}, ${unit} ${line}${start > 0 ? ` (lines are counted from byte ${start})` : ""}`;
}

/** Returns the row of `read.text`. */
export function lineToRow(value: string): { value: string } {
  return { value };
}

const BYTE_ORDER_MARK = Buffer.from("\ufeff");

export function startsWithByteOrderMark(chunk: Uint8Array | undefined): boolean {
  return chunk !== undefined && BYTE_ORDER_MARK.equals(chunk.subarray(0, BYTE_ORDER_MARK.length));
}

/** DuckDB rejects the mark in JSON. Spaces take its place, so that the offsets of the lines stay the same. */
export function* withoutByteOrderMark(chunks: Iterable<Uint8Array>): Generator<Uint8Array> {
  let isFirst = true;
  for (const chunk of chunks) {
    yield isFirst && startsWithByteOrderMark(chunk) ? Buffer.from(chunk).fill(" ", 0, BYTE_ORDER_MARK.length) : chunk;
    isFirst = false;
  }
}
