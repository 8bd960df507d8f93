/** One table of values goes through every writer and reader: files, Arrow tables, SQL, streams and PostgreSQL. */

import { readFileSync, writeFileSync } from "node:fs";
import { DuckDBInstance } from "@duckdb/node-api";
import { tableToIPC } from "apache-arrow";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { RDD, RowSchema } from "volley";
import { postgresQuery, postgresTable, saveToPostgres } from "volley/postgres";
import { SqlSession } from "volley/sql";
import { fileSink, fileSource, memorySink, readStream } from "volley/streaming";
import { z } from "zod";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { type Postgres, startPostgres } from "../../kit/postgres.ts";
import { startFixture } from "../formats/kit.ts";
import { REJECTED_VALUES, VALUES, type ValueCase } from "./value-cases.ts";

const { vc, newPath } = await startFixture();
const session = await SqlSession.create(vc);
let server: Postgres;
beforeAll(async () => {
  server = await startPostgres();
}, INSTALL_TIMEOUT_MS);
afterAll(() => server?.stop());

type Schema = z.ZodObject | undefined;
type Cases = Readonly<Record<string, Pick<ValueCase, "column">>>;
/** Reads what a writer has stored. */
type Reader = (schema: Schema) => Promise<unknown[]>;

interface Writer {
  readonly holds: "text" | "json" | "columns";
  write(rows: RDD<object>, schema: Schema, cases: Cases): Promise<Readonly<Record<string, Reader>>>;
}

const FORMATS = { csv: "Csv", json: "Json", parquet: "Parquet", arrow: "Arrow" } as const;
const AVAILABLE_NOW = { availableNow: true } as const;

function fileReaders(format: keyof typeof FORMATS, path: string): Record<string, Reader> {
  const readers: Record<string, Reader> = {
    RDD: (schema) => vc[`${format}File`](path, { schema: schema as RowSchema }).collect(),
    async fileSource(schema) {
      const sink = memorySink<unknown>();
      const stream = readStream(vc, fileSource(path, { format, schema } as { format: "csv" }));
      await (await stream.writeStream({ sink, trigger: AVAILABLE_NOW })).awaitTermination();
      return sink.batches.flatMap(({ rows }) => rows);
    },
  };
  if (format === "arrow") return readers;
  const sql: Reader = (schema) =>
    schema
      ? session.read[format as "json"](path, { schema }).collect()
      : session.read[format as "json"](path).collect({ bigints: true });
  return { ...readers, SQL: sql };
}

function fileWriters(format: keyof typeof FORMATS): Record<string, Writer> {
  const holds = format === "csv" ? "text" : format === "json" ? "json" : "columns";
  const method = `saveAs${FORMATS[format]}File` as const;
  const save: Writer["write"] = async (rows, schema) => {
    const path = newPath();
    await rows[method](path, { schema });
    return fileReaders(format, path);
  };
  const stream: Writer["write"] = async (rows, schema) => {
    const path = newPath();
    const source = { latestOffset: () => 1, getBatch: () => rows as RDD<unknown> };
    const sink = fileSink<unknown>(path, { format, schema } as { format: "csv" });
    await (await readStream(vc, source).writeStream({ sink, trigger: AVAILABLE_NOW })).awaitTermination();
    return fileReaders(format, path);
  };
  return { [method]: { holds, write: save }, [`fileSink of ${format}`]: { holds, write: stream } };
}

let tables = 0;
const WRITERS: Readonly<Record<string, Writer>> = {
  ...fileWriters("csv"),
  ...fileWriters("json"),
  ...fileWriters("parquet"),
  ...fileWriters("arrow"),
  toArrow: {
    holds: "columns",
    async write(rows, schema) {
      const [table, path] = [await rows.toArrow({ schema }), newPath()];
      writeFileSync(path, tableToIPC(table));
      const read: Reader = (typed) => (typed ? vc.arrowFile(path, { schema: typed }) : vc.fromArrow(table)).collect();
      return { "fromArrow and arrowFile": read };
    },
  },
  createDataFrame: {
    holds: "columns",
    async write(rows, schema) {
      const path = newPath();
      const frame = schema ? session.createDataFrame(rows, schema) : session.createDataFrame(rows);
      await frame.write.parquet(path);
      const readers = fileReaders("parquet", path);
      return schema ? { ...readers, collect: () => frame.collect() } : readers;
    },
  },
  saveToPostgres: {
    holds: "json",
    async write(rows, schema, cases) {
      const options = { url: server.url, table: `values_${tables++}` };
      const columns = Object.entries(cases).map(([name, { column }]) => `"${name}" ${column}`);
      await server.sql(`CREATE TABLE ${options.table} (${columns.join(", ")})`);
      await saveToPostgres(rows, { ...options, schema });
      return { postgresTable: (typed) => postgresTable(vc, { ...options, schema: typed as RowSchema }).collect() };
    },
  },
};

function mapValues<T, U>(object: Readonly<Record<string, T>>, f: (value: T) => U): Record<string, U> {
  return Object.fromEntries(Object.entries(object).map(([name, value]) => [name, f(value)]));
}

describe.each(Object.entries(WRITERS))("%s", (name, { holds, write }) => {
  const isScalar = ([, { column }]: [string, ValueCase]) => !/\[\]|json/.test(column);
  const cases = holds === "text" ? Object.fromEntries(Object.entries(VALUES).filter(isScalar)) : VALUES;
  const schema = z.object(mapValues(cases, (each) => each.schema));
  const typedOf = (each: ValueCase) => ("typed" in each ? each.typed : each.value);
  const typed = mapValues(cases, typedOf);

  async function expectRow(readers: Readonly<Record<string, Reader>>, given: Schema, row: object) {
    for (const [reader, read] of Object.entries(readers)) expect(await read(given), reader).toStrictEqual([row]);
  }

  it("accepts every value without a schema, and every reader returns it", async () => {
    const readers = await write(vc.parallelize<object>([mapValues(cases, ({ value }) => value)], 1), undefined, cases);
    await expectRow(readers, schema, typed);
    const plain = mapValues(cases, (each) => ("plain" in each ? each.plain : typedOf(each)));
    if (holds === "columns") await expectRow(readers, undefined, plain);
  });

  it("accepts every value with a schema, and every reader returns it", async () => {
    await expectRow(await write(vc.parallelize<object>([typed], 1), schema, cases), schema, typed);
  });

  it("accepts bigints and whole numbers in one field", async () => {
    const readers = await write(vc.parallelize<object>([{ v: 1 }, { v: 2n }], 1), undefined, { v: { column: "int8" } });
    expect(await Object.values(readers)[0]!(z.object({ v: z.bigint() }))).toEqual([{ v: 1n }, { v: 2n }]);
  });

  it.each(Object.entries(REJECTED_VALUES))("does not change %s", async (what, create) => {
    const rows = vc.parallelize([0], 1).map((): object => ({ v: create() }));
    const writing = write(rows, undefined, { v: { column: "text" } });
    if (what === "a lone surrogate" && /json/i.test(name))
      expect(await (await writing)["RDD"]!(undefined)).toEqual([{ v: create() }]);
    else await expect(writing).rejects.toMatchObject({ code: "INVALID_DATA", message: expect.stringContaining('"v"') });
  });

  const unstorable: [z.ZodType, string][] = [
    [z.symbol(), "text"],
    [z.object({ inner: z.array(z.instanceof(RegExp)) }), "jsonb"],
  ];
  if (holds === "columns") unstorable.push([z.union([z.string(), z.number()]), "text"]);
  if (holds === "text" || name === "saveToPostgres")
    unstorable.push([z.set(z.string()), "text"], [z.object({ a: z.int() }), "int8[]"]);

  it("rejects a zod type that it cannot store before any task runs, and names the field", async () => {
    const rows = vc.parallelize([0], 1).map((): object => {
      throw new Error("a task ran");
    });
    for (const [odd, column] of unstorable) {
      await expect(write(rows, z.object({ odd }), { odd: { column } })).rejects.toMatchObject({
        code: "INVALID_ARGUMENT",
        message: expect.stringContaining('"odd'),
      });
    }
  });
});

it.each(["saveAsParquetFile", "saveAsArrowFile", "createDataFrame"])(
  "%s does not drop a nested field that the first rows lack",
  async (name) => {
    const rows = vc.range(0, 2000, 1, 2).map((n): object => ({ v: [n < 1999 ? { a: n } : { a: n, late: 1 }] }));
    await expect(WRITERS[name]!.write(rows, undefined, {})).rejects.toThrow(/field "v.*late"/);
  },
);

describe("the guide's table of values without a schema", () => {
  const page = readFileSync(new URL("../../../docs/guide/schemas.md", import.meta.url), "utf8");
  const [header = [], , ...rows] = /^\| Stored value.*?\n\n/ms
    .exec(page)![0]
    .trim()
    .split("\n")
    .map((line) => line.slice(2, -2).replaceAll("`", "").split(" | "));
  const query = `SELECT ${rows.map(([value], index) => `${value} AS c${index}`).join(", ")}`;
  const files = { csv: newPath(".csv"), json: newPath(".json"), parquet: newPath(".parquet"), arrow: newPath() };

  beforeAll(async () => {
    const instance = await DuckDBInstance.create();
    const connection = await instance.connect();
    for (const path of [files.csv, files.json, files.parquet]) await connection.run(`COPY (${query}) TO '${path}'`);
    connection.closeSync();
    instance.closeSync();
    await vc.parquetFile(files.parquet).saveAsArrowFile(files.arrow);
  });

  const readers: Readonly<Record<string, () => { collect(): Promise<unknown[]> }>> = {
    csvFile: () => vc.csvFile(files.csv),
    jsonFile: () => vc.jsonFile(files.json),
    parquetFile: () => vc.parquetFile(files.parquet),
    arrowFile: () => vc.arrowFile(files.arrow),
    "read.csv": () => session.read.csv(files.csv),
    "read.json": () => session.read.json(files.json),
    "read.parquet": () => session.read.parquet(files.parquet),
    PostgreSQL: () => postgresQuery(vc, { url: server.url, query }),
  };

  /** A cell is JSON, a bigint, or the name of the class that holds the quoted text of the first column. */
  function valueOfCell(cell: string, stored: string): unknown {
    const text = /'(.*)'/.exec(stored)?.[1] ?? "";
    if (cell === "Date") return new Date(text.includes(" ") ? `${text.replace(" ", "T")}Z` : text);
    if (cell === "Uint8Array") return new TextEncoder().encode(text);
    return /^\d+n$/.test(cell) ? BigInt(cell.slice(0, -1)) : JSON.parse(cell);
  }

  it.each(Object.entries(readers))("is true of %s", async (name, read) => {
    const column = header.findIndex((names) => names.split(", ").includes(name));
    const [row] = await read().collect();
    const found = Object.values(row as object).map((value, index) => [rows[index]![0], value]);
    expect(found).toStrictEqual(rows.map((cells) => [cells[0], valueOfCell(cells[column]!, cells[0]!)]));
  });
});
