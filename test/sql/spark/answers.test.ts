/** Compares the typed functions, the translator and the guide's rows with the answers that Spark gave to record.ts. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { VolleyError } from "volley";
import * as F from "volley/sql";
import { SPARK_FUNCTIONS } from "../../../packages/sql/src/spark/function-table.ts";
import { startFixture } from "../fixture.ts";
import { AGGREGATES, type Expression, QUERIES, SCALARS } from "./expressions.ts";
import { CALLS, DIFFERENCES, tableUnder } from "./guide-rows.ts";
import { COLUMNS, FILES, ROWS, TIME_ZONES } from "./tables.ts";

const ANSWERS: Record<string, unknown> = JSON.parse(readFileSync(new URL("answers.json", import.meta.url), "utf8"));
const EXPRESSIONS_PER_QUERY = 20;
const { vc, directory: root } = await startFixture();

/** Returns a value in the form of the recorded ones. */
function plain(value: unknown): unknown {
  const replace = (_: string, item: unknown) => {
    if (typeof item !== "number") return item ?? null;
    return Number.isFinite(item) ? Number(item.toPrecision(12)) : String(item);
  };
  return JSON.parse(JSON.stringify(value, replace), (_, item) => (item === 0 ? 0 : item));
}

async function sessionWithTable(options: F.SqlOptions) {
  const session = await F.SqlSession.create(vc, options);
  const rows = ROWS.map(({ d, t, byName, ...others }) => ({
    ...others,
    d: d && new Date(d as string),
    t: t && new Date(t as string),
    byName: byName && new Map(Object.entries(byName)),
  }));
  const schema = Object.fromEntries(Object.entries(COLUMNS).map(([name, [, type]]) => [name, type]));
  const table = session.createDataFrame(options.distribute === "always" ? vc.parallelize(rows, 2) : rows, schema) as F.DataFrame;
  table.createOrReplaceTempView("t");
  return { session, table };
}

describe.each(TIME_ZONES.flatMap((zone) => (["auto", "always"] as const).map((mode) => [zone, mode] as const)))("in %s, with distribute %s", async (timeZone, distribute) => {
  const { session, table } = await sessionWithTable({ timeZone, distribute });
  const answerTo = (text: string) => plain(ANSWERS[`${timeZone}: ${text}`] ?? ANSWERS[text] ?? "not recorded");

  /** One query computes many expressions. If it fails, smaller ones find the culprit. */
  async function compare(cases: readonly Expression[], run: (cases: readonly Expression[]) => F.DataFrame): Promise<void> {
    const isSmall = cases.length <= EXPRESSIONS_PER_QUERY;
    const rows = isSmall ? await (async () => run(cases).collect())().catch((error: unknown) => String(error)) : "";
    if (typeof rows === "string" && cases.length > 1) {
      const size = isSmall ? Math.ceil(cases.length / 2) : EXPRESSIONS_PER_QUERY;
      for (let start = 0; start < cases.length; start += size) await compare(cases.slice(start, start + size), run);
      return;
    }
    for (const [index, [text]] of cases.entries())
      expect.soft(typeof rows === "string" ? rows : plain(rows.map((row) => row[`c${index}`])), text).toEqual(answerTo(text));
  }
  const list = (cases: readonly Expression[]) => cases.map(([text], index) => `${text} c${index}`).join(", ");
  const selection = (cases: readonly Expression[], c: unknown) =>
    Object.fromEntries(cases.map(([, typed], index) => [`c${index}`, typed!(c)]));
  const hasTyped = ([, typed]: Expression) => typed !== undefined;

  it("gives Spark's answers to SQL text", { timeout: 120_000 }, async () => {
    await compare(SCALARS, (cases) => session.sparkSql(`select ${list(cases)} from t order by id`));
    await compare(AGGREGATES, (cases) => session.sparkSql(`select ${list(cases)} from t group by k order by k`));
    for (const [text] of QUERIES) expect.soft(plain(await session.sparkSql(text).collect().catch(String)), text).toEqual(answerTo(text));
  });

  it("gives Spark's answers to typed functions", { timeout: 120_000 }, async () => {
    await compare(SCALARS.filter(hasTyped), (cases) => table.select((c) => ({ id: c.id!, ...selection(cases, c) })).orderBy("id"));
    await compare(AGGREGATES.filter(hasTyped), (cases) => table.groupBy("k").agg((c) => selection(cases, c)).orderBy("k"));
    for (const [text, typed] of QUERIES) if (typed) expect.soft(plain(await typed(table).collect()), text).toEqual(answerTo(text));
  });
});

it("has a case for every entry of the table of functions, and for every typed function of one", () => {
  const cases = [...SCALARS, ...AGGREGATES, ...QUERIES];
  const texts = cases.map(([text]) => text.replace(/count\(distinct /, "count_distinct(")).join(" ");
  expect(Object.keys(SPARK_FUNCTIONS).filter((name) => !new RegExp(`\\b${name}\\(`).test(texts))).toEqual([]);
  const source = readFileSync(new URL("expressions.ts", import.meta.url), "utf8");
  const names = new Set(Object.keys(SPARK_FUNCTIONS).map((name) => name.replaceAll("_", "")));
  const typed = Object.keys(F).filter((name) => names.has(name.toLowerCase()));
  expect(typed.filter((name) => !new RegExp(`F\\.${name}\\b|"${name}"`).test(source))).toEqual([]);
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
  const scope = { F, vc, session, df, other, names, root, path: join(root, "data.csv"), isNull, twice };

  async function run(code: string): Promise<unknown> {
    const result = await new Function(...Object.keys(scope), `return (async () => ${code})()`)(...Object.values(scope));
    return plain(result instanceof F.DataFrame ? await result.collect() : result);
  }

  it.each(CALLS)("ports %s", async (python, code) => {
    const [actual, expected] = [await run(code), ANSWERS[python]];
    const canonical = (row: unknown) => JSON.stringify(row, Object.keys(row as object).sort());
    const sorted = (rows: unknown) =>
      Array.isArray(rows) && !python.includes(".sort(") ? [...rows].sort((a, b) => (canonical(a) < canonical(b) ? -1 : 1)) : rows;
    expect(expected).not.toBe("error");
    expect(sorted(actual)).toEqual(sorted(expected));
  });

  it.each(Object.entries(DIFFERENCES))("states the difference: %s", async (_, probes) => {
    for (const [[python, inSpark], [code, inVolley]] of probes) {
      expect.soft(ANSWERS[python], python).toEqual(inSpark);
      expect.soft(await run(code).catch((error: unknown) => (VolleyError.is(error) ? "error" : error)), code).toEqual(inVolley);
    }
  });

  it("has a program for each difference that does not need old files or another machine", () => {
    const unchecked = tableUnder("DataFrames and files").map(([name = ""]) => name).filter((name) => !(name in DIFFERENCES));
    expect(unchecked).toEqual(["Parquet dates in the legacy calendar, before 1582-10-15", "A timestamp without a zone"]);
  });
});
