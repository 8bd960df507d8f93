/**
 * The task side of the Kafka sink. Each partition of a batch is one transaction, which also commits the batch's id and
 * time as the offset of a consumer group. A task that finds them there has nothing to do.
 */

import { type PartitionRows, type Resource, type TaskContext, VolleyError } from "volley";
import type { BadStreamRecord } from "../sources/bad-records.js";
import type { BrokerHints, KafkaClient } from "./client.js";
import type { Cluster } from "./connection-options.js";
import { isTransient, kafkaFailure, rootCause } from "./failures.js";
import { type Message, type MessageSettings, partitionOf, sizeOf, toMessages } from "./messages.js";
import { fetchGroupOffsets } from "./offsets.js";
import { Producer } from "./producer.js";
import { encodedSizeOf } from "./record-batch.js";

export interface BatchTarget extends MessageSettings {
  readonly cluster: Cluster;
  readonly client: Resource<KafkaClient>;
  readonly hints: BrokerHints;
  readonly transactionalId: string;
  readonly queryId: string;
  readonly batchId: number;
  readonly batchTimeMs: number;
  /** Whether a partition without rows also checks that its marker is not ahead of the checkpoint. */
  readonly checksEmptyPartitions: boolean;
  /** Whether records that are too large are left out, instead of failing the query. */
  readonly mayReject: boolean;
}

export interface PartitionResult {
  /** The cause of a failure that can be retried. */
  readonly failure?: string;
  /** Whether an earlier attempt has committed the partition. */
  readonly isSkipped?: boolean;
  /**
   * The encoded size of the smallest record that was too large, if there was one. The transaction stores it, so that a
   * repeated batch, which skips the partition, still finds those records.
   */
  readonly rejectedBytes?: number;
  /** The number of the topic's partitions, if a record was too large. */
  readonly partitions?: number;
}

/** Stays well below the default limit of 1 MB for a batch of records. */
const SEND_BYTES = 256 << 10;
const BATCH_ID_BITS = 40;
const BATCH_TIME_BITS = 22;

/** For each client of this slot, the producers whose last transaction has ended as planned, by their group. */
const clientToProducers = new WeakMap<KafkaClient, Map<string, Producer>>();

/** The offset holds both the id and the low bits of the time. Topics have such markers, so the encoding must stay. */
function markerOffset({ batchId, batchTimeMs }: BatchTarget): bigint {
  return (BigInt.asUintN(BATCH_TIME_BITS, BigInt(batchTimeMs)) << BigInt(BATCH_ID_BITS)) + BigInt(batchId) + 1n;
}

export function describeWrite({ batchId, topic }: Pick<BatchTarget, "batchId" | "topic">): string {
  return `write batch ${batchId} to the topic "${topic}"`;
}

export async function writePartition(
  target: BatchTarget,
  rows: PartitionRows<unknown>,
  task: TaskContext,
): Promise<[PartitionResult]> {
  const writer = new PartitionWriter(target, task.partitionId);
  task.addTaskCompletionListener(() => writer.close());
  // An error from reading the rows is the engine's to handle, so only the client's calls are guarded.
  const attempt = (call: () => Promise<PartitionResult | undefined>) =>
    call().catch((error: unknown) => {
      if (!isTransient(error)) throw kafkaFailure(target.cluster, describeWrite(target), error);
      writer.abandon();
      return { failure: rootCause(error) };
    });
  for (const messages of groupMessages(toMessages(target, rows))) {
    task.signal.throwIfAborted();
    const result = await attempt(() => writer.send(messages));
    if (result !== undefined) return [result];
  }
  return [(await attempt(() => writer.finish())) ?? {}];
}

class PartitionWriter {
  readonly #target: BatchTarget;
  readonly #client: KafkaClient;
  readonly #partition: number;
  readonly #groupId: string;
  /** Defined while a transaction is open. */
  #producer: Producer | undefined;
  #sends = 0;
  #rejectedBytes = Number.POSITIVE_INFINITY;

  constructor(target: BatchTarget, partition: number) {
    this.#target = target;
    this.#client = target.client.get();
    this.#client.follow(target.hints);
    this.#partition = partition;
    // A new checkpoint counts batches from 0 again, so it needs a group of its own.
    this.#groupId = `${target.transactionalId}-${target.queryId}-${partition}`;
  }

  /** Returns a result if an earlier attempt has committed the partition. */
  async send(messages: Message[]): Promise<PartitionResult | undefined> {
    const { topic, transactionalId, batchId, compression, mayReject } = this.#target;
    if (this.#producer === undefined) {
      // Keys must follow a topic that gets more partitions.
      await this.#client.topics([topic], { refresh: true });
      const settings = { transactionalId: `${transactionalId}-${this.#partition}`, groupId: this.#groupId, topic };
      const producer = this.#keptProducers.get(this.#groupId) ?? new Producer(this.#client, settings);
      this.#keptProducers.delete(this.#groupId);
      await producer.begin();
      this.#producer = producer;
      const committed = await this.#committedResult(true);
      if (committed !== undefined) return committed;
    }
    const partitions = await this.#countPartitions();
    const spread = (batchId + this.#partition + this.#sends++) % partitions;
    for (const [at, message] of messages.entries())
      message.partition = partitionOf(message, partitions) ?? (spread + at) % partitions;
    for (const message of await this.#producer.send(messages, compression)) {
      const bytes = encodedSizeOf(message, compression);
      if (!mayReject) throw tooLargeError(topic, bytes);
      this.#rejectedBytes = Math.min(this.#rejectedBytes, bytes);
    }
    return undefined;
  }

  async finish(): Promise<PartitionResult | undefined> {
    const producer = this.#producer;
    if (producer === undefined) return this.#target.checksEmptyPartitions ? this.#committedResult(false) : undefined;
    const metadata = Number.isFinite(this.#rejectedBytes) ? String(this.#rejectedBytes) : "";
    await producer.commit(markerOffset(this.#target), metadata);
    this.#producer = undefined;
    this.#keptProducers.set(this.#groupId, producer);
    return this.#resultOf(metadata);
  }

  /** Leaves the transaction to the next attempt, which aborts it. A hung broker would only delay that attempt. */
  abandon(): void {
    this.#producer = undefined;
  }

  async close(): Promise<void> {
    // The task has failed, or has nothing to write. If the abort fails too, the next attempt does it.
    await Promise.allSettled([this.#producer?.end(false)]);
  }

  get #keptProducers(): Map<string, Producer> {
    if (!clientToProducers.has(this.#client)) clientToProducers.set(this.#client, new Map());
    return clientToProducers.get(this.#client)!;
  }

  /** Returns a result if this batch is committed. Throws OUTPUT_EXISTS if a batch that the checkpoint lacks is. */
  async #committedResult(isStable: boolean): Promise<PartitionResult | undefined> {
    const { topic, batchId } = this.#target;
    const { offset, metadata } = (await fetchGroupOffsets(this.#client, this.#groupId, { [topic]: 1 }, isStable))(
      topic,
      0,
    );
    if (offset === markerOffset(this.#target)) return { ...(await this.#resultOf(metadata)), isSkipped: true };
    const lastBatchId = offset <= 0n ? -1 : Number(BigInt.asUintN(BATCH_ID_BITS, offset - 1n));
    if (lastBatchId < batchId) return undefined;
    // A restored checkpoint divides the input into other batches, so skipping them would lose or repeat rows.
    throw new VolleyError(
      "OUTPUT_EXISTS",
      `the topic "${topic}" has batch ${lastBatchId} of this query, which its checkpoint does not record, as after a ` +
        "restore from a backup. To write those rows again, give kafkaSink another transactionalId",
    );
  }

  async #resultOf(metadata: string): Promise<PartitionResult> {
    if (metadata === "") return {};
    if (!this.#target.mayReject) throw tooLargeError(this.#target.topic, Number(metadata));
    return { rejectedBytes: Number(metadata), partitions: await this.#countPartitions() };
  }

  async #countPartitions(): Promise<number> {
    return (await this.#client.topics([this.#target.topic]))[0]!.leaders.length;
  }
}

function tooLargeError(topic: string, bytes: number): VolleyError {
  return new VolleyError(
    "KAFKA_FAILED",
    `a record of ${bytes} bytes is too large for the topic "${topic}". Raise the topic's max.message.bytes, or give ` +
      "writeStream a badRecordSink that can hold it",
  );
}

/** Yields the records that `writePartition` has left out. */
export function* rejectedRecords(
  settings: MessageSettings & { readonly batchTimeMs: number },
  results: readonly PartitionResult[],
  partition: number,
  rows: Iterable<unknown>,
): Generator<BadStreamRecord> {
  const { rejectedBytes, partitions = 1 } = results[partition]!;
  if (rejectedBytes === undefined) return;
  for (const message of toMessages(settings, rows)) {
    const bytes = encodedSizeOf(message, settings.compression);
    if (bytes < rejectedBytes) continue;
    yield {
      key: message.key ?? null,
      value: message.value ?? null,
      topic: settings.topic,
      partition: partitionOf(message, partitions) ?? 0,
      offset: -1,
      timestamp: message.timestamp ?? settings.batchTimeMs,
      headers: Array.from(message.headers ?? [], ([name, value]) => ({ key: String(name), value: value ?? null })),
      error: `the record has ${bytes} bytes, which is too large for the topic's max.message.bytes`,
    };
  }
}

function* groupMessages(all: Iterable<Message>): Generator<Message[]> {
  let messages: Message[] = [];
  let bytes = 0;
  for (const message of all) {
    const size = sizeOf(message);
    if (messages.length > 0 && bytes + size > SEND_BYTES) {
      yield messages;
      messages = [];
      bytes = 0;
    }
    messages.push(message);
    bytes += size;
  }
  if (messages.length > 0) yield messages;
}
