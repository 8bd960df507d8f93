/**
 * `npm run bench streaming kafka`: the targets of a query that runs as a service, on two brokers. Options:
 * `--records 600000 --seconds 20`. Linux only.
 *
 * - Kafka to windows reaches two thirds of a plain consumer loop's records per CPU second.
 * - At 200 records a second, the median latency from Kafka to Kafka is under 500 ms on an idle machine.
 * - A steady batch opens no connection.
 * - Progress resumes within 60 s of a frozen broker.
 */

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { Consumer, FetchIsolationLevels, Producer } from "@platformatic/kafka";
import { VolleyContext } from "volley";
import { foreachBatch, kafkaSink, kafkaSource, readStream } from "volley/streaming";
import { startCluster } from "../../test/streaming/kafka/broker.ts";
import { usageOfTree } from "../kit/process-tree.ts";

const RECORDS_PER_SECOND = 200;
const WINDOW_MS = 10_000;
const { values } = parseArgs({
  options: { records: { type: "string", default: "600000" }, seconds: { type: "string", default: "20" } },
});
const [records, seconds] = [Number(values.records), Number(values.seconds)];

const cluster = await startCluster();
const vc = await VolleyContext.create({ master: "local[2]", progress: false });
const bootstrapServers = cluster.address;
const client = { clientId: "bench", bootstrapBrokers: bootstrapServers.split(",") };
const producer = new Producer(client);

/** The brokers are children of this process too, so its whole tree cannot be used. */
function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  const executors = vc.driver.executors().flatMap(({ pid }) => (pid === undefined || pid === process.pid ? [] : pid));
  return executors.reduce((sum, pid) => sum + usageOfTree(pid).cpuSeconds, (user + system) / 1e6);
}

/** The first run warms the code up. */
async function recordsPerCpuSecond(run: () => Promise<void>): Promise<number> {
  await run();
  const before = cpuSeconds();
  await run();
  return Math.round(records / (cpuSeconds() - before));
}

async function consume(topic: string, onValue: (value: Buffer) => boolean): Promise<void> {
  const consumer = new Consumer({ ...client, groupId: `bench-${Math.random()}` });
  const options = {
    mode: "earliest",
    autocommit: false,
    maxWaitTime: 100,
    isolationLevel: FetchIsolationLevels.READ_COMMITTED,
  } as const;
  const stream = await consumer.consume({ topics: [topic], ...options });
  for await (const { value } of stream) if (!onValue(value)) break;
  await consumer.close(true);
}

async function plainLoop(): Promise<void> {
  const counts = new Map<string, number>();
  let seen = 0;
  await consume("clicks", (value) => {
    const { page, at } = JSON.parse(String(value));
    const key = `${page} ${Math.floor(at / WINDOW_MS)}`;
    counts.set(key, (counts.get(key) ?? 0) + 1);
    return ++seen < records;
  });
}

async function windows(): Promise<void> {
  const source = kafkaSource({ bootstrapServers, subscribe: "clicks", startingOffsets: "earliest" });
  const query = await readStream(vc, source)
    .map(({ value }) => JSON.parse(String(value)) as { page: string; at: number })
    .withWatermark((click) => click.at, WINDOW_MS)
    .groupByKey((click) => click.page)
    .window(WINDOW_MS)
    .count()
    .writeStream({ sink: foreachBatch((rdd) => rdd.count()), trigger: { availableNow: true } });
  await query.awaitTermination();
}

/** Returns the connections to the brokers' application listeners, including those that were closed in the last minute. */
function connections(): Set<string> {
  const ports = client.bootstrapBrokers.map((address) => Number(address.split(":")[1]));
  const lines = readFileSync("/proc/net/tcp", "utf8")
    .split("\n")
    .map((line) => line.trim().split(/\s+/));
  const toBrokers = lines.filter(([, , remote]) => ports.includes(Number.parseInt(remote?.split(":")[1] ?? "", 16)));
  return new Set(toBrokers.map(([, local, remote]) => `${local} ${remote}`));
}

async function copy() {
  const sink = kafkaSink({ bootstrapServers, topic: "output", transactionalId: "bench" });
  const source = kafkaSource({ bootstrapServers, subscribe: "input" });
  await using query = await readStream(vc, source).writeStream({ sink });
  const latencies: number[] = [];
  const perHalf = seconds * RECORDS_PER_SECOND;
  const consumed = consume("output", (value) => latencies.push(Date.now() - Number(String(value))) < 2 * perHalf);
  const publish = async () => {
    const startMs = Date.now();
    for (let sent = 0; sent < perHalf; sent += 10) {
      await sleep(Math.max(0, startMs + (1000 * sent) / RECORDS_PER_SECOND - Date.now()));
      const messages = Array.from({ length: 10 }, (_, index) => ({
        topic: "input",
        key: Buffer.from(`${sent + index}`),
        value: Buffer.from(`${Date.now()}`),
      }));
      await producer.send({ messages });
    }
  };
  await publish();
  const [before, firstBatchId] = [connections(), query.lastProgress?.batchId ?? 0];
  await publish();
  await consumed;
  const opened = [...connections()].filter((connection) => !before.has(connection)).length;
  const steady = latencies.slice(perHalf).sort((a, b) => a - b);
  return { medianMs: steady[steady.length >> 1]!, opened, batches: query.lastProgress!.batchId - firstBatchId };
}

async function secondsToResume(): Promise<number> {
  const source = kafkaSource({
    bootstrapServers,
    subscribe: "clicks",
    startingOffsets: "earliest",
    maxOffsetsPerTrigger: 30,
  });
  const sink = kafkaSink({ bootstrapServers, topic: "output", transactionalId: "frozen" });
  const checkpointLocation = mkdtempSync(join(tmpdir(), "frozen-"));
  process.once("exit", () => rmSync(checkpointLocation, { recursive: true, force: true }));
  await using query = await readStream(vc, source).writeStream({ sink, checkpointLocation });
  const commits = async (count: number) => {
    const goal = (query.lastProgress?.batchId ?? 0) + count;
    while ((query.lastProgress?.batchId ?? 0) < goal) await (query.isActive ? sleep(20) : query.awaitTermination());
  };
  await commits(5);
  await cluster.signal(1, "SIGSTOP");
  const frozenAt = performance.now();
  // The first commit may be that of a batch which had already been written.
  await commits(2);
  return Math.round((performance.now() - frozenAt) / 1000);
}

try {
  for (const topic of ["clicks", "input", "output"]) await cluster.run("create", topic);
  for (let first = 0; first < records; first += 5000) {
    const messages = Array.from({ length: Math.min(5000, records - first) }, (_, index) => {
      const click = {
        page: `/page/${index % 1000}`,
        user: `user ${first + index}`,
        at: 1_700_000_000_000 + first + index,
      };
      return { topic: "clicks", partition: index % 3, value: Buffer.from(JSON.stringify(click)) };
    });
    await producer.send({ messages });
  }
  const [plain, volley] = [await recordsPerCpuSecond(plainLoop), await recordsPerCpuSecond(windows)];
  console.log(
    `records per CPU second: ${volley}, plain loop ${plain}, ratio ${(volley / plain).toFixed(2)} (target 0.67)`,
  );
  const { medianMs, opened, batches } = await copy();
  console.log(`median latency: ${medianMs} ms (target 500)`);
  console.log(`connections opened by ${batches} steady batches: ${opened} (target 0)`);
  console.log(`progress after a frozen broker: ${await secondsToResume()} s (target 60)`);
} finally {
  await Promise.all([producer.close(), vc.stop(), cluster.stop()]);
}
