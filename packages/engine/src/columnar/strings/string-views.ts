/**
 * A batch of zero-copy UTF-8 string views. A JavaScript string is created only on request. The code that splits lines
 * into words fills the batch and refills it once it is consumed.
 */

interface NodeBuffer {
  latin1Slice(start: number, end: number): string;
  utf8Slice(start: number, end: number): string;
}
export const nodeBuffer = Buffer.prototype as unknown as NodeBuffer;

/** Strings per batch, chosen so that their metadata fits in the L1 cache. */
export const STRING_VIEWS_MAX = 1024;

/** Padding after the last string, so that short strings can be read as whole words. */
export const PADDING_BYTES = 12;

const NO_BYTES = new Uint8Array(PADDING_BYTES);
const NO_VIEW = new DataView(NO_BYTES.buffer);

export class StringViews {
  /** Valid UTF-8, followed by `PADDING_BYTES` bytes of padding. */
  bytes: Uint8Array = NO_BYTES;
  view: DataView = NO_VIEW;
  /** Whether all of the bytes are ASCII. */
  isAscii = true;
  readonly starts = new Int32Array(STRING_VIEWS_MAX);
  readonly ends = new Int32Array(STRING_VIEWS_MAX);
  count = 0;
  /** Lookup probes computed by a key table, four words per string. */
  readonly probes = new Int32Array(STRING_VIEWS_MAX * 4);
  /** 1 for each string whose probe words are enough to compare it. */
  readonly areShort = new Uint8Array(STRING_VIEWS_MAX);

  /** Loads as many of a column's leading strings as fit. */
  load(bytes: Uint8Array, view: DataView, offsets: Int32Array): void {
    this.bytes = bytes;
    this.view = view;
    this.isAscii = false;
    this.count = Math.min(STRING_VIEWS_MAX, offsets.length - 1);
    this.starts.set(offsets.subarray(0, this.count));
    this.ends.set(offsets.subarray(1, this.count + 1));
  }

  /** Releases the bytes, which may be part of a large block. */
  clear(): void {
    this.bytes = NO_BYTES;
    this.view = NO_VIEW;
    this.count = 0;
  }

  at(index: number): string {
    const start = this.starts[index]!;
    const end = this.ends[index]!;
    return this.isAscii
      ? nodeBuffer.latin1Slice.call(this.bytes as never, start, end)
      : nodeBuffer.utf8Slice.call(this.bytes as never, start, end);
  }

  isFilled(index: number): boolean {
    return this.ends[index] !== this.starts[index];
  }

  /** The string's `length`. */
  lengthAt(index: number): number {
    const start = this.starts[index]!;
    const end = this.ends[index]!;
    if (this.isAscii) return end - start;
    let units = 0;
    for (let at = start; at < end; at++) {
      const byte = this.bytes[at]!;
      // Continuation bytes do not count, and a four-byte character is two code units.
      if ((byte & 0xc0) !== 0x80) units += byte < 0xf0 ? 1 : 2;
    }
    return units;
  }

  /** Whether the string equals `value`. */
  equals(index: number, value: string): boolean {
    const start = this.starts[index]!;
    const end = this.ends[index]!;
    return bytesEqualString(this.bytes, start, end, value) ?? this.at(index) === value;
  }
}

/**
 * Whether the bytes equal `value`. Returns undefined if `value` is not ASCII, in which case the caller must compare
 * strings.
 */
export function bytesEqualString(bytes: Uint8Array, start: number, end: number, value: string): boolean | undefined {
  const length = end - start;
  // Each UTF-16 code unit takes one to three bytes.
  if (length < value.length || length > value.length * 3) return false;
  for (let at = 0; at < value.length; at++) {
    const unit = value.charCodeAt(at);
    if (unit > 127) return undefined;
    if (bytes[start + at] !== unit) return false;
  }
  return length === value.length;
}
