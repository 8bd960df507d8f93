/**
 * Reads one leaf of a nested column, entry by entry. An entry has a repetition level, a definition level and, unless it is
 * null, a value. Levels and dictionary indices are decoded in small windows, so memory depends only on the bytes of a page.
 */

import type { DecodedArray } from "hyparquet";
import { VALUES_MAX } from "../read/memory-limits.js";
import { decoding, unsupportedFile } from "../read/random-access.js";
import type { ColumnPages, DataPage } from "./column-pages.js";
import { dataHeaderOf, type LevelsMax, levelsMaxOf, pageSections } from "./page-contents.js";
import { RunReader } from "./run-reader.js";

const WINDOW_ENTRIES = 512;

/** What is left of the current page. */
interface Page {
  entries: number;
  readonly repetitions: RunReader;
  readonly definitions: RunReader;
  /** Indices into `values`, if the page uses the dictionary. */
  readonly indices: RunReader | undefined;
  readonly values: DecodedArray;
  /** The index of the next value, if it does not. */
  next: number;
}

export class LeafCursor {
  readonly #file: string;
  readonly #pages: ColumnPages;
  readonly #levelsMax: LevelsMax;
  readonly #repetitions = new Uint32Array(WINDOW_ENTRIES);
  readonly #definitions = new Uint32Array(WINDOW_ENTRIES);
  /** For each entry of the window that has a value, in order, its index in `#values`. */
  readonly #indices = new Uint32Array(WINDOW_ENTRIES);
  #values: DecodedArray = [];
  #at = 0;
  #valueAt = 0;
  #count = 0;
  #page: Page | undefined;
  /** The entries of consecutive windows in which no row begins. */
  #entriesOfRow = 0;

  constructor(file: string, pages: ColumnPages) {
    this.#file = file;
    this.#pages = pages;
    this.#levelsMax = levelsMaxOf(pages.schemaPath);
  }

  /** Returns the definition level of the next entry. */
  definition(): number {
    if (this.#at === this.#count) this.#refill();
    return this.#definitions[this.#at]!;
  }

  /** Returns the repetition level of the next entry. It is 0 at the end of the chunk, as at the start of a row. */
  repetition(): number {
    if (this.#at === this.#count) {
      if (!this.#page?.entries && !this.#pages.hasNext) return 0;
      this.#refill();
    }
    return this.#repetitions[this.#at]!;
  }

  /** Passes an entry, whose levels must be those that the other leaves of the column imply. */
  skip(repetition: number, definition: number): void {
    if (this.definition() !== definition || this.#repetitions[this.#at] !== repetition)
      throw this.#pages.damaged("has levels that contradict its schema or the other fields of its column");
    this.#at++;
  }

  /** Like `skip`, for an entry that has a value. */
  take(repetition: number, definition: number): unknown {
    this.skip(repetition, definition);
    return this.#values[this.#indices[this.#valueAt++]!];
  }

  #refill(): void {
    decoding(this.#file, () => {
      if (!this.#page?.entries) this.#page = this.#open(this.#pages.nextDataPage());
      const page = this.#page;
      const count = Math.min(WINDOW_ENTRIES, page.entries);
      page.entries -= count;
      page.repetitions.read(this.#repetitions, count);
      page.definitions.read(this.#definitions, count);
      this.#findValues(page, this.#countPresent(count));
      this.#at = 0;
      this.#valueAt = 0;
      this.#count = count;
    });
    this.#entriesOfRow = this.#repetitions.lastIndexOf(0, this.#count - 1) >= 0 ? 0 : this.#entriesOfRow + this.#count;
    if (this.#entriesOfRow > VALUES_MAX)
      throw unsupportedFile(this.#file, `the lists in column "${this.#pages.name}" are too long to fit in memory`);
  }

  #findValues(page: Page, count: number): void {
    const indices = this.#indices;
    this.#values = page.values;
    if (page.indices === undefined) {
      for (let at = 0; at < count; at++) indices[at] = page.next++;
      return;
    }
    page.indices.read(indices, count);
    for (let at = 0; at < count; at++) {
      if (indices[at]! >= page.values.length)
        throw this.#pages.damaged("refers to a value that its dictionary does not have");
    }
  }

  #countPresent(count: number): number {
    const definitions = this.#definitions;
    const present = this.#levelsMax.definition;
    let sum = 0;
    for (let at = 0; at < count; at++) {
      if (definitions[at] === present) sum++;
    }
    return sum;
  }

  #open({ header, bytes }: DataPage): Page {
    const { num_values: entries, encoding } = dataHeaderOf(header)!;
    const sections = pageSections(header, bytes, this.#levelsMax);
    const levels = (kind: keyof LevelsMax) => new RunReader(sections[kind], 32 - Math.clz32(this.#levelsMax[kind]));
    const page = { entries, repetitions: levels("repetition"), definitions: levels("definition"), next: 0 };
    if (encoding.endsWith("_DICTIONARY")) {
      const indices = new RunReader(sections.values.subarray(1), sections.values[0] ?? 0);
      return { ...page, indices, values: this.#pages.dictionary };
    }
    const definitions = levels("definition");
    let present = 0;
    for (let left = entries; left > 0; left -= WINDOW_ENTRIES) {
      const count = Math.min(WINDOW_ENTRIES, left);
      definitions.read(this.#definitions, count);
      present += this.#countPresent(count);
    }
    return { ...page, indices: undefined, values: this.#pages.decodeValues(sections.values, encoding, present) };
  }
}
