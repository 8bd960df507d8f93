import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { BadRecord, RDD, SaveRecordsOptions } from "volley";
import { z } from "zod";
import { airportsToParquet } from "../../../examples/csv-to-parquet.ts";
import { datasetFile } from "../../../examples/data/vega.ts";
import { strictContext } from "../../kit/warnings.ts";
import { failureOf, startFixture } from "./kit.ts";

const { vc, newPath, put } = await startFixture();

it("saves and reads CSV with a thousand columns", async () => {
  const wide = [0, 1].map((row) =>
    Object.fromEntries(Array.from({ length: 1000 }, (_, at) => [`c${at}`, `${row}, ${at}`])),
  );
  const out = newPath();
  await vc.parallelize(wide, 1).saveAsCsvFile(out);
  expect(await vc.csvFile(out).collect()).toEqual(wide);
});

it.each(["Parquet", "Arrow"] as const)("saves the tuples of a schema as %s", async (name) => {
  const schema = z.object({ pair: z.tuple([z.string(), z.number()]) });
  const rows = [{ pair: ["a", 1.5] }, { pair: ["b", -2] }];
  const out = newPath();
  await vc.parallelize(rows, 1)[`saveAs${name}File`](out, { schema });
  expect(await vc[name === "Arrow" ? "arrowFile" : "parquetFile"](out, { schema }).collect()).toEqual(rows);
});

it("keeps every row, in order, when the rows that wait for their directory are spilled", async () => {
  const count = 8000;
  const out = newPath();
  // One task has 64 MB of rows, and at most 48 MiB wait in memory.
  await vc
    .range(0, count, 1, 1)
    .map((id) => ({ id, group: `g${id % 3}`, text: String(id).padEnd(8000, "x") }))
    .saveAsJsonFile(out, { partitionBy: ["group"] });
  for (const group of [0, 1, 2]) {
    const lines = readFileSync(join(out, `group=g${group}/part-00000.json`), "utf8")
      .trimEnd()
      .split("\n");
    const ids = lines
      .map((line) => JSON.parse(line))
      .map(({ id, text }) => text === String(id).padEnd(8000, "x") && id);
    expect(ids).toEqual(Array.from({ length: count }, (_, id) => id).filter((id) => id % 3 === group));
  }
});

describe.each(["Csv", "Json", "Parquet", "Arrow"] as const)("saveAs%sFile", (name) => {
  const format = name.toLowerCase() as Lowercase<typeof name>;
  const save = (rdd: RDD<unknown>, path: string, options: SaveRecordsOptions = {}) =>
    rdd[`saveAs${name}File`](path, options);
  const schema = z.object({ id: z.number(), group: z.string() });
  const rows = [0, 1, 2, 3].map((id) => ({ id, group: id % 2 === 0 ? "even" : "odd" }));

  it("writes one file per partition, also for empty ones", async () => {
    const out = newPath();
    await save(vc.parallelize(rows.slice(0, 1), 2), out);
    expect(readdirSync(out).sort()).toEqual(["_SUCCESS", `part-00000.${format}`, `part-00001.${format}`]);
    expect(await vc[`${format}File`](out, { schema }).collect()).toEqual(rows.slice(0, 1));
  });

  it("writes an empty RDD", async () => {
    const out = newPath();
    await save(vc.parallelize([], 1), out);
    expect(await (vc[`${format}File`](out) as RDD<unknown>).collect()).toEqual([]);
  });

  it("stores the fields of partitionBy only in the directories", async () => {
    const out = newPath();
    await save(vc.parallelize(rows, 1), out, { partitionBy: ["group"] });
    const read = (path: string): RDD<unknown> => vc[`${format}File`](path);
    const two = format === "csv" ? "2" : 2;
    expect((await read(join(out, `group=even/part-00000.${format}`)).collect())[1]).toEqual({ id: two });
    expect((await read(out).collect())[1]).toEqual({ id: two, group: "even" });
    await expect(save(vc.parallelize(rows), newPath(), { partitionBy: ["grup"] })).rejects.toThrow('names "grup"');
  });

  it("leaves nothing if a row does not fit the schema", async () => {
    const out = newPath();
    const error = await failureOf(save(vc.parallelize([...rows, { id: "x", group: "a" }], 3), out, { schema }));
    expect([error.code, error.details.attempt]).toEqual(["INVALID_DATA", 0]);
    expect(error.message).toContain('field "id" has the value "x"');
    expect(existsSync(out)).toBe(false);
  });

  it("rejects a value that it cannot store", async () => {
    const invalid = vc.parallelize([1], 1).map(() => ({ at: new Date(Number.NaN) }));
    await expect(save(invalid, newPath())).rejects.toThrow('field "at" has the value Invalid Date');
  });
});

it.each([
  [{ a: "x" }, 'field "a" has the value "x": expected a number'],
  [{ a: 1, b: 2 }, 'field "b" has the value 2: the first rows do not have this field'],
  [[1], "the row is [1]: expected an object"],
])("the first rows determine the columns of all files, so %o is rejected", async (late, message) => {
  await expect(vc.parallelize<unknown>([{ a: 1 }, late], 2).saveAsParquetFile(newPath())).rejects.toThrow(message);
});

it("accepts a null or a fraction after the first rows", async () => {
  const out = newPath();
  const rows = [{ a: 1, b: null }, { a: null }, { a: 1.5, b: true }];
  await vc.parallelize(rows, 3).saveAsParquetFile(out);
  expect(await vc.parquetFile(out).collect()).toEqual([rows[0], { a: null, b: null }, rows[2]]);
});

it.each([false, true])("inferring the columns does not count rows twice (cached: %s)", async (isCached) => {
  const bad = vc.collectionAccumulator<BadRecord>();
  const rdd = vc.csvFile(put("once.csv", "a,b\n1\n2,3\n"), { badRecords: bad, minPartitions: 1 });
  await (isCached ? rdd.cache() : rdd).saveAsParquetFile(newPath());
  expect(bad.value).toHaveLength(1);
});

it("quotes CSV text that a reader would take for something else", async () => {
  const out = newPath();
  const rows = [{ "a|b": "NA", c: null, d: "", e: 'x"\n' }];
  await vc.parallelize(rows, 1).saveAsCsvFile(out, { sep: "|", nullValue: "NA" });
  expect(readFileSync(join(out, "part-00000.csv"), "utf8")).toBe('"a|b"|c|d|e\n"NA"|NA|""|"x""\n"\n');
  expect(await vc.csvFile(out, { sep: "|", nullValue: "NA" }).collect()).toEqual(rows);
});

it("the example converts the airports to partitioned Parquet", async () => {
  const out = newPath();
  const lines = readFileSync(datasetFile("airports.csv"), "utf8").trim().split("\n");
  const countIn = (state: string) => lines.filter((line) => line.includes(`,${state},USA,`)).length;
  expect(await airportsToParquet(await strictContext(), out)).toEqual(
    ["AK", "TX", "CA"].map((state) => [state, countIn(state)]),
  );
  expect(readdirSync(out)).toContain("state=TX");
});

describe.each(["Parquet", "Arrow"] as const)("%s columns", (name) => {
  const read = (path: string, schema?: z.ZodType) =>
    vc[name === "Parquet" ? "parquetFile" : "arrowFile"](path, { schema }).collect();
  async function save(rows: unknown[], options: SaveRecordsOptions = {}, out = newPath()) {
    await vc.parallelize(rows, 1)[`saveAs${name}File`](out, options);
    return out;
  }
  const priced = (precision: number, scale: number) => ({
    schema: z.object({ price: z.string().meta({ decimal: { precision, scale } }) }),
  });

  it("store decimals exactly or not at all", async () => {
    const out = await save([{ price: "-1.5" }, { price: "99.990" }], priced(4, 2));
    expect(await read(out)).toEqual([{ price: "-1.50" }, { price: "99.99" }]);
    for (const price of ["100", "0.001", "."])
      await expect(save([{ price }], priced(4, 2))).rejects.toThrow(`field "price" has the value "${price}"`);
    await expect(save([], priced(39, 2))).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
  });

  it("distinguish 0 from -0", async () => {
    const rows = Array.from({ length: 100 }, (_, i) => (i % 2 === 0 ? -0 : 0)).map((n) => ({ n, list: [{ n }] }));
    expect(await read(await save(rows))).toEqual(rows);
  });

  it("may have an empty name", async () => {
    expect(await read(await save([{ "": { "": 1 } }]))).toEqual([{ "": { "": 1 } }]);
  });

  it("keep a string that the schema allows", async () => {
    const schema = z.object({ code: z.union([z.number(), z.string()]) });
    expect(await read(await save([{ code: "007" }]), schema)).toEqual([{ code: "007" }]);
  });

  it("of an empty RDD fit any schema and any later append", async () => {
    const out = await save([]);
    expect(await read(out, z.object({ id: z.number() }))).toEqual([]);
    expect(await read(await save([{ id: 1 }], { mode: "append" }, out))).toEqual([{ id: 1 }]);
  });
});
