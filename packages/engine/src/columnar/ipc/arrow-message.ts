/**
 * Arrow IPC stream framing: `[ff ff ff ff][int32 metadata length][metadata][body]`, all 8-byte aligned and terminated
 * by a frame of length 0. Record batch metadata varies only in its numbers, so it is written at fixed offsets instead
 * of with a FlatBuffers builder.
 */
import { corruptBlock, FlatbufferReader } from "./flatbuffer-reader.js";

export const METADATA_V5 = 4;
export const MESSAGE_SCHEMA = 1;
const MESSAGE_DICTIONARY = 2;
const MESSAGE_RECORD_BATCH = 3;
export const CONTINUATION = 0xffffffff;
const PREFIX_BYTES = 8;
/** The end-of-stream marker. */
export const END_OF_STREAM = new Uint8Array([255, 255, 255, 255, 0, 0, 0, 0]);
/** Maximum rows per batch. Writers never exceed it, and it caps what a corrupt batch can make a reader allocate. */
export const BATCH_ROWS_MAX = 1 << 20;

/** Prepends the frame prefix to metadata whose length is a multiple of 8. */
export function messageOf(metadata: Uint8Array): Uint8Array {
  const message = new Uint8Array(PREFIX_BYTES + metadata.length);
  const view = new DataView(message.buffer);
  view.setUint32(0, CONTINUATION, true);
  view.setUint32(4, metadata.length, true);
  message.set(metadata, PREFIX_BYTES);
  return message;
}

export function padded(length: number): number {
  return length + ((8 - (length & 7)) & 7);
}

/**
 * `nodes` has two entries per column: its length and null count. Buffers need only lengths, because they are stored
 * consecutively, each padded to 8 bytes.
 */
export interface BatchLayout {
  readonly rowCount: number;
  readonly nodes: readonly number[];
  readonly bufferBytes: readonly number[];
  readonly bodyBytes: number;
  /** The dictionary id, if this is a dictionary batch. */
  readonly dictionary?: number | undefined;
}

/** Size in bytes of a record batch message's header, including the frame prefix. */
export function batchHeaderBytes(nodeCount: number, bufferCount: number, isDictionary = false): number {
  return PREFIX_BYTES + 80 + 16 * (nodeCount + bufferCount) + (isDictionary ? DICTIONARY_BYTES : 0);
}

/**
 * Writes the header of a record batch or dictionary message at offset `at` in `target`. The body follows at `at +
 * batchHeaderBytes(...)`.
 */
export function writeBatchHeader(target: DataView, at: number, layout: BatchLayout): void {
  const nodeCount = layout.nodes.length / 2;
  const bufferCount = layout.bufferBytes.length;
  const isDictionary = layout.dictionary !== undefined;
  const message = at + PREFIX_BYTES;
  target.setUint32(at, CONTINUATION, true);
  target.setUint32(at + 4, batchHeaderBytes(nodeCount, bufferCount, isDictionary) - PREFIX_BYTES, true);
  writeTemplate(target, message, HEADER_TEMPLATE);
  setLong(target, message + 24, layout.bodyBytes);
  let base = message;
  if (layout.dictionary !== undefined) {
    target.setUint8(message + 34, MESSAGE_DICTIONARY);
    base += DICTIONARY_BYTES;
    writeTemplate(target, base + 38, HEADER_TEMPLATE.subarray(19));
    writeTemplate(target, message + 38, DICTIONARY_TEMPLATE);
    setLong(target, message + 56, layout.dictionary);
  }
  setLong(target, base + 56, layout.rowCount);
  target.setUint32(base + 64, 12 + 16 * nodeCount, true);
  target.setUint32(base + 68, nodeCount, true);
  let position = base + 72;
  for (const value of layout.nodes) {
    setLong(target, position, value);
    position += 8;
  }
  target.setUint32(position, 0, true);
  target.setUint32(position + 4, bufferCount, true);
  position += 8;
  let offset = 0;
  for (const length of layout.bufferBytes) {
    setLong(target, position, offset);
    setLong(target, position + 8, length);
    position += 16;
    offset += padded(length);
  }
}

function writeTemplate(target: DataView, at: number, template: Uint16Array): void {
  for (let i = 0; i < template.length; i++) target.setUint16(at + i * 2, template[i]!, true);
}

function setLong(target: DataView, at: number, value: number): void {
  target.setUint32(at, value >>> 0, true);
  target.setUint32(at + 4, value / 4294967296, true);
}

/**
 * The first 72 bytes of a record batch's metadata as uint16s, with zeros for the variable fields. By offset: 0 root; 4
 * Message vtable (version at 16, type at 18, header at 4, body length at 8); 16 Message; 38 RecordBatch vtable (length
 * at 8, nodes at 4, buffers at 16); 48 RecordBatch; 68 node count, followed by the nodes, 4 bytes of padding, the
 * buffer count and the buffers.
 */
const HEADER_TEMPLATE = createHeaderTemplate();

/**
 * A dictionary message inserts a DictionaryBatch table, which shifts the RecordBatch table by this many bytes. From
 * byte 38: the vtable (id at 8, data at 4), two bytes of padding, the table with its reference to the data, and the id.
 */
const DICTIONARY_BYTES = 32;
const DICTIONARY_TEMPLATE = Uint16Array.of(8, 16, 8, 4, 0, 10, 0, 28, 0, 0, 0, 0, 0, 0, 0, 0);

function createHeaderTemplate(): Uint16Array {
  const bytes = new DataView(new ArrayBuffer(72));
  bytes.setUint32(0, 16, true);
  for (const [index, value] of [12, 20, 16, 18, 4, 8].entries()) bytes.setUint16(4 + index * 2, value, true);
  bytes.setInt32(16, 12, true);
  bytes.setUint32(20, 28, true);
  bytes.setInt16(32, METADATA_V5, true);
  bytes.setUint8(34, MESSAGE_RECORD_BATCH);
  for (const [index, value] of [10, 20, 8, 4, 16].entries()) bytes.setUint16(38 + index * 2, value, true);
  bytes.setInt32(48, 10, true);
  bytes.setUint32(52, 16, true);
  return Uint16Array.from({ length: 36 }, (_, index) => bytes.getUint16(index * 2, true));
}

/** The location of one message. */
export interface MessageLocation {
  readonly metadata: Uint8Array;
  /** Offset of the message body. */
  readonly bodyStart: number;
}

/**
 * Reads the frame at `at`, or returns undefined at the end of the stream. Throws BLOCK_CORRUPT if it is out of bounds.
 */
export function readMessage(block: Uint8Array, view: DataView, at: number): MessageLocation | undefined {
  if (at + PREFIX_BYTES > block.length) throw corruptBlock("it is truncated");
  if (view.getUint32(at, true) !== CONTINUATION) throw corruptBlock("a message's continuation marker is missing");
  const length = view.getUint32(at + 4, true);
  if (length === 0) return undefined;
  const bodyStart = at + PREFIX_BYTES + length;
  if (length % 8 !== 0 || bodyStart > block.length) throw corruptBlock("the metadata length is invalid");
  return { metadata: block.subarray(at + PREFIX_BYTES, bodyStart), bodyStart };
}

/** The metadata of a record batch or dictionary, bounds-checked against its block. */
export class BatchHeader {
  readonly rowCount: number;
  /** The id of a dictionary; undefined for a record batch. */
  readonly dictionary: number | undefined;
  readonly bodyBytes: number;
  readonly nodeCount: number;
  readonly bufferCount: number;
  readonly #reader: FlatbufferReader;
  readonly #nodes: number;
  readonly #buffers: number;

  /** `bytesLeft` is the number of bytes from the start of the body to the end of the block. */
  constructor(metadata: Uint8Array, bytesLeft: number) {
    const reader = new FlatbufferReader(metadata);
    const message = reader.root();
    const kind = reader.uint8(message, 1, 0);
    if (kind !== MESSAGE_RECORD_BATCH && kind !== MESSAGE_DICTIONARY)
      throw corruptBlock("a message is not a record batch");
    let batch = reader.reference(message, 2);
    if (kind === MESSAGE_DICTIONARY) {
      this.dictionary = reader.long(batch, 0);
      if (reader.uint8(batch, 2, 0) !== 0) throw corruptBlock("delta dictionaries are not supported");
      batch = reader.reference(batch, 1);
    }
    this.#reader = reader;
    this.bodyBytes = reader.long(message, 3);
    this.rowCount = reader.long(batch, 0);
    if (this.bodyBytes > bytesLeft || this.bodyBytes % 8 !== 0) throw corruptBlock("a message body is truncated");
    if (this.rowCount > BATCH_ROWS_MAX && this.dictionary === undefined) throw corruptBlock("too many rows in a batch");
    this.#nodes = reader.reference(batch, 1);
    this.#buffers = reader.reference(batch, 2);
    this.nodeCount = this.#nodes === 0 ? 0 : reader.vectorLength(this.#nodes, 16);
    this.bufferCount = this.#buffers === 0 ? 0 : reader.vectorLength(this.#buffers, 16);
  }

  nodeLength(index: number): number {
    if (index >= this.nodeCount) throw corruptBlock("a column has no field node");
    return this.#reader.longAt(this.#nodes + 4 + index * 16);
  }

  nodeNulls(index: number): number {
    if (index >= this.nodeCount) throw corruptBlock("a column has no field node");
    return this.#reader.longAt(this.#nodes + 4 + index * 16 + 8);
  }

  /** Returns a buffer's offset within the body. */
  bufferStart(index: number): number {
    if (index >= this.bufferCount) throw corruptBlock("a column has no buffer");
    const at = this.#buffers + 4 + index * 16;
    const start = this.#reader.longAt(at);
    if (start % 8 !== 0 || start + this.#reader.longAt(at + 8) > this.bodyBytes)
      throw corruptBlock("a buffer is outside the message body");
    return start;
  }

  bufferBytes(index: number): number {
    return this.#reader.longAt(this.#buffers + 4 + index * 16 + 8);
  }
}
