/** Queries whose answer would be wrong are right, or fail with default options, and following the hint in the message makes them right. */

import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { als } from "volley/ml";
import * as F from "volley/sql";
import { deltaSink, deltaSource, memorySink, memorySource, readStream } from "volley/streaming";
import { sharedContext } from "volley/testing";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { expectRefusal, warningsOf, warningWith } from "../../kit/warnings.ts";

type Order = { customer: number; serial: number; code: string };
type Page = { orders: number | null; visits: number | null };
type Id = { id: number };
type NullableFunction = (n: number | null) => number | null;

const shared = sharedContext({ beforeAll, afterAll }, { master: "local[2]", warnings: {}, logLevel: "silent" });
const newPath = () => join(temporaryDirectory(), "table");
const column = async (rows: { collect(): Promise<unknown[]> }, name: string) =>
  (await rows.collect()).map((row) => (row as F.Row)[name]);
const AVAILABLE_NOW = { availableNow: true } as const;
let session: F.SqlSession;

beforeAll(async () => {
  session = await F.SqlSession.create(shared.vc);
});

describe.each(["auto", "always"] as const)("ties, with distribute: %s", (distribute) => {
  let own: F.SqlSession;
  const orders = () => own.sql<Order>("select i % 10 as customer, i as serial, 'x' || i as code from range(200) t(i)");
  const customers = () =>
    own.sql<{ customer: number; name: string }>("select i % 10 as customer, 'name ' || i as name from range(20) t(i)");
  const newest = (rows: unknown) =>
    column((rows as F.DataFrame<Order>).dropDuplicates("customer").orderBy("serial"), "serial");
  const LAST_TEN = [190, 191, 192, 193, 194, 195, 196, 197, 198, 199];

  beforeAll(async () => {
    own = await F.SqlSession.create(shared.vc, { distribute });
  });

  it("a window reads the named columns of a common table", async () => {
    const text = `with totals (shop, total) as (select id % 2, sum(cast(id as double)) from range(4) group by 1)
      select shop, row_number() over (order by total desc) as place from totals order by shop`;
    expect(await column(own.sparkSql(text), "place")).toEqual([2, 1]);
  });

  it("dropDuplicates keeps the order of a sort across distinct, and across a join on either side", async () => {
    const sorted = orders().orderBy((c) => c.serial.desc());
    expect(await newest(sorted.distinct().where((c) => c.serial.gt(5)))).toEqual(LAST_TEN);
    expect(await newest(sorted.join(customers(), "customer"))).toEqual(LAST_TEN);
    const third = own.sql<{ customer: number; other: number }>(
      "select i % 10 as customer, i as other from range(20) t(i)",
    );
    const joined = third.join(customers().join(sorted, "customer"), "customer");
    const [first] = await joined.dropDuplicates("customer").orderBy("serial").collect();
    expect(first).toEqual({ customer: 0, other: 0, name: "name 0", serial: 190, code: "x190" });
  });

  it("dropDuplicates prefers the first side of a union, although that has the current time", async () => {
    const latest = orders()
      .groupBy("customer")
      .agg((c) => ({ serial: F.max(c.serial) }))
      .withColumn("at", () => F.currentTimestamp());
    const stored = orders().select((c) => ({ customer: c.customer, serial: c.serial, at: F.currentTimestamp() }));
    expect(await newest(latest.unionByName(stored))).toEqual(LAST_TEN);
  });

  it("row_number after a join computes no unused column, and numbers the rows alike in every action", async () => {
    const numbered = orders()
      .join(customers(), "customer")
      .withColumn("bad", (c) => c.code.cast("int"))
      .withColumn("n", (c) => F.rowNumber().over(F.Window.orderBy(c.customer)));
    const narrow = await numbered.select("n", "serial").orderBy("n").collect();
    const wide = await numbered.select("n", "serial", "name", "code").orderBy("n").collect();
    expect(narrow).toEqual(wide.map(({ n, serial }) => ({ n, serial })));
    orders()
      .withColumn("bad", (c) => c.code.cast("int"))
      .createOrReplaceTempView("o");
    customers().createOrReplaceTempView("c");
    for (const items of ["o.serial", "*", "o.*"]) {
      const text = `select serial from (select ${items}, row_number() over (order by serial) as n
        from o join c using (customer)) where n = 3`;
      expect(await column(own.sparkSql(text), "serial")).toEqual([1]);
    }
    const all = own.sparkSql("select *, lag(name) over (order by name) as l from c join c as d using (customer, name)");
    expect(Object.keys(await all.first())).toEqual(["customer", "name", "l"]);
  });
});

it.each([
  ["a udf", (rows: F.DataFrame<Id>, f: F.Udf<["bigint"], "double">) => rows.withColumn("x", (c) => f(c.id))],
  ["a limit", (rows: F.DataFrame<Id>) => rows.withColumn("x", (c) => c.id).limit(5)],
])("a frame with %s is computed once when it is used twice", async (cause, derive) => {
  const calls = shared.vc.longAccumulator();
  const random = F.udf(
    () => {
      calls.add(1);
      return Math.random();
    },
    { args: ["bigint"], returns: "double" },
  );
  const rows = derive(session.range(20), random);
  const both = rows.union(rows);
  const size = cause === "a udf" ? 20 : 5;
  expect(new Set(await column(both, "x")).size).toBe(size);
  expect(Number(calls.value)).toBe(cause === "a udf" ? size : 0);
  const distributed = (await F.SqlSession.create(shared.vc, { distribute: "always" })).range(20);
  const twice = derive(distributed, random);
  expect((await twice.union(twice).explain()).match(/"range"/g)).toHaveLength(1);
});

describe("division by zero", () => {
  const pages = () =>
    session.createDataFrame<Page>(
      [
        [1, 0],
        [6, 10],
        [null, 0],
        [1, null],
      ],
      "orders int, visits int",
    );

  it.each([
    "orders / visits",
    "1.5 / visits",
    "orders % visits",
    "pmod(orders, visits)",
    "orders div visits",
    "orders / 0.0",
    "1d % (visits - 0)",
  ])("%s fails, and names tryDivide", (text) =>
    expect(pages().selectExpr(text).collect()).rejects.toThrow(/Division by zero.*tryDivide/),
  );

  it("fails in typed columns, but not for a null, in tryDivide or in DuckDB's dialect", async () => {
    const ratio = (rows: F.DataFrame<Page>) =>
      column(
        rows.select((c) => ({ r: c.orders.div(c.visits) })),
        "r",
      );
    await expect(ratio(pages())).rejects.toMatchObject({ code: "SQL_EXECUTION" });
    await expect(
      pages()
        .select((c) => ({ r: c.orders.div(0) }))
        .collect(),
    ).rejects.toThrow("tryDivide");
    expect(await ratio(pages().offset(1))).toEqual([0.6, null, null]);
    expect(
      await column(
        pages().select((c) => ({ r: F.tryDivide(c.orders, c.visits) })),
        "r",
      ),
    ).toEqual([null, 0.6, null, null]);
    expect(await column(session.sql("select 1 / 0 as r"), "r")).toEqual([Number.POSITIVE_INFINITY]);
  });

  it("and and or protect their right side", async () => {
    const flags = pages().select((c) => ({
      and: c.visits.gt(0).and(c.orders.div(c.visits).gt(0.5)),
      or: c.visits.eq(0).or(c.orders.div(c.visits).lt(0.5)),
      random: F.rand().gt(2).and(c.orders.div(c.visits).gt(0.5)),
      unknown: c.orders.gt(0).and(F.lit(1).div(c.visits.plus(1)).lt(0)),
    }));
    const text = pages().selectExpr(
      "true and visits > 0 and orders / visits > 0.5 as a",
      "visits = 0 or orders % visits < 1 as b",
    );
    expect((await flags.collect()).map(Object.values)).toEqual([
      [false, true, false, false],
      [true, false, false, false],
      [false, true, false, false],
      [null, null, false, null],
    ]);
    expect(await column(text, "a")).toEqual([false, true, false, null]);
    expect(await column(text, "b")).toEqual([true, false, true, null]);
    pages().createOrReplaceTempView("pages");
    expect(
      await session.sparkSql("select * from pages where visits * visits > 0 and orders / visits > 0").count(),
    ).toBe(1);
    const filtered = pages()
      .where((c) => F.abs(c.visits).gt(0))
      .where((c) => c.orders.div(c.visits).gt(0));
    expect(await filtered.count()).toBe(1);
  });

  it.each([
    ["where not (visits <> 0 and orders / visits > 0.5)", 2],
    ["where orders > 0 and coalesce(visits <> 0 and orders / visits > 0.5, false)", 1],
    ["where (visits = 0 or orders / visits > 0.5) is true", 3],
    ["join range(1) on not (visits + id <> 0 and orders / (visits + id) > 0.5)", 2],
    ["group by visits <> 0 and orders / visits > 0.5 having visits <> 0 and orders / visits > 0.5", 1],
  ])("and and or protect their right side in %s", async (clause, count) => {
    pages().createOrReplaceTempView("pages");
    expect(await session.sparkSql(`select 1 from pages ${clause}`).count()).toBe(count);
  });

  it("the FILTER of an aggregate protects its operand", async () => {
    const names = ["sum", "avg", "min", "max", "count", "median", "stddev_pop", "var_pop"];
    const calls = names.map((name) => `${name}(orders / visits) filter (where visits <> 0) as ${name}_`);
    pages().createOrReplaceTempView("pages");
    const rows = await session.sparkSql(`select ${calls.join(", ")} from pages`).collect();
    expect(rows.map(Object.values)).toEqual([[0.6, 0.6, 0.6, 0.6, 1, 0.6, 0, 0]]);
  });

  it.each([
    ["sum(visits) / count(*) > 1", [6]],
    ["sum(visits) % count(*) = 0", [null, 1, 6]],
    ["sum(visits) <> 0 and sum(orders) / sum(visits) > 0.5", [6]],
    ["sum(visits) = 0 or sum(orders) / sum(visits) > 1", [null, 1]],
    ["ratio > 1", [6]],
    ["to_json(map('n', count(*))) = '{\"n\":2}'", [1]],
  ])("aggregates are operands in HAVING %s", async (condition, expected) => {
    pages().createOrReplaceTempView("pages");
    const query = `select orders, sum(visits) / count(*) as ratio from pages group by orders having ${condition} order by orders`;
    expect(await column(session.sparkSql(query), "orders")).toEqual(expected);
  });
});

describe("set operations", () => {
  const edges = () => session.createDataFrame([{ src: "a", dst: "b" }]);

  it("refuse the same names in another written order", async () => {
    const sides = [
      edges().select("dst", "src"),
      edges().toDF("dst", "src"),
      edges().selectExpr<{ dst: string; src: string }>("dst", "src"),
    ];
    for (const side of [...sides, edges().select((c) => ({ dst: c.dst, src: c.src }))])
      await expectRefusal("COLUMN_ORDER_DIFFERS", edges().union(side).collect(), "unionByName", 'toDF("src", "dst")');
    const swapped = edges().select("dst", "src");
    await expectRefusal("COLUMN_ORDER_DIFFERS", swapped.except(edges()).collect(), 'select("dst", "src")');
    expect(await swapped.except(edges().select("dst", "src")).count()).toBe(0);
    expect(await column(edges().unionByName(swapped), "src")).toEqual(["a", "a"]);
    expect(await column(edges().union(swapped.toDF("src", "dst")), "src")).toEqual(["a", "b"]);
  });

  it("match by name if no order was written, or if the types rule out positions", async () => {
    const objects = session.createDataFrame([{ dst: "d", src: "c" }]);
    for (const side of [objects, objects.select("*" as never), session.sql`select * from ${objects}`])
      expect(await column(edges().union(side as typeof objects), "src")).toEqual(["a", "c"]);
    const mixed = session.createDataFrame([{ id: 1, name: "a" }]);
    expect(await column(mixed.union(mixed.select("name", "id")), "id")).toEqual([1, 1]);
  });

  it("a UNION of numbers and text fails, unless one is a constant", async () => {
    const union = (first: string, second: string) =>
      column(session.sql(`select ${first} as x from range(1) t(i) union all select ${second} from range(1) t(i)`), "x");
    await expectRefusal("TYPES_DIFFER", union("i", "'#' || i"), "Cast one of them");
    expect(await union("i::varchar", "'#' || i")).toEqual(["0", "#0"]);
    const warnings = warningsOf(shared.vc);
    expect([await union("i", "'total'"), await union("'total'", "i")]).toEqual([
      ["0", "total"],
      ["total", "0"],
    ]);
    expect(warnings).toContainEqual(warningWith("COLUMN_BECOMES_TEXT", "returned as text"));
  });
});

describe("keys of different types", () => {
  it("fail a join of RDDs", async () => {
    const [left, right] = [
      shared.vc.parallelize<[unknown, string]>([[1, "a"]]),
      shared.vc.parallelize<[unknown, string]>([["1", "b"]]),
    ];
    await expectRefusal("TYPES_DIFFER", left.join(right).collect(), "String(id)");
    const path = newPath();
    await left.saveAsObjectFile(path);
    await expectRefusal("TYPES_DIFFER", left.join(right).saveAsObjectFile(path, { mode: "overwrite" }));
    expect(await shared.vc.objectFile(path).collect()).toEqual([[1, "a"]]);
    const converted = left.map(([id, value]): [unknown, string] => [String(id), value]);
    expect(await converted.join(right).collect()).toEqual([["1", ["a", "b"]]]);
  });

  it("fail the exclusions of ALS", async () => {
    const ratings = shared.vc.parallelize(
      [1, 2].map((item) => ({ user: 1, item, rating: item })),
      1,
    );
    const model = await als({ rank: 1, maxIter: 1 }).fit(ratings);
    const best = (item: unknown) =>
      model.recommendForAllUsers(1, { exclude: shared.vc.parallelize([{ user: 1, item: item as number }]) }).collect();
    await expectRefusal("TYPES_DIFFER", best("2"), "Number(id)");
    expect(await best(Number("2"))).toMatchObject([{ recommendations: [{ id: 1 }] }]);
  });
});

describe("defaults", () => {
  const rows = () =>
    session.createDataFrame<{ id: number; n: number | null }>(
      [
        [1, 1],
        [2, null],
      ],
      "id int, n int",
    );

  it("fillna with a fraction fails on a null in an integer column", async () => {
    await expectRefusal("DEFAULT_IGNORED", rows().fillna(0.5).collect(), 'column "n"', '"double"', "subset");
    expect(
      await column(
        rows()
          .withColumn("n", (c) => c.n.cast("double"))
          .fillna(0.5),
        "n",
      ),
    ).toEqual([1, 0.5]);
    expect(await column(rows().fillna(0.5, { subset: ["id"] }), "n")).toEqual([1, null]);
  });

  it("a udf with a result for null must state passNulls", async () => {
    const apply = (f: NullableFunction, passNulls?: boolean) => {
      const g = F.udf(f, { args: ["int"], returns: "int", passNulls });
      return column(
        rows().select((c) => ({ n: g(c.n) })),
        "n",
      );
    };
    for (const f of [
      (n: number | null) => n ?? 0,
      (n: number | null) => n || 0,
      (n: number | null) => (n === null ? 0 : n),
      (n: number | null) => n?.valueOf() ?? 0,
    ])
      await expectRefusal("DEFAULT_IGNORED", apply(f), "passNulls: true", "passNulls: false");
    expect(await apply((n) => n ?? 0, true)).toEqual([1, 0]);
    expect(await apply((n) => n ?? 0, false)).toEqual([1, null]);
    for (const f of [
      (n: number | null) => n! * 1,
      (n: number | null) => (n === null ? null : n),
      (n: number | null) => n!.valueOf() ?? 0,
    ])
      expect(await apply(f)).toEqual([1, null]);
  });

  it("?? after the argument of a helper is only advice", async () => {
    const warnings = warningsOf(shared.vc);
    const orZero = (value?: F.Column<number | null>) => value ?? F.lit(0);
    expect(
      await column(
        rows().select((c) => ({ n: orZero(c.n) })),
        "n",
      ),
    ).toEqual([1, null]);
    expect(warnings).toEqual([warningWith("OPERATOR_IGNORED", "coalesce")]);
  });

  it("&& between two captured columns is refused, but not after a flag", async () => {
    const [big, small, isOn] = [F.col<number>("id").gt(1), F.col<number>("id").lt(3), Math.random() < 2];
    expect(() => rows().where(() => big && small)).toThrow("a.and(b)");
    expect(
      await rows()
        .where(() => (isOn && big) as typeof big)
        .count(),
    ).toBe(1);
    expect(
      await rows()
        .where(() => big && small.and(big))
        .count(),
    ).toBe(1);
  });
});

describe("JavaScript functions in queries", () => {
  it("posexplode calls the function of its list once for each row", async () => {
    const calls = shared.vc.longAccumulator();
    const list = F.udf(
      () => {
        calls.add(1);
        return ["a", "b"];
      },
      { args: ["bigint"], returns: "varchar[]" },
    );
    const parts = (c: { id: F.Column<number> }) => F.posexplode(list(c.id) as F.Column<string[]>);
    expect(await session.range(1).withColumns(parts).collect()).toEqual([
      { id: 0, pos: 0, col: "a" },
      { id: 0, pos: 1, col: "b" },
    ]);
    expect(await session.range(1).select(parts).collect()).toEqual([
      { pos: 0, col: "a" },
      { pos: 1, col: "b" },
    ]);
    expect(Number(calls.value)).toBe(2);

    session.udf.register("letters", list);
    const text = "select *, posexplode_outer(letters(t.id)) from range(3) t where id = 1 order by pos desc";
    expect(await session.sparkSql(text).collect()).toEqual([
      { id: 1, pos: 1, col: "b" },
      { id: 1, pos: 0, col: "a" },
    ]);
    expect(await column(session.sparkSql("select posexplode(letters(0))"), "col")).toEqual(["a", "b"]);
    expect(await column(session.range(1).selectExpr("posexplode(letters(id))"), "pos")).toEqual([0, 1]);
    expect(Number(calls.value)).toBe(5);

    const joined = "from range(1) a join range(1) b using (id)";
    await expect(session.sparkSql(`select posexplode(letters(id)) ${joined}`).count()).rejects.toThrow(
      "a column first",
    );
    expect(await session.sparkSql(`select posexplode(l) from (select letters(id) l ${joined})`).count()).toBe(2);
  });
});

it("rlike and try_cast accept what Spark accepts at the end of a text", async () => {
  const rows = session.createDataFrame([{ s: "abc\n", t: "2020-01-02 " }]);
  const text = rows.selectExpr(
    "s rlike 'c$' as a",
    "s rlike 'b$' as b",
    "s rlike '[$]' as c",
    "try_cast(t as timestamp) as t",
  );
  expect(await text.first()).toEqual({ a: true, b: false, c: false, t: new Date("2020-01-02") });
  expect(await rows.where((c) => c.s.rlike("c$")).count()).toBe(1);
});

describe("an upsert keeps the fields of a struct that it was not given", () => {
  const STORED = { street: "Main", zip: "0150", geo: { x: 1, y: 2 } };
  const create = async () => {
    const path = newPath();
    await session.createDataFrame([1, 2].map((id) => ({ id, at: 5, address: STORED }))).write.delta(path);
    const addresses = () => column(session.read.delta(path).orderBy("id"), "address");
    return { path, table: F.DeltaTable.forPath(session, path), addresses };
  };

  it("from a DataFrame, in which null empties the whole struct", async () => {
    const { table, addresses } = await create();
    const changes = [
      { id: 1, at: 6, address: { geo: { x: 9 } } },
      { id: 2, at: 6, address: null },
      { id: 2, at: 7, address: { geo: { x: 8 } } },
    ];
    await table.upsert(session.createDataFrame(changes), { key: "id", sequenceBy: "at" });
    expect(await addresses()).toEqual([
      { ...STORED, geo: { x: 9, y: 2 } },
      { street: null, zip: null, geo: { x: 8, y: null } },
    ]);
  });

  it("from a keyed sink, whose rows each give other fields", async () => {
    const { path, addresses } = await create();
    const source = memorySource<object>();
    source.addData([
      { id: 1, address: { street: "High" } },
      { id: 1, address: { geo: { y: null } } },
      { id: 2, address: null },
    ]);
    const options = { sink: deltaSink(path, { key: "id" }), checkpointLocation: newPath(), trigger: AVAILABLE_NOW };
    await (await readStream(shared.vc, source).writeStream(options)).awaitTermination();
    expect(await addresses()).toEqual([{ ...STORED, street: "High", geo: { x: 1, y: null } }, null]);
  });
});

it("INSERT OVERWRITE gives no advice once the mode is stated", async () => {
  const warnings = warningsOf(shared.vc);
  for (const partitionOverwriteMode of ["static", undefined] as const) {
    const own = await F.SqlSession.create(shared.vc, { warehouse: newPath(), partitionOverwriteMode });
    await own.createDataFrame([{ n: 1, day: "a" }]).write.saveAsTable("t", { partitionBy: "day" });
    await own.execute("insert overwrite t select 2, 'b'");
    expect(warnings).toEqual(partitionOverwriteMode ? [] : [warningWith("PARTITIONS_EMPTIED", "day=a")]);
  }
});

it("a streaming DataFrame aggregates, and keeps the microseconds in structs and lists", async () => {
  const path = newPath();
  const at = "timestamptz '2026-01-05 10:00:00.123456+00'";
  await session
    .sql(`select i as n, {'at': ${at}, 'k': 1} as s, [${at}] as l, map {'a': ${at}} as m from range(4) t(i)`)
    .write.delta(path);
  const sink = memorySink<F.Row>();
  const totals = readStream(shared.vc, deltaSource(path))
    .toDF(session)
    .selectExpr<{ n: number; times: string }>("n", "concat_ws('|', s.at, l[0], m['a']) as times")
    .groupBy("times")
    .agg((c) => ({ sum: F.sum(c.n), mean: F.avg(c.n), low: F.min(c.n), high: F.max(c.n), spread: F.varPop(c.n) }));
  await (await totals.writeStream({ sink, outputMode: "complete", trigger: AVAILABLE_NOW })).awaitTermination();
  const times = Array.from({ length: 3 }, () => "2026-01-05 10:00:00.123456").join("|");
  expect(sink.batches.at(-1)?.rows).toEqual([{ times, sum: 6, mean: 1.5, low: 0, high: 3, spread: 1.25 }]);
});
