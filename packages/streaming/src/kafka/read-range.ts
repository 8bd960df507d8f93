/** The task side of the Kafka source. */

import type { Consumer } from "@platformatic/kafka";
import { type CollectionAccumulator, TaskContext, VolleyError } from "volley";
import { POSITIONS, Session, unknownTopicOf } from "./client.js";
import type { Cluster } from "./connection-options.js";
import { type Fetched, fetchBatches } from "./fetch-batches.js";

/** A header of a Kafka record. Several may have the same key. */
export interface KafkaHeader {
  /** The header's name. */
  key: string;
  /** The value as a Buffer, or null. */
  value: Uint8Array | null;
}

/** A record that `kafkaSource` has read. */
export interface KafkaRecord {
  /** The key as a Buffer, or null if the record has none. */
  key: Uint8Array | null;
  /** The value as a Buffer, or null for a tombstone. */
  value: Uint8Array | null;
  /** The topic's name. */
  topic: string;
  /** The Kafka partition. */
  partition: number;
  /** The position in that partition. Offsets have gaps where there are transactions or compaction. */
  offset: number;
  /** The record's time, in epoch milliseconds. */
  timestamp: number;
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

/** For each topic, the id that Kafka gave it. A recreated topic has another id, and its offsets start again. */
export type TopicIds = Readonly<Record<string, string>>;

export interface ReadSettings {
  readonly cluster: Cluster;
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

export async function* readRange(
  { cluster, topicIds, losses }: ReadSettings,
  range: OffsetRange,
): AsyncGenerator<KafkaRecord> {
  const { topic, partition, end } = range;
  const task = TaskContext.get();
  const session = new Session(cluster, { signal: task?.signal });
  task?.addTaskCompletionListener(() => session.close());
  // Copying releases the response's buffer.
  const copy = (bytes: Buffer | null) => bytes && Buffer.from(bytes);
  for (let position = range.start; position < end; ) {
    const action = `read partition ${partition} of the topic "${topic}" at offset ${position}`;
    const result = await session.request(action, (consumer) =>
      fetch(consumer, { ...range, start: position }, topicIds[topic]!),
    );
    if ("reason" in result) {
      const loss = describeLoss({ ...range, start: position, end: result.nextOffset }, result.reason);
      if (losses === undefined) throw dataLossError(loss);
      losses.add(loss);
    } else {
      for (const { key, value, offset, timestamp, headers: pairs } of result.records) {
        if (offset >= end) return;
        if (offset < position) continue;
        const headers = pairs.map(([name, bytes]) => ({ key: String(name), value: copy(bytes) }));
        yield { key: copy(key), value: copy(value), topic, partition, offset, timestamp, headers };
      }
    }
    position = result.nextOffset;
  }
}

async function fetch(consumer: Consumer, range: OffsetRange, topicId: string): Promise<Fetched | Loss> {
  const { topic, partition, start, end } = range;
  const metadata = await consumer.metadata({ topics: [topic] }).catch((error: unknown) => {
    if (unknownTopicOf(error) === undefined) throw error;
  });
  const topicMetadata = metadata?.topics.get(topic);
  if (topicMetadata?.id !== topicId) return { reason: "the topic was deleted", nextOffset: end };
  const leader = metadata?.brokers.get(topicMetadata.partitions[partition]?.leader ?? -1);
  if (leader === undefined) throw new Error("the partition has no leader");
  const fetched = await fetchBatches(await consumer.connections.get(leader), topicId, partition, start);
  if (fetched !== undefined) return fetched;

  const offsetAt = async (timestamp: bigint) =>
    Number((await consumer.listOffsets({ topics: [topic], timestamp })).get(topic)?.[partition]);
  const earliest = await offsetAt(POSITIONS.earliest);
  if (earliest > start) return { reason: "Kafka has deleted it", nextOffset: Math.min(earliest, end) };
  if ((await offsetAt(POSITIONS.latest)) <= start) return { reason: "the partition was truncated", nextOffset: end };
  // A new leader needs a moment to learn which of its records are committed.
  throw new Error(`the leader has no committed record at offset ${start} yet`);
}
