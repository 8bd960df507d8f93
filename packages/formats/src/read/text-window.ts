/**
 * A sliding window over the text of a file range. A range owns the lines that begin in it, so the window starts at the
 * first such line and may extend past the range to finish the last one. Lines end at \n, \r\n or \r.
 */

import { isAscii, isUtf8 } from "node:buffer";
import type { FileRange } from "volley/extend";
import { currentScan, ENCODING_ADVICE, type InputPosition, showValue, singleByteDecoder } from "volley/internal";
import { invalidRecord, Rejection } from "./bad-records.js";

export const LF = 10;
export const CR = 13;
const TAB = 9;
const SPACE = 32;

/** Without a limit, an unclosed quote would load the rest of the file into memory. */
export const RECORD_BYTES_MAX = 64 << 20;
export const RECORD_TOO_LONG = `the record is longer than ${RECORD_BYTES_MAX >> 20} MiB. Look for a quote that is never closed. For the rows inside one JSON document, pass rowsAt`;
/** V8 allocates the string of a window this small in its young generation, and the window stays in the CPU's cache. */
const WINDOW_BYTES = 64 << 10;

interface WindowOptions {
  /** A single-byte encoding. The default is UTF-8. */
  readonly encoding?: string | undefined;
  /** The offset of the file's first record. The default is 0. */
  readonly firstRecord?: number;
  /** Whether the offsets are those of the stored bytes of a file on this host, whose lines an error can count. */
  readonly isLocal?: boolean;
  /** Yields the text from an offset to the end of the file. It is called once. */
  readonly readFrom: (start: number) => Iterable<Uint8Array>;
}

export class TextWindow {
  /** `extend` overwrites these bytes, so no row may refer to them. */
  bytes = Buffer.alloc(0);
  /** The index in `bytes` of the next record. The scanner advances it. */
  at = 0;
  /** Whether `bytes` reaches the end of the file. */
  isAtEndOfFile = false;
  /** Whether the encoding is UTF-8. */
  readonly isUtf8: boolean;
  readonly #path: string;
  readonly #unit: InputPosition["unit"];
  readonly #decodeSingleBytes: ((bytes: Uint8Array) => string) | undefined;
  readonly #chunks: Iterator<Uint8Array>;
  /** The file offsets of `bytes[0]` and of the end of the range. */
  #offset: number;
  #end: number;
  /** One character per byte. It is decoded on demand. */
  #latin1: string | undefined;
  #isAscii = false;
  #hasCarriageReturn = false;
  /** The memory of `bytes`, and the part of the last chunk that has not been copied there. */
  #storage = Buffer.alloc(0);
  #unread: Uint8Array = new Uint8Array(0);

  constructor({ file, start, length }: FileRange, { firstRecord = 0, readFrom, encoding, isLocal }: WindowOptions) {
    this.isUtf8 = encoding === undefined;
    this.#path = file.path;
    this.#unit = isLocal === true ? "localByte" : "byte";
    this.#decodeSingleBytes = encoding === undefined ? undefined : singleByteDecoder(encoding);
    // Whether a line begins at `start` depends on the byte before it.
    this.#offset = start > firstRecord ? start - 1 : firstRecord;
    this.#end = length === file.size ? Number.POSITIVE_INFINITY : start + length;
    this.#chunks = readFrom(this.#offset)[Symbol.iterator]();
    try {
      if (start > firstRecord) this.#skipPartialLine();
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** Whether another record begins in the range. */
  hasRecord(): boolean {
    if (this.#offset + this.at >= this.#end) return false;
    if (this.at === this.bytes.length) this.extend();
    return this.at < this.bytes.length;
  }

  /** Drops the bytes before `at` and reads more. The rest at least doubles, so long records take linear time. */
  extend(): void {
    const rest = this.bytes.subarray(this.at);
    if (rest.length > RECORD_BYTES_MAX) throw invalidRecord(this.positionOf(this.at), RECORD_TOO_LONG);
    const needed = Math.max(1, Math.min(rest.length, RECORD_BYTES_MAX - rest.length));
    const room = Math.max(needed, WINDOW_BYTES);
    if (this.#storage.length < rest.length + room)
      this.#storage = Buffer.allocUnsafeSlow(rest.length + room + WINDOW_BYTES);
    let length = rest.copy(this.#storage);
    while (length < rest.length + needed && this.#hasUnread()) {
      const piece = this.#unread.subarray(0, rest.length + room - length);
      this.#storage.set(piece, length);
      this.#unread = this.#unread.subarray(piece.length);
      length += piece.length;
    }
    this.#offset += this.at;
    this.at = 0;
    this.bytes = this.#storage.subarray(0, length);
    this.#hasCarriageReturn = this.bytes.includes(CR);
    this.#latin1 = undefined;
    this.#isAscii = isAscii(this.bytes);
  }

  /**
   * Returns the index after the line terminator at `index`, which may also be the end of the window. Returns -1 if the
   * window must be extended first.
   */
  afterLineEnd(index: number): number {
    const { bytes } = this;
    if (bytes[index] === LF) return index + 1;
    if (index + 1 < bytes.length) return bytes[index + 1] === LF ? index + 2 : index + 1;
    return this.isAtEndOfFile ? bytes.length : -1;
  }

  /** Returns the index of the next line terminator, or the length of the window if it has none. */
  findLineEnd(): number {
    const { bytes } = this;
    if (!this.#hasCarriageReturn) {
      const found = bytes.indexOf(LF, this.at);
      return found < 0 ? bytes.length : found;
    }
    let index = this.at;
    while (index < bytes.length && bytes[index] !== LF && bytes[index] !== CR) index++;
    return index;
  }

  /** Throws INVALID_DATA for invalid UTF-8. It is not a bad record, because the whole file has another encoding. */
  decode(from: number, until: number): string {
    const text = this.excerpt(from, until);
    if (this.#isAscii || this.#decodeSingleBytes !== undefined || !text.includes("\ufffd")) return text;
    const problem = this.encodingProblem(from, until);
    if (problem === undefined) return text;
    throw invalidRecord(this.positionOf(from), problem.reason);
  }

  /** Like `decode`, for text that nothing reads. */
  validate(from: number, until: number): void {
    if (!this.#isAscii) this.decode(from, until);
  }

  encodingProblem(from: number, until: number): Rejection | undefined {
    if (this.#isAscii || this.#decodeSingleBytes !== undefined || isUtf8(this.bytes.subarray(from, until)))
      return undefined;
    const text = showValue(this.excerpt(from, until));
    return new Rejection(`${text} is not valid UTF-8. ${ENCODING_ADVICE}`);
  }

  /** Decodes text for a message. It may end inside a character, so invalid bytes become U+FFFD. */
  excerpt(from: number, until: number): string {
    if (!this.#isAscii) {
      for (let index = from; index < until; index++) {
        if (this.bytes[index]! > 127)
          return (
            this.#decodeSingleBytes?.(this.bytes.subarray(from, until)) ?? this.bytes.toString("utf8", from, until)
          );
      }
    }
    this.#latin1 ??= this.bytes.toString("latin1");
    return this.#latin1.slice(from, until);
  }

  /** Makes the position of this window in its range the progress of the task. */
  showProgress({ start, length }: FileRange): void {
    const scan = currentScan();
    scan.follow(() => ((this.#offset + this.at - start) * scan.storedPerByte) / length);
  }

  positionOf(index: number): InputPosition {
    return { path: this.#path, unit: this.#unit, offset: this.#offset + index };
  }

  /** Like `positionOf`, after the spaces at the index. Before an element of an indented array, they stand for a line break. */
  positionAfterSpaces(index: number): InputPosition {
    let at = index;
    while (this.bytes[at] === SPACE || this.bytes[at] === TAB) at++;
    return this.positionOf(at);
  }

  close(): void {
    this.#chunks.return?.();
  }

  #hasUnread(): boolean {
    while (this.#unread.length === 0 && !this.isAtEndOfFile) {
      const chunk = this.#chunks.next();
      if (chunk.done === true) this.isAtEndOfFile = true;
      else this.#unread = chunk.value;
    }
    return this.#unread.length > 0;
  }

  #skipPartialLine(): void {
    while (this.#offset + this.at < this.#end) {
      this.extend();
      this.at = this.findLineEnd();
      const next = this.afterLineEnd(this.at);
      if (next < 0) continue;
      this.at = next;
      return;
    }
  }
}
