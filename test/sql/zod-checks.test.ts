/** The checks of a zod schema that run as SQL accept and reject the same rows as the reader of RDDs. */

import { join } from "node:path";
import { expect, it } from "vitest";
import type { BadRecord } from "volley";
import { SqlSession } from "volley/sql";
import { z } from "zod";
import { errorOf, startFixture } from "./fixture.ts";

const { vc, duckDb, directory } = await startFixture();
const session = await SqlSession.create(vc, { maxPartitionBytes: 20_000 });

let files = 0;
async function fileWith(type: string, values: string): Promise<string> {
  const path = join(directory, `${files++}.parquet`);
  const items = values.split(", ").map((value) => `CAST(${value} AS ${type})`);
  const rows = `SELECT i::INT AS id, list_extract([${items}], if(i % 1000 < 9, i % 1000, 0) + 1) AS x FROM range(5000) t(i)`;
  await duckDb.run(`COPY (${rows}) TO '${path}' (FORMAT parquet, ROW_GROUP_SIZE 2048, COMPRESSION uncompressed)`);
  return path;
}

it.each<[string, string, z.ZodType]>([
  ["VARCHAR", "'a', 'it''s', 'A', '', 'a '", z.enum(["a", "it's"])],
  ["VARCHAR", "'ab', 'a', 'ééé', 'abcd', '😀', '😀😀', '😀😀😀'", z.string().min(2).max(3).nullable()],
  ["DOUBLE", "0.2, 0.1, 5, 5.000000000000001, 'nan', 'inf', -0.0", z.number().gt(0.1).lte(5)],
  ["FLOAT", "0.05, 0.1", z.number().max(0.1).optional()],
  ["DOUBLE", "1, 1.5, -1, 9007199254740992, 'nan'", z.int().nonnegative()],
  ["BIGINT", "1, -1, 4294967295, 4294967296", z.uint32()],
  ["BIGINT", "1, 9007199254740993, 9007199254740994", z.bigint().max(9007199254740993n)],
  ["INTEGER", "1, 2, 3", z.literal([1, 3])],
  [
    "TIMESTAMPTZ",
    "'2026-01-01 00:00:00Z', '2025-12-31 23:59:59.999Z', 'infinity'",
    z.date().min(new Date("2026-01-01")),
  ],
  ["TIMESTAMP", "'2026-01-01', '2026-01-01 00:00:00.000001', '1800-01-01'", z.date()],
])("checks %s values %s", async (type, values, x) => {
  const [path, schema] = [await fileWith(type, values), z.object({ id: z.int32(), x })];
  const [inSql, inRdd] = [vc.collectionAccumulator<BadRecord>(), vc.collectionAccumulator<BadRecord>()];
  const rows = await session.read.parquet(path, { schema, badRecords: inSql }).collect();
  const expected = await vc.parquetFile(path, { schema, badRecords: inRdd }).collect();
  expect(rows.map((row) => `${row.id} ${row.x?.valueOf()}`).join()).toBe(
    expected.map((row) => `${row.id} ${row.x?.valueOf()}`).join(),
  );
  const sorted = (records: readonly BadRecord[]) => records.toSorted((a, b) => a.offset - b.offset);
  expect(sorted(inSql.value)).toEqual(sorted(inRdd.value));
});

it.each([
  ["1, 2, 'nan', 1e300", z.int32(), "x > 1"],
  ["1, 2, -1", z.number().positive(), "ln(x) > 0"],
])("evaluates no condition on the skipped values of %s", async (values, x, condition) => {
  const path = await fileWith("DOUBLE", values);
  const schema = z.object({ x: x.nullable() });
  for (const one of [session, await SqlSession.create(vc)]) {
    one.read.parquet(path, { schema, badRecords: "skip" }).createOrReplaceTempView("checked");
    expect(await one.sql(`SELECT count(*)::INT AS n FROM checked WHERE ${condition}`).collect()).toEqual([{ n: 5 }]);
  }
});

it("skips the rows that fail, or reports them as the reader of RDDs does", async () => {
  const path = await fileWith("VARCHAR", "'a', 'a', 'a', 'a', 'a', 'a', 'a', 'a', 'b'");
  const schema = z.object({ id: z.int().min(0), x: z.enum(["a"]) });
  const frame = session.read.parquet(path, { schema, badRecords: "skip" });
  expect(await frame.count()).toBe(4995);
  // The second action reuses the check.
  expect(await frame.count()).toBe(4995);
  const error = await errorOf(session.read.parquet(path, { schema }).count());
  expect(error.code).toBe("INVALID_DATA");
  expect(error.message).toMatch(/\.parquet, row \d*8: field "x" has the value "b": expected "a"/);
});
