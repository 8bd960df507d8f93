/** The programs that write the files of a release, and that continue from them in later versions. Do not change them. */

import { join } from "node:path";
import type { VolleyContext } from "volley";
import { startMaster } from "volley/cluster";
import { memorySink, readStream } from "volley/streaming";
import { times } from "../../streaming/recorded/query.ts";

export const SECRET = "the-secret-of-a-recorded-master-that-protects-nothing";
export const APP_NAME = "recorded";
export const KEYS = [7, "seven", 7n, new Date(7), { id: [7, null] }];

/** Counts the rows up to `end`, and returns the total after each batch that it has run. */
export async function countRows(vc: VolleyContext, directory: string, end: number) {
  const sink = memorySink<number>();
  const query = await readStream(vc, times(end, 10))
    .groupByKey(() => "all")
    .count()
    .map(({ value }) => value)
    .writeStream({
      sink,
      outputMode: "update",
      checkpointLocation: join(directory, "checkpoint"),
      trigger: { availableNow: true },
    });
  await query.awaitTermination();
  return sink.batches.flatMap(({ rows }) => rows);
}

/** A result has the label of the run that has computed it. */
export function labelKeys(vc: VolleyContext, directory: string, label: string, revision?: string) {
  const memoize = { path: join(directory, "memo"), ...(revision !== undefined && { revision }) };
  return vc
    .parallelize(KEYS, 2)
    .mapAsync(async (key) => ({ label, key }), { memoize })
    .collect();
}

export function openMaster(directory: string) {
  return startMaster({ secret: SECRET, dir: join(directory, "master"), port: 0 });
}
