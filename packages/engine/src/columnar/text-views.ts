/**
 * Texts where they lie in UTF-8, many at a time: a string is made only of one that somebody asks for. What cuts lines into words fills them, and fills
 * them again when all have been seen.
 */

interface NodeBuffer {
  latin1Slice(start: number, end: number): string;
  utf8Slice(start: number, end: number): string;
}
export const nodeBuffer = Buffer.prototype as unknown as NodeBuffer;

/** Texts at a time: what is noted of them fits into a processor's nearest cache. */
export const TEXTS_MAX = 1024;

/** Bytes that follow the last text, so that short ones can be read as words. */
export const BYTES_BEHIND = 12;

const NO_BYTES = new Uint8Array(BYTES_BEHIND);
const NO_VIEW = new DataView(NO_BYTES.buffer);

export class TextViews {
  /** Sound UTF-8, with `BYTES_BEHIND` more. */
  bytes: Uint8Array = NO_BYTES;
  view: DataView = NO_VIEW;
  /** Whether all of the bytes are ASCII. */
  isAscii = true;
  readonly starts = new Int32Array(TEXTS_MAX);
  readonly ends = new Int32Array(TEXTS_MAX);
  count = 0;
  /** What a key table has noted for its look-ups: four words a text. */
  readonly probes = new Int32Array(TEXTS_MAX * 4);
  /** 1 where these are all that has to be compared. */
  readonly areShort = new Uint8Array(TEXTS_MAX);

  /** Takes the first texts of a column, as many as there is room for. */
  show(bytes: Uint8Array, view: DataView, offsets: Int32Array): void {
    this.bytes = bytes;
    this.view = view;
    this.isAscii = false;
    this.count = Math.min(TEXTS_MAX, offsets.length - 1);
    this.starts.set(offsets.subarray(0, this.count));
    this.ends.set(offsets.subarray(1, this.count + 1));
  }

  /** Lets go of the bytes, which may be part of a large block. */
  clear(): void {
    this.bytes = NO_BYTES;
    this.view = NO_VIEW;
    this.count = 0;
  }

  at(index: number): string {
    const [start, end] = [this.starts[index] as number, this.ends[index] as number];
    return this.isAscii
      ? nodeBuffer.latin1Slice.call(this.bytes as never, start, end)
      : nodeBuffer.utf8Slice.call(this.bytes as never, start, end);
  }

  isFilled(index: number): boolean {
    return this.ends[index] !== this.starts[index];
  }

  /** The string's `length`. */
  lengthAt(index: number): number {
    const [start, end] = [this.starts[index] as number, this.ends[index] as number];
    if (this.isAscii) return end - start;
    let units = 0;
    for (let at = start; at < end; at++) {
      const byte = this.bytes[at] as number;
      // A byte that continues a character counts nothing, the first of four is two units.
      if ((byte & 0xc0) !== 0x80) units += byte < 0xf0 ? 1 : 2;
    }
    return units;
  }

  /** Whether the text is `value`. */
  equals(index: number, value: string): boolean {
    const [start, end] = [this.starts[index] as number, this.ends[index] as number];
    return isText(this.bytes, start, end, value) ?? this.at(index) === value;
  }
}

/** Whether these bytes are `value`; undefined where that has characters beyond ASCII: then the text must be had as a string. */
export function isText(bytes: Uint8Array, start: number, end: number, value: string): boolean | undefined {
  const length = end - start;
  // Each unit of a string takes one to three bytes.
  if (length < value.length || length > value.length * 3) return false;
  for (let at = 0; at < value.length; at++) {
    const unit = value.charCodeAt(at);
    if (unit > 127) return undefined;
    if (bytes[start + at] !== unit) return false;
  }
  return length === value.length;
}
