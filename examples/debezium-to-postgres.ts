/**
 * Mirrors a topic of Debezium's change events into a PostgreSQL table, exactly once, and runs until it is stopped.
 *
 * In Kafka Streams this is a KTable with a JDBC sink connector. The arguments are the brokers, the URL of a database and a
 * directory for checkpoints. The topic "shop.public.customers" has JSON events without schemas, and the table is:
 *
 *     CREATE TABLE customers (id bigint PRIMARY KEY, name text, email text);
 */
import { fileURLToPath } from "node:url";
import { VolleyContext } from "volley";
import { postgresSink } from "volley/postgres";
import { kafkaSource, readStream } from "volley/streaming";
import { z } from "zod";

const Key = z.object({ id: z.bigint() });
const Customer = z.object({ id: z.bigint(), name: z.string(), email: z.string().nullable() });
// Requiring `op` makes an event of another shape a bad record. It would otherwise look like a deletion.
const Change = z.object({ op: z.enum(["r", "c", "u", "d"]), after: Customer.nullable() });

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
      (record) => record.value?.after,
    )
    .writeStream({
      sink: postgresSink({ url, table: "customers", key: "id" }),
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
