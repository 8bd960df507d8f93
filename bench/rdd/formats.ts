/**
 * npm run bench formats -- [--mebibytes=100] [--convert-mebibytes=2048] [--no-spark]
 *
 * Measures the CPU time to read CSV as typed rows, next to Spark and DuckDB, and to read 2 or all 19 columns of a
 * Parquet file. Then converts a large CSV file to Parquet on one executor of 512 MiB and reports its peak memory.
 */

import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { DuckDBInstance } from "@duckdb/node-api";
import { type RDD, VolleyContext } from "volley";
import { Flight, writeFlights } from "../../test/data/formats/flights.ts";
import { takePeakMiB } from "../../test/kit/peak-memory.ts";
import { sparkClassPath } from "../../test/kit/spark-jars.ts";
import { warmCpuSeconds } from "../kit/cpu-seconds.ts";
import { usageOfTree } from "../kit/process-tree.ts";

const { values } = parseArgs({
  options: {
    mebibytes: { type: "string", default: "100" },
    "convert-mebibytes": { type: "string", default: "2048" },
    "no-spark": { type: "boolean", default: false },
  },
});
const READ_OPTIONS = { schema: Flight, nullValue: "NA" };
const SQL_TYPES: Readonly<Record<string, string>> = { string: "string", date: "timestamp" };
const COLUMNS = Object.entries(Flight.shape).map(([name, { def }]) => [name, SQL_TYPES[def.type] ?? "double"]);

function sparkSeconds(csv: string): number {
  const opens = ["java.lang", "java.lang.invoke", "java.nio", "java.util", "sun.nio.ch", "sun.util.calendar"];
  const flags = ["-Xmx1g", ...opens.map((name) => `--add-opens=java.base/${name}=ALL-UNNAMED`)];
  const schema = COLUMNS.map((column) => column.join(" ")).join(", ");
  const command = [...flags, "-cp", sparkClassPath(), "bench/peers/CsvBench.java", csv, schema];
  return Number(execFileSync("java", command, { encoding: "utf8", stdio: "pipe" }).trim().split("\n").at(-1));
}

/** DuckDB parses every column, but creates no JavaScript values. */
async function duckdbSeconds(csv: string): Promise<number> {
  const connection = await (await DuckDBInstance.create(":memory:", { threads: "2" })).connect();
  const columns = COLUMNS.map(([name, type]) => `${name}: '${type}'`).join(", ");
  const query = `select max(columns(*)) from read_csv('${csv}', header = true, nullstr = 'NA', columns = {${columns}})`;
  return warmCpuSeconds(() => connection.run(query));
}

function report(name: string, seconds: number, other: string, otherSeconds: number, goal?: number): void {
  const ratio = `ratio ${(seconds / otherSeconds).toFixed(2)}${goal === undefined ? "" : `, goal ${goal}`}`;
  console.log(`${name}: ${seconds.toFixed(2)} CPU seconds, ${other} ${otherSeconds.toFixed(2)}, ${ratio}`);
}

/** Creates every row with all of its fields, as Spark's side does. A plain `count()` would decode no column. */
function readAll(rdd: RDD<object>): Promise<number> {
  return rdd.map((row) => Object.values(row).length).sum();
}

async function measureReads(csv: string, parquet: string): Promise<void> {
  const vc = await VolleyContext.create({ master: "local[2]", progress: false });
  const csvSeconds = await warmCpuSeconds(() => readAll(vc.csvFile(csv, READ_OPTIONS)));
  await vc.csvFile(csv, READ_OPTIONS).saveAsParquetFile(parquet);
  const all = await warmCpuSeconds(() => readAll(vc.parquetFile(parquet)));
  const two = await warmCpuSeconds(() => readAll(vc.parquetFile(parquet, { columns: ["carrier", "dep_delay"] })));
  await vc.stop();
  report("2 of 19 Parquet columns", two, "all columns", all, 0.25);
  report("CSV to typed rows", csvSeconds, "DuckDB", await duckdbSeconds(csv));
  if (!values["no-spark"]) report("CSV to typed rows", csvSeconds, "Spark", sparkSeconds(csv), 0.5);
}

async function measureConversion(csv: string, parquet: string, mebibytes: number): Promise<void> {
  const { rows } = writeFlights(csv, mebibytes);
  const vc = await VolleyContext.create({ master: "local-cluster[1,2,512]", progress: false });
  const before = usageOfTree(process.pid).cpuSeconds;
  await vc.csvFile(csv, READ_OPTIONS).saveAsParquetFile(parquet);
  const seconds = (usageOfTree(process.pid).cpuSeconds - before).toFixed(1);
  const peak = takePeakMiB(vc).toFixed(0);
  if ((await vc.parquetFile(parquet, { columns: [] }).count()) !== rows) throw new Error("rows were lost");
  await vc.stop();
  console.log(`${mebibytes} MiB of CSV to Parquet: ${seconds} CPU seconds, executor's peak ${peak} MiB, goal 512`);
}

const directory = mkdtempSync(join(tmpdir(), "volley-bench-"));
try {
  const csv = join(directory, "flights.csv");
  writeFlights(csv, Number(values.mebibytes));
  await measureReads(csv, join(directory, "small"));
  await measureConversion(csv, join(directory, "large"), Number(values["convert-mebibytes"]));
} finally {
  rmSync(directory, { recursive: true });
}
