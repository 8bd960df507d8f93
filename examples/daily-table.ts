/**
 * Keeps bronze, silver and gold tables of flights up to date while files of changes arrive.
 *
 * Bronze has every delivered row, silver the latest state of each flight with its airport, and gold the totals of each day.
 * The job is the same for a new day, a late file, a correction, a deletion and a renamed airport.
 * In Spark, silver and gold are materialized views.
 */
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { VolleyContext } from "volley";
import { DeltaTable, SqlSession } from "volley/sql";
import { deltaSink, fileSource, readStream } from "volley/streaming";
import { z } from "zod";
import { datasetFile } from "./data/vega.ts";

const Change = z.object({
  id: z.int32(),
  seq: z.int32(),
  op: z.enum(["U", "D"]),
  day: z.iso.date(),
  origin: z.string(),
  delay: z.int32(),
});
type Change = z.output<typeof Change>;

/** One run of the job. A flight counts as late above `lateMinutes`. */
export async function runPipeline(vc: VolleyContext, root: string, lateMinutes = 15) {
  const source = fileSource(`${root}/landing`, { format: "csv", schema: Change, pathColumn: "file" });
  const changes = readStream(vc, source).dropDuplicates(({ id, seq }) => [id, seq]);
  const load = await changes.writeStream({
    sink: deltaSink(`${root}/bronze`),
    badRecordSink: deltaSink(`${root}/rejected`),
    checkpointLocation: `${root}/checkpoint`,
    trigger: { availableNow: true },
  });
  await load.awaitTermination();

  const session = await SqlSession.create(vc);
  await vc.csvFile(`${root}/airports.csv`).saveAsDeltaTable(`${root}/airports`, { mode: "overwrite" });
  const latest = session.sql`select id, day, origin, name as airport, delay
    from (from ${session.read.delta(`${root}/bronze`)} qualify row_number() over (partition by id order by seq desc) = 1)
    left join ${session.read.delta(`${root}/airports`)} on origin = iata where op <> 'D'`;
  const silver = await DeltaTable.forPath(session, `${root}/silver`).refresh(latest, { by: "id", partitionBy: "day" });

  const totals = session.sql`select day, airport, median(delay) as delay, count_if(delay > ${lateMinutes})::int as late
    from ${session.read.delta(`${root}/silver`)} group by all`;
  const gold = await DeltaTable.forPath(session, `${root}/gold`).refresh(totals, { by: "day" });
  return { silver, gold };
}

/** Returns files of changes to the real flights of January 2001, in the order of their arrival. */
export function deliveries(): [name: string, changes: Change[]][] {
  const all: { date: string; origin: string; delay: number }[] = JSON.parse(
    readFileSync(datasetFile("flights-20k.json"), "utf8"),
  );
  const flights = all.map(
    ({ date, origin, delay }, id): Change => ({
      id,
      seq: 0,
      op: "U",
      day: date.slice(0, 10).replaceAll("/", "-"),
      origin,
      delay,
    }),
  );
  const on = (...days: number[]) => flights.filter(({ day }) => days.includes(Number(day.replace("2001-01-", ""))));
  const isLate = ({ day, origin }: Change) => day === "2001-01-04" && origin === "ORD";
  return [
    ["history", on(3, 4, 5).filter((flight) => !isLate(flight))],
    ["new-day", on(6)],
    ["late-file", flights.filter(isLate)],
    [
      "corrections",
      on(3)
        .filter(({ delay }) => delay > 30)
        .map((flight) => ({ ...flight, seq: 1, day: "2001-01-04" })),
    ],
    [
      "deletions",
      on(5)
        .filter(({ origin }) => origin === "DFW")
        .map((flight) => ({ ...flight, seq: 1, op: "D" })),
    ],
    ["backfill", on(1, 2)],
  ];
}

/** A file gets its name only when it is complete. */
export function deliver(root: string, name: string, rows: readonly object[]): void {
  const lines = [Object.keys(rows[0] ?? {}), ...rows.map(Object.values)].map((fields) => fields.join(","));
  mkdirSync(`${root}/landing`, { recursive: true });
  writeFileSync(`${root}/landing/.partial`, lines.join("\n"));
  renameSync(`${root}/landing/.partial`, `${root}/landing/${name}.csv`);
}

export function deliverAirports(root: string, nameOfSfo = "San Francisco International"): void {
  const text = readFileSync(datasetFile("airports.csv"), "utf8");
  mkdirSync(root, { recursive: true });
  writeFileSync(`${root}/airports.csv`, text.replace(/^SFO,[^,]*/m, `SFO,${nameOfSfo}`));
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const vc = await VolleyContext.create({ appName: "Daily table" });
  const root = mkdtempSync(join(tmpdir(), "flights-"));
  deliverAirports(root);
  for (const [name, changes] of deliveries()) {
    deliver(root, name, changes);
    console.log(name, await runPipeline(vc, root));
  }
  deliverAirports(root, "Golden Gate");
  console.log("renamed airport", await runPipeline(vc, root));
  console.log("changed query", await runPipeline(vc, root, 30));
  await vc.stop();
  rmSync(root, { recursive: true });
}
