/** A PySpark job that was ported line by line from ported-stream-job.py. It reads flights from Kafka, and from CSV files. */

import type { VolleyContext } from "volley";
import * as F from "volley/sql";
import { kafkaSource, readStream } from "volley/streaming";

export const FLIGHT = "id int, at timestamp, origin string, delay int";
export const RULES = ["origin IS NOT NULL AND origin <> ''", "delay BETWEEN -30 AND :longest"];

export async function createSession(vc: VolleyContext): Promise<F.SqlSession> {
  const session = await F.SqlSession.create(vc);
  session.conf.set("spark.sql.shuffle.partitions", 2);
  return session;
}

export function readMessages(vc: VolleyContext, session: F.SqlSession, bootstrapServers: string, subscribe: string) {
  return readStream(vc, kafkaSource({ bootstrapServers, subscribe, startingOffsets: "earliest" })).toDF(session);
}

export function parseMessages(messages: ReturnType<typeof readMessages>) {
  return messages.select((c) => ({ data: F.fromJson(c.value.cast("string"), FLIGHT) })).select("data.*");
}

/** The transformation of both the stream and the backfill. */
export function dailyDelays(flights: F.DataFrame): F.DataFrame {
  let df: F.DataFrame = flights.withWatermark("at", "1 hour");
  for (const rule of RULES) df = df.where(F.sparkExpr(rule, { longest: 120 }));
  return df
    .groupBy(F.window("at", "1 day"), "origin", "source")
    .agg(F.count("*").alias("flights"), F.sum("delay").alias("delay"))
    .select("window.start", "origin", "source", "flights", "delay");
}

export function backfill(session: F.SqlSession, directory: string): F.DataFrame {
  return session.read
    .csv(directory, { schema: FLIGHT })
    .withColumn("source", () => F.inputFileName())
    .repartition("origin")
    .transform(dailyDelays);
}
