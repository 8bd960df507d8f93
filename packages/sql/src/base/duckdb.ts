/** Loads DuckDB, which is an optional peer dependency, and converts its errors. */

import type * as DuckDB from "@duckdb/node-api";
import type * as NodeBindings from "@duckdb/node-bindings";
import { type ErrorCode, VolleyError } from "volley";
import { requirePeer } from "volley/extend";
import { nullValueHint, requireFromPeer } from "volley/internal";
import { queryTooDeep } from "./limits.js";

const PACKAGE = "@duckdb/node-api";

/** The version is exact because the form of DuckDB's plans is not a stable interface. See docs/internals/duckdb.md. */
const VERSION = "2.0.1-r.2";

/** The settings of every instance: one thread, and no extensions other than the built-in ones. */
export const BASE_SETTINGS = {
  threads: "1",
  // With background threads, a COPY that fails or is cancelled while a write is in progress can deadlock.
  async_threads: "0",
  autoinstall_known_extensions: "false",
  autoload_known_extensions: "false",
  enable_external_file_cache: "false",
} as const;

/**
 * The optimizers that give wrong answers, which no connection may use. With two threads, this one keeps the wrong row for
 * `row_number() OVER (...) = 1` if the sort key has nulls.
 */
export const FAULTY_OPTIMIZERS = "top_n_window_elimination";

const TRUNCATED = "system.main.date_trunc(part, value)";
const IS_BELOW_A_DAY = "system.main.date_trunc(part, TIMESTAMP '2000-01-01 23:59:59') > TIMESTAMP '2000-01-01'";

/**
 * The statements that prepare an instance for queries. DuckDB turns a comparison of `date_trunc` into a range of its
 * argument, which is wrong for a DATE and a part below a day. There, `greatest` hides the call from that rule. The
 * condition is constant, so all other calls are optimized as before.
 */
export const CORRECTED_FUNCTIONS = ["date_trunc", "datetrunc"]
  .map(
    (name) => `CREATE MACRO ${name}(part, value) AS
      CASE WHEN typeof(value) = 'DATE' AND ${IS_BELOW_A_DAY} THEN greatest(${TRUNCATED}) ELSE ${TRUNCATED} END`,
  )
  .join("; ");

/** Begins the text of a call of `error()` by which a generated query rejects a row with INVALID_DATA. */
export const INVALID_DATA_MARK = "[INVALID_DATA] ";

/** Begins the text whose cast to BOOLEAN is how a generated expression fails. The rest of that text is the message. */
export const FAILURE_MARK = "[SQL_EXECUTION] ";

/** Follows FAILURE_MARK if the failure is the condition DEFAULT_IGNORED. */
export const DEFAULT_IGNORED_MARK = "[DEFAULT_IGNORED] ";

export type Bindings = typeof NodeBindings;

let api: typeof DuckDB | undefined;
let bindings: Bindings | undefined;

/** @throws PACKAGE_UNAVAILABLE */
export function duckdb(): typeof DuckDB {
  duckdbBindings();
  // The build bundles this call. See scripts/patches/duckdb.mjs.
  api ??= require("@duckdb/node-api") as typeof DuckDB;
  return api;
}

/**
 * Returns the addon, which has the functions of the C API.
 *
 * @throws PACKAGE_UNAVAILABLE
 */
export function duckdbBindings(): Bindings {
  bindings ??= loadAddon();
  return bindings;
}

function loadAddon(): Bindings {
  const missing = (problem: string, cause?: unknown) =>
    new VolleyError(
      "PACKAGE_UNAVAILABLE",
      `volley/sql needs ${PACKAGE} ${VERSION} on the driver and on every executor, but ${problem}. ` +
        `Install it with: npm install --save-exact ${PACKAGE}@${VERSION}`,
      { cause },
    );
  let version: string;
  try {
    version = requirePeer<{ version: string }>(`${PACKAGE}/package.json`, "volley/sql").version;
    if (version === VERSION) return requireFromPeer<Bindings>(PACKAGE, "@duckdb/node-bindings");
  } catch (error) {
    // The scheduler moves the task to another executor.
    if (VolleyError.is(error) && error.details.isOtherPlatform === true) throw error;
    const cause = VolleyError.is(error) ? error.cause : error;
    if (!String(cause).includes("libduckdb")) throw missing("it cannot be loaded", cause);
    const advice = 'In Next.js, set outputFileTracingIncludes: { "/*": ["./node_modules/@duckdb/node-bindings-*/**"] }';
    throw new VolleyError("PACKAGE_UNAVAILABLE", `the deployment has left out DuckDB's library libduckdb. ${advice}`, {
      cause,
    });
  }
  throw missing(`version ${version} is installed`);
}

/** Splits the message of a DuckDB error into its kind, such as "Binder", and the text without the quoted query. */
export function parseError(error: unknown): { kind: string; text: string } {
  const message = error instanceof Error ? error.message : String(error);
  const [, kind = "", text = message] = /^(?:Fail[^:]*: )?([\w ]+?) Error: (.*)$/s.exec(message) ?? [];
  const [, marked] = /^Could not convert string '\[SQL_EXECUTION\] (.*?)' to BOOL/s.exec(text) ?? [];
  return { kind, text: marked ?? text.replace(/\s*\nLINE \d+:.*$/s, "").trim() };
}

/** DuckDB's own advice is a SET, which a query cannot run. */
export const TOO_DEEP = /^Max(imum)? (expression|tree) depth/;

const PLANNING_CODES: Readonly<Record<string, ErrorCode>> = {
  Parser: "SQL_PARSE",
  Permission: "SQL_UNSUPPORTED",
  "Not implemented": "SQL_UNSUPPORTED",
  Conversion: "SQL_EXECUTION",
  "Out of Range": "SQL_EXECUTION",
};

/** Converts an error that DuckDB threw while it parsed, bound or optimized a query. */
export function planningError(error: unknown): VolleyError {
  if (VolleyError.is(error)) return error;
  const { kind, text } = parseError(error);
  if (TOO_DEEP.test(text)) return queryTooDeep();
  const code = PLANNING_CODES[kind] ?? "SQL_ANALYSIS";
  // DuckDB suggests its own catalog tables, which are not views of the session.
  const message = /^Table with name .* does not exist/.test(text)
    ? `${text.split("!")[0]}. Create it with createOrReplaceTempView, or give the session the option warehouse`
    : text;
  return new VolleyError(code, message);
}

/** Converts an error that DuckDB threw while it ran a fragment. */
export function executionError(error: unknown): VolleyError {
  if (VolleyError.is(error)) return error;
  const { kind, text } = parseError(error);
  if (TOO_DEEP.test(text)) return queryTooDeep();
  if (text.startsWith(INVALID_DATA_MARK)) return new VolleyError("INVALID_DATA", text.slice(INVALID_DATA_MARK.length));
  if (text.startsWith(DEFAULT_IGNORED_MARK))
    return new VolleyError("DEFAULT_IGNORED", text.slice(DEFAULT_IGNORED_MARK.length));
  // DuckDB limits its spills to the free space of their disk, and reports that limit as one of memory.
  if (kind === "Out of Memory" && text.startsWith("failed to offload"))
    return new VolleyError(
      "OUTPUT_FAILED",
      "the disk has no space for the temporary files of a query. Free some, or choose another disk with localDir (on a cluster host, --dir)",
      { details: { isHostFault: true } },
    );
  if (kind === "Out of Memory") {
    const advice = "Raise executorMemoryMiB or shufflePartitions, use fewer slots, or lower maxPartitionBytes";
    return new VolleyError("OUT_OF_MEMORY", `DuckDB ran out of memory: ${text.split("\n")[0]}. ${advice}`);
  }
  if (kind === "IO") return new VolleyError("OUTPUT_FAILED", `a temporary file of a query failed: ${text}`);
  if (["Parser", "Binder", "Catalog", "INTERNAL", "FATAL"].includes(kind)) {
    return new VolleyError("INTERNAL", `DuckDB rejected a query fragment: ${kind} Error: ${text}`);
  }
  // These parts quote the fragment, whose columns have generated names, or suggest settings that a query cannot change.
  const message = text
    .replace(/ when casting from source column \S+/, "")
    .replace(/ in expression .*?(?=\. Use TRY|$)/s, "")
    .replace(/(?:\s*Use "SET |, or SET ).*/s, "");
  return new VolleyError("SQL_EXECUTION", message + nullValueHint(message));
}
