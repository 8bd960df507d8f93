/**
 * Loads three nights of real flights and airports into a warehouse of named Delta tables.
 *
 * Each night saves the raw flights, merges the served airports into a table that keeps their history (a slowly changing
 * dimension of type 2), and replaces the totals of its day. Finally, the job reloads two days, and merges changes into a
 * table of wide rows. The same statements run on Delta Lake for Spark.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { datasetFile } from "./data/vega.ts";

export const DAYS = ["2001-01-01", "2001-01-02", "2001-01-03"];

export const SETUP = [
  "use catalog main",
  "set spark.sql.sources.partitionOverwriteMode = dynamic",
  "create database if not exists air",
  `create table if not exists air.airports (iata string not null, name string, status string, since date, until date)
    using delta`,
  `create table if not exists air.daily (status string, flights int, delay bigint, day date)
    using delta partitioned by (day)`,
];

export const FLIGHTS_OF_DAY = `select origin, destination, delay, cast(:day as date) as day from delivered_flights
  where replace(substring(date, 1, 10), '/', '-') = :day`;

export const MERGE_AIRPORTS = `merge into air.airports t
  using (
    with served as (
      select iata, name, case when count(*) >= 5 then 'hub' else 'spoke' end as status
      from air.flights join delivered_airports on origin = iata where day = :day group by iata, name)
    select iata as merge_key, * from served
    union all
    select null, served.* from served join air.airports old using (iata)
    where old.until is null and old.status <> served.status
  ) s
  on t.iata = s.merge_key and t.until is null
  when matched and t.status <> s.status then update set until = :day
  when not matched then insert (iata, name, status, since) values (s.iata, s.name, s.status, :day)
  when not matched by source and t.until is null then update set until = :day`;

export const REPLACE_TOTALS = `insert overwrite air.daily partition (day = :day)
  select status, count(*), sum(delay) from air.flights join air.airports on origin = iata
  where day = :day and until is null group by status`;

/** Delays were corrected for two days. The dynamic mode keeps the totals of the other days. */
export const RELOAD_TOTALS = `insert overwrite main.air.daily partition (day)
  select status, count(*), sum(greatest(delay, 0)), day from air.flights join air.airports on origin = iata
  where day >= :day and since <= day and (until is null or day < until) group by status, day`;

/** Generates rows of about 300 bytes. */
const bookings = (step: number, revision: number) => `select id, ${revision} as revision,
  repeat(md5(cast(id + ${revision} as string)), 9) as itinerary from range(0, ${400_000 + 1000 * revision}, ${step})`;

export const CREATE_BOOKINGS = `create table if not exists air.bookings using delta as ${bookings(1, 0)}`;

export const MERGE_BOOKINGS = `merge into air.bookings t using (${bookings(133, 1)}) s on t.id = s.id
  when matched then update set * when not matched then insert *`;

export async function openWarehouse(vc: VolleyContext, warehouse: string): Promise<SqlSession> {
  const session = await SqlSession.create(vc, { catalogs: { main: warehouse } });
  for (const statement of SETUP) await session.execute(statement);
  const schema = { date: "varchar", origin: "varchar", destination: "varchar", delay: "bigint" };
  session.read
    .json(datasetFile("flights-20k.json"), { schema, multiLine: true })
    .createOrReplaceTempView("delivered_flights");
  session.read.csv(datasetFile("airports.csv")).createOrReplaceTempView("delivered_airports");
  return session;
}

/** Running the last night again changes no row. */
export async function runNight(session: SqlSession, day: string) {
  const flights = session.sparkSql(FLIGHTS_OF_DAY, { day });
  await flights.write.saveAsTable("air.flights", { mode: "overwrite", partitionBy: "day" });
  const merged = await session.execute(MERGE_AIRPORTS, { day });
  await session.execute(REPLACE_TOTALS, { day });
  return merged;
}

export async function applyCorrections(session: SqlSession) {
  await session.execute(RELOAD_TOTALS, { day: DAYS[1] });
  await session.execute(CREATE_BOOKINGS);
  return session.execute(MERGE_BOOKINGS);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const vc = await VolleyContext.create({ appName: "Nightly warehouse" });
  const warehouse = mkdtempSync(join(tmpdir(), "warehouse-"));
  const session = await openWarehouse(vc, warehouse);
  for (const day of DAYS) console.log(day, await runNight(session, day));
  console.log("bookings", await applyCorrections(session));
  await session.sparkSql("describe history air.daily").select("version", "operation").show();
  await session.table("air.daily").orderBy("day", "status").show();
  await vc.stop();
  rmSync(warehouse, { recursive: true });
}
