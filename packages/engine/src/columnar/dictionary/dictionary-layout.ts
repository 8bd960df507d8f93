/**
 * Lays out the messages of a block with dictionary-encoded string columns: batches, preceded by their dictionaries. A
 * batch in which such a column was not encoded gets its own dictionary, with one entry per row.
 */

import type { ColumnType } from "../column-type.js";
import { locateRowTypes, stringLocations } from "../decode/column-location.js";
import type { WrittenBatch } from "../encode/encoded-block.js";
import type { BatchBuffer, Columns, Message } from "../ipc/batch-layout.js";
import type { DictionaryIndices } from "../types.js";
import type { BlockStringColumn } from "./block-dictionaries.js";
import type { StringDictionaryBuilder } from "./dictionary-builder.js";

const NO_BYTES = new Uint8Array(0);

export class DictionaryLayout {
  /** See BlockSchema. */
  readonly indexBytes: readonly number[];
  readonly #columns: readonly BlockStringColumn[];
  /** The index of each column's first buffer within a batch. */
  readonly #buffers: readonly number[];
  /** For each column, the dictionary that the reader will have when it reaches the next batch. */
  readonly #read: (StringDictionaryBuilder | Columns | undefined)[];

  constructor(
    types: readonly ColumnType[],
    isFlat: boolean,
    batches: readonly WrittenBatch[],
    columns: readonly BlockStringColumn[],
  ) {
    this.#columns = columns;
    this.#buffers = locateRowTypes(types, isFlat)
      .flatMap(stringLocations)
      .map(({ buffer }) => buffer);
    this.#read = columns.map(() => undefined);
    this.indexBytes = columns.map((column) => (column.coded.size === 0 ? 0 : indexBytesOf(column, batches)));
  }

  /** Returns a batch's message, preceded by the dictionaries it needs. `columns` must be in the block's layout. */
  messages(batch: WrittenBatch, columns: Columns): Message[] {
    const messages: Message[] = [];
    const buffers: BatchBuffer[] = [];
    let next = 0;
    for (const [id, column] of this.#columns.entries()) {
      const indexBytes = this.indexBytes[id]!;
      if (indexBytes === 0) continue;
      const at = this.#buffers[id]!;
      const count = batch.variant === column.variant ? column.countIn(batch.columns) : 0;
      const [own, bytes] = columns.buffers.slice(at + 1) as [Uint16Array, Uint8Array];
      const dictionary = column.coded.get(batch.columns);
      if (dictionary === undefined && count > 0) {
        messages.push(dictionaryOf(id, own, bytes));
        this.#read[id] = batch.columns;
      } else if (this.#read[id] === undefined || (dictionary !== undefined && dictionary !== this.#read[id])) {
        // Other Arrow implementations expect every dictionary before the first batch, even if that batch does not use
        // it.
        const needed = dictionary ?? [...column.coded.values()][0]!;
        messages.push(dictionaryOf(id, needed.offsets, needed.bytes));
        this.#read[id] = needed;
      }
      buffers.push(...columns.buffers.slice(next, at + 1));
      buffers.push(dictionary === undefined ? identityIndices(count, indexBytes) : convertIndices(own, indexBytes));
      next = at + 3;
    }
    buffers.push(...columns.buffers.slice(next));
    messages.push({ nodes: columns.nodes, buffers, rowCount: batch.rowCount });
    return messages;
  }
}

/** Returns an index width in bytes that is sufficient for every batch of the column. */
function indexBytesOf(column: BlockStringColumn, batches: readonly WrittenBatch[]): number {
  let most = 0;
  for (const { variant, columns } of batches) {
    if (variant === column.variant) most = Math.max(most, column.coded.get(columns)?.count ?? column.countIn(columns));
  }
  return most <= 1 << 8 ? 1 : most <= 1 << 16 ? 2 : 4;
}

function dictionaryOf(dictionary: number, offsets: ArrayBufferView, bytes: ArrayBufferView): Message {
  const count = offsets.byteLength / 4 - 1;
  return { dictionary, rowCount: count, nodes: [count, 0], buffers: [NO_BYTES, offsets, bytes] };
}

function allocateIndices(count: number, indexBytes: number): DictionaryIndices {
  return new (indexBytes === 1 ? Uint8Array : indexBytes === 2 ? Uint16Array : Uint32Array)(count);
}

function convertIndices(codes: Uint16Array, indexBytes: number): DictionaryIndices {
  if (indexBytes === 2) return codes;
  const converted = allocateIndices(codes.length, indexBytes);
  converted.set(codes);
  return converted;
}

function identityIndices(count: number, indexBytes: number): DictionaryIndices {
  const codes = allocateIndices(count, indexBytes);
  for (let i = 0; i < count; i++) codes[i] = i;
  return codes;
}
