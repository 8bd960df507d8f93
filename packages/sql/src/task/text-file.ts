/** Reads parts of CSV and JSON Lines files in a task. */

import { localPathOf, readFile } from "volley/extend";
import { RECORD_BYTES_MAX } from "volley/formats";
import { lineOfByte } from "volley/internal";
import type { FileLayout, SplitPart, StagedFile } from "./file-scan.js";

const LINE_FEED = 10;

export const SKIP_ADVICE = "To skip or collect such records, set the option badRecords.";
export const TEXT_ADVICE = 'As text, "9" is greater than "10". To compare the values as numbers, use tryCast.';

/** Returns the code of the error for a line that cannot be read. To a stream, that is a bad record in a sound file. */
export function codeOfBadLine(layout: FileLayout | undefined): "INVALID_DATA" | "FILE_DAMAGED" {
  return layout !== undefined && "stream" in layout ? "INVALID_DATA" : "FILE_DAMAGED";
}

/** Is thrown where the name of the user's file is not known. `stageText` adds it. */
export class RecordTooLong extends Error {}

/** A stream knows where the new lines of a grown file begin in its stored bytes, but a task reads the file as UTF-8. */
export function inDecodedText(part: SplitPart): SplitPart {
  const { encoding, firstByte, size } = part.file;
  if (encoding === undefined || firstByte === undefined) return part;
  // Only files with one byte for each character are continued.
  let characters = 0;
  let start = 0;
  for (const chunk of readFile(part.file)) {
    for (const byte of chunk) {
      const beginsCharacter = (byte & 0xc0) !== 0x80;
      if (beginsCharacter) characters++;
      if (characters > firstByte) return { file: { ...part.file, firstByte: start }, start, length: size - start };
      start++;
    }
  }
  return part;
}

/** Yields the first `length` bytes. */
export function* firstBytes(chunks: Iterable<Uint8Array>, length: number): Generator<Uint8Array> {
  let remaining = length;
  for (const chunk of remaining > 0 ? chunks : []) {
    yield chunk.subarray(0, Math.min(chunk.length, remaining));
    remaining -= chunk.length;
    if (remaining <= 0) return;
  }
}

/**
 * Yields the lines that begin from `start` up to `end`. `readFrom` yields the file from an offset, in which the first line
 * is at `firstLine`. `onStart` receives the offset of the first line that is yielded.
 */
export function* readLinesInRange(
  readFrom: (offset: number) => Iterable<Uint8Array>,
  { start, end: rangeEnd, firstLine }: { start: number; end: number; firstLine: number },
  onStart: (offset: number) => void,
): Generator<Uint8Array> {
  if (rangeEnd <= firstLine) return;
  // A line begins after a line feed, so the range's lines follow the line feeds from `start - 1` to `last - 1`.
  const last = rangeEnd - 1;
  let hasBegun = start <= firstLine;
  let position = hasBegun ? firstLine : start - 1;
  onStart(position);
  for (const chunk of readFrom(position)) {
    const from: number = hasBegun ? 0 : chunk.indexOf(LINE_FEED) + 1;
    if (from > 0) onStart(position + from);
    hasBegun ||= from > 0;
    const end = chunk.indexOf(LINE_FEED, Math.max(0, last - position));
    if (hasBegun) yield chunk.subarray(from, end < 0 ? chunk.length : end + 1);
    position += chunk.length;
    if (end >= 0 || (!hasBegun && position >= last)) return;
  }
}

/** Cuts chunks again, so that each ends after a line feed or at the end of the text. */
export function* wholeLines(chunks: Iterable<Uint8Array>): Generator<Buffer> {
  let pending: Uint8Array[] = [];
  let pendingBytes = 0;
  for (const chunk of chunks) {
    const end = chunk.lastIndexOf(LINE_FEED) + 1;
    if (end > 0) {
      yield Buffer.concat([...pending, chunk.subarray(0, end)]);
      pending = [];
      pendingBytes = 0;
    }
    pendingBytes += chunk.length - end;
    if (pendingBytes > RECORD_BYTES_MAX) throw new RecordTooLong();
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

/** Names a line of the local copy of a part. In a copy of multi-line JSON, each value has one line. Call it only for an error that ends the task. */
export function placeOf({ part: { file, start }, isMultiLine, linesAbove = 0 }: StagedFile, line: number): string {
  const linesBefore = start > 0 && localPathOf(file) !== undefined ? lineOfByte(file.path, start - 1) : undefined;
  const place = `${file.path}, ${isMultiLine ? "value" : "line"} ${(linesBefore ?? linesAbove) + line}`;
  return start > 0 && linesBefore === undefined ? `${place} (lines are counted from byte ${start})` : place;
}

/** Returns the row of `read.text`. */
export function lineToRow(value: string): { value: string } {
  return { value };
}
