/** Leaves out the last lines of a CSV file: rows of bare separators, and as many others as the option `footer` says. */

const LF = 10;
const CR = 13;
/** More than a spreadsheet has rows. Longer runs of empty rows are data. */
const HELD_BYTES_MAX = 64 << 20;

/** @internal */
export interface Footer {
  /** The number of final lines to drop, besides the empty rows. */
  readonly lines: number;
  readonly sep: string;
}

/**
 * `chunks` may begin anywhere in a file, and must reach its end. What may be the footer is held back until more follows.
 *
 * @internal
 */
export function* withoutFooter(chunks: Iterable<Uint8Array>, footer: Footer | undefined): Generator<Uint8Array> {
  if (footer === undefined) return yield* chunks;
  let held: Uint8Array = new Uint8Array(0);
  for (const chunk of chunks) {
    let bytes = chunk;
    let last = lastKeptByte(chunk, footer);
    if (last >= 0) yield held;
    else {
      bytes = Buffer.concat([held, chunk]);
      last = bytes.length > HELD_BYTES_MAX ? bytes.length - 1 : Math.max(0, lastKeptByte(bytes, footer));
    }
    held = Buffer.from(bytes.subarray(last));
    yield bytes.subarray(0, last);
  }
  yield held.subarray(0, keptLength(held, footer));
}

/** Returns how many of a file's last bytes come before its footer. @internal */
export function keptLength(tail: Uint8Array, footer: Footer): number {
  let end = lastKeptByte(tail, footer) + 1;
  if (end === 0) return 0;
  while (end < tail.length && !isLineEnd(tail[end])) end++;
  return Math.min(tail.length, end + (tail[end] === CR && tail[end + 1] === LF ? 2 : 1));
}

/** Returns the index of the last byte of a value that is kept even if nothing follows these bytes, or -1. */
function lastKeptByte(bytes: Uint8Array, { lines, sep }: Footer): number {
  const separator = sep.length === 1 ? sep.charCodeAt(0) : -1;
  let at = bytes.length - 1;
  for (let dropped = 0; ; dropped++) {
    while (at >= 0 && (isLineEnd(bytes[at]) || bytes[at] === separator)) at--;
    if (at < 0 || dropped === lines) return at;
    while (at >= 0 && !isLineEnd(bytes[at])) at--;
  }
}

function isLineEnd(byte: number | undefined): boolean {
  return byte === LF || byte === CR;
}
