/** In Spark, maps with the same entries are one key, whatever the order of the entries. */

import { join } from "node:path";
import { describe, expect, it } from "vitest";
import * as F from "volley/sql";
import { startFixture } from "../fixture.ts";

const { vc, directory } = await startFixture();

describe.each(["auto", "always"] as const)("with distribute: %s", async (distribute) => {
  const session = await F.SqlSession.create(vc, { distribute });
  const path = join(directory, distribute);
  await session.sql`select id, m, case when m is not null then {maps: [map {'k': m}]} end s
    from (values (1, map {'a': 1, 'b': 2}), (2, map {'b': 2, 'a': 1}), (3, map {'a': 2}), (4, null)) t(id, m)`.write.parquet(
    path,
  );
  const rows = session.read.parquet<{ id: number; m: Map<string, number>; s: object }>(path);
  rows.createOrReplaceTempView("t");

  it.each(["m", "s"] as const)("ignores the order of the entries in %s", async (key) => {
    expect(await rows.select(key).distinct().count()).toBe(3);
    expect(
      await rows
        .dropDuplicates(key)
        .where((c) => c[key].isNull())
        .count(),
    ).toBe(1);
    const groups = await rows
      .groupBy(key)
      .agg((c) => ({ ids: F.sum(c.id) }))
      .orderBy("ids")
      .collect();
    expect(groups.map(({ ids }) => ids)).toEqual([3, 3, 4]);
    const counts = session.sparkSql(`select count(distinct ${key}) a, count(distinct ${key}, id > 0) b from t`);
    expect(await counts.first()).toEqual({ a: 2, b: 2 });
    expect(await session.sparkSql(`select size(collect_list(distinct ${key})) n from t`).first()).toEqual({ n: 2 });
  });

  it.each([
    "select distinct m from t",
    "select count(*) from t group by s",
    "select m, count(*) from t group by 1",
    "select m, count(*) from t group by all",
    "select (select count(*) from (select distinct m from t b where b.id <= a.id)) from t a",
  ])("refuses %s", async (text) => {
    await expect(async () => session.sparkSql(text).collect()).rejects.toMatchObject({ code: "SQL_UNSUPPORTED" });
  });

  it("still groups by other keys", async () => {
    expect(await session.sparkSql("select id % 2 k, first(m) from t group by k").count()).toBe(2);
  });
});
