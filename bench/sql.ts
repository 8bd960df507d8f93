/**
 * npm run bench sql -- [--scale=1] [--spark] [--shuffle] [--runs=3]
 *
 * Measures the CPU time, in all processes, of the 22 TPC-H queries over Parquet files: as one DuckDB query on
 * `local[2]`, distributed on `local-cluster[2,1,2048]`, in DuckDB alone with two threads, and with `--spark` in Spark's
 * `local[2]`, after a pass that warms it up. Each figure is the median of `--runs` passes. `--shuffle` turns broadcast
 * joins off. Needs Python, and Java 17 for Spark.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { installPython } from "../test/kit/install.ts";
import { openDuckDb } from "../test/sql/oracle.ts";
import { generateTpch, TPCH_QUERIES, TPCH_TABLES } from "../test/sql/tpch.ts";
import { median } from "./kit/median.ts";
import { usageOfTree } from "./kit/process-tree.ts";

const { values } = parseArgs({
  options: {
    scale: { type: "string", default: "1" },
    runs: { type: "string", default: "3" },
    spark: { type: "boolean" },
    shuffle: { type: "boolean" },
  },
});
const directory = mkdtempSync(join(tmpdir(), "volley-tpch-"));
const pathOf = (table: string) => join(directory, `${table}.parquet`);

/** Returns the CPU seconds that a process and its descendants use for each query. */
async function measurePass(pid: number, run: (sql: string) => Promise<unknown>): Promise<number[]> {
  const seconds: number[] = [];
  for (const sql of TPCH_QUERIES) {
    const before = usageOfTree(pid).cpuSeconds;
    await run(sql);
    seconds.push(usageOfTree(pid).cpuSeconds - before);
  }
  return seconds;
}

async function measure(pid: number, run: (sql: string) => Promise<unknown>): Promise<number[]> {
  const passes: number[][] = [];
  while (passes.length < Number(values.runs)) passes.push(await measurePass(pid, run));
  return TPCH_QUERIES.map((_, index) => median(passes.map((seconds) => seconds[index]!)));
}

async function measureDuckDb(): Promise<number[]> {
  const duckDb = await openDuckDb({ threads: 2, optimize: true });
  for (const table of TPCH_TABLES) await duckDb.run(`CREATE VIEW ${table} AS FROM '${pathOf(table)}'`);
  return measure(process.pid, async (sql) => (await duckDb.runAndReadAll(sql)).getRowObjectsJS());
}

async function measureVolley(master: string): Promise<number[]> {
  await using vc = await VolleyContext.create({ master, progress: false });
  const session = await SqlSession.create(vc, values.shuffle ? { autoBroadcastJoinThreshold: -1 } : {});
  for (const table of TPCH_TABLES) session.read.parquet(pathOf(table)).createOrReplaceTempView(table);
  // Starts the executors and their kernels.
  await session.range(0, 10).repartition(2).count();
  return await measure(process.pid, (sql) => session.sql(sql).collect());
}

async function measureSpark(): Promise<number[]> {
  const python = join(installPython("pyspark", "pyspark==4.3.0", "numpy", "scikit-learn"), "python");
  const script = fileURLToPath(new URL("peers/sql.py", import.meta.url));
  const spark = spawn(python, [script, ...TPCH_TABLES.map(pathOf)], { stdio: ["pipe", "pipe", "inherit"] });
  const replies = createInterface(spark.stdout)[Symbol.asyncIterator]();
  const run = async (sql: string) => {
    spark.stdin.write(`${JSON.stringify(sql)}\n`);
    if ((await replies.next()).value !== "done") throw new Error(`Spark failed to run ${sql}`);
  };
  await measurePass(spark.pid as number, run);
  const seconds = await measure(spark.pid as number, run);
  spark.stdin.end();
  await once(spark, "exit");
  return seconds;
}

try {
  generateTpch(directory, Number(values.scale));
  const withSum = (seconds: number[]) => [...seconds, seconds.reduce((sum, value) => sum + value, 0)];
  const duckDb = withSum(await measureDuckDb());
  const local = withSum(await measureVolley("local[2]"));
  const volley = withSum(await measureVolley("local-cluster[2,1,2048]"));
  const spark = values.spark ? withSum(await measureSpark()) : undefined;
  const round = (value: number) => Number(value.toFixed(2));
  const columns = (name: string, own: number, other: number | undefined) =>
    other === undefined ? {} : { [name]: round(other), [`distributed / ${name}`]: round(own / other) };
  console.log(`CPU seconds of TPC-H at scale ${values.scale}`);
  console.table(
    volley.map((own, index) => ({
      query: index < TPCH_QUERIES.length ? index + 1 : "sum",
      "local[2]": round(local[index]!),
      "local[2] / DuckDB": round(local[index]! / duckDb[index]!),
      distributed: round(own),
      ...columns("DuckDB", own, duckDb[index]),
      ...columns("Spark", own, spark?.[index]),
    })),
  );
} finally {
  rmSync(directory, { recursive: true, force: true });
}
