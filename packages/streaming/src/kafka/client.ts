/**
 * Connections to the brokers of one cluster. It uses the connections and requests of the optional peer, but not its
 * clients: they keep asking a broker that hangs, and choose request versions that only brokers may send.
 */

import { isIP } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type * as Kafka from "@platformatic/kafka";
import { TaskContext, VolleyError } from "volley";
import { requirePeer } from "volley/extend";
import { INT32_MAX } from "volley/internal";
import type { Cluster } from "./connection-options.js";
import { isTransient, missingAcl, protocolErrorsOf, unknownTopic } from "./failures.js";
import { askVersions, type RequestFinder } from "./request-versions.js";

export const READ_UNCOMMITTED = 0;
export const READ_COMMITTED = 1;

/** A broker that sends nothing for this long while a request is waiting counts as hung. */
const SILENCE_SECONDS = 10;
/** Brokers close idle connections after ten minutes. This also frees the connections of a query that has ended. */
const IDLE_CLOSE_MS = 9 * 60_000;
/** A coordinator gives these answers while it finishes the previous transaction, which takes a few milliseconds. */
const BUSY_ERRORS = ["CONCURRENT_TRANSACTIONS", "UNSTABLE_OFFSET_COMMIT", "COORDINATOR_LOAD_IN_PROGRESS"];
const BUSY_DELAYS_MS = [5, 10, 20, 40, 80, 160, 320, 640, 1280];
const DEFAULT_PORT = 9092;
const UNKNOWN_TOPIC = 3;
const TOPIC_AUTHORIZATION_FAILED = 29;
const COORDINATOR_TYPES = { group: 0, transaction: 1 };

export function loadKafka(): typeof Kafka {
  return requirePeer("@platformatic/kafka", "Kafka in volley/streaming");
}

export interface Topic {
  /** A recreated topic has another id. */
  readonly id: string;
  /** The leader of each partition, as `host:port`, if it has one. */
  readonly leaders: readonly (string | undefined)[];
  readonly leaderEpochs: readonly number[];
}

/** What the driver's client knows about the brokers. It spares each slot the wait for a broker that hangs. */
export interface BrokerHints {
  /** Those that are most likely to answer come first. */
  readonly addresses: readonly string[];
  /** Changes with each failure on the driver, after which leaders may have changed. */
  readonly failures: number;
}

/** The permissions that a request needs, by the kind of resource, for the error message. */
export type Acls = Partial<Record<"TOPIC" | "GROUP" | "TRANSACTIONAL_ID", string>>;

export interface Throttled {
  readonly throttleTimeMs: number;
}

type Request<T> = (connection: Kafka.Connection, find: RequestFinder) => Promise<T>;

export class KafkaClient {
  /** The number of requests that have failed. */
  failures = 0;
  readonly #cluster: Cluster;
  /** The bootstrap servers and the discovered brokers. One that fails moves to the end. */
  #addresses: string[];
  readonly #addressToConnection = new Map<string, { connection: Kafka.Connection; opened: Promise<RequestFinder> }>();
  readonly #nameToTopic = new Map<string, Topic>();
  /** The topics whose leaders are still believed. */
  readonly #freshTopics = new Set<string>();
  readonly #keyToCoordinator = new Map<string, string>();
  /** Until when each broker reads no requests from this client, because it has exceeded a quota (KIP-219). */
  readonly #addressToThrottleEndMs = new Map<string, number>();
  readonly #closing = new AbortController();
  #hintedFailures: number | undefined;
  #idleTimer: NodeJS.Timeout | undefined;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#addresses = [...cluster.servers];
  }

  get hints(): BrokerHints {
    return { addresses: [...this.#addresses], failures: this.failures };
  }

  /** Whether a broker has ever throttled this client. */
  get hasQuota(): boolean {
    return this.#addressToThrottleEndMs.size > 0;
  }

  follow({ addresses, failures }: BrokerHints): void {
    if (failures === this.#hintedFailures) return;
    // A client that has had failures of its own knows better which brokers to avoid.
    const ordered = this.failures === 0 ? [...addresses, ...this.#addresses] : [...this.#addresses, ...addresses];
    this.#addresses = [...new Set(ordered)];
    this.#hintedFailures = failures;
    this.forgetLeaders();
  }

  /** Makes the next requests look up their leaders and coordinators again. */
  forgetLeaders(): void {
    this.#freshTopics.clear();
    this.#keyToCoordinator.clear();
  }

  /** Sends a request to one broker. If the result has a `throttleTimeMs`, the next request to that broker waits so long. */
  async send<T>(address: string | undefined, acls: Acls, request: Request<T>): Promise<T> {
    for (let attempt = 0; ; attempt++) {
      try {
        if (address === undefined) throw new Error("a partition has no leader");
        return await this.#exchange(address, request);
      } catch (error) {
        const errors = protocolErrorsOf(error);
        if (errors.length > 0 && errors.every((id) => BUSY_ERRORS.includes(id)) && attempt < BUSY_DELAYS_MS.length) {
          await sleep(BUSY_DELAYS_MS[attempt]);
          continue;
        }
        if (isTransient(error)) this.failures++;
        this.forgetLeaders();
        const denied = Object.entries(acls).find(([kind]) => errors.includes(`${kind}_AUTHORIZATION_FAILED`));
        throw denied === undefined ? error : missingAcl(denied[1]);
      }
    }
  }

  /** Returns the leaders of topics that exist. It never creates a topic. */
  async topics(names: readonly string[], { refresh = false } = {}): Promise<Topic[]> {
    if (refresh || !names.every((name) => this.#freshTopics.has(name)))
      await this.#askAny({}, (...to) => this.#describe(names, ...to));
    return names.map((name) => this.#nameToTopic.get(name)!);
  }

  /** Returns the address of the coordinator of a consumer group or a transactional id. */
  async coordinator(type: keyof typeof COORDINATOR_TYPES, key: string, acls: Acls): Promise<string> {
    const known = this.#keyToCoordinator.get(`${type} ${key}`);
    if (known !== undefined) return known;
    const { coordinators } = await this.#askAny(acls, (connection, find) =>
      find("findCoordinator").api.async(connection, COORDINATOR_TYPES[type], [key]),
    );
    const address = addressOf(coordinators[0]!);
    this.#keyToCoordinator.set(`${type} ${key}`, address);
    return address;
  }

  close(): void {
    this.#closing.abort();
    clearTimeout(this.#idleTimer);
    this.#disconnectAll();
  }

  async #describe(names: readonly string[], connection: Kafka.Connection, find: RequestFinder): Promise<Throttled> {
    // A response with an error for one topic or partition still describes the others.
    const { brokers, topics, throttleTimeMs } = await find("metadata")
      .api.async(connection, [...names], false, false)
      .catch(responseOf<Kafka.metadataV12.MetadataResponse>);
    const idToAddress = new Map(brokers.map((broker) => [broker.nodeId, addressOf(broker)]));
    const discovered = [...idToAddress.values()];
    const kept = this.#addresses.filter(
      (address) => discovered.includes(address) || this.#cluster.servers.includes(address),
    );
    // A fenced broker is left out of the response, and may be the only one that is up later.
    const others = this.#addresses.filter((address) => !kept.includes(address)).slice(0, discovered.length + 1);
    this.#addresses = [...new Set([...kept, ...discovered, ...others])];
    for (const { name, errorCode, topicId, partitions } of topics) {
      if (errorCode === UNKNOWN_TOPIC) throw unknownTopic(name!);
      if (errorCode === TOPIC_AUTHORIZATION_FAILED) throw missingAcl(`Describe on the topic "${name}"`);
      if (errorCode !== 0) throw new (loadKafka().ProtocolError)(errorCode);
      partitions.sort((a, b) => a.partitionIndex - b.partitionIndex);
      const known = this.#nameToTopic.get(name!);
      // A broker that was frozen still names the old leaders, whose shorter logs would look like a loss of records.
      if (known?.id === topicId && known.leaderEpochs.some((epoch, at) => epoch > (partitions[at]?.leaderEpoch ?? -1)))
        throw new Error(`the broker has outdated metadata of the topic "${name}"`);
      const leaders = partitions.map(({ leaderId }) => idToAddress.get(leaderId));
      this.#nameToTopic.set(name!, {
        id: topicId,
        leaders,
        leaderEpochs: partitions.map(({ leaderEpoch }) => leaderEpoch),
      });
      this.#freshTopics.add(name!);
    }
    return { throttleTimeMs };
  }

  /** Tries the brokers in turn until one answers. */
  async #askAny<T>(acls: Acls, request: Request<T>): Promise<T> {
    const addresses = [...this.#addresses];
    for (const address of addresses.slice(0, -1)) {
      try {
        return await this.send(address, acls, request);
      } catch (error) {
        if (!isTransient(error)) throw error;
      }
    }
    return this.send(addresses.at(-1), acls, request);
  }

  async #exchange<T>(address: string, request: Request<T>): Promise<T> {
    await this.#awaitThrottle(address);
    if (this.#closing.signal.aborted) throw new VolleyError("CANCELLED", "the connection to Kafka was closed");
    this.#idleTimer ??= setTimeout(() => this.#disconnectAll(), IDLE_CLOSE_MS).unref();
    this.#idleTimer.refresh();
    const { connection, opened } = this.#connect(address);
    let watchdog: NodeJS.Timeout | undefined;
    // Counting ticks, instead of measuring time, does not blame the broker for a pause of this thread.
    const silence = new Promise<never>((_, reject) => {
      let silentSeconds = 0;
      let bytesRead = connection.socket?.bytesRead;
      watchdog = setInterval(() => {
        // The answer to an earlier request on this connection may have started a throttle.
        const isSilent = connection.socket?.bytesRead === bytesRead && this.#remainingThrottleMs(address) <= 0;
        silentSeconds = isSilent ? silentSeconds + 1 : 0;
        bytesRead = connection.socket?.bytesRead;
        if (silentSeconds >= SILENCE_SECONDS)
          reject(new Error(`${address} has not answered for ${SILENCE_SECONDS} seconds`));
      }, 1000);
    });
    try {
      const response = await Promise.race([opened.then((find) => request(connection, find)), silence]);
      this.#noteThrottle(address, response);
      return response;
    } catch (error) {
      this.#noteThrottle(address, Object(error).response);
      const hasAnswered = connection.isConnected() && (protocolErrorsOf(error).length > 0 || !isTransient(error));
      if (!hasAnswered) {
        this.#disconnect(address, connection);
        if (this.#addresses.includes(address))
          this.#addresses = [...this.#addresses.filter((other) => other !== address), address];
      }
      throw error;
    } finally {
      clearInterval(watchdog);
    }
  }

  #noteThrottle(address: string, response: unknown): void {
    const { throttleTimeMs = 0 } = Object(response) as Partial<Throttled>;
    if (throttleTimeMs > Math.max(0, this.#remainingThrottleMs(address)))
      this.#addressToThrottleEndMs.set(address, performance.now() + throttleTimeMs);
  }

  #remainingThrottleMs(address: string): number {
    return (this.#addressToThrottleEndMs.get(address) ?? 0) - performance.now();
  }

  /** A throttle can last minutes, so the wait ends with the client or the running task. */
  async #awaitThrottle(address: string): Promise<void> {
    const remainingMs = this.#remainingThrottleMs(address);
    if (remainingMs <= 0) return;
    const signal = AbortSignal.any([this.#closing.signal, TaskContext.get()?.signal ?? []].flat());
    await sleep(remainingMs, undefined, { signal }).catch((cause: unknown) => {
      throw new VolleyError("CANCELLED", "the wait for Kafka's quota was cancelled", { cause });
    });
  }

  #connect(address: string) {
    const existing = this.#addressToConnection.get(address);
    if (existing !== undefined) return existing;
    const { tls, sasl } = this.#cluster;
    const [, host = address, port = DEFAULT_PORT] = /^\[?(.*?)\]?(?::(\d+))?$/.exec(address) ?? [];
    const connection = new (loadKafka().Connection)("volley", {
      connectTimeout: SILENCE_SECONDS * 1000,
      // A large response may take long on a slow network, so only silence ends a request.
      requestTimeout: INT32_MAX,
      ...(tls && {
        tls: tls as NonNullable<Kafka.ConnectionOptions["tls"]>,
        // Hosted clusters route connections by the server name, which must not be an IP address.
        tlsServerName: tls.servername ?? isIP(host) === 0,
      }),
      ...(sasl && { sasl }),
    });
    const connected = connection.connect(host, Number(port)) as Promise<void>;
    const entry = { connection, opened: connected.then(() => askVersions(loadKafka(), connection)) };
    // A request keeps the process alive by its watchdog, and an idle connection must not.
    connection.socket?.unref();
    const forget = () => this.#disconnect(address, connection);
    connection.on("error", forget).on("close", forget);
    this.#addressToConnection.set(address, entry);
    return entry;
  }

  /** Fails the connection's pending requests. A hung broker would never complete an orderly close. */
  #disconnect(address: string, connection: Kafka.Connection): void {
    if (this.#addressToConnection.get(address)?.connection !== connection) return;
    this.#addressToConnection.delete(address);
    connection.close(() => {});
    connection.socket?.destroy();
  }

  #disconnectAll(): void {
    for (const [address, { connection }] of this.#addressToConnection) this.#disconnect(address, connection);
  }
}

export function createClient(cluster: Cluster): KafkaClient {
  return new KafkaClient(cluster);
}

export function closeClient(client: KafkaClient): void {
  client.close();
}

/** Returns the response that a request has failed with, or throws the error if there is none. */
export function responseOf<T>(error: unknown): T {
  const { response } = Object(error) as { response?: T };
  if (response === undefined) throw error;
  return response;
}

function addressOf({ host, port }: { readonly host: string; readonly port: number }): string {
  return isIP(host) === 6 ? `[${host}]:${port}` : `${host}:${port}`;
}
