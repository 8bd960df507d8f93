/**
 * Keeps bronze, silver and gold tables of flights up to date while files of changes arrive.
 *
 * Bronze has every delivered row, silver the latest state of each flight, and gold the totals of each day. The job is the
 * same for a new day, a late file, a correction and a deletion. In Spark, silver and gold are materialized views.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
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
  const source = fileSource(`${root}/landing`, { format: "json", schema: Change, pathColumn: "file" });
  const load = await readStream(vc, source).writeStream({
    sink: deltaSink(`${root}/bronze`),
    checkpointLocation: `${root}/checkpoint`,
    trigger: { availableNow: true },
  });
  await load.awaitTermination();

  const session = await SqlSession.create(vc);
  const latest = session.sql`select id, day::date as day, origin, delay from (from ${session.read.delta(`${root}/bronze`)}
    qualify row_number() over (partition by id order by seq desc) = 1) where op <> 'D'`;
  const silver = await DeltaTable.forPath(session, `${root}/silver`).refresh(latest, { by: "id", partitionBy: "day" });

  const totals = session.sql`select day, origin, median(delay) as delay, count_if(delay > ${lateMinutes})::int as late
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

export function deliver(root: string, name: string, changes: readonly Change[]): void {
  mkdirSync(`${root}/landing`, { recursive: true });
  writeFileSync(`${root}/landing/${name}.json`, changes.map((change) => JSON.stringify(change)).join("\n"));
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const vc = await VolleyContext.create({ appName: "Daily table" });
  const root = mkdtempSync(join(tmpdir(), "flights-"));
  for (const [name, changes] of deliveries()) {
    deliver(root, name, changes);
    console.log(name, await runPipeline(vc, root));
  }
  console.log("changed query", await runPipeline(vc, root, 30));
  await vc.stop();
  rmSync(root, { recursive: true });
}
