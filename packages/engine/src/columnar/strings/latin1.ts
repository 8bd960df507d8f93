/**
 * Decodes UTF-8 that has no character above U+00FF, which covers most Western European text. V8's decoder is several
 * times slower on such text than on ASCII. This one copies ASCII runs four bytes at a time and produces one-byte
 * strings.
 */

import { nodeBuffer } from "./string-views.js";

/** Number of calls to skip after finding other characters, since the next inputs come from the same file or column. */
const SKIPPED_CALLS = 16;
/** Longer input is left to V8, because the scratch buffer is retained between calls. */
const BYTES_MAX = 1 << 23;
const TARGET_MIN = 1 << 16;

let target = new Uint8Array(TARGET_MIN);
let targetView = new DataView(target.buffer);
let callsToSkip = 0;

/**
 * Decodes consecutive pieces of `bytes`, starting at `start` and ending at the offsets in `ends`, into one string.
 * `cuts` receives each piece's end position in that string. Returns undefined for other characters or invalid UTF-8.
 */
export function decodeLatin1(
  bytes: Uint8Array,
  start: number,
  ends: ArrayLike<number>,
  cuts: Int32Array,
): string | undefined {
  if (callsToSkip > 0) {
    callsToSkip--;
    return undefined;
  }
  const count = cuts.length;
  const length = ends[count - 1]! - start;
  if (length > BYTES_MAX) return undefined;
  reserve(length);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  let from = start;
  let to = 0;
  for (let i = 0; i < count; i++) {
    const end = ends[i]!;
    to = narrow(bytes, view, from, end, to);
    if (to < 0) {
      callsToSkip = SKIPPED_CALLS;
      return undefined;
    }
    cuts[i] = to;
    from = end;
  }
  return nodeBuffer.latin1Slice.call(target as never, 0, to);
}

/**
 * Decodes [from, end) into the scratch buffer at `to`. Returns the new length, or -1 if a character does not fit in a
 * byte.
 */
function narrow(bytes: Uint8Array, view: DataView, from: number, end: number, to: number): number {
  const characters = target;
  const words = targetView;
  let at = from;
  let next = to;
  while (at < end) {
    if (at + 4 <= end) {
      const word = view.getInt32(at, true);
      if ((word & 0x80808080) === 0) {
        words.setInt32(next, word, true);
        at += 4;
        next += 4;
        continue;
      }
    }
    const byte = bytes[at++]!;
    if (byte < 0x80) {
      characters[next++] = byte;
      continue;
    }
    const second = at < end ? bytes[at++]! : 0;
    if ((byte !== 0xc2 && byte !== 0xc3) || (second & 0xc0) !== 0x80) return -1;
    characters[next++] = ((byte & 3) << 6) | (second & 0x3f);
  }
  return next;
}

function reserve(length: number): void {
  if (length <= target.length) return;
  target = new Uint8Array(Math.ceil(length / TARGET_MIN) * TARGET_MIN);
  targetView = new DataView(target.buffer);
}
