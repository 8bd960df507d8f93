/**
 * A transactional producer. A slot keeps it from batch to batch, but must discard it after any failure: only a new epoch
 * fences a request that may still arrive.
 */

import type * as Kafka from "@platformatic/kafka";
import { type Acls, type KafkaClient, loadKafka, responseOf } from "./client.js";
import { protocolErrorsOf } from "./failures.js";
import type { Compression, Message } from "./messages.js";
import { encodeBatch } from "./record-batch.js";

/** The broker aborts a transaction that takes longer. Until then, a crashed writer delays readers of committed data. */
const TRANSACTION_TIMEOUT_MS = 5 * 60_000;
/** A leader that waits for a hung follower answers before the client takes it for hung too. */
const PRODUCE_TIMEOUT_MS = 8000;
const ALL_REPLICAS = -1;
const FENCED_ERRORS = ["PRODUCER_FENCED", "INVALID_PRODUCER_EPOCH", "INVALID_PRODUCER_ID_MAPPING"];
const TOO_LARGE_ERRORS = ["MESSAGE_TOO_LARGE", "RECORD_LIST_TOO_LARGE"];
/** Sequence numbers wrap around here. */
const SEQUENCES = 2 ** 31;

export interface ProducerSettings {
  readonly transactionalId: string;
  /** The group whose offset for partition 0 of the topic each transaction commits. */
  readonly groupId: string;
  readonly topic: string;
}

export class Producer {
  readonly #client: KafkaClient;
  readonly #settings: ProducerSettings;
  readonly #acls: Acls;
  #id = -1n;
  #epoch = -1;
  #topicId: string | undefined;
  readonly #partitionToSequence = new Map<number, number>();
  readonly #transactionPartitions = new Set<number>();

  constructor(client: KafkaClient, settings: ProducerSettings) {
    const { transactionalId, groupId, topic } = settings;
    this.#client = client;
    this.#settings = settings;
    this.#acls = {
      TRANSACTIONAL_ID: `Write on the transactional id "${transactionalId}"`,
      GROUP: `Read on the group "${groupId}"`,
      TOPIC: `Write on the topic "${topic}"`,
    };
  }

  /** Starts a transaction. Afterwards, no earlier attempt with this transactional id can commit anything. */
  async begin(): Promise<void> {
    const { transactionalId, groupId, topic } = this.#settings;
    const addGroup = () =>
      this.#askCoordinator((connection, find) =>
        find("addOffsetsToTxn").api.async(connection, transactionalId, this.#id, this.#epoch, groupId),
      );
    this.#transactionPartitions.clear();
    const topicId = (await this.#client.topics([topic]))[0]!.id;
    try {
      if (topicId === this.#topicId) return void (await addGroup());
    } catch (error) {
      // Another slot has written this partition of a batch since.
      if (!protocolErrorsOf(error).some((id) => FENCED_ERRORS.includes(id))) throw error;
    }
    const identity = await this.#askCoordinator((connection, find) =>
      find("initProducerId").api.async(connection, transactionalId, TRANSACTION_TIMEOUT_MS, -1n, -1),
    );
    this.#id = identity.producerId;
    this.#epoch = identity.producerEpoch;
    this.#topicId = topicId;
    this.#partitionToSequence.clear();
    await addGroup();
  }

  /** Sends messages that have a partition, in order. Returns those that are too large for the topic even on their own. */
  async send(messages: readonly Message[], compression: Compression): Promise<Message[]> {
    const { transactionalId, topic } = this.#settings;
    const used = [...new Set(messages.map(({ partition }) => partition!))];
    const partitions = used.filter((partition) => !this.#transactionPartitions.has(partition));
    if (partitions.length > 0) {
      const transaction = { transactionalId, producerId: this.#id, producerEpoch: this.#epoch, verifyOnly: false };
      // Later versions are for brokers, and need a permission on the cluster.
      await this.#askCoordinator((connection, find) =>
        find("addPartitionsToTxn").api.async(connection, [{ ...transaction, topics: [{ name: topic, partitions }] }]),
      );
      for (const partition of partitions) this.#transactionPartitions.add(partition);
    }
    const { leaders } = (await this.#client.topics([topic]))[0]!;
    const sends = [...new Set(used.map((partition) => leaders[partition]))].map((leader) =>
      this.#produce(
        leader,
        messages.filter(({ partition }) => leaders[partition!] === leader),
        compression,
      ),
    );
    // No request may outlive the call, because the next one could overtake it.
    await Promise.allSettled(sends);
    return (await Promise.all(sends)).flat();
  }

  /** Commits the transaction together with an offset of the group. */
  async commit(offset: bigint, metadata: string): Promise<void> {
    const { transactionalId, groupId, topic } = this.#settings;
    const acls = { ...this.#acls, TOPIC: `Read on the topic "${topic}"` };
    const partitions = [
      { partitionIndex: 0, committedOffset: offset, committedLeaderEpoch: -1, committedMetadata: metadata },
    ];
    // A commit from outside the group has no generation and no member.
    await this.#client.send(await this.#client.coordinator("group", groupId, acls), acls, (connection, find) =>
      find("txnOffsetCommit").api.async(connection, transactionalId, groupId, this.#id, this.#epoch, -1, "", null, [
        { name: topic, partitions },
      ]),
    );
    await this.end(true);
  }

  async end(commits: boolean): Promise<void> {
    await this.#askCoordinator((connection, find) =>
      find("endTxn").api.async(connection, this.#settings.transactionalId, this.#id, this.#epoch, commits),
    );
  }

  /** A batch that is too large is not appended and uses no sequence numbers, so its halves can follow it. */
  async #produce(leader: string | undefined, messages: Message[], compression: Compression): Promise<Message[]> {
    const { transactionalId, topic } = this.#settings;
    const { Writer } = loadKafka();
    const partitionToMessages = new Map<number, Message[]>();
    for (const message of messages) {
      if (partitionToMessages.get(message.partition!)?.push(message) === undefined)
        partitionToMessages.set(message.partition!, [message]);
    }
    const identity = { producerId: this.#id, producerEpoch: this.#epoch };
    const batches = Array.from(partitionToMessages, ([partition, own]) => {
      const firstSequence = this.#partitionToSequence.get(partition) ?? 0;
      return { partition, bytes: encodeBatch(own, compression, { ...identity, firstSequence }) };
    });
    const payload = (isCompact: boolean) => {
      const writer = Writer.create().appendString(transactionalId, isCompact);
      const addBatch = (_: unknown, { partition, bytes }: (typeof batches)[number]) =>
        writer.appendInt32(partition).appendBytes(bytes, isCompact);
      const addTopic = () => writer.appendString(topic, isCompact).appendArray(batches, addBatch, isCompact, isCompact);
      writer
        .appendInt16(ALL_REPLICAS)
        .appendInt32(PRODUCE_TIMEOUT_MS)
        .appendArray([topic], addTopic, isCompact, isCompact);
      return isCompact ? writer.appendTaggedFields() : writer;
    };
    const response = await this.#client.send(leader, this.#acls, (connection, find) =>
      new Promise<Kafka.produceV9.ProduceResponse>((resolve, reject) => {
        const { api, parseResponse } = find("produce");
        // Version 9 has shorter lengths, and tagged fields.
        const isCompact = api.version >= 9;
        connection.send(
          api.key,
          api.version,
          () => payload(isCompact),
          parseResponse,
          isCompact,
          isCompact,
          (error, answer) => (error ? reject(error) : resolve(answer!)),
        );
      }).catch((error: unknown) => {
        if (!protocolErrorsOf(error).every((id) => TOO_LARGE_ERRORS.includes(id))) throw error;
        return responseOf<Kafka.produceV9.ProduceResponse>(error);
      }),
    );
    const tooLarge: Message[] = [];
    for (const { index, errorCode } of response.responses[0]!.partitionResponses) {
      const own = partitionToMessages.get(index)!;
      if (errorCode === 0)
        this.#partitionToSequence.set(index, ((this.#partitionToSequence.get(index) ?? 0) + own.length) % SEQUENCES);
      else if (own.length === 1) tooLarge.push(own[0]!);
      else {
        for (const half of [own.slice(0, own.length >> 1), own.slice(own.length >> 1)])
          tooLarge.push(...(await this.#produce(leader, half, compression)));
      }
    }
    return tooLarge;
  }

  async #askCoordinator<T>(request: Parameters<typeof KafkaClient.prototype.send<T>>[2]): Promise<T> {
    const coordinator = await this.#client.coordinator("transaction", this.#settings.transactionalId, this.#acls);
    return this.#client.send(coordinator, this.#acls, request);
  }
}
