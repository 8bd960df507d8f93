/**
 * Streaming: follows a growing directory of log files, and prints the numbers of late and of punctual flights per week.
 *
 * This is Spark's StructuredNetworkWordCountWindowed with a file source. A window is printed once, when the watermark
 * has passed its end. The log is a replay of 20,000 US flights of 2001, one file per 2,000 flights.
 */
import { mkdtemp, readFile, rename, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { VolleyContext } from "volley";
import { fileSource, foreachBatch, readStream } from "volley/streaming";
import { datasetFile } from "./data/vega.ts";

export const FLIGHTS = datasetFile("flights-20k.json");
const FLIGHTS_PER_FILE = 2000;

export interface Flight {
  /** Such as "2001/01/01 00:47". */
  readonly date: string;
  /** In minutes. */
  readonly delay: number;
}

/** Starts a query that calls `print` with one line per week. */
export function followLog(vc: VolleyContext, directory: string, print: (line: string) => void) {
  return readStream(vc, fileSource(directory))
    .map((line) => JSON.parse(line) as Flight)
    .withWatermark((flight) => new Date(`${flight.date} UTC`), "1 hour")
    .groupByKey((flight) => (flight.delay >= 15 ? "late" : "on time"))
    .window("7 days")
    .count()
    .map(({ key, window, value }) => `week of ${new Date(window.start).toISOString().slice(0, 10)}: ${value} ${key}`)
    .writeStream({
      sink: foreachBatch(async (lines) => {
        for (const line of (await lines.collect()).sort()) print(line);
      }),
    });
}

/** Plays the part of a server that rotates its log. Each file gets its visible name only when it is complete. */
export async function replayFlights(directory: string, pauseMs: number): Promise<void> {
  const flights = JSON.parse(await readFile(FLIGHTS, "utf8")) as Flight[];
  for (let start = 0; start < flights.length; start += FLIGHTS_PER_FILE) {
    const lines = flights.slice(start, start + FLIGHTS_PER_FILE).map((flight) => `${JSON.stringify(flight)}\n`);
    await writeFile(join(directory, ".current"), lines.join(""));
    await rename(join(directory, ".current"), join(directory, `flights-${String(start).padStart(5, "0")}.log`));
    await sleep(pauseMs);
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const vc = await VolleyContext.create({ appName: "follow log", progress: false });
  const directory = await mkdtemp(join(tmpdir(), "flights-"));
  const query = await followLog(vc, directory, console.log);
  await replayFlights(directory, 500);
  await query.processAllAvailable();
  await query.stop();
  await vc.stop();
  await rm(directory, { recursive: true });
}
