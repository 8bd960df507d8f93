/**
 * `npm run bench scripts`: whole scripts, from the start of the process to its exit, with default options. The first table has
 * the jobs of the README's chart, beside a loop, piscina, DuckDB and Spark. The second has seven queries over four formats. All
 * sides must print the same answer, or save the same rows. The figures are median seconds of wall time, and those in brackets
 * of CPU time. `npm run bench peers` installs piscina, Polars for Node and PySpark.
 *
 * - `--runs 3`: how often each script runs. Spark's run once.
 * - `--only REGEX` selects jobs by their names, and `--polars` and `--spark PYTHON` add those engines.
 * - `--write` measures the first table alone, with Spark, and saves it as `bench/results/scripts.md`.
 */

import assert from "node:assert/strict";
import { readdirSync, writeFileSync } from "node:fs";
import { loadavg } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { DuckDBInstance } from "@duckdb/node-api";
import { datasetFile } from "../../examples/data/vega.ts";
import { commitAndMachine } from "../kit/machine.ts";
import { type Programs, ScriptTable } from "../kit/script-table.ts";
import { SPARK_PYTHON } from "../peers/setup.mjs";
import { FLIGHTS, FORMATS, sqlText, storeFlights } from "./flights.ts";

const QUERIES = ["first", "totals", "latest", "join", "to-csv", "to-json", "to-parquet"];
const SOURCES = join(import.meta.dirname, "../../packages/engine/src");
const inFlights = (name: string) => join(FLIGHTS, name);

/** The jobs of the chart. `volley` is the API that Volley's script uses, and `without` has the peers that cannot do the job. */
const CHART_JOBS = [
  {
    title: "Check a package's source files with Prettier",
    job: "format",
    input: SOURCES,
    volley: "rdd",
    without: ["DuckDB", "Spark"],
  },
  { title: "Filter and total 12 gzipped logs", job: "logs", input: inFlights("logs"), volley: "rdd" },
  { title: "Ask 50 questions of one CSV file", job: "questions", input: inFlights("flights.csv"), volley: "rdd" },
  { title: "Cluster a CSV file in 300 rounds", job: "rounds", input: inFlights("flights.csv"), volley: "rdd" },
  { title: "Total a CSV file by key", job: "totals", input: inFlights("flights.csv"), volley: "sql" },
  {
    title: "Join Parquet with CSV, and save Parquet",
    job: "join",
    input: inFlights("flights.parquet"),
    volley: "sql",
    without: ["loop", "piscina"],
  },
  {
    title: "Deduplicate JSON, and save Parquet",
    job: "latest",
    input: inFlights("flights.json"),
    volley: "sql",
    without: ["loop", "piscina"],
  },
];

const { values } = parseArgs({
  options: {
    runs: { type: "string", default: "3" },
    only: { type: "string", default: "" },
    polars: { type: "boolean" },
    spark: { type: "string" },
    write: { type: "boolean" },
  },
});
assert(!values.write || values.only === "", "--write saves all jobs, so it cannot be used with --only");
const python = values.spark ?? (values.write ? SPARK_PYTHON : undefined);
const isChosen = (name: string) => new RegExp(values.only).test(name);
const connection = await (await DuckDBInstance.create()).connect();
await connection.run("SET TimeZone = 'UTC'");
await storeFlights(connection);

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

const table = new ScriptTable(Number(values.runs), savedRows);

function compare(name: string, programs: Programs, job: string, input: string): Promise<number[]> {
  const airports = datasetFile("airports.csv");
  const typingOf = (engine: string) => (engine === "Volley with zod" ? "zod" : "inferred");
  return table.compare(name, programs, (engine, output) => [job, input, airports, output, typingOf(engine)]);
}

const node = (name: string, ...args: string[]) => [process.execPath, script(name), ...args];
const spark = python === undefined ? {} : { Spark: [python, script("spark_sql.py")] };

async function compareChartJobs(): Promise<void> {
  const peers = {
    loop: node("rdd-jobs.mjs", "loop"),
    piscina: node("rdd-jobs.mjs", "piscina"),
    DuckDB: node("duckdb-sql.mjs"),
    ...spark,
  };
  table.printHeadings(["Volley", ...Object.keys(peers)]);
  for (const { title, job, input, volley, without = [] } of CHART_JOBS.filter((each) => isChosen(each.title))) {
    const programs: Programs = { Volley: volley === "rdd" ? node("rdd-jobs.mjs", "volley") : node("volley-sql.mjs") };
    for (const [peer, program] of Object.entries(peers)) programs[peer] = without.includes(peer) ? undefined : program;
    await compare(title, programs, job, input);
  }
}

async function compareQueries(): Promise<void> {
  const programs = {
    DuckDB: node("duckdb-sql.mjs"),
    Volley: node("volley-sql.mjs"),
    "Volley with zod": node("volley-sql.mjs"),
    ...(values.polars && { Polars: node("polars-sql.mjs") }),
    ...spark,
  };
  const engines = Object.keys(programs);
  table.printHeadings(engines);
  const ratios: number[][] = [];
  for (const format of FORMATS) {
    for (const job of QUERIES.filter((each) => isChosen(`${format} ${each}`)))
      ratios.push(await compare(`${format} ${job}`, programs, job, inFlights(`flights.${format}`)));
  }
  table.printMeans("geometric mean, over DuckDB", ratios);
}

function resultsPage(loadBefore: string): string {
  return `# Whole scripts

<!-- Written by \`npm run bench scripts -- --write\`. -->

${commitAndMachine()}. Load average before and after: ${loadBefore}, ${loadavg()[0]?.toFixed(1)}.

Each figure is the seconds from the start of a process to its exit, with the CPU seconds of all its processes in brackets. The
engines take turns, have default options, and must print the same answer or save the same rows. The figures are medians of
${values.runs} ${values.runs === "1" ? "run" : "runs"}. Spark runs each script once, because it takes long.

${table.lines.join("\n")}

- Prettier checks the TypeScript files of \`packages/engine/src\`. The other jobs read a million rows, which are three copies of
  the flights of nycflights13. [The scripts](../scripts/run.ts) name their inputs.
- Volley uses RDDs in the first four jobs, and DataFrames, which DuckDB computes, in the others. Spark uses PySpark's DataFrames.
  DuckDB is called from Node.
- The loop and piscina share their functions with Volley's RDDs. They split lines at commas, and do not handle quotes. piscina has
  a thread for each core, and each thread keeps its rows between questions and rounds.
- A cell is empty if the engine cannot call an npm package, or has no writer of Parquet.
`;
}

const loadBefore = String(loadavg()[0]?.toFixed(1));
await compareChartJobs();
if (values.write) writeFileSync(join(import.meta.dirname, "../results/scripts.md"), resultsPage(loadBefore));
else await compareQueries();
