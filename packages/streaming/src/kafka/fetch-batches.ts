/**
 * Kafka's Fetch request for one partition. The client's own parser cannot be used, because it cannot decompress the
 * Snappy framing of Java's producer. Version 13 of the request needs Kafka 3.1.
 *
 * @see https://kafka.apache.org/documentation/#recordbatch
 */

import type { Connection, Reader } from "@platformatic/kafka";
import { VolleyError } from "volley";
import { type KafkaClient, loadKafka, READ_COMMITTED } from "./client.js";
import { committedBatches } from "./committed-batches.js";
import type { RequestFinder } from "./request-versions.js";

const FETCH_BYTES = 4 << 20;
/** A broker refuses a whole fetch that would exceed the quota, so smaller ones use more of it. This is the size of Java's. */
const FETCH_BYTES_UNDER_QUOTA = 1 << 20;
const FETCH_WAIT_MS = 5000;
const OFFSET_OUT_OF_RANGE = 1;
/** The offset and the length, which precede the bytes that the length counts. */
const BATCH_PREFIX_BYTES = 12;
const CODECS = ["none", "gzip", "snappy", "lz4", "zstd"] as const;
const CODEC_MASK = 7;
const LOG_APPEND_TIME_FLAG = 1 << 3;
const XERIAL_MAGIC = Buffer.from("82534e4150505900", "hex");
/** The magic bytes and two version numbers. */
const XERIAL_HEADER_BYTES = 16;

/** The bytes are views of the response. */
export interface FetchedRecord {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: readonly [name: Buffer | null, value: Buffer | null][];
  readonly offset: number;
  readonly timestamp: number;
  readonly isAppendTime: boolean;
}

export interface Fetched {
  /** The committed records of each batch, which are decoded on demand. The first ones may precede the requested offset. */
  readonly batches: Iterable<FetchedRecord[]>;
  readonly nextOffset: number;
}

type RawBatch = ReturnType<typeof readBatch>;

export interface FetchPosition {
  readonly leader: string | undefined;
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly offset: number;
}

/** Returns undefined if the partition has no record at or after the offset, or has deleted it. */
export async function fetchBatches(client: KafkaClient, position: FetchPosition): Promise<Fetched | undefined> {
  const acls = { TOPIC: `Read on the topic "${position.topic}"` };
  for (;;) {
    const maxBytes = client.hasQuota ? FETCH_BYTES_UNDER_QUOTA : FETCH_BYTES;
    const { partition } = await client.send(position.leader, acls, (connection, find) =>
      sendFetch(connection, find, position, maxBytes),
    );
    // The client waits for the throttle time before it sends the next request.
    if (partition === undefined) continue;
    const last = partition.batches.at(-1);
    if (last === undefined) return undefined;
    const nextOffset = Number(last.firstOffset) + last.lastOffsetDelta + 1;
    return { batches: decodeRecords(committedBatches(partition.batches, partition.aborted)), nextOffset };
  }
}

/** Over a quota, the response has a throttle time and no partition (KIP-219). */
async function sendFetch(
  connection: Connection,
  find: RequestFinder,
  { topic, topicId, partition, offset }: FetchPosition,
  maxBytes: number,
) {
  const { createRequest, api } = find("fetch");
  const isByName = api.version < 13;
  const wanted = {
    partition,
    fetchOffset: BigInt(offset),
    partitionMaxBytes: maxBytes,
    currentLeaderEpoch: -1,
    lastFetchedEpoch: -1,
  };
  const topics = [{ topicId: isByName ? topic : topicId, partitions: [wanted] }];
  // The session id 0 and the epoch -1 ask for a fetch without a session.
  const payload = () => createRequest(FETCH_WAIT_MS, 1, maxBytes, READ_COMMITTED, 0, -1, topics, [], "");
  const response = await new Promise<ReturnType<typeof readResponse>>((resolve, reject) => {
    const parse = (_id: number, _key: number, _version: number, reader: Reader) => readResponse(reader, isByName);
    connection.send(api.key, api.version, payload, parse, true, true, (error, answer) =>
      error ? reject(error) : resolve(answer!),
    );
  });
  const errorCode = response.partition?.errorCode ?? response.errorCode;
  if (errorCode !== 0 && errorCode !== OFFSET_OUT_OF_RANGE) throw new (loadKafka().ProtocolError)(errorCode);
  if (response.partition === undefined && response.throttleTimeMs === 0)
    throw new Error("the broker has answered a fetch without the partition");
  return response;
}

function readResponse(reader: Reader, isByName: boolean) {
  const throttleTimeMs = reader.readInt32();
  const errorCode = reader.readInt16();
  const readTopic = () => reader.skip(isByName ? reader.readUnsignedVarInt() - 1 : 16).readArray(readPartition);
  // Skips the session id.
  const [partition] = reader.skip(4).readArray(readTopic).flat();
  return { throttleTimeMs, errorCode, partition };
}

function readPartition(reader: Reader) {
  const errorCode = reader.skip(4).readInt16();
  // Skips the high watermark, the last stable offset and the log's start, and then the preferred replica.
  const aborted = reader
    .skip(24)
    .readArray(() => ({ producerId: reader.readInt64(), firstOffset: reader.readInt64() }));
  const size = Math.max(0, reader.skip(4).readUnsignedVarInt() - 1);
  const bytes = reader.buffer.slice(reader.position, reader.position + size);
  reader.skip(size);
  const batches: RawBatch[] = [];
  for (let start = 0; start + BATCH_PREFIX_BYTES <= size;) {
    const end = start + BATCH_PREFIX_BYTES + bytes.readInt32BE(start + 8);
    // The broker cuts the last batch off at the size limit.
    if (end > size) break;
    batches.push(readBatch(bytes.subarray(start, end)));
    start = end;
  }
  return { errorCode, aborted, batches };
}

function readBatch(bytes: Buffer) {
  const version = bytes.readInt8(16);
  if (version !== 2)
    throw new VolleyError("KAFKA_FAILED", `a partition has records in format ${version}, from before Kafka 0.11`);
  return {
    firstOffset: bytes.readBigInt64BE(0),
    attributes: bytes.readInt16BE(21),
    lastOffsetDelta: bytes.readInt32BE(23),
    firstTimestamp: bytes.readBigInt64BE(27),
    maxTimestamp: bytes.readBigInt64BE(35),
    producerId: bytes.readBigInt64BE(43),
    recordCount: bytes.readInt32BE(57),
    body: bytes.subarray(61),
  };
}

function* decodeRecords(batches: readonly RawBatch[]): Generator<FetchedRecord[]> {
  for (const { firstOffset, attributes, firstTimestamp, maxTimestamp, recordCount, body } of batches) {
    if (recordCount === 0) continue;
    const reader = new RecordReader(decompress(attributes & CODEC_MASK, body));
    const baseOffset = Number(firstOffset);
    const baseTime = Number(firstTimestamp);
    const appendTime = attributes & LOG_APPEND_TIME_FLAG ? Number(maxTimestamp) : undefined;
    const records: FetchedRecord[] = [];
    for (let index = 0; index < recordCount; index++) {
      // Skips the record's length and its unused attributes.
      reader.integer();
      reader.integer();
      const time = baseTime + reader.integer();
      const offset = baseOffset + reader.integer();
      const key = reader.bytes();
      const value = reader.bytes();
      const headers: [Buffer | null, Buffer | null][] = [];
      for (let count = reader.integer(); count > 0; count--) headers.push([reader.bytes(), reader.bytes()]);
      records.push({
        key,
        value,
        headers,
        offset,
        timestamp: appendTime ?? time,
        isAppendTime: appendTime !== undefined,
      });
    }
    yield records;
  }
}

/** The client's own reader takes several times as long, because it supports fragmented buffers and uses bigints. */
class RecordReader {
  readonly #bytes: Buffer;
  #position = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  /** Reads a zigzag varint. */
  integer(): number {
    let value = 0;
    for (let scale = 1; ; scale *= 128) {
      const byte = this.#bytes[this.#position++];
      if (byte === undefined) throw new VolleyError("KAFKA_FAILED", "a batch of records is truncated");
      value += (byte & 127) * scale;
      if (byte < 128) return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
    }
  }

  bytes(): Buffer | null {
    const length = this.integer();
    if (length < 0) return null;
    this.#position += length;
    return this.#bytes.subarray(this.#position - length, this.#position);
  }
}

function decompress(codecId: number, bytes: Buffer): Buffer {
  const codec = CODECS[codecId];
  if (codec === undefined) throw new VolleyError("KAFKA_FAILED", `a batch of records has the unknown codec ${codecId}`);
  const { decompressSync } = loadKafka().compressionsAlgorithms[codec];
  if (codec !== "snappy" || !bytes.subarray(0, XERIAL_MAGIC.length).equals(XERIAL_MAGIC)) return decompressSync(bytes);
  // Java's producer writes blocks that each start with their length. Other producers write one block without a header.
  const blocks: Buffer[] = [];
  for (let start = XERIAL_HEADER_BYTES; start < bytes.length;) {
    const end = start + 4 + bytes.readUInt32BE(start);
    blocks.push(decompressSync(bytes.subarray(start + 4, end)));
    start = end;
  }
  return Buffer.concat(blocks);
}
