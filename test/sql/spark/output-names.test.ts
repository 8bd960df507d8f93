/** GROUP BY ALL, and the names in ORDER BY and HAVING that can mean several columns. */

import { expect, it } from "vitest";
import * as F from "volley/sql";
import { startFixture } from "../fixture.ts";

const { vc } = await startFixture();
const session = await F.SqlSession.create(vc);

it.each([
  ["select 7 v from range(3) group by all", [7]],
  ["select 7 v from range(3) group by all order by v", [7]],
  ["select 7 k, count(*) v from range(3) group by all", [3]],
  ["select 7 k, count(*) v from range(0) group by all", []],
  ["select count(*) v from range(0) group by all", [0]],
  ["select id % 2 k, sum(id) v from range(4) group by all having v > 2", [4]],
])("%s", async (text, expected) => {
  expect((await session.sparkSql(text).collect()).map(({ v }) => v)).toEqual(expected);
});

it.each([
  "select id k, 7 id from range(3) group by all having id > 1",
  "select * from (select id, 7 id from range(3) order by id desc limit 1)",
  "select 'id' from range(3) group by all having id > 0",
])("refuses %s", async (text) => {
  await expect(session.sparkSql(text).collect()).rejects.toMatchObject({ code: "SQL_UNSUPPORTED" });
});
