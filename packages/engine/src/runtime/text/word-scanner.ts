/** Finds the words in whole lines of valid UTF-8 that end with a line feed. */

import { STRING_VIEWS_MAX, type StringViews } from "../../columnar/strings/string-views.js";
import { BoundedMap } from "../../lib/bounded-map.js";
import type { WordSplit } from "./word-split.js";

/** Byte classes: 0 inside a word, and odd where a word may end. */
const SEPARATOR = 1;
const LINE_END = 3;
/** The lead byte of a non-ASCII character, which must be decoded to be classified. */
const NON_ASCII = 5;

const LF = 10;
/**
 * Non-ASCII code units. One surrogate represents all surrogate pairs, because no supported split distinguishes them.
 */
const FIRST_NON_ASCII = 128;
const UNITS = 0x10000;
const ANY_SURROGATE = 0xd83d;

/** The set of characters that separate words. */
export class Separators {
  readonly runs: boolean;
  readonly keepsEmpty: boolean;
  /** The class of each byte value. */
  readonly #kinds = new Uint8Array(256);
  /** Indexed by UTF-16 code unit: 1 for separators. */
  readonly #separatorTable: Uint8Array;

  constructor({ character, matchesWords = false, ignoresCase = false, runs = false }: WordSplit) {
    this.runs = runs;
    this.keepsEmpty = !matchesWords;
    this.#separatorTable = separatorTableOf(character, ignoresCase, matchesWords);
    for (let code = 0; code < FIRST_NON_ASCII; code++) {
      if (this.#separatorTable[code] === 1) this.#kinds[code] = SEPARATOR;
    }
    // The lead bytes of non-ASCII characters.
    if (this.#separatorTable.indexOf(1, FIRST_NON_ASCII) >= 0) this.#kinds.fill(NON_ASCII, 0xc0);
    this.#kinds[LF] = LINE_END;
  }

  get kinds(): Uint8Array {
    return this.#kinds;
  }

  /** Whether a non-ASCII character is a separator. */
  hasNonAscii(codePoint: number): boolean {
    return this.#separatorTable[codePoint < UNITS ? codePoint : ANY_SURROGATE] === 1;
  }
}

const TABLE_CACHE_MAX = 100;
/** Caches `#parts` by regular expression. Testing all code units would otherwise cost every task a millisecond. */
const tableCache = new BoundedMap<string, Uint8Array>(TABLE_CACHE_MAX);

function separatorTableOf(character: string, ignoresCase: boolean, matchesWords: boolean): Uint8Array {
  const key = `${character} ${ignoresCase} ${matchesWords}`;
  const found = tableCache.get(key);
  if (found !== undefined) return found;
  const units = Uint16Array.from({ length: UNITS }, (_, unit) => unit);
  const others = stringOf(units).replace(new RegExp(character, ignoresCase ? "gi" : "g"), "");
  const table = new Uint8Array(UNITS).fill(matchesWords ? 0 : 1);
  for (let at = 0; at < others.length; at++) table[others.charCodeAt(at)] = matchesWords ? 1 : 0;
  tableCache.set(key, table);
  return table;
}

/** Converts any number of UTF-16 code units to a string. */
function stringOf(units: Uint16Array): string {
  return Buffer.from(units.buffer as ArrayBuffer).toString("utf16le");
}

export class WordScanner {
  readonly #bytes: Uint8Array;
  readonly #end: number;
  readonly #separators: Separators;
  readonly #kinds: Uint8Array;
  /** The bytes before this offset have been scanned. */
  #at = 0;
  /** Where the next word begins. */
  #start = 0;
  /** How many lines have ended so far. */
  lines = 0;

  constructor(bytes: Uint8Array, end: number, separators: Separators) {
    this.#bytes = bytes;
    this.#end = end;
    this.#separators = separators;
    this.#kinds = separators.kinds;
  }

  /** Fills `views` with the next words. Returns false if there are none left. */
  next(views: StringViews): boolean {
    views.count = 0;
    while (views.count === 0 && this.#at < this.#end) {
      const marks = mark(this.#bytes, this.#at, this.#end, this.#kinds, views.ends);
      this.#at = marks < STRING_VIEWS_MAX ? this.#end : views.ends[marks - 1]! + 1;
      views.count = this.#toWordBounds(views, marks);
    }
    return views.count > 0;
  }

  /** Converts the marked offsets to word boundaries and returns the number of words. */
  #toWordBounds({ starts, ends }: StringViews, marks: number): number {
    const bytes = this.#bytes;
    const kinds = this.#kinds;
    const { runs, keepsEmpty } = this.#separators;
    let count = 0;
    for (let index = 0; index < marks; index++) {
      const at = ends[index]!;
      const start = this.#start;
      const kind = kinds[bytes[at]!]!;
      const width = kind === NON_ASCII ? this.#widthOfSeparator(at) : 1;
      if (width === 0 || at < start) continue;
      if (keepsEmpty || at > start) {
        starts[count] = start;
        ends[count++] = at;
      }
      this.lines += Number(kind === LINE_END);
      this.#start = runs && kind !== LINE_END ? this.#afterRun(at + width) : at + width;
    }
    return count;
  }

  #afterRun(from: number): number {
    for (let at = from; ;) {
      const kind = this.#kinds[this.#bytes[at]!]!;
      const width = kind === SEPARATOR ? 1 : kind === NON_ASCII ? this.#widthOfSeparator(at) : 0;
      if (width === 0) return at;
      at += width;
    }
  }

  /** Returns the byte length of the non-ASCII character at `at` if it is a separator, and 0 otherwise. */
  #widthOfSeparator(at: number): number {
    const bytes = this.#bytes;
    const width = widthOf(bytes[at]!);
    let codePoint = bytes[at]! & (0xff >> (width + 1));
    for (let next = 1; next < width; next++) codePoint = (codePoint << 6) | (bytes[at + next]! & 0x3f);
    return this.#separators.hasNonAscii(codePoint) ? width : 0;
  }
}

/**
 * Fills `marks` with the offsets where words may end and returns their count. The loop body is branchless, because a
 * branch would be mispredicted at the end of every word.
 */
function mark(bytes: Uint8Array, from: number, end: number, kinds: Uint8Array, marks: Int32Array): number {
  let count = 0;
  let at = from;
  // Unrolled four times, because V8's per-iteration checks cost more than processing a byte.
  for (; at + 4 <= end && count + 4 <= marks.length; at += 4) {
    marks[count] = at;
    count += kinds[bytes[at]!]! & 1;
    marks[count] = at + 1;
    count += kinds[bytes[at + 1]!]! & 1;
    marks[count] = at + 2;
    count += kinds[bytes[at + 2]!]! & 1;
    marks[count] = at + 3;
    count += kinds[bytes[at + 3]!]! & 1;
  }
  for (; at < end && count < marks.length; at++) {
    marks[count] = at;
    count += kinds[bytes[at]!]! & 1;
  }
  return count;
}

/** Returns the byte length of a non-ASCII character from its lead byte. */
function widthOf(first: number): number {
  return first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
}
