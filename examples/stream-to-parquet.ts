/**
 * Loads CSV files of daily weather into a Parquet table that is partitioned by year, as the files arrive.
 *
 * In Spark this is `readStream.csv(...).writeStream.partitionBy("year").format("parquet")`. Each run processes the files
 * that are new since the last one, so it suits a scheduled job. The checkpoint makes every row appear exactly once.
 */
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { VolleyContext } from "volley";
import { fileSink, fileSource, readStream } from "volley/streaming";
import { z } from "zod";
import { datasetFile } from "./data/vega.ts";

const Day = z.object({ date: z.date(), precipitation: z.number(), weather: z.string() });
const StoredDay = Day.extend({ year: z.int() });

/** Loads the new files of `root/incoming`, and returns the number of rainy days per year in the whole table. */
export async function loadNewFiles(vc: VolleyContext, root: string): Promise<[number, number][]> {
  const query = await readStream(vc, fileSource(join(root, "incoming"), { format: "csv", schema: Day }))
    .map((day) => ({ ...day, year: day.date.getUTCFullYear() }))
    .writeStream({
      sink: fileSink(join(root, "table"), { format: "parquet", schema: StoredDay, partitionBy: ["year"] }),
      checkpointLocation: join(root, "checkpoint"),
      trigger: { availableNow: true },
    });
  await query.awaitTermination();

  return vc
    .parquetFile(join(root, "table"), { schema: StoredDay })
    .filter(({ precipitation }) => precipitation > 0)
    .map(({ year }) => [year, 1])
    .reduceByKey((a, b) => a + b)
    .sortByKey()
    .collect();
}

/** Delivers the days of one year in Seattle. The file gets its visible name only when it is complete. */
export function deliverYear(root: string, year: number): void {
  const [header, ...days] = readFileSync(datasetFile("seattle-weather.csv"), "utf8").split("\n");
  const incoming = join(root, "incoming");
  mkdirSync(incoming, { recursive: true });
  writeFileSync(join(incoming, ".draft"), [header, ...days.filter((day) => day.startsWith(`${year}-`))].join("\n"));
  renameSync(join(incoming, ".draft"), join(incoming, `${year}.csv`));
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const vc = await VolleyContext.create({ appName: "stream to Parquet", progress: false });
  const root = mkdtempSync(join(tmpdir(), "weather-"));
  for (const year of [2012, 2013, 2014, 2015]) {
    deliverYear(root, year);
    const counts = await loadNewFiles(vc, root);
    console.log(`rainy days: ${counts.map(([of, count]) => `${count} in ${of}`).join(", ")}`);
  }
  await vc.stop();
  rmSync(root, { recursive: true });
}
