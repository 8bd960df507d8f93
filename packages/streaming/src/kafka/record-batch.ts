/**
 * Encodes a batch of records. The client's own encoder cannot be used, because it corrupts a timestamp that is more than
 * 2^31 milliseconds, or 25 days, from the batch's first.
 *
 * @see https://kafka.apache.org/documentation/#recordbatch
 */

import { loadKafka } from "./client.js";
import { type Compression, type Message, sizeOf } from "./messages.js";

export interface BatchIdentity {
  readonly producerId: bigint;
  readonly producerEpoch: number;
  readonly firstSequence: number;
}

const HEADER_BYTES = 61;
const TRANSACTIONAL_FLAG = 1 << 4;
/** The most bytes of the two lengths of a record's header. */
const HEADER_LENGTHS_BYTES = 10;

export function encodeBatch(messages: readonly Message[], compression: Compression, identity: BatchIdentity): Buffer {
  const { compressionsAlgorithms, crc32c } = loadKafka();
  const now = Date.now();
  const times = messages.map(({ timestamp }) => timestamp ?? now);
  const { compressSync, bitmask } = compressionsAlgorithms[compression];
  const body = compressSync(encodeRecords(messages, times));
  const batch = Buffer.concat([Buffer.alloc(HEADER_BYTES), body]);
  // The first offset and the leader's epoch stay 0, because the broker sets them.
  batch.writeInt32BE(batch.length - 12, 8);
  batch.writeInt8(2, 16);
  batch.writeInt16BE(TRANSACTIONAL_FLAG | bitmask, 21);
  batch.writeInt32BE(messages.length - 1, 23);
  batch.writeBigInt64BE(BigInt(times[0]!), 27);
  batch.writeBigInt64BE(BigInt(times.reduce((a, b) => Math.max(a, b))), 35);
  batch.writeBigInt64BE(identity.producerId, 43);
  batch.writeInt16BE(identity.producerEpoch, 51);
  batch.writeInt32BE(identity.firstSequence, 53);
  batch.writeInt32BE(messages.length, 57);
  batch.writeUInt32BE(crc32c(batch.subarray(21)), 17);
  return batch;
}

/** Returns the size of a batch of only this message, which is what a broker compares with `max.message.bytes`. */
export function encodedSizeOf(message: Message, compression: Compression): number {
  return encodeBatch([message], compression, { producerId: 0n, producerEpoch: 0, firstSequence: 0 }).length;
}

function encodeRecords(messages: readonly Message[], times: readonly number[]): Buffer {
  const bound = (message: Message) => sizeOf(message) + HEADER_LENGTHS_BYTES * (1 + (message.headers?.length ?? 0));
  const bytes = Buffer.allocUnsafe(messages.reduce((sum, message) => sum + bound(message), 0));
  let position = 0;
  // The zigzag form is computed without bit operations, which would cut it to 32 bits.
  const integer = (value: number) => {
    const magnitude = value < 0 ? -value - 1 : value;
    let byte = (magnitude % 64) * 2 + Number(value < 0);
    for (let rest = Math.floor(magnitude / 64); rest > 0; rest = Math.floor(rest / 128)) {
      bytes[position++] = byte | 128;
      byte = rest % 128;
    }
    bytes[position++] = byte;
  };
  const field = (value: Buffer | undefined) => {
    integer(value?.length ?? -1);
    position += value?.copy(bytes, position) ?? 0;
  };
  for (const [index, { key, value, headers = [] }] of messages.entries()) {
    // The record is written after the room for its longest length, and then moved up to the actual one.
    const start = position;
    const bodyStart = start + 5;
    position = bodyStart;
    bytes[position++] = 0;
    integer(times[index]! - times[0]!);
    integer(index);
    field(key);
    field(value);
    integer(headers.length);
    for (const header of headers) {
      for (const part of header) field(part);
    }
    const length = position - bodyStart;
    position = start;
    integer(length);
    bytes.copyWithin(position, bodyStart, bodyStart + length);
    position += length;
  }
  return bytes.subarray(0, position);
}
