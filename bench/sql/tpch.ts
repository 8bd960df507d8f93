/**
 * npm run bench sql -- [--scale=1] [--tpcds] [--queries=1,3] [--runs=3] [--data=directory] [--memory=2048] [--kill]
 *   [--local] [--spark]
 *
 * Runs the 22 queries of TPC-H, or the 99 of TPC-DS, over Parquet files, with default options on two executors of one
 * slot, and in DuckDB alone with two threads. Prints for each query the CPU time of all processes and the wall time, as
 * the median of `--runs`, and the bytes shuffled, the jobs and the tasks. Fails if an answer differs from DuckDB's.
 *
 * `--data` keeps the generated files for the next call. `--memory` is that of an executor, in MiB. `--kill` kills an
 * executor in the middle of each query. `--local` adds the time as one DuckDB query on `local[2]`, and `--spark` that of
 * Spark's `local[2]`, after a pass that warms it up. Needs Python, and Java 25 for Spark.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { isDeepStrictEqual, parseArgs } from "node:util";
import { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { installPython } from "../../test/kit/install.ts";
import { actualRows, comparable, expectedRows, openDuckDb, type Rows } from "../../test/sql/oracle.ts";
import { generateTpcds } from "../../test/sql/tpcds-tables.ts";
import { generateTpch, TPCH_QUERIES } from "../../test/sql/tpch.ts";
import { median } from "../kit/median.ts";
import { usageOfTree } from "../kit/process-tree.ts";

const { values } = parseArgs({
  options: {
    scale: { type: "string", default: "1" },
    tpcds: { type: "boolean" },
    queries: { type: "string" },
    runs: { type: "string", default: "3" },
    data: { type: "string" },
    memory: { type: "string", default: "2048" },
    kill: { type: "boolean" },
    local: { type: "boolean" },
    spark: { type: "boolean" },
  },
});
const directory = values.data ?? mkdtempSync(join(tmpdir(), "volley-tpc-"));

/** DuckDB's default. */
const ROWS_PER_GROUP = 122_880;

/** In seconds. */
interface Times {
  readonly cpu: number;
  readonly wall: number;
}

/** Generates the tables unless an earlier call has, and returns the queries. */
function prepare(): readonly string[] {
  const path = join(directory, `${values.tpcds ? "tpcds" : "tpch"}-${values.scale}.json`);
  if (existsSync(path)) return JSON.parse(readFileSync(path, "utf8"));
  mkdirSync(directory, { recursive: true });
  if (readdirSync(directory).length > 0) throw new Error(`${directory} has other files. Pass an empty directory`);
  let queries = TPCH_QUERIES;
  if (values.tpcds) queries = generateTpcds(directory, Number(values.scale), ROWS_PER_GROUP);
  else generateTpch(directory, Number(values.scale));
  writeFileSync(path, JSON.stringify(queries));
  return queries;
}

function tablePaths(): string[] {
  return readdirSync(directory).flatMap((name) => (name.endsWith(".parquet") ? join(directory, name) : []));
}

/** Returns the median times of a process and its descendants, and the last result. */
async function measure<T>(pid: number, run: () => Promise<T>): Promise<Times & { readonly result: T }> {
  const cpu: number[] = [];
  const wall: number[] = [];
  for (;;) {
    const before = usageOfTree(pid).cpuSeconds;
    const startedAt = performance.now();
    const result = await run();
    wall.push((performance.now() - startedAt) / 1000);
    cpu.push(usageOfTree(pid).cpuSeconds - before);
    if (cpu.length >= Number(values.runs)) return { cpu: median(cpu), wall: median(wall), result };
  }
}

async function openSession(vc: VolleyContext): Promise<SqlSession> {
  const session = await SqlSession.create(vc);
  for (const path of tablePaths()) session.read.parquet(path).createOrReplaceTempView(basename(path, ".parquet"));
  // Starts the executors and their kernels.
  await session.range(0, 10).repartition(2).count();
  return session;
}

/** Returns a function that runs a query and counts its work. It kills an executor after `killAfter` tasks. */
function countingRunner(vc: VolleyContext, session: SqlSession) {
  let counts = { bytes: 0, jobs: 0, tasks: 0 };
  let killAfter: number | undefined;
  vc.addListener({
    onJobStart() {
      counts.jobs++;
    },
    onTaskEnd({ metrics }) {
      counts.tasks++;
      counts.bytes += metrics["shuffleBytesWritten"] ?? 0;
      if (counts.tasks === killAfter) process.kill(vc.driver.executors()[0]!.pid, "SIGKILL");
    },
  });
  return async (sql: string, tasks?: number) => {
    counts = { bytes: 0, jobs: 0, tasks: 0 };
    killAfter = tasks;
    const rows = await actualRows(session, sql);
    return { rows, ...counts };
  };
}

async function measureSpark(queries: readonly string[]): Promise<number[]> {
  const python = join(installPython("pyspark", "pyspark==4.3.0", "numpy", "scikit-learn"), "python");
  const script = fileURLToPath(new URL("../peers/sql.py", import.meta.url));
  const spark = spawn(python, [script, ...tablePaths()], { stdio: ["pipe", "pipe", "inherit"] });
  const replies = createInterface(spark.stdout)[Symbol.asyncIterator]();
  const run = async (sql: string) => {
    spark.stdin.write(`${JSON.stringify(sql)}\n`);
    if ((await replies.next()).value !== "done") throw new Error(`Spark failed to run ${sql}`);
  };
  for (const sql of queries) await run(sql);
  const seconds: number[] = [];
  for (const sql of queries) seconds.push((await measure(spark.pid as number, () => run(sql))).cpu);
  spark.stdin.end();
  await once(spark, "exit");
  return seconds;
}

async function measureLocal(queries: readonly string[]): Promise<number[]> {
  await using vc = await VolleyContext.create({ master: "local[2]", progress: false });
  const session = await openSession(vc);
  const seconds: number[] = [];
  for (const sql of queries) seconds.push((await measure(process.pid, () => actualRows(session, sql))).cpu);
  return seconds;
}

/** Some queries leave the order of ties open. */
function areEqual(actual: Rows, expected: Rows): boolean {
  return isDeepStrictEqual(comparable(actual, false), comparable(expected, false));
}

/** Returns the figures of each query. DuckDB and Volley take turns, so that a slow minute of the machine affects both. */
async function measureDistributed(queries: ReadonlyMap<number, string>): Promise<Record<string, number>[]> {
  const duckDb = await openDuckDb({ threads: 2, optimize: true });
  for (const path of tablePaths()) await duckDb.run(`CREATE VIEW ${basename(path, ".parquet")} AS FROM '${path}'`);
  await using vc = await VolleyContext.create({ master: `local-cluster[2,1,${values.memory}]`, progress: false });
  const run = countingRunner(vc, await openSession(vc));
  const figures: Record<string, number>[] = [];
  for (const [number, sql] of queries) {
    const alone = await measure(process.pid, () => expectedRows(duckDb, sql));
    const { cpu, wall, result } = await measure(process.pid, () => run(sql));
    const { bytes, jobs, tasks } = result;
    const answers = values.kill ? [result, await run(sql, Math.ceil(tasks / 2))] : [result];
    if (!answers.every(({ rows }) => areEqual(rows, alone.result))) {
      console.error(`The answer of query ${number} differs from DuckDB's.`);
      process.exitCode = 1;
    }
    figures.push({
      "DuckDB CPU": alone.cpu,
      CPU: cpu,
      "DuckDB wall": alone.wall,
      wall,
      "MiB shuffled": bytes / 2 ** 20,
      jobs,
      tasks,
    });
  }
  return figures;
}

function printTable(numbers: readonly number[], figures: readonly Record<string, number>[]): void {
  const names = Object.keys(figures[0] ?? {});
  const totals = names.map((name) => [name, figures.reduce((sum, row) => sum + row[name]!, 0)] as const);
  const printRow = (cells: readonly unknown[]) => console.log(`| ${cells.join(" | ")} |`);
  console.log(`${values.tpcds ? "TPC-DS" : "TPC-H"} at scale ${values.scale}. Times are in seconds.\n`);
  const header = ["Query", "CPU over DuckDB's", ...names];
  printRow(header);
  printRow(header.map(() => "---"));
  for (const [index, row] of [...figures, Object.fromEntries(totals)].entries()) {
    const cells = [row["CPU"]! / row["DuckDB CPU"]!, ...Object.values(row)];
    printRow([numbers[index] ?? "all", ...cells.map((value) => Number(value.toFixed(2)))]);
  }
}

try {
  const all = prepare();
  const numbers = values.queries?.split(",").map(Number) ?? all.map((_, index) => index + 1);
  const queries = new Map(numbers.map((number) => [number, all[number - 1]!]));
  const figures = await measureDistributed(queries);
  const addColumn = (name: string, seconds: readonly number[]) => {
    for (const [index, row] of figures.entries()) row[name] = seconds[index]!;
  };
  if (values.local) addColumn("local[2] CPU", await measureLocal([...queries.values()]));
  if (values.spark) addColumn("Spark CPU", await measureSpark([...queries.values()]));
  printTable(numbers, figures);
} finally {
  if (values.data === undefined) rmSync(directory, { recursive: true, force: true });
}
