/**
 * Dictionary encoding for a block's string columns. In an encoded batch, the indices replace the offsets buffer and the
 * data buffer is empty.
 *
 * The schema declares dictionary encoding for a whole column, so batches written before the low cardinality was
 * detected are encoded when the block is closed.
 *
 * Gain: 23x in memory on caching 500,000 lines of an access log with 200 paths and 40 user agents (3 MB, not 71 MB).
 */

import type { ColumnType } from "../column-type.js";
import { locateColumn, stringLocations } from "../decode/column-location.js";
import type { EncodedColumns } from "../encode/encode-column.js";
import type { WrittenBatch } from "../encode/encoded-block.js";
import type { Columns } from "../ipc/batch-layout.js";
import type { StringDictionaryBuilder } from "./dictionary-builder.js";
import { type DictionaryEncodedStrings, DictionaryEncoder } from "./dictionary-encoder.js";
import { DictionaryLayout } from "./dictionary-layout.js";
import { byteLengthOf, ROW_BYTES_MAX } from "./dictionary-strings.js";

const NO_BYTES = new Uint8Array(0);
/** A string column of one row type. */
export class BlockStringColumn {
  readonly variant: number;
  /** The column's node index and first buffer index within its batches. */
  readonly node: number;
  readonly buffer: number;
  /** The batches in which this column is dictionary-encoded, and their dictionaries. */
  readonly coded = new Map<Columns, StringDictionaryBuilder>();
  readonly #coder = new DictionaryEncoder();

  constructor(variant: number, node: number, buffer: number) {
    this.variant = variant;
    this.node = node;
    this.buffer = buffer;
  }

  countIn(columns: Columns): number {
    return columns.nodes[this.node * 2]!;
  }

  /** Returns the byte size of a new batch's strings without dictionary encoding. */
  byteLengthIn({ buffers, coders }: EncodedColumns): number {
    const dictionary = coders?.get(this.buffer)?.dictionary;
    if (dictionary === undefined) return (buffers[this.buffer + 2] as Uint8Array).byteLength;
    return byteLengthOf(dictionary.offsets, buffers[this.buffer + 1] as Uint16Array);
  }

  /** `mayEncode` is false if the batch has too much string data for dictionary encoding. */
  encode(columns: EncodedColumns, mayEncode: boolean): void {
    const { coder, dictionary } = columns.coders?.get(this.buffer) ?? {};
    if (dictionary !== undefined) {
      this.coded.set(columns, dictionary);
      if (!mayEncode) this.#decode(columns);
    } else if (coder === undefined && mayEncode) {
      const [offsets, bytes] = columns.buffers.slice(this.buffer + 1) as [Int32Array, Uint8Array];
      const strings = this.#coder.encode(bytes, offsets);
      if (strings !== undefined) this.#putIndices(columns, strings);
    }
  }

  #putIndices(columns: EncodedColumns, { codes, dictionary }: DictionaryEncodedStrings): void {
    columns.buffers.splice(this.buffer + 1, 2, codes, NO_BYTES);
    this.coded.set(columns, dictionary);
  }

  #decode(columns: Columns): void {
    const codes = columns.buffers[this.buffer + 1] as Uint16Array;
    const { bytes, offsets } = (this.coded.get(columns) as StringDictionaryBuilder).expand(codes);
    (columns as EncodedColumns).buffers.splice(this.buffer + 1, 2, offsets, bytes);
    this.coded.delete(columns);
  }

  /** Runs after the last batch. Keeps dictionary encoding only if it covers at least half of the rows. */
  finish(batches: readonly WrittenBatch[]): void {
    if (this.coded.size === 0) return;
    const dictionary = [...this.coded.values()].at(-1) as StringDictionaryBuilder;
    let rows = 0;
    let codedRows = 0;
    for (const { variant, columns } of batches) {
      const count = variant === this.variant ? this.countIn(columns) : 0;
      rows += count;
      if (count > 0 && !this.coded.has(columns)) {
        const [offsets, bytes] = columns.buffers.slice(this.buffer + 1) as [Int32Array, Uint8Array];
        const codes = dictionary.indicesOf(bytes, offsets);
        if (codes !== undefined) this.#putIndices(columns as EncodedColumns, { codes, dictionary });
      }
      if (this.coded.has(columns)) codedRows += count;
    }
    if (codedRows * 2 < rows) {
      for (const columns of this.coded.keys()) this.#decode(columns);
    }
  }
}

export class BlockDictionaries {
  /** Indexed by row type. */
  readonly #columns: (readonly BlockStringColumn[])[] = [];

  /** Dictionary-encodes low-cardinality string columns. Returns the batch's size in bytes without that encoding. */
  encode(type: ColumnType, variant: number, columns: EncodedColumns): number {
    this.#columns[variant] ??= stringLocations(locateColumn(type, 0, 0)).map(
      ({ node, buffer }) => new BlockStringColumn(variant, node, buffer),
    );
    const own = this.#columns[variant] as readonly BlockStringColumn[];
    let bytes = 0;
    let stringBytes = 0;
    for (const buffer of columns.buffers) bytes += buffer.byteLength;
    for (const strings of own) {
      const byteLength = strings.byteLengthIn(columns);
      stringBytes += byteLength;
      if (columns.coders?.get(strings.buffer)?.dictionary !== undefined)
        bytes += byteLength + strings.countIn(columns) * 2;
    }
    for (const strings of own) strings.encode(columns, stringBytes <= ROW_BYTES_MAX);
    return bytes;
  }

  /** Returns undefined if no column is dictionary-encoded. */
  layout(
    types: readonly ColumnType[],
    isFlat: boolean,
    batches: readonly WrittenBatch[],
  ): DictionaryLayout | undefined {
    const columns = this.#columns.flat();
    for (const strings of columns) strings.finish(batches);
    return columns.some(({ coded }) => coded.size > 0)
      ? new DictionaryLayout(types, isFlat, batches, columns)
      : undefined;
  }
}
