/** Serves many small reads of a file with few requests. */

/** Some bytes of a file. */
export interface ByteRange {
  /** The offset of the first byte. */
  readonly start: number;
  /** The number of bytes. */
  readonly length: number;
}

/** Fetching this many unneeded bytes is faster than another request. */
const GAP_BYTES_MAX = 32 << 10;
const MERGED_BYTES_MAX = 8 << 20;

interface MergedRange {
  readonly start: number;
  end: number;
  readsLeft: number;
  bytes: Uint8Array | undefined;
}

/**
 * Returns a function like `read` that fetches adjacent ranges together, up to 8 MiB at a time. `planned` lists the ranges
 * that will each be read once. Merged bytes are fetched when the first of their ranges is read and dropped after the
 * last, so read roughly in the order of the file. Any other range is passed to `read`.
 *
 * @example const read = mergeRanges([{ start: 4, length: 90 }], (start, length) => readFileRange(file, start, length))
 */
export function mergeRanges(
  planned: readonly ByteRange[],
  read: (start: number, length: number) => Uint8Array,
): (start: number, length: number) => Uint8Array {
  const rangeToMerged = new Map<string, MergedRange>();
  let last: MergedRange | undefined;
  for (const { start, length } of planned.toSorted((a, b) => a.start - b.start)) {
    if (last === undefined || start - last.end > GAP_BYTES_MAX || start + length - last.start > MERGED_BYTES_MAX)
      last = { start, end: start, readsLeft: 0, bytes: undefined };
    last.end = Math.max(last.end, start + length);
    last.readsLeft++;
    rangeToMerged.set(`${start}+${length}`, last);
  }
  return (start, length) => {
    const merged = rangeToMerged.get(`${start}+${length}`);
    if (merged === undefined || merged.readsLeft === 0) return read(start, length);
    const bytes = merged.bytes ?? read(merged.start, merged.end - merged.start);
    merged.bytes = --merged.readsLeft > 0 ? bytes : undefined;
    return bytes.subarray(start - merged.start, start - merged.start + length);
  };
}
