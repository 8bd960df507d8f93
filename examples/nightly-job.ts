/**
 * A job that can be killed at any moment and run again: it scores the flights of each airport, and appends the result to a
 * Delta table exactly once. A rerun computes only what the earlier runs have not stored.
 *
 * Arguments: the input, a scratch directory, the table and the day. Without them, it runs twice on sample data.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { VolleyContext } from "volley";
import { z } from "zod";
import { datasetFile } from "./data/vega.ts";

const Flight = z.object({ origin: z.string(), delay: z.number() });
const Score = z.object({ day: z.iso.date(), origin: z.string(), flights: z.int32(), medianDelay: z.number() });

export interface Night {
  readonly input: string;
  readonly scratch: string;
  readonly table: string;
  readonly day: string;
}

/** Stands for the expensive step, such as a model or a paid API. */
function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  return (sorted[(sorted.length - 1) >> 1]! + sorted[sorted.length >> 1]!) / 2;
}

/** Returns the version of the table that has the day's scores. */
export async function runNight(vc: VolleyContext, { input, scratch, table, day }: Night, score = median) {
  const delays = await vc
    .jsonFile(input, { schema: Flight, multiLine: true })
    .map(({ origin, delay }): [string, number] => [origin, delay])
    .groupByKey(40)
    .durable(`${scratch}/${day}/delays`);
  const scores = await delays
    .map(([origin, values]) => ({ day, origin, flights: values.length, medianDelay: score(values) }))
    .durable(`${scratch}/${day}/scores`);
  return scores.saveAsDeltaTable(table, { schema: Score, mode: "append", idempotencyKey: `scores-${day}` });
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const vc = await VolleyContext.create({ appName: "Nightly job" });
  const temporary = mkdtempSync(join(tmpdir(), "nightly-"));
  const [input = datasetFile("flights-20k.json"), scratch = temporary, table = join(temporary, "scores")] =
    process.argv.slice(2);
  const day = process.argv[5] ?? "2001-03-31";
  for (const run of process.argv.length > 2 ? [1] : [1, 2]) {
    const { version } = await runNight(vc, { input, scratch, table, day });
    console.log(`run ${run}: version ${version} has ${await vc.deltaTable(table).count()} rows`);
  }
  await vc.stop();
  rmSync(temporary, { recursive: true });
}
