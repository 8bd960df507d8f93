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
import { FORMS } from "./forms.ts";
import { CALLS, DIFFERENCES, SESSION_CALLS, tableUnder } from "./guide-rows.ts";
import { SAMPLE_CALLS, SAMPLE_QUESTIONS, WITHOUT_FIXED_VALUES } from "./samples.ts";
import { FILES } from "./tables.ts";

const { vc, directory: root } = await startFixture();

describe("as one query, with daylight saving time", () => compareWithSpark(vc, "America/New_York", "auto"));

it("has Spark's answers to the generated calls of every entry, which samples.long.test.ts compares", () => {
  const answers: Record<string, unknown[]> = JSON.parse(
    readFileSync(new URL("sample-answers.json", import.meta.url), "utf8"),
  );
  expect(Object.keys(answers), "run npm run record functions").toEqual(Object.keys(SAMPLE_QUESTIONS));
  const answered = SAMPLE_CALLS.filter(({ inSpark }) =>
    answers[inSpark]?.some((value) => value !== "error" && value !== null),
  );
  const unanswered = Object.keys(SPARK_FUNCTIONS).filter((name) => !answered.some((call) => call.name === name));
  expect(unanswered.sort()).toEqual([...WITHOUT_FIXED_VALUES].sort());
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

  it.each([...CALLS, ...FORMS, ...Object.values(SESSION_CALLS)])("ports %s", async (python, code) => {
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
