/** deltalake and Spark read a table after each kind of repair, and after the removal of its log. */

import { cpSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { DeltaTable, SqlSession } from "volley/sql";
import { deltaSink, memorySource, readStream } from "volley/streaming";
import { startFixture } from "../formats/kit.ts";
import { INSTALL_TIMEOUT_MS } from "../kit/install.ts";
import { plainRows } from "./kit.ts";
import { askOracle, type TableQuery } from "./oracles.ts";

const { vc, newPath } = await startFixture();
const session = await SqlSession.create(vc);
const queries: TableQuery[] = [];
const expected: string[][] = [];
const [fromSql, fromRows] = [newPath(), newPath()];
const ids = (...values: number[]) => plainRows(values.map((id) => ({ id })));

beforeAll(async () => {
  const path = newPath();
  const table = DeltaTable.forPath(session, path);
  const expectNow = (...rows: object[]) => {
    const copy = newPath();
    cpSync(path, copy, { recursive: true });
    queries.push({ table: copy });
    expected.push(plainRows(rows));
  };
  await table.upsert(vc.parallelize([{ id: 1n }, { id: 2n }], 1), { key: "id" });
  await table.upsert(vc.parallelize([{ id: 2n, name: "b" }], 1), { key: "id", mergeSchema: true });
  expectNow({ id: 1, name: null }, { id: 2, name: "b" });
  const replacing = { mode: "overwrite", overwriteSchema: true, partitionBy: "day" } as const;
  await vc.parallelize([{ id: "x", day: "a" }], 1).saveAsDeltaTable(path, replacing);
  expectNow({ id: "x", day: "a" });
  await table.restore({ version: 1 });
  expectNow({ id: 1, name: null }, { id: 2, name: "b" });
  await table.setProperties({ "delta.checkpointInterval": "1", "delta.logRetentionDuration": "interval 0 seconds" });
  const changes = memorySource<[bigint, object | null]>();
  await using query = await readStream(vc, changes)
    .toTable(
      ([id]) => id,
      ([, value]) => value,
    )
    .writeStream({ sink: deltaSink(path, { key: "id" }) });
  changes.addData([
    [1n, null],
    [3n, { name: "c" }],
  ]);
  await query.processAllAvailable();
  expect(Number.parseInt(readdirSync(join(path, "_delta_log")).sort()[0]!, 10)).toBe(4);
  expectNow({ id: 2, name: "b" }, { id: 3, name: "c" });

  for (const values of ["(1, '50.5'), (2, '300')", "(3, 'nan'), (4, '0.1')"]) {
    const frame = session.sql(`select id, x::double as x, x::float as f, id = 2 as paid,
      (id + 1234567890123456789012.25)::decimal(30, 2) as d from (values ${values}) t(id, x)`);
    await frame.write.delta(fromSql, { mode: "append" });
    await (await frame.rdd()).saveAsDeltaTable(fromRows, { mode: "append" });
  }
  for (const table of [fromSql, fromRows]) {
    queries.push({ table, where: "x > 100 or f < 1" }, { table, where: "paid" });
    expected.push(ids(2, 3, 4), ids(2));
  }
}, INSTALL_TIMEOUT_MS);

it.each(["deltalake", "spark"] as const)("%s reads the tables", { timeout: INSTALL_TIMEOUT_MS }, async (engine) => {
  expect(await askOracle(engine, queries, newPath())).toEqual(expected);
});

it("pandas filters by floats, booleans and long decimals", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const filters = [
    ["x", ">", 100],
    ["f", "<", 60],
    ["paid", "=", true],
    ["d", "=", { decimal: "1234567890123456789014.25" }],
  ] as const;
  const asked = [fromSql, fromRows].flatMap((table) => filters.map((filter) => ({ table, filters: [filter] })));
  const answers = [ids(2), ids(1, 4), ids(2), ids(2)];
  expect(await askOracle("deltalake", asked, newPath())).toEqual([...answers, ...answers]);
});
