/** The methods that users of Spark look for, compared with plain arrays and with SQL in DuckDB. */

import { inspect } from "node:util";
import { describe, expect, it, onTestFinished } from "vitest";
import type { VolleyListener } from "volley";
import {
  collectList,
  count,
  type DataFrame,
  denseRank,
  explode,
  expr,
  identifier,
  lit,
  min,
  rank,
  SqlSession,
  stddev,
  sum,
  udf,
  Window,
} from "volley/sql";
import { z } from "zod";
import { expectRefusal, warningsOf } from "../kit/warnings.ts";
import { errorOf, startFixture } from "./fixture.ts";

const { vc } = await startFixture();
const sessions = { auto: await SqlSession.create(vc), always: await SqlSession.create(vc, { distribute: "always" }) };

const STAFF = [
  { id: 1, boss: null, city: "Lyon", pay: 10 },
  { id: 2, boss: 1, city: "Oslo", pay: Number.NaN },
  { id: 3, boss: 1, city: null, pay: 30 },
  { id: 4, boss: null, city: null, pay: null },
  { id: 5, boss: 3, city: "Lyon", pay: 50 },
];
const SCHEMA = { id: "integer", boss: "integer", city: "varchar", pay: "double" } as const;

describe.each(["auto", "always"] as const)("with distribute: %s", (distribute) => {
  const session = sessions[distribute];
  const staff = session.createDataFrame(distribute === "auto" ? STAFF : vc.parallelize(STAFF, 2), SCHEMA);

  it("fills and drops null and NaN", async () => {
    const warnings = warningsOf(vc);
    await staff
      .fillna(0)
      .fillna(0.5, { subset: ["pay", "city"] })
      .collect();
    expect(warnings).toEqual([]);
    expect(
      await staff
        .fillna(0.5, { subset: ["id", "pay"] })
        .fillna("?")
        .collect(),
    ).toEqual(STAFF.map((row) => ({ ...row, city: row.city ?? "?", pay: row.pay || 0.5 })));
    await expectRefusal("DEFAULT_IGNORED", staff.fillna(0.5).collect(), 'the INTEGER column "boss"');
    expect((await staff.fillna({ boss: 0 }).collect()).map(({ boss }) => boss + 1)).toEqual([1, 2, 2, 1, 4]);
    expect((await errorOf(staff.fillna({ boss: 0.5 }).count())).message).toContain("cannot hold 0.5");
    const narrow = session.sql`select null::tinyint a, null::decimal(3, 1) b, null::usmallint c`;
    for (const name of ["a", "b"]) await expectRefusal("DEFAULT_IGNORED", narrow.select(name).fillna(999).first());
    expect(await narrow.select("c").fillna(999).first()).toEqual({ c: 999 });
    const ids = async (options?: Parameters<typeof staff.dropna>[0]) =>
      (await staff.dropna(options).collect()).map(({ id }) => id);
    expect(await ids()).toEqual([5]);
    expect(await ids({ how: "all", subset: ["city", "pay"] })).toEqual([1, 2, 3, 5]);
    expect(await ids({ thresh: 3 })).toEqual([1, 2, 3, 5]);
  });

  it("pivots with listed and with found values", async () => {
    const pivoted = staff.groupBy("boss").pivot("city").count();
    expect(await pivoted.orderBy("boss").collect()).toEqual([
      { boss: null, Lyon: 1, Oslo: null, null: 1 },
      { boss: 1, Lyon: null, Oslo: 1, null: 1 },
      { boss: 3, Lyon: 1, Oslo: null, null: null },
    ]);
    const listed = staff
      .groupBy()
      .pivot("boss", [3, 9])
      .agg((c) => ({ n: count(), pay: sum(c.pay) }));
    expect(await listed.collect()).toEqual([{ "3_n": 1, "3_pay": 50, "9_n": null, "9_pay": null }]);
  });

  it("describes only the named columns", async () => {
    expect((await staff.describe("city").collect())[0]).toEqual({ summary: "count", city: "3" });
  });

  it("groups by every subset of the keys in a cube", async () => {
    const known = staff.where((c) => c.id.isin(2, 5));
    const rows = await known
      .cube("boss", "city")
      .count()
      .orderBy((c) => [c.boss.nullsLast(), c.city.nullsLast()])
      .collect();
    expect(rows.map(Object.values)).toEqual([
      [1, "Oslo", 1],
      [1, null, 1],
      [3, "Lyon", 1],
      [3, null, 1],
      [null, "Lyon", 1],
      [null, "Oslo", 1],
      [null, null, 2],
    ]);
  });

  it("keeps the smaller number of copies in intersectAll, also of null", async () => {
    const others = session.createDataFrame(
      ["Lyon", null, null, null, "Rome"].map((city) => ({ city })),
      { city: "varchar" },
    );
    const rows = await staff.select("city").intersectAll(others).orderBy("city").collect();
    expect(rows.map(({ city }) => city)).toEqual([null, null, "Lyon"]);
  });

  it("ranks ties with and without gaps, and sorts nulls first", async () => {
    const rows = await staff
      .select((c) => ({
        id: c.id,
        rank: rank().over(Window.orderBy(c.boss.nullsFirst())),
        dense: denseRank().over(Window.orderBy(c.boss.desc().asc())),
      }))
      .orderBy("id")
      .collect();
    expect(rows.map((row) => row.rank)).toEqual([1, 3, 3, 1, 5]);
    expect(rows.map((row) => row.dense)).toEqual([1, 2, 2, 1, 3]);
  });

  it("computes the minimum and the sample standard deviation of the rows with a null", async () => {
    const totals = staff
      .where((c) => c.boss.isNull())
      .groupBy()
      .agg((c) => ({ city: min(c.city), ofTwo: stddev(c.id), ofOne: stddev(c.pay) }));
    expect(await totals.collect()).toEqual([{ city: "Lyon", ofTwo: expect.closeTo(Math.sqrt(4.5), 12), ofOne: null }]);
  });

  it("samples the same rows with the same seed, although a column is a double", async () => {
    const halves = session.sql<{ x: number }>`select range::double / 2 x from range(1000)`;
    const draw = async () => (await halves.sample(0.3, 7).orderBy("x").collect()).map(({ x }) => x);
    const drawn = await draw();
    expect(Math.abs(drawn.length - 300)).toBeLessThan(60);
    expect(await draw()).toEqual(drawn);
  });

  it("matches the names of parameters in any case", async () => {
    expect(await session.sql("select $Total + 1 as n", { tOTAL: 2 }).collect()).toEqual([{ n: 3 }]);
  });

  it("reports a udf that returns a promise, even if the promise rejects", async () => {
    const rejecting = udf((() => Promise.reject(new Error("too late"))) as never, {
      args: ["integer"],
      returns: "integer",
    });
    const error = await errorOf(staff.select((c) => ({ x: rejecting(c.id) })).collect());
    expect(error.message).toContain("a udf must be synchronous");
  });

  it("describes columns", async () => {
    const rows = await staff.drop("boss").describe().collect();
    expect(rows.map(Object.values)).toEqual([
      ["count", "5", "3", "4"],
      ["mean", "3.0", null, "nan"],
      ["stddev", expect.stringMatching(/^1\.58113883/), null, "nan"],
      ["min", "1", "Lyon", "10.0"],
      ["max", "5", "Oslo", "nan"],
    ]);
  });

  it("joins a table with itself, and puts the keys of a semi join first", async () => {
    const pairs = staff.alias("e").join(staff.alias("m"), (e, m) => e["e.boss"].eq(m["m.id"]));
    const ids = pairs.select((c) => ({ id: c["e.id"], boss: c["m.id"] }));
    expect((await ids.orderBy("e.id").collect()).map(Object.values)).toEqual([
      [2, 1],
      [3, 1],
      [5, 3],
    ]);
    for (const how of ["semi", "anti"] as const)
      expect(Object.keys(await staff.join(staff, "city", how).first())).toEqual(["city", "id", "boss", "pay"]);
  });

  it("collects no values into an empty list", async () => {
    expect(
      await staff
        .limit(0)
        .agg((c) => ({ ids: collectList(c.id) }))
        .first(),
    ).toEqual({ ids: [] });
    const earlier = staff.select((c) => ({ ids: collectList(c.id).over(Window.orderBy(c.id).rowsBetween(-1, -1)) }));
    expect(await earlier.take(2)).toEqual([{ ids: [] }, { ids: [1] }]);
  });

  it("computes chains of columns as if each step were a query of its own", async () => {
    const frame = staff
      .withColumns((c) => ({ id: c.id.plus(10), old: c.id, noise: expr<number>`random()` }))
      .withColumn("zero", (c) => c.noise.minus(c.noise))
      .withColumn("id", (c) => c.id.times(2))
      .withColumn("raw", () => expr<number>`id + 1`)
      .withColumnRenamed("old", "first")
      .withColumnRenamed("raw", "old")
      .withColumn("both", (c) => c.old.plus(c.first))
      .withColumn("a", () => explode(lit([1, 2])))
      .withColumn("b", () => explode(lit([1, 2])));
    const rows = await frame.select("id", "first", "old", "both", "zero").collect();
    expect(rows).toHaveLength(20);
    expect(rows[0]).toEqual({ id: 22, first: 1, old: 23, both: 24, zero: 0 });
    const dropped = staff.drop("pay").withColumn("x", () => expr`pay`);
    expect((await errorOf(dropped.collect())).code).toBe("SQL_ANALYSIS");
  });

  it("filters between the steps of a chain by the values at that step", async () => {
    const frame = staff
      .withColumn("id", (c) => c.id.times(2))
      .where((c) => c.id.gt(2).or(c.boss.eq(9)))
      .withColumn("id", (c) => c.id.plus(100))
      .withColumnRenamed("boss", "old")
      .withColumn("boss", (c) => c.id.minus(100))
      .where((c) => c.boss.lt(10))
      .withColumn("n", () => count().over(Window.partitionBy(lit(1))))
      .where((c) => c.id.gt(104));
    expect((await frame.orderBy("id").collect()).map(({ id, n }) => `${id} of ${n}`)).toEqual(["106 of 3", "108 of 3"]);
  });

  it("samples distinct rows, and splits a part again with the same seed", async () => {
    const distinct = session.sql`select distinct range % 200 from range(20000)`;
    expect(Math.abs((await distinct.sample(0.5).count()) - 100)).toBeLessThan(45);
    const [train] = session.range(0, 2000).randomSplit([4, 1], 42);
    expect(Math.abs((await train.randomSplit([4, 1], 42)[1].count()) - 320)).toBeLessThan(70);
  });

  it("plans a chain of 200 columns as a few operators", async () => {
    let frame: DataFrame = session.sql`select range as c0 from range(2)`;
    for (let step = 1; step <= 200; step++) frame = frame.withColumn(`c${step}`, (c) => c[`c${step - 1}`]!.plus(1));
    expect((await frame.explain()).split("\n").length).toBeLessThan(50);
    expect((await frame.collect()).map(({ c200 }) => c200)).toEqual([200, 201]);
  });

  it("plans a long chain of columns as a few operators", async () => {
    let frame: DataFrame = session.sql`select range as c0 from range(2)`;
    for (let step = 1; step <= 80; step++) {
      frame = frame.withColumn(`c${step}`, (c) => c[`c${step - 1}`]!.plus(1));
      frame = frame.where((c) => c[`c${step}`]!.gt(0));
    }
    expect((await frame.explain()).split("\n").length).toBeLessThan(30);
    expect((await frame.collect()).map(({ c80 }) => c80)).toEqual([80, 81]);
  });
});

it("samples and splits equal rows independently, and in the same way however the query runs", async () => {
  const rows = (session: SqlSession) => session.sql<{ k: number }>`select range % 4 as k from range(8000)`;
  const counts = async (frame: DataFrame<{ k: number }>) =>
    (await frame.groupBy("k").count().orderBy("k").collect()).map((row) => row.count);
  const [train, test] = rows(sessions.auto).randomSplit([3, 1], 7);
  const [kept, rest] = [await counts(train), await counts(test)];
  expect(kept.map((n, k) => n + rest[k]!)).toEqual([2000, 2000, 2000, 2000]);
  for (const n of rest) expect(Math.abs(n - 500)).toBeLessThan(80);
  expect(await counts(rows(sessions.always).repartition(3).sample(0.75, 7))).toEqual(kept);
  expect(await counts(rows(sessions.auto).sample(0.75, 8))).not.toEqual(kept);
  expect(Math.abs((await rows(sessions.always).sample(0.25).count()) - 2000)).toBeLessThan(300);
});

it("quotes identifiers in templates", async () => {
  const name = 'a"; drop -- $x';
  sessions.auto.range(1).withColumnRenamed("id", name).createOrReplaceTempView("my view");
  const frame = sessions.auto.sql`select ${identifier("my view", name)} from ${identifier("my view")}`;
  expect(await frame.withColumn("next", () => expr`${identifier(name)} + ${1}`).collect()).toEqual([
    { [name]: 0, next: 1 },
  ]);
  expect(() => sessions.auto.sql`select 1 -- ${identifier("\n, 2 --")}`).toThrow("could end a comment");
  expect(() => expr`1 /* ${identifier("*/ + 2 /*")} */`).toThrow("could end a comment");
});

it("prints the columns", async () => {
  const staff = sessions.auto.createDataFrame(STAFF);
  expect(inspect(staff.drop("pay").withColumn("x", () => lit(1)))).toBe("DataFrame [id, boss, city, x]");
  const text = sessions.auto.sql`select 1 as one`;
  await text.schema();
  expect(inspect(text.limit(1))).toBe("DataFrame [one]");
});

it("pivots a FLOAT column by a number that it cannot hold exactly", async () => {
  const floats = sessions.auto.sql<{ k: number; f: number }>("select 1 as k, 0.1::float as f");
  expect(await floats.groupBy("k").pivot("f", [0.1]).count().collect()).toEqual([{ k: 1, "0.1": 1 }]);
});

it.each(["auto", "always"] as const)("computes random rows once for a split, or for two uses (%s)", async (mode) => {
  const session = sessions[mode];
  const keyed = session.range(0, 200).withColumn("key", () => expr<string>`uuid()`);
  const [first, second] = keyed.randomSplit([1, 1]);
  const ids = [...(await first.collect()), ...(await second.collect())].map(({ id }) => id);
  expect([ids.length, new Set(ids).size]).toEqual([200, 200]);
  expect(await keyed.join(keyed.select("key"), "key").count()).toBe(200);
  expect(await session.sql`from ${keyed} a join ${keyed} b using (key)`.count()).toBe(200);
  const nested = session.sql`with c as (from ${keyed}), d as (from c) from d a join D b using (key)`;
  expect(await nested.count()).toBe(200);
  expect(await keyed.except(first).count()).toBe(await second.count());
  const [quarter, rest] = first.randomSplit([1, 1]);
  expect(await keyed.except(quarter).except(rest).except(second).count()).toBe(0);
});

it("expands an array in IN, and rejects parameters that would match or sort nothing", async () => {
  const { auto } = sessions;
  expect(await auto.sql`from range(5) t(i) where i in (${[1, 3]}) and i not in (${[]})`.count()).toBe(2);
  expect(await auto.sql`from range(5) t(i) where ${null} is null or i = ${null}`.count()).toBe(5);
  expect((await errorOf(auto.sql`from range(5) t(i) where i = ${null}`.count())).message).toContain("isNull");
  expect((await errorOf(auto.sql`from range(5) t(i) order by ${"i"}`.count())).message).toContain("identifier()");
  expect(() => auto.range(1).where((c) => c.id.ne(null))).toThrow("isNotNull");
});

it("describes the numeric and text columns if it is given no names", async () => {
  const frame = sessions.auto.sql("select 1 as n, 'a' as s, true as flag, [1] as list");
  expect(Object.keys((await frame.describe().first())!)).toEqual(["summary", "n", "s"]);
});

it("finds a parameter whatever the case of its name", async () => {
  expect(await sessions.auto.sql("select $Limit as n", { LIMIT: 3 }).collect()).toEqual([{ n: 3 }]);
});

it("rejects a field of a struct in a map that the sampled rows lack", async () => {
  const rows = vc.range(0, 1001).map((id) => ({ m: new Map([["key", id < 1000 ? { a: 1 } : { a: 1, extra: 2 }]]) }));
  expect((await errorOf(sessions.auto.createDataFrame(rows).collect())).message).toContain('no field "m[].extra"');
});

it("runs a query that needs one task inside a query with common tables", async () => {
  const sql = `with a as (from range(10) t(i)), b as (from a where i > 2)
    select count(*) as n from (from b order by i limit 50 percent) join a using (i)`;
  expect(await sessions.always.sql(sql).collect()).toEqual([{ n: 3 }]);
});

it("cancels a distributed query while its stages run", async () => {
  const controller = new AbortController();
  const listener: VolleyListener = { onEvent: ({ kind }) => void (kind === "taskStart" && controller.abort()) };
  vc.addListener(listener);
  onTestFinished(() => vc.removeListener(listener));
  const counts = sessions.always.sql("select range % 1000, count(*) from range(100_000_000_000) group by 1");
  expect((await errorOf(counts.collect({ signal: controller.signal }))).code).toBe("CANCELLED");
  expect(await sessions.always.range(3).count()).toBe(3);
});

it("does not run a udf on the driver for the argument of a table function", async () => {
  const driver = process.pid;
  const twice = (n: number) => (process.pid === driver ? 0 : 2 * n);
  sessions.auto.udf.register("twice", udf(twice, { args: ["integer"], returns: "integer" }));
  expect(await sessions.auto.sql`from range(twice(1))`.count()).toBe(2);
});

it("cancels the map stage of a shuffle", async () => {
  const controller = new AbortController();
  let isPlanned = false;
  const listener: VolleyListener = {
    onEvent({ kind }) {
      isPlanned ||= kind === "queryPlan";
      if (isPlanned && kind === "taskStart") controller.abort();
    },
  };
  vc.addListener(listener);
  onTestFinished(() => vc.removeListener(listener));
  const counts = sessions.always.range(0, 100_000_000_000).repartition(2).groupBy("id").count();
  expect((await errorOf(counts.collect({ signal: controller.signal }))).code).toBe("CANCELLED");
});

it("keeps the zod type of a field that getField selects", async () => {
  const schema = z.object({ order: z.object({ id: z.bigint() }) });
  const orders = sessions.auto.createDataFrame([{ order: { id: 7n } }], schema);
  expect(await orders.select((c) => ({ id: c.order.getField("id") })).collect()).toEqual([{ id: 7n }]);
});
