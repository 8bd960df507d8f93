/**
 * `npm run stress file-corpus -- <checkout>...` reads every Parquet and Arrow file in checkouts of apache/parquet-testing
 * and apache/arrow-testing, which include damaged ones. Each must give the values that pyarrow reads, or a clear error.
 * With `--verbose`, it also lists the files that either of the two rejects.
 */

import { spawn } from "node:child_process";
import { join, relative, resolve } from "node:path";
import { createInterface } from "node:readline";
import { globSync } from "tinyglobby";
import { VolleyContext, type VolleyError } from "volley";
import { ROOT } from "../../../../scripts/workspace.mjs";
import { installPython } from "../../../kit/install.ts";

type Expected = null | boolean | string | Expected[] | { entries: Expected[] } | { fields: [string, Expected][] };
type Answer = { error: string } | { count: number; rows: Expected[] | null };

const PATTERNS = [
  "**/*.{parquet,parquet.encrypted,arrow,arrow_file,stream}",
  "**/{parquet/fuzzing,arrow-ipc-file,arrow-ipc-stream}/*",
];
const CLEAR_ERRORS = ["FILE_DAMAGED", "FILE_UNSUPPORTED", "INVALID_DATA"];
/** Only this many rows of a file are compared, but all are read. */
const ROWS_MAX = 5000;
const TIMEOUT_MS = 120_000;

const checkouts = process.argv.slice(2).filter((argument) => argument !== "--verbose");
const paths = checkouts.flatMap((cwd) =>
  globSync(PATTERNS, { cwd: resolve(cwd), absolute: true, ignore: "**/*.md" }).sort(),
);
if (paths.length === 0)
  throw new Error("pass the paths of checkouts of apache/parquet-testing and apache/arrow-testing");

const python = join(installPython("formats", "pyarrow", "polars", "duckdb"), "python");
const oracle = spawn(python, [join(ROOT, "test/data/formats/corpus/oracle.py"), String(ROWS_MAX)], {
  stdio: ["pipe", "pipe", "inherit"],
});
const answers = createInterface({ input: oracle.stdout })[Symbol.asyncIterator]();
const vc = await VolleyContext.create({ master: "local-cluster[1,1,512]", logLevel: "silent", progress: false });
let lostExecutors = 0;
vc.addListener({ onExecutorRemoved: () => lostExecutors++ });

const counts = new Map<string, number>();
for (const path of paths) {
  oracle.stdin.write(`${path}\n`);
  const [outcome, detail] = await check(path, JSON.parse((await answers.next()).value));
  counts.set(outcome, (counts.get(outcome) ?? 0) + 1);
  const isFailure = outcome === "WRONG VALUE" || outcome === "CRASH";
  if (isFailure) process.exitCode = 1;
  if (isFailure || (detail !== undefined && process.argv.includes("--verbose")))
    console.log(`${outcome}: ${relative(".", path)}: ${detail?.replaceAll(path, "").slice(0, 300)}`);
}
oracle.stdin.end();
await vc.stop();
for (const [outcome, count] of counts) console.log(`${String(count).padStart(5)} ${outcome}`);

async function check(path: string, answer: Answer): Promise<[outcome: string, detail?: string]> {
  const lostBefore = lostExecutors;
  const isParquet = /\.parquet(\.encrypted)?$|\/parquet\//.test(path);
  const summaries = vc[isParquet ? "parquetFile" : "arrowFile"](path, { minPartitions: 1 }).mapPartitions((rows) => {
    const summary = { count: 0, rows: [] as unknown[] };
    for (const row of rows) if (summary.count++ < ROWS_MAX) summary.rows.push(row);
    return [summary];
  });
  const parts = await summaries
    .collect({ signal: AbortSignal.timeout(TIMEOUT_MS) })
    .catch((error: VolleyError) => error);
  if (lostExecutors > lostBefore) return ["CRASH", "an executor was lost"];
  if (!Array.isArray(parts)) {
    if (!CLEAR_ERRORS.includes(parts.code)) return ["CRASH", `${parts.code} ${parts.message}`];
    return "error" in answer
      ? ["rejected by both", answer.error]
      : ["rejected by Volley only", parts.message.split("\n")[0]!];
  }
  if ("error" in answer) return ["rejected by pyarrow only", answer.error];
  const count = parts.reduce((sum, part) => sum + part.count, 0);
  if (count !== answer.count) return ["WRONG VALUE", `${count} rows instead of ${answer.count}`];
  if (answer.rows === null) return ["same number of VARIANT values"];
  const difference = compare(parts.flatMap(({ rows }) => rows).slice(0, ROWS_MAX), answer.rows, "rows");
  return difference === undefined ? ["same values"] : ["WRONG VALUE", difference];
}

/** Describes the first difference. */
function compare(actual: unknown, expected: Expected, path: string): string | undefined {
  const first = (items: readonly unknown[], wanted: readonly Expected[]) =>
    items.length === wanted.length
      ? items.map((item, at) => compare(item, wanted[at]!, `${path}[${at}]`)).find(Boolean)
      : `${path} has ${items.length} items instead of ${wanted.length}`;
  if (Array.isArray(expected) && Array.isArray(actual)) return first(actual, expected);
  if (typeof expected === "object" && expected !== null) {
    if ("entries" in expected && actual instanceof Map) {
      // In a Map, as in Parquet's specification, the last of two equal keys wins.
      const entries = new Map(
        (expected.entries as [Expected, Expected][]).map((entry, at) => [
          typeof entry[0] === "string" && /^[sin]/.test(entry[0]) ? entry[0] : at,
          entry,
        ]),
      );
      return first([...actual], [...entries.values()]);
    }
    if (
      "fields" in expected &&
      typeof actual === "object" &&
      actual !== null &&
      Object.keys(actual).length === expected.fields.length
    )
      return expected.fields
        .map(([name, field]) => compare(Reflect.get(actual, name), field, `${path}.${name}`))
        .find(Boolean);
  }
  return isSameScalar(actual, expected)
    ? undefined
    : `${path} is ${String(actual)} instead of ${JSON.stringify(expected)}`;
}

function isSameScalar(actual: unknown, expected: Expected): boolean {
  if (typeof expected !== "string") return actual === expected;
  const text = expected.slice(1);
  if (expected[0] === "n") return Object.is(actual, Number(text));
  if (expected[0] === "i") return actual === BigInt(text);
  if (expected[0] === "t")
    return actual instanceof Date && Object.is(actual.getTime(), new Date(Number(text)).getTime());
  return expected[0] === "b"
    ? actual instanceof Uint8Array && Buffer.from(actual).toString("hex") === text
    : actual === text;
}
