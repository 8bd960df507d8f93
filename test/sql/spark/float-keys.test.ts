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
])("refuses %s", async (text) => {
  await expect(session.sparkSql(text).collect()).rejects.toMatchObject(REFUSED);
});

it("refuses the intersection of such DataFrames, and leaves session.sql alone", async () => {
  const both = session.sparkSql("select float(19.99) v").intersect(session.sparkSql("select 19.99 v"));
  await expect(both.collect()).rejects.toMatchObject(REFUSED);
  expect(await session.sql("select 19.99::float v intersect select 19.99").count()).toBe(1);
});
