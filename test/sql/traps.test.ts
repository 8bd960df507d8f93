/** Ordinary code that could silently return a wrong answer. It must return DuckDB's answer, or fail. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, vi } from "vitest";
import { type DataFrame, expr, lit, SqlSession, sum, udf, Window, when } from "volley/sql";
import { distribute, errorOf, startFixture } from "./fixture.ts";
import { actualRows, comparable, expectedRows } from "./oracle.ts";

const { vc, duckDb, directory } = await startFixture();
const session = await SqlSession.create(vc, { distribute, maxPartitionBytes: 200_000, shufflePartitions: 2 });
const path = join(directory, "visits.parquet");
await duckDb.run(
  `COPY (SELECT i::INTEGER AS id, ['Lyon', 'Basel', 'Milan'][i % 3 + 1] AS city, i % 2 = 0 AS active,
     TIMESTAMPTZ '2026-01-10 00:00:00+00' + to_hours(i) AS seen, TIMESTAMP '2026-01-10' + to_hours(i) AS logged,
     DATE '2026-01-10' + (i // 24)::INTEGER AS day FROM range(48) t(i)) TO '${path}';
   CREATE VIEW visits AS FROM '${path}'`,
);
const visits = session.read.parquet<{ id: number; city: string; active: boolean }>(path);
(distribute === "auto" ? visits : visits.repartition(2)).createOrReplaceTempView("visits");

async function expectIds<T extends { id?: number }>(frame: DataFrame<T>, condition: string): Promise<void> {
  const expected = (await expectedRows(duckDb, `SELECT id FROM visits WHERE ${condition}`)).flat().map(Number);
  expect(expected).not.toEqual([]);
  expect((await frame.collect()).map(({ id }) => id!).sort((a, b) => a - b)).toEqual(expected);
}

const invalidArgument = (text: string) =>
  expect.objectContaining({ code: "INVALID_ARGUMENT", message: expect.stringContaining(text) });

describe("a value inside quotes", () => {
  const term = "an";

  it.each<() => unknown>([
    () => session.sql`from visits where city like '%${term}%'`,
    () => session.sql`select "${term}" from visits`,
    () => session.sql`select $$${term}$$`,
    () => session.sql`select e'it\'s ${term}'`,
    () => session.sql`select '${visits}'`,
    () => session.sql("from visits where city like '%$term%'", { term }),
    () => visits.where((c) => expr<boolean>`${c.city} like '%${term}%'`),
  ])("is rejected (%#)", (call) => expect(call).toThrow(invalidArgument("||")));

  it("is not mistaken for one after a quote in a comment or in a string", async () => {
    const frame = session.sql`from visits -- the city's name
      where city like '%' || ${term} || '%' /* " */ and city <> 'it''s' and city <> $$'$$ and id > ${3}`;
    await expectIds(frame, "city LIKE '%an%' AND id > 3");
  });
});

describe("JavaScript's operators on columns", () => {
  const keys = visits.select((c) => ({ key: c.id, flag: c.active }));

  it.each<() => DataFrame<object>>([
    () => visits.where((c) => c.id.ge(18) && c.city.eq("Lyon")),
    () => visits.filter((c) => c.active && c.city.eq("Lyon")),
    () => visits.where((c) => expr<boolean>`${c.id} > 3` && c.active),
    () => visits.where((c) => (c.id.isNull() ? c.active : c.active.not())),
    () => visits.join(keys, (left, right) => left.id.eq(right.key) && right.flag),
    () => visits.join(keys, (left, right) => right.flag && left.id.eq(right.key)),
    () => visits.withColumn("both", (c) => c.id.ge(18) && c.active),
    () => visits.agg((c) => ({ n: sum(when(c.id.ge(18) && c.active, 1)) })),
  ] as never[])("are rejected if they drop a condition (%#)", async (build) => {
    await expect((async () => build().collect())()).rejects.toEqual(invalidArgument("a.and(b)"));
  });

  it("are rejected if they need the value", () => {
    expect(() => visits.select((c) => ({ label: lit(`in ${c.city}`) }))).toThrow(invalidArgument("concat"));
    expect(() => visits.select((c) => ({ next: lit(Number(c.id) + 1) }))).toThrow(invalidArgument("plus"));
  });

  it("leave alone the callbacks that use all their conditions", async () => {
    const frame = visits
      .withColumn("some", (c) => expr<boolean>`bool_or(${c.active})`.over(Window.orderBy(c.id.gt(3).desc())))
      .where(({ id, active, some, city: _unused }) => {
        const small = id.lt(10);
        return when(small, active).when(id.gt(40), small.not()).otherwise(active.isin()).and(some);
      });
    await expectIds(frame, "(id < 10 AND active) OR id > 40");
  });
});

describe("a Date parameter in a session with a time zone", async () => {
  const zoned = await SqlSession.create(vc, { distribute, timeZone: "America/New_York" });
  const rows = zoned.read.parquet<{ id: number; seen: Date; logged: Date; day: Date }>(path);
  rows.createOrReplaceTempView("visits");
  const [at5, at9, day] = [new Date("2026-01-10T05:00Z"), new Date("2026-01-10T09:00Z"), new Date("2026-01-11")];
  const millis = udf((instant) => instant.getTime(), { args: ["timestamptz"], returns: "double" });

  it.each<[string, () => unknown]>([
    ["id = 5", () => rows.where((c) => c.seen.eq(at5))],
    ["id = 5", () => rows.where((c) => c.logged.eq(at5))],
    ["id >= 24", () => rows.where((c) => c.day.eq(day))],
    ["id IN (5, 9)", () => rows.where((c) => c.seen.isin(at5, at9))],
    ["id BETWEEN 5 AND 9", () => rows.where((c) => c.seen.ge(at5).and(c.logged.le(at9)))],
    ["id = 5", () => rows.withColumn("since", () => lit(at5)).where((c) => c.seen.eq(c.since))],
    ["id = 5", () => rows.where((c) => millis(c.seen).eq(millis(at5)))],
    [
      "id = 8",
      () =>
        zoned.sql`from visits where seen = ${at9} - interval 1 hour and logged > ${at5} and city <> ${"it's"} limit ${9}`,
    ],
    ["id IN (5, 9)", () => zoned.sql`from visits where seen in (select unnest(${[at5, at9]}))`],
    ["id IN (5, 9)", () => zoned.sql`from visits where seen in (select ${at5} union select ${at9})`],
    ["id = 5", () => zoned.sql`from visits where seen = (${{ at: at5 }}).at`],
    ["id > 5", () => zoned.sql`from visits where logged > ${at5} and logged <> seen`],
    ["id = 5", () => ((at) => rows.where((c) => c.seen.eq(at).and(c.logged.eq(at))))(lit(at5))],
    ["id = 5", () => zoned.sql("from visits where seen = $at and logged = $at", { at: at5 })],
    ["id = 5", () => zoned.sql`from visits where seen = ${at5} and logged <> seen + interval 1 day`],
  ])("selects the rows with %s (%#)", (condition, build) => expectIds(build() as DataFrame, condition));

  it.each<() => { collect(): Promise<unknown> }>([
    () => rows.withColumn("at", () => lit(at5)).where((c) => c.seen.eq(c.at).and(c.logged.eq(c.at))),
    () => zoned.sql`from (select *, ${at5} - interval 1 hour as t from visits) where seen > t and logged > t`,
    () => zoned.sql`select logged = t from ${zoned.sql`from (select *, ${at5} as t from visits) where seen = t`}`,
  ])("is rejected if one value meets both types (%#)", async (build) => {
    expect(await errorOf(build().collect())).toMatchObject({
      code: "SQL_ANALYSIS",
      message: expect.stringContaining("TIMESTAMPTZ"),
    });
  });

  it("is returned unchanged", async () => {
    const frame = zoned.sql`select ${at5} as a, greatest(seen, ${at9}) as b from visits where id = 0`;
    expect(await frame.first()).toEqual({ a: at5, b: at9 });
  });
});

describe("a field that first appears after the sample", () => {
  const early = { id: 1, user: { name: "a" }, items: [{ sku: 1 }] };

  it.each([
    ["refund", '{"id":2,"refund":5}'],
    ["sku", '{"id":2,"user":{"name":"\\"id\\":"},"sku":5}'],
    ["user.age", '{"id":2,"user":{"age":NaN,}}'],
    ["items[].size", '{"id":2,"items":[{"sku":1},{"size":"L"}]}'],
  ])("fails a read of JSON, naming %s", async (field, line) => {
    const file = join(directory, `${field.replace(/\W/g, "")}.json`);
    writeFileSync(file, `${JSON.stringify(early)}\n`.repeat(25_000) + line);
    await expect(duckDb.run(`FROM read_json('${file}')`)).rejects.toThrow(/unknown key/);
    const error = await errorOf(session.read.json(file).collect());
    expect(error).toMatchObject({ code: "INVALID_DATA", message: expect.stringContaining(`"${field}"`) });
    expect(
      await session.read
        .json(file, { schema: { id: "integer" } })
        .distinct()
        .count(),
    ).toBe(2);
  });

  it("fails createDataFrame", async () => {
    const rows = [...Array.from({ length: 1000 }, () => early), { ...early, user: { name: "b", age: 3 } }];
    expect((await errorOf(session.createDataFrame(vc.parallelize(rows, 2)).collect())).message).toContain('"user.age"');
  });
});

it.each([
  "SELECT a, b, count(*) FROM (SELECT city AS a, city AS b FROM visits) GROUP BY ROLLUP (a, b)",
  "SELECT a, b, grouping(a, b), median(id), min(b) FROM (SELECT id, city AS a, city AS b FROM visits WHERE id > 3) GROUP BY CUBE (a, b)",
  "SELECT x.id, y.id, count(*) FROM visits x JOIN visits y ON x.id = y.id GROUP BY GROUPING SETS ((x.id), (y.id))",
  "SELECT a, b, count(*) FROM (SELECT u AS a, u AS b FROM (SELECT upper(city) AS u FROM visits)) GROUP BY ROLLUP (b, a)",
])("tells two names of one column apart in %s", async (query) => {
  expect(comparable(await actualRows(session, query), false)).toEqual(
    comparable(await expectedRows(duckDb, query), false),
  );
});

it("generates different UUIDs in tasks with the same seed, and the same ones when a task runs again", async () => {
  const query = session.sql`select uuid() as a, gen_random_uuid() as b, uuidv7() as c from range(50)`;
  const random = vi.spyOn(Math, "random").mockReturnValue(0.5);
  const rdds = await Promise.all([query.rdd(), query.rdd()]).finally(() => random.mockRestore());
  const rows = await vc.union(rdds).collect();
  expect(new Set(rows.flatMap(({ a, b, c }) => [a, b, c.slice(-12)])).size).toBe(300);
  const versions = await duckDb.runAndReadAll(
    `SELECT DISTINCT uuid_extract_version(a::UUID), uuid_extract_version(c::UUID)
     FROM (VALUES ${rows.map(({ a, c }) => `('${a}', '${c}')`).join(", ")}) t(a, c)`,
  );
  expect(versions.getRows()).toEqual([[4, 7]]);
  expect(await rdds[0].map(({ a }) => a).collect()).toEqual(rows.slice(0, 50).map(({ a }) => a));
});
