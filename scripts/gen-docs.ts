/**
 * `npm run docs`: generates ERRORS.md, WARNINGS.md, CONFIG.md and the `VolleyOptions` type from the error and option tables,
 * the charts and figures from the benchmark results, and the guide's tables of differences between routes.
 * It also fills in what `release.json` states. The files are committed, and a test fails if they are out of date.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { OPTIONS } from "@volley/driver/config/options.js";
import { ERRORS, type ErrorRow } from "@volley/engine/lib/errors.js";
import { memoryLimits, sizeExecutor, slotShareBytes } from "@volley/engine/lib/memory/executor-size.js";
import { WARNINGS, type WarningRow } from "@volley/engine/lib/warning-codes.js";
import * as sql from "volley/sql";
import { z } from "zod";
import { SPARK_FUNCTIONS } from "../packages/sql/src/spark/function-table.ts";
import { SYNONYMS } from "../packages/sql/src/spark/synonyms.ts";
import { OPTION_EXCEPTIONS } from "../test/data/schema/option-exceptions.ts";
import { DIFFERENCES } from "../test/data/schema/route-columns.ts";
import { benchmarkChart, frontPageChart, withScriptFigures, withSpeedFigures } from "./benchmark-chart.ts";
import { IDENTITY, withIdentity } from "./release/identity.mjs";
import { rootManifest } from "./release/root-package.mjs";
import { LIBRARIES, ROOT } from "./workspace.mjs";

/** The error codes of the core, followed by those in each library's `src/error-codes.ts`. */
const ALL_ERRORS: Record<string, ErrorRow> = { ...ERRORS };
for (const path of LIBRARIES.map((name) => join(ROOT, `packages/${name}/src/error-codes.ts`)).filter(existsSync))
  Object.assign(ALL_ERRORS, (await import(pathToFileURL(path).href)).ERROR_CODES);

const MEMORY_PAGE = "docs/internals/shuffle.md";

/** Returns the content of each generated file by its path. */
export function generatedDocs(): ReadonlyMap<string, string> {
  const results = readFileSync(join(ROOT, "bench/results/compare-1.md"), "utf8");
  const scripts = readFileSync(join(ROOT, "bench/results/scripts.md"), "utf8");
  const benchPage = withSpeedFigures(readFileSync(join(ROOT, "bench/README.md"), "utf8"), results);
  const identified = (path: string) => withIdentity(readFileSync(join(ROOT, path), "utf8"), IDENTITY);
  return new Map([
    ["package.json", rootManifest()],
    ["README.md", withScriptFigures(identified("README.md"), scripts, "")],
    ["bench/README.md", withScriptFigures(benchPage, scripts, "../")],
    ["SECURITY.md", identified("SECURITY.md")],
    ["docs/guide/getting-started.md", identified("docs/guide/getting-started.md")],
    ["docs/guide/CONFIG.md", configPage(OPTIONS)],
    ["docs/guide/ERRORS.md", errorsPage(ALL_ERRORS)],
    ["docs/guide/WARNINGS.md", warningsPage()],
    ["docs/guide/schemas.md", withRouteTables(readFileSync(join(ROOT, "docs/guide/schemas.md"), "utf8"))],
    [MEMORY_PAGE, withExecutorSizes(readFileSync(join(ROOT, MEMORY_PAGE), "utf8"))],
    ["docs/images/speed.svg", frontPageChart(scripts)],
    ["docs/libraries/spark-functions.md", sparkFunctionsPage()],
    ["docs/images/benchmarks.svg", benchmarkChart(results)],
    ["packages/driver/src/config/volley-options.ts", optionsType(OPTIONS)],
  ]);
}

/** Replaces the rows of the guide's tables of differences with those that the tests of the routes allow. */
function withRouteTables(page: string): string {
  const differences = DIFFERENCES.map(({ where, what }) => `| ${where} | ${cell(what)} |\n`);
  const exceptions = OPTION_EXCEPTIONS.map(({ direction, options, notIn, why }) => {
    const names = options.map((name) => `\`${name}\``).join(", ");
    return `| ${names} of ${direction === "read" ? "readers" : "writers"} | ${notIn.join(" and ")} | ${cell(why)} |\n`;
  });
  return page
    .replace(/(^\| Where \| Difference \|\n.*\n)(\|.*\n)*/m, (_, head) => head + differences.join(""))
    .replace(/(^\| Option \| Not in \| Why \|\n.*\n)(\|.*\n)*/m, (_, head) => head + exceptions.join(""));
}

/** Replaces the rows of the tables of executor sizes. */
function withExecutorSizes(page: string): string {
  const mebibytes = (bytes: number) => Math.round(bytes / 2 ** 20);
  const machines = ["1 1", "2 4", "4 2", "8 8", "16 16", "64 8", "64 256"].map((machine) => {
    const [cores = 1, gibibytes = 1] = machine.split(" ").map(Number);
    const size = sizeExecutor({ machineMiB: gibibytes * 1024, slots: { cores } });
    const { managedBytes } = memoryLimits(size, gibibytes * 1024);
    const shares = [managedBytes, slotShareBytes(size.slots, managedBytes)].map(mebibytes);
    return `| ${[cores, gibibytes, size.slots, size.memoryMiB, ...shares].join(" | ")} |\n`;
  });
  const budgets = [2048, 1024, 512, 256, 128].map((memoryMiB) => {
    const { managedBytes } = memoryLimits({ slots: 2, memoryMiB }, Number.POSITIVE_INFINITY);
    return `| ${memoryMiB} | ${mebibytes(managedBytes)} |\n`;
  });
  return page
    .replace(/(^\| cores \| memory, GiB \|.*\n.*\n)(\|.*\n)*/m, (_, head) => head + machines.join(""))
    .replace(/(^\| `executorMemoryMiB`, two slots \|.*\n.*\n)(\|.*\n)*/m, (_, head) => head + budgets.join(""));
}

function sparkFunctionsPage(): string {
  const methods = Object.getOwnPropertyNames(sql.Column.prototype).map((name) => `column.${name}`);
  const sorted = Object.entries(SPARK_FUNCTIONS).sort(([a], [b]) => (a < b ? -1 : 1));
  const entries = sorted.map(([name, { operands }]) => {
    const typed = [...Object.keys(sql), ...methods].find(
      (each) => each.replace(/^(column\.|create)/, "").toLowerCase() === name.replaceAll("_", ""),
    );
    const count = [...new Set(operands)].join("–").replace("–Infinity", "+");
    const names = [name, ...[...SYNONYMS.keys()].filter((synonym) => SYNONYMS.get(synonym) === name)];
    const otherName = typed === undefined || typed === name ? "" : `, \`${typed}\``;
    return `\`${names.join("`/`")}\`${typed === undefined ? "†" : ""} (${count}${otherName})`;
  });
  const letters = [...new Set(entries.map((entry) => entry[1]))];
  const lines = letters.map((letter) => `- ${entries.filter((entry) => entry[1] === letter).join(", ")}\n`);
  return `# Spark's functions

<!-- Generated by \`npm run docs\` from packages/sql/src/spark/function-table.ts. -->

Each function has its name in Spark's SQL, its number of operands, and its typed name if that differs. Those marked † exist only in SQL text.
[Spark's functions and SQL text](spark-sql.md) has examples and the rules.

${lines.join("")}`;
}

const BLAME: Readonly<Record<ErrorRow["blame"], string>> = {
  user: "the script",
  data: "the data",
  engine: "Volley",
  environment: "the machine or the network",
};

function errorsPage(errors: Readonly<Record<string, ErrorRow>>): string {
  const rows = Object.entries(errors).map(
    ([code, row]) =>
      `| <a id="${code.toLowerCase()}"></a>\`${code}\` | ${cell(row.doc)} | ${BLAME[row.blame]} | ${row.retry ? "yes" : "no"} |`,
  );
  return `# Errors

<!-- Generated by \`npm run docs\` from errors.ts and warning-codes.ts in packages/engine/src/lib. -->

Every error that Volley throws or rejects with is a \`VolleyError\` with one of these codes in \`code\`. Compare codes, not messages: messages may
change. If a user function threw, \`cause\` is the original error. "Retried" says whether the scheduler retries a task that failed with this code.

| code | meaning | caused by | retried |
|---|---|---|---|
${rows.join("\n")}

## Wrong answers that Volley refuses

Volley has seen that the answer would be wrong, or that the program has two meanings. The action fails before it commits
output, and is not retried. The message shows what to write instead. After a false alarm, the option
[\`warnings\`](testing.md#turning-warnings-into-errors) can lower such an error to a warning. These codes are
[experimental](releases.md#what-is-experimental).

${conditionsTable("error")}
`;
}

function conditionsTable(kind: WarningRow["kind"]): string {
  const rows = Object.entries<WarningRow>(WARNINGS)
    .filter(([, row]) => row.kind === kind)
    .map(([code, row]) => `| <a id="${code.toLowerCase()}"></a>\`${code}\` | ${cell(row.doc)} |`);
  return ["| code | meaning and remedy |", "|---|---|", ...rows].join("\n");
}

function warningsPage(): string {
  return `# Warnings

<!-- Generated by \`npm run docs\` from packages/engine/src/lib/warning-codes.ts. -->

Every warning ends with one of these codes, and listeners find it in the \`code\` of a \`log\` event.
The option [\`warnings\`](testing.md#turning-warnings-into-errors) ignores a warning, or makes it an error.
\`"strict"\` is stable, but the individual codes are [experimental](releases.md#what-is-experimental).
A wrong answer is never only a warning: it is [an error](ERRORS.md#wrong-answers-that-volley-refuses).

## Losses that the program asked for

\`warnings: "strict"\` makes all of these errors.

${conditionsTable("loss")}

## Advice

These are errors only if the option names them.

${conditionsTable("advice")}

## Background events

These cannot fail an action. With \`"error"\`, they are logged at the level \`error\`.

${conditionsTable("background")}
`;
}

interface OptionDoc {
  readonly schema: z.ZodType;
  readonly default: unknown;
  readonly env?: string;
  readonly doc: string;
}

function configPage(options: Readonly<Record<string, OptionDoc>>): string {
  const rows = Object.entries(options).map(([name, option]) => {
    const fallback = option.default === undefined ? "" : `\`${JSON.stringify(option.default)}\``;
    const env = option.env === undefined ? "" : `\`${option.env}\``;
    return `| \`${name}\` | ${cell(valuesOf(z.toJSONSchema(option.schema) as JsonSchema))} | ${cell(fallback)} | ${env} | ${cell(option.doc)} |`;
  });
  return `# Options

<!-- Generated by \`npm run docs\` from packages/driver/src/config/options.ts. -->

The options of \`VolleyContext.create({ ... })\`. A value passed in the call overrides the environment variable, which overrides the default. An unknown name or an invalid value is
an error (\`INVALID_OPTION\`).

| option | values | default | environment variable | meaning |
|---|---|---|---|---|
${rows.join("\n")}
`;
}

/** Writes the options type out in full, because editors show no documentation for a type inferred from the table. */
function optionsType(options: Readonly<Record<string, OptionDoc>>): string {
  const members = Object.entries(options).map(([name, option]) => {
    const fallback = option.default === undefined ? "" : ` Default: \`${JSON.stringify(option.default)}\`.`;
    const mark = /\bexperimental\b/.test(option.doc) ? " @experimental" : "";
    return `  /** ${option.doc}${fallback}${mark} */\n  readonly ${name}?: ${typeOf(z.toJSONSchema(option.schema) as JsonSchema)} | undefined;`;
  });
  return `/** Generated by \`npm run docs\` from the table in options.ts. */

import type { WarningCode } from "@volley/engine/lib/warning-codes.js";

/** The options of \`VolleyContext.create\`. docs/guide/CONFIG.md also lists their environment variables. */
export interface VolleyOptions {
${members.join("\n")}
}
`;
}

function typeOf(json: JsonSchema): string {
  if (json.anyOf !== undefined) return json.anyOf.map(typeOf).join(" | ");
  if (Array.isArray(json.type)) return json.type.join(" | ");
  if (json.enum !== undefined) return json.enum.map((value) => JSON.stringify(value)).join(" | ");
  if (json.items !== undefined) return `readonly (${typeOf(json.items)})[]`;
  if (json.properties !== undefined) {
    const fields = Object.entries(json.properties).map(([name, field]) =>
      json.required?.includes(name) ? `${name}: ${typeOf(field)}` : `${name}?: ${typeOf(field)} | undefined`,
    );
    return `{ ${fields.join("; ")} }`;
  }
  if (json.additionalProperties && json.propertyNames?.enum?.join() === Object.keys(WARNINGS).join())
    return `Partial<Record<WarningCode, ${typeOf(json.additionalProperties)}>>`;
  if (json.additionalProperties) return `Record<string, ${typeOf(json.additionalProperties)}>`;
  return json.type === "integer" ? "number" : (json.type ?? "unknown");
}

interface JsonSchema {
  readonly required?: readonly string[];
  readonly type?: string;
  readonly enum?: readonly unknown[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly additionalProperties?: JsonSchema | false;
  readonly propertyNames?: JsonSchema;
  readonly items?: JsonSchema;
  readonly anyOf?: readonly JsonSchema[];
}

/** Describes a schema in words, for example `integer, 1 to 100`. */
function valuesOf(json: JsonSchema): string {
  if (json.anyOf !== undefined) return json.anyOf.map(valuesOf).join(", or ");
  if (json.enum !== undefined) return json.enum.map((value) => `\`${JSON.stringify(value)}\``).join(" or ");
  if (json.properties !== undefined) return `object: ${Object.keys(json.properties).join(", ")}`;
  if (json.type === "integer") return `integer, ${json.minimum} to ${json.maximum}`;
  return json.type ?? "any value";
}

/** Escapes text for a cell of a Markdown table. */
function cell(text: string): string {
  return text.replaceAll("|", "\\|").replaceAll("\n", " ");
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  for (const [path, text] of generatedDocs()) {
    mkdirSync(dirname(join(ROOT, path)), { recursive: true });
    writeFileSync(join(ROOT, path), text);
    console.log(`wrote ${path}`);
  }
}
