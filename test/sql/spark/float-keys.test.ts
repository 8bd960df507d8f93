/** Spark compares a FLOAT with a DECIMAL as doubles, so the FLOAT 19.99 does not equal the DECIMAL 19.99. */

import { expect, it } from "vitest";
import * as F from "volley/sql";
import { startFixture } from "../fixture.ts";

const { vc } = await startFixture();
const session = await F.SqlSession.create(vc);
const REFUSED = { code: "SQL_UNSUPPORTED", message: expect.stringContaining("Cast both to double") };

it.each([
  ["select 1 where float(19.99) in (select 19.99)", 0],
  ["select 1 where 19.99 in (select float(19.99))", 0],
  ["select 1 where float(19.99) not in (select 19.99)", 1],
  ["select 1 where float(0.5) in (select col1 from values (0.5), (1.5))", 1],
  ["select 1 from range(3) a where id in (select b.id from range(2) b where b.id = a.id)", 2],
  ["select id % 2 from range(3) group by id % 2 having count(*) in (select max(id) from range(3))", 1],
  ["select 1 where '2024-01-01' in (select date '2024-01-01')", 1],
  ["select k from (select 1 k, float(1) v) join (select 1 k, 1.0 v) using (k)", 1],
  ["select 1 where (float(19.99), 1) in (select 19.99, 1)", 0],
  ["select 1 where (1, 19.99) in (select 1, float(19.99))", 0],
  ["select 1 where (float(0.5), 'a') in (select 0.5, 'a')", 1],
  ["select 1 where (float(19.99), 1) in ((19.99, 1), (2.5, 2))", 0],
  ["select 1 where float(16777216) in (select 16777217)", 0],
  ["select 1 where (16777217L, 1) in (select float(16777216), 1)", 0],
  ["select 1 where array_contains(array(float(16777216)), 16777217)", 1],
  ["select 1 where array_contains(array(19.99), float(19.99))", 0],
  ["select 1 from range(2) a where float(19.99) in (select 19.99 from range(2) b where b.id = a.id)", 0],
  ["select 1 from range(2) a where exists (select id from range(1) where id = a.id union select 5L where false)", 1],
  ["select double(float(19.99)) intersect select double(19.99)", 0],
])("%s", async (text, count) => {
  expect(await session.sparkSql(text).collect()).toHaveLength(count);
});

it.each([
  "select * from (select float(19.99) v) join (select 19.99 v) using (v)",
  "select * from (select 19.99 v) natural join (select float(19.99) v)",
  "select float(19.99) v intersect select 19.99",
  "select 19.99 v except select float(19.99)",
  "select 19.99 v union select float(19.99)",
  "select 16777217 v intersect select float(16777216)",
  "select * from (select float(16777216) v) join (select 16777217L v) using (v)",
  "select 1 where array(float(19.99)) = array(19.99)",
  "select 1 from range(2) a where exists (select float(19.99) from range(1) where id = a.id intersect select 19.99)",
  "select 1 from range(2) a, lateral (select 19.99 union select float(a.id))",
  "select 1 from range(2) a join range(2) b on exists (select float(a.id + b.id) except select 19.99)",
])("refuses %s", async (text) => {
  await expect(session.sparkSql(text).collect()).rejects.toMatchObject(REFUSED);
});

it("combines such DataFrames as doubles, and leaves session.sql alone", async () => {
  const frame = (text: string) => session.sparkSql(`select ${text} v`);
  const values = async (rows: F.DataFrame) => (await rows.orderBy("v").collect()).map(({ v }) => v);
  const float = frame("float(19.99)");
  expect(await values(float.intersect(frame("19.99")))).toEqual([]);
  expect(await values(float.union(frame("19.99")))).toEqual([Math.fround(19.99), 19.99]);
  expect(await values(frame("1Y").union(frame("16777217")).union(float))).toEqual([1, Math.fround(19.99), 16777217]);
  expect(await values(float.join(frame("16777217"), "v", "full"))).toEqual([Math.fround(19.99), 16777217]);
  await expect(frame("array(float(1))").union(frame("array(19.99)")).collect()).rejects.toMatchObject(REFUSED);
  expect(await session.sql("select 19.99::float v intersect select 19.99").count()).toBe(1);
});
