import { describe, expect, it } from "vitest";
import { startDifferential } from "./differential.ts";
import { actualRows, comparable, expectedRows } from "./oracle.ts";
import { randomQuery } from "./random-queries.ts";

const { duckDb, sessions, expectSameRows } = await startDifferential();

const JOINS = [
  "select a.id, b.id from a join b on a.k = b.k and a.v > b.v",
  "select b.k, count(*), count(a.id) from a full join b on a.k = b.k group by 1",
  "select a.k, count(*) from b left join a on a.k = b.k group by 1",
  "select id from a where k not in (select k from c)",
  "select id, k in (select k from b), k not in (select k from e) from a",
  "select id from b where not exists (from a where a.k = b.k and a.s <> b.s)",
  "select id, (select s from c where c.k = a.k) from a",
  "select a.id, c.id from a asof left join c on a.s = c.s and a.k >= c.k",
  "select x.id, c.id from (select id, k from a union all select id, k from b union all select -1, 2) x join c using (k)",
];

const UNORDERED = [
  "select count(*), sum(k), avg(k), stddev(v), corr(k, v), min(s), bool_or(k > 9), bit_xor(k) from a",
  "select count(*), sum(v), avg(v), first(s) from e",
  `select approx_count_distinct(s), arg_max(s, id), min_by(l, id), arg_min_null(k, id), kurtosis(v), skewness(v), sem(v),
    fsum(v), favg(v), product(1 + v / 100), regr_slope(v, k), regr_r2(v, k), regr_count(v, k), approx_quantile(id // 999, 0.9),
    approx_top_k(least(id, 9), 1), max(s collate de), arg_max(id::utinyint, id) filter (where id < 99) from a`,
  "select s, approx_count_distinct(k), arg_max(v, id), regr_intercept(v, id) from b group by rollup (s)",
  "select s, arg_max(k, id, 2) from a group by s",
  `select avg(to_days(id)), min({k: k}), max(l), sum(id::hugeint), sum(k > 3), count(null), max(null), sum(null), bit_or(id::bit),
    min(s::enum('x', 'X', 'y', 'z', '')), avg(date '2020-01-01' + id), sum(v::float), max(id::uhugeint), min(make_time(1, id % 60, 0)) from a`,
  `select k, max(date '2020-01-01' + id), min(to_timestamp(id)), max(to_days(id)), min(s::blob), max(id::bit),
    any_value(date '2020-01-01' + k), first(to_days(k)), avg(make_timestamp(id::bigint * 1000000000)), count_if(v > 3) from a group by k`,
  "select s, sum(id::bignum), count(*) from a group by s",
  // The first two rows are in one task, whose partial sum has more than 38 digits.
  "select sum((case when id < 2 then 6 when id = 239 then -6 else 0 end || repeat('0', 37))::decimal(38, 0)), sum(k) from a",
  "select s, sum(v), avg(v), count(distinct k), count(*) filter (where k > 3) from b group by s having count(*) > 1",
  "select k, median(v), list(id order by id), min(id, 2) from a group by k",
  "select k, s, grouping(k, s), sum(v) from a group by cube (k, s)",
  "select s, count(*) from e group by rollup (s)",
  "select id, sum(v) over (partition by k % 3 order by id rows 2 preceding), rank() over (partition by s order by v) from a",
  "select distinct on (k) k, id from a order by k, id desc",
  "select k from a except all select k from b",
  "select id, unnest(l), list_transform(l, lambda x: x + k) from a",
  "select lower(s collate nocase), count(*) from a group by s collate nocase",
  "select null as n, s::enum('x', 'X', 'y', 'z', '') as e, count(*) from a group by all",
  "select count(*) from (from a limit 100)",
  "select k, first(id), last(id) from (from a order by v, id) group by k",
  "select 0.1234567890123456789e0::varchar || '!', -1.7976931348623157e308 + 0 * k, '-0.0'::double * id from c",
  "pivot a on s in ('x', 'y') using sum(v) group by k",
];

const ORDERED = [
  "select * from a order by v desc, s nulls first, id",
  "select id * 2 from (from a order by k, id) where id % 3 = 0",
  "select id from a order by v, id limit 5 offset 7",
  "select id from a limit 10 offset 75",
  "select s, id from a where id = (select max(id) from b where b.k = a.k) order by s, id",
  "(select s from a intersect select s from b) order by s",
];

const FALLBACKS = {
  "a window without PARTITION BY": "select id, row_number() over (order by v, id) from a",
  "median() over all rows": "select median(v) from a where k > 0",
  "a full join without an equality": "select a.id, b.id from a full join b on a.k > b.k + 20",
  "a sample": "select count(*) from (from a using sample 17 rows)",
  "a positional join": "select a.id, b.s from a positional join b",
  "a limit in percent": "select id from a order by id limit 10%",
  "a recursive query": `with recursive r(n) as (select 0 union select n + 1 from r join b on n = k % 4)
    select n, count(*) from r join a on n = k group by n`,
  "a set operation with a collation":
    "select upper(s) from (select s collate nocase as s from a except select s from b)",
};

describe("queries return what DuckDB returns", () => {
  it.each(JOINS)("%s", (sql) => expectSameRows(sql, false, ["broadcast", "shuffle"]));

  it.each(UNORDERED)("%s", (sql) => expectSameRows(sql, false, ["broadcast"]));

  it.each(ORDERED)("%s", (sql) => expectSameRows(sql, true, ["broadcast"]));

  it.each([1, 2, 3, 4, 5, 6])("random query %i", async (seed) => {
    const { sql, isOrdered } = randomQuery(seed);
    await expectSameRows(sql, isOrdered, ["broadcast", "shuffle"]);
  });
});

describe("the fallback", () => {
  it.each(Object.entries(FALLBACKS))("runs %s, and explain() says so", async (reason, sql) => {
    await expectSameRows(sql, false, ["broadcast"]);
    const lines = (await sessions.broadcast.sql(sql).explain()).split("\n");
    expect(lines.filter((line) => line.includes("Fallback"))).toEqual([expect.stringContaining(reason)]);
  });

  it.each([
    "select id, (select count(*) from b where b.s = x.s) from x",
    "select id from x where not exists (from b where b.s = x.s)",
    "select id from x where id = (select max(id) from x as y where y.s = x.s)",
    "select id, n from x, lateral (select count(*) as n from b where b.s > x.s)",
  ])("runs a subquery that is correlated by a collated column: %s", (sql) =>
    expectSameRows(`with x as not materialized (select id, s collate nocase as s from a) ${sql}`, false, ["shuffle"]),
  );

  it("is not needed for the other queries", async () => {
    for (const sql of [...JOINS, ...UNORDERED, ...ORDERED]) {
      expect(await sessions.shuffle.sql(sql).explain(), sql).not.toContain("Fallback");
    }
  });

  it("binds parameters when the whole query runs in one task", async () => {
    const query = sessions.broadcast
      .sql`select (s || ${"Y"}) collate nocase as s from a where s = ${""} intersect select s from b`;
    expect(await query.collect()).toEqual([{ s: "Y" }]);
  });
});

describe.each(["cache", "repartition"])("a collation after %s", (boundary) => {
  const source = `select id, s collate nocase as s, s as plain, [s collate nocase] as l, {x: s collate nocase, y: s} as t,
    (s || $suffix) collate de as german from a`;
  it.each([
    "select upper(s), count(*) from x group by s",
    "select plain, count(*) from x group by plain",
    "select count(distinct l), count(distinct t.x), count(distinct t.y) from x",
    "select x.id, b.id from x join b using (s) where x.id < 9",
    "select id, rank() over (partition by id % 2 order by german) from x",
    "select count(*) from (select s from x except select 'x')",
  ])("%s", async (sql) => {
    const session = sessions.shuffle;
    const original = session.sql(source, { suffix: "ä" });
    const stored = boundary === "cache" ? original.cache() : original.repartition(3, "id");
    stored.createOrReplaceTempView("x");
    await duckDb.run(`create or replace view x as ${source.replace("$suffix", "'ä'")}`);
    const actual = await actualRows(session, sql);
    expect(comparable(actual, false)).toEqual(comparable(await expectedRows(duckDb, sql), false));
    await stored.unpersist();
  });
});

it("keeps the values and types of every DuckDB type through an exchange", async () => {
  // The largest enum has 70,000 labels, which only makes the test slow.
  const sql =
    'select * exclude (large_enum), [hugeint, null] h, {i: interval, u: ["union"]} s, map {1: time_tz} m from test_all_types()';
  const original = sessions.broadcast.sql(sql);
  const exchanged = original.repartition(2);
  const described = (await duckDb.runAndReadAll(`describe ${sql}`)).getRows().map(([name, type]) => ({ name, type }));
  expect(await exchanged.schema()).toEqual(described);

  const asText = "select cast(columns(*) as varchar) from";
  const expected = (await duckDb.runAndReadAll(`${asText} (${sql}) order by bool`)).getRowObjects();
  exchanged.createOrReplaceTempView("exchanged");
  expect(await sessions.broadcast.sql(`${asText} exchanged order by bool`).collect()).toEqual(expected);
  await expect(exchanged.collect({ bigints: true })).rejects.toMatchObject({ code: "VALUE_OUT_OF_RANGE" });
  expect(await exchanged.drop("date").collect({ bigints: true })).toHaveLength(3);
});
