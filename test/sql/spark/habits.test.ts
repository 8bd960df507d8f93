/** What programs do that are written from habit, as in Spark or in plain TypeScript. */

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, expectTypeOf, it, vi } from "vitest";
import * as F from "volley/sql";
import { z } from "zod";
import { expectRefusal, warningsOf, warningWith } from "../../kit/warnings.ts";
import { errorOf, startFixture } from "../fixture.ts";

const { vc, directory } = await startFixture();
const INVALID = expect.objectContaining({ code: "INVALID_ARGUMENT" });

describe.each(["auto", "always"] as const)("with distribute %s", async (distribute) => {
  const session = await F.SqlSession.create(vc, { distribute });
  const pathOf = (name: string) => join(directory, distribute, name);
  const file = (name: string, text: string) => {
    mkdirSync(dirname(pathOf(name)), { recursive: true });
    writeFileSync(pathOf(name), text);
    return pathOf(name);
  };
  const one = session.createDataFrame([{ id: 7, text: "less  is", tags: ["a"] }]);

  it("reads a template as it is written", async () => {
    expect(await session.sql`select '\s\\\`\${' as v`.first()).toEqual({ v: `\\s\\\\\`\${` });
    expect(await one.select((c) => ({ v: F.expr`regexp_replace(${c.text}, '\s+', '-')` })).first()).toEqual({
      v: "less-is",
    });
  });

  it("spreads the columns if their names are known, and refuses otherwise", async () => {
    expect(await one.select(({ tags: _, ...c }) => ({ ...c, n: c.id.plus(1) })).first()).toEqual({
      id: 7,
      text: "less  is",
      n: 8,
    });
    const rows = session.read.csv(file("spread.csv", "a\n1\n"));
    expect(() => rows.select((c) => ({ ...c, n: F.lit(1) }))).toThrow(/withColumns.*drop.*columns\(\)/);
    await rows.columns();
    const spread = rows.select((c) => ({ ...c, n: F.lit(1) }));
    expect(await spread.first()).toEqual({ a: 1, n: 1 });
    file("spread.csv", "a,b\n1,2\n");
    expect((await errorOf(spread.first())).code).toBe("INVALID_ARGUMENT");
  });

  it("infers types that keep the values", async () => {
    expect(await session.read.csv(file("flags.csv", "a,b,c\nF,NO,True\nT,yes,FALSE\n")).first()).toEqual({
      a: "F",
      b: "NO",
      c: true,
    });
    const mixed = file("mixed.json", '{"a":"x","b":[{"c":1}],"d":"x"}\n{"a":1.5,"b":[{"c":"y"}],"d":{"e":1}}\n');
    expect(await session.read.json(mixed).collect()).toEqual([
      { a: "x", b: [{ c: "1" }], d: "x" },
      { a: "1.5", b: [{ c: "y" }], d: '{"e":1}' },
    ]);
    const wide = Object.fromEntries(Array.from({ length: 210 }, (_, index) => [`f${index}`, "x"]));
    expect(await session.read.json(file("wide.json", `${JSON.stringify(wide)}\n`)).first()).toEqual(wide);
  });

  it("loses no first row of a CSV file without a header", async () => {
    const schema = { id: "integer", day: "date", note: "varchar" };
    file("sales/a.csv", "ID,Date,Text\n1,31/01/2024,x\n");
    const read = (header?: boolean) =>
      session.read.csv(pathOf("sales"), { schema, header, enforceSchema: true, dateFormat: "%d/%m/%Y" }).count();
    expect(await read()).toBe(1);
    file("sales/b.csv", "2,29/02/2024,\n3,,z\n");
    expect(await errorOf(read())).toMatchObject({
      code: "INVALID_DATA",
      message: expect.stringMatching(/b\.csv.*header: false/),
    });
    expect(await read(true)).toBe(2);
  });

  it("warns of empty strings in CSV, which Spark reads as nulls, unless emptyValue decides", async () => {
    const warnings = warningsOf(vc);
    const warnedBy = async (rows: F.DataFrame<unknown>) => {
      warnings.length = 0;
      await rows.collect();
      return warnings.filter((message) => message.includes("emptyValue"));
    };
    const schemas = [
      undefined,
      { n: "integer", "a, b": "varchar", c: "varchar" },
      z.object({ c: z.string().nullable(), "a, b": z.string().nullable() }),
    ];
    for (const [index, schema] of schemas.entries()) {
      const path = file(`empty-${index}.csv`, '"n","a, b","c"\n"","x","y"\n"1","","y"\n');
      const read = (options: F.CsvOptions) => session.read.csv(path, { ...options, schema } as F.CsvOptions);
      expect(await warnedBy(read({}))).toEqual([warningWith("EMPTY_STRINGS_KEPT", '"a, b"')]);
      for (const emptyValue of ["", null] as const) {
        expect(await warnedBy(read({ emptyValue }))).toEqual([]);
        expect((await read({ emptyValue }).collect()).map((row) => row["a, b"])).toEqual(["x", emptyValue]);
      }
    }
    const plain = file("plain.csv", 'a,b,n\n,"say ""hi""",""\nx,y,1\n');
    expect(await warnedBy(session.read.csv(plain))).toEqual([]);
    expect(await warnedBy(session.read.csv(file("na.csv", "a,b\nNA,\nx,y\n"), { nullValue: "NA" }))).toHaveLength(1);
  });

  it("does not turn numbers into text in a union", async () => {
    const numbers = session.sql("select 10 as v, [{a: 1}] as list");
    const others = ["select '9' as v, [{a: 1}] as list", "select 9 as v, [{a: '1'}] as list"].map((text) =>
      session.sql(text),
    );
    for (const other of others)
      for (const rows of [
        numbers.union(other),
        other.except(numbers),
        numbers.unionByName(other, { allowMissingColumns: true }),
      ])
        expect(await errorOf(rows.collect())).toMatchObject({
          code: "SQL_ANALYSIS",
          message: expect.stringContaining("Cast one of them"),
        });
    const nulls = session.sql("select null as v, null as list");
    expect(await errorOf(nulls.union(numbers, ...others).collect())).toMatchObject({ code: "SQL_ANALYSIS" });
    const text = one.select("text");
    expect(await text.union(one.select(() => ({ text: F.lit(null) }))).count()).toBe(2);
    expect(await session.sql<{ text: string }>("select null as text").union(text).count()).toBe(2);
  });

  it("reports a set operation of text and numbers in SQL text", async () => {
    const warnings = warningsOf(vc);
    one.createOrReplaceTempView("one");
    const mixed = [
      "select id from one union all select text from one",
      "select null as v union all select 10 union all select '9'",
      "select count(*) from (select text from one except select id from one)",
      "with a as (select id from one), b as (select * from a union select text from one) select * from b",
      "with one as (select id, text from one intersect select id, id from one) select * from one",
      "select (select max(v) from (select 10 as v union all select '9')) as most",
    ];
    const onlyDuckDb = [
      "select id, text from one union all by name select id as text from one",
      "select [{a: 1}] union all select [{a: '1'}]",
    ];
    for (const text of [...mixed, ...onlyDuckDb]) {
      const rows = session.sql(text).collect();
      if (!text.includes("select '9'")) {
        await expectRefusal("TYPES_DIFFER", rows, "Cast one of them");
        continue;
      }
      await rows;
      expect(warnings.splice(0), text).toEqual([warningWith("COLUMN_BECOMES_TEXT", "Cast one of them")]);
    }
    for (const text of mixed)
      expect(await errorOf(session.sparkSql(text).collect()), text).toMatchObject({
        code: "SQL_ANALYSIS",
        message: expect.stringContaining("Cast one of them"),
      });
    const plain = [
      "select id::varchar from one union all select text from one union all select null union all select $word",
      "select id, text from one union all by name select text, 1.5 as id from one",
      "select (select max(v) from (select id as v union all select 1)) from one",
      "with recursive r(n) as (select 1 union all (select n + 1 from r where n < 3 except select 5)) select * from r",
    ];
    for (const text of plain) await session.sql(text, text.includes("$") ? { word: "a" } : {}).collect();
    expect(warnings).toEqual([]);
  });

  it("gives a cell of a pivot without rows the aggregates of no rows, if one of them is a list", async () => {
    const cells = one.groupBy("id").pivot("text", ["less  is", "more"]);
    expect(await cells.agg((c) => ({ n: F.count(), ids: F.collectList(c.id) })).collect()).toEqual([
      { id: 7, "less  is_n": 1, "less  is_ids": [7], more_n: 0, more_ids: [] },
    ]);
  });

  it("writes whole numbers as the writers of RDDs do", async () => {
    const rows = [{ id: 7, year: 2024, price: -1.5, large: 1e15, nested: [10, 0.5] }];
    await session.createDataFrame(rows).write.json(pathOf("numbers.json"), { singleFile: true });
    expect(readFileSync(pathOf("numbers.json"), "utf8")).toBe(`${JSON.stringify(rows[0])}\n`);
    await session
      .createDataFrame(rows)
      .drop("nested")
      .write.csv(pathOf("numbers.csv"), { singleFile: true, header: false });
    expect(readFileSync(pathOf("numbers.csv"), "utf8")).toBe("7,2024,-1.5,1000000000000000\n");
    for (const format of ["parquet", "csv", "json"] as const) {
      await session.createDataFrame(rows).write[format](pathOf(`years-${format}`), { partitionBy: "year" });
      expect(readdirSync(pathOf(`years-${format}`))).toContain("year=2024");
    }
  });

  it("saves a sum of integers as BIGINT on every route", async () => {
    const sums = () => session.range(4).agg((c) => ({ n: F.sum(c.id), list: F.array(F.sum(c.id)) }));
    await sums().write.parquet(pathOf("sum"));
    await sums().cache().repartition(1).write.parquet(pathOf("cached-sum"));
    await (await sums().rdd()).saveAsParquetFile(pathOf("rdd-sum"));
    await sums().write.delta(pathOf("delta-sum"));
    const saved = ["sum", "cached-sum", "rdd-sum"].map((name) => session.read.parquet(pathOf(name)));
    for (const table of [...saved, session.read.delta(pathOf("delta-sum"))])
      expect((await table.schema()).map(({ type }) => type)).toEqual(["BIGINT", "BIGINT[]"]);
    const large = session.sql("select sum(9000000000000000000) n from range(2)");
    expect((await errorOf(large.write.parquet(pathOf("overflow")))).message).toContain("cast");
    await session.sql("select 1::hugeint n").cache().write.parquet(pathOf("named"));
    expect(await session.read.parquet(pathOf("named")).schema()).toEqual([{ name: "n", type: "DECIMAL(38,0)" }]);
  });

  it("names the try form and the user's line when a value does not parse", async () => {
    const strings = session.createDataFrame([{ s: "1.5" }]);
    const cases: [(c: { s: F.Column<string> }) => F.Column, string][] = [
      [(c) => c.s.cast("int"), "tryCast"],
      [(c) => c.s.cast("timestamp"), "tryCast"],
      [(c) => F.toDate(c.s), "tryToDate"],
      [() => F.toDate(F.lit("1.5"), "dd/MM/yyyy"), "tryToDate"],
      [(c) => F.unixTimestamp(c.s), "tryToTimestamp"],
    ];
    for (const [column, instead] of cases) {
      const error = await errorOf(strings.withColumn("v", column).collect());
      expect(error).toMatchObject({ code: "SQL_EXECUTION", message: expect.stringMatching(`"1.5" .*use ${instead}`) });
      expect(error.message).toContain("habits.test.ts");
    }
  });

  it("casts constants like columns, twelve times over, and skips directories through a cast", async () => {
    for (const value of ["1.5::double", "1.5", "3", "true", "date '2024-01-31'", "'7'"]) {
      const casts = (x: string) =>
        `try_cast(${x} as int) a, cast(${x} as string) b, concat_ws('', ${x}) c, try_cast(${x} as double) d`;
      const constant = value.replace("::double", "D");
      const expected = await session.sparkSql(`select ${casts("x")} from (select ${constant} x)`).first();
      expect(await session.sparkSql(`select ${casts(constant)}`).first()).toEqual(expected);
    }
    const types = Array.from({ length: 12 }, (_, index) => (index % 2 === 0 ? "int" : "string"));
    expect(await one.select((c) => ({ v: types.reduce<F.Column>((x, type) => x.cast(type), c.id) })).first()).toEqual({
      v: "7",
    });
    file("days/day=2023-12-31/a.csv", "n\n1\n");
    file("days/day=2024-01-01/a.csv", "n\n2\n");
    const days = session.read.csv(pathOf("days"), { schema: { n: "int", day: "varchar" } });
    expect(await days.where((c) => F.year(F.toDate(c.day)).cast("int").eq(2024)).explain()).toContain("files: 1 of 2");
  });

  it("converts the elements that a generator returns", async () => {
    const rows = one.select(() => ({ n: F.explode(F.split(F.lit("1,2"), ",")).cast("int") }));
    expect(await rows.orderBy("n").collect()).toEqual([{ n: 1 }, { n: 2 }]);
    expect(await one.select((c) => ({ n: F.explode(c.tags).tryCast("int") })).collect()).toEqual([{ n: null }]);
  });

  it("applies the offset of a short timestamp", async () => {
    const row = await one.select(() => ({ t: F.lit("2024-1-5 7:08:09+02").cast("timestamp") })).first();
    expect(row.t).toEqual(new Date("2024-01-05T05:08:09Z"));
  });

  it("has one current time in all tasks", async () => {
    const times = session
      .range(4)
      .repartition(4)
      .select(() => ({ now: F.currentTimestamp().cast("string") }));
    expect(await times.distinct().count()).toBe(1);
  });

  it("keeps the values that a zod schema declares", async () => {
    const rows = session.createDataFrame(
      [{ id: 1n, ids: [2n] }],
      z.object({ id: z.bigint(), ids: z.array(z.bigint()) }),
    );
    const nested = rows.select((c) => ({
      all: F.struct({ id: F.greatest(c.id, 0), item: c.ids.getItem(0), n: F.size(c.ids) }),
      list: F.sortArray(F.array(c.id, F.elementAt(c.ids, 1))),
    }));
    expect(await nested.unnest("all").first()).toEqual({ id: 1n, item: 2n, n: 1, list: [1n, 2n] });
  });

  it("prints the schema, and knows whether there are rows", async () => {
    const log = vi.spyOn(console, "log").mockImplementation(() => undefined);
    await one.select((c) => ({ id: c.id, all: F.struct({ tags: c.tags }) })).printSchema();
    expect(log.mock.calls).toEqual([
      ["root\n |-- id: double\n |-- all: struct\n |    |-- tags: list\n |    |    |-- element: varchar"],
    ]);
    log.mockRestore();
    expect([await one.isEmpty(), await one.where((c) => c.id.lt(0)).isEmpty()]).toEqual([false, true]);
  });
});

it("rejects calls without a column, two generators, and patterns that would mean something else", async () => {
  const rows = (await F.SqlSession.create(vc)).createDataFrame([{ tags: ["a"] }]);
  const text = F.lit("x");
  expect(() => F.concat(1, 2)).toThrow(INVALID);
  expect(() => F.array(1, 2)).toThrow(INVALID);
  expect(() => F.concatWs(" ", 1, 2)).toThrow(INVALID);
  expect(() => rows.select((c) => ({ a: F.explode(c.tags), b: F.sparkExpr`explode(tags)` }))).toThrow(INVALID);
  for (const pattern of ["YYYY-MM-dd", "%Y", "yyyy[-MM]", "yyyy'T", "dd dd"])
    expect(() => F.toDate(text, pattern)).toThrow(INVALID);
  expect(() => F.dateFormat(F.currentDate(), "yyyy z")).toThrow(INVALID);
  for (const regex of [/a(?=b)/, /(?<!a)b/, /(a)\1/, "[a-z&&[^b]]"]) expect(() => F.split(text, regex)).toThrow(/udf/);
  expect(() => F.split(text, /a/y)).toThrow(INVALID);
});

it("has exact types", async () => {
  type Source = {
    s: string;
    maybe: string | null;
    n: number;
    d: Date;
    xs: number[] | null;
    m: Map<string, boolean>;
    p: { u: number } | null;
  };
  const session = await F.SqlSession.create(vc);
  const source = session.table<Source>("source");
  const rowOf = <T>(_: F.DataFrame<T>) => undefined as T;
  const selected = source.select((c) => ({
    joined: F.concat(c.s, "-", c.n),
    nullable: F.concat(c.s, c.maybe),
    parts: F.split(c.maybe, ","),
    item: F.split(c.s, ",").getItem(0),
    value: F.elementAt(c.m, "k"),
    day: F.toDate(c.s),
    tried: F.tryToDate(c.s),
    days: F.dateDiff(c.d, new Date()),
    all: F.struct({ n: c.n, maybe: c.maybe }),
    list: F.array(c.s, c.maybe),
    set: F.collectSet(c.maybe),
    size: F.size(c.xs),
    outer: F.explodeOuter(c.xs),
    largest: F.greatest(c.maybe, c.s),
    power: F.pow(2, c.n),
  }));
  expectTypeOf(rowOf(selected)).toEqualTypeOf<{
    joined: string;
    nullable: string | null;
    parts: string[] | null;
    item: string | null;
    value: boolean | null;
    day: Date;
    tried: Date | null;
    days: number;
    all: { n: number; maybe: string | null };
    list: (string | null)[];
    set: string[];
    size: number | null;
    outer: number | null;
    largest: string;
    power: number;
  }>();
  expectTypeOf(rowOf(source.select("s", "p").unnest("p"))).toEqualTypeOf<{ s: string; u: number | null }>();
  const united = source.select("s", "n").unionByName(source.select("s", "d"), { allowMissingColumns: true });
  expectTypeOf(rowOf(united)).toEqualTypeOf<{ s: string; n: number | null; d: Date | null }>();
  F.udf((x) => expectTypeOf(x).toEqualTypeOf<string | null>(), {
    args: ["varchar"],
    returns: "boolean",
    passNulls: true,
  });
  const wrong = (c: F.Columns<Source>) => [
    // @ts-expect-error: not text
    F.trim(c.n),
    // @ts-expect-error: not a date
    F.dateFormat(c.s, "yyyy"),
    // @ts-expect-error: a list has no keys
    c.xs.getItem("a"),
    // @ts-expect-error: not an element
    F.arrayContains(c.xs, "a"),
    // @ts-expect-error: not a list
    F.size(c.s),
    // @ts-expect-error: not text
    c.d.startsWith("2024"),
  ];
  expect(wrong).toBeTypeOf("function");
});
