// Needs Java.
/** Streaming DataFrames against a real broker, with the queries of the recipe "A stream of flights". */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { fromJson, SqlSession } from "volley/sql";
import {
  FLIGHT,
  type Flight,
  type Message,
  publish,
  readFlights,
  readTopic,
  startQueries,
  type Topic,
  toDeliveries,
} from "../../examples/flight-stream.ts";
import { groupOf } from "../docs/examples/kit.ts";
import { INSTALL_TIMEOUT_MS } from "../kit/install.ts";
import { warningsOf } from "../kit/warnings.ts";
import { expectedTables, expectTables } from "./flight-tables.ts";
import { type Broker, startBroker } from "./kafka/broker.ts";
import { AVAILABLE_NOW, sharedContext, sorted, temporaryDirectories } from "./kit.ts";

const VICTIM = fileURLToPath(new URL("kills/flight-victim.ts", import.meta.url));
const context = sharedContext();
const newDirectory = temporaryDirectories();
const flights = readFlights();
let broker: Broker;
beforeAll(async () => {
  broker = await startBroker();
}, INSTALL_TIMEOUT_MS);
afterAll(() => broker.stop());

async function createTopic(topic: string): Promise<Topic> {
  await broker.run("create", topic);
  return { bootstrapServers: broker.address, topic };
}

/** Publishes the messages, and returns the number of partitions that have records once Java's consumer sees all of them. */
async function deliver(topic: Topic, messages: Message[]): Promise<number> {
  await publish(context(), topic, messages);
  return groupOf(await broker.run("read", topic.topic, "read_committed"), (line) => line.split(" ")[0]).size;
}

/** The keys select three different partitions. */
const KEYS = ["f", "a", "b"] as const;
const toMessage = (key: string, flight: Flight | undefined) => ({ key, value: JSON.stringify(flight) });
/** The same last flight in every partition makes the final watermark independent of how the others were spread. */
const inEveryPartition = (flight: Flight | undefined) => KEYS.map((key) => toMessage(key, flight));

/** Each kill follows the start of the first job after that number of commits. Resolves with what it has killed. */
async function runVictim(args: string[], commitsBeforeKill: { executor?: number; driver?: number }): Promise<string[]> {
  const driver = spawn(process.execPath, ["--import", "tsx", VICTIM, ...args], {
    env: { ...process.env, TMPDIR: newDirectory() },
    stdio: ["ignore", "pipe", "inherit"],
  });
  onTestFinished(() => void driver.kill("SIGKILL"));
  const killed: string[] = [];
  let commits = 0;
  createInterface({ input: driver.stdout }).on("line", (line) => {
    const [event, executorPid] = line.split(" ");
    if (event === "commit") commits++;
    if (event !== "job") return;
    for (const [name, after] of Object.entries(commitsBeforeKill)) {
      if (commits < after || killed.includes(name)) continue;
      process.kill(Number(name === "driver" ? driver.pid : executorPid), "SIGKILL");
      killed.push(name);
    }
  });
  const [code, signal] = await once(driver, "close");
  expect(signal ?? code).toBe(killed.includes("driver") ? "SIGKILL" : 0);
  return killed;
}

it("the tables are complete after kills of the driver and of an executor", { timeout: 300_000 }, async () => {
  const topic = await createTopic("flights");
  const warehouse = newDirectory();
  const args = [topic.bootstrapServers, topic.topic, warehouse, newDirectory()];
  // Only the third delivery has late messages. They are days old, so they are late however the batches fall.
  const [first = [], second = [], third = []] = toDeliveries(flights.slice(0, 1500), 500);
  const backlog = [...first, ...second];
  const rest = [...third, ...inEveryPartition(flights[1500])];

  expect(await deliver(topic, backlog)).toBe(3);
  expect(await runVictim(args, { driver: 3 })).toEqual(["driver"]);
  expect(await runVictim(args, { executor: 2 })).toEqual(["executor"]);
  await deliver(topic, rest);
  expect(await runVictim(args, { executor: 1, driver: 3 })).toEqual(["executor", "driver"]);
  await runVictim(args, {});

  const expected = expectedTables([backlog, rest]);
  expect(expected.late.length).toBeGreaterThan(0);
  await expectTables(await SqlSession.create(context(), { warehouse }), expected);
});

it("loses no row of a backlog in which one partition is days behind the others", async () => {
  const topic = await createTopic("skewed");
  const session = await SqlSession.create(context(), { warehouse: newDirectory() });
  const warnings = warningsOf(context());
  const [slow, fast, alsoFast] = KEYS;
  const messages = [
    ...flights.slice(0, 400).map((flight) => toMessage(slow, flight)),
    ...flights.slice(1000, 1400).map((flight) => toMessage(flight.id % 2 === 0 ? fast : alsoFast, flight)),
    ...inEveryPartition(flights[1400]),
  ];
  expect(await deliver(topic, messages)).toBe(3);
  const queries = await startQueries(session, readTopic(context(), topic), newDirectory());
  await Promise.all(queries.map((query) => query.processAllAvailable()));
  for (const query of queries) await query.stop();

  // A row can be late only from the third batch on.
  for (const { recentProgress } of queries) expect(recentProgress.length).toBeGreaterThan(3);
  await expectTables(session, expectedTables([messages]));
  expect(warnings).toEqual([]);
});

it("stops at bad JSON with an error that names the mode, and loses nothing after a restart with it", async () => {
  const topic = await createTopic("malformed");
  const session = await SqlSession.create(context(), { warehouse: newDirectory() });
  const checkpointLocation = newDirectory();
  const run = async (options?: { mode: "PERMISSIVE" }) => {
    const query = await readTopic(context(), topic)
      .map((value) => ({ value }))
      .toDF(session, { value: "varchar" })
      .select((c) => ({ flight: fromJson<Flight>(c.value, FLIGHT, options) }))
      .unnest("flight")
      .withWatermark("at", "1 hour")
      .dropDuplicatesWithinWatermark("id")
      .writeStream({ table: "flights", checkpointLocation, trigger: AVAILABLE_NOW });
    await query.awaitTermination();
  };
  const sent = flights.slice(0, 500);
  const messages = sent.map((flight) => toMessage(flight.origin, flight));
  await deliver(topic, messages.toSpliced(300, 0, { key: "ORD", value: '{"id":' }));

  await expect(run()).rejects.toThrow("PERMISSIVE");
  const savedBefore = await session.table("flights").count();
  expect(savedBefore).toBeGreaterThan(0);
  expect(savedBefore).toBeLessThan(sent.length);

  await run({ mode: "PERMISSIVE" });
  const malformed = { id: null, at: null, origin: null, delay: null };
  expect(sorted(await session.table("flights").collect())).toEqual(sorted([...sent, malformed]));
});
