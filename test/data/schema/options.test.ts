/** Every option of every format goes through every route, and has the same effect there, or is a listed exception. */

import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { DuckDBInstance } from "@duckdb/node-api";
import { afterAll, describe, expect, it } from "vitest";
import { memorySink } from "volley/streaming";
import { z } from "zod";
import { errorOf } from "../../rdd/errors/kit.ts";
import { startFixture } from "../formats/kit.ts";
import { field, TestTable } from "../iceberg/kit.ts";
import { OPTION_EXCEPTIONS, type OptionRoute } from "./option-exceptions.ts";
import type { Format } from "./route-columns.ts";
import { startRoutes } from "./routes.ts";

const { vc, newPath } = await startFixture();
const routes = await startRoutes(vc);
const instance = await DuckDBInstance.create();
const duckdb = await instance.connect();
afterAll(() => {
  duckdb.closeSync();
  instance.closeSync();
});

const ROWS = [
  { city: "Oslo", note: "a;b" },
  { city: "Rome", note: null },
];
const [OSLO] = ROWS;
const schema = z.object({ city: z.string(), note: z.string().nullable() });
const onlyOslo = z.object({ city: z.literal("Oslo"), note: z.string().nullable() });

/** Returns the names in the error of a call with an unknown option. */
async function optionsOf(call: (options: object) => unknown): Promise<string[]> {
  const { message } = await errorOf(() => call({ unknown: 1 }));
  const ofStreams = ["format", "maxFilesPerTrigger", "ignoreMissingFiles", "grownFiles", "changelog"];
  return /valid options are (.*)/
    .exec(message)![1]!
    .split(", ")
    .filter((name) => !ofStreams.includes(name))
    .sort();
}

function lacks(direction: "read" | "save", route: OptionRoute, option: string): boolean {
  return OPTION_EXCEPTIONS.some(
    (each) => each.direction === direction && each.options.includes(option) && each.notIn.includes(route),
  );
}

function routesOf(direction: "read" | "save", format: Format | "iceberg"): OptionRoute[] {
  if (format === "arrow") return ["RDDs", "streams"];
  const isTable = format === "delta" || format === "iceberg";
  return direction === "read" && isTable ? ["RDDs", "DataFrames"] : ["RDDs", "DataFrames", "streams"];
}

interface ReadCase {
  /** The first one is the option under test. */
  readonly options: object;
  readonly rows?: readonly object[];
  /** The contents of the file, if they are not the usual ones. */
  readonly text?: string | Buffer;
  /** What the reader fails with, where success needs a server or other files. */
  readonly fails?: RegExp;
}

const READ: ReadCase[] = [
  { options: { schema: schema.pick({ city: true }) }, rows: ROWS.map(({ city }) => ({ city })) },
  { options: { badRecords: "skip", schema: onlyOslo }, rows: [OSLO!] },
  { options: { minPartitions: 2 } },
];
const READ_COLUMNS = [...READ, { options: { columns: ["note"] }, rows: ROWS.map(({ note }) => ({ note })) }];
const PATH_COLUMN: ReadCase = {
  options: { pathColumn: "file" },
  rows: ROWS.map((row) => ({ ...row, file: expect.stringMatching(/path-\d+\/part-0/) })),
};
const READ_FILES: ReadCase[] = [
  PATH_COLUMN,
  { options: { includeHidden: true } },
  { options: { pathGlobFilter: "*.txt" }, fails: /no file has a name that matches/ },
  { options: { basePath: "elsewhere" }, fails: /is not below the basePath/ },
  { options: { recursiveFileLookup: true } },
];
const READ_TABLE = [...READ_COLUMNS, { options: { allowedRoots: ["elsewhere"] } }];
const ZURICH = [{ city: "Zürich" }];

const IN_BERLIN = { timeZone: "Europe/Berlin", schema: z.object({ due: z.date() }) };
const DUE = [{ due: new Date("2026-01-05T09:30Z") }];

const READ_CASES: Readonly<Record<Format | "iceberg", readonly ReadCase[]>> = {
  csv: [
    ...READ,
    ...READ_FILES,
    { options: { encoding: "windows-1252" }, text: Buffer.from("city\nZürich\n", "latin1"), rows: ZURICH },
    { options: { header: false, schema }, text: "Oslo,a;b\nRome,\n" },
    { options: { sep: "|" }, text: "city|note\nOslo|a;b\nRome|\n" },
    { options: { quote: "'" }, text: "city,note\n'Oslo','a;b'\nRome,\n" },
    { options: { escape: "\\" }, text: 'city\n"a\\"b"\n', rows: [{ city: 'a"b' }] },
    { options: { nullValue: "NA" }, text: "city,note\nOslo,a;b\nRome,NA\n" },
    { options: { multiLine: false } },
    { options: IN_BERLIN, text: "due\n2026-01-05 10:30\n", rows: DUE },
    { options: { skip: 1 }, text: "Towns,2026\ncity,note\nOslo,a;b\nRome,\n" },
    { options: { footer: 1 }, text: "city,note\nOslo,a;b\nRome,\nExported today\n" },
    { options: { decimal: ",", schema: z.object({ n: z.number() }) }, text: 'n\n"1.200,5"\n', rows: [{ n: 1200.5 }] },
    { options: { inferSchema: false }, text: "zip\n7\n", rows: [{ zip: "7" }] },
    { options: { enforceSchema: true, schema: { town: "varchar" } }, text: "city\nOslo\n", rows: [{ town: "Oslo" }] },
    { options: { emptyValue: null }, text: 'a,b\n"",x\n', rows: [{ a: null, b: "x" }] },
    {
      options: { dateFormat: "%d/%m/%Y", schema: z.object({ due: z.date() }) },
      text: "due\n05/01/2026\n",
      rows: [{ due: new Date("2026-01-05") }],
    },
    {
      options: { timestampFormat: "%d/%m/%Y %H.%M", schema: z.object({ due: z.date() }) },
      text: "due\n05/01/2026 10.30\n",
      rows: [{ due: new Date("2026-01-05T10:30Z") }],
    },
  ],
  json: [
    ...READ,
    ...READ_FILES,
    { options: { encoding: "utf-16le" }, text: Buffer.from('{"city":"Zürich"}', "utf16le"), rows: ZURICH },
    { options: IN_BERLIN, text: '{"due":"2026-01-05 10:30"}', rows: DUE },
    { options: { multiLine: true }, text: '[\n  {\n    "city": "Zürich"\n  }\n]\n', rows: ZURICH },
    { options: { rowsAt: ["a", "b"] }, text: '{"b":1,"a":{"b":[{"city":"Zürich"}]}}', rows: ZURICH },
  ],
  parquet: [...READ_COLUMNS, ...READ_FILES, { options: { mergeSchema: true } }],
  arrow: [...READ_COLUMNS, ...READ_FILES],
  delta: [
    ...READ_TABLE,
    { options: { version: 0 }, rows: [OSLO!] },
    { options: { timestamp: "2001-01-01" }, fails: /2001-01-01/ },
    { options: { partitions: { city: "Oslo" } }, rows: [OSLO!] },
  ],
  iceberg: [
    ...READ_TABLE,
    { options: { snapshotId: 404n }, fails: /404/ },
    { options: { catalog: { uri: "ftp://catalog" } }, fails: /catalog: uri must be/ },
  ],
};

async function writeInput(format: Format | "iceberg"): Promise<string> {
  const path = newPath();
  if (format === "iceberg") {
    const table = new TestTable(path, duckdb);
    await table.commit(
      await table.parquet("FROM (VALUES ('Oslo', 'a;b'), ('Rome', NULL)) t(city, note)", "city: 1, note: 2"),
    );
    return table.metadata([[field(1, "city", "string"), field(2, "note", "string")]]);
  }
  if (format !== "delta") await routes.saveRdd(vc.parallelize<object>(ROWS, 1), format, path, {});
  else
    for (const row of ROWS)
      await vc.parallelize([row], 1).saveAsDeltaTable(path, { schema, partitionBy: "city", mode: "append" });
  return path;
}

async function read(route: OptionRoute, format: Format | "iceberg", path: string, options: object) {
  if (route === "RDDs") return routes.readRdd(format, path, options).collect();
  if (route === "DataFrames") return routes.readFrame(format, path, options).collect();
  const sink = memorySink<unknown>();
  await routes.runStream(routes.sourceOf(format as Format, path, options), sink);
  return sink.batches.flatMap(({ rows }) => rows);
}

const nameOf = ({ options }: { readonly options: object }) => Object.keys(options)[0]!;

describe.each(Object.keys(READ_CASES) as (Format | "iceberg")[])("reading %s", (format) => {
  let input: Promise<string> | undefined;

  it.each(routesOf("read", format))("with %s", async (route) => {
    input ??= writeInput(format);
    const usual = await input;
    const cases = READ_CASES[format].filter((each) => !lacks("read", route, nameOf(each)));
    expect(await optionsOf((options) => read(route, format, usual, options))).toEqual(cases.map(nameOf).sort());
    for (const { options, rows = ROWS, text, fails } of cases) {
      const name = nameOf({ options });
      const path = text === undefined ? usual : newPath();
      if (text !== undefined) {
        mkdirSync(path);
        writeFileSync(join(path, `rows.${format}`), text);
      }
      if (fails !== undefined) await expect(read(route, format, path, options), name).rejects.toThrow(fails);
      else expect(new Set(await read(route, format, path, options)), name).toEqual(new Set(rows));
      const invalid = await errorOf(() => read(route, format, path, { [name]: () => 1 }));
      expect(invalid, name).toMatchObject({ code: "INVALID_ARGUMENT", message: expect.stringContaining(name) });
    }
  });
});

interface SaveCase {
  readonly options: object;
  /** Whether the target already has the rows. */
  readonly exists?: boolean;
  /** What `describeOutput` or the error must match. */
  readonly shows: RegExp;
}

const SAVE: SaveCase[] = [
  { options: { schema: onlyOslo }, shows: /INVALID_DATA.*Rome/s },
  { options: { partitionBy: "city" }, shows: /city=Oslo.*city=Rome/s },
  { options: { partitionBy: ["city"] }, shows: /city=Oslo.*city=Rome/s },
  { options: { mode: "append" }, exists: true, shows: /part-0.*part-0/s },
  { options: { signal: AbortSignal.abort() }, shows: /CANCELLED/ },
];
const SAVE_FILES = [...SAVE, { options: { singleFile: true }, shows: /^one file/ }];
const SAVE_WHOLE = [...SAVE_FILES, { options: { compression: "gzip" }, shows: /\.gz.*Oslo/s }];

const SAVE_CASES: Readonly<Record<Format, readonly SaveCase[]>> = {
  csv: [
    ...SAVE_WHOLE,
    { options: { header: false }, shows: /\.csv\nOslo,a;b\nRome,\n$/ },
    { options: { header: false, sep: ";", mode: "append" }, exists: true, shows: /(\.csv\nOslo;"a;b"\nRome;\n.*){2}/s },
    { options: { sep: ";" }, shows: /\ncity;note\nOslo;"a;b"\nRome;\n$/ },
    { options: { nullValue: "Oslo" }, shows: /\n"Oslo",a;b\nRome,Oslo\n$/ },
    { options: { forSpreadsheet: true }, shows: /\n\ufeffcity,note\nOslo/ },
  ],
  json: [...SAVE_WHOLE, { options: { array: true, singleFile: true }, shows: /^one file/ }],
  arrow: SAVE_WHOLE,
  parquet: [
    ...SAVE_FILES,
    ...Object.entries({ snappy: /SNAPPY/, gzip: /GZIP/, zstd: /ZSTD/, none: /UNCOMPRESSED/ }).map(
      ([compression, shows]) => ({ options: { compression }, shows }),
    ),
  ],
  delta: [
    ...SAVE,
    { options: { mergeSchema: true }, shows: /"add"/ },
    { options: { overwriteSchema: true, mode: "overwrite" }, exists: true, shows: /"remove"/ },
    { options: { idempotencyKey: "first-day" }, shows: /"first-day"/ },
    { options: { key: "city" }, shows: /"MERGE"/ },
    { options: { sequenceBy: "city", key: "city" }, shows: /"sequenceBy"/ },
    { options: { autoOptimize: false }, shows: /"add"/ },
    {
      options: { replaceWhere: { city: "Oslo" }, mode: "overwrite", partitionBy: "city" },
      shows: /INVALID_DATA.*Rome/s,
    },
  ],
};

/** Returns the name of each file with its text or, for Parquet, its compression. */
async function describeOutput(path: string): Promise<string> {
  if (statSync(path).isFile()) return "one file";
  const names = readdirSync(path, { recursive: true, encoding: "utf8" }).sort();
  const parts: string[] = [];
  for (const name of names.filter((each) => /\.(csv|json|parquet|arrow)/.test(each))) {
    const bytes = readFileSync(join(path, name));
    const contents = name.endsWith(".parquet")
      ? (await duckdb.runAndReadAll(`SELECT compression FROM parquet_metadata('${join(path, name)}')`)).getRows()
      : name.endsWith(".gz")
        ? gunzipSync(bytes)
        : bytes;
    parts.push(`${name}\n${contents}`);
  }
  return parts.join("");
}

async function save(route: OptionRoute, format: Format, path: string, options: object): Promise<unknown> {
  const rows = vc.parallelize<object>(ROWS, 1);
  if (route === "RDDs") return routes.saveRdd(rows, format, path, options);
  if (route === "DataFrames") return routes.saveFrame(routes.session.createDataFrame(ROWS), format, path, options);
  return routes.runStream(
    { latestOffset: () => 1, getBatch: () => rows as never },
    routes.sinkOf(format, path, options),
  );
}

describe.each(Object.keys(SAVE_CASES) as Format[])("saving %s", (format) => {
  it.each(routesOf("save", format))("with %s", async (route) => {
    const cases = SAVE_CASES[format].filter(
      ({ options }) => !Object.keys(options).some((name) => lacks("save", route, name)),
    );
    const names = [...new Set(cases.map(nameOf))].sort();
    expect(await optionsOf((options) => save(route, format, newPath(), options))).toEqual(names);
    for (const { options, exists, shows } of cases) {
      const [name, path] = [nameOf({ options }), newPath()];
      if (exists) await save(route, format, path, options);
      const outcome = await save(route, format, path, options).then(
        () => describeOutput(path),
        (error) => `${error.code} ${error.message}`,
      );
      expect(outcome, name).toMatch(shows);
      const invalid = await errorOf(() => save(route, format, newPath(), { [name]: () => 1 }));
      expect(invalid, name).toMatchObject({ code: "INVALID_ARGUMENT", message: expect.stringContaining(name) });
    }
  });
});
