/**
 * npm run stress coverage -- [--source=packages/ml/src] [--keep=directory] [test filter ...]
 *
 * Runs tests with coverage on the driver and in tasks, and lists the functions that never ran. By default it covers the
 * libraries for data, with their tests of all tiers. It fails only if a test fails. With `--keep`, the counts stay in a
 * directory, and later runs on the same sources add to them.
 */

import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { bundledFunctions, linesOfCalledFunctions } from "./functions.ts";

const SOURCES = ["sql/src", "streaming/src", "formats/src", "storage/src/commit"].map((path) => `packages/${path}`);
const TESTS = ["sql", "streaming", "formats", "storage", "delta", "iceberg", "postgres", "schema", "oracle/arrow"].map(
  (name) => `test/${name}`,
);

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { source: { type: "string", multiple: true, default: SOURCES }, keep: { type: "string" } },
});
const directory = resolve(values.keep ?? mkdtempSync(join(tmpdir(), "volley-coverage-")));
const [counts, units] = [join(directory, "counts"), join(directory, "units")];
mkdirSync(counts, { recursive: true });

function vitest(args: string[], env = {}): boolean {
  const command = ["scripts/run-tool.mjs", "vitest", "run", ...args];
  return spawnSync(process.execPath, command, { stdio: "inherit", env: { ...process.env, ...env } }).status === 0;
}

try {
  // Unit tests import the sources through Vitest, so only Vitest can map their counts.
  const packages = values.source.map((path) => path.split("/").slice(0, 2).join("/"));
  const report = ["enabled", "reportOnFailure", "reporter=json", `reportsDirectory=${units}`];
  const haveUnitsPassed = vitest([...packages, "--passWithNoTests", ...report.map((option) => `--coverage.${option}`)]);
  // V8 does not count the functions that come from the code cache.
  const env = { NODE_V8_COVERAGE: counts, VOLLEY_COVERAGE_DIR: counts, VOLLEY_CODE_CACHE: "off" };
  const haveProgramsPassed = vitest(positionals.length > 0 ? positionals : TESTS, env);

  const calledInUnits = linesOfCalledFunctions(join(units, "coverage-final.json"));
  const functions = bundledFunctions(counts).filter(({ file }) => values.source.some((path) => file.startsWith(path)));
  const missed = functions.filter(({ file, line, hasRun }) => !hasRun && !calledInUnits.has(`${file}:${line}`));
  missed.sort((a, b) => a.file.localeCompare(b.file) || a.line - b.line);
  for (const { file, line, name, mayHaveRunAsText } of missed)
    console.log(`${file}:${line} ${name || "(anonymous)"}${mayHaveRunAsText ? " (may have run as source text)" : ""}`);
  const numNeverRun = missed.filter(({ mayHaveRunAsText }) => !mayHaveRunAsText).length;
  console.log(
    `${numNeverRun} of ${functions.length} functions never ran, and ${missed.length - numNeverRun} more may have run as source text`,
  );
  process.exitCode = haveUnitsPassed && haveProgramsPassed && functions.length > 0 ? 0 : 1;
} finally {
  if (values.keep === undefined) rmSync(directory, { recursive: true });
}
