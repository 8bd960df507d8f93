/** Decodes 64-bit Roaring bitmaps in the portable format of RoaringBitmap/RoaringFormatSpec. */

/** Consecutive values, without the end. */
export type Run = readonly [start: number, end: number];

const COOKIE_WITH_RUNS = 12347;
const COOKIE_WITHOUT_RUNS = 12346;
/** A container holds the values that differ only in their lowest 16 bits. */
const CONTAINER_SPAN = 2 ** 16;
const ARRAY_LENGTH_MAX = 4096;

/** Yields the values in ascending order, without keeping them in memory. Throws an Error if the bytes are not valid. */
export function* roaringRuns(bytes: Buffer): Generator<Run> {
  let at = 8;
  for (let buckets = bytes.readBigUInt64LE(0); buckets > 0n; buckets--)
    at = yield* bucketRuns(bytes, at + 4, bytes.readUInt32LE(at) * 2 ** 32);
}

/** Decodes a 32-bit bitmap, and returns the offset after it. */
function* bucketRuns(bytes: Buffer, start: number, base: number): Generator<Run, number> {
  const hasRuns = bytes.readUInt16LE(start) === COOKIE_WITH_RUNS;
  if (!hasRuns && bytes.readUInt32LE(start) !== COOKIE_WITHOUT_RUNS) throw new Error("it is not a Roaring bitmap");
  const count = hasRuns ? bytes.readUInt16LE(start + 2) + 1 : bytes.readUInt32LE(start + 4);
  const headers = start + 4 + (hasRuns ? Math.ceil(count / 8) : 4);
  // The offsets of the containers follow their headers, unless there are few. They are not needed to read in order.
  let at = headers + 4 * count * (hasRuns && count < 4 ? 1 : 2);
  const isSet = (bits: number, index: number) => (bytes.readUInt8(bits + (index >> 3)) >> (index & 7)) & 1;

  for (let container = 0; container < count; container++) {
    const first = base + bytes.readUInt16LE(headers + 4 * container) * CONTAINER_SPAN;
    const length = bytes.readUInt16LE(headers + 4 * container + 2) + 1;
    if (hasRuns && isSet(start + 4, container)) {
      const end = at + 2 + 4 * bytes.readUInt16LE(at);
      for (at += 2; at < end; at += 4) {
        const value = first + bytes.readUInt16LE(at);
        yield [value, value + bytes.readUInt16LE(at + 2) + 1];
      }
    } else if (length <= ARRAY_LENGTH_MAX) {
      for (const end = at + 2 * length; at < end; at += 2)
        yield [first + bytes.readUInt16LE(at), first + bytes.readUInt16LE(at) + 1];
    } else {
      for (let bit = 0; bit < CONTAINER_SPAN; bit++) {
        if (isSet(at, bit)) yield [first + bit, first + bit + 1];
      }
      at += CONTAINER_SPAN / 8;
    }
  }
  return at;
}
