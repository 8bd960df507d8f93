// Needs Java.
/** deltalake and Spark read a table after each kind of repair, the removal of its log, races and kills. */

import { cpSync, mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it, vi } from "vitest";
import { DeltaTable, SqlSession } from "volley/sql";
import { deltaSink, memorySource, readStream } from "volley/streaming";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { ScriptProcess } from "../../kit/script-process.ts";
import { startFixture } from "../formats/kit.ts";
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
  await table.upsert(
    vc.parallelize(
      [
        { id: 2n, name: "b" },
        { id: 2n, name: "a" },
      ],
      1,
    ),
    { key: "id", mergeSchema: true, sequenceBy: "name" },
  );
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
    // The RDD of a DataFrame would round the decimals.
    const exact = newPath();
    await frame.write.delta(exact);
    await vc.deltaTable(exact).saveAsDeltaTable(fromRows, { mode: "append" });
  }
  for (const table of [fromSql, fromRows]) {
    queries.push({ table, where: "x > 100 or f < 1" }, { table, where: "paid" });
    expected.push(ids(2, 3, 4), ids(2));
  }
}, INSTALL_TIMEOUT_MS);

// A keyed stream is killed twice while it removes the log.
beforeAll(async () => {
  const path = newPath();
  const table = DeltaTable.forPath(session, path);
  await table.upsert(vc.parallelize([{ id: 0 }], 1), { key: "id" });
  await table.setProperties({ "delta.checkpointInterval": "1", "delta.logRetentionDuration": "interval 0 seconds" });
  const latest = () => Math.max(...readdirSync(join(path, "_delta_log")).map((name) => Number.parseInt(name, 10) || 0));
  for (const killedAt of [3, 5, undefined]) {
    const directory = newPath();
    mkdirSync(directory);
    const program = join(import.meta.dirname, "killed-writer.mjs");
    const script = new ScriptProcess(program, ["keyed stream", path, "0"], directory, INSTALL_TIMEOUT_MS, () => {});
    if (killedAt !== undefined) {
      await vi.waitUntil(() => latest() >= killedAt, { timeout: 120_000, interval: 10 });
      script.child.kill("SIGKILL");
    }
    const { code, stderr } = await script.ended;
    if (killedAt === undefined) expect(code, stderr).toBe(0);
  }
  queries.push({ table: path });
  expected.push(ids(...Array(60).keys()));
}, INSTALL_TIMEOUT_MS);

// A stream compacts its table, and then races with a delete and an upsert.
beforeAll(async () => {
  const path = newPath();
  const table = DeltaTable.forPath(session, path);
  await vc
    .range(0, 100, 1, 100)
    .map((id) => ({ id }))
    .saveAsDeltaTable(path);
  const source = memorySource<object>();
  await using query = await readStream(vc, source).writeStream({ sink: deltaSink(path) });
  const stream = async (...values: number[]) => {
    for (const id of values) {
      source.addData([{ id }]);
      await query.processAllAvailable();
    }
  };
  await stream(100);
  expect(await table.history({ limit: 1 })).toMatchObject([{ operation: "OPTIMIZE" }]);
  await Promise.all([
    stream(101, 102, 103, 104),
    table.delete("id < 99"),
    table.upsert(vc.parallelize([{ id: 99 }, { id: 200 }], 1), { key: "id" }),
  ]);
  queries.push({ table: path });
  expected.push(ids(99, 100, 101, 102, 103, 104, 200));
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
