import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { expr, lit, SqlSession, udf } from "volley/sql";
import { z } from "zod";
import { warningsOf } from "../kit/warnings.ts";
import { errorOf, startFixture } from "./fixture.ts";

const { vc, duckDb, directory } = await startFixture();
const session = await SqlSession.create(vc);

it("keeps a quoted empty field as text only in a text column, with either reader", async () => {
  const path = join(directory, "quoted.csv");
  writeFileSync(path, 's,n\n"",1\n,2\nx,""\n');
  const expected = [
    { s: "", n: 1 },
    { s: null, n: 2 },
    { s: "x", n: null },
  ];
  const schema = z.object({ s: z.string().nullable(), n: z.int().nullable() });
  expect(await session.read.csv(path).collect()).toEqual(expected);
  expect(await session.read.csv(path, { schema }).collect()).toEqual(expected);
});

it("refuses dates with two readings, unless it is given a format", async () => {
  const path = join(directory, "dates.csv");
  writeFileSync(path, "us,iso,at\n02/01/2026,2026-02-01,02/01/2026 10:00:00\n");
  const day = new Date("2026-02-01");
  expect(await session.read.csv(path).select("iso").first()).toEqual({ iso: day });
  await expect(session.read.csv(path).first()).rejects.toThrow("either the day or the month may come first");
  const stated = await session.read.csv(path, { dateFormat: "%m/%d/%Y" }).first();
  expect(stated).toMatchObject({ us: day, at: new Date("2026-02-01T10:00Z") });
});

it("writes JSON that the same zod schema reads", async () => {
  const price = z.string().meta({ decimal: { precision: 10, scale: 2 } });
  const schema = z.object({
    items: z.array(z.object({ price })),
    bytes: z.instanceof(Uint8Array),
    at: z.date(),
    map: z.map(z.int(), price),
    record: z.record(z.string(), price),
  });
  const row = {
    items: [{ price: "1.50" }],
    bytes: new Uint8Array([0, 255]),
    at: new Date(1234),
    map: new Map([[1, "2.00"]]),
    record: { a: "0.10" },
  };
  await session.createDataFrame([row], schema).write.json(join(directory, "json"));
  expect(await vc.jsonFile(join(directory, "json"), { schema }).collect()).toEqual([row]);
});

it("keeps the strings of JSON, even ISO dates, at any depth", async () => {
  const path = join(directory, "dates.json");
  writeFileSync(path, '{"a":"01-02-03","b":{"iso":"2026-02-01","other":["01-02-03"]},"n":1}\n');
  const b = { iso: "2026-02-01", other: ["01-02-03"] };
  expect(await session.read.json(path).first()).toEqual({ a: "01-02-03", b, n: 1 });
});

it.each([
  ["csv", "bigint", "x\n1\n1.5\n", "1.5"],
  ["csv", "decimal(10,2)", "x\n19.990\n1.5e1\n19.999\n", "19.999"],
  ["json", "decimal(10,2)", '{"x":19.99}\n{"x":1.5e-3}\n', "0.0015"],
  ["csv", "date", "x\n2026-02-01 10:00:00\n", "10:00:00"],
  ["csv", "timestamp", "x\n01-02-03 10:00:00\n", "01-02-03"],
  ["csv", undefined, `x\n${"1\n".repeat(30_000)}19.99\n`, "19.99"],
  ["json", "struct(prices integer[])", '{"x":{"prices":[1,19.99]}}\n', "19.99"],
  ["json", "date", '{"x":"2026-02-01T10:00:00Z"}\n', "10:00:00"],
] as const)("does not round or cut a value of %s to the type %s", async (format, type, text, value) => {
  const path = join(directory, `misread-${type?.slice(0, 4)}.${format}`);
  writeFileSync(path, text);
  const error = await errorOf(
    session.read[format as "json"](path, (type && { schema: { x: type } }) as never).collect(),
  );
  expect([error.code, error.message]).toEqual(["FILE_DAMAGED", expect.stringContaining(value)]);
});

it.each([false, true])(
  "does not round a later file's integer to a DOUBLE, with mergeSchema: %s",
  async (mergeSchema) => {
    const paths = [0, 1, 2].map((index) => join(directory, `wide-${mergeSchema}-${index}.parquet`));
    for (const [index, value] of ["0.5::DOUBLE", "7::BIGINT", "9007199254740993"].entries())
      await duckDb.run(`COPY (SELECT ${value} AS x) TO '${paths[index]}'`);
    expect(await session.read.parquet(paths.slice(0, 2), { mergeSchema }).collect()).toEqual([{ x: 0.5 }, { x: 7 }]);
    await expect(session.read.parquet(paths, { mergeSchema }).collect()).rejects.toThrow("DOUBLE, would round");
  },
);

it("treats the values in expr like those in SQL text", async () => {
  const numbers = session.range(0, 4);
  expect(await numbers.where((c) => expr<boolean>`${c.id} in (${[1, 3, 9]})`).count()).toBe(2);
  expect(await numbers.where((c) => expr<boolean>`${c.id}::varchar not in (${[]})`).count()).toBe(4);
  expect(await numbers.where((c) => expr<boolean>`${null} is null or ${c.id} = ${null}`).count()).toBe(4);
  await expect(numbers.where((c) => expr<boolean>`${c.id} = ${null}`).count()).rejects.toThrow("isNull");
  await expect(numbers.where((c) => expr<boolean>`${c.id} not in (${[1, null]})`).count()).rejects.toThrow("isNull");
  await expect(session.sql`from range(4) t(i) where i not in (${[1, null]})`.count()).rejects.toThrow("isNull");
  expect(() => numbers.where((c) => c.id.eq(lit(null) as never))).toThrow("isNull");
  await expect(numbers.agg((c) => ({ all: expr`list(${c.id} order by ${"id"})` })).collect()).rejects.toThrow(
    "identifier()",
  );
});

it("has one set of rows for a DataFrame that is also used below a repartition", async () => {
  const ids = session.range(0, 50).select(() => ({ id: expr<string>`uuid()::varchar` }));
  expect(await ids.join(ids.repartition(3), "id").count()).toBe(50);
  const some = ids.limit(20);
  expect(await some.repartition(2).join(some.repartition(3, "id"), "id").join(ids, "id").count()).toBe(20);
  expect(await ids.join(ids.repartition(3), "id").explain()).toContain("Join");
});

function fileWith(name: string, text: string): string {
  writeFileSync(join(directory, name), text);
  return join(directory, name);
}

const LONG = "1234567890.123456789012345678";

it.each(["csv", "json"] as const)("infers types that hold the sample of %s", async (format) => {
  const values = {
    id: "89445001021983048201",
    exact: LONG,
    short: "0.30000000000000004",
    padded: "0.10000000000000001",
  };
  const entries = Object.entries(values);
  const text =
    format === "csv"
      ? `${Object.keys(values)}\n${Object.values(values)}\n`
      : `{${entries.map(([name, value]) => `"${name}": ${value}`)}}\n`;
  const path = fileWith(`long.${format}`, text);
  const frame = format === "csv" ? session.read.csv(path) : session.read.json(path);
  expect(await session.sql`select columns(*)::varchar from ${frame}`.first()).toEqual({ ...values, padded: "0.1" });
});

it("reads a JSON number into a declared type exactly", async () => {
  const path = fileWith("exact.json", `{"a":[-${LONG}],"b":${LONG},"c":${LONG},"d":"x: ${LONG}"}\n`);
  const frame = session.read.json(path, { schema: { a: "decimal(38,18)[]", b: "varchar", c: "double", d: "varchar" } });
  expect(await session.sql`select a[1]::varchar as a, b, c, d from ${frame}`.first()).toEqual({
    a: `-${LONG}`,
    b: LONG,
    c: Number(LONG),
    d: `x: ${LONG}`,
  });
});

it.each([
  ["timestamp", "2026-01-05 10:30:00Z", "2026-01-05 10:30+02", {}, "TIMESTAMP WITH TIME ZONE"],
  ["timestamp", "2026-01-05 10:30:00.123000000+00:00", "2026-01-05 10:30:00 Europe/Oslo", {}, "VARCHAR"],
  ["timestamp_ms", "2026-01-05 10:30:00.123", "2026-01-05 10:30:00.1234", {}, "TIMESTAMP"],
  ["bigint", "007", "9007199254740993.5e0", {}, "DECIMAL(38,18)"],
  ["date", "01/02/0001", "01/02/24", { dateFormat: "%m/%d/%Y" }, "VARCHAR"],
  ["blob", "AP8=", "\\xFF!", {}, "VARCHAR"],
])("a declared %s takes %s, but not %s", async (v, good, bad, options, advised) => {
  const path = fileWith("declared.csv", `note,v\n"two\nlines",${good}\nx,${bad}\n`);
  const { message } = await errorOf(session.read.csv(path, { ...options, schema: { note: "varchar", v } }).collect());
  expect(message).toContain(`declared.csv, line 4: column "v" has the value "${bad}"`);
  expect(message).toContain(`{ "note": "VARCHAR", "v": "${advised}" }`);
});

it.each([
  ['a,b\n1,"x,\ny"\n2,x,y\n3,x\n', /line 4: .*3 fields.*badRecords/],
  ["Sales of 2026\na,b\n1,2\n", /title above the header.*skip: 1/],
  ['a,b\n1,2\n3,"4\n5,6\n', /line 3: .*quote: ""/],
])("names the line that keeps %j from being inferred", async (text, message) => {
  expect((await errorOf(session.read.csv(fileWith("irregular.csv", text)).collect())).message).toMatch(message);
});

it("separates .tsv files at tabs, and others at what they show", async () => {
  const tabs = fileWith("cities.tsv", "city\tnote\nOslo\ta,b\n");
  expect(await vc.csvFile(tabs).collect()).toEqual([{ city: "Oslo", note: "a,b" }]);
  expect(await session.read.csv(tabs).collect()).toEqual([{ city: "Oslo", note: "a,b" }]);
  const semicolons = fileWith("cities.csv", "city;note\nOslo;a\n");
  expect(await vc.csvFile(semicolons).collect()).toEqual([{ city: "Oslo", note: "a" }]);
  expect(await session.read.csv(semicolons).collect()).toEqual([{ city: "Oslo", note: "a" }]);
  const decimals = session.read.csv(fileWith("decimals.csv", "a;b\n1,5;2\n2,5;3,5\n"));
  expect(await decimals.collect()).toEqual([
    { a: 1.5, b: 2 },
    { a: 2.5, b: 3.5 },
  ]);
});

it("reads the elements of a JSON array that is longer than the sample and than a chunk", async () => {
  const rows = Array.from({ length: 50_000 }, (_, id) => ({ id, text: `],\\"{[\n${id}\\`, tags: [[id], []] }));
  const path = fileWith("array.json", `\ufeff${JSON.stringify(rows, null, 1)}`);
  const options = { multiLine: true };
  const frame = session.read.json(path, options);
  expect(JSON.stringify(await vc.jsonFile(path, { ...options, minPartitions: 4 }).collect())).toBe(
    JSON.stringify(rows),
  );
  expect([await frame.count(), await frame.first()]).toEqual([rows.length, rows[0]]);
  expect(await frame.where((c) => c.id!.eq(49_999)).collect()).toEqual([rows.at(-1)]);
  for (const without of [
    vc.jsonFile(path),
    session.read.json(path),
    session.read.json(path, { schema: { id: "int" } }),
  ])
    expect(await without.count()).toBe(rows.length);
  const split = await SqlSession.create(vc, { distribute: "always", maxPartitionBytes: 1 << 20 });
  const parts = [vc.jsonFile(path, { minPartitions: 4 }), await split.read.json(path, { schema: { id: "int" } }).rdd()];
  for (const rdd of parts) expect(await rdd.count()).toBe(rows.length);
  expect((await errorOf(vc.jsonFile(path, { multiLine: false }).count())).message).toContain("multiLine: true");
  const cut = fileWith("cut.json", '[{"id":1},{"id":2}');
  for (const incomplete of [vc.jsonFile(cut, { ...options, badRecords: "skip" }), session.read.json(cut, options)])
    expect((await errorOf(incomplete.count())).message).toContain("ends inside a JSON value");
});

it("writes strict JSON with bytes in base64, at any depth, and reads it back", async () => {
  const path = join(directory, "strict");
  const frame = session.sql`select {r: ['nan'::double, '-inf', 1.5, null], b: '\xFF'::blob} as s, map {'k': 'inf'::float} as m`;
  await frame.write.json(path);
  const [part = ""] = readdirSync(path).filter((name) => name.startsWith("part-"));
  const written = { s: { r: ["NaN", "-Infinity", 1.5, null], b: "/w==" }, m: { k: "Infinity" } };
  expect(JSON.parse(readFileSync(join(path, part), "utf8"))).toEqual(written);
  const schema = { s: "struct(r double[], b blob)", m: "map(varchar, float)" };
  expect(await session.read.json(path, { schema }).collect()).toEqual(await frame.collect());
  await session.sql`select json('["nan"]') as j`.write.json(`${path}-text`);
  expect((await errorOf(session.sql`select json('[NaN]') as j`.write.json(`${path}-bare`))).message).toContain('"j"');
});

it.each(["auto", "always"] as const)("truncates a DATE to any part in a filter (%s)", async (distribute) => {
  const own = await SqlSession.create(vc, { distribute });
  const days = own.read.csv(fileWith("days.csv", "day\n2026-03-01\n2026-03-02\n2026-03-03\n"));
  const [row] = await own.sql`select
    (select count(*) from ${days} where date_trunc('hour', day) = timestamp '2026-03-02') as equal,
    (select count(*) from (select datetrunc('minute', day) as m from ${days}) where m > timestamp '2026-03-02 05:00') as later,
    (select count(*) from ${days} where date_trunc('month', day) = date '2026-03-01') as month`.collect();
  expect(row).toEqual({ equal: 1, later: 1, month: 3 });
});

it("calls a function in a filter with the rows of its DataFrame", async () => {
  const isOdd = udf(
    (n) => {
      if (n > 9) throw new Error(`got ${n}`);
      return n % 2 === 1;
    },
    { args: ["integer"], returns: "boolean" },
  );
  const coin = udf(() => Math.random() < 0.5, { args: ["integer"], returns: "boolean" });
  session.udf.register("is_odd", isOdd);
  const joined = session.range(0, 100).join(session.range(0, 10), "id");
  expect(await joined.where((c) => isOdd(c.id).and(c.id.gt(2))).count()).toBe(4);
  expect(await session.sql`from ${joined} j where is_odd(j.id)`.count()).toBe(5);
  expect(await session.sql`from range(100) t(id) where id > 9 or is_odd(id)`.count()).toBe(95);
  const users = session.sql<{ id: number }>`select range % 200 as id from range(20000)`.distinct();
  expect(await users.where((c) => coin(c.id)).count()).toBeLessThan(160);
  // The filter also stays below a join that repeats its rows.
  const visits = session.sql<{ id: number }>`select range % 200 as id from range(2000)`;
  const sampled = session
    .range(0, 200)
    .where((c) => coin(c.id))
    .join(visits, "id");
  expect(await sampled.groupBy("id").count().select("count").distinct().collect()).toEqual([{ count: 10 }]);
});

it("sees new files in a DataFrame that has been split, also next to a part", async () => {
  mkdirSync(join(directory, "growing"));
  fileWith("growing/1.csv", "id\n1\n2\n");
  const frame = session.read.csv(join(directory, "growing"));
  const [all] = frame.randomSplit([1, 0]);
  expect(await all.count()).toBe(2);
  fileWith("growing/2.csv", "id\n3\n");
  expect(await frame.except(all).collect()).toEqual([{ id: 3 }]);
});

it.each([
  "from many a join few b using (id) where checked(a.id)",
  "select a.id, b.* from many a, few b where a.id = b.id and checked(a.id) and a.id < 90 order by b.id desc limit 2",
  "select a.id % 3 as k, count(*)::int as n from many a semi join few using (id) where checked(id) group by all",
  "select id + 0 as n from (from many join few using (id)) where checked(n)",
  "select id from many join few using (id) group by id having checked(id)",
  "select count(*)::int as n from many join few using (id) where checked(1)",
  "from many a join few using (id) where a.id in (select id + 2 from few where id > 3) or checked(a.id)",
  "from few o where exists (from many a join few b using (id) where b.id = o.id and checked(a.id))",
])("calls a function in SQL text after the join: %s", async (query) => {
  const checked = (n: number) => {
    if (n > 9) throw new Error(`got ${n}`);
    return n % 2 === 1;
  };
  session.udf.register("checked", udf(checked, { args: ["integer"], returns: "boolean" }));
  await duckDb.run("CREATE OR REPLACE MACRO checked(n) AS n % 2 = 1");
  for (const [name, ids] of Object.entries({ many: [...Array(100).keys()], few: [1, 2, 3, 4, 6, 7, 500] })) {
    const path = fileWith(`${name}.csv`, `id\n${ids.join("\n")}\n`);
    // The filter gives the query a parameter.
    session.sql`from ${session.read.csv(path, { schema: { id: "int" } })} where id > ${-1}`.createOrReplaceTempView(
      name,
    );
    await duckDb.run(`CREATE OR REPLACE VIEW ${name} AS SELECT id::int AS id FROM '${path}'`);
  }
  const expected = await (await duckDb.run(query)).getRows();
  const rows = await session.sql(query).collect();
  expect(rows.map((row) => Object.values(row)).sort()).toEqual(expected.sort());
});

it("jsonFile never rounds a long decimal silently", async () => {
  const warnings = warningsOf(vc);
  const path = fileWith("decimals.json", `{"v":[0.10000000000000001]}\n{"v":[${LONG}]}\n`);
  const read = (item: z.ZodType) =>
    vc
      .jsonFile(path, { schema: z.object({ v: z.array(item) }) })
      .flatMap(({ v }) => v)
      .collect();
  expect((await errorOf(vc.jsonFile(path).collect())).message).toMatch(
    /decimals.json, line 2: field "v.0".*z.coerce.string/,
  );
  expect(await read(z.coerce.string())).toEqual(["0.10000000000000001", LONG]);
  expect(await read(z.number())).toEqual([0.1, Number(LONG)]);
  expect(warnings).toEqual([]);
  await vc.jsonFile(fileWith("cents.json", '{"v":90071992547409.93}\n')).collect();
  await expect.poll(() => warnings).toEqual([expect.stringContaining("rounded")]);
});

it("does not parse text that only has the name of a JSON column", async () => {
  const frame = session.createDataFrame([{ v: { id: "12" } }], z.object({ v: z.json() }));
  expect(await session.sql`select v ->> 'id' as v from ${frame}`.collect()).toEqual([{ v: "12" }]);
});

it("writes a single .tsv file with tabs", async () => {
  const [fromRdd, fromSql] = [join(directory, "rdd.tsv"), join(directory, "sql.tsv")];
  await vc.parallelize([{ a: 1, b: 2 }]).saveAsCsvFile(fromRdd, { singleFile: true });
  await session.sql`select 1 as a, 2 as b`.write.csv(fromSql, { singleFile: true });
  for (const path of [fromRdd, fromSql]) expect(readFileSync(path, "utf8")).toBe("a\tb\n1\t2\n");
});
