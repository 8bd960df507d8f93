/** Programs whose keys are times with microseconds. a8bf69ec rounded them, and wrote rounded-keys.gz. Do not change them. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { VolleyContext } from "volley";
import { iterableSource, memorySink, readStream } from "volley/streaming";
import { z } from "zod";

/** Returns the Dates that Volley reads for these fractions of a second. */
export async function readTimes(vc: VolleyContext, directory: string, fractions: readonly string[]): Promise<Date[]> {
  const path = join(directory, "times.json");
  writeFileSync(path, fractions.map((fraction) => `"2026-01-05T10:00:00.${fraction}Z"\n`).join(""));
  return vc.jsonFile(path, { schema: z.date() }).collect();
}

/** Returns the positions of the times that the stream has not seen in an earlier run. */
export async function newTimes(vc: VolleyContext, directory: string, times: readonly Date[]) {
  const sink = memorySink<number>();
  const query = await readStream(vc, iterableSource([...times.entries()]))
    .dropDuplicates(([, time]) => ["event", time])
    .map(([position]) => position)
    .writeStream({ sink, checkpointLocation: join(directory, "seen"), trigger: { availableNow: true } });
  await query.awaitTermination();
  return sink.batches.flatMap(({ rows }) => rows).sort();
}

/** Returns, for each time, the label of the run that made its call. */
export function labelTimes(vc: VolleyContext, directory: string, times: readonly Date[], label: string) {
  const memoize = { path: join(directory, "memo"), revision: "1" };
  return vc
    .parallelize(times, 1)
    .mapAsync(async () => label, { memoize })
    .collect();
}
