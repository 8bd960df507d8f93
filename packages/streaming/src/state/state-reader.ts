/** Reads the segments of one partition as a single state, in which newer entries hide older ones. */

import { type Entry, isLive, NEVER, newestVersions } from "./entry.js";
import { decodeChunk, type Page } from "./segment.js";

/** Returns the first index below `length` that is not before the target, or `length`. */
export function lowerBound(length: number, isBefore: (index: number) => boolean): number {
  let low = 0;
  for (let high = length; low < high;) {
    const middle = (low + high) >>> 1;
    if (isBefore(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The entries of one side of a join with times from `from` to `to`, inclusive. */
export interface TimeRange {
  readonly side: number;
  readonly from: number;
  readonly to: number;
}

/** A position in a segment. It keeps the last chunk that it decoded, so reading in order decodes each chunk once. */
class Cursor {
  readonly #pages: readonly Page[];
  #page = 0;
  #index = 0;
  #decodedPage = -1;
  #decodedStart = 0;
  #decoded: Entry[] = [];

  constructor(pages: readonly Page[]) {
    this.#pages = pages;
  }

  /** NEVER at the end of the segment. */
  get hash(): number {
    return this.#page < this.#pages.length ? this.#pages[this.#page]!.hashes[this.#index]! : NEVER;
  }

  /** Moves forward to the first entry with at least this hash. In a large batch, that is usually the current one. */
  skipTo(hash: number): void {
    if (this.hash < hash) this.seek(hash, undefined);
  }

  seek(hash: number, range: TimeRange | undefined): void {
    const pages = this.#pages;
    const isBefore = (page: number, index: number) => {
      const found = pages[page]!.hashes[index]!;
      if (found !== hash || range === undefined) return found < hash;
      const { side, time } = this.#entryAt(page, index);
      return side < range.side || (side === range.side && time < range.from);
    };
    const page = lowerBound(pages.length, (at) => isBefore(at, pages[at]!.hashes.length - 1));
    this.#page = page;
    this.#index = page < pages.length ? lowerBound(pages[page]!.hashes.length, (at) => isBefore(page, at)) : 0;
  }

  /** Moves past the entries with this hash, up to the end of the range, and appends them to `entries`. */
  take(hash: number, range: TimeRange | undefined, entries: Entry[]): void {
    while (this.hash === hash) {
      const entry = this.#entryAt(this.#page, this.#index);
      if (range !== undefined && (entry.side !== range.side || entry.time > range.to)) return;
      entries.push(entry);
      if (++this.#index < this.#pages[this.#page]!.hashes.length) continue;
      this.#page++;
      this.#index = 0;
    }
  }

  #entryAt(page: number, index: number): Entry {
    const offset = index - this.#decodedStart;
    if (page === this.#decodedPage && offset >= 0 && offset < this.#decoded.length) return this.#decoded[offset]!;
    const { entryEnds } = this.#pages[page]!;
    const chunk = lowerBound(entryEnds.length, (at) => entryEnds[at]! <= index);
    this.#decodedPage = page;
    this.#decodedStart = entryEnds[chunk - 1] ?? 0;
    this.#decoded = decodeChunk(this.#pages[page]!, chunk);
    return this.#decoded[index - this.#decodedStart]!;
  }
}

export class StateReader {
  /** Newest first. */
  readonly #cursors: readonly Cursor[];

  /** `segments` are ordered from oldest to newest. */
  constructor(segments: readonly (readonly Page[])[]) {
    this.#cursors = segments.map((pages) => new Cursor(pages)).reverse();
  }

  /**
   * Returns the live entries with this hash, in order. They may belong to several keys. Without `range`, the
   * hash must be larger than all that were read before.
   */
  read(hash: number, range?: TimeRange): Entry[] {
    const entries: Entry[] = [];
    for (const cursor of this.#cursors) {
      if (range === undefined) cursor.skipTo(hash);
      else cursor.seek(hash, range);
      cursor.take(hash, range, entries);
    }
    const newest = newestVersions(entries);
    return newest.every(isLive) ? newest : newest.filter(isLive);
  }

  /** The least hash after those that were read or taken, or NEVER. */
  get nextHash(): number {
    let least = NEVER;
    for (const cursor of this.#cursors) least = Math.min(least, cursor.hash);
    return least;
  }

  /**
   * Returns the newest version of each entry with this hash, including removals. `hash` must be at most `nextHash`.
   * `changes` are newer than all segments.
   */
  take(hash: number, changes: Entry[] = []): Entry[] {
    for (const cursor of this.#cursors) cursor.take(hash, undefined, changes);
    return newestVersions(changes);
  }

  *liveEntries(): Generator<Entry> {
    for (let hash = this.nextHash; hash !== NEVER; hash = this.nextHash) yield* this.take(hash).filter(isLive);
  }
}
