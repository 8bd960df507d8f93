/** Compares the typed functions, the translator and the guide's rows with the answers that Spark gave to record.ts. */

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { DuckDBInstance } from "@duckdb/node-api";
import { describe, expect, it } from "vitest";
import { VolleyError } from "volley";
import * as F from "volley/sql";
import { SPARK_FUNCTIONS } from "../../../packages/sql/src/spark/function-table.ts";
import { startFixture } from "../fixture.ts";
import { ANSWERS, compareWithSpark, plain } from "./compare.ts";
import { AGGREGATES, QUERIES, SCALARS } from "./expressions.ts";
import { CALLS, DIFFERENCES, SESSION_CALLS, tableUnder } from "./guide-rows.ts";
import { FILES } from "./tables.ts";

const { vc, directory: root } = await startFixture();

describe("as one query, with daylight saving time", () => compareWithSpark(vc, "America/New_York", "auto"));

it("has a case for every entry of the table of functions, and for every typed function of one", () => {
  const cases = [...SCALARS, ...AGGREGATES, ...QUERIES];
  const strings = cases.map(([text]) => text.replace(/count\(distinct /, "count_distinct(")).join(" ");
  expect(Object.keys(SPARK_FUNCTIONS).filter((name) => !new RegExp(`\\b${name}\\(`).test(strings))).toEqual([]);
  const source = readFileSync(new URL("expressions.ts", import.meta.url), "utf8");
  const names = new Set(Object.keys(SPARK_FUNCTIONS).map((name) => name.replaceAll("_", "")));
  const typed = Object.keys(F).filter((name) => names.has(name.toLowerCase()));
  expect(typed.filter((name) => !new RegExp(`F\\.${name}\\b`).test(source))).toEqual([]);
});

describe("the guide for users of Spark", async () => {
  for (const [name, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  const session = await F.SqlSession.create(vc);
  const [df, other, names] = ["df", "other", "names"].map((name) => session.read.json(join(root, `${name}.json`)));
  df?.createOrReplaceTempView("df");
  const isNull = F.udf((text) => text === null, { args: ["varchar"], returns: "boolean" });
  const twice = F.udf((a) => (a === null ? 0 : 2 * a), { args: ["bigint"], returns: "bigint", passNulls: true });
  const legacyFile = join(root, "legacy.parquet");
  const instance = await DuckDBInstance.create();
  const metadata = "kv_metadata {'org.apache.spark.legacyDateTime': ''}";
  await (await instance.connect()).run(`copy (select date '1000-01-06' d) to '${legacyFile}' (${metadata})`);
  instance.closeSync();
  const path = join(root, "data.csv");
  const scope = { F, vc, session, df, other, names, root, path, legacyFile, isNull, twice, readdirSync };

  async function run(code: string): Promise<unknown> {
    const result = await new Function(...Object.keys(scope), `return (async () => ${code})()`)(...Object.values(scope));
    return plain(result instanceof F.DataFrame ? await result.collect() : result);
  }

  it.each([...CALLS, ...Object.values(SESSION_CALLS)])("ports %s", async (python, code) => {
    const [actual, expected] = [await run(code), ANSWERS[python]];
    const canonical = (row: unknown) => JSON.stringify(row, Object.keys(row as object).sort());
    const sorted = (rows: unknown) =>
      Array.isArray(rows) && !python.includes(".sort(")
        ? [...rows].sort((a, b) => (canonical(a) < canonical(b) ? -1 : 1))
        : rows;
    expect(expected).not.toBe("error");
    expect(sorted(actual)).toEqual(sorted(expected));
  });

  it.each(Object.entries(DIFFERENCES))("states the difference: %s", async (_, probes) => {
    for (const [[python, inSpark], [code, inVolley]] of probes) {
      expect.soft(ANSWERS[python], python).toEqual(inSpark);
      expect
        .soft(await run(code).catch((error: unknown) => (VolleyError.is(error) ? "error" : error)), code)
        .toEqual(inVolley);
    }
  });

  it("has a program for each difference, and a row for each program", () => {
    const namesUnder = (heading: string) => tableUnder(heading).map(([name]) => name);
    expect(Object.keys(DIFFERENCES).sort()).toEqual(namesUnder("DataFrames and files").sort());
    expect(namesUnder("Sessions, schemas and tables")).toEqual(expect.arrayContaining(Object.keys(SESSION_CALLS)));
  });
});
