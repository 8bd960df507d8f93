/** Requests for the offsets of partitions and of consumer groups. */

import type { offsetFetchV7 } from "@platformatic/kafka";
import { type KafkaClient, READ_COMMITTED, READ_UNCOMMITTED } from "./client.js";
import type { TopicOffsets } from "./offset-ranges.js";

/** The special timestamps of Kafka's ListOffsets request. */
export const POSITIONS = { earliest: -2, latest: -1 };

/** For each topic, the id that Kafka gave it. A recreated topic has another id, and its offsets start again. */
export type TopicIds = Readonly<Record<string, string>>;

export interface ListedOffsets {
  readonly offsets: TopicOffsets;
  readonly topicIds: TopicIds;
}

/**
 * Returns the first offset of each partition at or after a time, or -1 if there is none. "latest" is the start of the
 * oldest open transaction, so that a batch never depends on its outcome.
 */
export async function listOffsets(
  client: KafkaClient,
  names: readonly string[],
  time: number,
  isolation = READ_COMMITTED,
): Promise<ListedOffsets> {
  if (names.length === 0) return { offsets: {}, topicIds: {} };
  // Cached metadata would hide new partitions, new leaders and recreated topics.
  const topics = await client.topics(names, { refresh: true });
  const offsets = Object.fromEntries(topics.map(({ leaders }, at) => [names[at]!, leaders.map(() => -1)]));
  const ask = async (leader: string | undefined) => {
    const wanted = topics.map(({ leaders, leaderEpochs }, at) => ({
      name: names[at]!,
      partitions: leaderEpochs
        .map((currentLeaderEpoch, partitionIndex) => ({ partitionIndex, currentLeaderEpoch, timestamp: BigInt(time) }))
        .filter(({ partitionIndex }) => leaders[partitionIndex] === leader),
    }));
    const response = await client.send(leader, { TOPIC: `Describe on ${describeTopics(names)}` }, (connection, find) =>
      find("listOffsets").api.async(
        connection,
        -1,
        isolation,
        wanted.filter(({ partitions }) => partitions.length > 0),
      ),
    );
    for (const { name, partitions } of response.topics) {
      for (const { partitionIndex, offset } of partitions) offsets[name]![partitionIndex] = Number(offset);
    }
  };
  await Promise.all([...new Set(topics.flatMap(({ leaders }) => leaders))].map(ask));
  if (time < 0 && Object.values(offsets).flat().includes(-1)) throw new Error("a partition has no leader");
  return { offsets, topicIds: Object.fromEntries(topics.map(({ id }, at) => [names[at]!, id])) };
}

/** Returns the end of each partition, including open transactions. A consumer that reads those may have got so far. */
export function listHighWatermarks(client: KafkaClient, names: readonly string[]): Promise<ListedOffsets> {
  return listOffsets(client, names, POSITIONS.latest, READ_UNCOMMITTED);
}

/**
 * Returns what a group has committed for the first partitions of each topic. The offset is -1 if there is nothing.
 * `isStable` waits for the outcome of a transaction that commits these offsets.
 */
export async function fetchGroupOffsets(
  client: KafkaClient,
  groupId: string,
  topicToCount: Readonly<Record<string, number>>,
  isStable: boolean,
): Promise<(topic: string, partition: number) => { offset: bigint; metadata: string }> {
  const acls = {
    GROUP: `Read on the group "${groupId}"`,
    TOPIC: `Describe on ${describeTopics(Object.keys(topicToCount))}`,
  };
  const topics = Object.entries(topicToCount).map(([name, length]) => ({
    name,
    partitionIndexes: Array.from({ length }, (_, index) => index),
  }));
  const response = await client.send(await client.coordinator("group", groupId, acls), acls, (connection, find) =>
    find("offsetFetch").api.async(connection, [{ groupId, topics, memberEpoch: -1 }], isStable),
  );
  // Before version 8, a response is about one group.
  const answered = (response.groups[0] ?? (response as unknown as offsetFetchV7.OffsetFetchResponse)).topics;
  return (topic, partition) => {
    const partitions = answered.find(({ name }) => name === topic)?.partitions;
    const found = partitions?.find(({ partitionIndex }) => partitionIndex === partition);
    return { offset: found?.committedOffset ?? -1n, metadata: found?.metadata ?? "" };
  };
}

/** Commits offsets from outside the group, which Kafka allows only while the group has no members. */
export async function commitGroupOffsets(client: KafkaClient, groupId: string, offsets: TopicOffsets): Promise<void> {
  const acls = { GROUP: `Read on the group "${groupId}"`, TOPIC: `Read on ${describeTopics(Object.keys(offsets))}` };
  const topics = Object.entries(offsets).map(([name, ends]) => ({
    name,
    partitions: ends.map((end, partitionIndex) => ({
      partitionIndex,
      committedOffset: BigInt(end),
      committedLeaderEpoch: -1,
      committedMetadata: "",
    })),
  }));
  await client.send(await client.coordinator("group", groupId, acls), acls, (connection, find) =>
    find("offsetCommit").api.async(connection, groupId, -1, "", null, topics),
  );
}

function describeTopics(names: readonly string[]): string {
  return `the topic${names.length === 1 ? "" : "s"} ${names.map((name) => `"${name}"`).join(", ")}`;
}
