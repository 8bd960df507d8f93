// Needs Java.
/** Two replicated Kafka brokers with SCRAM over TLS, which are restarted, killed and frozen. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { inspect } from "node:util";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { postgresSink } from "volley/postgres";
import {
  type KafkaRecord,
  type KafkaSourceOptions,
  kafkaSink,
  kafkaSource,
  memorySink,
  readStream,
  type Sink,
  type StreamingQuery,
} from "volley/streaming";
import { INSTALL_TIMEOUT_MS } from "../kit/install.ts";
import { startPostgres } from "../kit/postgres.ts";
import { warningsOf } from "../kit/warnings.ts";
import { startCluster } from "./kafka/broker.ts";
import { AVAILABLE_NOW, allRows, sharedContext, temporaryDirectories } from "./kit.ts";

const PASSWORD = "correct-horse-battery";
const PATIENTLY = { timeout: 150_000, interval: 250 };
const range = (from: number, to: number) => Array.from({ length: to - from }, (_, index) => from + index);
const ascending = (numbers: number[]) => numbers.sort((a, b) => a - b);
const numbersOf = (records: KafkaRecord[]) => ascending(records.map(({ value }) => Number(String(value))));
const newDirectory = temporaryDirectories();

async function makesProgress(query: StreamingQuery): Promise<void> {
  const batchId = query.lastProgress?.batchId ?? 0;
  const progress = vi.waitFor(() => expect(query.lastProgress?.batchId).toBeGreaterThan(batchId + 1), PATIENTLY);
  await Promise.race([progress, query.awaitTermination()]);
}

describe("a secured cluster", { timeout: 600_000 }, () => {
  const context = sharedContext({ maxTaskAttempts: 1 });
  const events: string[] = [];
  let cluster: Awaited<ReturnType<typeof startCluster>>;
  beforeAll(async () => {
    context().addListener({ onEvent: (event) => void events.push(JSON.stringify(event)) });
    cluster = await startCluster();
    await cluster.run("user", "volley", PASSWORD);
  }, INSTALL_TIMEOUT_MS);
  afterAll(() => cluster.stop());

  const connection = (password = PASSWORD) => ({
    bootstrapServers: cluster.secureAddress,
    tls: { ca: cluster.ca },
    sasl: { mechanism: "SCRAM-SHA-512", username: "volley", password } as const,
  });
  const records = (subscribe: string, options: Partial<KafkaSourceOptions> = {}) =>
    readStream(context(), kafkaSource({ ...connection(), subscribe, startingOffsets: "earliest", ...options }));
  const replicasOf = async (topic: string) => (await cluster.run("replicas", topic)).map((line) => line.split(" "));
  const inSync = (topic: string) =>
    vi.waitFor(
      async () =>
        expect((await replicasOf(topic)).map(([, count]) => count)).toSatisfy((counts: string[]) =>
          counts.every((count) => count === "2"),
        ),
      PATIENTLY,
    );

  it("reads the four codecs of Java's producer, and stores no credential", async () => {
    await cluster.run("create", "codecs");
    for (const [index, codec] of ["gzip", "snappy", "lz4", "zstd"].entries())
      await cluster.run("produce", "codecs", codec, index % 3, index * 20_000, index * 20_000 + 20_000);
    const [sink, checkpointLocation] = [memorySink<KafkaRecord>(), newDirectory()];
    await (
      await records("codecs").writeStream({ sink, checkpointLocation, trigger: AVAILABLE_NOW })
    ).awaitTermination();
    expect(numbersOf(allRows(sink))).toEqual(range(0, 80_000));
    const stored = readdirSync(checkpointLocation, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => readFileSync(join(entry.parentPath, entry.name), "latin1"));
    expect([...stored, ...events].filter((text) => text.includes(PASSWORD))).toEqual([]);
  });

  it("fails at once for a wrong password or an unknown authority, and does not show the password", async () => {
    const failureOf = (options: Partial<KafkaSourceOptions>) =>
      records("codecs", options)
        .writeStream({ sink: memorySink() })
        .catch((error: unknown) => error);
    const rejected = await failureOf(connection(`${PASSWORD}!`));
    expect(rejected).toMatchObject({ code: "KAFKA_FAILED", message: expect.stringMatching(/authentication/i) });
    expect(inspect(rejected, { depth: 20, showHidden: true })).not.toContain(PASSWORD);
    const untrusted = await failureOf({ tls: true });
    expect(untrusted).toMatchObject({ code: "KAFKA_FAILED", message: expect.stringContaining("certificate") });
    expect(`${rejected} ${untrusted}`).not.toContain("retryTimeout");
  });

  it("an idle query survives elections", async () => {
    await cluster.run("create", "elected");
    const sink = memorySink<KafkaRecord>();
    await using query = await records("elected").writeStream({ sink });
    for (let round = 0; round < 5; round++) {
      await inSync("elected");
      const leaders = await replicasOf("elected");
      await cluster.run("elect", "elected");
      await vi.waitFor(async () => expect(await replicasOf("elected")).not.toEqual(leaders), PATIENTLY);
      await cluster.run("produce", "elected", "none", round % 3, round * 10, round * 10 + 10);
      await query.processAllAvailable();
    }
    expect(numbersOf(allRows(sink))).toEqual(range(0, 50));
  });

  it("fails for records that retention has deleted, or warns and continues", async () => {
    await cluster.run("create", "expiring");
    await cluster.run("produce", "expiring", "none", 0, 0, 10);
    const sink = memorySink<KafkaRecord>();
    const options = { sink, checkpointLocation: newDirectory(), trigger: AVAILABLE_NOW };
    const run = async (failOnDataLoss: boolean) =>
      (await records("expiring", { failOnDataLoss }).writeStream(options)).awaitTermination();
    await run(true);
    await cluster.run("produce", "expiring", "none", 0, 10, 20);
    await cluster.run("configure", "expiring", "retention.ms", 1000);
    await vi.waitFor(
      async () => expect(await cluster.run("read", "expiring", "read_committed")).toEqual([]),
      PATIENTLY,
    );
    await cluster.run("configure", "expiring", "retention.ms", -1);
    await cluster.run("produce", "expiring", "none", 0, 20, 30);
    await expect(run(true)).rejects.toThrow("failOnDataLoss: false");
    const warnings = warningsOf(context());
    await run(false);
    expect(numbersOf(allRows(sink))).toEqual([...range(0, 10), ...range(20, 30)]);
    expect(warnings).toEqual([expect.stringContaining("offset range 10 to 19")]);
  });

  it("writes every record once while a broker is killed, a broker is frozen and PostgreSQL restarts", async () => {
    const total = 30_000;
    const database = await startPostgres();
    onTestFinished(database.stop);
    await database.sql("CREATE TABLE numbers (n integer)");
    for (const topic of ["source", "copy"]) await cluster.run("create", topic);
    for (const partition of range(0, 3))
      await cluster.run("produce", "source", "lz4", partition, (partition * total) / 3, ((partition + 1) * total) / 3);
    const kafka = kafkaSink({ ...connection(), topic: "copy", transactionalId: "survivor" });
    const postgres = postgresSink<{ n: number }>({ url: database.url, table: "numbers" });
    const sink: Sink<KafkaRecord> = {
      async addBatch(rdd, ...batch) {
        await kafka.addBatch(rdd, ...batch);
        await postgres.addBatch(
          rdd.map(({ value }) => ({ n: Number(String(value)) })),
          ...batch,
        );
      },
    };
    const options = { sink, checkpointLocation: newDirectory() };
    const warnings = warningsOf(context());
    const query = await records("source", { maxOffsetsPerTrigger: 20 }).writeStream(options);
    await makesProgress(query);

    await cluster.signal(2, "SIGKILL");
    await makesProgress(query).finally(() => cluster.start(2));
    for (const topic of ["source", "copy", "__consumer_offsets", "__transaction_state"]) await inSync(topic);
    // The freeze comes second, because a broker that has just thawed still reports its replicas as in sync.
    await cluster.signal(1, "SIGSTOP");
    await makesProgress(query).finally(() => cluster.signal(1, "SIGCONT"));
    await database.restart(() =>
      vi.waitFor(() => expect(warnings).toContainEqual(expect.stringContaining("postgresSink is retrying")), PATIENTLY),
    );
    await makesProgress(query);
    await query.stop();

    await (await records("source").writeStream({ ...options, trigger: AVAILABLE_NOW })).awaitTermination();
    for (const topic of ["source", "copy"]) await inSync(topic);
    const written = await cluster.run("read", "copy", "read_committed");
    expect(ascending(written.map((line) => Number(line.split(" ")[2])))).toEqual(range(0, total));
    expect(await database.sql("SELECT count(*), count(DISTINCT n) FROM numbers")).toBe(`${total}|${total}`);
    expect(warnings.filter((warning) => warning.includes("cache()"))).toEqual([]);
  });

  it("leaves the slots to other jobs during an outage that begins in a batch", async () => {
    await cluster.run("create", "stalled");
    for (const partition of range(0, 3))
      await cluster.run("produce", "stalled", "lz4", partition, 10 * partition, 10 * partition + 10);
    let killed: Promise<unknown> | undefined;
    const stream = records("stalled").transform((rows) => {
      killed ??= Promise.all([1, 2].map((node) => cluster.signal(node, "SIGKILL")));
      return rows.map(({ value }) => Number(String(value)));
    });
    const sink = memorySink<number>();
    const query = await stream.writeStream({ sink, trigger: AVAILABLE_NOW });
    await expect.poll(() => events.join()).toContain("will repeat reading and computing batch 0");
    expect(await context().range(0, 10).count()).toBe(10);
    await killed;
    for (const node of [2, 1]) cluster.start(node);
    await query.awaitTermination();
    expect(ascending(sink.batches.flatMap(({ rows }) => rows))).toEqual(range(0, 30));
    await inSync("stalled");
  });

  it("copies every record once through a rolling restart and a full outage", async () => {
    const total = 30_000;
    for (const topic of ["input", "output"]) await cluster.run("create", topic);
    for (const partition of range(0, 3))
      await cluster.run("produce", "input", "lz4", partition, (partition * total) / 3, ((partition + 1) * total) / 3);
    const sink = kafkaSink({ ...connection(), topic: "output", transactionalId: "copier" });
    const checkpointLocation = newDirectory();
    const slow = await records("input", { maxOffsetsPerTrigger: 20 }).writeStream({ sink, checkpointLocation });
    const impatient = await records("output", { retryTimeout: "5 seconds" }).writeStream({ sink: memorySink() });
    await makesProgress(slow);
    for (const node of [1, 2]) {
      await cluster.signal(node, "SIGTERM");
      await makesProgress(slow);
      cluster.start(node);
      for (const topic of ["input", "output"]) await inSync(topic);
    }
    await cluster.run("elect", "output");
    await makesProgress(slow);

    for (const node of [1, 2]) await cluster.signal(node, "SIGTERM");
    await expect(impatient.awaitTermination()).rejects.toThrow("retryTimeout");
    for (const node of [2, 1]) cluster.start(node);
    await makesProgress(slow);
    await slow.stop({ drain: true });
    expect(slow.lastProgress?.lag).toBeGreaterThan(0);

    await (await records("input").writeStream({ sink, checkpointLocation, trigger: AVAILABLE_NOW })).awaitTermination();
    const written = await cluster.run("read", "output", "read_committed");
    expect(ascending(written.map((line) => Number(line.split(" ")[2])))).toEqual(range(0, total));
    expect(events.filter((text) => text.includes(PASSWORD))).toEqual([]);
  });
});
