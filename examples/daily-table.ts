/**
 * Keeps a Delta table of flights with one partition per day: a daily job adds a day, and a backfill corrects one.
 *
 * In Spark this is `write.format("delta").mode("overwrite")` with the option `replaceWhere`. A run replaces only its own
 * day, so it can be repeated after a failure or a correction without duplicating any rows.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type RDD, VolleyContext } from "volley";
import { z } from "zod";
import { datasetFile } from "./data/vega.ts";

const Flight = z.object({ day: z.iso.date(), origin: z.string(), delay: z.int32() });
type Flight = z.output<typeof Flight>;

const DAYS = ["2001-01-01", "2001-01-02", "2001-01-03"];

function flightsOf(vc: VolleyContext, day: string): RDD<Flight> {
  const all: { date: string; origin: string; delay: number }[] = JSON.parse(
    readFileSync(datasetFile("flights-20k.json"), "utf8"),
  );
  return vc
    .parallelize(all, 2)
    .map(({ date, origin, delay }) => ({ day: date.slice(0, 10).replaceAll("/", "-"), origin, delay }))
    .filter((flight) => flight.day === day);
}

/** Returns the number of flights on each day, before and after the backfill. */
export async function maintainDailyTable(vc: VolleyContext, table: string): Promise<[string, number][][]> {
  const save = (day: string, flights: RDD<Flight>) =>
    flights.saveAsDeltaTable(table, { schema: Flight, partitionBy: ["day"], mode: "overwrite", replaceWhere: { day } });
  const flightsPerDay = () =>
    vc
      .deltaTable(table, { schema: Flight })
      .map(({ day }): [string, number] => [day, 1])
      .reduceByKey((a, b) => a + b)
      .sortByKey()
      .collect();

  // On the second day, the flights from Chicago arrive too late for the daily run.
  for (const day of DAYS)
    await save(
      day,
      flightsOf(vc, day).filter(({ origin }) => day !== DAYS[1] || origin !== "ORD"),
    );
  const before = await flightsPerDay();

  await save(DAYS[1]!, flightsOf(vc, DAYS[1]!));
  return [before, await flightsPerDay()];
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const vc = await VolleyContext.create({ appName: "Daily table" });
  const temporary = mkdtempSync(join(tmpdir(), "flights-"));
  const [before, after] = await maintainDailyTable(vc, process.argv[2] ?? join(temporary, "flights"));
  for (const [index, [day, count]] of after!.entries())
    console.log(`${day}  ${before![index]![1]} flights before the backfill, ${count} after it`);
  await vc.stop();
  rmSync(temporary, { recursive: true });
}
