import { setTimeout } from "node:timers/promises";
import {
  Accumulator,
  type BadRecordsOption,
  type CollectionAccumulator,
  type Resource,
  type VolleyContext,
} from "volley";
import { checkOptions, createSourceAsync, postEvent } from "volley/extend";
import type { Warn } from "volley/internal";
import type { ZodSchema } from "volley/schema";
import { requireCount, requireOneOf, requireText } from "../core/arguments.js";
import { type Offset, sameOffset } from "../core/log-records.js";
import { type Decoded, type FieldFormat, type KafkaFormat, parseFormat } from "../records/formats.js";
import { BuiltInSource, type FrameColumns, type ReaderContext, type SourceReader } from "../sources/source.js";
import { type BrokerHints, closeClient, createClient, KafkaClient } from "./client.js";
import {
  type Cluster,
  CONNECTION_OPTIONS,
  type KafkaConnectionOptions,
  parseCluster,
  parseList,
} from "./connection-options.js";
import { kafkaFailure, protocolErrorsOf, retrying, unknownTopicOf } from "./failures.js";
import { kafkaColumns } from "./frame-columns.js";
import { limitOffsets, rangesBetween, type TopicOffsets } from "./offset-ranges.js";
import { commitGroupOffsets, listHighWatermarks, listOffsets, POSITIONS, type TopicIds } from "./offsets.js";
import { dataLossError, describeLoss, type KafkaRecord, type OffsetRange, readRange } from "./read-range.js";
import { checkStart, resolveStart, type Start, type StartingOffsets } from "./starting-offsets.js";

/** The options of `kafkaSource`. */
export interface KafkaSourceOptions<
  K extends KafkaFormat | undefined = undefined,
  V extends KafkaFormat | undefined = undefined,
> extends KafkaConnectionOptions {
  /** The topics, in an array or separated by commas. */
  readonly subscribe: string | readonly string[];
  /**
   * Where a new query starts: "earliest", "latest", the offsets that `groupId` has "committed", the first records at or
   * after a Date, or `{ topic: [offsets] }` with one offset per partition. The default is "earliest" for the source of a
   * table, "committed" if `groupId` has offsets for the topics, and otherwise "latest". A restarted query continues from its
   * checkpoint.
   */
  readonly startingOffsets?: StartingOffsets | undefined;
  /**
   * A consumer group to which the query commits its offsets after each batch, for tools that show lag. The query does not
   * join the group, and continues from its checkpoint.
   */
  readonly groupId?: string | undefined;
  /** How to decode keys. By default, they are bytes. */
  readonly key?: K;
  /** How to decode values. By default, they are bytes. A tombstone is null in every format. */
  readonly value?: V;
  /** What to do with a record that cannot be decoded, unless the query has a `badRecordSink`. The default is "fail". */
  readonly badRecords?: BadRecordsOption | undefined;
  /** The largest number of offsets in one batch, over all partitions. The default is 100,000, and Infinity removes the limit. */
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

interface Settings extends Start {
  readonly cluster: Cluster;
  readonly key: FieldFormat | undefined;
  readonly value: FieldFormat | undefined;
  readonly maxOffsets: number;
  readonly failOnDataLoss: boolean;
}

/** A new query that cannot connect more likely has a wrong address than an outage, so it fails sooner. */
const FIRST_CONNECTION_TIMEOUT_MS = 5000;
/** How long a batch waits for the requests that only inform others: its lag, and the commit to the group. */
const REPORT_TIMEOUT_MS = 2000;
/** Keeps the first batch after an outage from taking the whole backlog, and still makes a batch's fixed cost small. */
const MAX_OFFSETS_DEFAULT = 100_000;

/**
 * Creates a source of the committed records of Kafka topics. Each Kafka partition is read by one task, and offsets are
 * stored in the checkpoint, not in a consumer group. It needs the package `@platformatic/kafka` 1 or 2, and for those
 * formats `avsc` 5 or `protobufjs` 7 or 8.
 *
 * @throws KAFKA_FAILED from the query, if no broker is reachable, a topic is missing or was recreated, or unread records
 * have been deleted
 * @throws INVALID_DATA from the query, for a record that `key` or `value` cannot decode
 * @throws SCHEMA_REGISTRY_FAILED from the query, if the registry is unavailable for `retryTimeout`
 * @example readStream(vc, kafkaSource({ bootstrapServers: "localhost:9092", subscribe: "clicks" }))
 * @see Spark's Kafka source
 */
export function kafkaSource<
  const K extends KafkaFormat | undefined = undefined,
  const V extends KafkaFormat | undefined = undefined,
>(options: KafkaSourceOptions<K, V>): BuiltInSource<KafkaRecord<Decoded<K>, Decoded<V>>> {
  return new KafkaSource(options) as BuiltInSource<unknown> as BuiltInSource<never>;
}

class KafkaSource extends BuiltInSource<unknown> {
  readonly kind = "kafkaSource";
  override readonly locations: readonly string[];
  override readonly schemas: readonly (ZodSchema | undefined)[];
  override readonly hasOrderedPartitions = true;
  override readonly startsOver: boolean;
  override readonly badRecords: BadRecordsOption | undefined;
  /** What the first connection has found out, so that the reader does not wait for the same hung broker. */
  #hints: BrokerHints | undefined;
  readonly #settings: Settings;

  constructor(options: KafkaSourceOptions<KafkaFormat | undefined, KafkaFormat | undefined>) {
    super();
    checkOptions(options, "kafkaSource", [
      ...CONNECTION_OPTIONS,
      ...[
        "subscribe",
        "startingOffsets",
        "groupId",
        "key",
        "value",
        "badRecords",
        "maxOffsetsPerTrigger",
        "failOnDataLoss",
      ],
    ]);
    const { subscribe, startingOffsets, groupId, badRecords = "fail", failOnDataLoss = true } = options;
    const { maxOffsetsPerTrigger: maxOffsets = MAX_OFFSETS_DEFAULT } = options;
    if (maxOffsets !== Number.POSITIVE_INFINITY) requireCount(maxOffsets, "kafkaSource: maxOffsetsPerTrigger");
    requireOneOf(failOnDataLoss, "kafkaSource: failOnDataLoss", [true, false]);
    if (groupId !== undefined) requireText(groupId, "kafkaSource: groupId");
    if (!(badRecords instanceof Accumulator))
      requireOneOf(badRecords, "kafkaSource: badRecords, unless it is a collectionAccumulator,", ["fail", "skip"]);
    const cluster = parseCluster(options, "kafkaSource");
    const key = parseFormat(options.key, "kafkaSource: key", "source");
    const value = parseFormat(options.value, "kafkaSource: value", "source");
    this.locations = parseList(subscribe, "kafkaSource: subscribe");
    this.startsOver = ![undefined, "latest", "committed"].includes(startingOffsets as string);
    this.badRecords = (key ?? value) && badRecords;
    this.schemas = [key?.schema, value?.schema];
    this.#settings = {
      cluster,
      topics: this.locations,
      startingOffsets,
      groupId,
      key,
      value,
      maxOffsets,
      failOnDataLoss,
    };
    checkStart(this.#settings);
  }

  override async initialOffset(context: VolleyContext, isTable: boolean): Promise<Offset> {
    const { cluster, topics } = this.#settings;
    const retryTimeoutMs = Math.min(cluster.retryTimeoutMs, FIRST_CONNECTION_TIMEOUT_MS);
    const warn: Warn = (code, message) =>
      postEvent(context, { kind: "warning", code, message: `kafkaSource ${message}` });
    const client = new KafkaClient(cluster);
    try {
      return await retrying({ ...cluster, retryTimeoutMs }, `list the offsets of ${topics.join(", ")}`, {}, () =>
        resolveStart(client, this.#settings, isTable, warn),
      );
    } finally {
      this.#hints = client.hints;
      client.close();
    }
  }

  override countPartitions(initialOffset: Offset): number {
    return Object.values((initialOffset as Position).offsets).flat().length;
  }

  override frameColumns(): FrameColumns {
    return kafkaColumns(this.#settings.key, this.#settings.value);
  }

  open(query: ReaderContext): SourceReader<unknown> {
    return new KafkaReader(query, this.#settings, this.#hints);
  }
}

class KafkaReader implements SourceReader<unknown> {
  readonly #query: ReaderContext;
  readonly #settings: Settings;
  readonly #client: KafkaClient;
  readonly #slotClient: Resource<KafkaClient>;
  #lagRequest: Promise<Position | undefined> | undefined;
  /** The offsets that the group does not have yet, and the request that is committing earlier ones. */
  #uncommitted: TopicOffsets | undefined;
  #groupCommit: Promise<void> | undefined;
  #hasGroupFailed = false;
  /** The latest offsets that `limitToAvailable` has fixed. */
  #available: Position | undefined;
  #lastPoll: { readonly previous: Position; readonly start: TopicOffsets; readonly latest: TopicOffsets } | undefined;
  /** The losses that the tasks of the last batch have found. */
  #taskLosses: CollectionAccumulator<string> | undefined;
  /** Each poll finds a loss again until a batch has passed it. */
  #reportedLosses: readonly string[] = [];
  #losses: string[] = [];

  constructor(query: ReaderContext, settings: Settings, hints: BrokerHints | undefined) {
    this.#query = query;
    this.#settings = settings;
    this.#client = new KafkaClient(settings.cluster);
    if (hints !== undefined) this.#client.follow(hints);
    this.#slotClient = query.context.resource(createClient.bind(undefined, settings.cluster), closeClient);
  }

  get failures(): number {
    return this.#client.failures;
  }

  async limitToAvailable(start: Offset): Promise<void> {
    this.#available = await this.#latest(start as Position);
  }

  removeLimit(): void {
    this.#available = undefined;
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

  async replan(start: Offset, end: Offset): Promise<Offset> {
    const planned = end as Position;
    const { maxOffsets } = this.#settings;
    if (rangesOf(start, end).reduce((sum, range) => sum + range.end - range.start, 0) <= maxOffsets) return end;
    return {
      ...planned,
      offsets: limitOffsets(planned.start ?? (start as Position).offsets, planned.offsets, maxOffsets),
    };
  }

  async hasMore(end: Offset): Promise<boolean> {
    return Object.keys(this.lagAfter(end) ?? {}).length > 0;
  }

  async read(start: Offset, end: Offset) {
    const { context } = this.#query;
    const { cluster, key, value, failOnDataLoss } = this.#settings;
    this.#taskLosses = failOnDataLoss ? undefined : context.collectionAccumulator();
    const connection = { cluster, client: this.#slotClient, hints: this.#client.hints };
    const settings = { ...connection, key, value, topicIds: (end as Position).topicIds, losses: this.#taskLosses };
    const read = readRange.bind(undefined, settings);
    return createSourceAsync(context, rangesOf(start, end), read, { name: "kafkaSource" }).flatMap(rowsOfChunk);
  }

  async awaitRecovery(failure: Error, outageMs: number): Promise<void> {
    const { cluster, topics } = this.#settings;
    // The driver may reach brokers that the executors cannot.
    if (outageMs >= cluster.retryTimeoutMs)
      throw kafkaFailure(
        cluster,
        "read a batch",
        failure.cause,
        `. It retried for ${cluster.retryTimeoutMs} ms (retryTimeout)`,
      );
    await this.#listOffsets(topics, "latest").catch((error: unknown) => {
      // The tasks report the records of a deleted topic.
      if (unknownTopicOf(error) === undefined) throw error;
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
    this.#lagRequest ??= listOffsets(this.#client, this.#settings.topics, POSITIONS.latest)
      .catch(() => undefined)
      .finally(() => {
        this.#lagRequest = undefined;
      });
    const latest = await briefly(this.#lagRequest);
    return latest === undefined ? this.lagAfter(offset) : lagBetween((offset as Position).offsets, latest.offsets);
  }

  async committed(offset: Offset): Promise<void> {
    const { groupId } = this.#settings;
    if (groupId === undefined) return;
    this.#uncommitted = (offset as Position).offsets;
    // A request that is still running has already delayed one batch.
    if (this.#groupCommit !== undefined) return;
    this.#groupCommit = this.#commitToGroup(groupId).finally(() => {
      this.#groupCommit = undefined;
    });
    await briefly(this.#groupCommit);
  }

  async close(): Promise<void> {
    this.#reportTaskLosses();
    if (this.#groupCommit !== undefined) await briefly(this.#groupCommit);
    this.#client.close();
  }

  /** Never rejects. It warns once for each run of failures. */
  async #commitToGroup(groupId: string): Promise<void> {
    const { cluster, topics } = this.#settings;
    const action = `commit offsets to the group "${groupId}"`;
    const patient = { ...cluster, retryTimeoutMs: Math.min(cluster.retryTimeoutMs, FIRST_CONNECTION_TIMEOUT_MS) };
    const commit = (offsets: TopicOffsets) =>
      commitGroupOffsets(this.#client, groupId, offsets).catch((error: unknown) => {
        if (!protocolErrorsOf(error).includes("UNKNOWN_MEMBER_ID")) throw error;
        throw kafkaFailure(
          cluster,
          action,
          new Error("the group has active members. Stop them, or use another groupId"),
        );
      });
    while (this.#uncommitted !== undefined) {
      const offsets = Object.entries(this.#uncommitted).filter(([topic]) => topics.includes(topic));
      this.#uncommitted = undefined;
      try {
        await retrying(patient, action, {}, () => commit(Object.fromEntries(offsets)));
        this.#hasGroupFailed = false;
      } catch (error) {
        if (!this.#hasGroupFailed) this.#query.warn("RETRYING", `continues, but it ${(error as Error).message}`);
        this.#hasGroupFailed = true;
      }
    }
  }

  #listOffsets(topics: readonly string[], position: keyof typeof POSITIONS): Promise<Position> {
    return retrying(this.#settings.cluster, `list the offsets of ${topics.join(", ")}`, this.#query, () =>
      listOffsets(this.#client, topics, POSITIONS[position]),
    );
  }

  async #highWatermarks(topic: string): Promise<readonly number[]> {
    const { offsets } = await retrying(this.#settings.cluster, `list the offsets of ${topic}`, this.#query, () =>
      listHighWatermarks(this.#client, [topic]),
    );
    return offsets[topic]!;
  }

  /** Leaves out the topics that were deleted, if that is allowed. */
  async #latest(previous: Position): Promise<Position> {
    for (let { topics } = this.#settings; ;) {
      try {
        return await this.#listOffsets(topics, "latest");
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
        earliest ??= await this.#listOffsets(Object.keys(latest.offsets), "earliest");
      // An offset that was taken over from a group may be inside an open transaction, and so after the latest one.
      const isAhead = known.some((next, partition) => next > (ends[partition] ?? next));
      const highWatermarks = isAhead ? await this.#highWatermarks(topic) : ends;
      start[topic] = ends.map((end, partition) => {
        const first = Math.min(earliest?.offsets[topic]?.[partition] ?? 0, end);
        const next = known[partition] ?? first;
        if (next < first)
          this.#lose(describeLoss({ topic, partition, start: next, end: first }, "Kafka has deleted it"));
        if (next <= Math.max(end, highWatermarks[partition] ?? end)) return Math.max(next, first);
        this.#lose(describeLoss({ topic, partition, start: end, end: next }, "the partition was truncated"));
        return end;
      });
    }
    return { start, hasLoss: this.#losses.length > lossesBefore };
  }

  #lose(loss: string): void {
    if (this.#settings.failOnDataLoss) throw dataLossError(loss);
    if (!this.#reportedLosses.includes(loss)) this.#query.warn("STREAM_INPUT_SKIPPED", `continues although ${loss}`);
    this.#losses.push(loss);
  }

  #reportTaskLosses(): void {
    for (const loss of new Set(this.#taskLosses?.value))
      this.#query.warn("STREAM_INPUT_SKIPPED", `continues although ${loss}`);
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

function rowsOfChunk<T>(chunk: T[]): T[] {
  return chunk;
}

function briefly<T>(request: Promise<T>): Promise<T | undefined> {
  return Promise.race([request, setTimeout(REPORT_TIMEOUT_MS, undefined, { ref: false })]);
}
