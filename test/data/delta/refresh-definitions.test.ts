/** `refresh` compares the calls that have built a query. It must notice every change in them, and nothing else. */

import { expect, it } from "vitest";
import * as F from "volley/sql";
import { startFixture } from "../formats/kit.ts";

const { vc, newPath } = await startFixture();
const session = await F.SqlSession.create(vc);
const [path, otherPath] = [newPath(), newPath()];
await session.sql("select range as id, range % 2 as n from range(4)").write.delta(path);
await session.sql("select range as id, range % 2 as n from range(2)").write.delta(otherPath);
const [rows, other] = [path, otherPath].map((each) => session.read.delta<{ id: number; n: number }>(each)) as [
  Rows,
  Rows,
];

type Rows = F.DataFrame<{ id: number; n: number }>;

function overViews(third: Rows) {
  for (const [name, view] of Object.entries({ a: rows, b: other, c: third })) view.createOrReplaceTempView(name);
  return session.sql("from a union all from b union all from c");
}

/** Each builds one query for 0, and for 1 another with the same columns. */
const QUERIES: Record<string, (n: number) => F.DataFrame<object>> = {
  "a captured value": (n) => rows.where((c) => c.id.gt(n)),
  "a method": (n) => rows.where((c) => (n ? c.id.gt(1).and(c.n.eq(0)) : c.id.gt(1).or(c.n.eq(0)))),
  "a function": (n) => rows.groupBy("n").agg((c) => ({ id: (n ? F.min : F.max)(c.id) })),
  "a list that is modified afterwards": (n) => {
    const values = [n];
    const query = rows.where((c) => c.id.isin(values));
    values[0] = 7;
    return query;
  },
  "a Date": (n) => rows.withColumn("at", () => F.lit(new Date(n))),
  "a value of Temporal": (n) => rows.withColumn("at", () => F.lit(Temporal.PlainDate.from(`202${n}-01-01`))),
  "the order in a window": (n) =>
    rows.withColumn("at", (c) => F.rowNumber().over(F.Window.orderBy(n ? c.id.desc() : c.id.asc()))),
  "the body of a lambda": (n) => rows.withColumn("all", (c) => F.transform(F.array(c.id), (id) => id.plus(n))),
  "the kind of a lambda": (n) => rows.where((c) => (n ? F.exists : F.forall)(F.array(c.id, c.n), (id) => id.gt(1))),
  "the condition of a join": (n) => rows.join(other, (a, b) => a.id.eq(n ? b.id : b.n), "semi"),
  "the type of a join": (n) => rows.join(other, "id", n ? "semi" : "anti"),
  "the side of an input": (n) => (n ? rows.except(other) : other.except(rows)),
  "the last of several inputs": (n) => rows.union(other, n ? rows : other),
  "a step inside transform": (n) => rows.transform((frame) => frame.where((c) => c.id.gt(n))),
  "an option": (n) => rows.dropna({ thresh: n + 2 }),
  "a parameter": (n) => session.sql`from ${rows} where id > ${n}`,
  "an identifier": (n) => session.sql`from ${rows} where ${F.identifier(n ? "id" : "n")} > 1`,
  "a value in sparkExpr": (n) => rows.where((c) => F.sparkExpr<boolean>`${c.id} > ${n}`),
  "the text of expr": (n) => rows.where(() => (n ? F.expr<boolean>`id > 1` : F.expr<boolean>`id > 2`)),
  "what a view stands for": (n) => overViews(n ? rows : other),
  "the query of a view": (n) => {
    rows.where((c) => c.id.gt(n)).createOrReplaceTempView("some");
    return session.table("some");
  },
};

it.each(Object.entries(QUERIES))("notices a change of %s", async (_what, queryOf) => {
  const table = F.DeltaTable.forPath(session, newPath());
  const outcomes = [];
  for (const n of [0, 0, 1]) {
    const { reason, mode } = await table.refresh(queryOf(n));
    outcomes.push(reason ?? mode);
  }
  expect(outcomes).toEqual(["created", "unchanged", "definition"]);
});

it("notices a new column of a pivot that the result does not show", async () => {
  const [input, table] = [newPath(), F.DeltaTable.forPath(session, newPath())];
  const refreshWith = async (id: number, kind: string) => {
    await session.createDataFrame([{ id, kind }]).write.delta(input, { mode: "append" });
    const counts = session.read.delta(input).groupBy("id").pivot("kind").count();
    return table.refresh(counts.unpivot("id", null, "kind", "count"), { by: "id" });
  };
  await refreshWith(1, "a");
  expect(await refreshWith(2, "b")).toMatchObject({ mode: "full" });
});
