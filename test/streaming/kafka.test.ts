/** One query on a real Kafka broker, between Kafka's own Java clients. kafka.long.test.ts has the details and the faults. */

import { afterAll, beforeAll, expect, it } from "vitest";
import { kafkaSink, kafkaSource, memorySink, readStream } from "volley/streaming";
import { INSTALL_TIMEOUT_MS } from "../kit/install.ts";
import { type Broker, startBroker } from "./kafka/broker.ts";
import { olderBroker } from "./kafka/older-broker.ts";
import { AVAILABLE_NOW, sharedContext, temporaryDirectories } from "./kit.ts";

const context = sharedContext({ maxTaskAttempts: 1 });
const newDirectory = temporaryDirectories();
let broker: Broker;
beforeAll(async () => {
  broker = await startBroker();
}, INSTALL_TIMEOUT_MS);
afterAll(() => broker.stop());

it("reads the codecs of Java's producer, and copies headers", async () => {
  await broker.run("create", "compressed");
  await broker.run("create", "copied");
  for (const [index, codec] of ["gzip", "snappy", "lz4", "zstd"].entries())
    await broker.run("produce", "compressed", codec, 0, index * 3000, index * 3000 + 3000);
  const bootstrapServers = broker.address;
  const source = kafkaSource({ bootstrapServers, subscribe: "compressed", startingOffsets: "earliest" });
  const sink = kafkaSink({ bootstrapServers, topic: "copied", transactionalId: "copier" });
  await (
    await readStream(context(), source).writeStream({
      sink,
      checkpointLocation: newDirectory(),
      trigger: AVAILABLE_NOW,
    })
  ).awaitTermination();
  const read = async (topic: string) =>
    (await broker.run("read", topic, "read_committed")).map((line) => line.slice(2)).sort();
  const copied = await read("copied");
  expect(copied).toContain("11999 11999 trace=zstd trace=null");
  expect(copied).toEqual(await read("compressed"));

  const mixed = readStream(context(), source).transform((rdd) => rdd.map(({ timestamp }) => Number(timestamp)));
  const query = await mixed
    .withWatermark(Number, 0)
    .dropDuplicatesWithinWatermark(Number)
    .writeStream({ sink: memorySink() });
  await expect(query.awaitTermination()).rejects.toMatchObject({ code: "WATERMARK_MIXES_PARTITIONS" });
});

it("copies a topic with the lowest versions of all requests, and names one that is lower still", async () => {
  for (const topic of ["old", "new"]) await broker.run("create", topic);
  await broker.run("produce", "old", "gzip", 0, 0, 10);
  const lowest = { 0: 7, 1: 12, 2: 4, 3: 10, 8: 7, 9: 7, 10: 2, 22: 2, 24: 1, 25: 1, 26: 1, 28: 3 };
  const copy = async (bootstrapServers: string) => {
    const source = kafkaSource({ bootstrapServers, subscribe: "old", startingOffsets: "earliest", groupId: "old" });
    const sink = kafkaSink({ bootstrapServers, topic: "new", transactionalId: "older" });
    const options = { sink, checkpointLocation: newDirectory(), trigger: AVAILABLE_NOW };
    await (await readStream(context(), source).writeStream(options)).awaitTermination();
  };
  const tooOld = await olderBroker(broker.address, { ...lowest, 3: 8 });
  await expect(copy(tooOld.address)).rejects.toThrow(/10 to 12 of the request metadata.*to 8$/m);
  const { address, usedKeys } = await olderBroker(broker.address, lowest);
  await copy(address);
  expect(await broker.run("read", "new", "read_committed")).toHaveLength(10);
  expect([...usedKeys]).toEqual(expect.arrayContaining(Object.keys(lowest).map(Number)));
});
