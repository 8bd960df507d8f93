import { checkOptions, partitionOfKey, postEvent } from "volley/extend";
import { requireText } from "../core/arguments.js";
import { currentQuery } from "../sinks/current-query.js";
import { type AttachableSink, DESTINATION, type Sink } from "../sinks/sink.js";
import { retrying } from "./client.js";
import { CONNECTION_OPTIONS, type KafkaConnectionOptions, parseCluster } from "./connection-options.js";
import { describeWrite, writePartition } from "./write-partition.js";

const HASH_VALUES = 2 ** 30;

/** The options of `kafkaSink`. */
export interface KafkaSinkOptions extends KafkaConnectionOptions {
  /** The topic to write to. */
  readonly topic: string;
  /** The prefix of the producers' transactional ids. It must be unique to the query, and the same after a restart. */
  readonly transactionalId: string;
}

/** A row for `kafkaSink`. Strings are written as UTF-8. */
export interface KafkaMessage {
  /** Selects the Kafka partition, as in Java's producer. Rows without a key are spread over all partitions. */
  readonly key?: string | Uint8Array | null | undefined;
  /** null writes a tombstone. */
  readonly value: string | Uint8Array | null;
  /** An object of names and values, or a list like that of `kafkaSource`, in which a name may repeat. */
  readonly headers?:
    | Readonly<Record<string, string | Uint8Array | null>>
    | readonly { readonly key: string; readonly value: string | Uint8Array | null }[]
    | undefined;
}

/**
 * Creates a sink that writes to a Kafka topic, exactly once for consumers with `isolation.level=read_committed`. A
 * batch is partitioned by key. Each partition is written in one transaction together with the batch's id, so a repeated
 * batch skips the partitions that were committed. It needs the package `@platformatic/kafka` 1.x.
 *
 * @throws KAFKA_FAILED from the query, if no broker is reachable or a record is rejected
 * @throws OUTPUT_EXISTS from the query, if the topic has batches that a restored checkpoint lacks
 * @throws INVALID_DATA from the query, if a key or a value is neither a string nor bytes
 * @example kafkaSink({ bootstrapServers: "localhost:9092", topic: "views", transactionalId: "view-counter" })
 */
export function kafkaSink(options: KafkaSinkOptions): Sink<KafkaMessage> {
  checkOptions(options, "kafkaSink", [...CONNECTION_OPTIONS, "topic", "transactionalId"]);
  const { topic, transactionalId } = options;
  const cluster = parseCluster(options, "kafkaSink");
  requireText(topic, "kafkaSink: topic");
  requireText(transactionalId, "kafkaSink: transactionalId");
  let previousBatch: string | undefined;
  const sink: Sink<KafkaMessage> & AttachableSink = {
    [DESTINATION]: `kafka ${transactionalId} ${topic}`,
    async addBatch(rdd, batchId, query) {
      const { queryId, numPartitions, batchTimeMs } = currentQuery(rdd.context, "kafkaSink");
      // After a restore, empty batches could pass the last written id unnoticed, and later ones would repeat rows.
      const checksEmptyPartitions = previousBatch !== `${queryId} ${batchId - 1}`;
      const target = { cluster, topic, transactionalId, queryId, batchId, batchTimeMs, checksEmptyPartitions };
      // A repeated batch may be partitioned differently, for example on more cores. Its rows must still fall into the
      // same transactions, or skipping the committed ones would repeat some rows and lose others.
      const rows = rdd.keyBy(hashMessage).partitionBy(numPartitions).values();
      const failures = rows.mapPartitionsAsync(writePartition.bind(undefined, target));
      const warn = (message: string) =>
        postEvent(rdd.context, { kind: "log", level: "warn", message: `kafkaSink ${message}` });
      // A task cannot read its rows twice, so the driver repeats the job. The committed partitions are skipped.
      await retrying(cluster, describeWrite(target), { signal: query?.signal, warn }, async () => {
        const [failure] = await failures.collect();
        if (failure !== undefined) throw new Error(failure);
      });
      previousBatch = `${queryId} ${batchId}`;
    },
  };
  return sink;
}

/** Rows with the same key stay together and in order. Invalid rows are rejected when they are written. */
function hashMessage(row: KafkaMessage): number {
  const field = row?.key ?? row?.value;
  return typeof field === "string" || field instanceof Uint8Array ? partitionOfKey(Buffer.from(field), HASH_VALUES) : 0;
}
