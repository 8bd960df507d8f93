import { describe, expect, it, vi } from "vitest";
import { StorageLevel } from "volley";
import * as f from "volley/sql";
import { distribute, errorOf, startFixture } from "./fixture.ts";

const { vc } = await startFixture();
const session = await f.SqlSession.create(vc, { distribute });
const sql = (strings: TemplateStringsArray, ...values: unknown[]) => session.sql(strings, ...values);

const ORDERS = [
  { id: 1, country: "FR", total: 10 },
  { id: 2, country: "DE", total: 25.5 },
  { id: 3, country: "FR", total: null },
  { id: 4, country: null, total: 4 },
  { id: 5, country: "FR", total: 30 },
];
const orders = session.createDataFrame(distribute === "auto" ? ORDERS : vc.parallelize(ORDERS, 2), {
  id: "integer not null",
  country: "varchar",
  total: "double",
});
const countries = session.createDataFrame([
  { country: "FR", name: "France" },
  { country: "IT", name: "Italy" },
]);
const ids = async (frame: f.DataFrame<{ id: number }>) => (await frame.collect()).map(({ id }) => id);

describe("transformations", () => {
  it("filters, groups and sorts", async () => {
    const revenue = orders
      .where((c) => c.id.ne(2))
      .groupBy("country")
      .agg((c) => ({
        n: f.count(),
        totals: f.countDistinct(c.total),
        revenue: f.sum(c.total),
        middle: f.median(c.total),
      }))
      .orderBy((c) => c.country.desc());
    expect(await revenue.collect()).toEqual([
      { country: "FR", n: 3, totals: 2, revenue: 40, middle: 20 },
      { country: null, n: 1, totals: 1, revenue: 4, middle: 4 },
    ]);
    expect(
      await ids(
        orders
          .orderBy((c) => [c.total.desc().nullsFirst(), c.id])
          .offset(1)
          .limit(2),
      ),
    ).toEqual([5, 2]);
  });

  it("keeps the positions of replaced and renamed columns", async () => {
    const row = await orders
      .withColumn("country", (c) => f.lower(c.country))
      .withColumn('odd "name"', (c) => c.total.times(2))
      .withColumnRenamed("id", "key")
      .drop("total")
      .first();
    expect(Object.entries(row)).toEqual([
      ["key", 1],
      ["country", "fr"],
      ['odd "name"', 20],
    ]);
  });

  it("joins by name, with the key first and once", async () => {
    const full = await orders
      .select("id", "country")
      .join(countries, "country", "full")
      .orderBy((c) => c.id.nullsLast())
      .collect();
    expect(full.map((row) => Object.values(row))).toEqual([
      ["FR", 1, "France"],
      ["DE", 2, null],
      ["FR", 3, "France"],
      [null, 4, null],
      ["FR", 5, "France"],
      ["IT", null, "Italy"],
    ]);
    expect(await ids(orders.join(countries, (l, r) => l.country.eq(r.country), "anti").orderBy("id"))).toEqual([2, 4]);
    expect(await orders.crossJoin(countries.select("name")).count()).toBe(10);
  });

  it("matches the columns of set operations by name", async () => {
    const more = session.createDataFrame([{ total: 10, id: 1, country: "FR" }]);
    expect(await orders.union(more).count()).toBe(6);
    expect(await orders.union(more).distinct().count()).toBe(5);
    expect(await ids(orders.intersect(more))).toEqual([1]);
    expect(await orders.union(more).exceptAll(more).count()).toBe(5);
    expect(await orders.dropDuplicates("country").count()).toBe(3);
  });

  it("adds subtotals with rollup", async () => {
    const rows = await orders
      .where((c) => c.country.isNotNull())
      .rollup("country")
      .count()
      .orderBy("count")
      .collect();
    expect(rows).toEqual([
      { country: "DE", count: 1 },
      { country: "FR", count: 3 },
      { country: null, count: 4 },
    ]);
  });

  it("evaluates operators and functions", async () => {
    const one = session.createDataFrame([
      { n: -7.25, s: "Hello", day: new Date("2024-02-29T10:00Z"), point: { x: 1 }, list: [1, 2] },
    ]);
    const rows = await one
      .select((c) => ({
        arithmetic: c.n.plus(1).minus(0.75).div(2).mod(2),
        rounded: f.round(f.abs(c.n), 1),
        text: f.concat(f.upper(f.substring(c.s, 2, 3)), "-", f.length(c.s)),
        tests: c.s.like("H%").and(c.n.between(-8, 0)).and(c.s.isin("a", "b").not()).or(f.lit(false)),
        size: f.when(c.n.gt(0), "positive").when(c.n.lt(0), "negative").otherwise("zero"),
        fallback: f.coalesce(f.when(c.n.eqNullSafe(null), 1), 2),
        month: f.year(c.day).times(100).plus(f.month(c.day)),
        x: c.point.getField("x").cast("varchar"),
        day: f.expr<string>`strftime(${c.day}, ${"%d"}) -- a comment`,
        element: f.explode(c.list),
      }))
      .collect();
    const common = {
      arithmetic: -1.5,
      rounded: 7.3,
      text: "ELL-5",
      tests: true,
      size: "negative",
      fallback: 2,
      month: 202402,
      x: "1.0",
      day: "29",
    };
    expect(rows).toEqual([
      { ...common, element: 1 },
      { ...common, element: 2 },
    ]);
  });

  it("evaluates window functions", async () => {
    const rows = await orders
      .select((c) => {
        const window = f.Window.partitionBy(c.country).orderBy(c.id);
        return {
          id: c.id,
          position: f.rowNumber().over(window),
          previous: f.lag(c.id).over(window),
          next: f.lead(c.id, 1, 0).over(window),
          rest: f.sum(c.id).over(window.rowsBetween(0, Number.POSITIVE_INFINITY)),
        };
      })
      .orderBy("id")
      .collect();
    expect(rows.map((row) => Object.values(row))).toEqual([
      [1, 1, null, 3, 9],
      [2, 1, null, 0, 2],
      [3, 2, 1, 5, 8],
      [4, 1, null, 0, 4],
      [5, 3, 3, 0, 5],
    ]);
  });

  it("repartitions evenly or by key", async () => {
    const even = await (await session.range(0, 90).repartition(3).rdd()).glom().collect();
    expect(even.map((rows) => rows.length)).toEqual([30, 30, 30]);
    const byKey = await (await orders.repartition(4, "country").rdd()).glom().collect();
    expect(byKey).toHaveLength(4);
    expect(byKey.filter((rows) => rows.some(({ country }) => country === "FR"))).toHaveLength(1);
  });
});

describe("SQL text", () => {
  it("binds parameters as values of their own types", async () => {
    const hostile = "'; drop table x; -- \0 $a";
    const day = new Date("1969-12-31T23:59:59.123Z");
    const row =
      await sql`select ${hostile} s, typeof(${1}) a, typeof(${2 ** 40}) b, ${0.1 + 0.2} c, ${day} d, ${null} e, ${[1, 2]} l`.first();
    expect(row).toEqual({ s: hostile, a: "INTEGER", b: "BIGINT", c: 0.1 + 0.2, d: day, e: null, l: [1, 2] });
    expect(await session.sql("select $x + $x, '$x' as t;", { x: 2 }).first()).toEqual({ "($x + $x)": 4, t: "$x" });
    expect(
      await sql`select count(*) n from ${orders} o where o.total > ${9} and date '2020-01-02' > ${"2020-01-01"}`.first(),
    ).toEqual({ n: 3 });
  });

  it("resolves views when the query is created, and separately for each session", async () => {
    session.range(0, 4).createOrReplaceTempView("Numbers");
    session.sql("select id * 2 as id from numbers where id > 1").createOrReplaceTempView("numbers");
    const doubled = session.table<{ id: number }>("NUMBERS");
    expect((await errorOf((await f.SqlSession.create(vc)).table("numbers").count())).code).toBe("SQL_ANALYSIS");
    expect([session.catalog.dropTempView("numbers"), session.catalog.dropTempView("numbers")]).toEqual([true, false]);
    expect(await ids(doubled)).toEqual([4, 6]);
  });

  it("describes a view", async () => {
    countries.createOrReplaceTempView("countries");
    expect(await sql`describe countries`.first()).toMatchObject({ column_name: "country", column_type: "VARCHAR" });
  });

  it("uses the session's time zone", async () => {
    const tokyo = await f.SqlSession.create(vc, { timeZone: "Asia/Tokyo" });
    expect(await tokyo.sql("select hour(to_timestamp(range)) h from range(1)").first()).toEqual({ h: 9 });
  });
});

describe("values", () => {
  it("converts each SQL type to JavaScript", async () => {
    const row =
      await sql`select 5::hugeint a, 0.1::decimal(38, 20) b, date '1960-01-02' c, timestamp '1969-12-31 23:59:59.9995' d,
      '\xFF'::blob e, [1, null]::bigint[2] f, {x: interval 1 day} g, map {'k': 1.5} h, time '01:02:03' i, 'nan'::double j, 1 "__proto__"`.first();
    expect(Object.values(row)).toEqual([
      5,
      0.1,
      new Date("1960-01-02"),
      new Date(-1),
      Uint8Array.of(255),
      [1, null],
      { x: "1 day" },
      new Map([["k", 1.5]]),
      "01:02:03",
      Number.NaN,
      1,
    ]);
  });

  it("returns wide integers exactly or not at all", async () => {
    const wide = sql`select 9007199254740993 as big, 1 as small`;
    expect(await wide.collect({ bigints: true })).toEqual([{ big: 9007199254740993n, small: 1 }]);
    expect(await errorOf(wide.collect())).toMatchObject({
      code: "SQL_UNSAFE_INTEGER",
      message: expect.stringContaining('"big"'),
    });
  });

  it("infers types from rows, and returns the same rows", async () => {
    const rows = [
      {
        n: 1,
        b: 2n,
        t: new Date(5),
        bytes: Uint8Array.of(1),
        nested: { list: ["a", null] },
        map: new Map([["k", true]]),
      },
    ];
    const frame = session.createDataFrame(vc.parallelize(rows, 2));
    expect((await frame.schema()).map(({ type }) => type)).toEqual([
      "DOUBLE",
      "BIGINT",
      "TIMESTAMP WITH TIME ZONE",
      "BLOB",
      "STRUCT(list VARCHAR[])",
      "MAP(VARCHAR, BOOLEAN)",
    ]);
    expect(await frame.collect({ bigints: true })).toEqual(rows);
    expect(await session.createDataFrame(vc.emptyRDD(), { id: "integer" }).count()).toBe(0);
  });
});

describe("user-defined functions", () => {
  it("run closures on executors, and skip null arguments", async () => {
    const rates = new Map([
      ["FR", 2],
      ["DE", 3],
    ]);
    const calls = vc.longAccumulator();
    const scaled = f.udf(
      (country, total) => {
        calls.add(1);
        return total * (rates.get(country) ?? 0);
      },
      { args: ["varchar", "double"], returns: "double" },
    );
    const rows = await orders.select((c) => ({ x: scaled(c.country, c.total) })).collect();
    expect(rows.map(({ x }) => x)).toEqual([20, 76.5, null, null, 60]);
    expect(Number(calls.value)).toBe(3);
  });

  it("can be registered, replaced, and used as keys", async () => {
    session.udf.register(
      "Bucket",
      f.udf((id) => [`b${id % 2}`], { args: ["bigint"], returns: "varchar[]" }),
    );
    const query = sql`select bucket(id), count(*) n from ${orders} group by 1 order by 1`;
    session.udf.register(
      "bucket",
      f.udf(() => 7, { args: ["integer"], returns: "decimal(4, 1)" }),
    );
    expect(await query.collect()).toEqual([
      { "bucket(id)": ["b0"], n: 2 },
      { "bucket(id)": ["b1"], n: 3 },
    ]);
    expect(await sql`select bucket(1) x`.first()).toEqual({ x: 7 });
  });
});

describe("actions", () => {
  it("iterates, takes, and converts to and from RDDs", async () => {
    const sorted = orders.orderBy((c) => c.id.desc());
    const seen = [];
    for await (const { id } of sorted.toLocalIterator()) seen.push(id);
    expect(seen).toEqual([5, 4, 3, 2, 1]);
    expect(await sorted.take(1)).toEqual([ORDERS[4]]);
    const squares = session.createDataFrame((await orders.rdd()).map(({ id }) => ({ square: id * id })));
    expect(await squares.agg((c) => ({ total: f.sum(c.square) })).first()).toEqual({ total: 55 });
  });

  it("returns Arrow columns of the SQL types, even without rows", async () => {
    const table =
      await sql`select 1 a, 2::bigint b, 'x' c, date '2020-01-01' d, [1.5] e, map {1: {x: true}} f`.toArrow();
    expect(table.schema.fields.slice(0, 5).map(({ type }) => String(type))).toEqual([
      "Int32",
      "Int64",
      "Utf8",
      "Date32<DAY>",
      "List<Decimal[2e+1]>",
    ]);
    expect(table.getChild("b")?.get(0)).toBe(2n);
    expect((await orders.limit(0).toArrow()).schema.names).toEqual(["id", "country", "total"]);
  });

  it("shows a table", async () => {
    const log = vi.spyOn(console, "log").mockImplementation(() => undefined);
    await orders.where((c) => c.id.gt(2)).show(2);
    const printed = log.mock.calls.join();
    log.mockRestore();
    expect(printed.split("\n")).toEqual([
      "+----+---------+-------+",
      "| id | country | total |",
      "+----+---------+-------+",
      "| 3  | FR      | NULL  |",
      "| 4  | NULL    | 4     |",
      "+----+---------+-------+",
      "only showing the first 2 rows",
    ]);
  });

  it("computes a cached DataFrame once, in the next action that runs a job", async () => {
    const evaluated = vc.longAccumulator();
    const source = vc.parallelize([1, 2, 3], 2).map((id) => {
      evaluated.add(1);
      return { id };
    });
    const frame = session.createDataFrame(source, { id: "integer not null" });
    const derived = frame.where((c) => c.id.gt(1));
    expect(frame.cache()).toBe(frame);
    await derived.explain();
    expect(Number(evaluated.value)).toBe(0);
    expect(await Promise.all([frame.count(), ids(derived)])).toEqual([3, [2, 3]]);
    expect(Number(evaluated.value)).toBe(3);
    expect(() => frame.persist(StorageLevel.DISK_ONLY)).toThrow(/already has the storage level/);
    await frame.unpersist();
    await frame.count();
    expect(Number(evaluated.value)).toBe(6);
  });

  it("keeps the variables of a udf for DataFrames that were derived before unpersist", async () => {
    let step = 1;
    const move = f.udf((id: number) => id + step, { args: ["integer"], returns: "integer" });
    let frame = orders.select((c) => ({ id: c.id })).where((c) => c.id.eq(1));
    for (const _ of [1, 2, 3]) {
      const next = frame.select((c) => ({ id: move(c.id) })).cache();
      await frame.unpersist();
      await next.count();
      frame = next as typeof frame;
      step *= 10;
    }
    expect(await ids(frame)).toEqual([112]);
    expect(await ids(await frame.unpersist())).toEqual([1012]);
  });
});

describe("errors", () => {
  const throwing = f.udf(
    (): number => {
      throw new RangeError("no rate");
    },
    { args: ["integer"], returns: "integer" },
  );
  const fraction = f.udf((id) => id / 2, { args: ["integer"], returns: "integer" });
  const untyped: f.DataFrame = orders;
  const column = (c: f.Columns<f.Row>, name: string) => c[name] as f.Column<number>;

  it.each<[code: string, text: string, action: () => Promise<unknown>]>([
    ["SQL_PARSE", "selec", () => sql`selec 1`.collect()],
    ["SQL_PARSE", "syntax error", () => orders.select(() => ({ x: f.expr`1 +* 2 (` })).collect()],
    ["SQL_ANALYSIS", "totl", () => untyped.where((c) => column(c, "totl").gt(1)).collect()],
    ["SQL_ANALYSIS", "totl", () => untyped.select("totl").count()],
    ["SQL_ANALYSIS", "nowhere", () => sql`from nowhere`.schema()],
    ["SQL_ANALYSIS", "$floor", () => session.sql("select $floor").collect()],
    ["SQL_ANALYSIS", '"total"', () => orders.join(orders.drop("country"), "id").collect()],
    ["SQL_ANALYSIS", "doubel", () => session.createDataFrame([], { x: "doubel" }).collect()],
    ["SQL_ANALYSIS", "not a type", () => orders.select((c) => ({ x: c.id.cast("int), (select 1") })).collect()],
    ["SQL_ANALYSIS", "udf", () => orders.select((c) => ({ x: (fraction as f.Udf)(c.id, c.id) })).collect()],
    ["SQL_UNSUPPORTED", "one query", () => sql`select 1; select 2`.collect()],
    ["SQL_UNSUPPORTED", "one query", () => sql`copy (select 1) to 'out.csv'`.collect()],
    ["SQL_UNSUPPORTED", "orders.csv", () => sql`from 'orders.csv'`.collect()],
    [
      "SQL_UNSUPPORTED",
      "read_text",
      () => orders.select(() => ({ x: f.expr`(from read_text('/etc/hostname'))` })).collect(),
    ],
    ["SQL_UNSUPPORTED", "read files", () => sql`select ('from read_csv("a.csv")').JSON_serialize_plan()`.collect()],
    ["SQL_UNSUPPORTED", "query", () => sql`from query('select 1')`.collect()],
    [
      "SQL_EXECUTION",
      '"FR"',
      () =>
        orders
          .where((c) => c.id.eq(1))
          .select((c) => ({ x: c.country.cast("integer") }))
          .collect(),
    ],
    ["SQL_UNSUPPORTED", "list tables", () => sql`show tables`.collect()],
    ["SQL_EXECUTION", "Division by zero", () => sql`select id // 0 from ${orders}`.collect()],
    ["SQL_EXECUTION", "Overflow", () => sql`select sum(id * 2147483647) from ${orders}`.collect()],
    ["SQL_EXECUTION", "bad page 1", () => sql`select error('bad page ' || range) from range(1, 2)`.collect()],
    ["INVALID_DATA", "1.5", () => session.createDataFrame([{ id: 1.5 }], { id: "integer" }).collect()],
    [
      "SQL_EXECUTION",
      "order-7",
      () => session.createDataFrame(vc.parallelize([{ id: "order-7" }]), { id: "uuid" }).collect(),
    ],
    ["INVALID_DATA", "not null", () => session.createDataFrame([{}], { id: "integer not null" }).collect()],
    ["INVALID_DATA", "result of a udf", () => orders.select((c) => ({ x: fraction(c.id) })).collect()],
    ["USER_FUNCTION_FAILED", "no rate", () => orders.select((c) => ({ x: throwing(c.id) })).collect()],
    ["EMPTY_COLLECTION", "first", () => orders.limit(0).first()],
    ["CANCELLED", "count", () => orders.count({ signal: AbortSignal.abort() })],
  ])("%s mentions %s, the user's line and no generated name", async (code, text, action) => {
    const error = await errorOf(action());
    expect(error).toMatchObject({ code, message: expect.stringContaining(text) });
    expect(error.message).toMatch(/data-frame\.test\.ts:\d+/);
    expect(error.message).not.toMatch(/__volley|\b_\d+\b|\b(scan|stage|input)_\w+|\bc\d\b/);
  });

  it("keeps the error of a udf as the cause", async () => {
    const error = await errorOf(orders.select((c) => ({ x: throwing(c.id) })).collect());
    expect(error.cause).toMatchObject({ name: "RangeError", message: "no rate" });
  });

  it("rejects invalid arguments and options at once", async () => {
    expect(() => orders.limit(-1)).toThrow(/limit/);
    expect(() => orders.where((() => true) as never)).toThrow(/takes a column/);
    expect(() => f.min(1 as never)).toThrow("a column or its name");
    expect(() => orders.join(countries, "country", "sideways" as never)).toThrow(/inner, left/);
    expect((await errorOf(f.SqlSession.create(vc, { timeZone: "Mars/Base" }))).code).toBe("INVALID_ARGUMENT");
    expect((await errorOf(f.SqlSession.create(vc, { shufflePartitions: 0 }))).code).toBe("INVALID_ARGUMENT");
  });
});
