/**
 * `npm run stress iceberg-corpus -- <checkout>` reads the tables in `data/persistent` of duckdb/duckdb-iceberg. Every
 * metadata file must give the same rows as an RDD, with SQL and in pyiceberg, or a clear error. The queries of that
 * project's tests must give their recorded results, which covers the equality deletes that pyiceberg cannot read. With
 * `--verbose`, it also lists what is rejected or not compared.
 */

import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { globSync } from "tinyglobby";
import { VolleyContext, type VolleyError } from "volley";
import { SqlSession } from "volley/sql";
import { ROOT } from "../../../scripts/workspace.mjs";
import { installPyiceberg, parseRows } from "./catalog.ts";
import { plainRows } from "./kit.ts";

type Outcome = [outcome: string, detail?: string];

const CLEAR_ERRORS = ["FILE_DAMAGED", "FILE_UNSUPPORTED", "FILE_NOT_FOUND", "PATH_NOT_ALLOWED"];
const QUERY = /^query \w+.*\n((?:.+\n)+?)----\n((?:.+\n?)*)/gm;
const SCAN = /iceberg_scan\(\s*'[^']*?(data\/persistent\/[^']*)'([^)]*)\)/gi;

const [checkout] = process.argv.slice(2).filter((argument) => argument !== "--verbose");
if (checkout === undefined) throw new Error("pass the path of a checkout of duckdb/duckdb-iceberg");
// The tables have relative locations.
process.chdir(checkout);
const allowedRoots = ["data/persistent"];
const paths = globSync("data/persistent/**/*.metadata.json").sort();
if (paths.length === 0) throw new Error(`${checkout} has no tables in data/persistent`);

const oracle = spawn(installPyiceberg(), ["-B", join(ROOT, "test/data/iceberg/iceberg_rows.py")], {
  stdio: ["pipe", "pipe", "ignore"],
});
oracle.stdin.end(`${paths.join("\n")}\n`);
const answers = createInterface({ input: oracle.stdout })[Symbol.asyncIterator]();
const vc = await VolleyContext.create({ master: "local[1]", logLevel: "silent", progress: false });
const session = await SqlSession.create(vc, { timeZone: "UTC" });

const counts = new Map<string, number>();
for (const path of paths) report(path, await checkTable(path, parseRows((await answers.next()).value)));
for (const test of globSync("test/sql/local/**/*.test").sort())
  for (const [, query, result] of readFileSync(test, "utf8").matchAll(QUERY))
    if (query!.match(SCAN) !== null && !/^\s*explain|iceberg_(?!scan)\w+\(/i.test(query!))
      report(
        `${test}: ${query!.replace(SCAN, "t").replace(/\s+/g, " ")}`,
        await checkQuery(query!, result!).catch(outcomeOfError),
      );
await vc.stop();
for (const [outcome, count] of counts) console.log(`${String(count).padStart(5)} ${outcome}`);

function report(subject: string, [outcome, detail]: Outcome): void {
  counts.set(outcome, (counts.get(outcome) ?? 0) + 1);
  const isFailure = outcome === "WRONG VALUE" || outcome === "CRASH";
  if (isFailure) process.exitCode = 1;
  if (isFailure || (detail !== undefined && process.argv.includes("--verbose")))
    console.log(`${outcome}: ${subject}: ${detail?.replace(/\S*data\/persistent\S*\//g, "").slice(0, 400)}`);
}

function outcomeOfError({ code, message }: VolleyError): Outcome {
  if (code === "SQL_ANALYSIS" || code === "SQL_UNSUPPORTED") return ["queries that need DuckDB's extension", message];
  return [CLEAR_ERRORS.includes(code) ? "rejected with a clear error" : "CRASH", `${code} ${message}`];
}

function difference(found: readonly string[], expected: readonly string[]): string | undefined {
  const at = found.length === expected.length ? found.findIndex((row, index) => row !== expected[index]) : 0;
  return at < 0
    ? undefined
    : `${found.length} rows with ${found[at]}, instead of ${expected.length} with ${expected[at]}`;
}

async function checkTable(path: string, answer: { rows?: unknown[]; error?: string }): Promise<Outcome> {
  try {
    const rows = plainRows(await vc.icebergTable(path, { allowedRoots }).collect());
    const fromOracle = answer.rows && difference(rows, plainRows(answer.rows));
    if (fromOracle !== undefined) return ["WRONG VALUE", `compared with pyiceberg: ${fromOracle}`];
    // SQL returns a decimal as the nearest number. The recorded queries compare all of its digits.
    const rounded = (some: string[]) =>
      some.map((row) => row.replace(/"(-?\d+\.\d+)"/g, (_, digits) => `"${Number(digits)}"`)).sort();
    const fromSql = difference(
      rounded(plainRows(await session.read.iceberg(path, { allowedRoots }).collect({ bigints: true }))),
      rounded(rows),
    );
    if (fromSql !== undefined) return ["WRONG VALUE", `SQL compared with the RDD: ${fromSql}`];
    return answer.rows
      ? ["tables agree with pyiceberg"]
      : ["tables that pyiceberg rejects agree by both routes", answer.error!];
  } catch (error) {
    return outcomeOfError(error as VolleyError);
  }
}

async function checkQuery(query: string, result: string): Promise<Outcome> {
  let views = 0;
  let isUnderstood = true;
  const sql = query
    .trim()
    .replace(/;$/, "")
    .replace(SCAN, (_, table: string, options: string) => {
      const version = /version\s*=\s*'?([\w.-]+)/.exec(options)?.[1];
      const own = paths.filter((path) => path.startsWith(`${table.replace(/\/$/, "")}/metadata/`));
      const named = own.find((path) =>
        [`v${version}`, version].some((stem) => path.endsWith(`/${stem}.metadata.json`)),
      );
      const hasHint = globSync(`${table}/metadata/version-hint.text`).length > 0;
      isUnderstood &&= !/timestamp|version_name_format/.test(options) && (version === undefined || named !== undefined);
      const path = named ?? (hasHint ? table : (own.at(-1) ?? table));
      session.read
        .iceberg(path, { allowedRoots, snapshotId: /snapshot_from_id\s*=\s*'?(\d+)/.exec(options)?.[1] })
        .createOrReplaceTempView(`scan${views}`);
      return `scan${views++}`;
    });
  if (!isUnderstood || /values hashing|<REGEX>/.test(result)) return ["queries that are not compared", ""];
  const types = await session.sql(`select typeof(columns(*)) from (${sql}) limit 1`).collect();
  const isApproximate = types.some((row) => Object.values(row).includes("FLOAT"));
  const rows = await session.sql(`select cast(columns(*) as varchar) from (${sql})`).collect();
  // The tests write booleans, numbers and time zones in several ways.
  const cell = (text: string) =>
    ({ true: "1", false: "0", "": "(empty)" })[text.toLowerCase()] ??
    text
      .replace(
        /(\d{4}-\d\d-\d\d) ([\d:]{8})(\.\d+)?([+-]\d\d)\b/g,
        (_, day, time, fraction = "", zone) => `${Date.parse(`${day}T${time}${zone}:00`)}${fraction}`,
      )
      .replace(/^(-?\d+)\.0+$|^(-?\d+\.\d*[1-9])0+$/, "$1$2");
  const found = rows.map((row) =>
    Object.values(row)
      .map((value) => cell(String(value ?? "NULL")))
      .join("\t"),
  );
  const expected = result
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => line.split(/\t+/).map(cell).join("\t"));
  // Versions of DuckDB quote the bytes in a struct differently.
  const unquoted = (lines: string[]) =>
    lines.map((line) => line.replace(/'((?:\\\\x\w\w)+)'/g, "$1").replaceAll("\\\\", "\\")).sort();
  // The tests compare floats approximately.
  const rounded = (lines: string[]) =>
    isApproximate
      ? lines.map((line) => line.replace(/\d+\.\d+/g, (digits) => String(Math.fround(Number(digits)))))
      : lines;
  const problem = difference(unquoted(rounded(found)), unquoted(rounded(expected)));
  return problem === undefined ? ["queries give their recorded results"] : ["WRONG VALUE", problem];
}
