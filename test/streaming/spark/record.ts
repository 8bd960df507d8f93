/**
 * `npm run record streaming [-- name...]`: runs the named scripts, or all of them, on Spark and updates `answers.json`.
 * Needs Python and Java 25.
 */

import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { datasetFile } from "../../../examples/data/vega.ts";
import { installPython } from "../../kit/install.ts";
import { FRAME_SCRIPTS, RESTART_BEFORE, STEPS } from "./frame-scripts.ts";
import { SCRIPTS, stepsOf } from "./scripts.ts";

const python = join(installPython("pyspark-pandas", "pyspark==4.3.0", "pandas<3", "pyarrow"), "python");
const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys({ ...SCRIPTS, ...FRAME_SCRIPTS });
const scripts = names.map((name) => {
  if (FRAME_SCRIPTS[name] !== undefined) {
    const { input, outputMode } = FRAME_SCRIPTS[name];
    return { name, input, outputMode, steps: STEPS[input], restartBefore: RESTART_BEFORE };
  }
  const { steps, restartBefore } = stepsOf(name);
  const lines = steps.map((events) => events.map((event) => JSON.stringify(event)));
  return { name, input: "events", outputMode: SCRIPTS[name]?.outputMode, steps: lines, restartBefore };
});
const [program, answers] = ["record.py", "answers.json"].map((name) => fileURLToPath(new URL(name, import.meta.url)));
execFileSync(python, [program as string, answers as string, datasetFile("airports.csv")], {
  env: { ...process.env, PYSPARK_PYTHON: python },
  input: JSON.stringify(scripts),
  stdio: ["pipe", "inherit", "inherit"],
});
