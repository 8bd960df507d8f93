/** Values and queries on which a ported job would otherwise differ silently. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import * as F from "volley/sql";
import { z } from "zod";
import { startFixture } from "../data/formats/kit.ts";
import { warningsOf } from "../kit/warnings.ts";

const { vc, newPath } = await startFixture({ master: "local[1]" });
const session = await F.SqlSession.create(vc);

it.each(["append", "overwritePartitions"] as const)("%s does not give a number a second directory", async (mode) => {
  const path = newPath();
  mkdirSync(join(path, "year=1.2E7"), { recursive: true });
  writeFileSync(join(path, "year=1.2E7/part-0.json"), '{"id":1}\n');
  const rows = [{ id: 2, year: 1.2e7 }];
  await expect(vc.parallelize(rows).saveAsJsonFile(path, { mode })).rejects.toThrow("year=1.2E7");
  await expect(session.createDataFrame(rows).write.json(path, { mode })).rejects.toThrow("year=1.2E7");
  await vc.parallelize([{ id: 2, year: "1.2E7" }]).saveAsJsonFile(path, { mode });
  expect(await vc.jsonFile(path).count()).toBe(mode === "append" ? 2 : 1);
});

it("warns if the text of a JSON column would be encoded again", async () => {
  const [path, warnings] = [newPath(), warningsOf(vc)];
  const schema = z.object({ id: z.int(), data: z.json() });
  await vc.parallelize([{ id: 1, data: { a: 1 } }]).saveAsDeltaTable(path, { schema });
  const copies = (await session.read.delta(path).rdd()).map((row) => ({ ...row }));
  await F.DeltaTable.forPath(session, path).upsert(copies, { key: "id" });
  await expect.poll(() => warnings.join()).toContain("JSON.parse");
});

it("refuses explode next to a window function, but not before it", async () => {
  const lists = session.createDataFrame([{ key: 1, list: [1, 2] }]);
  const rank = (key: F.Column<number>) => F.rowNumber().over(F.Window.orderBy(key));
  expect(() => lists.select((c) => ({ item: F.explode(c.list), n: rank(c.key) }))).toThrow("one withColumn for each");
  expect(() => session.sparkSql("select count(*) over (), explode(array(1, 2))")).toThrow("a generator and a window");
  const nested = session.sparkSql("select count(*) over () as n from (select explode(array(1, 2)))");
  expect(await nested.collect()).toEqual([{ n: 2 }, { n: 2 }]);
});

it("takes an array in isin, and describes text that holds numbers", async () => {
  const codes = session.createDataFrame([{ code: "1" }, { code: "3" }, { code: "x" }]);
  expect(await codes.where((c) => c.code.isin(["1", "x"])).count()).toBe(2);
  expect(await codes.describe().collect()).toContainEqual({ summary: "mean", code: "2.0" });
});
