import { setTimeout } from "node:timers/promises";
import type { CollectionAccumulator } from "volley";
import { checkOptions, createSourceAsync } from "volley/extend";
import { requireCount, requireOneOf } from "../core/arguments.js";
import { type Offset, sameOffset } from "../core/log-records.js";
import { BuiltInSource, type ReaderContext, type SourceReader } from "../sources/source.js";
import { POSITIONS, READ_COMMITTED, Session, unknownTopicOf } from "./client.js";
import {
  type Cluster,
  CONNECTION_OPTIONS,
  type KafkaConnectionOptions,
  parseCluster,
  parseList,
} from "./connection-options.js";
import { limitOffsets, rangesBetween, type TopicOffsets } from "./offset-ranges.js";
import {
  dataLossError,
  describeLoss,
  type KafkaRecord,
  type OffsetRange,
  readRange,
  type TopicIds,
} from "./read-range.js";

/** The options of `kafkaSource`. */
export interface KafkaSourceOptions extends KafkaConnectionOptions {
  /** The topics, in an array or separated by commas. */
  readonly subscribe: string | readonly string[];
  /** Where a new query starts. The default is "latest". A restarted query continues from its checkpoint. */
  readonly startingOffsets?: "earliest" | "latest" | undefined;
  /** The largest number of offsets in one batch, over all partitions. There is no limit by default. */
  readonly maxOffsetsPerTrigger?: number | undefined;
  /**
   * Whether the query fails if unread records were deleted, or a topic was deleted or recreated. With false, it warns and
   * continues with the records that exist. The default is true.
   */
  readonly failOnDataLoss?: boolean | undefined;
}

/** The source's offset. */
interface Position {
  readonly offsets: TopicOffsets;
  readonly topicIds: TopicIds;
  /** Where the batch that ends here starts, if that is not where the previous batch ended. */
  readonly start?: TopicOffsets | undefined;
}

interface Settings {
  readonly cluster: Cluster;
  readonly topics: readonly string[];
  readonly maxOffsets: number;
  readonly failOnDataLoss: boolean;
}

/** A new query that cannot connect more likely has a wrong address than an outage, so it fails sooner. */
const FIRST_CONNECTION_TIMEOUT_MS = 5000;
const LAG_TIMEOUT_MS = 2000;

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
  override readonly locations: readonly string[];
  override readonly hasOrderedPartitions = true;
  readonly #settings: Settings;
  readonly #startingOffsets: keyof typeof POSITIONS;

  constructor(options: KafkaSourceOptions) {
    super();
    checkOptions(options, "kafkaSource", [
      ...CONNECTION_OPTIONS,
      "subscribe",
      "startingOffsets",
      "maxOffsetsPerTrigger",
      "failOnDataLoss",
    ]);
    const { subscribe, startingOffsets = "latest", maxOffsetsPerTrigger, failOnDataLoss = true } = options;
    requireOneOf(startingOffsets, "kafkaSource: startingOffsets", Object.keys(POSITIONS));
    requireCount(maxOffsetsPerTrigger, "kafkaSource: maxOffsetsPerTrigger");
    requireOneOf(failOnDataLoss, "kafkaSource: failOnDataLoss", [true, false]);
    const cluster = parseCluster(options, "kafkaSource");
    this.locations = parseList(subscribe, "kafkaSource: subscribe");
    this.#startingOffsets = startingOffsets;
    const maxOffsets = maxOffsetsPerTrigger ?? Number.POSITIVE_INFINITY;
    this.#settings = { cluster, topics: this.locations, maxOffsets, failOnDataLoss };
  }

  override async initialOffset(): Promise<Offset> {
    const { cluster, topics } = this.#settings;
    const retryTimeoutMs = Math.min(cluster.retryTimeoutMs, FIRST_CONNECTION_TIMEOUT_MS);
    const session = new Session({ ...cluster, retryTimeoutMs }, {});
    try {
      return await listOffsets(session, topics, this.#startingOffsets);
    } finally {
      await session.close();
    }
  }

  open(query: ReaderContext): SourceReader<KafkaRecord> {
    return new KafkaReader(query, this.#settings);
  }
}

class KafkaReader implements SourceReader<KafkaRecord> {
  readonly #query: ReaderContext;
  readonly #settings: Settings;
  readonly #session: Session;
  readonly #lagSession: Session;
  #lagRequest: Promise<Position | undefined> | undefined;
  /** With `availableNow`, the latest offsets at the start of the query. */
  #available: Position | undefined;
  #lastPoll: { readonly previous: Position; readonly start: TopicOffsets; readonly latest: TopicOffsets } | undefined;
  /** The losses that the tasks of the last batch have found. */
  #taskLosses: CollectionAccumulator<string> | undefined;
  /** Each poll finds a loss again until a batch has passed it. */
  #reportedLosses: readonly string[] = [];
  #losses: string[] = [];

  constructor(query: ReaderContext, settings: Settings) {
    this.#query = query;
    this.#settings = settings;
    this.#session = new Session(settings.cluster, query);
    this.#lagSession = new Session({ ...settings.cluster, retryTimeoutMs: 0 }, {});
  }

  async limitToAvailable(start: Offset): Promise<void> {
    this.#available = await this.#latest(start as Position);
  }

  async poll(offset: Offset): Promise<Offset> {
    this.#reportTaskLosses();
    const previous = offset as Position;
    const latest = this.#available ?? (await this.#latest(previous));
    const { start, hasLoss } = await this.#startOf(previous, latest);
    this.#reportedLosses = this.#losses.splice(0);
    this.#lastPoll = { previous, start, latest: latest.offsets };
    const offsets = limitOffsets(start, latest.offsets, this.#settings.maxOffsets);
    if (offsets === start && !hasLoss) return previous;
    const topicIds = { ...previous.topicIds, ...latest.topicIds };
    return { offsets, topicIds, ...(!sameOffset(start, previous.offsets) && { start }) } satisfies Position;
  }

  async read(start: Offset, end: Offset) {
    const { context } = this.#query;
    const { cluster, failOnDataLoss } = this.#settings;
    this.#taskLosses = failOnDataLoss ? undefined : context.collectionAccumulator();
    const settings = { cluster, topicIds: (end as Position).topicIds, losses: this.#taskLosses };
    return createSourceAsync(context, rangesOf(start, end), readRange.bind(undefined, settings), {
      name: "kafkaSource",
    });
  }

  partitionsOf(start: Offset, end: Offset): string[] {
    return rangesOf(start, end).map(nameOf);
  }

  lagAfter(offset: Offset): Record<string, number> | undefined {
    if (this.#lastPoll === undefined) return undefined;
    const { previous, start, latest } = this.#lastPoll;
    return lagBetween(offset === previous ? start : (offset as Position).offsets, latest);
  }

  async measureLag(offset: Offset): Promise<Record<string, number> | undefined> {
    // A report must not hold up the query, so a failed or slow request leaves the figures of the last poll. The next
    // poll reports the failure.
    this.#lagRequest ??= listOffsets(this.#lagSession, this.#settings.topics, "latest")
      .catch(() => undefined)
      .finally(() => {
        this.#lagRequest = undefined;
      });
    const latest = await Promise.race([this.#lagRequest, setTimeout(LAG_TIMEOUT_MS, undefined, { ref: false })]);
    return latest === undefined ? this.lagAfter(offset) : lagBetween((offset as Position).offsets, latest.offsets);
  }

  async close(): Promise<void> {
    this.#reportTaskLosses();
    await Promise.all([this.#session.close(), this.#lagSession.close()]);
  }

  /** Leaves out the topics that were deleted, if that is allowed. */
  async #latest(previous: Position): Promise<Position> {
    for (let { topics } = this.#settings; ; ) {
      try {
        return await listOffsets(this.#session, topics, "latest");
      } catch (error) {
        const topic = unknownTopicOf(error);
        if (topic === undefined || !topics.includes(topic) || !Object.hasOwn(previous.topicIds, topic)) throw error;
        this.#lose(`the topic "${topic}" was deleted, with any records that were not read`);
        topics = topics.filter((other) => other !== topic);
      }
    }
  }

  /** Returns where the next batch starts. A new or recreated partition starts at its earliest retained offset. */
  async #startOf(previous: Position, latest: Position): Promise<{ start: TopicOffsets; hasLoss: boolean }> {
    const start: Record<string, readonly number[]> = { ...previous.offsets };
    const lossesBefore = this.#losses.length;
    let earliest: Position | undefined;
    for (const [topic, ends] of Object.entries(latest.offsets)) {
      let known = previous.offsets[topic] ?? [];
      if (latest.topicIds[topic] !== (previous.topicIds[topic] ?? latest.topicIds[topic])) {
        this.#lose(
          `the topic "${topic}" was deleted and created again, so the records that were not read before are gone`,
        );
        known = [];
      }
      // Tasks find deleted records by themselves, but it may take them many batches to pass a large gap.
      const mayHaveGap = !this.#settings.failOnDataLoss && !sameOffset(known, ends);
      if (known.length < ends.length || mayHaveGap)
        earliest ??= await listOffsets(this.#session, Object.keys(latest.offsets), "earliest");
      start[topic] = ends.map((end, partition) => {
        const first = Math.min(earliest?.offsets[topic]?.[partition] ?? 0, end);
        const next = known[partition] ?? first;
        if (next < first)
          this.#lose(describeLoss({ topic, partition, start: next, end: first }, "Kafka has deleted it"));
        if (next > end)
          this.#lose(describeLoss({ topic, partition, start: end, end: next }, "the partition was truncated"));
        return Math.min(Math.max(next, first), end);
      });
    }
    return { start, hasLoss: this.#losses.length > lossesBefore };
  }

  #lose(loss: string): void {
    if (this.#settings.failOnDataLoss) throw dataLossError(loss);
    if (!this.#reportedLosses.includes(loss)) this.#query.warn(`continues although ${loss}`);
    this.#losses.push(loss);
  }

  #reportTaskLosses(): void {
    for (const loss of new Set(this.#taskLosses?.value)) this.#query.warn(`continues although ${loss}`);
    this.#taskLosses = undefined;
  }
}

function rangesOf(start: Offset, end: Offset): OffsetRange[] {
  return rangesBetween((end as Position).start ?? (start as Position).offsets, (end as Position).offsets);
}

function lagBetween(start: TopicOffsets, latest: TopicOffsets): Record<string, number> {
  return Object.fromEntries(rangesBetween(start, latest).map((range) => [nameOf(range), range.end - range.start]));
}

function nameOf({ topic, partition }: OffsetRange): string {
  return `${topic}-${partition}`;
}

/** "latest" is the start of the oldest open transaction, so that a batch never depends on its outcome. */
async function listOffsets(
  session: Session,
  subscribed: readonly string[],
  position: keyof typeof POSITIONS,
): Promise<Position> {
  const topics = [...subscribed];
  if (topics.length === 0) return { offsets: {}, topicIds: {} };
  return session.request(`list the offsets of ${topics.join(", ")}`, async (consumer) => {
    // The client's cache would hide new partitions, new leaders and recreated topics.
    const metadata = await consumer.metadata({ topics, forceUpdate: true });
    const listed = await consumer.listOffsets({
      topics,
      timestamp: POSITIONS[position],
      isolationLevel: READ_COMMITTED,
    });
    const offsetsOf = (topic: string) =>
      metadata.topics.get(topic)!.partitions.map((_, partition) => {
        const offset = Number(listed.get(topic)?.[partition]);
        if (offset >= 0) return offset;
        throw new Error(`partition ${partition} of the topic "${topic}" has no leader`);
      });
    return {
      offsets: Object.fromEntries(topics.map((topic) => [topic, offsetsOf(topic)])),
      topicIds: Object.fromEntries(topics.map((topic) => [topic, metadata.topics.get(topic)!.id])),
    };
  });
}
