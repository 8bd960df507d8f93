/** `npm run record ml`: records the answers of PySpark and scikit-learn in `answers.json`. Needs Python 3 and Java 25. */

import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { installPython } from "../../../kit/install.ts";
import { type Case, EVALUATOR_CASES, EXACT_CASES, nameOf, QUALITY_CASES, RECORDED_ROWS } from "../cases.ts";
import { DATA } from "../data.ts";

const python = join(installPython("pyspark", "pyspark==4.3.0", "numpy", "scikit-learn"), "python");
const named = (question: Case) => ({ ...question, name: nameOf(question) });
const questions = {
  data: DATA,
  recordedRows: RECORDED_ROWS,
  exact: EXACT_CASES.map(named),
  quality: QUALITY_CASES.map((pair) => pair.map(named)),
  evaluators: EVALUATOR_CASES.map(named),
};
const [script, answers] = ["answer.py", "answers.json"].map((name) => fileURLToPath(new URL(name, import.meta.url)));
execFileSync(python, [script!, answers!], {
  input: JSON.stringify(questions),
  stdio: ["pipe", "inherit", "inherit"],
  env: { ...process.env, PYSPARK_PYTHON: python },
});
