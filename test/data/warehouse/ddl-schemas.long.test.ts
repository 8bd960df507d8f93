// Needs Java.
/** Reads the same files with the same schema in Spark's DDL, in Volley and in Spark, and compares the saved tables. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { startFixture } from "../../sql/fixture.ts";
import { runInSpark } from "../delta/oracles.ts";

const { vc, directory } = await startFixture();
const FLAT =
  "id LONG, small BYTE, `unit price` DECIMAL(6, 2), ratio FLOAT, day DATE, at TIMESTAMP, local TIMESTAMP_NTZ, ok BOOLEAN, zip STRING";
const NESTED = `${FLAT}, tags ARRAY<STRING>, place STRUCT<x: INT, y: DOUBLE>, counts MAP<STRING, INT>`;

it("gives Spark's types and values for CSV, JSON, Parquet and arrays", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const session = await SqlSession.create(vc, { timeZone: "Asia/Kolkata" });
  const paths = { csv: join(directory, "a.csv"), json: join(directory, "a.json"), parquet: join(directory, "a") };
  const flat = {
    id: 2 ** 40,
    small: -3,
    "unit price": 19.99,
    ratio: 0.5,
    day: "2026-01-05",
    at: "2026-01-05 10:00:00",
    local: "2026-01-05 10:00:00",
    ok: true,
    zip: "01234",
  };
  const nested = { tags: ["a"], place: { x: 1, y: 2.5 }, counts: { k: 1 } };
  writeFileSync(paths.csv, `${Object.keys(flat)}\n${Object.values(flat)}\n7,,,,,,,,\n`);
  writeFileSync(paths.json, `${JSON.stringify({ ...flat, ...nested })}\n{"id":7}\n`);
  await session.read.json(paths.json, { schema: NESTED }).write.parquet(paths.parquet, { partitionBy: "id" });
  const picked = "place STRUCT<x: INT, y: DOUBLE>, small INT, absent DATE, id STRING";
  const views = {
    csv: [
      session.read.csv(paths.csv, { schema: FLAT }),
      `(${FLAT}) using csv options (path '${paths.csv}', header true)`,
    ],
    json: [session.read.json(paths.json, { schema: NESTED }), `(${NESTED}) using json options (path '${paths.json}')`],
    parquet: [
      session.read.parquet(paths.parquet, { schema: picked }),
      `(${picked}) using parquet options (path '${paths.parquet}')`,
    ],
    arrays: [
      session.createDataFrame([[7, 1.5, [1]]], "struct<id: short, price: decimal(3, 1), l: array<long>>"),
      "as select 7S as id, cast(1.5 as decimal(3, 1)) as price, array(1L) as l",
    ],
  } as const;
  const steps = Object.entries(views).flatMap(([name, [, definition]]) => [
    { text: `create temp view ${name}_rows ${definition}` },
    {
      text: `create table t_${name} using delta tblproperties ('delta.columnMapping.mode' = 'name') as select * from ${name}_rows`,
    },
  ]);
  expect(await runInSpark(directory, steps)).toEqual(steps.map(() => null));
  for (const [name, [rows]] of Object.entries(views)) {
    const expected = session.read.delta(join(directory, "spark-warehouse", `t_${name}`));
    expect(await rows.schema(), name).toEqual(await expected.schema());
    expect(await rows.orderBy("id").collect(), name).toEqual(await expected.orderBy("id").collect());
  }
});
