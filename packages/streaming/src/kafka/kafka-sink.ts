import { checkOptions, partitionOfKey } from "volley/extend";
import { requireText } from "../core/arguments.js";
import { currentQuery } from "../sinks/current-query.js";
import type { Sink } from "../sinks/sink.js";
import { parseList } from "./client.js";
import { writePartition } from "./write-partition.js";

const HASH_VALUES = 2 ** 30;

/** The options of `kafkaSink`. */
export interface KafkaSinkOptions {
  /** Brokers as `host:port`, in an array or separated by commas. */
  readonly bootstrapServers: string | readonly string[];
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
}

/**
 * Creates a sink that writes to a Kafka topic, exactly once for consumers with `isolation.level=read_committed`. A
 * batch is partitioned by key. Each partition is written in one transaction together with the batch's id, so a repeated
 * batch skips the partitions that were committed. It needs the package `@platformatic/kafka` 1.x.
 *
 * @throws KAFKA_FAILED from the query, if no broker is reachable or a record is rejected
 * @throws INVALID_DATA from the query, if a key or a value is neither a string nor bytes
 * @example kafkaSink({ bootstrapServers: "localhost:9092", topic: "views", transactionalId: "view-counter" })
 */
export function kafkaSink(options: KafkaSinkOptions): Sink<KafkaMessage> {
  checkOptions(options, "kafkaSink", ["bootstrapServers", "topic", "transactionalId"]);
  const { topic, transactionalId } = options;
  const servers = parseList(options.bootstrapServers, "kafkaSink: bootstrapServers");
  requireText(topic, "kafkaSink: topic");
  requireText(transactionalId, "kafkaSink: transactionalId");
  return {
    addBatch(rdd, batchId) {
      const { queryId, numPartitions } = currentQuery(rdd.context, "kafkaSink");
      const target = { servers, topic, transactionalId, queryId, batchId };
      // A repeated batch may be partitioned differently, for example on more cores. Its rows must still fall into the
      // same transactions, or skipping the committed ones would repeat some rows and lose others.
      const rows = rdd.keyBy(hashMessage).partitionBy(numPartitions).values();
      return rows.foreachPartitionAsync(writePartition.bind(undefined, target));
    },
  };
}

/** Rows with the same key stay together and in order. Invalid rows are rejected when they are written. */
function hashMessage(row: KafkaMessage): number {
  const field = row?.key ?? row?.value;
  return typeof field === "string" || field instanceof Uint8Array ? partitionOfKey(Buffer.from(field), HASH_VALUES) : 0;
}
