/**
 * `npm run bench scripts`: whole scripts over a million flights, from Node's start to its exit, with default options. Queries
 * run beside DuckDB alone, Polars for Node and Spark, and scripts over RDDs beside their loops. All sides must print the same
 * answer, or save the same rows. The figures are median seconds of wall time, and those in brackets of CPU time.
 *
 * Options: `--runs 3`, `--only REGEX` for the names of jobs, `--polars` after `npm run bench peers`, and `--spark PYTHON`.
 */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { DuckDBInstance } from "@duckdb/node-api";
import { datasetFile } from "../../examples/data/vega.ts";
import { inDirectory } from "../kit/in-directory.ts";
import { median } from "../kit/median.ts";
import { usageOfTree } from "../kit/process-tree.ts";
import { FLIGHTS, FORMATS, sqlText, storeFlights } from "./flights.ts";

const QUERIES = ["first", "totals", "latest", "join", "to-csv", "to-json", "to-parquet"];
const RDD_INPUTS = { logs: "logs", questions: "flights.csv", rounds: "flights.csv" };

const { values } = parseArgs({
  options: {
    runs: { type: "string", default: "3" },
    only: { type: "string", default: "" },
    polars: { type: "boolean" },
    spark: { type: "string" },
  },
});
const isChosen = (name: string) => new RegExp(values.only).test(name);
const connection = await (await DuckDBInstance.create()).connect();
await connection.run("SET TimeZone = 'UTC'");
await storeFlights(connection);

interface Timing {
  readonly seconds: number;
  readonly cpuSeconds: number;
  readonly answer: unknown;
}

/** Returns the program and its arguments, given the directory to save to. */
type Command = (output: string) => string[];

const script = (name: string) => join(import.meta.dirname, name);

/** Returns the number of the saved rows, and a checksum of their values that does not depend on the types of numbers. */
async function savedRows(output: string): Promise<unknown> {
  const [extension] = readdirSync(output).flatMap((name) => /^part.*(\.\w+)$/.exec(name)?.[1] ?? []);
  const numbers = "COLUMNS('^(year|month|day|.*_time|.*_delay|flight|distance|hour|minute)$')::BIGINT";
  const result = await connection.runAndReadAll(`SELECT count(*),
      sum(hash(${numbers}, carrier, tailnum, origin, dest, epoch(time_hour::TIMESTAMPTZ))) AS "\\0"
    FROM ${sqlText(join(output, `part*${extension}`))}`);
  // Spark sorts the columns of JSON by name.
  return result.getRowObjectsJS();
}

function timeOnce(command: Command): Promise<Timing> {
  return inDirectory(async (directory) => {
    const output = join(directory, "output");
    const [program = "", ...args] = command(output);
    const cpuBefore = usageOfTree(process.pid).cpuSeconds;
    const start = performance.now();
    const printed = execFileSync(program, args, { encoding: "utf8", stdio: "pipe" });
    const seconds = (performance.now() - start) / 1000;
    const cpuSeconds = usageOfTree(process.pid).cpuSeconds - cpuBefore;
    return { seconds, cpuSeconds, answer: printed === "" ? await savedRows(output) : JSON.parse(printed) };
  });
}

/** Times the sides in turn, and prints their row. The first side is the reference. Returns each side's ratio to it. */
async function compare(name: string, sides: readonly Command[]): Promise<number[]> {
  const timings = sides.map((): Timing[] => []);
  for (let run = 0; run < Number(values.runs); run++) {
    for (const [at, side] of sides.entries()) timings[at]?.push(await timeOnce(side));
  }
  const [reference, ...others] = timings.flat();
  for (const { answer } of others) assert.deepEqual(answer, reference?.answer, name);
  const walls = timings.map((each) => median(each.map(({ seconds }) => seconds)));
  const cpus = timings.map((each) => median(each.map(({ cpuSeconds }) => cpuSeconds)));
  console.log(`| ${name} | ${walls.map((wall, at) => `${wall.toFixed(2)} (${cpus[at]?.toFixed(1)})`).join(" | ")} |`);
  return walls.map((wall) => wall / (walls[0] as number));
}

function printHeadings(names: readonly string[]): void {
  console.log(`\n| script | ${names.join(" | ")} |\n|---|${"---|".repeat(names.length)}`);
}

const engines: { name: string; program: string[]; typing?: string }[] = [
  { name: "DuckDB", program: [process.execPath, script("duckdb-sql.mjs")] },
  { name: "Volley", program: [process.execPath, script("volley-sql.mjs")] },
  { name: "Volley with zod", program: [process.execPath, script("volley-sql.mjs")], typing: "zod" },
];
if (values.polars) engines.push({ name: "Polars", program: [process.execPath, script("polars-sql.mjs")] });
if (values.spark !== undefined) engines.push({ name: "Spark", program: [values.spark, script("spark_sql.py")] });

printHeadings(engines.map(({ name }) => name));
const ratios: number[][] = [];
for (const format of FORMATS) {
  const inputs = [join(FLIGHTS, `flights.${format}`), datasetFile("airports.csv")];
  for (const job of QUERIES.filter((each) => isChosen(`${format} ${each}`))) {
    const sides = engines.map(({ program, typing = "inferred" }): Command => {
      return (output) => [...program, job, ...inputs, output, typing];
    });
    ratios.push(await compare(`${format} ${job}`, sides));
  }
}
const means = engines.map((_, at) => ratios.reduce((all, row) => all * (row[at] as number), 1) ** (1 / ratios.length));
console.log(`| geometric mean, over DuckDB | ${means.map((mean) => mean.toFixed(2)).join(" | ")} |`);

printHeadings(["loop", "Volley"]);
for (const [job, input] of Object.entries(RDD_INPUTS).filter(([name]) => isChosen(name))) {
  const sides = ["loop", "volley"].map((side): Command => {
    return () => [process.execPath, script("rdd-jobs.mjs"), side, job, join(FLIGHTS, input)];
  });
  await compare(job, sides);
}
