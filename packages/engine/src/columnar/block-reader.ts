/** Decodes blocks into rows lazily, so only the requested batches and columns are decoded. */
import { BoundedMap } from "../lib/bounded-map.js";
import { joinArrays } from "../lib/join-arrays.js";
import { ColumnBatch, shapeOf, VALUE_SHAPE } from "./column-batch.js";
import { ColumnBuffers } from "./decode/column-buffers.js";
import { type ColumnLocation, locateColumn, locateRowTypes, stringLocations } from "./decode/column-location.js";
import { BlockSource, type DictionaryBuffers } from "./decode/column-source.js";
import { ColumnDecoder } from "./decode/decode-column.js";
import { DictionaryStrings } from "./dictionary/dictionary-strings.js";
import { BatchHeader, END_OF_STREAM, readMessage } from "./ipc/arrow-message.js";
import type { BlockSchema } from "./ipc/arrow-schema.js";
import { corruptBlock } from "./ipc/flatbuffer-reader.js";
import { decodeSchema } from "./ipc/read-schema.js";
import type { BatchView, ClassRegistry } from "./types.js";

/** A block's schema, with the locations of its columns. */
interface ReadSchema {
  readonly isUnion: boolean;
  readonly variants: readonly { readonly location: ColumnLocation; readonly shape: BatchView["shape"] }[];
  /** Undefined where no column has a dictionary. */
  readonly coded: DictionaryBuffers | undefined;
}

/** The single column of a dictionary batch. */
const DICTIONARY_COLUMN = locateColumn({ kind: "utf8", nulls: "none" }, 0, 0);

/** Size of the schema cache, which is keyed by encoded bytes. Most blocks of a job share a schema. */
const SCHEMAS_MAX = 256;
/** Larger schemas are not cached. */
const SCHEMA_BYTES_MAX = 1 << 14;
const schemas = new BoundedMap<string, ReadSchema>(SCHEMAS_MAX);

/**
 * Returns a reusable iterable over the batches of a block, or of several concatenated blocks. Throws BLOCK_CORRUPT
 * during iteration or when a batch is decoded. With `zeroCopy`, the typed arrays in rows are views of the block.
 */
export function readBatches(block: Uint8Array, classes: ClassRegistry, zeroCopy = false): Iterable<BatchView> {
  return { [Symbol.iterator]: () => batchesOf(aligned(block), classes, zeroCopy) };
}

/** All rows of a block. */
export function decodeRows(block: Uint8Array, classes: ClassRegistry): unknown[] {
  const parts: (readonly unknown[])[] = [];
  for (const batch of readBatches(block, classes)) parts.push(batch.rows());
  return parts.length === 1 ? (parts[0] as unknown[]) : joinArrays(parts);
}

/** Number of a block's rows, from its metadata. */
export function countRows(block: Uint8Array): number {
  let count = 0;
  const view = new DataView(block.buffer, block.byteOffset, block.byteLength);
  let at = 0;
  do {
    const batches = batchHeaders(block, view, schemaEnd(block, view, at).end);
    let next = batches.next();
    for (; next.done !== true; next = batches.next()) {
      if (next.value.head.dictionary === undefined) count += next.value.head.rowCount;
    }
    at = next.value;
  } while (at < block.length);
  return count;
}

/** Columns are read in place, which needs a block that starts at a multiple of 8. */
function aligned(block: Uint8Array): Uint8Array {
  if (block.byteOffset % 8 === 0) return block;
  const copy = new Uint8Array(block.length);
  copy.set(block);
  return copy;
}

function schemaEnd(block: Uint8Array, view: DataView, at: number): { metadata: Uint8Array; end: number } {
  const message = readMessage(block, view, at);
  if (message === undefined) throw corruptBlock("it has no schema");
  return { metadata: message.metadata, end: message.bodyStart };
}

/** Yields the batch and dictionary headers from `start` to the end of the stream, and returns the end offset. */
function* batchHeaders(
  block: Uint8Array,
  view: DataView,
  start: number,
): Generator<{ head: BatchHeader; bodyStart: number }, number, undefined> {
  let at = start;
  for (let message = readMessage(block, view, at); message !== undefined; message = readMessage(block, view, at)) {
    const head = new BatchHeader(message.metadata, block.length - message.bodyStart);
    yield { head, bodyStart: message.bodyStart };
    at = message.bodyStart + head.bodyBytes;
  }
  return at + END_OF_STREAM.length;
}

function* batchesOf(
  block: Uint8Array,
  classes: ClassRegistry,
  zeroCopy: boolean,
): Generator<BatchView, void, undefined> {
  const view = new DataView(block.buffer, block.byteOffset, block.byteLength);
  let at = 0;
  do {
    const { metadata, end } = schemaEnd(block, view, at);
    at = yield* streamOf(block, view, readSchema(metadata), end, classes, zeroCopy);
  } while (at < block.length);
}

function* streamOf(
  block: Uint8Array,
  view: DataView,
  schema: ReadSchema,
  start: number,
  classes: ClassRegistry,
  zeroCopy: boolean,
): Generator<BatchView, number, undefined> {
  const batches = batchHeaders(block, view, start);
  let next = batches.next();
  let dictionaries = new Map<number, DictionaryStrings>();
  let areShared = false;
  for (; next.done !== true; next = batches.next()) {
    const { head, bodyStart } = next.value;
    if (head.dictionary !== undefined) {
      // Copy on write, so that batches already yielded keep their dictionaries.
      if (areShared) dictionaries = new Map(dictionaries);
      areShared = false;
      dictionaries.set(head.dictionary, readDictionary(block, bodyStart, head));
      continue;
    }
    areShared = true;
    const decoder = new ColumnDecoder(
      new BlockSource(block, bodyStart, head, schema.coded, dictionaries),
      classes,
      zeroCopy,
    );
    const variant = schema.variants[schema.isUnion ? decoder.variant(head.rowCount) : 0];
    if (variant === undefined) throw corruptBlock("a batch has an unknown row type");
    const { location } = variant;
    yield new ColumnBatch(
      head.rowCount,
      decoder.parts.hasNulls(location) ? VALUE_SHAPE : variant.shape,
      location,
      decoder,
    );
  }
  return next.value;
}

function readDictionary(block: Uint8Array, bodyStart: number, head: BatchHeader): DictionaryStrings {
  const { rowCount: count } = head;
  const parts = new ColumnBuffers(new BlockSource(block, bodyStart, head));
  parts.checkLength(DICTIONARY_COLUMN, count);
  return new DictionaryStrings({ ...parts.bytesOf(DICTIONARY_COLUMN, count), count });
}

function readSchema(metadata: Uint8Array): ReadSchema {
  if (metadata.length > SCHEMA_BYTES_MAX) return toReadSchema(decodeSchema(metadata));
  const key = (Buffer.prototype as unknown as { latin1Slice(start: number, end: number): string }).latin1Slice.call(
    metadata as never,
    0,
    metadata.length,
  );
  return schemas.getOrCreate(key, () => toReadSchema(decodeSchema(metadata)));
}

function toReadSchema(schema: BlockSchema): ReadSchema {
  const locations = locateRowTypes(schema.variants, schema.isFlat);
  return {
    isUnion: locations.length > 1,
    variants: locations.map((location) => ({ location, shape: shapeOf(location.type) })),
    coded: dictionaryBuffers(locations, schema.indexBytes),
  };
}

function dictionaryBuffers(
  locations: readonly ColumnLocation[],
  indexBytes: readonly number[] = [],
): DictionaryBuffers | undefined {
  if (!indexBytes.some((bytes) => bytes > 0)) return undefined;
  const columns = new Map<number, { id: number; indexBytes: number }>();
  for (const [id, { buffer }] of locations.flatMap(stringLocations).entries()) {
    if (indexBytes[id] !== 0) columns.set(buffer, { id, indexBytes: indexBytes[id]! });
  }
  const own: number[] = [];
  let next = 0;
  for (let buffer = 0; buffer < (locations.at(-1) as ColumnLocation).nextBuffer; buffer++) {
    own.push(next);
    // A dictionary-encoded column has no string data buffer.
    if (!columns.has(buffer - 1)) next++;
  }
  return { columns, physicalIndices: own };
}
