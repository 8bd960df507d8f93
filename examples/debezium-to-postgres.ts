/**
 * Mirrors a topic of Debezium's change events into a PostgreSQL table, exactly once, and runs until it is stopped.
 *
 * In Kafka Streams this is a KTable with a JDBC sink connector. The arguments are the brokers, the URL of a database and a
 * directory for checkpoints. The topic "shop.public.customers" has JSON events without schemas, and the table is:
 *
 *     CREATE TABLE customers (id bigint PRIMARY KEY, name text, email text, born date, profile jsonb, photo bytea);
 */
import { fileURLToPath } from "node:url";
import { VolleyContext } from "volley";
import { postgresSink } from "volley/postgres";
import { kafkaSource, readStream } from "volley/streaming";
import { z } from "zod";

const DAY_MS = 86_400_000;
/** Stands for a large value that an update has not changed. */
const UNCHANGED = "__debezium_unavailable_value";

const Key = z.object({ id: z.bigint() });
// These are Debezium's types: a date is a count of days, jsonb is its text, and bytea is Base64.
const text = z.string().nullable();
const Customer = z.object({ name: text, email: text, born: z.int().nullable(), profile: text, photo: text });
// Requiring `op` makes an event of another shape a bad record. It would otherwise look like a deletion. A TRUNCATE ("t")
// must pass, so that it stops the query and never goes to a badRecordSink.
const Change = z.object({ op: z.enum(["r", "c", "u", "d", "t"]), after: Customer.nullish() });

function toRow({ op, after }: z.infer<typeof Change>) {
  if (op === "t")
    throw new Error("The source table was truncated. Empty the copy, and start again from a new snapshot");
  if (!after) return null;
  const unchanged = Object.entries(after)
    .filter(([, value]) => value === UNCHANGED || value === btoa(UNCHANGED))
    .map(([name]) => [name, undefined]);
  if (op !== "u" && unchanged.length > 0)
    throw new Error("A row got a new key, and its event lacks a large value. Give the table REPLICA IDENTITY FULL");
  return {
    ...after,
    born: after.born === null ? null : new Date(after.born * DAY_MS),
    photo: after.photo === null ? null : Buffer.from(after.photo, "base64"),
    // The sink leaves the column of an undefined field as it is.
    ...Object.fromEntries(unchanged),
  };
}

export function mirrorCustomers(vc: VolleyContext, bootstrapServers: string, url: string, checkpointLocation: string) {
  const source = kafkaSource({
    bootstrapServers,
    subscribe: "shop.public.customers",
    groupId: "customers-mirror",
    key: { format: "json", schema: Key },
    value: { format: "json", schema: Change },
  });
  return readStream(vc, source)
    .toTable(
      (record) => record.key,
      (record) => record.value && toRow(record.value),
    )
    .writeStream({
      sink: postgresSink({ url, table: "customers", key: "id", jsonText: ["profile"] }),
      checkpointLocation,
      queryName: "customers",
      retry: {},
    });
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const [bootstrapServers, url, checkpointLocation] = process.argv.slice(2);
  if (bootstrapServers === undefined || url === undefined || checkpointLocation === undefined)
    throw new Error("Pass the Kafka brokers, a postgres:// URL and a checkpoint directory");
  const vc = await VolleyContext.create({ appName: "Debezium to PostgreSQL", progress: false });
  const query = await mirrorCustomers(vc, bootstrapServers, url, checkpointLocation);
  process.once("SIGTERM", () => void query.stop());
  await query.awaitTermination().finally(() => vc.stop());
}
