/**
 * The task side of the Kafka sink. Each partition of a batch is one transaction, which also commits the batch id as the
 * offset of a consumer group. A task that finds its batch id there has nothing to do.
 */

import type { Consumer, Message, MessageToProduce, Producer } from "@platformatic/kafka";
import { type PartitionRows, type TaskContext, VolleyError } from "volley";
import { showValue } from "volley/extend";
import { clientOptions, createConsumer, loadKafka, request } from "./client.js";

export interface BatchTarget {
  readonly servers: readonly string[];
  readonly topic: string;
  readonly transactionalId: string;
  readonly queryId: string;
  readonly batchId: number;
}

type Transaction = Awaited<ReturnType<Producer["beginTransaction"]>>;

/** Stays well below the default limit of 1 MB for a batch of records. */
const SEND_BYTES = 256 << 10;
const RECORD_OVERHEAD_BYTES = 32;
/** The broker aborts a transaction that takes longer. Until then, a crashed writer delays readers of committed data. */
const TRANSACTION_TIMEOUT_MS = 5 * 60_000;

export async function writePartition(target: BatchTarget, rows: PartitionRows<unknown>, task: TaskContext) {
  let writer: PartitionWriter | undefined;
  const action = `write batch ${target.batchId} to the topic "${target.topic}"`;
  await request(target.servers, action, async () => {
    for (const messages of groupMessages(target.topic, rows)) {
      if (writer === undefined) {
        const created = new PartitionWriter(target, task.partitionId);
        task.addTaskCompletionListener(() => created.close());
        if (!(await created.begin())) return;
        writer = created;
      }
      await writer.send(messages);
    }
    await writer?.commit();
  });
}

class PartitionWriter {
  readonly #target: BatchTarget;
  readonly #producer: Producer;
  readonly #group: Consumer;
  #transaction: Transaction | undefined;
  #hasSent = false;

  constructor(target: BatchTarget, partition: number) {
    const { servers, transactionalId, queryId } = target;
    this.#target = target;
    this.#producer = new (loadKafka().Producer)({
      ...clientOptions(servers),
      idempotent: true,
      transactionalId: `${transactionalId}-${partition}`,
      timeout: TRANSACTION_TIMEOUT_MS,
      // These values mean that the producer has no earlier identity.
      producerId: -1n,
      producerEpoch: -1,
    });
    // A new checkpoint counts batches from 0 again, so it needs a group of its own.
    this.#group = createConsumer(servers, `${transactionalId}-${queryId}-${partition}`);
  }

  /** Returns false if an earlier attempt has committed the partition. */
  async begin(): Promise<boolean> {
    // This fences earlier attempts and completes or aborts their transaction, so the offset cannot change afterwards.
    this.#transaction = await this.#producer.beginTransaction();
    const { topic, batchId } = this.#target;
    await this.#group.metadata({ topics: [topic], autocreateTopics: true });
    const committed = await this.#group.listCommittedOffsets({ topics: [{ topic, partitions: [0] }] });
    return (committed.get(topic)?.[0] ?? -1n) <= batchId;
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
    const { topic, batchId } = this.#target;
    const coordinatorId = await this.#group.findGroupCoordinator();
    // A commit from outside the group has no generation and no member. The stored offset is `batchId + 1`.
    const consumer = { coordinatorId, groupId: this.#group.groupId, generationId: -1, memberId: "" };
    const marker = { topic, partition: 0, offset: BigInt(batchId), metadata: { consumer } };
    await this.#transaction?.addConsumer(this.#group);
    await this.#transaction?.addOffset(marker as unknown as Message);
    await this.#transaction?.commit();
  }

  async close(): Promise<void> {
    // The task has already failed if there is something to abort. If the abort fails too, the next attempt does it.
    if (this.#hasSent && this.#transaction?.completed === false) await Promise.allSettled([this.#transaction.abort()]);
    await Promise.all([this.#producer.close(), this.#group.close()]);
  }
}

function* groupMessages(topic: string, rows: Iterable<unknown>): Generator<MessageToProduce[]> {
  let messages: MessageToProduce[] = [];
  let bytes = 0;
  for (const row of rows) {
    const message = toMessage(topic, row);
    const size = (message.key?.length ?? 0) + (message.value?.length ?? 0) + RECORD_OVERHEAD_BYTES;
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
  const { key, value } = Object(row) as { key?: unknown; value?: unknown };
  if (value === undefined)
    throw new VolleyError("INVALID_DATA", `kafkaSink takes rows { key?, value }, but ${showValue(row)} has no value`);
  const message: MessageToProduce = { topic };
  if (key !== undefined && key !== null) message.key = toBytes(key, "key");
  if (value !== null) message.value = toBytes(value, "value");
  return message;
}

function toBytes(field: unknown, name: string): Buffer {
  if (typeof field === "string") return Buffer.from(field);
  if (field instanceof Uint8Array) return Buffer.from(field.buffer, field.byteOffset, field.length);
  throw new VolleyError(
    "INVALID_DATA",
    `kafkaSink: a row's ${name} must be a string, bytes or null, not ${showValue(field)}. Convert it with JSON.stringify`,
  );
}
