/** Lists the bytes that can structure CSV. It knows no grammar: a separator inside quotes is listed too. */

import { ENTRIES, LINES } from "../src/task/kernel/layout";

const LF: u8 = 10;
const CR: u8 = 13;
const BLOCK_BYTES = 64;

/**
 * Writes `offset` plus the index of each separator, quote, escape, LF and CR to `ENTRIES`. For each line end, it writes twice
 * the number of its entry to `LINES`, plus 1 if the line has a quote or an escape. The index -1 and the end of the text count as
 * line ends. Returns their number. Pass LF for a character that the syntax lacks.
 */
export function indexCsv(length: i32, offset: i32, separator: u8, quote: u8, escapeByte: u8): i32 {
  const feeds = i8x16.splat(LF);
  const returns = i8x16.splat(CR);
  const separators = i8x16.splat(separator);
  const quotes = i8x16.splat(quote);
  const escapes = i8x16.splat(escapeByte);
  store<i32>(ENTRIES, offset - 1);
  store<i32>(LINES, 0);
  store<u8>(length, LF);
  let entryCount = 1;
  let lineCount = 1;
  let hasQuote = false;
  for (let at = 0; at <= length; at += BLOCK_BYTES) {
    const inText: u64 = length - at < BLOCK_BYTES - 1 ? (u64(2) << (length - at)) - 1 : u64.MAX_VALUE;
    let lineEnds = inline.always(findInBlock(at, feeds, returns)) & inText;
    let quoting = inline.always(findInBlock(at, quotes, escapes)) & ~lineEnds & inText;
    let found = lineEnds | quoting | (inline.always(findInBlock(at, separators, separators)) & inText);
    for (; lineEnds !== 0; lineEnds &= lineEnds - 1) {
      const before = (lineEnds - 1) & ~lineEnds;
      const entry = entryCount + i32(popcnt(found & before));
      store<i32>(LINES + 4 * lineCount++, 2 * entry + (i32(hasQuote) | i32((quoting & before) !== 0)));
      quoting &= ~before;
      hasQuote = false;
    }
    if (quoting !== 0) hasQuote = true;
    let to = ENTRIES + 4 * entryCount;
    entryCount += i32(popcnt(found));
    // Writing too many entries is cheaper than a branch for each.
    do {
      found = inline.always(writeFour(found, offset + at, to));
      found = inline.always(writeFour(found, offset + at, to + 16));
      to += 32;
    } while (found !== 0);
  }
  return lineCount;
}

/** Returns one bit for each byte of a block, which is set if the byte is `a` or `b`. */
function findInBlock(at: i32, a: v128, b: v128): u64 {
  return find(at, a, b) | (find(at + 16, a, b) << 16) | (find(at + 32, a, b) << 32) | (find(at + 48, a, b) << 48);
}

function find(at: i32, a: v128, b: v128): u64 {
  const bytes = v128.load(at);
  return u64(u32(i8x16.bitmask(v128.or(i8x16.eq(bytes, a), i8x16.eq(bytes, b)))));
}

/** Writes `base` plus the positions of the four lowest bits, and returns the other bits. */
function writeFour(bits: u64, base: i32, to: i32): u64 {
  return writeLowest(writeLowest(writeLowest(writeLowest(bits, base, to), base, to + 4), base, to + 8), base, to + 12);
}

function writeLowest(bits: u64, base: i32, to: i32): u64 {
  store<i32>(to, base + i32(ctz(bits)));
  return bits & (bits - 1);
}
