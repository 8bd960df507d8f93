/** Runs record.py in one session of Spark. Needs Python 3 and Java 25. */

import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { installPython } from "../../kit/install.ts";
import { COLUMNS, FILES, ROWS } from "./tables.ts";

interface Questions {
  readonly zones: readonly string[];
  readonly scalars: readonly string[];
  readonly aggregates?: readonly string[];
  readonly queries?: readonly string[];
  readonly programs?: readonly string[];
  /** Where to write a Parquet file of instants, with Spark's default settings. */
  readonly instantsFile?: string;
}

/** Writes the answers to `path`, as JSON. */
export function askSpark(questions: Questions, path: string): void {
  runPySpark("record.py", path, COLUMNS, {
    rows: ROWS,
    files: FILES,
    aggregates: [],
    queries: [],
    programs: [],
    ...questions,
  });
}

/** Runs a script of this directory, which reads the questions and the schema of the columns from standard input. */
export function runPySpark(script: string, path: string, columns: typeof COLUMNS, questions: object): void {
  const python = join(installPython("pyspark", "pyspark==4.3.0", "numpy", "scikit-learn"), "python");
  const schema = Object.entries(columns)
    .map(([name, [type]]) => `${name} ${type}`)
    .join(", ");
  const withWords = (_: string, value: unknown) =>
    typeof value === "number" && !Number.isFinite(value) ? String(value) : value;
  execFileSync(python, [join(import.meta.dirname, script), path], {
    input: JSON.stringify({ schema, ...questions }, withWords),
    stdio: ["pipe", "inherit", "inherit"],
    // PySpark returns instants in the zone of its process.
    env: { ...process.env, PYSPARK_PYTHON: python, TZ: "UTC" },
  });
}
