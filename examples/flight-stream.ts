/**
 * Keeps two named tables up to date from a stream of real flights: the flights, and the delays per airport and hour.
 *
 * The flights arrive as JSON messages, some of which are malformed, repeated or late. Without arguments they arrive as files.
 * With the address of Kafka brokers, they go through the topic "flights", which must exist and be empty.
 */
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { VolleyContext } from "volley";
import * as F from "volley/sql";
import { type DataStream, fileSource, iterableSource, kafkaSink, kafkaSource, readStream } from "volley/streaming";
import { datasetFile } from "./data/vega.ts";

export interface Flight {
  id: number;
  at: Date;
  origin: string;
  /** In minutes. */
  delay: number | null;
}

export interface Message {
  key: string;
  value: string;
}

export interface Topic {
  bootstrapServers: string;
  topic: string;
}

export const FLIGHT = "id int, at timestamp, origin string, delay int";

export function parseFlights(messages: F.DataFrame<{ value: string | null }>) {
  return messages
    .select((c) => ({ flight: F.fromJson<Flight>(c.value, FLIGHT, { mode: "PERMISSIVE" }) }))
    .unnest("flight")
    .where((c) => c.id.isNotNull().and(c.at.isNotNull()));
}

export function hourlyDelays(
  flights: F.DataFrame<{ at: Date | null; origin: string | null; city: string | null; delay: number | null }>,
) {
  return flights
    .withColumn("window", (c) => F.window(c.at, "1 hour"))
    .groupBy("window", "origin", "city")
    .agg((c) => ({ flights: F.count(), mean: F.round(F.avg(c.delay), 2), worst: F.max(c.delay) }))
    .withColumn("hour", (c) => c.window.getField("start"))
    .drop("window");
}

export function readAirports(session: F.SqlSession) {
  return session.read
    .csv<{ iata: string; city: string | null }>(datasetFile("airports.csv"))
    .select((c) => ({ origin: c.iata, city: c.city }));
}

export function cleanFlights(session: F.SqlSession, messages: DataStream<string>) {
  return messages
    .map((value) => ({ value }))
    .toDF(session, { value: "varchar" })
    .transform(parseFlights)
    .withWatermark("at", "1 hour")
    .dropDuplicatesWithinWatermark("id")
    .join(readAirports(session), "origin");
}

export async function startQueries(session: F.SqlSession, messages: DataStream<string>, checkpoints: string) {
  await session.execute(`create table if not exists air.flights (${FLIGHT}, city string)`);
  const flights = cleanFlights(session, messages);
  const merging = await flights.writeStream({
    foreachBatch: async (batch) => {
      const table = F.DeltaTable.forName(session, "air.flights").alias("t");
      await table.merge(batch.alias("s"), "t.id = s.id").whenMatchedUpdateAll().whenNotMatchedInsertAll().execute();
    },
    checkpointLocation: `${checkpoints}/flights`,
  });
  const summarizing = await flights
    .transform(hourlyDelays)
    .writeStream({ table: "air.delays", checkpointLocation: `${checkpoints}/delays` });
  return [merging, summarizing];
}

/** Computes the delays from files of earlier messages, none of which is late. */
export function backfill(session: F.SqlSession, directory: string) {
  return session.read
    .text(directory)
    .transform(parseFlights)
    .dropDuplicates("id")
    .join(readAirports(session), "origin")
    .transform(hourlyDelays);
}

export function readTopic(vc: VolleyContext, { bootstrapServers, topic }: Topic): DataStream<string> {
  const options = { bootstrapServers, subscribe: topic, maxOffsetsPerTrigger: 200 };
  return readStream(vc, kafkaSource({ ...options, startingOffsets: "earliest" })).map(({ value }) => String(value));
}

/** Returns 20,000 flights of three months, in the order of their times. */
export function readFlights(): Flight[] {
  const text = readFileSync(datasetFile("flights-20k.json"), "utf8");
  const rows = JSON.parse(text) as { date: string; origin: string; delay: number }[];
  return rows.map(({ date, origin, delay }, id) => ({ id, at: new Date(`${date} UTC`), origin, delay }));
}

/** Turns each `size` flights into a delivery of messages, and adds the faults of an unreliable sender. */
export function toDeliveries(flights: readonly Flight[], size: number): Message[][] {
  const deliveries = Array.from({ length: Math.ceil(flights.length / size) }, (): Message[] => []);
  for (const [index, flight] of flights.entries()) {
    const send = (value: string, after = 0) =>
      deliveries[Math.floor((index + after) / size)]?.push({ key: flight.origin, value });
    const json = JSON.stringify(flight);
    if (index % 23 === 5) send(json.slice(0, 20));
    else if (index % 29 === 8) send(JSON.stringify({ ...flight, delay: "unknown" }));
    else if (index % 31 === 16) send(JSON.stringify({ ...flight, at: "soon" }));
    else if (index % 19 === 3) send(json, 2 * size);
    else send(json);
    if (index % 11 === 0) send(json, 3);
  }
  return deliveries;
}

export function deliverFile(directory: string, name: string, messages: readonly Message[]): void {
  writeFileSync(join(directory, ".draft"), messages.map(({ value }) => `${value}\n`).join(""));
  renameSync(join(directory, ".draft"), join(directory, name));
}

export async function publish(vc: VolleyContext, topic: Topic, messages: readonly Message[]): Promise<void> {
  const sink = kafkaSink({ ...topic, transactionalId: "flight-publisher" });
  // A single writer keeps the messages of each Kafka partition in order.
  const query = await readStream(vc, iterableSource(messages)).writeStream({ sink, numPartitions: 1 });
  await query.awaitTermination();
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const bootstrapServers = process.argv[2];
  const topic = bootstrapServers === undefined ? undefined : { bootstrapServers, topic: "flights" };
  const root = mkdtempSync(join(tmpdir(), "flight-stream-"));
  const inbox = join(root, "inbox");
  mkdirSync(inbox);
  // Late messages are expected here, so dropping them is no error, also under VOLLEY_WARNINGS=strict.
  const warnings = { LATE_ROWS_DROPPED: "warn" } as const;
  const vc = await VolleyContext.create({ appName: "Flight stream", progress: false, warnings });
  const session = await F.SqlSession.create(vc, { warehouse: join(root, "warehouse") });
  const messages = topic === undefined ? readStream(vc, fileSource(inbox)) : readTopic(vc, topic);
  const queries = await startQueries(session, messages, join(root, "checkpoints"));
  for (const [index, delivery] of toDeliveries(readFlights().slice(0, 2000), 500).entries()) {
    if (topic === undefined) deliverFile(inbox, `${index}.json`, delivery);
    else await publish(vc, topic, delivery);
    for (const query of queries) await query.processAllAvailable();
    console.log(`${await session.table("air.flights").count()} flights after delivery ${index}`);
  }
  for (const query of queries) await query.stop();
  await session.sparkSql("select * from air.delays where flights > 2 order by mean desc limit 5").show();
  await vc.stop();
  rmSync(root, { recursive: true });
}
