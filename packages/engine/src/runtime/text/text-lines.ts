/**
 * Splits the bytes of text files into lines. A split owns the lines that begin at offsets in (start, start + length],
 * and a file's first split also owns the line at offset 0, so neighbouring splits agree without coordination. This is
 * the rule of Hadoop's LineRecordReader: every split but the first skips through its first line terminator, so a line
 * that begins exactly on a boundary belongs to the earlier split. Lines end at \n, \r\n or a lone \r. The first split reads
 * all of a file in UTF-16.
 *
 * Invariants to preserve: each byte is examined a bounded number of times, regardless of line length and chunk
 * boundaries; a split that falls inside a long line stops at its own end; and no multibyte character is decoded in
 * parts (line terminators are ASCII, so decoding whole lines guarantees this).
 */

import { VolleyError } from "../../lib/errors.js";
import { showValue } from "../../lib/text/show-value.js";
import { countedChunks } from "../files/counted-chunks.js";
import { describePosition } from "../task/input-position.js";
import type { FileSplit, TaskIo } from "../task/task-io.js";
import { currentScan } from "../task/task-progress.js";
import { ChunkHead } from "./chunk-head.js";
import { linesDecoder } from "./decode-lines.js";
import { SIGNATURE_BYTES } from "./file-signatures.js";
import { findEncoding, invalidText, openText, type TextDecoding } from "./open-text.js";

const LF = 10;
const CR = 13;
const EMPTY_BYTES = new Uint8Array(0);

/** V8's maximum string length. A line with more bytes is rejected before memory is allocated for it. */
const LINE_BYTES_MAX = 0x1fffffe8;

const STRICT_UTF_8: TextDecoding = { encoding: "utf-8", replacesInvalid: false };

/** Where some whole lines are. */
export interface LinesPlace {
  readonly path: string;
  /** The offset of their first byte in the file. */
  readonly start: number;
  /** Whether they begin with the file's first line, which may follow a byte order mark. */
  readonly isFirst: boolean;
}

export type DecodeLines<T> = (bytes: Uint8Array, place: LinesPlace) => T;

/** Reads the lines of splits, yielding one or two arrays per chunk read. The encoding is UTF-8, or has single bytes. */
export function* readLines(
  io: TaskIo,
  splits: readonly FileSplit[],
  decoding = STRICT_UTF_8,
): Generator<readonly string[]> {
  for (const lines of readWholeLines(io, splits, linesDecoder(decoding), decoding)) {
    io.metrics.rowsRead += lines.length;
    yield lines;
  }
}

/** Like `readLines`, but passes each run of whole lines to `decode` and yields its results. By default, they are valid UTF-8. Later lines overwrite them. */
export function* readWholeLines<T>(
  io: TaskIo,
  splits: readonly FileSplit[],
  decode: DecodeLines<T>,
  decoding = STRICT_UTF_8,
): Generator<T> {
  const scan = currentScan();
  const isChecked = decoding.encoding === "utf-8" && decoding.replacesInvalid !== true;
  for (const split of scan.parts(splits, ({ length }) => length)) {
    const decodeAndAdvance: DecodeLines<T> = (bytes, place) => {
      scan.reach(((place.start + bytes.length - split.start) * scan.storedPerByte) / split.length);
      if (isChecked && !io.isUtf8(bytes)) throw invalidLine(bytes, place, isLocalText(io, split));
      return decode(bytes, place);
    };
    yield* new SplitReader(io, split, decodeAndAdvance).read(decoding);
  }
}

/** Returns the encoding of a file, for a split that does not read its start. */
export function encodingOfFile(io: TaskIo, split: FileSplit, stated: string): string {
  const length = Math.min(SIGNATURE_BYTES, split.fileLength);
  const head = new ChunkHead(io.readFile({ ...split, start: 0, length, chunkBytes: SIGNATURE_BYTES }));
  const { encoding } = findEncoding(head, split.path, stated);
  head.close();
  return encoding;
}

function isLocalText(io: TaskIo, split: FileSplit): boolean {
  return split.codec === undefined && io.hasLocalFile?.(split, true) === true;
}

function invalidLine(bytes: Uint8Array, { path, start }: LinesPlace, isLocal: boolean): VolleyError {
  const text = Buffer.from(bytes).toString();
  const invalid = text.indexOf("\ufffd");
  const from = Math.max(text.lastIndexOf("\n", invalid) + 1, invalid - 30);
  const [line] = text.slice(from, invalid + 30).split(/[\r\n]/);
  const offset = start + Buffer.byteLength(text.slice(0, invalid));
  const place = `, ${describePosition({ path, unit: isLocal ? "localByte" : "byte", offset })}: ${showValue(line)}`;
  return invalidText(path, STRICT_UTF_8, { place });
}

class SplitReader<T> {
  readonly #io: TaskIo;
  readonly #decodeLines: DecodeLines<T>;
  readonly #split: FileSplit;
  /** Lines that begin at or after this offset are not part of this split. Infinity for unsplittable files. */
  #end: number;
  /** The offset of the file's first line. */
  #firstLineStart = 0;
  /** The pieces of an unfinished line, and the file offset at which it begins. */
  #pending: Uint8Array[] = [];
  #pendingBytes = 0;
  #lineStart = 0;
  /** True until the first line of this split has been found. */
  #seeking: boolean;
  /** Whether the bytes so far end with \r, in which case a following \n is part of the same terminator. */
  #afterCarriageReturn = false;

  constructor(io: TaskIo, split: FileSplit, decode: DecodeLines<T>) {
    this.#io = io;
    this.#decodeLines = decode;
    this.#split = split;
    const isWhole = split.codec !== undefined;
    this.#end = isWhole ? Number.POSITIVE_INFINITY : Math.min(split.start + split.length + 1, split.fileLength);
    this.#seeking = !isWhole && split.start > 0;
  }

  *read(decoding: TextDecoding): Generator<T> {
    const io = this.#io;
    // Decoders keep the chunks that they have not finished.
    const split = { ...this.#split, reusesBuffer: this.#split.codec === undefined && decoding.encoding === "utf-8" };
    if (this.#seeking) {
      if (encodingOfFile(io, split, decoding.encoding).startsWith("utf-16")) return;
      return yield* this.#readFrom(split.start, countedChunks(io, split));
    }
    const text = openText(countedChunks(io, { ...split, start: 0 }), split.path, decoding);
    this.#firstLineStart = text.start;
    // The first line belongs to the first split, however short that is.
    this.#end = text.isTranscoded ? Number.POSITIVE_INFINITY : Math.max(this.#end, text.start + 1);
    yield* this.#readFrom(text.start, text.bytes.chunks(text.start));
  }

  *#readFrom(from: number, chunks: Iterable<Uint8Array>): Generator<T> {
    let position = from;
    for (const chunk of chunks) {
      yield* this.#chunk(chunk, position);
      position += chunk.byteLength;
      // Lines that begin from here on belong to the next split, but an unfinished line is read to its end.
      if (position >= this.#end && this.#pendingBytes === 0) return;
    }
    this.#rejectTruncatedFile(position);
    if (this.#pendingBytes > 0) yield this.#decode(EMPTY_BYTES);
  }

  /** Yields the lines that end in a chunk and buffers the remainder. */
  *#chunk(chunk: Uint8Array, position: number): Generator<T> {
    let at = this.#afterCarriageReturn && chunk[0] === LF ? 1 : 0;
    if (chunk.byteLength > 0) this.#afterCarriageReturn = false;
    if (this.#seeking) at = this.#seek(chunk, at);
    if (at < 0 || (this.#pendingBytes === 0 && position + at >= this.#end)) return;
    const cut = this.#lastLineEnd(chunk, at, position);
    if (cut > at) {
      if (this.#pendingBytes > 0) {
        const first = afterFirstEnd(chunk, at);
        yield this.#decode(chunk.subarray(at, first));
        at = first;
      }
      this.#lineStart = position + at;
      if (cut > at) yield this.#decode(chunk.subarray(at, cut));
      // If the cut is past the end of the split, the remainder belongs to the next split.
      if (position + cut >= this.#end) return;
    }
    this.#buffer(chunk.subarray(cut), position + cut);
  }

  /**
   * Returns the offset of the first line that begins after the split's first byte, or -1 if it is not in this chunk.
   */
  #seek(chunk: Uint8Array, at: number): number {
    // \r\n counts as one terminator, so the split's first line begins after both bytes.
    const begin = afterFirstEnd(chunk, at);
    if (begin < 0) return -1;
    this.#seeking = false;
    this.#afterCarriageReturn = begin === chunk.byteLength && chunk[begin - 1] === CR;
    return begin;
  }

  /** Returns the end of this split's last line that ends in the chunk, or `at` if there is none. */
  #lastLineEnd(chunk: Uint8Array, at: number, position: number): number {
    const lastOwn = this.#end - 1 - position;
    if (lastOwn < chunk.byteLength) {
      const cut = afterFirstEnd(chunk, Math.max(at, lastOwn));
      if (cut >= 0) return cut;
    }
    const cut = afterLastEnd(chunk);
    if (cut <= at) return at;
    this.#afterCarriageReturn = cut === chunk.byteLength && chunk[cut - 1] === CR;
    return cut;
  }

  #buffer(bytes: Uint8Array, position: number): void {
    if (bytes.byteLength === 0) return;
    if (this.#pendingBytes === 0) this.#lineStart = position;
    // The next chunk overwrites these bytes.
    this.#pending.push(new Uint8Array(bytes));
    this.#pendingBytes += bytes.byteLength;
    this.#rejectLongLine(this.#pendingBytes);
  }

  #rejectLongLine(bytes: number): void {
    if (bytes <= LINE_BYTES_MAX) return;
    throw new VolleyError(
      "RECORD_TOO_LARGE",
      `${this.#split.path}: the line that begins at byte ${this.#lineStart} has more than ${LINE_BYTES_MAX} bytes, the most that a string can hold`,
      { details: { path: this.#split.path } },
    );
  }

  /** Decodes the buffered bytes followed by `ending`. */
  #decode(ending: Uint8Array): T {
    const place = { path: this.#split.path, start: this.#lineStart, isFirst: this.#lineStart === this.#firstLineStart };
    if (this.#pendingBytes === 0) return this.#decodeLines(ending, place);
    this.#buffer(ending, 0);
    const bytes = concatBytes(this.#pending, this.#pendingBytes);
    this.#pending = [];
    this.#pendingBytes = 0;
    return this.#decodeLines(bytes, place);
  }

  /** Without this check, a file that was truncated after it was listed would silently produce incomplete results. */
  #rejectTruncatedFile(position: number): void {
    if (this.#end === Number.POSITIVE_INFINITY || position >= Math.min(this.#end, this.#split.fileLength)) return;
    throw new VolleyError(
      "FILE_UNREADABLE",
      `${this.#split.path} changed while it was read: it ends at byte ${position} and had ${this.#split.fileLength} bytes when it was listed`,
      { details: { path: this.#split.path } },
    );
  }
}

/** Returns the offset after the first line terminator (\n, \r\n or \r) at or after `from`, or -1 if there is none. */
function afterFirstEnd(bytes: Uint8Array, from: number): number {
  const lineFeed = bytes.indexOf(LF, from);
  // Stop at the line feed. Otherwise input without carriage returns would be scanned to its end for every line.
  const until = lineFeed < 0 ? bytes.byteLength : lineFeed;
  const carriageReturn = bytes.subarray(from, until).indexOf(CR);
  if (carriageReturn < 0) return lineFeed < 0 ? -1 : lineFeed + 1;
  const end = from + carriageReturn + 1;
  return bytes[end] === LF ? end + 1 : end;
}

/** Returns the offset after the last line terminator, or 0 if there is none. */
function afterLastEnd(bytes: Uint8Array): number {
  const lineFeedEnd = bytes.lastIndexOf(LF) + 1;
  const carriageReturnEnd = bytes.subarray(lineFeedEnd).lastIndexOf(CR) + 1;
  return lineFeedEnd + carriageReturnEnd;
}

function concatBytes(pieces: readonly Uint8Array[], length: number): Uint8Array {
  const all = new Uint8Array(length);
  let at = 0;
  for (const piece of pieces) {
    all.set(piece, at);
    at += piece.byteLength;
  }
  return all;
}
