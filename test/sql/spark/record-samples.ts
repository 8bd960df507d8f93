/**
 * `npm run record functions`: records Spark's answers to the calls of samples.ts in `sample-answers.json`. It asks only for
 * the calls that are new, and for those of the functions that the arguments name. Delete that file after changing the values
 * of a column. Needs Python 3 and Java 25.
 */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { runPySpark } from "./ask-spark.ts";
import { SAMPLE_CALLS, SAMPLE_COLUMNS, SAMPLE_QUESTIONS, SAMPLE_ROWS } from "./samples.ts";
import { TIME_ZONES } from "./tables.ts";

const path = join(import.meta.dirname, "sample-answers.json");
const known: Record<string, unknown> = existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : {};
for (const { name, inSpark } of SAMPLE_CALLS) {
  if (process.argv.slice(2).includes(name)) delete known[inSpark];
}
runPySpark("record-samples.py", path, SAMPLE_COLUMNS, {
  zone: TIME_ZONES[0],
  rows: SAMPLE_ROWS,
  shapes: SAMPLE_QUESTIONS,
  known,
});
