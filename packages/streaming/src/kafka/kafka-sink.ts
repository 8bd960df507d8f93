import type { RDD, Resource, VolleyContext } from "volley";
import { checkOptions, partitionOfKey, postEvent } from "volley/extend";
import { formatRow, type Warn } from "volley/internal";
import { writerSchema } from "volley/schema";
import { invalidArgument, requireOneOf, requireText } from "../core/arguments.js";
import { type Encodable, type KafkaSinkFormat, parseFormat, resolveOutputFormat } from "../records/formats.js";
import { currentQuery } from "../sinks/current-query.js";
import { type AttachableSink, DESTINATION, type Sink } from "../sinks/sink.js";
import { writeGoodRows } from "../sinks/write-good-rows.js";
import { reportBatch } from "../sinks/written-batches.js";
import type { BadStreamRecord } from "../sources/bad-records.js";
import { closeClient, createClient, KafkaClient } from "./client.js";
import { CONNECTION_OPTIONS, type KafkaConnectionOptions, parseCluster } from "./connection-options.js";
import { type RetryContext, retrying } from "./failures.js";
import { checkMessages, toDeadLetter } from "./messages.js";
import { describeWrite, rejectedRecords, writePartition } from "./write-partition.js";

const HASH_VALUES = 2 ** 30;

/** The options of `kafkaSink`. */
export interface KafkaSinkOptions<
  K extends KafkaSinkFormat | undefined = undefined,
  V extends KafkaSinkFormat | undefined = undefined,
> extends KafkaConnectionOptions {
  /** The topic to write to. It must exist. */
  readonly topic: string;
  /** The prefix of the producers' transactional ids. It must be unique to the query, and the same after a restart. */
  readonly transactionalId: string;
  /** How batches of records are compressed. The default is "none". */
  readonly compression?: "none" | "gzip" | "snappy" | "lz4" | "zstd" | undefined;
  /** How to encode keys. By default, they must be strings or bytes. */
  readonly key?: K;
  /** How to encode values. By default, they must be strings or bytes. null is a tombstone in every format. */
  readonly value?: V;
}

/** A row for `kafkaSink`. Strings are written as UTF-8. */
export interface KafkaMessage<K = string | Uint8Array, V = string | Uint8Array> {
  /** Selects the Kafka partition, as in Java's producer. Rows without a key are spread over all partitions. */
  readonly key?: K | null | undefined;
  /** null writes a tombstone. */
  readonly value: V | null;
  /** Epoch milliseconds or a Date. The default is the time of the write. */
  readonly timestamp?: number | Date | null | undefined;
  /** An object of names and values, or a list like that of `kafkaSource`, in which a name may repeat. */
  readonly headers?:
    | Readonly<Record<string, string | Uint8Array | null>>
    | readonly { readonly key: string; readonly value: string | Uint8Array | null }[]
    | undefined;
}

/**
 * Creates a sink that writes to a Kafka topic, exactly once for consumers with `isolation.level=read_committed`. A
 * batch is partitioned by key. Each partition is written in one transaction together with the batch's id, so a repeated
 * batch skips the partitions that were committed. It needs the package `@platformatic/kafka` 1 or 2.
 *
 * @throws KAFKA_FAILED from the query, if no broker is reachable, the topic or a permission is missing, or a record is rejected
 * @throws OUTPUT_EXISTS from the query, if the topic has batches that a restored checkpoint lacks
 * @throws INVALID_DATA from the query, if a key or a value does not fit its format and there is no `badRecordSink`
 * @example kafkaSink({ bootstrapServers: "localhost:9092", topic: "views", transactionalId: "view-counter" })
 */
export function kafkaSink<
  const K extends KafkaSinkFormat | undefined = undefined,
  const V extends KafkaSinkFormat | undefined = undefined,
>(options: KafkaSinkOptions<K, V>): Sink<KafkaMessage<Encodable<K>, Encodable<V>>> {
  checkOptions(options, "kafkaSink", [
    ...CONNECTION_OPTIONS,
    "topic",
    "transactionalId",
    "compression",
    "key",
    "value",
  ]);
  const { topic, transactionalId, compression = "none" } = options;
  const cluster = parseCluster(options, "kafkaSink");
  requireText(topic, "kafkaSink: topic");
  requireText(transactionalId, "kafkaSink: transactionalId");
  requireOneOf(compression, "kafkaSink: compression", ["none", "gzip", "snappy", "lz4", "zstd"]);
  const formats = {
    key: parseFormat(options.key, "kafkaSink: key", "sink"),
    value: parseFormat(options.value, "kafkaSink: value", "sink"),
  };
  const contextToClient = new WeakMap<VolleyContext, Resource<KafkaClient>>();

  /** Checks the topic, and finds the brokers and the schemas, once for each run of a query. */
  async function prepare(batchId: number, retry: RetryContext) {
    const client = new KafkaClient(cluster);
    await retrying(cluster, describeWrite({ batchId, topic }), retry, () => client.topics([topic])).finally(() =>
      client.close(),
    );
    const resolve = (field: "key" | "value") =>
      formats[field] &&
      resolveOutputFormat(formats[field], `${topic}-${field}`, { ...retry, timeoutMs: cluster.retryTimeoutMs });
    return { hints: client.hints, key: await resolve("key"), value: await resolve("value") };
  }

  let run: (Awaited<ReturnType<typeof prepare>> & { readonly nextBatch: string }) | undefined;
  let failures = 0;
  const sink: Sink<KafkaMessage<unknown, unknown>> & AttachableSink = {
    storesExactValues: true,
    unkeyed: { name: "kafkaSink", isChangelog: true },
    [DESTINATION]: `kafka ${transactionalId} ${topic}`,
    async addBatch(given, batchId, query) {
      const { context } = given;
      const { queryId, numPartitions, batchTimeMs } = currentQuery(context, "kafkaSink");
      if (query?.isForBadRecords && (formats.key ?? formats.value) !== undefined)
        throw invalidArgument(
          "a kafkaSink for bad records writes their original bytes, so it takes neither key nor value",
        );
      const rdd = query?.isForBadRecords ? (given as RDD<BadStreamRecord>).map(toDeadLetter) : given;
      const warn: Warn = (code, message) =>
        postEvent(context, { kind: "warning", code, message: `kafkaSink ${message}` });
      const retry = { signal: query?.signal, warn };
      const previous = run?.nextBatch === `${queryId} ${batchId}` ? run : undefined;
      const { hints, key, value } = previous ?? (await prepare(batchId, retry));
      const client =
        contextToClient.get(context) ?? context.resource(createClient.bind(undefined, cluster), closeClient);
      contextToClient.set(context, client);
      const [ofKeys, ofValues] = [key, value].map(
        (field) => field && { ...field, schema: writerSchema(rdd, field.schema) },
      );
      const messages = { topic, key: ofKeys, value: ofValues, compression, batchTimeMs };
      // After a restore, empty batches could pass the last written id unnoticed, and later ones would repeat rows.
      const checks = { checksEmptyPartitions: previous === undefined, mayReject: query?.reject !== undefined };
      const target = { ...messages, ...checks, cluster, client, transactionalId, queryId, batchId };
      const write = async (good: RDD<unknown>) => {
        // A repeated batch may be partitioned differently, for example on more cores. Its rows must still fall into the
        // same transactions, or skipping the committed ones would repeat some rows and lose others.
        const rows = (good as RDD<KafkaMessage<unknown, unknown>>)
          .keyBy(hashMessage)
          .partitionBy(numPartitions)
          .values();
        // A task cannot read its rows twice, so the driver repeats the job. The committed partitions are skipped.
        const results = await retrying(cluster, describeWrite(target), retry, async () => {
          const task = writePartition.bind(undefined, { ...target, hints: { ...hints, failures } });
          const results = await rows.mapPartitionsAsync(task).collect();
          if (results.some(({ isSkipped }) => isSkipped)) reportBatch(true);
          const failure = results.find((result) => result.failure !== undefined)?.failure;
          // A partition that has failed may not have looked for its marker.
          if (failure === undefined) {
            reportBatch(false);
            return results;
          }
          failures++;
          throw new Error(failure);
        });
        if (results.some(({ rejectedBytes }) => rejectedBytes !== undefined))
          query.reject!(rows.mapPartitionsWithIndex(rejectedRecords.bind(undefined, messages, results)));
      };
      const prepareTrial = () => ({ attempt: checkMessages.bind(undefined, messages) });
      await writeGoodRows(rdd, query, { destination: topic, prepareTrial, write });
      run = { hints, key, value, nextBatch: `${queryId} ${batchId + 1}` };
    },
  };
  return sink;
}

/**
 * Rows with the same key stay together and in order. The hash is of the field before its encoding, which a new version
 * of the schema could change. Invalid rows are rejected when they are written.
 */
function hashMessage(row: KafkaMessage<unknown, unknown>): number {
  const field = row?.key ?? row?.value ?? undefined;
  if (field === undefined) return 0;
  return partitionOfKey(
    Buffer.from(field instanceof Uint8Array || typeof field === "string" ? (field as string) : formatRow(field)),
    HASH_VALUES,
  );
}
