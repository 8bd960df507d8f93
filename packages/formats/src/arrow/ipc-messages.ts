/**
 * Locates the messages of an Arrow IPC file or stream, so that a task can read only its own record batches. See
 * "Serialization and Interprocess Communication" in the Arrow columnar format.
 */

import type { Field, Message, Schema } from "apache-arrow";
import { damagedFile, hasMagic, type RandomAccess } from "../read/random-access.js";
import { checkFooter, checkMessage } from "./check-metadata.js";
import { loadArrow } from "./load-arrow.js";

const FILE_MAGIC = "ARROW1";
const CONTINUATION = -1;

export interface MessageBlock {
  readonly offset: number;
  /** The length of the prefix, the metadata and the body. */
  readonly length: number;
  readonly isDictionary: boolean;
}

export interface IpcLayout {
  readonly schema: Schema;
  /** Returns the dictionaries and record batches. Each dictionary precedes the batches that use it. */
  blocks(): Iterable<MessageBlock>;
}

export function readLayout(input: RandomAccess): IpcLayout {
  const isFile = input.size >= FILE_MAGIC.length && hasMagic(input.read(0, FILE_MAGIC.length), FILE_MAGIC);
  return isFile ? fileLayout(input) : streamLayout(input);
}

function fileLayout(input: RandomAccess): IpcLayout {
  const trailerStart = input.size - FILE_MAGIC.length - 4;
  if (trailerStart < 0 || !hasMagic(input.read(trailerStart + 4, FILE_MAGIC.length), FILE_MAGIC))
    throw damagedFile(input.path, "its Arrow footer is missing");
  const footerLength = readInt32(input, trailerStart);
  const bytes = input.read(trailerStart - footerLength, footerLength);
  checkFooter(bytes);
  const footer = loadArrow().Footer.decode(bytes);
  const blocks = [footer.dictionaryBatches(), footer.recordBatches()].flatMap((list, index) =>
    Array.from(list, ({ offset, metaDataLength, bodyLength }) => ({
      offset,
      length: metaDataLength + bodyLength,
      isDictionary: index === 0,
    })),
  );
  return { schema: footer.schema, blocks: () => blocks };
}

function streamLayout(input: RandomAccess): IpcLayout {
  const first = input.size >= 8 && readInt32(input, 0) < input.size ? readMessage(input, 0) : undefined;
  if (!first?.message.isSchema()) throw damagedFile(input.path, "it is neither an Arrow file nor an Arrow stream");
  return {
    schema: first.message.header(),
    *blocks() {
      // A stream ends with a marker or with its last message.
      for (let offset = first.length; offset < input.size;) {
        const found = readMessage(input, offset);
        if (found === undefined) return requireEnd(input, offset);
        if (found.message.isSchema()) throw damagedFile(input.path, `it has a second schema at byte ${offset}`);
        yield { offset, length: found.length, isDictionary: found.message.isDictionaryBatch() };
        offset += found.length;
      }
    },
  };
}

function requireEnd(input: RandomAccess, markerOffset: number): void {
  if (markerOffset + 8 < input.size) throw damagedFile(input.path, `data follows its end at byte ${markerOffset}`);
}

/** Reads the metadata of a message. Returns undefined for the end-of-stream marker. */
function readMessage(input: RandomAccess, offset: number): { message: Message; length: number } | undefined {
  // Streams from before Arrow 0.15 have no continuation marker.
  const prefixLength = readInt32(input, offset) === CONTINUATION ? 8 : 4;
  const metadataLength = readInt32(input, offset + prefixLength - 4);
  if (metadataLength === 0) return undefined;
  const metadata = input.read(offset + prefixLength, metadataLength);
  checkMessage(metadata);
  const message = loadArrow().Message.decode(metadata);
  const length = prefixLength + metadataLength + message.bodyLength;
  if (message.bodyLength >= 0 && offset + length <= input.size) return { message, length };
  throw damagedFile(input.path, `the message at byte ${offset} is incomplete`);
}

/** Returns the bytes of a dictionary or record batch, after checking its metadata. */
export function readBlock(
  input: RandomAccess,
  schema: Schema,
  { offset, length, isDictionary }: MessageBlock,
): Uint8Array {
  const bytes = input.read(offset, length);
  const found = readMessage(
    { ...input, size: length, read: (start, count) => bytes.subarray(start, start + count) },
    0,
  );
  const message = found?.message;
  const isValid = isDictionary
    ? message?.isDictionaryBatch()
    : message?.isRecordBatch() && hasWholeColumns(schema, message.header());
  if (!isValid) throw damagedFile(input.path, `the message at byte ${offset} is not a valid batch`);
  return bytes.subarray(0, found!.length);
}

/** apache-arrow would fill up a short column with nulls. */
function hasWholeColumns({ fields }: Schema, batch: { length: number; nodes: { length: number }[] }): boolean {
  const nodeCount = ({ type }: Field): number =>
    loadArrow().DataType.isDictionary(type)
      ? 1
      : (type.children ?? []).reduce((sum: number, child: Field) => sum + nodeCount(child), 1);
  let node = 0;
  return fields.every((field) => {
    const isWhole = batch.nodes[node]?.length === batch.length;
    node += nodeCount(field);
    return isWhole;
  });
}

/** Returns the number of rows in the record batches before an offset. */
export function countRowsBefore(input: RandomAccess, layout: IpcLayout, end: number): number {
  let rows = 0;
  for (const { offset, isDictionary } of layout.blocks()) {
    if (isDictionary) continue;
    if (offset >= end) break;
    const message = readMessage(input, offset)?.message;
    if (message?.isRecordBatch()) rows += message.header().length;
  }
  return rows;
}

/** Returns the message with which a stream of this schema begins. */
export function schemaMessage(schema: Schema): Uint8Array {
  const { Message } = loadArrow();
  const metadata = Message.encode(Message.from(schema));
  const message = Buffer.alloc(8 + Math.ceil(metadata.length / 8) * 8);
  message.writeInt32LE(CONTINUATION, 0);
  message.writeInt32LE(message.length - 8, 4);
  message.set(metadata, 8);
  return message;
}

function readInt32(input: RandomAccess, offset: number): number {
  return Buffer.from(input.read(offset, 4)).readInt32LE();
}
