/**
 * npm run bench ml -- [--rows=500000] [--only=logisticRegression,kMeans]
 *
 * Measures the CPU time of a whole `fit` in all processes, next to Spark on the same cached rows of 20 features. Both
 * engines have two slots, and each figure is the median of three fits after a warm-up. Needs Python and Java 25.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { type RDD, VolleyContext } from "volley";
import * as ml from "volley/ml";
import { installPython } from "../../test/kit/install.ts";
import { warmCpuSeconds } from "../kit/cpu-seconds.ts";

const { values } = parseArgs({ options: { rows: { type: "string", default: "500000" }, only: { type: "string" } } });
const ROWS = Number(values.rows);
const FEATURES = 20;
const PARTITIONS = 4;

/** The parameters have the same names in Spark. The tolerances keep both engines from stopping early. */
const ALL_STAGES = {
  logisticRegression: { maxIter: 20, tol: 0 },
  kMeans: { k: 16, maxIter: 10, tol: 0 },
  randomForestClassifier: { numTrees: 20, maxDepth: 5 },
  als: { rank: 10, maxIter: 10 },
};
const STAGES = Object.entries(ALL_STAGES).filter(([name]) => values.only?.split(",").includes(name) ?? true);

/** A uniform number for each row and column, by a formula that `peers/ml.py` shares. */
function uniform(row: number, column: number): number {
  return Math.abs(Math.sin(row * 12.9898 + column * 78.233) * 43758.5453) % 1;
}

function point(row: number): object {
  const features = Float64Array.from({ length: FEATURES }, (_, j) => uniform(row, j) + uniform(row, j + 1) - 1);
  return { features, label: Number(features[0]! - features[1]! + features[5]! + uniform(row, 50) > 0.5) };
}

function rating(row: number): object {
  const [user, item] = [Math.floor((uniform(row, 0) * ROWS) / 50), Math.floor((uniform(row, 1) * ROWS) / 250)];
  return { user, item, rating: ((user % 5) * (item % 3)) / 2 + uniform(row, 2) };
}

async function measureVolley(): Promise<number[]> {
  const vc = await VolleyContext.create({ master: "local[2]", progress: false });
  const indices = vc.range(0, ROWS, 1, PARTITIONS);
  const [points, ratings] = [indices.map(point).cache(), indices.map(rating).cache()];
  const stages = ml as unknown as Record<string, (params: object) => { fit(rows: RDD<object>): Promise<unknown> }>;
  const seconds: number[] = [];
  for (const [name, params] of STAGES)
    seconds.push(await warmCpuSeconds(() => stages[name]!(params).fit(name === "als" ? ratings : points)));
  await vc.stop();
  return seconds;
}

async function measureSpark(): Promise<number[]> {
  const python = join(installPython("pyspark", "pyspark==4.3.0", "numpy", "scikit-learn"), "python");
  const script = fileURLToPath(new URL("../peers/ml.py", import.meta.url));
  const spark = spawn(python, [script, ...[ROWS, FEATURES, PARTITIONS].map(String)], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  const replies = createInterface(spark.stdout)[Symbol.asyncIterator]();
  const seconds: number[] = [];
  for (const stage of STAGES) {
    const train = async () => {
      spark.stdin.write(`${JSON.stringify(stage)}\n`);
      if ((await replies.next()).value !== "fitted") throw new Error(`Spark failed to fit ${stage[0]}`);
    };
    seconds.push(await warmCpuSeconds(train, 3, spark.pid));
  }
  spark.stdin.end();
  await once(spark, "exit");
  return seconds;
}

const [volley, spark] = [await measureVolley(), await measureSpark()];
const round = (value: number) => Number(value.toFixed(2));
console.log(`CPU seconds of a warm fit to ${ROWS} rows`);
console.table(
  STAGES.map(([stage], i) => ({
    stage,
    Volley: round(volley[i]!),
    Spark: round(spark[i]!),
    ratio: round(volley[i]! / spark[i]!),
  })),
);
