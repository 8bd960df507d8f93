/** With one zod schema, the SQL readers return what the RDD readers return, and fail where they fail. */

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { describe, expect, expectTypeOf, it } from "vitest";
import type { BadRecord, RowSchema } from "volley";
import { coalesce, collectList, explode, lag, max, SqlSession, sum, udf, upper, Window, when } from "volley/sql";
import { z } from "zod";
import { datasetFile } from "../../examples/data/vega.ts";
import { warningsOf, warningWith } from "../kit/warnings.ts";
import { distribute, errorOf, startFixture } from "./fixture.ts";

const { vc, duckDb, directory } = await startFixture();
const session = await SqlSession.create(vc, { distribute, maxPartitionBytes: 20_000, timeZone: "Asia/Tokyo" });

type Format = "csv" | "json" | "parquet";
const FORMATS: Format[] = ["csv", "json", "parquet"];

function file(name: string, contents: string | Uint8Array): string {
  const path = join(directory, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, contents);
  return path;
}

let written = 0;
async function writtenByDuckDb(query: string, format: Format, options = ""): Promise<string> {
  const path = join(directory, `duckdb-${written++}.${format}`);
  await duckDb.run(`COPY (${query}) TO '${path}' (FORMAT ${format}${options})`);
  return path;
}

function readers<T>(format: Format, path: string, options: { schema: RowSchema<T> }) {
  const frame =
    format === "csv"
      ? session.read.csv(path, options)
      : format === "json"
        ? session.read.json(path, options)
        : session.read.parquet(path, options);
  return { frame, rdd: vc[`${format}File`](path, options) };
}

async function sameRows<T>(format: Format, path: string, options: { schema: RowSchema<T> }): Promise<T[]> {
  const { frame, rdd } = readers(format, path, options);
  const rows = await frame.collect();
  expect(rows).toEqual(await rdd.collect());
  return rows;
}

const Money = z.string().meta({ decimal: { precision: 24, scale: 2 } });

describe.each(FORMATS)("%s that DuckDB wrote", (format) => {
  it("has the values that the schema decides, by name", async () => {
    // A session reads text without a zone in its own, and an RDD in UTC.
    const zone = format === "parquet" ? "" : "|| 'T00:00:00Z'";
    const path = await writtenByDuckDb(
      `SELECT 'unused' AS other, i::INTEGER AS n, 9007199254740993 + i AS big, i AS count, i / 4 AS ratio,
         ${format === "json" ? "(12345678901234567890.25 + i)::VARCHAR" : "(12345678901234567890.25 + i)::DECIMAL(24, 2)"} AS price,
         i % 2 = 0 AS even, (DATE '2026-01-05' + i::INTEGER) ${zone} AS day, TIMESTAMPTZ '2026-01-05 10:30:00.123+01' AS "at",
         ['new', 'paid'][i % 2 + 1] AS status, CASE WHEN i % 3 > 0 THEN 'a,"b"' || chr(10) || i END AS note,
         nullif(i, 0) AS nullable, nullif(i, 0) AS filled, i || ' kg' AS weight
       FROM range(600) t(i)`,
      format,
    );
    const schema = z.object({
      weight: z
        .string()
        .transform((text) => Number.parseFloat(text))
        .pipe(z.number()),
      price: Money,
      big: z.bigint(),
      n: z.int32(),
      count: z.int(),
      ratio: z.number().nonnegative(),
      even: z.boolean(),
      day: z.date(),
      at: z.date(),
      status: z.enum(["new", "paid"]),
      note: z.string().optional(),
      nullable: z.bigint().nullable(),
      filled: z.number().default(-1),
      absent: z.string().optional(),
    });
    const rows = await sameRows(format, path, { schema });
    expectTypeOf(rows).toEqualTypeOf<z.output<typeof schema>[]>();
    expect(rows).toHaveLength(600);
    expect(rows[0]).toStrictEqual({
      weight: 0,
      price: "12345678901234567890.25",
      big: 9007199254740993n,
      n: 0,
      count: 0,
      ratio: 0,
      even: true,
      day: new Date("2026-01-05"),
      at: new Date("2026-01-05T09:30:00.123Z"),
      status: "new",
      note: undefined,
      nullable: null,
      filled: -1,
      absent: undefined,
    });
  });

  it.each<[string, string, z.ZodType]>([
    ["a refinement", "-1", z.number().refine((value) => value >= 0)],
    ["an enum", "'lost'", z.enum(["new", "paid"])],
    ["a null", "NULL::INTEGER", z.number()],
    ["a fraction", "1.5::DOUBLE", z.int()],
    ["an unsafe integer", "9007199254740993", z.int()],
    ["text", "'soon'", z.date()],
  ])("is rejected for %s, even if the query does not use the column", async (_, value, field) => {
    const path = await writtenByDuckDb(`SELECT 1 AS id, ${value} AS amount`, format);
    const { frame, rdd } = readers(format, path, { schema: z.object({ id: z.number(), amount: field }) });
    const [actual, expected] = [await errorOf(frame.select("id").collect()), await errorOf(rdd.collect())];
    expect(actual.code).toBe("INVALID_DATA");
    expect(actual.message).toContain('"amount"');
    expect(actual.message.split("\n")[0]).toBe(expected.message.split("\n")[0]);
  });

  it("is rejected if a later file lacks a column", async () => {
    for (const name of ["id", "key"])
      await duckDb.run(`COPY (SELECT 1 AS ${name}) TO '${file(`lacking-${format}/${name}.${format}`, "")}'`);
    const { frame } = readers(format, join(directory, `lacking-${format}`), { schema: z.object({ id: z.number() }) });
    expect(await errorOf(frame.count())).toMatchObject({
      code: "INVALID_DATA",
      message: expect.stringContaining('"id"'),
    });
  });

  it("skips directories by the values that the schema produces", async () => {
    const query = "SELECT i AS id, ['fr', 'de', NULL][i % 3 + 1] AS country FROM range(9) t(i)";
    const path = await writtenByDuckDb(query, format, ", PARTITION_BY (country)");
    const schema = z.object({ id: z.number(), country: z.string().toUpperCase().default("none") });
    expect(await sameRows(format, path, { schema })).toHaveLength(9);
    for (const [country, ids] of [
      ["FR", [0, 3, 6]],
      ["none", [2, 5, 8]],
      ["fr", []],
    ] as const) {
      const frame = readers(format, path, { schema }).frame.where((c) => c.country.eq(country));
      expect((await frame.collect()).map(({ id }) => id)).toEqual(ids);
      expect(await frame.explain()).toContain(`files: ${Math.sign(ids.length)} of 3`);
    }
  });
});

it.each<Format>(["json", "parquet"])("reads nested values from %s", async (format) => {
  const query = `SELECT [1, 9007199254740993] AS ids, ['a'] AS tags, {'x': 1, 'y': NULL::VARCHAR} AS point,
    MAP {'k': 2} AS counts, MAP {'k': 3} AS sizes`;
  const schema = z.object({
    ids: z.array(z.bigint()),
    tags: z.set(z.string()),
    point: z.object({ x: z.bigint(), y: z.string().optional() }),
    counts: z.record(z.string(), z.number()),
    sizes: z.map(z.string(), z.bigint()),
  });
  expect(await sameRows(format, await writtenByDuckDb(query, format), { schema })).toEqual([
    {
      ids: [1n, 9007199254740993n],
      tags: new Set(["a"]),
      point: { x: 1n },
      counts: { k: 2 },
      sizes: new Map([["k", 3n]]),
    },
  ]);
});

describe("files that others wrote", () => {
  it("reads a published data set in several splits", async () => {
    const schema = z.object({ latitude: z.number(), name: z.string(), state: z.string().nullable() });
    const options = { schema, nullValue: "NA" };
    expect(await sameRows("csv", datasetFile("airports.csv"), options)).toHaveLength(3376);
  });

  it("reads files whose headers differ in order, with a byte order mark or compressed", async () => {
    file("mixed/a.csv", "\uFEFFstore,2023,2024\r\n7,100,200\r\n");
    file("mixed/b.csv.gz", gzipSync('"2024","store","2023"\n4,8,3\n'));
    const schema = z.object({ store: z.int(), 2023: z.int(), 2024: z.int() });
    expect(await sameRows("csv", join(directory, "mixed"), { schema })).toEqual([
      { store: 7, 2023: 100, 2024: 200 },
      { store: 8, 2023: 3, 2024: 4 },
    ]);
  });

  it("pads a decimal to its scale, and rejects one that would be rounded", async () => {
    const schema = z.object({ price: Money.nullable() });
    const rows = await sameRows("csv", file("prices.csv", "id,price\n1,12.5\n2,-3\n3,\n"), { schema });
    expect(rows).toEqual([{ price: "12.50" }, { price: "-3.00" }, { price: null }]);
    const { frame, rdd } = readers("csv", file("rounded.csv", "price\n0.125\n"), { schema });
    expect([(await errorOf(frame.count())).code, (await errorOf(rdd.count())).code]).toEqual([
      "INVALID_DATA",
      "INVALID_DATA",
    ]);
  });

  it("filters by the directory if its key is also a column of the files", async () => {
    file("stored/day=monday/a.csv", "id,day\n1,\n");
    const { frame } = readers("csv", join(directory, "stored"), { schema: z.object({ id: z.int(), day: z.string() }) });
    expect(await frame.where((c) => c.day.eq("")).count()).toBe(0);
    expect(await frame.where((c) => c.day.eq("monday")).collect()).toEqual([{ id: 1, day: "monday" }]);
  });

  it("collects bad records, and reads an empty file", async () => {
    const schema = z.object({ id: z.int() });
    const badRecords = vc.collectionAccumulator<BadRecord>();
    const frame = session.read.json(file("bad.json", '{"id":1}\n{"id":\n{"id":"x"}\n'), { schema, badRecords });
    expect(await frame.collect()).toEqual([{ id: 1 }]);
    expect(badRecords.value.map(({ text }) => text)).toEqual(['{"id":', '{"id":"x"}']);
    expect(await sameRows("csv", file("empty.csv", ""), { schema })).toEqual([]);
  });
});

describe("createDataFrame", () => {
  const Order = z.object({ id: z.bigint(), price: Money, note: z.string().optional(), parts: z.array(z.bigint()) });
  const rows = [
    { id: 2n ** 60n, price: "0.10", note: "a", parts: [1n] },
    { id: 2n, price: "9.00", note: undefined, parts: [] },
  ];
  const orders = session.createDataFrame(vc.parallelize(rows, 2), Order);

  it("keeps the schema's values through transformations, a cache and SQL text", async () => {
    const cached = orders.repartition(2).distinct().withColumnRenamed("id", "key").cache();
    const joined = cached.join(
      orders.select((c) => ({ key: c.id, again: c.price })),
      "key",
      "full",
    );
    expect(await joined.union(joined.limit(0)).orderBy("price").collect()).toEqual(
      rows.map(({ id, ...row }) => ({ key: id, again: row.price, ...row })),
    );
    await cached.unpersist();
    expect(
      await session.sql`select id as key, price, count(*) as n from ${orders} group by all order by key`.first(),
    ).toEqual({ key: 2n, price: "9.00", n: 1 });
    expect((await orders.toArrow()).numRows).toBe(2);
  });

  it("returns values of the static types of expressions", async () => {
    const totals = await orders
      .where((c) => c.id.lt(5n))
      .agg((c) => ({ top: max(c.id), prices: collectList(c.price), total: sum(c.id) }))
      .first();
    expectTypeOf(totals).toEqualTypeOf<{ top: bigint | null; prices: string[]; total: number | null }>();
    expect(totals).toEqual({ top: 2n, prices: ["9.00"], total: 2 });
    const row = await orders
      .select((c) => ({
        previous: coalesce(lag(c.id).over(Window.orderBy(c.id)), 0),
        parts: c.parts,
        price: when(c.note.isNotNull(), c.price),
        note: upper(c.note),
      }))
      .select((c) => ({ previous: c.previous, part: explode(c.parts), price: c.price, note: c.note }))
      .first();
    expectTypeOf(row).toEqualTypeOf<{ previous: bigint; part: bigint; price: string | null; note: string | null }>();
    expect(row).toEqual({ previous: 2n, part: 1n, price: "0.10", note: "A" });
  });

  it.each([{ id: 1 }, { id: 2n ** 70n }, { price: "0.125" }, { note: null }])("rejects %o", async (change) => {
    const error = await errorOf(session.createDataFrame([{ ...rows[0], ...change }], Order).collect());
    expect(error).toMatchObject({ code: "INVALID_DATA", message: expect.stringContaining(`"${Object.keys(change)}"`) });
  });
});

it.each<[string, z.ZodType]>([
  ["odd", z.union([z.string(), z.number()])],
  ["odd", z.unknown()],
  ["odd", z.string().transform((text) => text.length)],
  ["odd", z.looseObject({ id: z.number() })],
  ["odd[].link", z.array(z.object({ link: z.instanceof(URL) }))],
])("rejects a type that SQL cannot store at once, naming %s (%#)", (name, odd) => {
  const schema = z.object({ id: z.number(), odd });
  const error = expect.objectContaining({ code: "INVALID_ARGUMENT", message: expect.stringContaining(`"${name}"`) });
  expect(() => session.createDataFrame([], schema)).toThrow(error);
  for (const format of FORMATS) expect(() => readers(format, "missing", { schema })).toThrow(error);
});

describe("a CSV schema of type names", () => {
  const read = (path: string, names: string[], options = {}) =>
    session.read
      .csv(path, { ...options, schema: Object.fromEntries(names.map((name) => [name, "integer"])) })
      .collect();

  it.each([
    ["qty,price", ["price", "qty"], { qty: 1, price: 2 }],
    ['\uFEFF"Qty","PRICE"', ["price", "qty"], { qty: 1, price: 2 }],
    ["store,2023", ["store", "2023"], { store: 1, 2023: 2 }],
  ])("matches the header %s by name", async (header, names, row) => {
    expect(await read(file(`order-${written++}.csv`, `${header}\n1,2\n`), names)).toEqual([row]);
  });

  it("is matched with every file", async () => {
    file("orders/a.csv", "price,qty\n1,2\n");
    file("orders/b.csv.gz", gzipSync("qty,price\n2,1\n"));
    expect(await read(join(directory, "orders"), ["price", "qty"])).toEqual(Array(2).fill({ price: 1, qty: 2 }));
    file("orders/c.csv", "price,amount\n1,2\n");
    expect((await errorOf(read(join(directory, "orders"), ["price", "qty"]))).message).toContain("c.csv");
  });

  it("renames columns only with enforceSchema", async () => {
    const path = file("renamed.csv", '"a\nb",price\n1,2\n');
    const error = await errorOf(read(path, ["qty", "price"]));
    expect(error).toMatchObject({ code: "INVALID_DATA", message: expect.stringContaining("enforceSchema: true") });
    expect(await read(path, ["qty", "price"], { enforceSchema: true })).toEqual([{ qty: 1, price: 2 }]);
  });

  it("does not go by position with keys that JavaScript reorders", async () => {
    const bare = file("bare.csv", "1,2\n");
    expect(await read(bare, ["0", "1"], { header: false })).toEqual([{ 0: 1, 1: 2 }]);
    for (const attempt of [
      () => read(bare, ["store", "2023"], { header: false }),
      () => read(file("shops.csv", "shop,year\n1,2\n"), ["store", "2023"], { enforceSchema: true }),
    ])
      await expect(attempt).rejects.toThrow(/JavaScript moves keys such as "2023"/);
  });
});

it("rejects a zod schema with keys that JavaScript reorders if the file has no header", async () => {
  const path = file("headerless.csv", "7,100\n");
  const options = { header: false, schema: z.object({ store: z.int(), 2023: z.int() }) };
  expect(() => vc.csvFile(path, options)).toThrow(/order 2023, store/);
  await expect(async () => session.read.csv(path, options).collect()).rejects.toThrow(/order 2023, store/);
  const numbered = { header: false, schema: z.object({ 1: z.int(), 2: z.int() }) };
  expect(await sameRows("csv", path, numbered)).toEqual([{ 1: 7, 2: 100 }]);
});

it("does not drop the duplicates of a list that takes the place of a Set", async () => {
  const sets = session.createDataFrame([{ tags: new Set(["a"]) }], z.object({ tags: z.set(z.string()) }));
  expect(await session.sql`select tags from ${sets}`.first()).toEqual({ tags: new Set(["a"]) });
  expect(await session.sql`select tags || tags as tags from ${sets}`.first()).toEqual({ tags: ["a", "a"] });
  const union = session.sql`select tags from ${sets} union all select ['b', 'b']`;
  expect(await errorOf(union.collect())).toMatchObject({ message: expect.stringMatching(/"tags".*duplicates/) });
});

it("stores a union of objects as a struct with the fields of all of them", async () => {
  const event = z.union([z.object({ a: z.int() }), z.object({ b: z.int() })]);
  const rows = [{ event: { a: 1 } }, { event: { b: 2 } }];
  expect(await session.createDataFrame(rows, z.object({ event })).collect()).toEqual(rows);
});

it("warns once if a reader and a writer run the same transform", async () => {
  const warnings = warningsOf(vc);
  const schema = z.object({ cents: z.number().transform((dollars) => dollars * 100) });
  const rows = vc.csvFile(file("dollars.csv", "cents\n2\n"), { schema });
  await rows.saveAsJsonFile(join(directory, "once"), { schema: z.object({ cents: z.number() }) });
  expect(warnings).toEqual([]);
  const derived = schema.extend({ note: z.string().optional() });
  await vc.parallelize([{ cents: 2 }]).saveAsJsonFile(join(directory, "twice"), { schema: derived });
  vc.jsonFile(join(directory, "twice"), { schema });
  expect(warnings).toEqual([warningWith("TRANSFORM_SHARED", /field "cents".*runs twice/)]);
});

it("stores the unlisted fields of a nested loose object", async () => {
  const schema = z.object({ items: z.array(z.looseObject({ id: z.number() })) });
  const rows = [{ items: [{ id: 1, note: "kept" }] }];
  await vc.parallelize(rows).saveAsParquetFile(join(directory, "loose"), { schema });
  expect(await vc.parquetFile(join(directory, "loose"), { schema }).collect()).toEqual(rows);
});

it("keeps a leading U+FEFF in the nested arguments of a user-defined function", async () => {
  const text = "\uFEFFa";
  const rows = [
    { id: 1, list: [text], struct: { text, list: [text] }, map: new Map([[text, text]]) },
    { id: 2, list: null, struct: null, map: null },
  ];
  const describeAll = udf(
    (...values) => JSON.stringify(values.map((value) => (value instanceof Map ? [...value] : value))),
    {
      args: ["varchar[]", "struct(text varchar, list varchar[])", "map(varchar, varchar)"],
      returns: "varchar",
    },
  );
  const frame = session.createDataFrame(rows).orderBy("id");
  const [first, second] = await frame.select((c) => ({ json: describeAll(c.list, c.struct, c.map) })).collect();
  expect(JSON.parse(first!.json!)).toEqual([[text], { text, list: [text] }, [[text, text]]]);
  expect(second).toEqual({ json: null });
});
