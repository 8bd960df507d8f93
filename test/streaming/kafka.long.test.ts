// Needs Java.
/** The Kafka source and sink against a real broker. Kafka's own Java clients write the input and read the output. */

import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import {
  foreachBatch,
  type KafkaMessage,
  type KafkaRecord,
  kafkaSink,
  kafkaSource,
  memorySink,
  memorySource,
  readStream,
} from "volley/streaming";
import { publishFlights, readFlights, trackDelays } from "../../examples/kafka-to-postgres.ts";
import { freePort } from "../kit/free-port.ts";
import { INSTALL_TIMEOUT_MS } from "../kit/install.ts";
import { startPostgres } from "../kit/postgres.ts";
import { strictContext, warningsOf } from "../kit/warnings.ts";
import { backedUpQuery } from "./backed-up-query.ts";
import { type Broker, startBroker } from "./kafka/broker.ts";
import { expectExactlyOnce, KILLS, KILLS_TIMEOUT_MS } from "./kills/kill-loop.ts";
import { AVAILABLE_NOW, allRows, gate, sharedContext, sorted, temporaryDirectories } from "./kit.ts";
import { loadReplacedFile } from "./replaced-file.ts";

const context = sharedContext({ maxTaskAttempts: 1 });
const newDirectory = temporaryDirectories();
const PATIENTLY = { timeout: 50_000, interval: 100 };
let broker: Broker;
beforeAll(async () => {
  broker = await startBroker();
}, INSTALL_TIMEOUT_MS);
afterAll(() => broker.stop());

const range = (from: number, to: number) => Array.from({ length: to - from }, (_, index) => from + index);
const numbersOf = (records: KafkaRecord[]) => records.map(({ value }) => Number(String(value))).sort((a, b) => a - b);

async function transaction(topic: string, from: number, to: number, end: "commit" | "abort"): Promise<void> {
  await broker.run("begin", topic, from, to);
  await broker.run(end);
}

it("reads committed records only, within the limit, and continues after a restart", async () => {
  await broker.run("create", "mixed");
  for (const [index, end] of (["commit", "abort", "commit", "abort", "abort", "commit"] as const).entries())
    await transaction("mixed", index * 10, index * 10 + 10, end);
  await broker.run("begin", "mixed", 60, 70);
  const source = { bootstrapServers: broker.address, subscribe: "mixed", startingOffsets: "earliest" } as const;
  const records = readStream(context(), kafkaSource({ ...source, maxOffsetsPerTrigger: 25 }));
  const sink = memorySink<KafkaRecord>();
  const options = { sink, checkpointLocation: newDirectory() };
  await (await records.writeStream({ ...options, trigger: AVAILABLE_NOW })).awaitTermination();
  const committed = [...range(0, 10), ...range(20, 30), ...range(50, 60)];
  expect(numbersOf(allRows(sink))).toEqual(committed);
  expect(sink.batches.length).toBeGreaterThan(2);

  await broker.run("commit");
  await using _query = await records.writeStream(options);
  await vi.waitFor(() => expect(numbersOf(allRows(sink))).toEqual([...committed, ...range(60, 70)]), PATIENTLY);
  const lines = allRows(sink).map(({ partition, key, timestamp }) => `${partition} ${key} ${timestamp}`);
  expect(sorted(lines)).toEqual(sorted(await broker.run("read", "mixed", "read_committed")));
});

it("fixes the latest offsets at the first start, and reports records that were deleted before it read them", async () => {
  await broker.run("create", "latest");
  await transaction("latest", 0, 10, "commit");
  await broker.run("read", "latest", "read_committed");
  const records = readStream(context(), kafkaSource({ bootstrapServers: [broker.address], subscribe: ["latest"] }));
  const sink = memorySink<KafkaRecord>();
  const options = { sink, checkpointLocation: newDirectory(), trigger: AVAILABLE_NOW };
  const run = async (stream = records) => (await stream.writeStream(options)).awaitTermination();
  await run();
  await transaction("latest", 10, 20, "commit");
  await broker.run("read", "latest", "read_committed");
  await run();
  expect(numbersOf(allRows(sink))).toEqual(range(10, 20));

  await transaction("latest", 20, 40, "commit");
  await broker.run("truncate", "latest");
  await expect(run()).rejects.toMatchObject({
    code: "KAFKA_FAILED",
    message: expect.stringMatching(/offset range.*failOnDataLoss: false/),
  });

  const warnings = warningsOf(context());
  const source = kafkaSource({ bootstrapServers: broker.address, subscribe: "latest", failOnDataLoss: false });
  await run(readStream(context(), source));
  const retained = (await broker.run("read", "latest", "read_committed")).map((line) => Number(line.split(" ")[2]));
  expect(numbersOf(allRows(sink))).toEqual([...range(10, 20), ...retained.filter((n) => n >= 20).sort()]);
  expect(warnings).toEqual([expect.stringContaining('partition 0 of the topic "latest"')]);
});

it("writes a repeated batch once, partitions keys as Java does, and starts over with a new checkpoint", async () => {
  await broker.run("create", "by-java");
  await broker.run("create", "by-volley");
  await transaction("by-java", 0, 20, "commit");
  const source = memorySource<number>();
  source.addData(range(0, 20));
  const messages = readStream(context(), source).map((n) => ({ key: String(n), value: Buffer.from(String(n)) }));
  const sink = kafkaSink({ bootstrapServers: broker.address, topic: "by-volley", transactionalId: "writer" });
  const options = { sink, checkpointLocation: newDirectory(), trigger: AVAILABLE_NOW };
  const failingAfterWrite: typeof sink = {
    async addBatch(...parameters) {
      await sink.addBatch(...parameters);
      throw new Error("crash");
    },
  };
  const first = await messages.writeStream({ ...options, sink: failingAfterWrite });
  await expect(first.awaitTermination()).rejects.toThrow("crash");
  await (await messages.writeStream(options)).awaitTermination();
  const expected = await broker.run("read", "by-java", "read_committed");
  expect(sorted(await broker.run("read", "by-volley", "read_committed"))).toEqual(sorted(expected));

  await (await messages.writeStream({ ...options, checkpointLocation: newDirectory() })).awaitTermination();
  expect(await broker.run("read", "by-volley", "read_committed")).toHaveLength(40);
});

it("kafkaSink loses no row of a file that is replaced while its batch is unfinished, and warns of repeated ones", async () => {
  await broker.run("create", "deliveries");
  const bootstrapServers = broker.address;
  const warnings = warningsOf(context());
  await loadReplacedFile(
    context(),
    newDirectory,
    kafkaSink({ bootstrapServers, topic: "deliveries", transactionalId: "deliveries" }),
  );
  const sink = memorySink<KafkaRecord>();
  const source = kafkaSource({ bootstrapServers, subscribe: "deliveries", startingOffsets: "earliest" });
  await (await readStream(context(), source).writeStream({ sink, trigger: AVAILABLE_NOW })).awaitTermination();
  // Each partition of a batch has its own transaction, and one that was empty takes the new rows before they are read again.
  expect(new Set(allRows(sink).map(({ value }) => String(value)))).toEqual(new Set(["b", "c"]));
  expect(warnings).toContainEqual(expect.stringMatching(/is read again.*repeated rows/));
});

it("writes a repeated batch once although it now has other partitions", async () => {
  await broker.run("create", "repartitioned");
  const source = memorySource<number>();
  source.addData(range(0, 100));
  const sink = kafkaSink({ bootstrapServers: broker.address, topic: "repartitioned", transactionalId: "moved" });
  const options = { checkpointLocation: newDirectory(), trigger: AVAILABLE_NOW };
  const messages = (partitions: number) =>
    readStream(context(), source)
      .transform((rdd) => rdd.repartition(partitions))
      .map((n) => ({ key: n % 2 === 0 ? null : String(n), value: String(n) }));
  const failingAfterWrite = foreachBatch<KafkaMessage>(async (rdd, batchId) => {
    await sink.addBatch(rdd, batchId, undefined as never);
    throw new Error("crash");
  });
  const first = await messages(1).writeStream({ ...options, sink: failingAfterWrite });
  await expect(first.awaitTermination()).rejects.toThrow("crash");
  await (await messages(3).writeStream({ ...options, sink })).awaitTermination();
  const written = await broker.run("read", "repartitioned", "read_committed");
  expect(written.map((line) => Number(line.split(" ")[2])).sort((a, b) => a - b)).toEqual(range(0, 100));
});

it("starts a new topic at its earliest retained offset, and rejects a misspelled or recreated one", async () => {
  const sink = memorySink<KafkaRecord>();
  const options = { sink, checkpointLocation: newDirectory(), trigger: AVAILABLE_NOW };
  const run = async (subscribe: string, failOnDataLoss = true) => {
    const source = kafkaSource({
      bootstrapServers: broker.address,
      subscribe,
      startingOffsets: "earliest",
      failOnDataLoss,
    });
    await (await readStream(context(), source).writeStream(options)).awaitTermination();
  };
  const retained = async (topic: string) =>
    (await broker.run("read", topic, "read_committed")).map((line) => Number(line.split(" ")[2]));
  await expect(run("odl")).rejects.toMatchObject({ code: "KAFKA_FAILED", message: expect.stringContaining("odl") });
  expect(await broker.run("topics")).not.toContain("odl");

  for (const [index, topic] of ["old", "new"].entries()) {
    await broker.run("create", topic);
    await transaction(topic, index * 10, index * 10 + 10, "commit");
    await retained(topic);
  }
  await run("old");
  await broker.run("truncate", "new");
  await run("old,new");
  expect(numbersOf(allRows(sink))).toEqual([...range(0, 10), ...(await retained("new")).sort((a, b) => a - b)]);

  await broker.run("delete", "old");
  await broker.run("create", "old");
  await vi.waitFor(() => expect(run("old,new")).rejects.toThrow("deleted and created again"), PATIENTLY);
  await broker.run("produce", "old", "none", 0, 100, 120);
  await run("old,new", false);
  expect(numbersOf(allRows(sink)).slice(-20)).toEqual(range(100, 120));
});

it("reports a topic that is deleted after a batch was planned, and reads the others if it is told to", async () => {
  for (const [index, topic] of ["kept", "dropped"].entries()) {
    await broker.run("create", topic);
    await broker.run("produce", topic, "none", 0, index * 10, index * 10 + 3);
  }
  const [sink, warnings] = [memorySink<KafkaRecord>(), warningsOf(context())];
  const options = { subscribe: "kept,dropped", startingOffsets: "earliest", failOnDataLoss: false } as const;
  let deletion: Promise<void> | undefined;
  const deleteTopic = async () => {
    await broker.run("delete", "dropped");
    await vi.waitFor(async () => expect(await broker.run("topics")).not.toContain("dropped"), PATIENTLY);
  };
  await using query = await readStream(context(), kafkaSource({ bootstrapServers: broker.address, ...options }))
    .transform((rdd) => (deletion ??= deleteTopic()).then(() => rdd))
    .writeStream({ sink });
  await query.processAllAvailable();
  await broker.run("produce", "kept", "none", 0, 3, 5);
  await vi.waitFor(() => expect(numbersOf(allRows(sink))).toEqual(range(0, 5)), PATIENTLY);
  expect(warnings).toContainEqual(expect.stringContaining('the topic "dropped" was deleted'));
});

it("drops nothing when it replays skewed partitions, and reports their lag", async () => {
  await broker.run("create", "skewed");
  await broker.run("produce", "skewed", "none", 0, 0, 400);
  await broker.run("produce", "skewed", "none", 1, 360, 400);
  const options = { bootstrapServers: broker.address, subscribe: "skewed", maxOffsetsPerTrigger: 110 };
  const sink = memorySink<number>();
  const query = await readStream(context(), kafkaSource({ ...options, startingOffsets: "earliest" }))
    .map((record) => record.timestamp)
    .withWatermark(Number, 0)
    .groupByKey(() => "all")
    .window(130)
    .count()
    .map(({ value }) => value)
    .writeStream({ sink, trigger: AVAILABLE_NOW });
  await query.awaitTermination();
  expect(allRows(sink)).toEqual([130, 130, 160]);
  expect(query.recentProgress.map(({ lag }) => lag)).toEqual([330, 220, 110, 0, 0]);
  expect(query.recentProgress[0]?.lagByPartition).toEqual({ "skewed-0": 300, "skewed-1": 30 });
});

it("reports the records that arrive during a batch as lag, and draining does not move the watermark past them", async () => {
  await broker.run("create", "behind");
  await broker.run("produce", "behind", "none", 0, 0, 10);
  await broker.run("produce", "behind", "none", 1, 90, 100);
  const warnings = warningsOf(context());
  const source = kafkaSource({ bootstrapServers: broker.address, subscribe: "behind", startingOffsets: "earliest" });
  const times = readStream(context(), source).map((record) => record.timestamp);
  const [entered, mayFinish] = [gate(), gate()];
  let first: number[] = [];
  const sink = foreachBatch<number>(async (rdd, batchId) => {
    if (batchId === 0) first = (await rdd.collect()).sort((a, b) => a - b);
    entered.open();
    await mayFinish.opened;
  });
  const query = await times
    .withWatermark(Number, 0, { idleTimeout: 1 })
    .transform((rdd) => rdd)
    .withWatermark(Number, 0)
    .dropDuplicatesWithinWatermark(Number)
    .writeStream({ sink });
  await entered.opened;
  await broker.run("produce", "behind", "none", 0, 10, 15);
  const stopped = query.stop({ drain: true });
  mayFinish.open();
  await stopped;
  expect(query.recentProgress[0]?.lagByPartition).toEqual({ "behind-0": 5 });
  expect(query.lastProgress?.watermark).toBe(first[9]);
  expect(warnings).toEqual([]);

  const mixed = times.transform((rdd) => rdd).withWatermark(Number, 0);
  await (await mixed.writeStream({ sink, trigger: AVAILABLE_NOW })).awaitTermination();
  expect(warnings).toEqual([expect.stringContaining("no watermark per partition for its kafkaSource of behind")]);
});

it("kafkaSink rejects a checkpoint that was restored to an earlier batch", async () => {
  await broker.run("create", "restored");
  const kafka = kafkaSink({ bootstrapServers: broker.address, topic: "restored", transactionalId: "restored" });
  const toMessage = (n: number) => ({ value: `${n}` });
  const { runOriginal, runBackup, runBackupWithoutRows } = await backedUpQuery(
    context(),
    kafka,
    toMessage,
    newDirectory,
  );
  for (let batchesBehind = 1; batchesBehind <= 2; batchesBehind++) {
    await runOriginal();
    await expect(runBackupWithoutRows()).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
    await expect(runBackup()).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
  }
  // The original's last run has read all the input up to 4.
  const written = await broker.run("read", "restored", "read_committed");
  expect(written.map((line) => Number(line.split(" ")[2])).sort()).toEqual(range(0, 5));
});

it("aborts the transaction of a partition that has an invalid row", async () => {
  await broker.run("create", "invalid");
  const source = memorySource<{ value: string }>();
  source.addData([{ value: "a".repeat(200_000) }, { value: "b".repeat(200_000) }, { value: 7 as never }]);
  const sink = kafkaSink({ bootstrapServers: broker.address, topic: "invalid", transactionalId: "invalid" });
  const query = await readStream(context(), source).writeStream({ sink, numPartitions: 1 });
  await expect(query.awaitTermination()).rejects.toMatchObject({ code: "INVALID_DATA" });
  expect(await broker.run("read", "invalid", "read_uncommitted")).toHaveLength(1);
  expect(await broker.run("read", "invalid", "read_committed")).toEqual([]);
});

it("the example kafka-to-postgres keeps the totals of all flights", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const database = await startPostgres();
  onTestFinished(database.stop);
  await database.sql("CREATE TABLE airport_delays (origin text PRIMARY KEY, flights integer, delay_minutes integer)");
  await broker.run("create", "flights");
  await publishFlights(context(), broker.address);
  await broker.run("read", "flights", "read_committed");
  await using query = await trackDelays(await strictContext(), broker.address, database.url, newDirectory());
  await query.processAllAvailable();
  const flights = readFlights();
  const minutes = flights.reduce((sum, { delay }) => sum + delay, 0);
  const totals = await database.sql("SELECT count(*), sum(flights), sum(delay_minutes) FROM airport_delays");
  expect(totals).toBe(`${new Set(flights.map(({ origin }) => origin)).size}|${flights.length}|${minutes}`);
});

it("names an unreachable broker", { timeout: 120_000 }, async () => {
  const bootstrapServers = `127.0.0.1:${await freePort()}`;
  const failure = { code: "KAFKA_FAILED", message: expect.stringContaining(bootstrapServers) };
  const source = memorySource<{ value: string }>();
  source.addData([{ value: "a" }]);
  const sink = kafkaSink({ bootstrapServers, topic: "topic", transactionalId: "id", retryTimeout: "1 second" });
  const writing = await readStream(context(), source).writeStream({ sink });
  const reading = readStream(
    context(),
    kafkaSource({ bootstrapServers, subscribe: "topic", retryTimeout: "1 second" }),
  );
  await expect(reading.writeStream({ sink: memorySink() })).rejects.toMatchObject(failure);
  await expect(writing.awaitTermination()).rejects.toMatchObject(failure);
});

it(`the output topic has every committed row once after ${KILLS} kills`, { timeout: KILLS_TIMEOUT_MS }, async () => {
  await broker.run("create", "input");
  await broker.run("create", "output");
  const topics = { input: "input", output: "output", kafka: broker.address };
  await expectExactlyOnce({
    settings: { ...topics, checkpointLocation: newDirectory(), rowsPerBatch: 50 },
    env: { TMPDIR: newDirectory() },
    async addRows(from, to) {
      await transaction("input", from, from + 3, "abort");
      await transaction("input", from, to, "commit");
    },
    readOutput: async () =>
      (await broker.run("read", "output", "read_committed")).map((line) => line.split(" ")[2] ?? ""),
  });
});
