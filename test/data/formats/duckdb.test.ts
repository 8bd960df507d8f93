/** Each format is written by DuckDB and read by Volley, and the other way round. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { DuckDBInstance } from "@duckdb/node-api";
import * as arrow from "apache-arrow";
import { afterAll, describe, expect, it } from "vitest";
import { z } from "zod";
import { datasetFile } from "../../../examples/data/vega.ts";
import { startFixture } from "./kit.ts";

const { vc, newPath, put } = await startFixture();
const duckdb = await DuckDBInstance.create(":memory:", { threads: "1" });
const connection = await duckdb.connect();
afterAll(() => {
  connection.closeSync();
  duckdb.closeSync();
});

async function query(sql: string) {
  return (await connection.runAndReadAll(sql)).getRowObjectsJS();
}

async function copy(select: string, extension: string, options = ""): Promise<string> {
  const path = newPath(extension);
  await connection.run(`copy (${select}) to '${path}' ${options}`);
  return path;
}

async function expectSameRows(actual: string, expected: string): Promise<void> {
  expect(await query(`(${actual}) except all (${expected})`)).toEqual([]);
  expect(await query(`(${expected}) except all (${actual})`)).toEqual([]);
}

await connection.run(`
  create table samples as from (values
    (1, 'say "hi", é😀' || chr(10) || 'x', 9007199254740993, 0.1::double, true,
      -12345678901234567890.123::decimal(30, 3),
      date '1969-07-20', timestamp '1969-12-31 23:59:59.999', '\\x00\\xFF\\x80'::blob, [1, null, 3]::bigint[],
      {'name': 'a', 'points': [{'x': 1.5::double}, null]}),
    (2, '', -9223372036854775808, -1e300, false, 0.005, date '2024-02-29', timestamp '2026-01-02 03:04:05',
      ''::blob, [], {'name': null, 'points': []}),
    (3, null, null, null, null, null, null, null, null, null, null)
  ) t(id, text, big, ratio, flag, price, day, moment, bytes, list, nested)`);

const SAMPLES = [
  {
    id: 1,
    text: 'say "hi", é😀\nx',
    big: 9007199254740993n,
    ratio: 0.1,
    flag: true,
    price: "-12345678901234567890.123",
    day: new Date("1969-07-20"),
    moment: new Date(-1),
    bytes: new Uint8Array([0, 255, 128]),
    list: [1n, null, 3n],
    nested: { name: "a", points: [{ x: 1.5 }, null] },
  },
  {
    id: 2,
    text: "",
    big: -(2n ** 63n),
    ratio: -1e300,
    flag: false,
    price: "0.005",
    day: new Date("2024-02-29"),
    moment: new Date("2026-01-02T03:04:05Z"),
    bytes: new Uint8Array(),
    list: [],
    nested: { name: null, points: [] },
  },
  {
    id: 3,
    ...{ text: null, big: null, ratio: null, flag: null, price: null, day: null, moment: null },
    ...{ bytes: null, list: null, nested: null },
  },
];
const FLAT_SAMPLES = SAMPLES.map(({ list: _list, nested: _nested, ...flat }) => flat);

const decimal = (precision: number, scale: number) => z.string().meta({ decimal: { precision, scale } });

const Flat = z.object({
  id: z.number(),
  text: z.string().nullable(),
  big: z.bigint().nullable(),
  ratio: z.number().nullable(),
  flag: z.boolean().nullable(),
  price: z.string().nullable(),
  day: z.date().nullable(),
  moment: z.date().nullable(),
  bytes: z.instanceof(Uint8Array).nullable(),
});
const Sample = Flat.extend({
  list: z.array(z.bigint().nullable()).nullable(),
  nested: z.object({ name: z.string().nullable(), points: z.array(z.object({ x: z.number() }).nullable()) }).nullable(),
});

/** Text formats store bytes as base64, and decimals as text. */
const AS_TEXT = "select * replace (to_base64(bytes) as bytes, price::varchar as price) from samples";
const FLAT_AS_TEXT = `select * exclude (list, nested) from (${AS_TEXT})`;
const FLAT_COLUMNS = `id: 'int', text: 'varchar', big: 'bigint', ratio: 'double', flag: 'boolean', price: 'varchar',
  day: 'date', moment: 'timestamp', bytes: 'varchar'`;

describe("Parquet", () => {
  it.each(["snappy", "gzip", "zstd", "brotli", "lz4", "uncompressed"])(
    "reads DuckDB's %s files",
    async (compression) => {
      const path = await copy("from samples", ".parquet", `(compression ${compression})`);
      expect(await vc.parquetFile(path).collect()).toEqual(SAMPLES);
    },
  );

  it("reads the remaining types", async () => {
    const path = await copy(
      `select 1.25::decimal(4, 2) d32, -1.25::decimal(18, 2) d64, 18446744073709551615::ubigint u64,
        4294967295::uinteger u32, -5::tinyint i8, 0.5::float f32, timestamp_ns '1969-12-31 23:59:59.9999995' nanos,
        'b'::enum('a', 'b') label, '00000000-0000-0000-0000-0000000000ff'::uuid id, '{"a":1}'::json as json,
        map {1: [date '2020-01-01'], 2: null} as dates, map {}::map(text, text) as empty, null::map(text, text) as none,
        [[1], [], null] as lists, chr(65279) || 'x' as marked, 7 as __proto__`,
      ".parquet",
    );
    const [row] = await vc.parquetFile(path).collect();
    expect(Object.entries(row as object)).toEqual([
      ...Object.entries({ d32: "1.25", d64: "-1.25", u64: 2n ** 64n - 1n, u32: 2 ** 32 - 1, i8: -5, f32: 0.5 }),
      ...Object.entries({ nanos: new Date(-1), label: "b", id: "00000000-0000-0000-0000-0000000000ff" }),
      ["json", { a: 1 }],
      ["dates", new Map<number, unknown>().set(1, [new Date("2020-01-01")]).set(2, null)],
      ...Object.entries({ empty: new Map(), none: null, lists: [[1], [], null], marked: "\ufeffx" }),
      ["__proto__", 7],
    ]);
  });

  it.each(["v1", "v2"])("splits a %s file between row groups", async (version) => {
    const select = `select i, i % 7 || 'x' as s, if(i % 5 = 0, null, range(i % 4)) as l,
      {'a': i::int} as o from range(9000) t(i)`;
    const rdd = vc.parquetFile(await copy(select, ".parquet", `(row_group_size 2048, parquet_version ${version})`), {
      minPartitions: 4,
    });
    const partitions = await rdd.glom().collect();
    expect(partitions.filter((rows) => rows.length > 0).length).toBeGreaterThan(1);
    expect(partitions.flat()).toEqual(await query(select));
  });

  it("converts by the schema", async () => {
    const path = await copy("select 5::bigint n, 2.50::decimal(9, 2) d, 3 b, null::int o, 'x' other", ".parquet");
    const schema = z.object({ n: z.number(), d: z.number(), b: z.bigint(), o: z.number().default(9) });
    expect(await vc.parquetFile(path, { schema }).collect()).toEqual([{ n: 5, d: 2.5, b: 3n, o: 9 }]);
    expect(await vc.parquetFile(path, { columns: ["other", "n"] }).collect()).toEqual([{ other: "x", n: 5n }]);
  });

  it.each(["snappy", "gzip", "zstd", "none"] as const)("writes %s files that DuckDB reads", async (compression) => {
    const out = newPath();
    await vc.parallelize(SAMPLES.toReversed(), 4).saveAsParquetFile(out, { compression });
    const types = "price::decimal(30, 3) as price, day::timestamp as day, moment::timestamp as moment";
    await connection.run("set timezone = 'UTC'");
    await expectSameRows(`select * replace (${types}) from '${out}/*.parquet'`, "from samples");
    expect(await query(`select distinct lower(compression) c from parquet_metadata('${out}/*.parquet')`)).toEqual([
      { c: compression === "none" ? "uncompressed" : compression },
    ]);
    expect(await vc.parquetFile(out).collect()).toEqual(SAMPLES.toReversed());
  });

  it("writes decimals whose statistics DuckDB can filter by", async () => {
    const out = newPath();
    const schema = z.object({ wide: decimal(30, 3).nullable(), narrow: z.array(decimal(5, 2)) });
    const rows = SAMPLES.map(({ price }) => ({ wide: price, narrow: ["-999.99", "+.5", "007.250"] }));
    await vc.parallelize(rows, 1).saveAsParquetFile(out, { schema });
    const file = `'${out}/*.parquet'`;
    const types = (await query(`describe from ${file}`)).map((column) => column["column_type"]);
    expect(types).toEqual(["DECIMAL(30,3)", "DECIMAL(5,2)[]"]);
    await expectSameRows(`from ${file}`, "select price, [-999.99, 0.5, 7.25] from samples");
    expect(await query(`select wide::text w from ${file} where wide < 0`)).toEqual([{ w: SAMPLES[0]?.price }]);
  });

  it("writes the types of a schema", async () => {
    const schema = z.object({
      small: z.int32(),
      whole: z.number().int(),
      none: z.date().nullable(),
      counts: z.record(z.string(), z.number()),
      names: z.map(z.bigint(), z.string()),
    });
    const row = { small: 1, whole: 2, none: null, counts: { a: 1 }, names: new Map([[1n, "x"]]) };
    const out = newPath();
    await vc.parallelize([{ ...row, dropped: true }], 1).saveAsParquetFile(out, { schema });
    expect((await query(`describe from '${out}/*.parquet'`)).map((column) => column["column_type"])).toEqual([
      ...["INTEGER", "BIGINT", "TIMESTAMP WITH TIME ZONE", "MAP(VARCHAR, DOUBLE)", "MAP(BIGINT, VARCHAR)"],
    ]);
    expect(await vc.parquetFile(out, { schema }).collect()).toEqual([row]);
  });
});

describe("CSV", () => {
  it("reads DuckDB's files", async () => {
    expect(await vc.csvFile(await copy(FLAT_AS_TEXT, ".csv"), { schema: Flat }).collect()).toEqual(FLAT_SAMPLES);
  });

  it("writes files that DuckDB reads", async () => {
    const out = newPath();
    await vc.parallelize(FLAT_SAMPLES, 2).saveAsCsvFile(out, { compression: "gzip", sep: ";" });
    const options = `columns = {${FLAT_COLUMNS}}, delim = ';', header = true, allow_quoted_nulls = false`;
    await expectSameRows(`from read_csv('${out}/*.csv.gz', ${options})`, FLAT_AS_TEXT);
  });

  it("reads the airports, some of whose names contain commas and quotes", async () => {
    const path = datasetFile("airports.csv");
    const schema = z.object({ iata: z.string(), name: z.string(), latitude: z.number() });
    const expected = await query(`select iata, name, latitude from '${path}'`);
    expect(await vc.csvFile(path, { schema, minPartitions: 7 }).collect()).toEqual(expected);
  });
});

describe("JSON", () => {
  it("reads DuckDB's files", async () => {
    expect(await vc.jsonFile(await copy(AS_TEXT, ".json"), { schema: Sample }).collect()).toEqual(SAMPLES);
  });

  it("writes files that DuckDB reads", async () => {
    const out = newPath();
    await vc.parallelize(SAMPLES, 2).saveAsJsonFile(out);
    const columns = `${FLAT_COLUMNS}, list: 'bigint[]', nested: 'struct(name varchar, points struct(x double)[])'`;
    await expectSameRows(`from read_json('${out}/*.json', columns = {${columns}})`, AS_TEXT);
    expect(await vc.jsonFile(out, { schema: Sample }).collect()).toEqual(SAMPLES);
  });
});

/** DuckDB's Arrow extension is not on npm, so apache-arrow is the oracle here. python.long.test.ts has DuckDB. */
describe("Arrow", () => {
  it("writes the rows of DuckDB's Parquet file so that apache-arrow reads them", async () => {
    const out = newPath();
    await vc.parquetFile(await copy("from samples", ".parquet"), { minPartitions: 1 }).saveAsArrowFile(out);
    const table = arrow.tableFromIPC(readFileSync(join(out, "part-00000.arrow")));
    expect(await vc.fromArrow(table).collect()).toEqual(SAMPLES);
    expect(await vc.arrowFile(out, { schema: Sample }).collect()).toEqual(SAMPLES);
  });

  it.each(["file", "stream"] as const)("splits a %s of apache-arrow between record batches", async (format) => {
    const { Field } = arrow;
    const schema = new arrow.Schema([
      new Field("id", new arrow.Int32()),
      new Field("label", new arrow.Dictionary(new arrow.Utf8(), new arrow.Int16())),
      new Field("price", new arrow.Decimal(2, 20, 128), true),
      new Field("day", new arrow.DateDay()),
      new Field("moment", new arrow.TimestampMicrosecond()),
      new Field("pair", new arrow.FixedSizeList(2, new Field("item", new arrow.Float32()))),
    ]);
    const rows = Array.from({ length: 600 }, (_, id) => ({
      id,
      label: `label ${id >> 4}`,
      price: id % 3 === 0 ? null : `-${id}.50`,
      day: new Date(id * 86_400_000),
      moment: new Date(-id),
      pair: [id, 0.5],
    }));
    const path = put(`batches.${format}`, arrow.tableToIPC(await vc.parallelize(rows, 6).toArrow({ schema }), format));
    const partitions = await vc.arrowFile(path, { minPartitions: 4 }).glom().collect();
    expect(partitions.filter((part) => part.length > 0).length).toBeGreaterThan(2);
    expect(partitions.flat()).toEqual(rows);

    const below = z.object({ id: z.number().max(550) });
    await expect(vc.arrowFile(path, { schema: below, minPartitions: 4 }).count()).rejects.toThrow(`${path}, row 551:`);
  });

  it("writes and reads gzip files", async () => {
    const out = newPath();
    await vc.parallelize(SAMPLES, 4).saveAsArrowFile(out, { compression: "gzip" });
    expect(readdirSync(out)).toContain("part-00003.arrow.gz");
    expect(await vc.arrowFile(out).collect()).toEqual(SAMPLES);
  });
});

describe.each(["csv", "json", "parquet"] as const)("key=value directories of %s", (format) => {
  const keys = ["a/b=c%2F", "é *?", "NULL", "", null];
  const rows = keys.map((key, id) => ({ id, key, year: 2020 + (id % 2) }));
  const table = "select * from (values (0, 'a/b=c%2F'), (1, 'é *?'), (2, 'NULL'), (3, ''), (4, null)) t(id, key)";
  const expected = `select *, 2020 + id % 2 as year from (${table})`;

  it("are read by DuckDB", async () => {
    const out = newPath();
    const method = ({ csv: "saveAsCsvFile", json: "saveAsJsonFile", parquet: "saveAsParquetFile" } as const)[format];
    // No directory can stand for the empty string.
    const storable = rows.map((row) => ({ ...row, key: row.key || null }));
    await vc.parallelize(storable, 2)[method](out, { partitionBy: ["year", "key"] });
    const saved = `select id, nullif(key, ''), year from (${expected})`;
    await expectSameRows(`select id, key, year from '${out}/*/*/*.${format}'`, saved);
  });

  it("are read from DuckDB", async () => {
    const path = await copy(expected, "", `(format ${format}, partition_by (year, key))`);
    const schema = z.object({ id: z.number(), key: z.string().nullable(), year: z.number() });
    const read = await vc[`${format}File`](path, { schema }).collect();
    expect(read.sort((a, b) => a.id - b.id)).toEqual(rows);
  });
});

it("reads VARIANT values exactly, whether they are shredded or not", async () => {
  const values = `({'a': 12.50::decimal(6, 2), 'b': [date '2026-01-05']}::variant), ({'a': 'text', 'c': null}::variant),
    ({'a': 1.25::decimal(6, 2)}::variant), ([1234567890123456789012.345, null]::variant), (9007199254740993::variant), (null)`;
  expect(await vc.parquetFile(await copy(`from (values ${values}) t(v)`, ".parquet")).collect()).toEqual(
    [
      { a: 12.5, b: [new Date("2026-01-05")] },
      { a: "text", c: null },
      { a: 1.25 },
      ["1234567890123456789012.345", null],
      9007199254740993n,
      null,
    ].map((v) => ({ v })),
  );
});

it("reads every primitive type of VARIANT", async () => {
  const cases: [sql: string, value: unknown][] = [
    ["true", true],
    ["false", false],
    ["(-7)::tinyint", -7],
    ["(-300)::smallint", -300],
    ["(-70000)::int", -70_000],
    ["-9007199254740993", -9007199254740993n],
    ["0.1::double", 0.1],
    ["0.1::float", Math.fround(0.1)],
    ["(-1.25)::decimal(9, 2)", -1.25],
    ["(-1234567890123.25)::decimal(18, 2)", -1234567890123.25],
    ["(-12345678901234567890123.25)::decimal(38, 2)", "-12345678901234567890123.25"],
    ["date '1969-07-20'", new Date("1969-07-20")],
    ["timestamptz '2026-01-05 10:00:00.123Z'", new Date("2026-01-05T10:00:00.123Z")],
    ["timestamp '1969-12-31 23:59:59.999'", new Date(-1)],
    ["timestamp_ns '2026-01-05 10:00:00.123'", new Date("2026-01-05T10:00:00.123Z")],
    ["time '00:00:01.000002'", 1_000_002n],
    ["'\\x00\\xFF'::blob", Uint8Array.of(0, 255)],
    ["repeat('é', 100)", "é".repeat(100)],
    ["uuid '0123abcd-4567-89ef-0123-456789abcdef'", "0123abcd-4567-89ef-0123-456789abcdef"],
  ];
  // DuckDB shreds the most frequent type of a column, so the objects keep the other values in their encoding.
  const values = [...cases.map(([sql]) => sql), ...cases.map(() => "{'a': 1}")].map((sql) => `((${sql})::variant)`);
  const rows = await vc.parquetFile(await copy(`from (values ${values}) t(v)`, ".parquet")).collect();
  expect(rows.slice(0, cases.length)).toEqual(cases.map(([, v]) => ({ v })));
});

it("reports Arrow fields that have the same name, and text that is not UTF-8", async () => {
  const twice = new arrow.Struct(["a", "a"].map((name) => new arrow.Field(name, new arrow.Int32())));
  const ints = arrow.makeData({ type: new arrow.Int32(), length: 1, data: Int32Array.of(1) });
  const struct = arrow.makeVector(arrow.makeData({ type: twice, length: 1, children: [ints, ints] }));
  const path = put("twice.arrow", arrow.tableToIPC(new arrow.Table({ struct }), "file"));
  await expect(vc.arrowFile(path).collect()).rejects.toThrow(/duplicate.*option columns/);
  const bytes = { length: 1, data: Uint8Array.of(0xff), valueOffsets: Int32Array.of(0, 1) };
  const text = arrow.makeVector(arrow.makeData({ type: new arrow.Utf8(), ...bytes }));
  await expect(async () => vc.fromArrow(new arrow.Table({ text })).collect()).rejects.toThrow("not valid UTF-8");
});

it("reads the fields of a VARIANT object that are not shredded", async () => {
  const values = `({'a': 1, 'b': 'x'}::variant), ({'c': true}::variant)`;
  const path = await copy(`from (values ${values}) t(v)`, ".parquet", "(shredding {v: 'struct(a integer)'})");
  expect(await vc.parquetFile(path).collect()).toEqual([{ v: { a: 1, b: "x" } }, { v: { c: true } }]);
});

it("saves no rows with a schema that leaves a type open", async () => {
  const [path, schema] = [newPath(), z.object({ id: z.int32(), note: z.unknown() })];
  const rows = vc.parallelize([{ id: 1, note: "a" }], 2).filter(() => false);
  await rows.saveAsParquetFile(path, { schema });
  expect(await query(`from '${path}/*.parquet'`)).toEqual([]);
});
