/** Directories as tables that DuckDB also reads and writes: appends, backfills, and copies that keep their types. */

import { mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { DuckDBInstance } from "@duckdb/node-api";
import { afterAll, describe, expect, it } from "vitest";
import type { RDD, SaveMode } from "volley";
import { SqlSession } from "volley/sql";
import { z } from "zod";
import { expectRefusal } from "../../kit/warnings.ts";
import { failureOf, startFixture } from "./kit.ts";

const { vc, newPath, put } = await startFixture();
const session = await SqlSession.create(vc);
const duckdb = await DuckDBInstance.create(":memory:", { threads: "1" });
const connection = await duckdb.connect();
afterAll(() => {
  connection.closeSync();
  duckdb.closeSync();
});

const warnings: string[] = [];
vc.addListener({
  onEvent: (event) => void (event.kind === "log" && event.level === "warn" && warnings.push(event.message)),
});

async function copy(select: string, options = "", path = newPath(".parquet")): Promise<string> {
  await connection.run(`copy (${select}) to '${path}' (format parquet${options})`);
  return path;
}

/** The type and the text of each value, with the files' types unified so that any difference shows. */
async function contents(path: string): Promise<string[]> {
  const files = path.endsWith(".parquet") ? path : `${path}/**/*.parquet`;
  const values = "typeof(columns(*)) || ' ' || coalesce(columns(*)::varchar, 'null')";
  const result = await connection.runAndReadAll(`select ${values} from read_parquet('${files}', union_by_name = true)`);
  return result
    .getRowsJS()
    .map((row) => row.join(" | "))
    .sort();
}

const ALL_TYPES = `select -7::tinyint a, 7::smallint b, 7 c, 7::bigint d, 200::utinyint e, 60000::usmallint f,
  4000000000::uinteger g, 18446744073709551615::ubigint h, 0.1::float i, 0.1::double j, 12.5::decimal(10, 2) k,
  date '1969-07-20' l, timestamp '2026-01-05 10:00:00.123' m, timestamptz '2026-01-05 10:00:00Z' n,
  timestamp_ns '2026-01-05 10:00:00' o, time '10:30:00.000001' p, 'c0ffee00-0000-4000-8000-00000000000a'::uuid q,
  '{"a":1}'::json r, null::int s, [date '2026-01-05', null] t, {x: 1::smallint, y: map {7: 1.5}} u, []::float[] v`;

describe("a copy", () => {
  const operators: Record<string, (rows: RDD<object>) => RDD<object>> = {
    "filter and coalesce": (rows) => rows.filter(() => true).coalesce(1),
    "repartition and sortBy": (rows) => rows.repartition(2).sortBy(() => 0),
    "union and zipWithIndex": (rows) => rows.union(rows.sample(false, 0)).zipWithIndex().keys(),
  };

  it.each(Object.keys(operators))("keeps its types through %s", async (name) => {
    const [input, output] = [await copy(ALL_TYPES), newPath()];
    await operators[name]!(vc.parquetFile(input)).saveAsParquetFile(output);
    expect(await contents(output)).toEqual(await contents(input));
  });

  it("keeps its types through Arrow, which has no UUID and JSON", async () => {
    const [input, middle, output] = [await copy(`select * exclude (q, r) from (${ALL_TYPES})`), newPath(), newPath()];
    await vc.parquetFile(input).saveAsArrowFile(middle);
    await vc.arrowFile(middle).saveAsParquetFile(output);
    expect(await contents(output)).toEqual(await contents(input));
  });

  it("infers the types of rows that a function has made, or whose files disagree", async () => {
    const [whole, half] = [await copy("select 1 n, 1.5 d"), await copy("select 1.5::double n, 10.25 d")];
    const [mapped, mixed, transformed] = [newPath(), newPath(), newPath()];
    await vc
      .parquetFile<{ n: number }>(whole)
      .map(({ n }) => ({ n: n / 2 }))
      .saveAsParquetFile(mapped);
    await vc.parquetFile([whole, half]).saveAsParquetFile(mixed);
    const schema = z.object({ n: z.number().transform((n) => n / 2), d: z.string() });
    await vc.parquetFile(whole, { schema }).saveAsParquetFile(transformed);
    expect([await contents(mapped), await contents(mixed), await contents(transformed)]).toEqual([
      ["DOUBLE 0.5"],
      ["DOUBLE 1.0 | DECIMAL(4,2) 1.50", "DOUBLE 1.5 | DECIMAL(4,2) 10.25"],
      ["DOUBLE 0.5 | DECIMAL(2,1) 1.5"],
    ]);
  });
});

describe("dates and timestamps", () => {
  const TIMES = `select date '2026-01-05' d, timestamptz '1969-12-31 23:59:59.999999Z' us,
    [timestamp_ns '2026-01-05 10:00:00.000000001'] ns`;
  const schema = z.object({
    d: z.iso.date(),
    us: z.iso.datetime(),
    ns: z.array(z.iso.datetime({ local: true, precision: 9 })),
  });
  const row = { d: "2026-01-05", us: "1969-12-31T23:59:59.999999Z", ns: ["2026-01-05T10:00:00.000000001"] };

  it("are read and written as text with all digits", async () => {
    const [input, output, arrow] = [await copy(TIMES), newPath(), newPath()];
    await vc.parallelize([row], 1).saveAsParquetFile(output, { schema });
    await vc.parallelize([row], 1).saveAsArrowFile(arrow, { schema });
    expect(await contents(output)).toEqual(await contents(input));
    expect(await vc.parquetFile(input, { schema }).union(vc.arrowFile(arrow, { schema })).collect()).toEqual([
      row,
      row,
    ]);
    expect(warnings).toEqual([]);
    const tooPrecise = vc.parallelize([{ ...row, us: "2026-01-05T10:00:00.0000001Z" }], 1);
    await expect(tooPrecise.saveAsParquetFile(newPath(), { schema })).rejects.toThrow("timestamp_us");
  });

  it("keep their digits in a Date, without a warning", async () => {
    const input = await copy(TIMES);
    for (const rows of [vc.parquetFile(input), session.read.parquet(input)]) {
      const { us } = (await rows.first()) as { us: Date };
      expect(us.toTemporalInstant().epochNanoseconds).toBe(-1000n);
    }
    expect(warnings).toEqual([]);
  });

  it("become a DATE by a schema's metadata, unless they have a time", async () => {
    const days = z.object({ due: z.date().meta({ stored: "date" }), day: z.date().meta({ stored: "date" }) });
    const save = (due: string, path: string) =>
      vc
        .parallelize([{ due: new Date(due), day: new Date(0) }], 1)
        .saveAsParquetFile(path, { schema: days, partitionBy: ["day"] });
    const output = newPath();
    await save("2026-01-05", output);
    expect(await contents(output)).toEqual(["DATE 2026-01-05 | DATE 1970-01-01"]);
    await expect(save("2026-01-05T10:00Z", newPath())).rejects.toThrow("midnight UTC");
  });
});

type Save = (rows: object[], path: string, mode: SaveMode, partitionBy?: string[]) => Promise<void>;
const savers = (format: "parquet" | "csv"): [string, Save][] => [
  [
    "RDD",
    (rows, path, mode, partitionBy) =>
      vc.parallelize(rows, 1)[format === "csv" ? "saveAsCsvFile" : "saveAsParquetFile"](path, { mode, partitionBy }),
  ],
  [
    "SQL",
    (rows, path, mode, partitionBy) =>
      session.createDataFrame(rows as Record<string, unknown>[]).write[format](path, { mode, partitionBy }),
  ],
];

describe.each(savers("parquet"))("a table (%s)", (_, save) => {
  const FIRST = "INTEGER 1 | DATE 2026-01-05 | DECIMAL(4,2) 12.50 | VARCHAR a b";
  const newTable = () =>
    copy("select 1 id, date '2026-01-05' due, 12.50 total, 'a b' shop", ", partition_by shop", newPath());

  it("gives an append its columns, types and partitioning", async () => {
    const table = await newTable();
    await save([{ shop: "c", total: 3, due: new Date("2026-01-06"), id: 2 }], table, "append");
    await save([{ shop: "c", id: 3, due: null }], table, "append");
    expect(await contents(table)).toEqual([
      FIRST,
      "INTEGER 2 | DATE 2026-01-06 | DECIMAL(4,2) 3.00 | VARCHAR c",
      "INTEGER 3 | DATE null | DECIMAL(4,2) null | VARCHAR c",
    ]);
  });

  it("rejects an append that does not fit", async () => {
    const table = await newTable();
    const misfits: [object, string, string[]?][] = [
      [{ shop: "c", id: 1.5 }, '"id"'],
      [{ shop: "c", id: "1" }, '"id"'],
      [{ shop: "c", total: 0.125 }, '"total"'],
      [{ shop: "c", due: new Date("2026-01-06T10:00Z") }, '"due"'],
      [{ shop: "c", note: "" }, 'no column "note"'],
      [{ id: 2 }, '"shop"'],
      [{ shop: "c", id: 2 }, 'partitioned by ["shop"]', ["id"]],
    ];
    for (const [row, text, partitionBy] of misfits)
      expect((await failureOf(save([row], table, "append", partitionBy))).message).toContain(text);
    expect(await contents(table)).toEqual([FIRST]);
  });

  it("replaces only the partitions that receive rows, however they are escaped", async () => {
    const table = await newTable();
    await save([{ shop: "c", id: 2 }], table, "overwritePartitions");
    await save([{ shop: "a b", id: 3 }], table, "overwritePartitions");
    expect((await contents(table)).map((row) => row.slice(0, 9))).toEqual(["INTEGER 2", "INTEGER 3"]);
    await expect(save([{ id: 1 }], newPath(), "overwritePartitions")).rejects.toThrow("needs partitionBy");
  });

  it("does not replace a partition that holds other files than data", async () => {
    const table = await newTable();
    writeFileSync(`${table}/shop=a%20b/.env`, "keep me");
    const error = await failureOf(save([{ shop: "a b", id: 3 }], table, "overwritePartitions"));
    expect(error).toMatchObject({ code: "OUTPUT_EXISTS", message: expect.stringContaining(".env") });
    expect(await contents(table)).toEqual([FIRST]);
  });

  it("checks partition values against those of the table", async () => {
    const table = await copy(
      "select 1 id, date '2026-01-05' as day, 7 as hour",
      ", partition_by (day, hour)",
      newPath(),
    );
    const row = { id: 2, day: new Date("2026-01-05"), hour: 7 };
    const misfits = [
      { day: new Date("2026-01-05T05:00Z") },
      { day: "Monday" },
      { day: 5 },
      { hour: 7.5 },
      { hour: true },
    ];
    for (const misfit of misfits)
      await expect(save([{ ...row, ...misfit }], table, "append")).rejects.toThrow(`"${Object.keys(misfit)[0]}"`);
    await save([row], table, "overwritePartitions");
    expect(await contents(table)).toEqual(["INTEGER 2 | DATE 2026-01-05 | BIGINT 7"]);
  });

  it("gives a save to a partition directory its columns and the remaining keys", async () => {
    const table = await copy("select 1 id, 'a' shop, 7 as hour", ", partition_by (shop, hour)", newPath());
    await expect(save([{ id: "x", hour: 8 }], `${table}/shop=b`, "overwrite")).rejects.toThrow('"id"');
    await expect(save([{ id: 2 }], `${table}/shop=b`, "append")).rejects.toThrow('"hour"');
    await save([{ id: 2, hour: 8 }], `${table}/shop=b`, "errorIfExists");
    await save([{ other: true }], `${table}/shop=b`, "ignore");
    expect(await contents(table)).toEqual(["INTEGER 1 | BIGINT 7 | VARCHAR a", "INTEGER 2 | BIGINT 8 | VARCHAR b"]);
  });

  it("refuses an empty partition value, and stores null as Spark does", async () => {
    const table = newPath();
    await expectRefusal("VALUE_BECOMES_NULL", save([{ shop: "", id: 1 }], table, "append", ["shop"]), "value || null");
    await save([{ shop: null, id: 1 }], table, "append", ["shop"]);
    expect(readdirSync(table)).toEqual(["_SUCCESS", "shop=__HIVE_DEFAULT_PARTITION__"]);
  });
});

it.each(savers("csv"))("an append to CSV files follows their header (%s)", async (name, save) => {
  const table = put(`csv-${name}/old.csv`, "a,b\n1,2\n").replace("/old.csv", "");
  await save([{ b: "4", a: "3" }], table, "append");
  rmSync(`${table}/old.csv`);
  expect(await vc.textFile(table).collect()).toEqual(["a,b", "3,4"]);
  await expect(vc.parallelize([{ a: 1 }]).saveAsJsonFile(table, { mode: "append" })).rejects.toThrow("has csv files");
});

describe("a rewrite of the job's own input", () => {
  const likeSpark = ", partition_by day, filename_pattern 'part-00000-{uuid}'";
  const newTable = () => copy("select unnest([1, 2]) id, unnest(['mon', 'tue']) as day", likeSpark, newPath());
  const overwrite = { mode: "overwrite" } as const;
  /** Each reads the table, and returns the function that saves the rows over it. */
  const routes: Record<string, (table: string) => Promise<() => Promise<unknown>>> = {
    async "a checkpoint"(table) {
      vc.setCheckpointDir(newPath());
      const rows = vc.parquetFile(table).repartition(2);
      rows.checkpoint();
      await rows.count();
      return () => rows.saveAsParquetFile(table, overwrite);
    },
    async "a pattern and a symbolic link"(table) {
      symlinkSync(table, `${table}-link`);
      const rows = vc.parquetFile(`${table}-link/*/*.parquet`);
      await rows.count();
      return () => rows.saveAsParquetFile(table, overwrite);
    },
    async "a cached DataFrame"(table) {
      const rows = session.read.parquet(table).cache();
      await rows.count();
      return () => rows.groupBy("id").count().write.parquet(table, overwrite);
    },
    async "a DataFrame of an RDD"(table) {
      const rows = session.createDataFrame(vc.parquetFile(table));
      await rows.count();
      return () => rows.write.parquet(table, overwrite);
    },
  };

  it.each(Object.keys(routes))("fails if DuckDB has appended rows since, through %s", async (route) => {
    const table = await newTable();
    const rewrite = await routes[route]!(table);
    await copy("select 3 id, 'mon' as day", `${likeSpark}, append`, table);
    expect((await failureOf(rewrite())).code).toBe("TABLE_CONFLICT");
    expect(await vc.parquetFile(table).count()).toBe(3);
    await session.read.parquet(table).write.parquet(table, overwrite);
    expect(await contents(table)).toHaveLength(3);
  });

  it("warns of a partition that SQL has emptied, but not of one that it has skipped", async () => {
    const table = await newTable();
    session.read.parquet(table).createOrReplaceTempView("days");
    const rewrite = (condition: string) =>
      session.sql(`from days where ${condition}`).write.parquet(table, { mode: "overwritePartitions" });
    warnings.length = 0;
    await rewrite("day = 'mon'");
    await rewrite("id = 2");
    await expect.poll(() => warnings).toEqual([expect.stringContaining("kept the old rows of day=mon in")]);
  });
});

it("days without rows leave no file that other engines reject", async () => {
  const table = newPath();
  for (const rows of [[], [{ n: 5 }], []]) await vc.parallelize(rows, 2).saveAsParquetFile(table, { mode: "append" });
  expect((await connection.runAndReadAll(`select n from '${table}/*.parquet'`)).getRowsJS()).toEqual([[5]]);
});

it("a backfill spells a Date as the table does", async () => {
  const table = await copy("select 1 id, date '2026-01-05' as day", ", partition_by day", newPath());
  await vc
    .parallelize([{ id: 2, day: new Date("2026-01-05") }])
    .saveAsParquetFile(table, { mode: "overwritePartitions" });
  expect(await contents(table)).toEqual(["INTEGER 2 | DATE 2026-01-05"]);
});

it.each([
  ["", null],
  ["NULL", null],
  ["True", true],
])("a backfill does not duplicate the partition k=%s of another writer", async (text, k) => {
  const table = newPath();
  mkdirSync(`${table}/k=${text}`, { recursive: true });
  await copy("select 1 id", "", `${table}/k=${text}/data.parquet`);
  const save = vc.parallelize([{ id: 2, k }]).saveAsParquetFile(table, { mode: "overwritePartitions" });
  await expect(save).rejects.toThrow("spell the same value differently");
  expect(readdirSync(table)).toEqual([`k=${text}`]);
});

it("a backfill does not repeat the rows of an empty partition value in the null partition", async () => {
  const table = newPath();
  for (const directory of [`${table}/k=`, `${table}/k=__HIVE_DEFAULT_PARTITION__`]) {
    mkdirSync(directory, { recursive: true });
    await copy("select 1 id", "", `${directory}/data.parquet`);
  }
  const rows = vc.parquetFile(table).map((row) => ({ ...row, k: row["k"] || null }));
  const save = rows.saveAsParquetFile(table, { mode: "overwritePartitions" });
  await expect(save).rejects.toThrow("spell the same value differently");
});

it("appends to a table whose files also store the partition keys", async () => {
  const path = newPath();
  await connection.run(
    `copy (select 1 id, 'a' "day") to '${path}' (format parquet, partition_by "day", write_partition_columns)`,
  );
  await vc.parallelize([{ id: 2, day: "b" }]).saveAsParquetFile(path, { mode: "append", partitionBy: ["day"] });
  const stored = await connection.runAndReadAll(
    `from read_parquet('${path}/*/*.parquet', hive_partitioning = false) order by id`,
  );
  expect(stored.getRowObjectsJS()).toEqual([
    { id: 1, day: "a" },
    { id: 2, day: "b" },
  ]);
});
