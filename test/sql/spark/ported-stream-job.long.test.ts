// Needs Java.
/** Runs a ported job over a real broker and over CSV files, and compares its results with those of the original on Spark. */

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import * as F from "volley/sql";
import { consoleSink } from "volley/streaming";
import { publish, readFlights } from "../../../examples/flight-stream.ts";
import { runInSpark } from "../../data/delta/oracles.ts";
import { INSTALL_TIMEOUT_MS, installMaven } from "../../kit/install.ts";
import { type Broker, startBroker } from "../../streaming/kafka/broker.ts";
import { startFixture } from "../fixture.ts";
import { runPySpark } from "./ask-spark.ts";
import {
  backfill,
  createSession,
  dailyDelays,
  FLIGHT,
  parseMessages,
  RULES,
  readMessages,
} from "./ported-stream-job.ts";

const { vc, directory } = await startFixture();
const session = await createSession(vc);
const files = join(directory, "old flights");
const trigger = { availableNow: true } as const;
let broker: Broker;

beforeAll(async () => {
  const flights = readFlights().slice(0, 900);
  mkdirSync(files);
  for (const [name, some] of Object.entries({ "1 of 2.csv": flights.slice(0, 400), "100%.csv": flights.slice(400) })) {
    const lines = some.map(({ id, at, origin, delay }) => [id, at.toISOString(), origin, delay].join());
    writeFileSync(join(files, name), ["id,at,origin,delay", ...lines].join("\n"));
  }
  broker = await startBroker();
  await broker.run("create", "flights");
  const messages = flights.map((flight) => ({ key: flight.origin, value: JSON.stringify(flight) }));
  await publish(vc, { bootstrapServers: broker.address, topic: "flights" }, messages);
  // The broker sets the times of this topic.
  await broker.run("create-stamped", "stamped");
  await publish(vc, { bootstrapServers: broker.address, topic: "stamped" }, messages.slice(0, 5));
  const libraries = dirname(installMaven("spark-kafka", "org.apache.spark:spark-sql-kafka-0-10_2.13:4.3.0"));
  // The other jars are older versions of Spark's own.
  const jars = readdirSync(libraries).filter((name) => /kafka|commons-pool2/.test(name));
  const classPath = jars.map((name) => join(libraries, name)).join(delimiter);
  const given = { classPath, bootstrapServers: broker.address, flight: FLIGHT, rules: RULES };
  runPySpark("ported-stream-job.py", directory, {}, given);
}, INSTALL_TIMEOUT_MS);
afterAll(() => broker.stop());

async function contentsOf(frame: F.DataFrame) {
  return { schema: await frame.schema(), rows: (await frame.collect()).map((row) => JSON.stringify(row)).sort() };
}

async function expectAsInSpark(frame: F.DataFrame, name: string) {
  const expected = await contentsOf(session.read.parquet(join(directory, "spark", name)));
  expect(expected.rows.length).toBeGreaterThan(100);
  await frame.write.parquet(join(directory, "volley", name));
  expect(await contentsOf(session.read.parquet(join(directory, "volley", name)))).toEqual(expected);
}

const messages = () => readMessages(vc, session, broker.address, "flights,stamped");
const totals = () =>
  parseMessages(messages())
    .withColumn("source", () => F.lit("kafka"))
    .transform(dailyDelays);

it("reads Spark's columns from Kafka", async () => {
  const query = await messages().writeStream({ trigger, foreachBatch: (batch) => expectAsInSpark(batch, "messages") });
  await query.awaitTermination();
});

it("has Spark's totals of the stream", async () => {
  const query = await totals().writeStream({
    trigger,
    outputMode: "complete",
    foreachBatch: (batch, batchId) => (batchId === 0 ? expectAsInSpark(batch, "stream") : undefined),
  });
  await query.awaitTermination();
});

it("prints them to the console", async () => {
  const log = vi.spyOn(console, "log").mockImplementation(() => {});
  onTestFinished(() => log.mockRestore());
  const sink = consoleSink({ numRows: 3, truncate: false });
  await (await totals().writeStream({ trigger, outputMode: "complete", sink })).awaitTermination();
  const printed = String(log.mock.calls[0]?.[0]);
  expect(printed).toMatch(/Batch: 0\n.*\n.*\n\| start +\| origin \| source \| flights \| delay \|/);
  expect(printed.match(/^\| 2001-01-0\dT00:00:00.* kafka /gm)).toHaveLength(3);
});

it("has Spark's totals of the backfill, with the name of each file", async () => {
  await expectAsInSpark(backfill(session, files), "backfill");
});

it("merges them into a table whose change feed Spark reads", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const warehouse = join(directory, "tables");
  const path = join(warehouse, "totals");
  const session = await F.SqlSession.create(vc, { warehouse });
  await session.execute(`create table totals (origin string, flights bigint) using delta
    tblproperties (delta.enableChangeDataFeed = true)`);
  await session.execute("insert into totals values ('LAX', 0)");
  const totals = backfill(session, files)
    .groupBy("origin")
    .agg(() => ({ flights: F.sum(F.col("flights")) }));
  await (await F.DeltaTable.forPath(session, path))
    .alias("t")
    .merge(totals.withColumn("data", (c) => F.struct({ flights: c.flights })).alias("s"), "t.origin = s.origin")
    .whenMatchedUpdate({ set: { flights: () => F.col("s.data.flights") } })
    .whenNotMatchedInsertAll()
    .execute();

  const text = `select concat_ws(' ', _change_type, origin, flights) as change from table_changes_by_path('${path}', 2)`;
  const answerTo = join(directory, "changes.json");
  expect(await runInSpark(directory, [{ text, answerTo }])).toEqual([null]);
  const expected = (await totals.collect()).map(
    ({ origin, flights }) => `${origin === "LAX" ? "update_postimage" : "insert"} ${origin} ${flights}`,
  );
  expect(JSON.parse(readFileSync(answerTo, "utf8")).rows.flatMap(Object.values).sort()).toEqual(
    [...expected, "update_preimage LAX 0"].sort(),
  );
});
