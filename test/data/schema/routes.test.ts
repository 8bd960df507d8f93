/**
 * The same rows, written and read by any routes, keep their values and column types, or an action fails or warns. DuckDB
 * writes the first files and judges the result of each hop. SEEDS, such as "1-500" or "17", selects the programs.
 */

import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import { DuckDBInstance } from "@duckdb/node-api";
import { afterAll, expect, it } from "vitest";
import { VolleyError } from "volley";
import { z } from "zod";
import { itEachSeed } from "../../kit/each-seed.ts";
import { chooseSeeds } from "../../kit/seeds.ts";
import { startFixture } from "../formats/kit.ts";
import {
  COLUMNS,
  DIFFERENCES,
  type Format,
  type Hop,
  isText,
  type Route,
  type RouteColumn,
  SHAPE_CHANGES,
} from "./route-columns.ts";
import { STREAM_STEPS, startRoutes } from "./routes.ts";

const SEEDS = chooseSeeds("1-25");
/** The values of a column repeat after this many rows. */
const DISTINCT_ROWS = 5;

const { vc, newPath } = await startFixture();
const routes = await startRoutes(vc);
const instance = await DuckDBInstance.create();
const duckdb = await instance.connect();
await duckdb.run("SET TimeZone = 'UTC'");
afterAll(() => {
  duckdb.closeSync();
  instance.closeSync();
});

// A context logs each warning only once, so they are kept for all programs.
const warnings: string[] = [];
vc.addListener({
  onEvent(event) {
    if (event.kind === "log" && event.level === "warn") warnings.push(event.message);
  },
});

const SAVE_OPTIONS: Readonly<Record<Format, Readonly<Record<string, readonly unknown[]>>>> = {
  csv: { sep: [";", "|", "\t"], header: [false], nullValue: ["NA"], compression: ["gzip"] },
  json: { compression: ["gzip"] },
  parquet: { compression: ["gzip", "zstd", "none"] },
  arrow: { compression: ["gzip"] },
  delta: { mergeSchema: [true] },
};

function drawProgram(seed: number) {
  let state = seed;
  const pick = <T>(items: readonly T[]): T => {
    state = (state + 0x9e3779b9) | 0;
    const mixed = Math.imul(state ^ (state >>> 16), 0x85ebca6b);
    return items[(Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35) >>> 8) % items.length]!;
  };
  const columns = Array.from({ length: pick([2, 3, 4]) }, () => pick(COLUMNS));
  const isNested = columns.some(({ type }) => /\[\]|STRUCT|MAP/.test(type));
  const hops: Hop[] = [];
  for (let count = pick([1, 2, 3]); hops.length < count;) {
    const previous = hops.at(-1);
    const from = previous?.to ?? "parquet";
    const route = pick<Route>(["RDD", "stream", "DataFrame", "df.rdd()", "createDataFrame(rdd)"]);
    const to = pick<Format>(["csv", "json", "parquet", "parquet", "arrow", "delta"]);
    const options = Object.entries(SAVE_OPTIONS[to]).filter(() => pick([true, false]));
    const hop = {
      route,
      from,
      to,
      // Without a header, only a schema names the columns.
      hasSchema: previous?.options["header"] === false || pick([true, isText(from), false]),
      isCached: pick([true, false]),
      bigints: pick([true, false]),
      options: Object.fromEntries(options.map(([name, values]) => [name, pick(values)])),
    };
    if (routes.exists(hop) && !(to === "csv" && isNested)) hops.push(hop);
  }
  // The larger tables have several bytes of validity bits, and more rows than a sample.
  const rowCount = pick([DISTINCT_ROWS, 70, 3000]);
  const withSteps = (hop: Hop): Hop => {
    if (hop.route !== "stream") return hop;
    const steps = Array.from({ length: pick([0, 1, 2]) }, () => pick(Object.keys(STREAM_STEPS)));
    return { ...hop, steps, hasBadRecordSink: pick([true, false]) };
  };
  return { columns, hops: hops.map(withSteps), rowCount };
}

async function query(sql: string): Promise<unknown[][]> {
  return (await duckdb.runAndReadAll(sql)).getRowsJson();
}

/** Returns the SQL that reads what a hop has written. DuckDB cannot read Arrow files, so they are copied first. */
async function tableOf(path: string, { to, options }: Hop, names: readonly string[]): Promise<string> {
  if (to === "arrow") {
    await vc.arrowFile(path).saveAsParquetFile(`${path}-copy`);
    return `read_parquet('${path}-copy/*.parquet')`;
  }
  const files = `'${path}/**/*.${isText(to) ? `${to}*` : "parquet"}'`;
  if (!isText(to)) return `read_parquet(${files})`;
  const columns = `columns = {${names.map((name) => `${name}: 'VARCHAR'`).join(", ")}}`;
  if (to === "json") return `read_json('${withQuotedDecimals(path)}/**/*.json', ${columns})`;
  const { sep = ",", header = true, nullValue = "" } = options;
  const dialect = `delim = '${sep}', header = ${header}, nullstr = '${nullValue}', quote = '"', escape = '"'`;
  return `read_csv(${files}, ${columns}, ${dialect}, allow_quoted_nulls = false, auto_detect = false)`;
}

async function writeFirstFile(columns: readonly RouteColumn[], rowCount: number): Promise<string> {
  const rows = Array.from({ length: DISTINCT_ROWS }, (_, id) => {
    const values = columns.map(({ type, values }, at) => `CAST(${values[id] ?? "NULL"} AS ${type}) AS c${at}`);
    return `SELECT ${id} AS id, ${values.join(", ")}`;
  });
  const path = newPath();
  mkdirSync(path);
  await duckdb.run(`CREATE OR REPLACE TABLE original AS SELECT range::INTEGER AS id, first.* EXCLUDE (id)
    FROM range(${rowCount}) JOIN (${rows.join(" UNION ALL ")}) AS first ON first.id = range % ${DISTINCT_ROWS} ORDER BY range`);
  await duckdb.run(`COPY original TO '${path}/rows.parquet'`);
  return path;
}

/** DuckDB's JSON reader rounds a number to a double even for VARCHAR, so it gets a copy in which long decimals are strings. */
function withQuotedDecimals(directory: string): string {
  const copy = `${directory}-quoted`;
  const quote = (token: string) => (/^-?\d+\.\d+$/.test(token) && token.length > 19 ? `"${token}"` : token);
  for (const name of readdirSync(directory, { recursive: true, encoding: "utf8" })) {
    if (!/\.json(\.gz)?$/.test(name)) continue;
    const bytes = readFileSync(`${directory}/${name}`);
    const text = String(name.endsWith(".gz") ? gunzipSync(bytes) : bytes);
    const target = `${copy}/${name.replace(/\.gz$/, "")}`;
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, text.replace(/"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*/g, quote));
  }
  return copy;
}

function linesIn(directory: string): string[] {
  const names = readdirSync(directory, { recursive: true, encoding: "utf8" });
  return names
    .filter((name) => /(^|\/)part-[^/]*$/.test(name))
    .flatMap((name) => {
      const bytes = readFileSync(`${directory}/${name}`);
      return String(name.endsWith(".gz") ? gunzipSync(bytes) : bytes)
        .split("\n")
        .filter(Boolean);
    });
}

/** Python's readers and our own must accept the text files of a hop. DuckDB is more lenient, for example about NaN. */
async function expectReadable(
  path: string,
  { to, options }: Hop,
  width: number,
  rowCount: number,
  program: string,
): Promise<void> {
  const script = fileURLToPath(new URL("read-strictly.py", import.meta.url));
  const ids = execFileSync("python3", ["-IS", script, path, to, JSON.stringify({ ...options, width })]);
  expect(JSON.parse(String(ids)), program).toEqual(Array.from({ length: rowCount }, (_, id) => id));
  const dialect = { sep: String(options["sep"] ?? ","), header: options["header"] !== false };
  const rows = to === "csv" ? vc.csvFile(path, dialect) : vc.jsonFile(path, { schema: z.object({ id: z.unknown() }) });
  expect(await rows.collect(), program).toHaveLength(rowCount);
}

/** A value that a route cannot hold may fail the action. */
const REFUSALS = /^(INVALID_DATA|SQL_UNSAFE_INTEGER|INVALID_ARGUMENT .*cannot store)/;
const refused: string[] = [];

itEachSeed(SEEDS, "program %i keeps values and column types", async (seed) => {
  const { columns, hops, rowCount } = drawProgram(seed);
  const program = `SEEDS=${seed}, ${rowCount} rows: ${JSON.stringify(hops)}`;
  const names = columns.map((_, at) => `c${at}`);
  const fields = columns.map((column, at) => [names[at], column.schema.nullable()]);
  const schema = z.object({ id: z.int32(), ...Object.fromEntries(fields) });
  const changes = columns.map(() => new Set<string>());
  let path = await writeFirstFile(columns, rowCount);
  for (const [index, hop] of hops.entries()) {
    const { sep, header, nullValue } = hops[index - 1]?.options ?? {};
    const readOptions = { ...(hop.from === "csv" && { sep, header, nullValue }), ...(hop.hasSchema && { schema }) };
    const target = newPath();
    try {
      await routes.copy(hop, path, readOptions, target);
    } catch (error) {
      if (!VolleyError.is(error)) throw error;
      expect(`${error.code} ${error.message}`, program).toMatch(REFUSALS);
      refused.push(`${seed}, ${hop.route} from ${hop.from} to ${hop.to}: ${error.message.split("\n")[0]}`);
      return;
    }
    path = target;
    if (isText(hop.to)) await expectReadable(path, hop, names.length + 1, rowCount, program);
    const table = await tableOf(path, hop, ["id", ...names]);
    expect(await query(`SELECT count(*)::INTEGER FROM ${table}`), program).toEqual([[rowCount]]);
    for (const [at, { type, warning }] of columns.entries()) {
      const changed = changes[at]!;
      for (const difference of DIFFERENCES) if (difference.applies(type, hop)) changed.add(difference.changes);
      if (changed.has("form")) continue;
      const subject = `${type} after hop ${index + 1} of ${program}`;
      if (!isText(hop.to) && !changed.has("type"))
        expect.soft(await query(`SELECT DISTINCT typeof(c${at}) FROM ${table}`), subject).toEqual([[type]]);
      // A warning of an earlier program does not excuse a hop whose values stay in DuckDB.
      const staysInSql = hop.route === "DataFrame" && !hop.hasSchema;
      if (!staysInSql && warnings.some((message) => warning?.test(message))) changed.add("warned");
      if (changed.has("warned")) continue;
      const isJson = hop.to === "json" && /\[\]|STRUCT/.test(type);
      // Bytes that have passed through a text file without a schema are still in base64.
      const bytes = `CASE WHEN typeof(c${at}) = 'BLOB' THEN c${at}::BLOB ELSE from_base64(c${at}::VARCHAR) END`;
      const values = (from: string, cast = "") =>
        query(
          `SELECT CAST(TRY_CAST(${type === "BLOB" ? bytes : `c${at}${cast}`} AS ${type}) AS VARCHAR) FROM ${from} ORDER BY id::INTEGER`,
        );
      expect.soft(await values(table, isJson ? "::JSON" : ""), subject).toEqual(await values("original"));
      if (hop.to === "json" && /^U?BIGINT$/.test(type) && !changed.has("type")) {
        const objects = `read_json_objects('${path}/**/*.json*')`;
        const strings = await query(`FROM ${objects} WHERE json_type(json, 'c${at}') = 'VARCHAR'`);
        expect.soft(strings, `integers as text: ${subject}`).toEqual([]);
      }
    }
  }
});

/** As many files as a sample has. */
const USUAL_FILES = { csv: 10, json: 32 };
const lateValues = SHAPE_CHANGES.flatMap(([usual, late]) =>
  (/^[[{]/.test(usual) ? (["json"] as const) : (["json", "csv"] as const)).map((format) => ({ format, usual, late })),
);

it.each(lateValues)("$format keeps $late after $usual, or says where it is", async ({ format, usual, late }) => {
  const [path, target] = [newPath(), newPath()];
  const field = (json: string) => (format === "json" ? json : json.replace(/^null$|"/g, ""));
  const record = (id: number, value: string) =>
    format === "json" ? `{"id":${id},"v":${value}}` : `${id},${field(value)}`;
  const top = format === "json" ? "" : "id,v";
  mkdirSync(path);
  for (let file = 0; file < USUAL_FILES[format]; file++)
    writeFileSync(`${path}/a${file}`, `${top}\n${record(0, usual)}\n`);
  writeFileSync(`${path}/late`, `${top}\n${record(0, usual)}\n\n${record(1, late)}\n`);
  const outcome = await routes.saveFrame(routes.readFrame(format, path, {}), "json", target, {}).then(
    () => linesIn(target).find((line) => line.startsWith('{"id":1')),
    (error: Error) => error,
  );
  if (outcome instanceof Error) expect(outcome.message).toMatch(/late, line 4\b.* "v\b.*Pass a schema/);
  else expect(outcome?.replaceAll('"', "")).toBe(`{id:1,v:${late.replaceAll('"', "")}}`);
});

it("most programs run to their end", () => {
  expect(refused.length, refused.join("\n")).toBeLessThanOrEqual(Math.ceil(SEEDS.length / 3));
});
