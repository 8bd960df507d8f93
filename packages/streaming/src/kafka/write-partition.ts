/**
 * The task side of the Kafka sink. Each partition of a batch is one transaction, which also commits the batch's id and
 * time as the offset of a consumer group. A task that finds them there has nothing to do.
 */

import type { Consumer, Message, MessageToProduce, Producer } from "@platformatic/kafka";
import { type PartitionRows, type TaskContext, VolleyError } from "volley";
import { isRecord, showValue } from "volley/extend";
import { clientOptions, createConsumer, isTransient, kafkaFailure, loadKafka, rootCause } from "./client.js";
import type { Cluster } from "./connection-options.js";

export interface BatchTarget {
  readonly cluster: Cluster;
  readonly topic: string;
  readonly transactionalId: string;
  readonly queryId: string;
  readonly batchId: number;
  readonly batchTimeMs: number;
  /** Whether a partition without rows also checks that its marker is not ahead of the checkpoint. */
  readonly checksEmptyPartitions: boolean;
}

type Transaction = Awaited<ReturnType<Producer["beginTransaction"]>>;

/** Stays well below the default limit of 1 MB for a batch of records. */
const SEND_BYTES = 256 << 10;
const RECORD_OVERHEAD_BYTES = 32;
/** The broker aborts a transaction that takes longer. Until then, a crashed writer delays readers of committed data. */
const TRANSACTION_TIMEOUT_MS = 5 * 60_000;
const BATCH_ID_BITS = 40;
const BATCH_TIME_BITS = 22;

/** The client cannot commit metadata with an offset, so the offset holds both the id and the low bits of the time. */
function markerOffset({ batchId, batchTimeMs }: BatchTarget): bigint {
  return (BigInt.asUintN(BATCH_TIME_BITS, BigInt(batchTimeMs)) << BigInt(BATCH_ID_BITS)) + BigInt(batchId);
}

export function describeWrite({ batchId, topic }: BatchTarget): string {
  return `write batch ${batchId} to the topic "${topic}"`;
}

/** Returns the cause if the write has failed with an error that can be retried, and otherwise nothing. */
export async function writePartition(
  target: BatchTarget,
  rows: PartitionRows<unknown>,
  task: TaskContext,
): Promise<string[]> {
  let writer: PartitionWriter | undefined;
  // An error from reading the rows is the engine's to handle, so only the client's calls are guarded.
  const attempt = async (call: () => Promise<unknown> | undefined) => {
    try {
      await call();
      return [];
    } catch (error) {
      if (isTransient(error)) return [rootCause(error)];
      throw kafkaFailure(target.cluster, describeWrite(target), error);
    }
  };
  const createWriter = () => {
    const created = new PartitionWriter(target, task.partitionId);
    task.addTaskCompletionListener(() => created.close());
    return created;
  };
  for (const messages of groupMessages(target.topic, rows)) {
    let isCommitted = false;
    const failure = await attempt(async () => {
      if (writer === undefined) {
        writer = createWriter();
        isCommitted = !(await writer.begin());
      }
      if (!isCommitted) await writer.send(messages);
    });
    if (isCommitted || failure.length > 0) return failure;
  }
  if (writer === undefined && target.checksEmptyPartitions) return attempt(() => createWriter().isUnwritten());
  return attempt(() => writer?.commit());
}

class PartitionWriter {
  readonly #target: BatchTarget;
  readonly #producer: Producer;
  readonly #group: Consumer;
  #transaction: Transaction | undefined;
  #hasSent = false;

  constructor(target: BatchTarget, partition: number) {
    const { cluster, transactionalId, queryId } = target;
    this.#target = target;
    this.#producer = new (loadKafka().Producer)({
      ...clientOptions(cluster),
      autocreateTopics: true,
      idempotent: true,
      transactionalId: `${transactionalId}-${partition}`,
      timeout: TRANSACTION_TIMEOUT_MS,
      // These values mean that the producer has no earlier identity.
      producerId: -1n,
      producerEpoch: -1,
    });
    // A new checkpoint counts batches from 0 again, so it needs a group of its own.
    this.#group = createConsumer(cluster, `${transactionalId}-${queryId}-${partition}`);
  }

  /** Returns false if an earlier attempt has committed the partition. */
  async begin(): Promise<boolean> {
    // This fences earlier attempts and completes or aborts their transaction, so the offset cannot change afterwards.
    this.#transaction = await this.#producer.beginTransaction();
    return this.isUnwritten();
  }

  /** Returns false if this batch is committed. Throws OUTPUT_EXISTS if a batch that the checkpoint lacks is. */
  async isUnwritten(): Promise<boolean> {
    const { topic, batchId } = this.#target;
    await this.#group.metadata({ topics: [topic], autocreateTopics: true });
    const committed = await this.#group.listCommittedOffsets({ topics: [{ topic, partitions: [0] }] });
    const lastMarker = (committed.get(topic)?.[0] ?? -1n) - 1n;
    if (lastMarker === markerOffset(this.#target)) return false;
    const lastBatchId = lastMarker < 0n ? -1 : Number(BigInt.asUintN(BATCH_ID_BITS, lastMarker));
    if (lastBatchId < batchId) return true;
    // A restored checkpoint divides the input into other batches, so skipping them would lose or repeat rows.
    throw new VolleyError(
      "OUTPUT_EXISTS",
      `the topic "${topic}" has batch ${lastBatchId} of this query, which its checkpoint does not record, as after a ` +
        "restore from a backup. To write those rows again, give kafkaSink another transactionalId",
    );
  }

  async send(messages: MessageToProduce[]): Promise<void> {
    // Keys go to the same partitions as with Java's producer.
    const { compatibilityPartitioner } = loadKafka();
    for (const message of messages)
      if (message.key !== undefined) message.partition = compatibilityPartitioner(message, message.key);
    this.#hasSent = true;
    await this.#transaction?.send({ messages });
  }

  async commit(): Promise<void> {
    const { topic } = this.#target;
    const coordinatorId = await this.#group.findGroupCoordinator();
    // A commit from outside the group has no generation and no member. The client adds 1 to the offset.
    const consumer = { coordinatorId, groupId: this.#group.groupId, generationId: -1, memberId: "" };
    const marker = { topic, partition: 0, offset: markerOffset(this.#target), metadata: { consumer } };
    await this.#transaction?.addConsumer(this.#group);
    await this.#transaction?.addOffset(marker as unknown as Message);
    await this.#transaction?.commit();
  }

  async close(): Promise<void> {
    // The task has already failed if there is something to abort. If the abort fails too, the next attempt does it.
    if (this.#hasSent && this.#transaction?.completed === false) await Promise.allSettled([this.#transaction.abort()]);
    await Promise.allSettled([this.#producer.close(), this.#group.close()]);
  }
}

function* groupMessages(topic: string, rows: Iterable<unknown>): Generator<MessageToProduce[]> {
  let messages: MessageToProduce[] = [];
  let bytes = 0;
  for (const row of rows) {
    const message = toMessage(topic, row);
    let size = (message.key?.length ?? 0) + (message.value?.length ?? 0) + RECORD_OVERHEAD_BYTES;
    if (message.headers instanceof Map)
      for (const [name, value] of message.headers) size += name.length + (value?.length ?? 0);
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

function toMessage(topic: string, row: unknown): MessageToProduce {
  const { key, value, headers } = Object(row) as { key?: unknown; value?: unknown; headers?: unknown };
  if (value === undefined)
    throw new VolleyError("INVALID_DATA", `kafkaSink takes rows { key?, value }, but ${showValue(row)} has no value`);
  const message: MessageToProduce = { topic };
  if (key !== undefined && key !== null) message.key = toBytes(key, "key");
  if (value !== null) message.value = toBytes(value, "value");
  if (headers !== undefined && headers !== null) message.headers = toHeaders(headers);
  return message;
}

/** Each name is a Buffer of its own, so the Map keeps repeated names. The client writes undefined as null. */
function toHeaders(headers: unknown): Map<Buffer, Buffer> {
  if (!Array.isArray(headers) && !isRecord(headers))
    throw new VolleyError("INVALID_DATA", "kafkaSink: a row's headers must be an object or an array of { key, value }");
  const pairs = Array.isArray(headers)
    ? headers.map((header) => [header?.key, header?.value])
    : Object.entries(headers);
  const toValue = (value: unknown) => (value === null ? undefined : toBytes(value, "header value"));
  return new Map(pairs.map(([name, value]) => [toBytes(name, "header key"), toValue(value) as Buffer]));
}

function toBytes(field: unknown, name: string): Buffer {
  if (typeof field === "string") return Buffer.from(field);
  if (field instanceof Uint8Array) return Buffer.from(field.buffer, field.byteOffset, field.length);
  throw new VolleyError(
    "INVALID_DATA",
    `kafkaSink: a row's ${name} must be a string, bytes or null, not ${showValue(field)}. Convert it with JSON.stringify`,
  );
}
