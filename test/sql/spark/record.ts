/** `npm run record dataframes`: records Spark's answers in `answers.json`, in one session. Needs Python 3 and Java 17. */

import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { installPython } from "../../kit/install.ts";
import { AGGREGATES, QUERIES, SCALARS } from "./expressions.ts";
import { CALLS, DIFFERENCES, SESSION_CALLS } from "./guide-rows.ts";
import { COLUMNS, FILES, ROWS, TIME_ZONES } from "./tables.ts";

const python = join(installPython("pyspark", "pyspark==4.3.0", "numpy", "scikit-learn"), "python");
const questions = {
  schema: Object.entries(COLUMNS)
    .map(([name, [type]]) => `${name} ${type}`)
    .join(", "),
  rows: ROWS,
  files: FILES,
  zones: TIME_ZONES,
  scalars: SCALARS.map(([text]) => text),
  aggregates: AGGREGATES.map(([text]) => text),
  queries: QUERIES.map(([text]) => text),
  programs: [
    ...[...CALLS, ...Object.values(SESSION_CALLS)].map(([code]) => code),
    ...Object.values(DIFFERENCES).flatMap((probes) => probes.map(([[code]]) => code)),
  ],
};
execFileSync(
  python,
  ["record.py", "answers.json"].map((name) => join(import.meta.dirname, name)),
  {
    input: JSON.stringify(questions),
    stdio: ["pipe", "inherit", "inherit"],
    // PySpark returns instants in the zone of its process.
    env: { ...process.env, PYSPARK_PYTHON: python, TZ: "UTC" },
  },
);
