/** What other engines need of the tables that Volley writes. created-tables.long.test.ts asks the engines themselves. */

import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { DeltaTable, SqlSession } from "volley/sql";
import { startFixture } from "../formats/kit.ts";
import { actionsOf, writeCommit } from "./kit.ts";

const { vc, newPath } = await startFixture();
const warehouse = newPath();
const session = await SqlSession.create(vc, { warehouse, timeZone: "America/New_York" });
const actionOf = (table: string, version: number, kind: string) =>
  actionsOf(table, version).find((action) => action[kind])?.[kind];
const append = (table: string, row: object) =>
  vc.parallelize([row], 1).saveAsDeltaTable(table, { mode: "append", mergeSchema: true });

/** Creates a table, and changes its first commit into what another writer would have made. */
async function createTable(name: string, definition: string, protocol?: object, configuration = {}): Promise<string> {
  await session.execute(`create table ${name} ${definition}`);
  const table = join(warehouse, name);
  const metaData = { ...actionOf(table, 0, "metaData"), configuration };
  if (protocol !== undefined) writeCommit(table, 0, [{ protocol }, { metaData }]);
  return table;
}

it("lists invariants in a new table, and adds it at the next commits of a table that needs it", async () => {
  const columns = "(id int not null, seen timestamp_ntz)";
  const protocol = actionOf(await createTable("created", columns), 0, "protocol");
  expect(protocol?.writerFeatures).toEqual(["timestampNtz", "appendOnly", "invariants"]);

  const lacking = await createTable("lacking", columns, { ...protocol, writerFeatures: ["timestampNtz"] });
  await Promise.all([append(lacking, { id: 1 }), append(lacking, { id: 2 })]);
  expect(actionOf(lacking, 1, "protocol")?.writerFeatures).toEqual(["timestampNtz", "invariants"]);
  await append(lacking, { id: 3 });
  expect(actionOf(lacking, 3, "protocol")).toBeUndefined();
});

it("refuses the names that a change data feed reserves", async () => {
  const feed = { "delta.enableChangeDataFeed": "true" };
  const table = await createTable("feed", "(id int)", { minReaderVersion: 1, minWriterVersion: 4 }, feed);
  await expect(append(table, { id: 1, _change_type: "insert" })).rejects.toThrow('reserves the name "_change_type"');
  await expect(session.execute("alter table feed add columns (_Commit_Version int)")).rejects.toThrow("reserves");
  await append(newPath(), { id: 1, _change_type: "insert" });
});

it("maps the columns of a new table with special names, and adds no such name to a table without mapping", async () => {
  const mapped = newPath();
  await append(mapped, { "US Gross": 1 });
  await append(mapped, { "US Gross": 2, "a=b": 3 });
  expect(actionOf(mapped, 0, "metaData")?.configuration).toMatchObject({ "delta.columnMapping.mode": "name" });
  expect(await vc.deltaTable(mapped).collect()).toContainEqual({ "US Gross": 2, "a=b": 3 });

  const plain = await createTable("plain", "(id int)");
  await expect(append(plain, { id: 1, s: [{ "a b": 1 }] })).rejects.toThrow('"a b" has a space');
  const old = await createTable("old", "(`a b` int)", { minReaderVersion: 1, minWriterVersion: 2 });
  expect(await append(old, { "a b": 1, "c d": 2 })).toMatchObject({ version: 1, rows: 1 });
});

it("refuses statistics columns and constraints that Spark rejects", async () => {
  const path = await createTable(
    "checked",
    "(id int, day int, flag boolean, s struct<n: int>, t string) partitioned by (day)",
  );
  const choose = (names: string) =>
    DeltaTable.forPath(session, path).setProperties({ "delta.dataSkippingStatsColumns": names });
  const problems = { nope: "not among", day: "partition column", flag: "boolean", "s, s.n": "twice", "id,": "commas" };
  for (const [names, problem] of Object.entries(problems)) await expect(choose(names)).rejects.toThrow(problem);
  await expect(session.execute("alter table checked add constraint c check (t glob 'a*')")).rejects.toThrow("at: glob");
  expect(await choose("ID, `s`.n")).toEqual({ version: 1 });
});

it("removes Hadoop's checksum of the _last_checkpoint that it replaces", async () => {
  const table = await createTable("summed", "(id int) tblproperties ('delta.checkpointInterval' = '1')");
  const checksum = join(table, "_delta_log", "._last_checkpoint.crc");
  writeFileSync(checksum, "crc");
  await append(table, { id: 1 });
  expect(existsSync(checksum)).toBe(false);
});

it("has the bounds of fields that are null throughout a row group, and of long text", async () => {
  const table = newPath();
  await session.sql`select i, if(i = 7, chr(65279) || 'rare', null) as word, if(i < 2, repeat(chr(20013 + i::int), 300), null) as text,
    if(i = 7, {'at': timestamptz '1880-01-05 10:00:00.0005Z', 'price': -0.05, 'ratio': 1.5::float}, null) as s
    from range(130000) t(i)`.write.delta(table);
  const { minValues, maxValues } = JSON.parse(actionOf(table, 0, "add")?.stats as string);
  const both = (at: string) => ({ word: "\ufeffrare", s: { at, price: -0.05, ratio: 1.5 } });
  expect(minValues).toEqual({ i: 0, text: "中".repeat(64), ...both("1880-01-05T10:00:00.000Z") });
  expect(maxValues).toEqual({ i: 129_999, text: `${"丮".repeat(63)}丯`, ...both("1880-01-05T10:00:00.001Z") });
});
