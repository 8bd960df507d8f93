/** Spark infers no dates from JSON, and sorts the fields by name. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import * as F from "volley/sql";
import { warningsOf } from "../../kit/warnings.ts";
import { startFixture } from "../fixture.ts";

const { vc, directory } = await startFixture();
const session = await F.SqlSession.create(vc);
const ORDER = {
  day: "2024-03-10",
  at: "2024-03-10T01:30:00.250Z",
  lines: [{ price: 1.5, n: 2 }],
  Z: "12:00:00",
  none: null,
};
const path = join(directory, "orders.json");
writeFileSync(path, JSON.stringify(ORDER));
const read = (options?: F.JsonOptions) => session.read.json<typeof ORDER>(path, options);

it("infers Spark's columns on request", async () => {
  expect(JSON.stringify(await read({ inferAs: "spark" }).first())).toBe(
    '{"Z":"12:00:00","at":"2024-03-10T01:30:00.250Z","day":"2024-03-10","lines":[{"n":2,"price":1.5}],"none":null}',
  );
  expect(() => read({ inferAs: "hive" as "spark" })).toThrow('"duckdb" or "spark"');
});

const USES: Record<string, (orders: F.DataFrame<typeof ORDER>) => F.DataFrame<object>> = {
  sparkSql: (orders) => {
    orders.createOrReplaceTempView("orders");
    return session.sparkSql("select * from orders");
  },
  sparkExpr: (orders) => orders.where(() => F.sparkExpr`day >= '2024-03-10'`),
  "a cast to text": (orders) => orders.select((c) => ({ text: c.at.cast("string") })),
  toJson: (orders) => orders.select((c) => ({ text: F.toJson(c.lines) })),
};

it.each(Object.entries(USES))("warns at %s, unless the user has chosen", async (_, use) => {
  const warnings = warningsOf(vc);
  await use(read({ inferAs: "spark" })).collect();
  await use(read({ inferAs: "duckdb" })).collect();
  expect(warnings).toEqual([]);
  await use(read()).collect();
  expect(warnings).toEqual([expect.stringContaining('the DATE column "day", which is a VARCHAR in Spark')]);
});

it("does not warn of other uses", async () => {
  const warnings = warningsOf(vc);
  await session.sql`select * from ${read()}`.collect();
  await read()
    .where((c) => c.day.ge("2024-03-10"))
    .select((c) => ({ year: F.year(F.toDate(c.at)) }))
    .collect();
  expect(warnings).toEqual([]);
});
