/** The task side of the Kafka source. */

import { type CollectionAccumulator, type Resource, TaskContext, VolleyError } from "volley";
import { addTaskMetrics } from "volley/internal";
import { FieldDecoder, type FieldFormat } from "../records/formats.js";
import type { BadStreamRecord } from "../sources/bad-records.js";
import type { BrokerHints, KafkaClient } from "./client.js";
import type { Cluster } from "./connection-options.js";
import { retryingInTask, unknownTopicOf } from "./failures.js";
import { type Fetched, type FetchedRecord, fetchBatches } from "./fetch-batches.js";
import { listOffsets, POSITIONS, type TopicIds } from "./offsets.js";

/** A header of a Kafka record. Several may have the same key. */
export interface KafkaHeader {
  /** The header's name. */
  key: string;
  /** The value as a Buffer, or null. */
  value: Uint8Array | null;
}

/** A record that `kafkaSource` has read. */
export interface KafkaRecord<K = Uint8Array, V = Uint8Array> {
  /** The decoded key, which is a Buffer without a format, or null if the record has none. */
  key: K | null;
  /** The decoded value, which is a Buffer without a format, or null for a tombstone. */
  value: V | null;
  /** The topic's name. */
  topic: string;
  /** The Kafka partition. */
  partition: number;
  /** The position in that partition. Offsets have gaps where there are transactions or compaction. */
  offset: number;
  /** The record's time, in epoch milliseconds. */
  timestamp: number;
  /** Is 1 if the broker has set that time, because the topic has `LogAppendTime`. Otherwise it is absent. */
  timestampType?: 1;
  /** The record's headers, in order. */
  headers: KafkaHeader[];
}

/** The offsets from `start`, inclusive, to `end`, exclusive. */
export interface OffsetRange {
  readonly topic: string;
  readonly partition: number;
  readonly start: number;
  readonly end: number;
}

export interface ReadSettings {
  readonly cluster: Cluster;
  readonly client: Resource<KafkaClient>;
  readonly hints: BrokerHints;
  readonly key: FieldFormat | undefined;
  readonly value: FieldFormat | undefined;
  readonly topicIds: TopicIds;
  /** Receives a description of each loss of records. Without it, a loss fails the task. */
  readonly losses: CollectionAccumulator<string> | undefined;
}

/** The records up to `nextOffset` no longer exist. */
interface Loss {
  readonly reason: string;
  readonly nextOffset: number;
}

export function dataLossError(loss: string): VolleyError {
  const advice = "To continue without those records, give kafkaSource the option failOnDataLoss: false";
  return new VolleyError("KAFKA_FAILED", `${loss}. ${advice}`);
}

export function describeLoss({ topic, partition, start, end }: OffsetRange, reason: string): string {
  return `the offset range ${start} to ${end - 1} of partition ${partition} of the topic "${topic}" is gone, because ${reason}`;
}

type Row = KafkaRecord<unknown, unknown> | BadStreamRecord;

/** Yields arrays of rows, because awaiting each row would cost more than decoding it. */
export async function* readRange(settings: ReadSettings, range: OffsetRange): AsyncGenerator<Row[]> {
  const { cluster, topicIds, losses } = settings;
  const { topic, partition, end } = range;
  const client = settings.client.get();
  client.follow(settings.hints);
  const { signal } = TaskContext.get()!;
  const [keys, values] = [settings.key, settings.value].map(
    (format) => new FieldDecoder(format, cluster.retryTimeoutMs, signal),
  );
  for (let position = range.start; position < end;) {
    const action = `read partition ${partition} of the topic "${topic}" at offset ${position}`;
    const result = await retryingInTask(cluster, action, signal, () =>
      fetch(client, { ...range, start: position }, topicIds[topic]!),
    );
    if ("reason" in result) {
      const loss = describeLoss({ ...range, start: position, end: result.nextOffset }, result.reason);
      if (losses === undefined) throw dataLossError(loss);
      losses.add(loss);
    } else {
      for (const batch of result.batches) {
        const records = batch.filter(({ offset }) => offset >= position && offset < end);
        await keys!.prepare(records, "key");
        await values!.prepare(records, "value");
        // The source has counted the array as one row.
        addTaskMetrics({ rowsRead: records.length - 1 });
        yield records.map((record) => toRow(record, range, keys!, values!));
        if (batch.at(-1)!.offset >= end - 1) return;
      }
    }
    position = result.nextOffset;
  }
}

function toRow(
  record: FetchedRecord,
  { topic, partition }: OffsetRange,
  keys: FieldDecoder,
  values: FieldDecoder,
): Row {
  const { offset, timestamp } = record;
  const headers = record.headers.map(([name, bytes]) => ({ key: String(name), value: copy(bytes) }));
  let field = "key";
  try {
    const key = keys.decode(record.key);
    field = "value";
    const row = { key, value: values.decode(record.value), topic, partition, offset, timestamp, headers };
    return record.isAppendTime ? { ...row, timestampType: 1 } : row;
  } catch (cause) {
    // A missing package or a broken schema is not the record's fault.
    if (VolleyError.is(cause)) throw cause;
    const error = `the ${field} is not valid: ${(cause as Error).message}`;
    return { key: copy(record.key), value: copy(record.value), topic, partition, offset, timestamp, headers, error };
  }
}

/** Copying releases the response's buffer. */
function copy(bytes: Buffer | null): Buffer | null {
  return bytes && Buffer.from(bytes);
}

async function fetch(client: KafkaClient, range: OffsetRange, topicId: string): Promise<Fetched | Loss> {
  const { topic, partition, start, end } = range;
  const describe = (refresh: boolean) =>
    client.topics([topic], { refresh }).then(
      ([found]) => found,
      (error: unknown) => {
        if (unknownTopicOf(error) === undefined) throw error;
      },
    );
  let found = await describe(false);
  if (found?.id !== topicId || partition >= found.leaders.length) found = await describe(true);
  if (found?.id !== topicId) return { reason: "the topic was deleted", nextOffset: end };
  const fetched = await fetchBatches(client, {
    leader: found.leaders[partition],
    topic,
    topicId,
    partition,
    offset: start,
  });
  if (fetched !== undefined) return fetched;

  const offsetAt = async (time: number) => (await listOffsets(client, [topic], time)).offsets[topic]![partition]!;
  const earliest = await offsetAt(POSITIONS.earliest);
  if (earliest > start) return { reason: "Kafka has deleted it", nextOffset: Math.min(earliest, end) };
  if ((await offsetAt(POSITIONS.latest)) <= start) return { reason: "the partition was truncated", nextOffset: end };
  // A new leader needs a moment to learn which of its records are committed.
  throw new Error(`the leader has no committed record at offset ${start} yet`);
}
