/** Runs both sides of the recipe "Port a PySpark job". It needs Python 3 and Java 17. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { datasetFile } from "../../examples/data/vega.ts";
import { summarizeMovies } from "../../examples/port-pyspark-job.ts";
import { INSTALL_TIMEOUT_MS, installPython } from "../kit/install.ts";
import { startFixture } from "../sql/fixture.ts";

const JOB = join(import.meta.dirname, "../../examples/port-pyspark-job.py");
const { vc, directory } = await startFixture();

it("returns the rows of the PySpark job, as one query and distributed", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const python = join(installPython("pyspark", "pyspark==4.3.0", "numpy", "scikit-learn"), "python");
  const submit = "--master local[1] --conf spark.ui.enabled=false --conf spark.sql.shuffle.partitions=2 pyspark-shell";
  const env = { ...process.env, PYSPARK_PYTHON: python, PYSPARK_SUBMIT_ARGS: submit };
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
  const recipe = readFileSync(join(import.meta.dirname, "../../docs/recipes/port-a-pyspark-job.md"), "utf8");
  expect(readFileSync(JOB, "utf8")).toContain(/```python\n(.*?)```/s.exec(recipe)?.[1] ?? "no Python block");
});
