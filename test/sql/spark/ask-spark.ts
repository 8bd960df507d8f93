/** Runs record.py in one session of Spark. Needs Python 3 and Java 17. */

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
  const python = join(installPython("pyspark", "pyspark==4.3.0", "numpy", "scikit-learn"), "python");
  const schema = Object.entries(COLUMNS)
    .map(([name, [type]]) => `${name} ${type}`)
    .join(", ");
  execFileSync(python, [join(import.meta.dirname, "record.py"), path], {
    input: JSON.stringify({
      schema,
      rows: ROWS,
      files: FILES,
      aggregates: [],
      queries: [],
      programs: [],
      ...questions,
    }),
    stdio: ["pipe", "inherit", "inherit"],
    // PySpark returns instants in the zone of its process.
    env: { ...process.env, PYSPARK_PYTHON: python, TZ: "UTC" },
  });
}
