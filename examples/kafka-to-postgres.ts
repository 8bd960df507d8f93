/**
 * Keeps a PostgreSQL table of delays per airport up to date from a Kafka topic of flights, exactly once.
 *
 * In Spark this is `readStream.format("kafka")` with a `foreachBatch` that upserts. The arguments are the brokers, the URL
 * of a database and a directory for checkpoints. The example first publishes real flights to the topic "flights". A second
 * run publishes them again, continues from the checkpoint, and so doubles the totals in this table:
 *
 *     CREATE TABLE airport_delays (origin text PRIMARY KEY, flights integer, delay_minutes integer);
 */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { VolleyContext } from "volley";
import { postgresSink } from "volley/postgres";
import { iterableSource, kafkaSink, kafkaSource, readStream } from "volley/streaming";
import { z } from "zod";
import { datasetFile } from "./data/vega.ts";

const Flight = z.object({ origin: z.string(), delay: z.number() });

export function readFlights(): z.infer<typeof Flight>[] {
  return z.array(Flight).parse(JSON.parse(readFileSync(datasetFile("flights-20k.json"), "utf8")));
}

export async function publishFlights(vc: VolleyContext, bootstrapServers: string): Promise<void> {
  const query = await readStream(vc, iterableSource(readFlights()))
    .map((flight) => ({ key: flight.origin, value: JSON.stringify(flight) }))
    .writeStream({ sink: kafkaSink({ bootstrapServers, topic: "flights", transactionalId: "flight-publisher" }) });
  await query.awaitTermination();
}

/** Starts the query. It can be killed at any moment, and continues when it is started again. */
export function trackDelays(vc: VolleyContext, bootstrapServers: string, url: string, checkpointLocation: string) {
  const source = kafkaSource({
    bootstrapServers,
    subscribe: "flights",
    startingOffsets: "earliest",
    maxOffsetsPerTrigger: 8000,
  });
  return readStream(vc, source)
    .map((record) => JSON.parse(String(record.value)) as z.infer<typeof Flight>)
    .groupByKey((flight) => flight.origin)
    .aggregate(
      { flights: 0, minutes: 0 },
      (total, flight) => ({ flights: total.flights + 1, minutes: total.minutes + flight.delay }),
      (a, b) => ({ flights: a.flights + b.flights, minutes: a.minutes + b.minutes }),
    )
    .map(({ key, value }) => ({ origin: key, flights: value.flights, delay_minutes: value.minutes }))
    .writeStream({
      sink: postgresSink({ url, table: "airport_delays", key: "origin" }),
      outputMode: "update",
      checkpointLocation,
      queryName: "airport delays",
    });
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const [bootstrapServers, url, checkpointLocation] = process.argv.slice(2);
  if (bootstrapServers === undefined || url === undefined || checkpointLocation === undefined)
    throw new Error("Pass the Kafka brokers, a postgres:// URL and a checkpoint directory");
  const vc = await VolleyContext.create({ appName: "Kafka to PostgreSQL", progress: false });
  await publishFlights(vc, bootstrapServers);
  const query = await trackDelays(vc, bootstrapServers, url, checkpointLocation);
  await query.processAllAvailable();
  await query.stop({ drain: true });
  for (const { batchId, numInputRows, numStateRows, lag } of query.recentProgress)
    console.log(`batch ${batchId}: ${numInputRows} flights, ${numStateRows} airports, ${lag} offsets behind`);
  await vc.stop();
}
