/** Nested records, unions, free-form JSON and small results, with DuckDB as the other engine. */

import { readdirSync } from "node:fs";
import { DuckDBConnection } from "@duckdb/node-api";
import { afterAll, describe, expect, it } from "vitest";
import { TaskContext, VolleyContext } from "volley";
import { DeltaTable, SqlSession } from "volley/sql";
import { z } from "zod";
import { warningsOf } from "../../kit/warnings.ts";
import { failureOf, startFixture } from "./kit.ts";

const { vc, newPath, put } = await startFixture();
const duckdb = await DuckDBConnection.create();
afterAll(() => duckdb.closeSync());

async function query(sql: string): Promise<unknown[]> {
  return (await duckdb.runAndReadAll(sql)).getRowObjectsJS();
}

function partsOf(directory: string): string[] {
  return readdirSync(directory).filter((name) => name.endsWith(".parquet"));
}

describe("nested Parquet", () => {
  const ROWS = `select i::int as id,
    case when i % 7 > 0 then {a: case when i % 3 > 0 then i::int end, b: {c: 'é' || i % 5, d: i % 2 = 0}} end as s,
    case when i % 5 > 0 then list_transform(range(i % 4 + (i % 1000 = 1)::int * 3000),
      lambda k: case when k % 3 < 2 then {k: k::int, l: list_transform(range(k % 3), lambda m: md5((i + m)::text))} end) end as l
    from range(6000) t(i)`;

  it.each(["v1", "v2"])("reads and writes the rows that DuckDB wrote with the encodings of %s", async (version) => {
    const [path, copy] = [newPath(".parquet"), newPath()];
    await query(`copy (${ROWS}) to '${path}' (parquet_version ${version}, row_group_size 2048)`);
    expect(await vc.parquetFile(path).collect()).toEqual(await query(ROWS));
    const parts = vc.parquetFile<{ id: number }>(path).map((row) => ({ ...row, part: row.id % 3 }));
    await parts.saveAsParquetFile(copy, { partitionBy: ["part"] });
    expect(await query(`select * exclude part from '${copy}/*/*.parquet' order by id`)).toEqual(await query(ROWS));
  });

  it("reads 12 million levels and dictionary indices of a small file with a small executor", async () => {
    const path = newPath(".parquet");
    const fields = Array.from({ length: 60 }, (_, at) => `f${at}: (i % 2)::int`);
    await query(`copy (select {counts: {${fields}}} as s from range(100000) t(i)) to '${path}'`);
    await using small = await VolleyContext.create({ master: "local", executorMemoryMiB: 256, maxTaskAttempts: 1 });
    const rows = small.parquetFile<{ s: { counts: { f59: number } } }>(path);
    expect(await rows.map(({ s }) => s.counts.f59).sum()).toBe(50_000);
  });
});

const FORMATS = [
  ["saveAsParquetFile", "parquetFile"],
  ["saveAsArrowFile", "arrowFile"],
  ["saveAsDeltaTable", "deltaTable"],
] as const;

describe.each(FORMATS)("%s", (save, read) => {
  it("stores every variant of a union of objects, whichever comes first", async () => {
    const schema = z.discriminatedUnion("type", [
      z.object({
        type: z.literal("sale"),
        id: z.int(),
        ref: z.number(),
        items: z.array(z.object({ sku: z.string() })),
      }),
      z.object({
        type: z.literal("refund"),
        id: z.number(),
        ref: z.string(),
        items: z.array(z.object({ at: z.date() })),
      }),
    ]);
    const rows = Array.from({ length: 3000 }, (_, id): z.infer<typeof schema> => {
      if (id < 2999) return { type: "sale", id, ref: 12, items: [{ sku: "a" }] };
      return { type: "refund", id: 0.5, ref: "12", items: [{ at: new Date(5) }] };
    });
    const path = newPath();
    await vc.parallelize(rows, 1)[save](path, { schema });
    expect(await vc[read](path, { schema }).collect()).toEqual(rows);
  });

  it("returns each variant as itself, although the others allow null, and doubles beyond 2^53 in JSON", async () => {
    const inner = z.union([z.strictObject({ a: z.number().nullable() }), z.strictObject({ b: z.string() })]);
    const schema = z.discriminatedUnion("type", [
      z.strictObject({ type: z.literal("x"), note: z.string().nullable(), list: z.array(inner) }),
      z.strictObject({ type: z.literal("y"), note: z.string().optional(), list: z.array(inner), free: z.json() }),
    ]);
    const rows: z.infer<typeof schema>[] = [
      { type: "x", note: null, list: [{ b: "x" }, { a: null }, { a: 1 }] },
      { type: "y", list: [], free: { n: [1e18, -(2 ** 53) - 2, 1e30, "1000000000000000000"] } },
      { type: "y", list: [], free: null },
    ];
    const path = newPath();
    await vc.parallelize(rows, 1)[save](path, { schema });
    expect(await vc[read](path, { schema }).collect()).toStrictEqual(rows);
  });

  it("keeps free-form JSON, also in an append and beside a field that is inferred", async () => {
    const values = [{}, { a: [1, "2", null, {}], b: { c: 0.1 } }, "12", 12, null, [[]], "", { a: true }];
    const rows = values.map((payload, id) => ({ id, payload, all: [payload], other: id }));
    const schema = z.object({ id: z.int(), payload: z.json(), all: z.array(z.json()), other: z.unknown() });
    const path = newPath();
    await vc.parallelize(rows.slice(0, 6), 2)[save](path, { schema });
    await vc.parallelize(rows.slice(6), 1)[save](path, { schema, mode: "append" });
    expect(
      await vc[read](path, { schema })
        .sortBy(({ id }) => id)
        .collect(),
    ).toEqual(rows);
  });
});

describe("a JSON column of Parquet", () => {
  it("is read as values, or as text if the schema says so, and stays JSON in a copy", async () => {
    const [path, copy] = [newPath(".parquet"), newPath()];
    await query(`copy (select '{"id": 12345678901234567891}'::json as payload) to '${path}'`);
    expect(await vc.parquetFile(path).collect()).toEqual([{ payload: { id: 12345678901234567891n } }]);
    const strings = vc.parquetFile(path, { schema: z.object({ payload: z.string() }) });
    expect(await strings.collect()).toEqual([{ payload: '{"id": 12345678901234567891}' }]);
    for (const rows of [strings, vc.parquetFile(path)]) {
      await rows.saveAsParquetFile(copy, { mode: "overwrite" });
      const stored = await query(`select typeof(payload) as type, payload->>'id' as id from '${copy}/*.parquet'`);
      expect(stored).toEqual([{ type: "JSON", id: "12345678901234567891" }]);
    }
  });

  it("is not encoded twice when SQL's text is appended to it", async () => {
    const [path, schema] = [newPath(), z.object({ v: z.json() })];
    await vc.parallelize([{ v: { a: 1 } }], 1).saveAsParquetFile(path, { schema });
    const rows = await (await SqlSession.create(vc)).sql<{ v: string }>`select '{"a":2}'::json as v`.rdd();
    await rows.saveAsParquetFile(path, { mode: "append" });
    const error = await failureOf(rows.map(({ v }) => ({ v })).saveAsParquetFile(path, { mode: "append" }));
    expect([error.code, error.message]).toEqual(["INVALID_DATA", expect.stringContaining("JSON.parse")]);
    await rows.map(({ v }) => ({ v: JSON.parse(v) })).saveAsParquetFile(path, { mode: "append", schema });
    expect(await query(`select sum((v->>'a')::int)::int as sum from '${path}/*.parquet'`)).toEqual([{ sum: 5 }]);
  });

  it("keeps its values in a DataFrame, in CSV and in appends to a Delta table, and warns of rounded numbers", async () => {
    const [path, copy, csv, table] = [newPath(".parquet"), newPath(), newPath(), newPath()];
    const strings = ['{"a":[1]}', '"12"', "12"];
    await query(`copy (select unnest([${strings.map((text) => `'${text}'`)}])::json as v) to '${path}'`);
    const [session, rows] = [await SqlSession.create(vc), vc.parquetFile(path)];
    await session.createDataFrame(rows).write.parquet(copy);
    await rows.saveAsCsvFile(csv);
    for (const mode of ["overwrite", "append"] as const) await rows.saveAsDeltaTable(table, { mode });
    const expected = strings.map((v) => ({ v }));
    expect(await query(`select v from '${copy}/*.parquet'`)).toEqual(expected);
    expect(await vc.csvFile(csv).collect()).toEqual(expected);
    const values = strings.map((text) => ({ v: JSON.parse(text) }));
    expect(await vc.deltaTable(table).collect()).toEqual([...values, ...values]);
    const schema = z.object({ v: z.json() });
    const [keyed, numbered] = [newPath(), newPath()];
    const Keyed = schema.extend({ id: z.int() });
    await rows
      .zipWithIndex()
      .map(([row, id]) => ({ ...row, id }))
      .saveAsParquetFile(numbered, { schema: Keyed });
    await DeltaTable.forPath(session, keyed).upsert(vc.parquetFile<object>(numbered), { key: "id" });
    await DeltaTable.forPath(session, keyed).upsert(vc.parquetFile(numbered, { schema: Keyed }), { key: "id" });
    expect(
      await vc
        .deltaTable(keyed, { schema: Keyed })
        .sortBy(({ id }) => id)
        .map(({ v }) => ({ v }))
        .collect(),
    ).toEqual(await rows.collect());
    expect(await session.read.parquet(path, { schema }).collect()).toEqual(await rows.collect());

    const warnings = warningsOf(vc);
    await query(`copy (select '[0.12345678901234567891]'::json as v) to '${path}'`);
    await vc.parquetFile(path).collect();
    await expect.poll(() => warnings.join()).toContain("more digits than a double holds");
    await query(`copy (select '[1e400]'::json as v) to '${path}'`);
    await vc.parquetFile(path).collect();
    await expect.poll(() => warnings.join()).toContain("too large for a double");
  });

  it("stores a field that is {} in the first rows, and rejects a value that JSON would change", async () => {
    const path = newPath();
    const rows = (last: unknown) => vc.range(0, 5000, 1, 1).map((id) => ({ id, tags: id < 4999 ? {} : { last } }));
    await rows("a").saveAsParquetFile(path);
    expect(await query(`select tags->>'last' as last from '${path}/*.parquet' offset 4999`)).toEqual([{ last: "a" }]);
    const error = await failureOf(rows(new Date(0)).saveAsParquetFile(newPath()));
    expect([error.code, error.message]).toEqual(["INVALID_DATA", expect.stringMatching(/"tags".*a JSON column holds/)]);
  });

  it("is advised for an object whose keys are ids", async () => {
    const warnings = warningsOf(vc);
    await vc
      .range(0, 1001, 1, 1)
      .map((id) => ({ votes: { [`user${id}`]: 1 } }))
      .saveAsParquetFile(newPath());
    await expect.poll(() => warnings.join()).toMatch(/more than 1000 columns.*"votes".*z\.json\(\)/);
  });
});

describe("a small result of a shuffle", () => {
  const pairs = (context = vc) => context.range(0, 2000, 1, 40).map((n): [number, number] => [n % 20, 1]);
  const add = (a: number, b: number) => a + b;

  it("becomes one file if its functions are quick", async () => {
    const path = newPath();
    const rows = pairs()
      .reduceByKey(add)
      .map(([key, sum]) => ({ key, half: Math.round(sum / 2) }));
    await rows.saveAsParquetFile(path);
    expect(partsOf(path)).toHaveLength(1);
    expect(await query(`from '${path}/*.parquet'`)).toEqual(await rows.collect());
  });

  it("becomes one file after any function, in order, and each partition keeps its id and its variables", async () => {
    const path = newPath();
    await using lenient = await VolleyContext.create({ master: "local[2]", warnings: { CAPTURE_MODIFIED: "ignore" } });
    let count = 0;
    const rows = pairs(lenient)
      .reduceByKey(add)
      .map(([key, sum]) => ({ id: `${TaskContext.get()?.partitionId}-${count++}`, key, sum }));
    await rows.saveAsParquetFile(path);
    expect(partsOf(path)).toHaveLength(1);
    expect(await query(`from '${path}/*.parquet'`)).toEqual(await rows.collect());
  });

  it("gives a partition function the id of its partition", async () => {
    const path = newPath();
    const rows = pairs()
      .reduceByKey(add)
      .mapPartitionsAsync(async function* (totals, { partitionId }) {
        for await (const [key] of totals) yield { partitionId, key };
      });
    await rows.saveAsParquetFile(path);
    expect(await query(`from '${path}/*.parquet'`)).toEqual(await rows.collect());
  });

  it("keeps the partitions that the user chose, and writes at most one file without rows", async () => {
    const [chosen, empty] = [newPath(), newPath()];
    const schema = z.object({ key: z.number() });
    const keys = pairs()
      .reduceByKey(add, 4)
      .map(([key]) => ({ key }));
    await keys.saveAsParquetFile(chosen);
    await keys.filter(() => false).saveAsParquetFile(empty, { schema });
    expect([partsOf(chosen).length, partsOf(empty).length]).toEqual([4, 1]);
  });
});

it("zod's compiler changes neither rows nor bad records", async () => {
  const schema = z.object({ n: z.number().refine((n) => n > 0), s: z.string().transform((s) => s.length) });
  const path = put("compiled.json", '{"n":1,"s":"ab"}\n{"n":-1,"s":"a"}\n');
  await using plain = await VolleyContext.create({ master: "local", optimize: { disable: ["zodCompiler"] } });
  const [compiled, interpreted] = await Promise.all(
    [vc, plain].map(async (context) => {
      const badRecords = context.collectionAccumulator<{ reason: string }>();
      return [await context.jsonFile(path, { schema, badRecords }).collect(), badRecords.value];
    }),
  );
  expect(compiled).toEqual([[{ n: 1, s: 2 }], [expect.objectContaining({ reason: expect.stringContaining('"n"') })]]);
  expect(compiled).toEqual(interpreted);
});
