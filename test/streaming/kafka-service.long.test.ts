// Needs Java.
/** Permissions, consumer groups, typed records, dead letters and tables, on one broker. */

import { execFile } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { inspect, promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import type { BadRecord } from "volley";
import {
  type BadStreamRecord,
  type DataStream,
  foreachBatch,
  type KafkaMessage,
  type KafkaSourceOptions,
  kafkaSink,
  kafkaSource,
  memorySink,
  memorySource,
  readStream,
  type Sink,
  schemaRegistry,
  type WriteStreamOptions,
} from "volley/streaming";
import { z } from "zod";
import { mirrorCustomers } from "../../examples/debezium-to-postgres.ts";
import { KafkaClient } from "../../packages/streaming/src/kafka/client.ts";
import { INSTALL_TIMEOUT_MS, installPython } from "../kit/install.ts";
import { startPostgres } from "../kit/postgres.ts";
import { PACKAGE_ENTRY, ScriptProcess } from "../kit/script-process.ts";
import { strictContext, warningsOf, warningWith } from "../kit/warnings.ts";
import { type Broker, startBroker } from "./kafka/broker.ts";
import { captureChanges } from "./kafka/debezium.ts";
import { REGISTRY_LOGIN, startRegistry } from "./kafka/registry.ts";
import { AVAILABLE_NOW, allRows, sharedContext, sorted, temporaryDirectories } from "./kit.ts";

const context = sharedContext({ maxTaskAttempts: 1 });
const newDirectory = temporaryDirectories();
const PATIENTLY = { timeout: 50_000, interval: 100 };
let broker: Broker;
beforeAll(async () => {
  broker = await startBroker();
}, INSTALL_TIMEOUT_MS);
afterAll(() => broker.stop());

const from = (subscribe: string) => ({
  bootstrapServers: broker.address,
  subscribe,
  startingOffsets: "earliest" as const,
});
const to = (topic: string) => ({ bootstrapServers: broker.address, topic, transactionalId: topic });
const range = (start: number, end: number) => Array.from({ length: end - start }, (_, index) => start + index);
const numbers = (topic: string, options: Partial<KafkaSourceOptions> = {}) =>
  readStream(context(), kafkaSource({ ...from(topic), ...options })).map(({ value }) => Number(String(value)));

async function run<T>(stream: DataStream<T>, options: Partial<WriteStreamOptions<T>> = {}): Promise<T[]> {
  const sink = memorySink<T>();
  await (await stream.writeStream({ sink, trigger: AVAILABLE_NOW, ...options })).awaitTermination();
  return allRows(sink);
}

async function write<T>(sink: Sink<T>, rows: T[], options: Partial<WriteStreamOptions<T>> = {}): Promise<void> {
  const source = memorySource<T>();
  source.addData(rows);
  await run(readStream(context(), source), { sink, ...options });
}

async function create(...topics: string[]): Promise<void> {
  for (const topic of topics) await broker.run("create", topic);
}

describe("the client", () => {
  it("turns to the second bootstrap broker if the first one hangs", async () => {
    await create("second");
    await broker.run("produce", "second", "none", 0, 0, 3);
    const hung = createServer((socket) => socket.on("error", () => {}).resume()).listen(0, "127.0.0.1");
    onTestFinished(() => void hung.close());
    await once(hung, "listening");
    const bootstrapServers = [`127.0.0.1:${(hung.address() as { port: number }).port}`, broker.address];
    expect(await run(numbers("second", { bootstrapServers }))).toEqual([0, 1, 2]);
  });

  it.each([
    ["WRITE TOPIC no-write", "no-write", 'Write on the topic "no-write"'],
    ["WRITE TRANSACTIONAL_ID no-id", "no-id", 'Write on the transactional id "no-id-'],
    ["READ GROUP no-group", "no-group", 'Read on the group "no-group-'],
    ["READ TOPIC no-read", "no-read", 'Read on the topic "no-read"'],
  ])("names the ACL that the sink lacks after %s is denied", async (acl, topic, message) => {
    await broker.run("deny", acl);
    await create(topic);
    await expect(write(kafkaSink(to(topic)), [{ value: "a" }])).rejects.toThrow(message);
  });

  it("closes a connection that has been idle for nine minutes, and opens another one when needed", async () => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const client = new KafkaClient({ servers: [broker.address], tls: undefined, sasl: undefined, retryTimeoutMs: 0 });
    onTestFinished(() => {
      client.close();
      vi.useRealTimers();
    });
    const request = () =>
      client.send(broker.address, {}, async (connection, find) => {
        await find("metadata").api.async(connection, [], false, false);
        return connection.socket;
      });
    const waitMinutes = (minutes: number) => vi.advanceTimersByTime(minutes * 60_000);
    const socket = await request();
    waitMinutes(8);
    expect(await request()).toBe(socket);
    waitMinutes(8);
    expect(socket.destroyed).toBe(false);
    waitMinutes(1);
    expect(socket.destroyed).toBe(true);
    expect((await request()).destroyed).toBe(false);
  });

  it("creates no topic", async () => {
    await expect(write(kafkaSink(to("misspelt")), [{ value: "a" }])).rejects.toThrow('"misspelt" does not exist');
    expect(await broker.run("topics")).not.toContain("misspelt");
  });

  it.each(["gzip", "snappy", "lz4"] as const)("writes %s and timestamps that Java reads", async (compression) => {
    await create(compression);
    const times = [1_700_000_000_000, 5, new Date(86_400_000), 1_700_000_000_001];
    await write(
      kafkaSink({ ...to(compression), compression }),
      times.map((timestamp) => ({ key: "k", value: "v", timestamp })),
    );
    expect((await broker.run("times", compression)).map(Number)).toEqual(times.map(Number));
    expect(
      (await run(readStream(context(), kafkaSource(from(compression))))).map(({ timestamp }) => timestamp),
    ).toEqual(times.map(Number));
  });
});

describe("a quota", () => {
  // Without retries, a throttle that is taken for a failure ends the query.
  const once = { retryTimeout: 0 };
  const kilobytes = (count: number) => range(0, count).map((n) => ({ key: "k", value: String(n).padEnd(1000) }));

  async function limit(quota: string, bytesPerSecond: number): Promise<void> {
    await broker.run("quota", quota, bytesPerSecond);
    onTestFinished(async () => void (await broker.run("quota", quota)));
  }

  it("only slows the source down", async () => {
    await create("slow-reads");
    await write(kafkaSink({ ...to("slow-reads"), compression: "none" }), kilobytes(15_000));
    await limit("consumer_byte_rate", 1_000_000);
    expect(await run(numbers("slow-reads", once))).toEqual(range(0, 15_000));
  });

  it("only slows the sink down, even if a throttle is longer than the silence of a hung broker", async () => {
    await create("slow-writes");
    await limit("producer_byte_rate", 10_000);
    await write(kafkaSink({ ...to("slow-writes"), ...once, compression: "none" }), kilobytes(240));
    expect(await broker.run("read", "slow-writes", "read_committed")).toHaveLength(240);
  });
});

describe("offsets", () => {
  beforeAll(async () => {
    await create("offsets");
    await broker.run("produce", "offsets", "none", 0, 0, 10);
    await broker.run("produce", "offsets", "none", 1, 10, 12);
  });

  it("takes over from a group, and commits to it", async () => {
    const warnings = warningsOf(context());
    await broker.run("seek", "billing", "offsets", 0, 7);
    expect(sorted(await run(numbers("offsets", { groupId: "billing", startingOffsets: "committed" })))).toEqual(
      sorted(range(7, 12)),
    );
    expect(sorted(await broker.run("group", "billing"))).toEqual(["offsets-0 10", "offsets-1 2", "offsets-2 0"]);
    expect(warnings).toEqual([warningWith("STREAM_STARTS_EMPTY", "starts offsets-1 at the earliest record")]);
  });

  it("starts at its group's offsets by default, or at the end if the group has none", async () => {
    await broker.run("seek", "waiting", "offsets", 0, 8);
    await broker.run("seek", "waiting", "offsets", 1, 2);
    expect(await run(numbers("offsets", { groupId: "waiting", startingOffsets: undefined }))).toEqual([8, 9]);
    expect(await run(numbers("offsets", { groupId: "unknown", startingOffsets: undefined }))).toEqual([]);
  });

  it("takes over from an offset inside an open transaction", async () => {
    await create("open");
    await broker.run("begin", "open", 0, 30);
    for (const partition of range(0, 3)) await broker.run("seek", "eager", "open", partition, 2);
    const streams = [{ groupId: "eager", startingOffsets: undefined }, { startingOffsets: { open: [2, 2, 2] } }].map(
      (options) => ({ stream: numbers("open", options), checkpointLocation: newDirectory() }),
    );
    for (const { stream, checkpointLocation } of streams) expect(await run(stream, { checkpointLocation })).toEqual([]);
    await broker.run("commit");
    const records = (await broker.run("read", "open", "read_committed")).map((line) => line.split(" ").map(Number));
    const later = range(0, 3).flatMap((partition) => records.filter(([of]) => of === partition).slice(2));
    for (const { stream, checkpointLocation } of streams)
      expect(sorted(await run(stream, { checkpointLocation }))).toEqual(sorted(later.map(([, key]) => key)));
  });

  it("only warns if it cannot commit to the group", async () => {
    await broker.run("deny", "READ", "GROUP", "forbidden");
    const warnings = warningsOf(context());
    expect(await run(numbers("offsets", { groupId: "forbidden", maxOffsetsPerTrigger: 6 }))).toHaveLength(12);
    expect(warnings).toEqual([expect.stringContaining('Read on the group "forbidden"')]);
  });

  it("starts at a time or at given offsets", async () => {
    expect(await run(numbers("offsets", { startingOffsets: new Date(11) }))).toEqual([11]);
    expect(await run(numbers("offsets", { startingOffsets: { offsets: [9, -2, -1] } }))).toEqual([9, 10, 11]);
    await expect(run(numbers("offsets", { startingOffsets: { offsets: [9] } }))).rejects.toThrow("has 3 partitions");
  });

  it("splits an open batch that no sink has seen", async () => {
    const [sink, checkpointLocation] = [memorySink<number>(), newDirectory()];
    await expect(
      run(
        numbers("offsets").map(() => JSON.parse("{")),
        { checkpointLocation },
      ),
    ).rejects.toThrow("JSON");
    await run(numbers("offsets", { maxOffsetsPerTrigger: 5 }), { sink, checkpointLocation });
    expect(sink.batches.map(({ rows }) => rows.length)).toEqual([5, 5, 2]);
    expect(sorted(allRows(sink))).toEqual(sorted(range(0, 12)));
  });
});

describe("typed records", () => {
  let server: Awaited<ReturnType<typeof startRegistry>>;
  let python: (...command: string[]) => Promise<string>;
  const registry = () => schemaRegistry({ url: server.url, ...REGISTRY_LOGIN });
  beforeAll(async () => {
    server = await startRegistry();
    const programs = installPython(
      "confluent-kafka",
      "confluent-kafka[avro,protobuf,json,schemaregistry]",
      "grpcio-tools",
    );
    const script = fileURLToPath(new URL("kafka/serializers.py", import.meta.url));
    python = async (...command) =>
      (
        await promisify(execFile)(join(programs, "python"), [
          script,
          broker.address,
          server.url,
          newDirectory(),
          ...command,
        ])
      ).stdout;
    await create("avro", "damaged", "protobuf", "json");
    await python("write");
  }, INSTALL_TIMEOUT_MS);
  afterAll(() => server.stop());

  const FIRST = {
    id: 2n ** 53n + 1n,
    total: "-19.99",
    at: new Date("2026-01-02T03:04:05.123Z"),
    day: new Date("1969-12-31"),
    state: "PAID",
    tags: new Map<string, unknown>([
      ["__proto__", 1],
      ["b", "x"],
      ["c", null],
    ]),
    sizes: [1.5],
    raw: Buffer.from([0, 255]),
    parent: null,
  };
  const SECOND = { ...FIRST, id: -(2n ** 63n), tags: new Map(), sizes: [], parent: FIRST };

  it("waits for a registry that is down or rejects the credentials, and never takes that for a bad record", async () => {
    const badRecordSink = memorySink<BadStreamRecord>();
    const values = (options: object, retryTimeout: number) => {
      const value = { format: "avro", registry: schemaRegistry({ url: server.url, ...options }) } as const;
      return run(readStream(context(), kafkaSource({ ...from("avro"), value, retryTimeout })), { badRecordSink });
    };
    const failure = await values({ username: "app", password: "wrong-secret" }, 300).catch((error: unknown) => error);
    expect(failure).toMatchObject({ code: "SCHEMA_REGISTRY_FAILED", message: expect.stringContaining("401") });
    expect(inspect(failure, { depth: 20 })).not.toMatch(new RegExp(`wrong-secret|${btoa("app:wrong-secret")}`));
    await expect(values({ ...REGISTRY_LOGIN, url: `${server.url}/wrong` }, 300)).rejects.toThrow("Check the URL");

    Object.assign(server, { outage: 503, paths: [] });
    const waiting = values({ token: () => "token-7\n" }, 60_000);
    await vi.waitFor(() => expect(server.paths.length).toBeGreaterThan(2), PATIENTLY);
    server.outage = 0;
    expect(await waiting).toHaveLength(3);
    expect(allRows(badRecordSink)).toEqual([]);
  });

  it("prints a warning while a task waits for the registry", async () => {
    const directory = newDirectory();
    const path = join(directory, "query.mjs");
    writeFileSync(
      path,
      `import { VolleyContext } from ${JSON.stringify(PACKAGE_ENTRY)};
      import * as streaming from ${JSON.stringify(join(PACKAGE_ENTRY, "../libraries/streaming.js"))};
      const vc = await VolleyContext.create({ master: "local[1]" });
      const registry = streaming.schemaRegistry(${JSON.stringify({ url: server.url, ...REGISTRY_LOGIN })});
      const source = streaming.kafkaSource({ ...${JSON.stringify(from("avro"))}, value: { format: "avro", registry } });
      const options = { sink: streaming.memorySink(), trigger: ${JSON.stringify(AVAILABLE_NOW)} };
      await (await streaming.readStream(vc, source).writeStream(options)).awaitTermination();
      await vc.stop();`,
    );
    server.outage = 503;
    onTestFinished(() => void Object.assign(server, { outage: 0 }));
    const script = new ScriptProcess(path, [], directory, 60_000, () => {});
    script.child.stderr!.on("data", (text) => {
      if (String(text).includes("is retrying")) server.outage = 0;
    });
    expect(await script.ended).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/kafkaSource is retrying.*503/),
    });
  });

  it("keeps a registered schema that has every field of the zod schema, and otherwise registers a version", async () => {
    await create("evolving");
    const versionAfter = async (shape: z.ZodRawShape, row: Record<string, unknown>) => {
      const value = { format: "avro", registry: registry(), schema: z.object(shape) } as const;
      await write(kafkaSink({ ...to("evolving"), value }), [{ value: row }]);
      const headers = { authorization: "Bearer token-7" };
      const latest = await fetch(`${server.url}/subjects/evolving-value/versions/latest`, { headers });
      return ((await latest.json()) as { version: number }).version;
    };
    const [id, text] = [z.int32(), z.string().optional()];
    expect(await versionAfter({ id, note: text }, { id: 1, note: "a" })).toBe(1);
    expect(await versionAfter({ id }, { id: 2 })).toBe(1);
    expect(await versionAfter({ id, city: text }, { id: 3, city: "Oslo" })).toBe(2);
    expect((await python("read", "evolving", "3")).trim().split("\n").sort()).toEqual([
      '{"id": 1, "note": "a"}',
      '{"id": 2, "note": null}',
      '{"id": 3, "city": "Oslo"}',
    ]);
  });

  it("registers a JSON schema for its rows, and warns while the registry is down", async () => {
    await create("derived-json");
    const warnings = warningsOf(context());
    const value = { format: "json", registry: registry(), schema: z.object({ id: z.number() }) } as const;
    server.outage = 503;
    onTestFinished(() => void Object.assign(server, { outage: 0 }));
    const writing = write(kafkaSink({ ...to("derived-json"), value }), [{ value: { id: 7 } }]);
    await vi.waitFor(() => expect(warnings).toEqual([expect.stringMatching(/kafkaSink is retrying.*503/)]), PATIENTLY);
    server.outage = 0;
    await writing;
    const headers = { authorization: "Bearer token-7" };
    const latest = await fetch(`${server.url}/subjects/derived-json-value/versions/latest`, { headers });
    const { schema, schemaType } = (await latest.json()) as { schema: string; schemaType: string };
    expect([schemaType, JSON.parse(schema)]).toMatchObject(["JSON", { properties: { id: { type: "number" } } }]);

    const records = await run(readStream(context(), kafkaSource({ ...from("derived-json"), value })));
    expect(records.map((record) => record.value)).toEqual([{ id: 7 }]);
  });

  it("reads Confluent's Avro as plain data that can be shuffled", async () => {
    const avro = { format: "avro", registry: registry() } as const;
    const records = readStream(context(), kafkaSource({ ...from("avro"), key: avro, value: avro }));
    const rows = await run(records.transform((rdd) => rdd.sortBy(({ offset }) => offset)));
    expect(rows.map(({ key, value }) => [key, value])).toEqual([
      [7n, FIRST],
      [null, SECOND],
      [null, null],
    ]);

    const schema = z.object({ at: z.iso.datetime(), total: z.number() });
    const typed = await run(readStream(context(), kafkaSource({ ...from("avro"), value: { ...avro, schema } })));
    expect(typed[0]?.value?.at).toBe("2026-01-02T03:04:05.123456Z");
    expect(typed[0]?.value?.total).toBe(-19.99);
  });

  it("reads Confluent's Protobuf and JSON", async () => {
    const badRecords = context().collectionAccumulator<BadRecord>();
    const source = kafkaSource({
      ...from("protobuf"),
      value: { format: "protobuf", registry: registry() },
      badRecords,
    });
    const unset = { at: null, place: null, rank: null, note: null, card: null, token: null };
    expect(await run(readStream(context(), source).map(({ value }) => value))).toEqual([
      {
        ...{ event_id: -(2n ** 53n) - 1n, big: 2n ** 64n - 1n, kind: "BUY", at: FIRST.at, place: { city: "Oslo" } },
        ...{
          names: new Map([
            [-5n, "a"],
            [12_345_678n, "b"],
          ]),
          deltas: [-1, 2],
          rank: 0,
          note: "",
        },
        ...{ card: null, token: Buffer.from([1]), text: "complete" },
      },
      { event_id: 0n, big: 0n, kind: "VIEW", names: new Map(), deltas: [], text: "", ...unset },
      { n: 3 },
    ]);
    expect(badRecords.value).toMatchObject([{ path: "protobuf-0", offset: 3 }]);

    const value = { format: "json", registry: registry(), schema: z.object({ id: z.bigint(), at: z.date() }) } as const;
    const [item] = await run(readStream(context(), kafkaSource({ ...from("json"), value })));
    expect(item?.value).toEqual({ id: FIRST.id, at: FIRST.at });
  });

  it("writes Avro that Confluent reads, with a registered or a derived schema", async () => {
    await write(kafkaSink({ ...to("avro"), value: { format: "avro", registry: registry() } }), [{ value: SECOND }]);
    const lines = (await python("read", "avro", "4")).trim().split("\n");
    const exact = lines
      .filter((line) => line.includes("-9223372036854775808"))
      .map((line) => line.replaceAll(/\.123\d+/g, ""));
    expect(exact).toEqual([exact[0], exact[0]]);
    const misfit = write(kafkaSink({ ...to("avro"), value: { format: "avro", registry: registry() } }), [
      { value: { ...FIRST, total: "0.001" } },
    ]);
    await expect(misfit).rejects.toMatchObject({ code: "INVALID_DATA", message: expect.stringContaining('"total"') });

    await create("derived");
    const total = z.string().meta({ decimal: { precision: 9, scale: 2 } });
    const schema = z.object({
      id: z.bigint(),
      total,
      at: z.date(),
      note: z.string().optional(),
      sizes: z.array(z.int32()),
    });
    const sink = kafkaSink({ ...to("derived"), value: { format: "avro", registry: registry(), schema } });
    await write(sink, [{ value: { id: FIRST.id, total: "1.28", at: FIRST.at, sizes: [1] } }]);
    expect((await python("read", "derived", "1")).trim()).toBe(
      '{"id": 9007199254740993, "total": "1.28", "at": "2026-01-02 03:04:05.123000+00:00", "note": null, "sizes": [1]}',
    );
  });

  it("gives bad records to their sink exactly once, with their bytes and their origin", async () => {
    await create("dead");
    const value = { format: "avro", registry: registry(), schema: z.object({ id: z.bigint().positive() }) } as const;
    const ids = readStream(context(), kafkaSource({ ...from("damaged"), value })).map((record) => record.value?.id);
    await expect(run(ids)).rejects.toThrow(/partition 0, offset 1: .*magic byte.*badRecordSink/s);

    const dead = kafkaSink(to("dead"));
    const crashing: Sink<BadStreamRecord> = {
      addBatch: async (...batch) => {
        await dead.addBatch(...batch);
        throw new Error("crash");
      },
    };
    const checkpointLocation = newDirectory();
    await expect(run(ids, { checkpointLocation, badRecordSink: crashing })).rejects.toThrow("crash");
    expect(await run(ids, { checkpointLocation, badRecordSink: dead })).toEqual([FIRST.id]);
    const originals = await run(readStream(context(), kafkaSource(from("damaged"))));
    const letters = (await run(readStream(context(), kafkaSource(from("dead"))))).map(({ value, headers }) => {
      const origin = Object.fromEntries(headers.map((header) => [header.key, String(header.value)]));
      expect(value).toEqual(originals[Number(origin["volley.offset"])]?.value);
      return `${origin["volley.offset"]} ${origin["volley.topic"]} ${origin["volley.error"]}`;
    });
    const reasons = [
      /^1 damaged .*magic byte/,
      /^2 .*id 12345/,
      /^3 .*(truncated|union)/,
      /^4 .*(items|union)/,
      /^5 .*field "id"/,
    ];
    expect(letters.sort()).toEqual(reasons.map((reason) => expect.stringMatching(reason)));
  });

  it("stops at a batch of a hundred records that are all bad", async () => {
    await create("wrong");
    await broker.run("produce", "wrong", "none", 0, 0, 100);
    const records = (maxOffsetsPerTrigger: number) =>
      readStream(
        context(),
        kafkaSource({
          ...from("wrong"),
          value: { format: "json", schema: z.object({}) },
          badRecords: "skip",
          maxOffsetsPerTrigger,
        }),
      );
    const checkpointLocation = newDirectory();
    await expect(run(records(100), { checkpointLocation })).rejects.toThrow("all 100 records");
    expect(await run(records(99), { checkpointLocation })).toEqual([]);
  });
});

it("a record that is too large goes to badRecordSink, also if the query crashes after the transaction", async () => {
  await broker.run("create", "small");
  await broker.run("configure", "small", "max.message.bytes", 2000);
  const rows = range(0, 40).map((n) => ({
    key: "k",
    value: n % 20 === 7 ? "x".repeat(3000 + n) : String(n).padEnd(100, "."),
    headers: { row: String(n) },
  }));
  await vi.waitFor(() => expect(write(kafkaSink(to("small")), [rows[7]!])).rejects.toThrow("too large"), PATIENTLY);
  const before = (await broker.run("read", "small", "read_committed")).length;

  const source = memorySource<KafkaMessage>();
  source.addData(rows);
  const options = { sink: kafkaSink(to("small")), checkpointLocation: newDirectory() };
  const crashing = foreachBatch(() => Promise.reject(new Error("crash")));
  await expect(run(readStream(context(), source), { ...options, badRecordSink: crashing })).rejects.toThrow("crash");
  const badRecordSink = memorySink<BadStreamRecord>();
  await run(readStream(context(), source), { ...options, badRecordSink });
  expect(allRows(badRecordSink).map(({ value }) => String(value))).toEqual([rows[7]!.value, rows[27]!.value]);
  expect(allRows(badRecordSink)[0]!.headers.map(({ key, value }) => `${key}=${value}`)).toContain("row=7");
  const written = (await broker.run("read", "small", "read_committed")).slice(before).map((line) => line.split(" ")[2]);
  expect(written).toEqual(rows.map(({ value }) => value).filter((value) => value.length === 100));
});

it("a row that cannot be encoded goes to badRecordSink", async () => {
  await create("encoded");
  const badRecordSink = memorySink<BadStreamRecord>();
  await write(kafkaSink(to("encoded")), [{ value: "1" }, { value: "\ud83d" }, { value: "2", timestamp: 0.5 }], {
    badRecordSink,
  });
  expect(await run(numbers("encoded"))).toEqual([1]);
  expect(allRows(badRecordSink).map(({ error }) => /surrogate|timestamp/.exec(error)?.[0])).toEqual([
    "surrogate",
    "timestamp",
  ]);
});

it("a join reads its table's topic from the start to the end before the stream", async () => {
  await create("names", "visits");
  await broker.run("produce", "names", "none", 0, 0, 30);
  await broker.run("produce", "visits", "none", 0, 28, 32);
  const text = { format: "string" } as const;
  const source = kafkaSource({
    bootstrapServers: broker.address,
    subscribe: "names",
    key: text,
    value: text,
    maxOffsetsPerTrigger: 10,
  });
  const names = readStream(context(), source).toTable(
    ({ key }) => key,
    ({ value }) => value,
  );
  expect(sorted(await run(numbers("visits").join(names, { key: String })))).toEqual([
    [28, "28"],
    [29, "29"],
  ]);
});

it("the recipe mirrors the events of Debezium's own engine into PostgreSQL", {
  timeout: INSTALL_TIMEOUT_MS,
}, async () => {
  const { url, sql, stop } = await startPostgres("-c wal_level=logical");
  onTestFinished(stop);
  await sql(`CREATE TABLE customers (id bigint PRIMARY KEY, name text, email text, born date, profile jsonb, photo bytea);
    CREATE SCHEMA source; CREATE TABLE source.customers (LIKE customers INCLUDING ALL);
    INSERT INTO source.customers VALUES (1, 'ada', NULL, '1815-12-10', '{"n": 9007199254740993}', '\\x00ff')`);
  await create("shop.public.customers");
  const debezium = captureChanges(url);
  onTestFinished(debezium.stop);
  const publish = async (count: number) => write(kafkaSink(to("shop.public.customers")), await debezium.take(count));
  await publish(1);
  // Such values are stored apart from their row, and an update that leaves them unchanged does not log them.
  const large = "(SELECT string_agg(md5(n::text), '') FROM generate_series(1, 1000) n)";
  await sql(`INSERT INTO source.customers VALUES
      (9007199254740993, 'bob', ${large}, '2026-01-05', to_jsonb(${large}), decode(${large}, 'hex')), (3, 'cy', '', NULL, 'null', NULL);
    UPDATE source.customers SET name = name || '2'`);
  await publish(5);
  await using query = await mirrorCustomers(await strictContext(), broker.address, url, newDirectory());
  const expectCopy = async () => {
    const rowsOf = (table: string) => sql(`SELECT id, name, born, md5(each::text) FROM ${table} each ORDER BY id`);
    await query.processAllAvailable();
    expect(await rowsOf("customers")).toBe(await rowsOf("source.customers"));
  };
  await expectCopy();
  await sql("DELETE FROM source.customers WHERE id = 1; UPDATE source.customers SET born = born + 1");
  await publish(4);
  await expectCopy();
  await sql("TRUNCATE source.customers");
  await publish(1);
  // A function's failure is not a bad record.
  await expect(query.awaitTermination()).rejects.toMatchObject({
    code: "USER_FUNCTION_FAILED",
    message: expect.stringContaining("truncated"),
  });
});
