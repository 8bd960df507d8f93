import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import type { VolleyContext } from "volley";
import * as F from "volley/sql";
import { AGGREGATES, type Expression, QUERIES, SCALARS } from "./expressions.ts";
import { COLUMNS, ROWS } from "./tables.ts";

export const ANSWERS: Record<string, unknown> = JSON.parse(
  readFileSync(new URL("answers.json", import.meta.url), "utf8"),
);
const EXPRESSIONS_PER_QUERY = 20;

/** Returns a value in the form of the recorded ones. */
export function plain(value: unknown): unknown {
  const replace = (_: string, item: unknown) => {
    if (typeof item !== "number") return item ?? null;
    return Number.isFinite(item) ? Number(item.toPrecision(12)) : String(item);
  };
  return JSON.parse(JSON.stringify(value, replace), (_, item) => (item === 0 ? 0 : item));
}

export async function sessionWithTable(vc: VolleyContext, options: F.SqlOptions) {
  const session = await F.SqlSession.create(vc, options);
  const rows = ROWS.map(({ d, t, byName, ...others }) => ({
    ...others,
    d: d && new Date(d as string),
    t: t && new Date(t as string),
    byName: byName && new Map(Object.entries(byName)),
  }));
  const schema = Object.fromEntries(Object.entries(COLUMNS).map(([name, [, type]]) => [name, type]));
  const table = session.createDataFrame(
    options.distribute === "always" ? vc.parallelize(rows, 2) : rows,
    schema,
  ) as F.DataFrame;
  table.createOrReplaceTempView("t");
  return { session, table };
}

/** Defines the tests of all expressions and queries for one kind of session. */
export async function compareWithSpark(
  vc: VolleyContext,
  timeZone: string,
  distribute: "auto" | "always",
): Promise<void> {
  const { session, table } = await sessionWithTable(vc, { timeZone, distribute });
  const answerTo = (text: string) => plain(ANSWERS[`${timeZone}: ${text}`] ?? ANSWERS[text] ?? "not recorded");

  /** One query computes many expressions. If it fails, smaller ones find the culprit. */
  async function compare(
    cases: readonly Expression[],
    run: (cases: readonly Expression[]) => F.DataFrame,
  ): Promise<void> {
    const isSmall = cases.length <= EXPRESSIONS_PER_QUERY;
    const rows = isSmall ? await (async () => run(cases).collect())().catch((error: unknown) => String(error)) : "";
    if (typeof rows === "string" && cases.length > 1) {
      const size = isSmall ? Math.ceil(cases.length / 2) : EXPRESSIONS_PER_QUERY;
      for (let start = 0; start < cases.length; start += size) await compare(cases.slice(start, start + size), run);
      return;
    }
    for (const [index, [text]] of cases.entries())
      expect
        .soft(typeof rows === "string" ? rows : plain(rows.map((row) => row[`c${index}`])), text)
        .toEqual(answerTo(text));
  }
  const list = (cases: readonly Expression[]) => cases.map(([text], index) => `${text} c${index}`).join(", ");
  const selection = (cases: readonly Expression[], c: unknown) =>
    Object.fromEntries(cases.map(([, typed], index) => [`c${index}`, typed!(c)]));
  const hasTyped = ([, typed]: Expression) => typed !== undefined;

  it("gives Spark's answers to SQL text", { timeout: 600_000 }, async () => {
    await compare(SCALARS, (cases) => session.sparkSql(`select ${list(cases)} from t order by id`));
    await compare(AGGREGATES, (cases) => session.sparkSql(`select ${list(cases)} from t group by k order by k`));
    for (const [text] of QUERIES)
      expect.soft(plain(await session.sparkSql(text).collect().catch(String)), text).toEqual(answerTo(text));
  });

  it("gives Spark's answers to typed functions", { timeout: 120_000 }, async () => {
    await compare(SCALARS.filter(hasTyped), (cases) =>
      table.select((c) => ({ id: c.id!, ...selection(cases, c) })).orderBy("id"),
    );
    await compare(AGGREGATES.filter(hasTyped), (cases) =>
      table
        .groupBy("k")
        .agg((c) => selection(cases, c))
        .orderBy("k"),
    );
    for (const [text, typed] of QUERIES)
      if (typed) expect.soft(plain(await typed(table).collect()), text).toEqual(answerTo(text));
  });
}
