// Needs Java.
/** Runs both sides of the recipe "Port a PySpark job". It needs Python 3 and Java 25. */

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { datasetFile } from "../../../examples/data/vega.ts";
import { summarizeMovies } from "../../../examples/port-pyspark-job.ts";
import { INSTALL_TIMEOUT_MS, installPython } from "../../kit/install.ts";
import { useStrictWarnings } from "../../kit/warnings.ts";
import { startFixture } from "../../sql/fixture.ts";
import { dailyRevenue } from "./daily-revenue.ts";

useStrictWarnings();

const JOB = join(import.meta.dirname, "../../../examples/port-pyspark-job.py");
const DAILY_JOB = join(import.meta.dirname, "daily-revenue.py");
const { vc, directory } = await startFixture();

function pyspark() {
  const python = join(installPython("pyspark", "pyspark==4.3.0", "numpy", "scikit-learn"), "python");
  const submit = "--master local[1] --conf spark.ui.enabled=false --conf spark.sql.shuffle.partitions=2 pyspark-shell";
  return { python, env: { ...process.env, PYSPARK_PYTHON: python, PYSPARK_SUBMIT_ARGS: submit, TZ: "UTC" } };
}

it("writes a daily report that Spark reads back with its own types and values", {
  timeout: INSTALL_TIMEOUT_MS,
}, async () => {
  const { python, env } = pyspark();
  const source = join(directory, "orders");
  const spark = spawn(python, [DAILY_JOB, source], { env, cwd: directory, stdio: ["pipe", "pipe", "ignore"] });
  const closed = once(spark, "close");
  try {
    const lines = createInterface(spark.stdout)[Symbol.asyncIterator]();
    const nextTable = async () => JSON.parse((await lines.next()).value);
    const expected = await nextTable();
    expect(expected.length).toBeGreaterThan(250);
    for (const distribute of ["auto", "always"] as const) {
      const session = await SqlSession.create(vc, { timeZone: "America/New_York", distribute });
      await dailyRevenue(session, source).write.parquet(join(directory, distribute));
      spark.stdin.write(`${join(directory, distribute)}\n`);
      expect(await nextTable()).toEqual(expected);
    }
  } finally {
    spark.stdin.end();
    await closed;
  }
});

it("returns the rows of the PySpark job, as one query and distributed", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const { python, env } = pyspark();
  const output = execFileSync(python, [JOB, datasetFile("movies.json")], {
    env,
    cwd: directory,
    encoding: "utf8",
    stdio: "pipe",
  });
  const expected = JSON.parse(output.trim().split("\n").at(-1) ?? "");
  expect(expected.length).toBeGreaterThan(30);
  for (const distribute of ["auto", "always"] as const)
    expect(
      await summarizeMovies(await SqlSession.create(vc, { distribute }), datasetFile("movies.json")).collect(),
    ).toEqual(expected);
});

it("shows the PySpark job in the recipe", () => {
  const recipe = readFileSync(join(import.meta.dirname, "../../../docs/recipes/port-a-pyspark-job.md"), "utf8");
  expect(readFileSync(JOB, "utf8")).toContain(/```python\n(.*?)```/s.exec(recipe)?.[1] ?? "no Python block");
});
