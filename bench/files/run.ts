/**
 * `npm run bench files`: whole scripts over large files, with default options, beside a loop with readline, a pool of piscina
 * and DuckDB. All sides must print the same answer, or save the same rows. The figures are median seconds of wall time, and
 * those in brackets of CPU time. `npm run bench peers` installs piscina. The inputs take 7 GB.
 *
 * - `--runs 1`: how often each script runs.
 * - `--scale 1` multiplies the rows.
 * - `--only REGEX` selects jobs by their titles, and `--sides REGEX` engines by their names.
 * - `--write` saves the table as `bench/results/files.md`.
 */

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { DuckDBInstance } from "@duckdb/node-api";
import { datasetFile } from "../../examples/data/vega.ts";
import { commitAndMachine } from "../kit/machine.ts";
import { ScriptTable } from "../kit/script-table.ts";
import { sqlText } from "../scripts/flights.ts";
import { storeInputs } from "./inputs.ts";

const JOBS = [
  { title: "Total CSV by key", job: "csv", input: "flights.csv" },
  { title: "Total CSV with quotes in every line", job: "quoted", input: "quoted.csv" },
  { title: "Total nested JSON lines", job: "json", input: "bookings.json" },
  { title: "Total gzipped JSON lines", job: "gzip", input: "gzip" },
  { title: "Total a log with a regular expression", job: "log", input: "access.log" },
  { title: "Total three columns of Parquet", job: "parquet", input: "flights.parquet" },
  { title: "Filter JSON, and save it", job: "filter", input: "bookings.json" },
  { title: "Deduplicate JSON, and save it", job: "latest", input: "bookings.json" },
  { title: "Join CSV with a small table", job: "join", input: "flights.csv" },
  { title: "The same with broadcastJoin", job: "broadcastJoin", input: "flights.csv" },
];

const node = (name: string, ...args: string[]) => [process.execPath, join(import.meta.dirname, name), ...args];
const SIDES = {
  piscina: node("by-hand.mjs", "piscina"),
  Volley: node("volley.mjs"),
  "Volley with zod": node("volley.mjs"),
  loop: node("by-hand.mjs", "loop"),
  DuckDB: node("duckdb.mjs"),
};

const { values } = parseArgs({
  options: {
    runs: { type: "string", default: "1" },
    scale: { type: "string", default: "1" },
    only: { type: "string", default: "" },
    sides: { type: "string", default: "" },
    write: { type: "boolean" },
  },
});
assert(!values.write || values.only + values.sides === "", "--write saves all jobs of all engines");
const connection = await (await DuckDBInstance.create()).connect();
await connection.run("SET TimeZone = 'UTC'");
const directory = await storeInputs(connection, Number(values.scale));

/** Returns the number of the saved bookings, and a checksum of their values. */
async function savedRows(output: string): Promise<unknown> {
  const result = await connection.runAndReadAll(`SELECT count(*),
      sum(hash(id, revision, epoch(time::TIMESTAMP), carrier, flight, route, club, tickets))
    FROM ${sqlText(join(output, "part*.json"))}`);
  return result.getRowsJS();
}

const table = new ScriptTable(Number(values.runs), savedRows);
const sides = Object.entries(SIDES).filter(([name]) => new RegExp(values.sides).test(name));
table.printHeadings(sides.map(([name]) => name));
const ratios: number[][] = [];
for (const { title, job, input } of JOBS.filter((each) => new RegExp(values.only).test(each.title))) {
  // The lines of a log have no schema.
  const canRun = (name: string) => job !== "log" || name !== "Volley with zod";
  const programs = Object.fromEntries(sides.map(([name, program]) => [name, canRun(name) ? program : undefined]));
  const argumentsOf = (name: string, output: string) => {
    const typing = name === "Volley with zod" ? "zod" : "plain";
    return [job, join(directory, input), datasetFile("airports.csv"), output, typing];
  };
  ratios.push(await table.compare(title, programs, argumentsOf));
}
table.printMeans(`geometric mean, over ${sides[0]?.[0]}`, ratios);

const page = `# Scripts over large files

<!-- Written by \`npm run bench files -- --scale ${values.scale} --write\`. -->

${commitAndMachine()}.

Each figure is the seconds from the start of a process to its exit, with the CPU seconds of all its processes in brackets. The
engines take turns, have default options, and must print the same answer or save the same rows. The figures are
${values.runs === "1" ? "of one run" : `medians of ${values.runs} runs`}.

${table.lines.join("\n")}

- [The inputs](../files/inputs.ts) are ${3 * Number(values.scale)} to ${64 * Number(values.scale)} million flights of nycflights13. Volley uses RDDs, and zod checks every field.
- The loop uses readline. piscina has a thread for each core, which reads a range of the file in chunks of 64 KiB.
- Both validate nothing, and split CSV at commas. Only for the file with quotes do they use csv-parse. They read Parquet with hyparquet.
`;
if (values.write) writeFileSync(join(import.meta.dirname, "../results/files.md"), page);
