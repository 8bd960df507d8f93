/** Times keep their digits and their class through readers, functions, shuffles and writers, and have one meaning. */

import { readdirSync } from "node:fs";
import { Duration, makeData, Table, TimeUnit, tableToIPC, Vector } from "apache-arrow";
import * as fc from "fast-check";
import { beforeEach, describe, expect, it } from "vitest";
import * as F from "volley/sql";
import { z } from "zod";
import { expectError, warningsOf } from "../../kit/warnings.ts";
import { startFixture } from "../formats/kit.ts";
import type { Format } from "./route-columns.ts";
import { startRoutes } from "./routes.ts";

const { vc, newPath, put } = await startFixture();
const { session, readRdd, saveRdd } = await startRoutes(vc);
const newYork = await F.SqlSession.create(vc, { timeZone: "America/New_York" });
beforeEach(() => {
  const warnings = warningsOf(vc);
  return () => expect(warnings.filter((warning) => warning.includes("PRECISION_LOST"))).toEqual([]);
});

const { Instant, PlainDate, PlainDateTime } = Temporal;
const FORMATS: Format[] = ["csv", "json", "parquet", "arrow", "delta"];
const textOf = (time: unknown) => String(time instanceof Date ? time.toTemporalInstant() : time);
const datesOf = (strings: readonly string[]) =>
  vc
    .jsonFile(put("times.json", strings.map((text) => JSON.stringify(text)).join("\n")), { schema: z.date() })
    .collect();

/** Half of the times are in the two milliseconds around 1970. */
const microseconds = fc.oneof(fc.bigInt(-1000n, 1000n), fc.bigInt(-(2n ** 52n), 2n ** 52n));
const drawn = await fc.sample(microseconds, { seed: 20270109, numRuns: 400 });
const instants = drawn.sort((a, b) => Number(a - b)).map((count) => new Instant(count * 1000n));
const locals = instants.map((instant) => instant.toZonedDateTimeISO("UTC").toPlainDateTime());

describe.each([
  ["Date", z.date(), await datesOf(instants.map(String)), "timestamp with time zone"],
  ["Instant", z.instanceof(Instant), instants, "timestamp with time zone"],
  ["PlainDateTime", z.instanceof(PlainDateTime), locals, "timestamp"],
  ["PlainDate", z.instanceof(PlainDate), locals.map((local) => local.toPlainDate()), "date"],
])("%s", (_, field, times: object[], sqlType) => {
  const schema = z.object({ at: field });
  const expected = times.map(textOf);
  const rows = vc.parallelize(times.toReversed(), 3).map((at) => ({ at }));
  const sorted = async (all: typeof rows) => (await all.sortBy(({ at }) => at).collect()).map(({ at }) => textOf(at));

  it("is cached, sorted, grouped, joined and captured", async () => {
    expect(await sorted(rows.cache())).toEqual(expected);
    expect(await sorted(rows.distinct())).toEqual([...new Set(expected)]);
    const counts = rows.map(({ at }) => [at, 1] as const).reduceByKey((a, b) => a + b);
    expect(await counts.join(vc.parallelize(times).keyBy((at) => at)).count()).toBe(times.length);
    const [one] = times;
    const captured = await vc
      .range(1)
      .flatMap(() => [one, ...times])
      .collect();
    expect(captured.map(textOf)).toEqual([expected[0], ...expected]);
  });

  it.each(FORMATS)("passes through %s, as a column and as a partition", async (format) => {
    for (const options of [{}, { schema }]) {
      const path = newPath();
      await saveRdd(rows, format, path, options);
      expect(await sorted(readRdd(format, path, { schema }) as never)).toEqual(expected);
    }
    const path = newPath();
    const few = times.slice(200, 203).map((at) => ({ at, id: 1 }));
    await saveRdd(vc.parallelize(few, 1), format, path, { partitionBy: "at" });
    expect(await sorted(readRdd(format, path, { schema }) as never)).toEqual(expected.slice(200, 203));
  });

  it("is a column and a parameter of a DataFrame, in any zone", async () => {
    const path = newPath();
    await rows.saveAsParquetFile(path);
    const wanted = expected.filter((text) => text === expected[200]);
    for (const each of [session, newYork]) {
      for (const frame of [each.createDataFrame(rows), each.read.parquet(path), each.read.parquet(path, { schema })]) {
        const found =
          await each.sql`select lower(typeof("at")) as type from ${frame} where "at" = ${times[200]}`.collect();
        expect(found).toEqual(wanted.map(() => ({ type: sqlType })));
      }
      const declared = await each.createDataFrame(rows, schema).orderBy("at").collect();
      expect(declared.map(({ at }) => textOf(at))).toEqual(expected);
    }
  });
});

it.each(FORMATS)("the directory of a PlainDate in %s has no time", async (format) => {
  const path = newPath();
  await saveRdd(vc.parallelize([{ day: new PlainDate(2026, 1, 5), id: 1 }]), format, path, { partitionBy: "day" });
  expect(readdirSync(path)).toContain("day=2026-01-05");
});

describe("nanoseconds", async () => {
  const PRECISE = ["2026-01-05T10:00:00.123456788Z", "2026-01-05T10:00:00.123456789Z"];
  const rows = vc.parallelize((await datesOf(PRECISE)).map((at) => ({ at })));
  const stringsOf = (found: readonly unknown[]) => found.map((row) => textOf((row as { at: Date }).at));

  it.each(["parquet", "arrow"] as const)("are inferred for %s, and rounded only by a declared unit", async (format) => {
    const saved = async (options: object) => {
      const path = newPath();
      await saveRdd(rows, format, path, options);
      return stringsOf(await readRdd(format, path, {}).collect());
    };
    expect(await saved({})).toEqual(PRECISE);
    await expectError("INVALID_DATA", saved({ schema: z.object({ at: z.date() }) }), "timestamp_ns");
    const inMilliseconds = z.object({ at: z.date().meta({ stored: "timestamp_ms" }) });
    expect(await saved({ schema: inMilliseconds })).toEqual(PRECISE.map(() => "2026-01-05T10:00:00.123Z"));
  });

  it.each([session, newYork])("pass through a DataFrame", async (each) => {
    const frame = each.createDataFrame(rows);
    const local = each.sql`select unnest(${PRECISE})::timestamp_ns as "at"`;
    for (const table of [frame, local]) {
      const found = await table.collect();
      expect(stringsOf(found)).toEqual(PRECISE);
      const later = await each.sql`from ${table} where "at" > ${(found[0] as { at: Date }).at}`.collect();
      expect(stringsOf(later)).toEqual(PRECISE.slice(1));
      const { at } = found[0] as { at: Date };
      const usual = each.sql<{ at: Date }>`select timestamptz '2026-01-05 11:00:00+00' as "at"`;
      expect(await usual.where((c) => c.at.gt(at)).count()).toBe(1);
      expect(
        await (table as typeof frame)
          .where((c) => c.at.eq(at))
          .select("at")
          .count(),
      ).toBe(1);
    }
  });

  const inUnit = (stored: string) => z.object({ at: z.date().meta({ stored }) });
  const ROUNDED = PRECISE.map(() => "2026-01-05T10:00:00.123456Z");
  const [precise] = await rows.collect();
  const late = vc.parallelize([...Array(2000).fill({ at: new Date(0) }), precise], 1);

  it("are rounded by a Delta table only if its column has been declared", async () => {
    const path = newPath();
    for (const each of [rows, late]) await expectError("INVALID_DATA", each.saveAsDeltaTable(path), '"timestamp_us"');
    await expectError("INVALID_DATA", F.DeltaTable.forPath(session, path).upsert(rows, { key: "at" }), "nanoseconds");
    await rows.saveAsDeltaTable(path, { schema: inUnit("timestamp_us") });
    await rows.saveAsDeltaTable(path, { mode: "append" });
    expect(stringsOf(await vc.deltaTable(path).collect())).toEqual([...ROUNDED, ...ROUNDED]);
  });

  it("are rounded by a DataFrame only if its column has been declared", async () => {
    const path = put("precise.csv", `at\n${PRECISE.join("\n")}\n`);
    const read = (schema) => session.read.csv(path, { schema }).collect();
    await expectError("INVALID_DATA", session.createDataFrame(late).collect(), '"timestamp_ns"');
    await expectError("INVALID_DATA", read(z.object({ at: z.date() })), '"timestamp_ns"');
    expect(stringsOf(await read(inUnit("timestamp_ns")))).toEqual(PRECISE);
    expect(stringsOf(await read(inUnit("timestamp_us")))).toEqual(ROUNDED);
  });

  it("of the clock fit a Delta table, and can be compared with the year 9999", async () => {
    const now = Instant.from(PRECISE[0]!);
    const [first, second] = [newPath(), newPath()];
    await vc.parallelize([{ at: now }]).saveAsDeltaTable(first);
    await session.createDataFrame([{ at: now }]).write.delta(second);
    for (const path of [first, second])
      expect(stringsOf(await vc.deltaTable(path).collect())).toEqual(["2026-01-05T10:00:00.123456Z"]);
    expect(await session.sql`select timestamptz '9999-12-31' > ${now} as open`.first()).toEqual({ open: true });
  });
});

describe("a time without a zone", () => {
  const files = {
    csv: put("local.csv", "at,day\n2026-01-05 10:00:00.123456,2026-01-05\n"),
    json: put("local.json", '{"at":"2026-01-05 10:00:00.123456","day":"2026-01-05"}\n'),
  };
  const schema = z.object({ at: z.date(), day: z.instanceof(PlainDate) });
  const stringsOf = (row: object) => Object.values(row).map(textOf);

  it.each(["csv", "json"] as const)("in %s is in UTC, or in the zone of the reader or the session", async (format) => {
    const at = (hour: number) => [`2026-01-05T${hour}:00:00.123456Z`, "2026-01-05"];
    const path = files[format];
    expect(stringsOf(await readRdd(format, path, { schema }).first())).toEqual(at(10));
    const options = { schema, timeZone: "America/Chicago" };
    expect(stringsOf(await readRdd(format, path, options).first())).toEqual(at(16));
    expect(stringsOf(await newYork.read[format](path, { schema }).first())).toEqual(at(15));
    expect(stringsOf(await newYork.read[format](path, options).first())).toEqual(at(16));
    expect(() => readRdd(format, path, { schema, timeZone: "Chicago" })).toThrow("a time zone such as");
    expect(() => readRdd(format, path, { timeZone: "UTC" })).toThrow("timeZone needs a schema");
    expect(() => newYork.read[format](path, { timeZone: "UTC" })).toThrow("timeZone needs a zod schema");
  });

  it("is left to z.coerce.date(), whatever the zone of the reader", async () => {
    const coerced = z.object({ at: z.coerce.date() });
    const row = await vc.csvFile(files.csv, { schema: coerced, timeZone: "Pacific/Chatham" }).first();
    expect(row).toEqual(coerced.parse({ at: "2026-01-05 10:00:00.123456" }));
  });

  it("is a day if it is a PlainDate", async () => {
    expect(await newYork.sql`select year(${new PlainDate(2026, 1, 1)}) as year`.first()).toEqual({ year: 2026 });
  });

  it.each([
    ["timestamp", "2025-12-31 21"],
    ["timestamp_ntz", "2026-01-01 02"],
  ] as const)("is the result of a udf only for timestamp_ntz: %s", async (returns, expected) => {
    const time = F.udf(() => new Date("2026-01-01T02:00:00Z"), { args: ["bigint"], returns });
    const hours = newYork.range(1).select((c) => ({ hour: F.dateFormat(time(c.id), "yyyy-MM-dd HH") }));
    expect(await hours.first()).toEqual({ hour: expected });
  });
});

it("refuses Arrow files whose durations have different units", async () => {
  const fileOf = (unit: TimeUnit, count: bigint) => {
    const took = new Vector([makeData({ type: new Duration(unit), data: BigInt64Array.of(count) })]);
    return put(`${unit}.arrow`, tableToIPC(new Table({ took }), "file"));
  };
  const files = [fileOf(TimeUnit.MICROSECOND, 90_000_000n), fileOf(TimeUnit.SECOND, 90n)];
  for (const schema of [undefined, z.object({ took: z.bigint() })])
    await expectError("INVALID_DATA", vc.arrowFile(files, { schema }).collect(), '"took"', "different schema");
});

it("refuses Parquet files whose times of day have different units", async () => {
  const files = [newPath(), newPath()];
  for (const [at, stored] of ["time_us", "time_ns"].entries())
    await vc
      .parallelize([{ opens: 1n }])
      .saveAsParquetFile(files[at]!, { schema: z.object({ opens: z.bigint().meta({ stored }) }) });
  await expectError("INVALID_DATA", vc.parquetFile(files).collect(), '"opens" counts time in');
});
