import type { Consumer } from "@platformatic/kafka";
import { VolleyError } from "volley";
import { checkOptions, createSourceAsync } from "volley/extend";
import { requireCount, requireOneOf } from "../core/arguments.js";
import type { Offset } from "../core/log-records.js";
import { BuiltInSource, type ReaderContext, type SourceReader } from "../sources/source.js";
import { createConsumer, parseList, READ_COMMITTED, request } from "./client.js";
import { limitOffsets, rangesBetween, type TopicOffsets } from "./offset-ranges.js";
import { type KafkaRecord, readRange, type TopicIds } from "./read-range.js";

/** The options of `kafkaSource`. */
export interface KafkaSourceOptions {
  /** Brokers as `host:port`, in an array or separated by commas. */
  readonly bootstrapServers: string | readonly string[];
  /** The topics, in an array or separated by commas. */
  readonly subscribe: string | readonly string[];
  /** Where a new query starts. The default is "latest". A restarted query continues from its checkpoint. */
  readonly startingOffsets?: "earliest" | "latest" | undefined;
  /** The largest number of offsets in one batch, over all partitions. There is no limit by default. */
  readonly maxOffsetsPerTrigger?: number | undefined;
}

/** The source's offset. */
interface Position {
  readonly offsets: TopicOffsets;
  readonly topicIds: TopicIds;
  /** Where the batch that ends here starts, if it is the first to read some topic or partition. */
  readonly start?: TopicOffsets | undefined;
}

/** The special timestamps of Kafka's ListOffsets request. */
const POSITIONS = { earliest: -2n, latest: -1n };

/**
 * Creates a source of the committed records of Kafka topics. Each Kafka partition is read by one task, and offsets are
 * stored in the checkpoint, not in a consumer group. It needs the package `@platformatic/kafka` 1.x.
 *
 * @throws KAFKA_FAILED from the query, if no broker is reachable, a topic is missing or was recreated, or unread records
 * have been deleted
 * @example readStream(vc, kafkaSource({ bootstrapServers: "localhost:9092", subscribe: "clicks" }))
 * @see Spark's Kafka source
 */
export function kafkaSource(options: KafkaSourceOptions): BuiltInSource<KafkaRecord> {
  return new KafkaSource(options);
}

class KafkaSource extends BuiltInSource<KafkaRecord> {
  readonly kind = "kafkaSource";
  readonly #servers: readonly string[];
  override readonly locations: readonly string[];
  readonly #startingOffsets: keyof typeof POSITIONS;
  readonly #maxOffsets: number;

  constructor(options: KafkaSourceOptions) {
    super();
    checkOptions(options, "kafkaSource", ["bootstrapServers", "subscribe", "startingOffsets", "maxOffsetsPerTrigger"]);
    const { bootstrapServers, subscribe, startingOffsets = "latest", maxOffsetsPerTrigger } = options;
    requireOneOf(startingOffsets, "kafkaSource: startingOffsets", Object.keys(POSITIONS));
    requireCount(maxOffsetsPerTrigger, "kafkaSource: maxOffsetsPerTrigger");
    this.#servers = parseList(bootstrapServers, "kafkaSource: bootstrapServers");
    this.locations = parseList(subscribe, "kafkaSource: subscribe");
    this.#startingOffsets = startingOffsets;
    this.#maxOffsets = maxOffsetsPerTrigger ?? Number.POSITIVE_INFINITY;
  }

  override async initialOffset(): Promise<Offset> {
    const consumer = createConsumer(this.#servers);
    try {
      return await this.#listOffsets(consumer, this.#startingOffsets);
    } finally {
      await consumer.close();
    }
  }

  open({ context }: ReaderContext): SourceReader<KafkaRecord> {
    const consumer = createConsumer(this.#servers);
    let available: Position | undefined;
    return {
      limitToAvailable: async () => {
        available = await this.#listOffsets(consumer, "latest");
      },
      poll: async (offset) => {
        const previous = offset as Position;
        const latest = available ?? (await this.#listOffsets(consumer, "latest"));
        requireSameTopics(previous, latest);
        requireNotRewound(previous.offsets, latest.offsets);
        const start = await this.#withNewPartitions(consumer, previous.offsets, latest.offsets);
        const offsets = limitOffsets(start, latest.offsets, this.#maxOffsets);
        if (offsets === start) return previous;
        const topicIds = { ...previous.topicIds, ...latest.topicIds };
        return { offsets, topicIds, ...(start !== previous.offsets && { start }) } satisfies Position;
      },
      read: async (start, end) => {
        const { offsets, topicIds, start: first = (start as Position).offsets } = end as Position;
        const ranges = rangesBetween(first, offsets);
        return createSourceAsync(context, ranges, readRange.bind(undefined, this.#servers, topicIds), {
          name: "kafkaSource",
        });
      },
      close: () => consumer.close(),
    };
  }

  /** A topic or partition that the checkpoint does not know starts at its earliest retained offset. */
  async #withNewPartitions(consumer: Consumer, known: TopicOffsets, latest: TopicOffsets): Promise<TopicOffsets> {
    if (Object.entries(latest).every(([topic, { length }]) => known[topic]?.length === length)) return known;
    const { offsets } = await this.#listOffsets(consumer, "earliest");
    const added = Object.entries(offsets).map(([topic, earliest]) => [
      topic,
      earliest.map((offset, partition) => known[topic]?.[partition] ?? offset),
    ]);
    return { ...known, ...Object.fromEntries(added) };
  }

  /** "latest" is the start of the oldest open transaction, so that a batch never depends on its outcome. */
  #listOffsets(consumer: Consumer, position: keyof typeof POSITIONS): Promise<Position> {
    const topics = [...this.locations];
    return request(this.#servers, `list the offsets of ${topics.join(", ")}`, async () => {
      const options = { topics, timestamp: POSITIONS[position], isolationLevel: READ_COMMITTED };
      // The client's cache would hide new partitions, new leaders and recreated topics.
      const metadata = await consumer.metadata({ topics, forceUpdate: true });
      const offsets = await consumer.listOffsets(options);
      return {
        offsets: Object.fromEntries(topics.map((topic) => [topic, offsets.get(topic)?.map(Number) ?? []])),
        topicIds: Object.fromEntries(topics.map((topic) => [topic, metadata.topics.get(topic)!.id])),
      };
    });
  }
}

function requireSameTopics(previous: Position, latest: Position): void {
  const recreated = Object.entries(latest.topicIds).find(([topic, id]) => id !== (previous.topicIds[topic] ?? id));
  if (recreated === undefined) return;
  throw new VolleyError(
    "KAFKA_FAILED",
    `the topic "${recreated[0]}" was deleted and created again, so the checkpoint's offsets do not apply to it. ` +
      "Use a new checkpointLocation",
  );
}

function requireNotRewound(start: TopicOffsets, latest: TopicOffsets): void {
  const [lost] = rangesBetween(latest, start).filter(({ topic }) => Object.hasOwn(latest, topic));
  if (lost === undefined) return;
  throw new VolleyError(
    "KAFKA_FAILED",
    `the checkpoint has read partition ${lost.partition} of the topic "${lost.topic}" up to offset ${lost.end}, but the ` +
      `partition now ends at ${lost.start}. If the topic was recreated, use a new checkpointLocation`,
  );
}
