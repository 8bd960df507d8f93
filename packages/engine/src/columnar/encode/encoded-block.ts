/** A fully encoded block. Reports its length and writes its bytes, either all at once or in chunks. */

import { assert } from "../../lib/assert.js";
import type { ColumnType } from "../column-type.js";
import type { BlockDictionaries } from "../dictionary/block-dictionaries.js";
import { END_OF_STREAM, padded } from "../ipc/arrow-message.js";
import { isFlatType } from "../ipc/arrow-schema.js";
import { type Columns, headerOf, type Message, messageBytes, withoutRoot, writeMessage } from "../ipc/batch-layout.js";
import { schemaBytes } from "../ipc/schema-bytes.js";
import { inUnion } from "./union-batch.js";

export interface WrittenBatch {
  readonly rowCount: number;
  readonly variant: number;
  columns: Columns;
  /** The spill handle, set once the batch has been spilled. */
  spillHandle: number | undefined;
}

const ZEROS = new Uint8Array(8);

export class EncodedBlock {
  readonly length: number;
  readonly #schema: Uint8Array;
  /** The messages of each batch: the dictionaries that it is the first to use, followed by the batch itself. */
  #batches: readonly { readonly messages: readonly Message[]; readonly spillHandle: number | undefined }[];

  /** `types`: the row types of the batches. */
  constructor(
    types: readonly ColumnType[],
    batches: readonly WrittenBatch[],
    dictionaries: BlockDictionaries | undefined,
  ) {
    const isFlat = types.length === 1 && isFlatType(types[0]!);
    const coded = dictionaries?.layout(types, isFlat, batches);
    this.#schema = schemaBytes(types, isFlat, coded?.indexBytes);
    this.#batches = batches.map((batch) => {
      const { rowCount, variant, spillHandle } = batch;
      const columns = isFlat
        ? withoutRoot(batch.columns)
        : types.length === 1
          ? batch.columns
          : inUnion(batch.columns, rowCount, variant, types);
      return {
        messages: coded?.messages(batch, columns) ?? [{ nodes: columns.nodes, buffers: columns.buffers, rowCount }],
        spillHandle,
      };
    });
    let length = this.#schema.length + END_OF_STREAM.length;
    for (const { messages } of this.#batches) {
      for (const message of messages) length += messageBytes(message);
    }
    this.length = length;
  }

  /**
   * Writes the block into `target`, which must have exactly its length but need not be zeroed, and releases the
   * batches. No batch may have been spilled.
   */
  writeTo(target: Uint8Array): void {
    assert(this.length === target.length, "the target has exactly the length of the block");
    const view = new DataView(target.buffer, target.byteOffset, target.byteLength);
    target.set(this.#schema, 0);
    let at = this.#schema.length;
    for (const { messages, spillHandle } of this.#batches) {
      assert(spillHandle === undefined, "a block with spilled batches is read in chunks");
      for (const message of messages) at = writeMessage(target, view, at, message);
    }
    target.set(END_OF_STREAM, at);
    this.#batches = [];
  }

  /** Yields the block in chunks and releases the batches. `read` loads a spilled batch body. */
  *pieces(read: (spillHandle: number) => Uint8Array): Generator<Uint8Array> {
    yield this.#schema;
    for (const { messages, spillHandle } of this.#batches) {
      for (const message of messages) {
        yield headerOf(message);
        for (const buffer of message.buffers) {
          if (!ArrayBuffer.isView(buffer)) continue;
          if (buffer.byteLength > 0) yield new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.byteLength);
          const gap = padded(buffer.byteLength) - buffer.byteLength;
          if (gap > 0) yield ZEROS.subarray(0, gap);
        }
      }
      // The union buffers that precede the spilled body are only encoded when the block is closed.
      if (spillHandle !== undefined) yield read(spillHandle);
    }
    yield END_OF_STREAM;
    this.#batches = [];
  }
}
