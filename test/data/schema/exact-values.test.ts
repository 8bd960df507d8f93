/** Integers and decimals keep all digits outside of files with column types too. */

import { expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { z } from "zod";
import { warningsOf, warningWith } from "../../kit/warnings.ts";
import { startFixture } from "../formats/kit.ts";

const { vc, newPath, put } = await startFixture();
const session = await SqlSession.create(vc);

it.each(["saveAsJsonFile", "saveAsTextFile"] as const)(
  "%s writes bigints as numbers, and no text as one",
  async (save) => {
    const path = newPath();
    await vc.parallelize([{ small: 7n, long: [-(2n ** 70n)], text: "bigint:1", "bigint:bigint:2": 0 }], 1)[save](path);
    expect(await vc.textFile(path).collect()).toEqual([
      '{"small":7,"long":[-1180591620717411303424],"text":"bigint:1","bigint:bigint:2":0}',
    ]);
  },
);

it("a schema reads a bigint from a JSON string or number", async () => {
  const path = put("ids.json", '{"id":"9007199254740993"}\n{"id":9007199254740993}');
  const id = 9007199254740993n;
  expect(await vc.jsonFile(path, { schema: z.object({ id: z.bigint() }) }).collect()).toEqual([{ id }, { id }]);
});

it("toArrow keeps decimals", async () => {
  const warnings = warningsOf(vc);
  const long = "1234567890.123456789012345678";
  const table = await session.sql(`select '${long}'::decimal(38, 18) as price, [price] as prices`).toArrow();
  expect(await vc.fromArrow(table).collect()).toEqual([{ price: long, prices: [long] }]);
  const rows = await session.sql("select 19.99::decimal(10, 2) as price, 7::smallint as id").rdd();
  expect((await rows.toArrow()).schema.fields.join(", ")).toBe("price: Decimal[10e+2], id: Int16");
  expect(warnings).toEqual([]);
});

it("a decimal warns only if its number lacks digits", async () => {
  const warnings = warningsOf(vc);
  await session.sql("select 19.99::decimal(38, 18) as exact, '0.123456789012345678'::decimal(38, 18) as cut").collect();
  expect(warnings).toEqual([warningWith("PRECISION_LOST", 'column "cut" has decimals')]);
});

it.each([
  ["0.1", z.number().meta({ stored: "float32" })],
  ['"2026-01-05T10:30:00Z"', z.date().meta({ stored: "date" })],
])("createDataFrame does not round %s to the type that its source declares", async (json, v) => {
  const rows = vc.jsonFile(put(`${json.length}.json`, `{"v":${json}}`), { schema: z.object({ v }) });
  await expect(session.createDataFrame(rows).collect()).rejects.toMatchObject({ code: "INVALID_DATA" });
});
