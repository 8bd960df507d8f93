/**
 * Programs whose sinks keep records beside their rows. a8bf69ec wrote sink-records.gz with the numbers 1, 2 and 10, and each of its
 * queries failed after its sink had written them. The file `database.sql` there is PostgreSQL's dump. Do not change them.
 */

import { join } from "node:path";
import type { VolleyContext } from "volley";
import { postgresSink } from "volley/postgres";
import { fileSink, iterableSource, memorySink, readStream, type Sink } from "volley/streaming";

export interface Run {
  readonly vc: VolleyContext;
  readonly directory: string;
  readonly numbers: readonly number[];
}

/** The rows of the Delta table `documents`, whose column `value` was declared as `z.json()` and so has the mark `volley.json`. */
export const DOCUMENTS = [{ a: 1 }, "12", 12].map((value, id) => ({ id, value }));

const optionsOf = <T>({ directory }: Run, name: string, sink: Sink<T>) =>
  ({
    sink,
    checkpointLocation: join(directory, `${name}-state`),
    trigger: { availableNow: true },
  }) as const;

/** Its directory has the file `_QUERY`. */
export async function copyToFiles(run: Run): Promise<void> {
  const lines = readStream(run.vc, iterableSource(run.numbers)).map(String);
  const query = await lines.writeStream(optionsOf(run, "files", fileSink(join(run.directory, "files"))));
  await query.awaitTermination();
}

/** Uses `volley_streaming_batches` and `volley_streaming_bad_rows`. Returns the number of rows that the table has refused. */
export async function copySmall(run: Run, url: string): Promise<number> {
  const badRecordSink = memorySink<unknown>();
  const rows = readStream(run.vc, iterableSource(run.numbers)).map((n) => ({ n }));
  const sink = postgresSink<{ n: number }>({ url, table: "small" });
  const query = await rows.writeStream({ ...optionsOf(run, "small", sink), badRecordSink });
  await query.awaitTermination();
  return badRecordSink.batches.flatMap((batch) => batch.rows).length;
}

/** Uses `volley_streaming_keys`, by which it deletes the earlier maximum. */
export async function keepLargest(run: Run, url: string): Promise<void> {
  const largest = readStream(run.vc, iterableSource(run.numbers))
    .groupByKey(() => "all")
    .reduce((a, b) => Math.max(a, b))
    .map(({ value }) => ({ n: value }));
  const sink = postgresSink<{ n: number }>({ url, table: "largest", key: "n" });
  const query = await largest.writeStream({ ...optionsOf(run, "largest", sink), outputMode: "complete" });
  await query.awaitTermination();
}
