/**
 * `npm run bench sql loops` repeats each method of DataFrames 30 and 300 times on 100 rows, and collects the result. It prints
 * how the driver's CPU time and peak memory grow. Each loop has a process of its own. Arguments select loops by their names.
 */

import { spawnSync } from "node:child_process";
import { VolleyContext } from "volley";
import type { DataFrame } from "volley/sql";
import * as F from "volley/sql";
import { FIGURE_HEADINGS, figureRow } from "../kit/figure.ts";

const GROWTH_MAX = 15;
const TIMEOUT_MS = 120_000;

/** Returns the frame after round `n`. `first` is the frame before the loop. */
type Round = (rows: DataFrame, n: number, first: DataFrame, session: F.SqlSession) => DataFrame;

const byId = F.Window.partitionBy("kind").orderBy("id");
const next = F.col("x").plus(1);

function inSql(rows: DataFrame, n: number, session: F.SqlSession, run: "sql" | "sparkSql"): DataFrame {
  rows.createOrReplaceTempView(`round${n}`);
  return session[run](`SELECT id, kind, text, x + 1 AS x FROM round${n}`);
}

const ROUNDS: Record<string, Round> = {
  select: (rows) => rows.select("id", next.alias("x")),
  selectExpr: (rows) => rows.selectExpr("id", "x + 1 AS x"),
  toDF: (rows, n) => rows.toDF("id", "kind", "text", `x${n}`),
  "withColumn: new": (rows, n) => rows.withColumn(`x${n}`, F.col("x").plus(n)),
  "withColumn: same": (rows) => rows.withColumn("x", next),
  "withColumn: window": (rows, n) => rows.withColumn(`x${n}`, F.lag("x", n).over(byId)),
  "withColumn: regexpReplace": (rows, n) => rows.withColumn("text", F.regexpReplace("text", `w${n} `, "-")),
  withColumns: (rows, n) => rows.withColumns({ x: next, [`x${n}`]: next }),
  withColumnRenamed: (rows, n) => rows.withColumnRenamed(n === 0 ? "x" : `x${n - 1}`, `x${n}`),
  withColumnsRenamed: (rows, n) => rows.withColumnsRenamed({ [n === 0 ? "x" : `x${n - 1}`]: `x${n}` }),
  alias: (rows, n) => rows.alias(`round${n}`),
  drop: (rows) => rows.withColumn("y", next).drop("y"),
  unnest: (rows) => rows.select("id", F.struct("x").alias("inner")).unnest("inner"),
  unpivot: (rows) => rows.unpivot("id", "x", "name", "x"),
  fillna: (rows, n) => rows.fillna(n),
  replace: (rows, n) => rows.replace(`w${n}`, "-"),
  dropna: (rows) => rows.dropna(),
  where: (rows, n) => rows.where(F.col("x").ne(-n)),
  "where: text": (rows, n) => rows.where(`x <> -${n}`),
  distinct: (rows) => rows.distinct(),
  dropDuplicates: (rows) => rows.dropDuplicates("id"),
  join: (rows, n, first) => rows.join(first.select("id", next.alias(`x${n}`)), "id", "left"),
  "join: own counts": (rows, n) => rows.join(rows.groupBy("kind").agg(F.count().alias(`n${n}`)), "kind"),
  crossJoin: (rows, n, first) => rows.crossJoin(first.agg(F.max(F.col("x").plus(n)).alias(`x${n}`))),
  groupBy: (rows) => rows.groupBy("id").agg(F.max("x").alias("x")),
  agg: (rows) => rows.agg(F.max("x").alias("x")),
  rollup: (rows) => rows.rollup("id").agg(F.max("x").alias("x")),
  cube: (rows) => rows.cube("id").agg(F.max("x").alias("x")),
  pivot: (rows) => rows.withColumn("name", F.lit("x")).groupBy("id").pivot("name", ["x"]).agg(F.max("x")),
  sample: (rows, n) => rows.sample(0.999, n),
  sampleBy: (rows, n) => rows.sampleBy("kind", { 0: 1, 1: 0.999 }, n),
  randomSplit: (rows, n) => rows.randomSplit([999, 1], n)[0],
  describe: (rows) => rows.describe("x").select("x"),
  summary: (rows) => rows.select("x").summary("count", "max"),
  repartition: (rows) => rows.repartition(2),
  repartitionByRange: (rows) => rows.repartitionByRange(2, "id"),
  coalesce: (rows) => rows.coalesce(1),
  orderBy: (rows) => rows.orderBy("x"),
  sortWithinPartitions: (rows) => rows.sortWithinPartitions("x"),
  limit: (rows, n) => rows.limit(1000 - n),
  offset: (rows, n) => rows.offset(Number(n % 10 === 0)),
  union: (rows, n, first) => rows.union(first.withColumn("x", F.lit(n))),
  unionByName: (rows, n, first) => rows.unionByName(first.withColumn("x", F.lit(n))),
  intersect: (rows, n, first) => rows.intersect(first.where(F.col("x").ne(-n))),
  intersectAll: (rows, n, first) => rows.intersectAll(first.where(F.col("x").ne(-n))),
  except: (rows, n, first) => rows.except(first.where(F.col("x").eq(-n))),
  exceptAll: (rows, n, first) => rows.exceptAll(first.where(F.col("x").eq(-n))),
  cache: (rows) => rows.withColumn("x", next).cache(),
  sql: (rows, n, _, session) => inSql(rows, n, session, "sql"),
  sparkSql: (rows, n, _, session) => inSql(rows, n, session, "sparkSql"),
};

/** Each of these builds one expression. */
const NESTINGS: Record<string, [column: string, (inner: F.Column<never>, n: number) => F.Column<unknown>]> = {
  "nested plus": ["x", (inner, n) => inner.plus(n)],
  "nested when": ["x", (inner, n) => F.when(F.col("id").eq(n), -n).otherwise(inner)],
  "nested concat": ["text", (inner) => F.concat(inner, F.lit("."))],
  "nested regexpReplace": ["text", (inner, n) => F.regexpReplace(inner, `w${n} `, "-")],
};

interface Cost {
  readonly seconds: number;
  readonly mebibytes: number;
}

function repeat(name: string, count: number, first: DataFrame, session: F.SqlSession): DataFrame {
  const rounds = Array.from({ length: count }, (_, n) => n);
  const round = ROUNDS[name];
  if (round !== undefined) return rounds.reduce((rows, n) => round(rows, n, first, session), first);
  const [column, nest] = NESTINGS[name]!;
  const nested = rounds.reduce<F.Column<unknown>>((inner, n) => nest(inner as F.Column<never>, n), F.col(column));
  return first.withColumn(column, nested);
}

/** Returns the costs of 30 and of 300 rounds. Three rounds first load the code. */
async function measure(name: string): Promise<Cost[]> {
  await using vc = await VolleyContext.create({ master: "local[1]", progress: false });
  const costs: Cost[] = [];
  for (const count of [3, 30, 300]) {
    const session = await F.SqlSession.create(vc);
    const rows = Array.from({ length: 100 }, (_, id) => ({ id, kind: id % 2, text: `w${id} and`, x: id + 0.5 }));
    const before = process.cpuUsage();
    await repeat(name, count, session.createDataFrame(rows), session).collect();
    const { user, system } = process.cpuUsage(before);
    costs.push({ seconds: (user + system) / 1e6, mebibytes: process.resourceUsage().maxRSS / 1024 });
  }
  return costs.slice(1);
}

function rowOf(name: string): string {
  const command = [...process.execArgv, import.meta.filename, "--measure", name];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, { encoding: "utf8", timeout: TIMEOUT_MS });
  if (status !== 0) return `| ${name} | | | no | ${stderr.match(/Error.{0,200}/)?.[0] ?? "timed out"} |`;
  const [few, many] = JSON.parse(stdout) as [Cost, Cost];
  const growth = Math.max(many.seconds / few.seconds, many.mebibytes / few.mebibytes);
  const note = [few, many].map((cost) => `${cost.seconds.toFixed(2)} CPU s and ${cost.mebibytes.toFixed(0)} MiB`);
  return figureRow({ name, value: growth, unit: "times", goal: GROWTH_MAX, note: note.join(", then ") });
}

const words = process.argv.slice(2);
if (words[0] === "--measure") {
  console.log(JSON.stringify(await measure(words[1]!)));
} else {
  console.log(FIGURE_HEADINGS.join("\n"));
  for (const name of Object.keys({ ...ROUNDS, ...NESTINGS }))
    if (words.length === 0 || words.includes(name)) console.log(rowOf(name));
}
