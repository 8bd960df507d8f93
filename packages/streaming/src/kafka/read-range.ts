/** The task side of the Kafka source. */

import type { Consumer } from "@platformatic/kafka";
import { TaskContext, VolleyError } from "volley";
import { createConsumer, loadKafka, READ_COMMITTED, request } from "./client.js";
import { committedBatches } from "./committed-batches.js";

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

const FETCH_BYTES = 4 << 20;
const FETCH_WAIT_MS = 5000;
const LOG_APPEND_TIME_FLAG = 1 << 3;

export async function* readRange(
  servers: readonly string[],
  topicIds: TopicIds,
  range: OffsetRange,
): AsyncGenerator<KafkaRecord> {
  const { topic, partition, end } = range;
  const consumer = createConsumer(servers);
  TaskContext.get()?.addTaskCompletionListener(() => consumer.close());
  for (let position = range.start; position < end; ) {
    const action = `read partition ${partition} of the topic "${topic}" at offset ${position}`;
    const { records, abortedTransactions } = await request(servers, action, () =>
      fetch(consumer, range, topicIds[topic]!, position),
    );
    const last = records?.at(-1);
    if (records === undefined || last === undefined)
      throw new VolleyError("KAFKA_FAILED", `cannot ${action}: the partition ends before offset ${end}`);

    for (const batch of committedBatches(records, abortedTransactions ?? [])) {
      for (const { key, value, offsetDelta, timestampDelta } of batch.records) {
        const offset = Number(batch.firstOffset) + offsetDelta;
        if (offset < position || offset >= end) continue;
        const time =
          batch.attributes & LOG_APPEND_TIME_FLAG ? batch.maxTimestamp : batch.firstTimestamp + timestampDelta;
        // Copying releases the response's buffer.
        const bytes = { key: key && Buffer.from(key), value: value && Buffer.from(value) };
        yield { ...bytes, topic, partition, offset, timestamp: Number(time) };
      }
    }
    position = Number(last.firstOffset) + last.lastOffsetDelta + 1;
  }
}

/** Uses the raw request, because `Consumer.fetch` filters transactions incorrectly. Version 13 needs Kafka 3.1. */
async function fetch(consumer: Consumer, { topic, partition }: OffsetRange, topicId: string, position: number) {
  const metadata = await consumer.metadata({ topics: [topic], autocreateTopics: false });
  const topicMetadata = metadata.topics.get(topic);
  const leader = metadata.brokers.get(topicMetadata?.partitions[partition]?.leader ?? -1);
  if (topicMetadata === undefined || leader === undefined) throw new Error("the partition has no leader");
  const wanted = {
    partition,
    fetchOffset: BigInt(position),
    partitionMaxBytes: FETCH_BYTES,
    currentLeaderEpoch: -1,
    lastFetchedEpoch: -1,
  };
  const topics = [{ topicId, partitions: [wanted] }];
  const connection = await consumer.connections.get(leader);
  const { api } = loadKafka().fetchV13;
  // The session id 0 and the epoch -1 ask for a fetch without a session.
  const response = await api.async(connection, FETCH_WAIT_MS, 1, FETCH_BYTES, READ_COMMITTED, 0, -1, topics, [], "");
  const result = response.responses[0]?.partitions[0];
  if (result === undefined) throw new Error("the broker's response has no partition");
  return result;
}
