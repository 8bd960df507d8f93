/** In Spark, a null inside a struct or a list is less than every other value. */

import { describe, expect, it } from "vitest";
import * as F from "volley/sql";
import { startFixture } from "../fixture.ts";

const { vc } = await startFixture();

describe.each(["auto", "always"] as const)("with distribute: %s", async (distribute) => {
  const session = await F.SqlSession.create(vc, { distribute });
  const prices = session.createDataFrame([
    { p: 99, id: 1 },
    { p: null, id: 2 },
    { p: 5, id: 3 },
  ]);
  prices.createOrReplaceTempView("t");

  it.each([
    ["select max(struct(p, id)).id v from t", [1]],
    ["select min(distinct struct(p, id)).id v from t", [2]],
    ["select max(if(id = 1, null, struct(p, id))).id v from t", [3]],
    ["select (max(struct(p, id)) filter (where id > 1)).id v from t", [3]],
    ["select (min(struct(p, id)) over (order by id)).id v from t order by id", [1, 2, 2]],
    ["select max(array(struct(array(p) as a, id)))[0].id v from t", [1]],
    ["select sort_array(collect_list(struct(p, id)), false).id v from t", [[1, 3, 2]]],
    ["select greatest(array(p), array(7), null)[0] v from t order by id", [99, 7, 7]],
    ["select least(struct(p as a), struct(7 as a)).a v from t order by 1", [null, 5, 7]],
    ["select id v from t where array(p) < array(7) order by v", [2, 3]],
    ["select id v from t where (p, id) >= (5, 3) order by v", [1, 3]],
    ["select id v from t order by struct(p, id)", [2, 3, 1]],
    ["select id v, array(p) p from t order by p desc", [1, 3, 2]],
    ["select * from (select id v, array(p) a from t) order by 2 limit 2", [2, 3]],
    ["select id % 2 v from t group by id % 2 order by max(id / 2) desc, id % 2", [1, 0]],
    ["select distinct id % 2 v from t order by v", [0, 1]],
    ["select (select max(b.id) from t b where b.id < a.id) v from t a order by a.id", [null, 1, 2]],
    [
      "select (select b.id from t b where b.id <= a.id order by array(b.p) limit 1) v from t a order by a.id",
      [1, 2, 2],
    ],
    [
      "select v from t a, lateral (select id v, array(p) k from t where id <= a.id order by k limit 1) order by v",
      [1, 2, 2],
    ],
    ["select listagg(int(id), '') within group (order by struct(p, id)) v from t", ["231"]],
    ["select listagg(int(id), '') within group (order by array(p) desc) v from t", ["132"]],
    ["select percentile_approx(string(p * 2), 1.0) v from t", [198]],
    ["select rank() over (order by array(p)) v from t order by id", [3, 1, 2]],
  ])("%s", async (text, expected) => {
    expect((await session.sparkSql(text).collect()).map(({ v }) => v)).toEqual(expected);
  });

  it.each(["select array(p) a from t order by all", "select array(p) a from t union select array(1) order by a"])(
    "refuses %s",
    async (text) => {
      await expect(session.sparkSql(text).collect()).rejects.toMatchObject({ code: "SQL_UNSUPPORTED" });
    },
  );

  it("has no percentile of nested values, like Spark", async () => {
    await expect(session.sparkSql("select percentile_approx(array(p), 0.5) from t").collect()).rejects.toThrow(
      "takes a number",
    );
  });

  it("orders the values of typed functions", async () => {
    const pairs = prices.select((c) => ({ s: F.struct({ p: c.p, id: c.id }) }));
    const sorted = [
      { p: null, id: 2 },
      { p: 5, id: 3 },
      { p: 99, id: 1 },
    ];
    expect(
      await pairs.agg((c) => ({ min: F.min(c.s), max: F.max(c.s), all: F.sortArray(F.collectList(c.s)) })).first(),
    ).toEqual({ min: sorted[0], max: sorted[2], all: sorted });
    expect((await pairs.orderBy("s").collect()).map(({ s }) => s)).toEqual(sorted);
  });

  it("finds the latest row per key, also in a pivot", async () => {
    const rows = prices.withColumn("k", (c) => c.id.mod(2));
    const latest = rows.groupBy("k").agg((c) => ({ v: F.max(F.struct({ p: c.p, id: c.id })).getField("id") }));
    expect((await latest.orderBy("k").collect()).map(({ v }) => v)).toEqual([2, 1]);
    const pivoted = rows
      .groupBy()
      .pivot("k", [1])
      .agg((c) => ({ v: F.min(F.struct({ p: c.p })) }));
    expect(Object.values((await pivoted.first()) ?? {})).toEqual([{ p: 5 }]);
  });

  it("still sorts by plain keys of every kind", async () => {
    const negated = F.udf((id) => -Number(id), { args: ["double"], returns: "double" });
    const ids = async (rows: F.DataFrame<{ id: number }>) => (await rows.collect()).map(({ id }) => id);
    expect(await ids(prices.orderBy((c) => negated(c.id)))).toEqual([3, 2, 1]);
    expect(await ids(prices.select("id").orderBy(() => F.expr`p`))).toEqual([2, 3, 1]);
    expect(await ids(prices.orderBy((c) => c.id.desc()).limit(2))).toEqual([3, 2]);
    const byId = F.Window.orderBy(F.monotonicallyIncreasingId());
    expect(await prices.withColumn("n", () => F.rowNumber().over(byId)).count()).toBe(3);
    const others = session.sql(`select id, (['b', 'A', 'C'])[id::int] collate nocase as c, (id::variant) as v,
      'x'::enum('x') as e, [id]::int[1] as a, map {id: 1} as m, id::json as j from t`);
    expect((await others.orderBy("e", "c", "a", "m", "j").select("id").collect()).map(({ id }) => id)).toEqual([
      2, 1, 3,
    ]);
    expect(await others.orderBy("a").select("id").first()).toEqual({ id: 1 });
  });

  it("sorts distinct rows by a selected expression, which Spark rejects", async () => {
    expect(await session.sparkSql("select distinct id % 2 v from t order by id % 2").collect()).toEqual([
      { v: 0 },
      { v: 1 },
    ]);
  });

  it("leaves DuckDB's order to session.sql", async () => {
    expect(await session.sql("select max({p: p, id: id}).id v from t").collect()).toEqual([{ v: 2 }]);
  });
});
