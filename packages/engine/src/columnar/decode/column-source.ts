/**
 * The storage behind a batch's nodes and buffers: either a block, in which every length is checked before use, or
 * columns just built in memory.
 */
import { assert } from "../../lib/assert.js";
import type { DictionaryStrings } from "../dictionary/dictionary-strings.js";
import type { ArrayOf } from "../encode/plan-binary.js";
import type { BatchHeader } from "../ipc/arrow-message.js";
import { corruptBlock } from "../ipc/flatbuffer-reader.js";

export interface ColumnSource {
  /** Bytes of all buffers together. */
  readonly bodyBytes: number;
  nodeLength(node: number): number;
  nodeNulls(node: number): number;
  bufferBytes(buffer: number): number;
  /** Returns a zero-copy view of a buffer's first `count` elements. Throws BLOCK_CORRUPT if there are fewer. */
  array<T>(constructor: ArrayOf<T>, buffer: number, count: number): T;
  /**
   * Returns the dictionary and index width, if any, of the string column that starts at `buffer`. The indices are in
   * the next buffer.
   */
  dictionary(buffer: number): Dictionary | undefined;
}

export interface Dictionary {
  readonly strings: DictionaryStrings;
  readonly indexBytes: number;
}

/** Describes which buffers of a block's batches hold dictionary indices. */
export interface DictionaryBuffers {
  /** Maps a column's first buffer to its dictionary id and index width in bytes. */
  readonly columns: ReadonlyMap<number, { readonly id: number; readonly indexBytes: number }>;
  /** Maps logical to physical buffer indices. Dictionary-encoded columns have two buffers instead of three. */
  readonly physicalIndices: readonly number[];
}

const NO_DICTIONARIES: ReadonlyMap<number, DictionaryStrings> = new Map();

/** A record batch in a block. Both the block and the batch body are 8-byte aligned. */
export class BlockSource implements ColumnSource {
  readonly #block: Uint8Array;
  readonly #bodyStart: number;
  readonly #head: BatchHeader;
  readonly #coded: DictionaryBuffers | undefined;
  readonly #dictionaries: ReadonlyMap<number, DictionaryStrings>;

  /** `dictionaries` is keyed by dictionary id. */
  constructor(
    block: Uint8Array,
    bodyStart: number,
    head: BatchHeader,
    coded?: DictionaryBuffers,
    dictionaries: ReadonlyMap<number, DictionaryStrings> = NO_DICTIONARIES,
  ) {
    this.#block = block;
    this.#bodyStart = bodyStart;
    this.#head = head;
    this.#coded = coded;
    this.#dictionaries = dictionaries;
  }

  get bodyBytes(): number {
    return this.#head.bodyBytes;
  }

  nodeLength(node: number): number {
    return this.#head.nodeLength(node);
  }

  nodeNulls(node: number): number {
    return this.#head.nodeNulls(node);
  }

  bufferBytes(buffer: number): number {
    const physicalIndex = this.#physicalIndexOf(buffer);
    this.#head.bufferStart(physicalIndex); // throws if the buffer is outside the body
    return this.#head.bufferBytes(physicalIndex);
  }

  dictionary(buffer: number): Dictionary | undefined {
    const column = this.#coded?.columns.get(buffer);
    if (column === undefined) return undefined;
    const strings = this.#dictionaries.get(column.id);
    if (strings === undefined) throw corruptBlock("a dictionary-encoded column has no dictionary");
    return { strings, indexBytes: column.indexBytes };
  }

  #physicalIndexOf(buffer: number): number {
    return this.#coded === undefined ? buffer : this.#coded.physicalIndices[buffer]!;
  }

  array<T>(constructor: ArrayOf<T>, buffer: number, count: number): T {
    const physicalIndex = this.#physicalIndexOf(buffer);
    const start = this.#head.bufferStart(physicalIndex);
    if (count * constructor.BYTES_PER_ELEMENT > this.#head.bufferBytes(physicalIndex))
      throw corruptBlock("a column has too few bytes");
    return new constructor(this.#block.buffer, this.#block.byteOffset + this.#bodyStart + start, count);
  }
}

/** In-memory columns: the length and null count of each, and their buffers, aligned for their element types. */
export interface BuiltColumns {
  readonly nodes: number[];
  readonly buffers: ArrayBufferView[];
}

/** Builds a column and its children, and records their position among the batch's nodes and buffers. */
export interface LazyColumn {
  readonly node: number;
  readonly buffer: number;
  make(to: BuiltColumns): void;
}

/** In-memory columns that are built lazily, on first access. */
export class InMemorySource implements ColumnSource {
  readonly #lazyColumns: readonly LazyColumn[];
  readonly #built: (BuiltColumns | undefined)[];

  /** `makers` must be in layout order. */
  constructor(makers: readonly LazyColumn[]) {
    this.#lazyColumns = makers;
    this.#built = makers.map(() => undefined);
  }

  /** Wraps columns that are already built. */
  static of(columns: BuiltColumns): InMemorySource {
    const source = new InMemorySource([{ node: 0, buffer: 0, make: () => undefined }]);
    source.#built[0] = columns;
    return source;
  }

  get bodyBytes(): number {
    const buffers = this.#lazyColumns.flatMap((_, column) => this.#column(column).buffers);
    return buffers.reduce((sum, buffer) => sum + buffer.byteLength, 0);
  }

  nodeLength(node: number): number {
    return this.#node(node, 0);
  }

  nodeNulls(node: number): number {
    return this.#node(node, 1);
  }

  bufferBytes(buffer: number): number {
    return this.#buffer(buffer).byteLength;
  }

  array<T>(constructor: ArrayOf<T>, buffer: number, count: number): T {
    const { buffer: memory, byteOffset } = this.#buffer(buffer);
    return new constructor(memory, byteOffset, count);
  }

  /** In-memory columns are never dictionary-encoded. */
  dictionary(): undefined {
    return undefined;
  }

  #node(node: number, part: 0 | 1): number {
    const column = this.#lazyColumns.findLastIndex((maker) => maker.node <= node);
    const value = this.#column(column).nodes[(node - this.#lazyColumns[column]!.node) * 2 + part];
    assert(value !== undefined, "the node belongs to a column of the batch");
    return value;
  }

  #buffer(buffer: number): ArrayBufferView {
    // A column without buffers has the same start index as the next column.
    const column = this.#lazyColumns.findLastIndex((maker) => maker.buffer <= buffer);
    const view = this.#column(column).buffers[buffer - this.#lazyColumns[column]!.buffer];
    assert(view !== undefined, "the buffer belongs to a column of the batch");
    return view;
  }

  #column(index: number): BuiltColumns {
    const cached = this.#built[index];
    if (cached !== undefined) return cached;
    const made = { nodes: [], buffers: [] };
    this.#lazyColumns[index]!.make(made);
    this.#built[index] = made;
    return made;
  }
}
