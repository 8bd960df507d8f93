/** Reader features, in logs that are written by hand around files that DuckDB wrote. Both APIs must agree. */

import { mkdirSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DuckDBInstance } from "@duckdb/node-api";
import { afterAll, describe, expect, it } from "vitest";
import type { DeltaLogOptions } from "volley";
import { SqlSession } from "volley/sql";
import { z } from "zod";
import { warningsOf, warningWith } from "../../kit/warnings.ts";
import { startFixture } from "../formats/kit.ts";
import { actionsOf, writeCommit } from "./kit.ts";

const { vc, newPath } = await startFixture({ master: "local[1]" });
const session = await SqlSession.create(vc);
const duckdb = await DuckDBInstance.create(":memory:", { threads: "1" });
const connection = await duckdb.connect();
afterAll(() => {
  connection.closeSync();
  duckdb.closeSync();
});

interface Commit {
  readonly select: string;
  readonly stats?: object | string;
  readonly modifiedMs?: number;
  readonly inCommitTimestamp?: number;
}

const field = (name: string, type: unknown, metadata = {}) => ({ name, type, nullable: true, metadata });
const features = (...names: string[]) => ({
  minReaderVersion: 3,
  minWriterVersion: 7,
  readerFeatures: names,
  writerFeatures: names,
});

/** Each commit adds one file. */
async function writeTable(protocol: object, fields: object[], commits: Commit[], configuration = {}): Promise<string> {
  const table = newPath();
  mkdirSync(join(table, "_delta_log"), { recursive: true });
  const metaData = { schemaString: JSON.stringify({ type: "struct", fields }), partitionColumns: [], configuration };
  for (const [version, { select, stats, modifiedMs, inCommitTimestamp }] of commits.entries()) {
    const path = `${version}.parquet`;
    await connection.run(`copy (select ${select}) to '${join(table, path)}'`);
    const text = typeof stats === "object" ? JSON.stringify(stats) : stats;
    const add = { path, partitionValues: {}, size: statSync(join(table, path)).size, stats: text };
    const actions = [{ commitInfo: { inCommitTimestamp } }, { protocol }, { metaData }, { add }];
    const commit = join(table, "_delta_log", `${String(version).padStart(20, "0")}.json`);
    writeFileSync(commit, actions.map((action) => JSON.stringify(action)).join("\n"));
    if (modifiedMs !== undefined) utimesSync(commit, new Date(modifiedMs), new Date(modifiedMs));
  }
  return table;
}

describe.each<[string, (table: string, options?: DeltaLogOptions) => Promise<unknown[]>]>([
  ["vc.deltaTable", async (table, options) => vc.deltaTable(table, options).collect()],
  ["read.delta", async (table, options) => session.read.delta(table, options).collect({ bigints: true })],
])("%s", (api, read) => {
  it("never reads a mapped column as null", async () => {
    const fields = [
      field("id", "integer", { "delta.columnMapping.id": 1, "delta.columnMapping.physicalName": "col-1" }),
    ];
    const forWriters = { ...features("vacuumProtocolCheck"), writerFeatures: ["columnMapping"] };
    const table = (protocol: object, name: string) =>
      writeTable(protocol, fields, [{ select: `7 as "${name}"` }], { "delta.columnMapping.mode": "name" });
    expect(await read(await table(forWriters, "col-1"))).toEqual([{ id: 7 }]);
    expect(await read(await table(features(), "id"))).toEqual([{ id: 7 }]);
    await expect(read(await table(features(), "col-1"))).rejects.toThrow("column mapping");
    await expect(read(await table(forWriters, "id"))).rejects.toThrow("column mapping");
  });

  it("widens the values of older files, at any depth", async () => {
    const from = (fromType: string, toType: string) => ({ "delta.typeChanges": [{ fromType, toType }] });
    const items = {
      type: "array",
      elementType: { type: "struct", fields: [field("n", "long", from("short", "long"))] },
    };
    const fields = [
      field("l", "long", from("integer", "long")),
      field("d", "double", from("float", "double")),
      field("m", "decimal(8,3)", from("decimal(3,1)", "decimal(8,3)")),
      field("i", "decimal(12,2)", from("integer", "decimal(12,2)")),
      field("t", "timestamp_ntz", from("date", "timestamp_ntz")),
      field("items", items),
    ];
    const select = "1 l, 0.1::float d, 12.5 m, -3 i, date '2026-01-05' t, [{n: 2::smallint}, null] items";
    const decimals = api === "read.delta" ? { m: 12.5, i: -3 } : { m: "12.500", i: "-3.00" };
    expect(await read(await writeTable(features("typeWidening"), fields, [{ select }]))).toEqual([
      { l: 1n, d: Math.fround(0.1), ...decimals, t: new Date("2026-01-05"), items: [{ n: 2n }, null] },
    ]);
    const narrowed = [field("l", "integer", from("double", "integer"))];
    await expect(
      read(await writeTable(features("typeWidening"), narrowed, [{ select: "1.5::double l" }])),
    ).rejects.toThrow("from double to integer");
  });

  it("reads variants with and without Parquet's annotation", async () => {
    const commits = [
      { select: "{key: 'text'}::variant v" },
      { select: "{value: from_hex('02010000020c07'), metadata: from_hex('010100036b6579')} v" },
      { select: "null::struct(value blob, metadata blob) v" },
    ];
    const table = await writeTable(features("variantType"), [field("v", "variant")], commits);
    const values = [{ key: "text" }, { key: 7 }];
    expect(await read(table)).toEqual([...values, null].map((v) => ({ v })));
  });

  it("reads shredded variants", async () => {
    const part = "{value: null::blob, typed_value: 7::bigint}";
    const select = `{metadata: from_hex('010100036b6579'), value: null::blob, typed_value: {key: ${part}}} v`;
    const tableOf = (select: string) =>
      writeTable(features("variantType", "variantShredding"), [field("v", "variant")], [{ select }]);
    // DuckDB shreds what it writes.
    expect(await read(await tableOf("{key: 1.5::double}::variant v"))).toEqual([{ v: { key: 1.5 } }]);
    const unmarked = read(await tableOf(select));
    if (api === "read.delta") await expect(unmarked).rejects.toThrow("Read the table with deltaTable");
    else expect(await unmarked).toEqual([{ v: { key: 7 } }]);
  });

  it("finds a version by the time that its commit records, or else by that of its file", async () => {
    const times = [
      { modifiedMs: 1000 },
      { modifiedMs: 3000 },
      { modifiedMs: 2000 },
      { inCommitTimestamp: 5000 },
      { inCommitTimestamp: 6000 },
    ];
    const table = await writeTable(
      features(),
      [field("id", "integer")],
      times.map((time) => ({ ...time, select: "1 id" })),
    );
    const versionAt = async (timestamp: Date | string) => (await read(table, { timestamp })).length - 1;
    expect([await versionAt(new Date(2999)), await versionAt("1970-01-01T01:00:05.5+01:00")]).toEqual([0, 3]);
    await expect(versionAt("yesterday")).rejects.toThrow("ISO 8601");
    await expect(read(table, { version: 0, timestamp: new Date() })).rejects.toThrow("not both");
  });
});

it("reads a date that was widened to a timestamp as text", async () => {
  const changes = { "delta.typeChanges": [{ fromType: "date", toType: "timestamp_ntz" }] };
  const fields = [field("t", "timestamp_ntz", changes)];
  const table = await writeTable(features("typeWidening"), fields, [{ select: "date '2026-01-05' t" }]);
  const rows = await vc.deltaTable(table, { schema: z.object({ t: z.string() }) }).collect();
  expect(rows).toEqual([{ t: expect.stringMatching(/^2026-01-05T00:00:00(\.0+)?Z$/) }]);
});

it("reads a partition's timestamp without a zone as UTC, with a warning, whatever the case of its key", async () => {
  const fields = [field("id", "integer"), field("at", "timestamp")];
  const table = await writeTable(features(), fields, [{ select: "1 id" }]);
  const { protocol, metaData, add } = Object.assign({}, ...actionsOf(table, 0));
  writeCommit(table, 0, [
    { protocol },
    { metaData: { ...metaData, partitionColumns: ["at"] } },
    { add: { ...add, partitionValues: { AT: "2026-01-05 10:00:00" } } },
  ]);
  const warnings = warningsOf(vc);
  expect(await vc.deltaTable(table).collect()).toEqual([{ id: 1, at: new Date("2026-01-05T10:00:00Z") }]);
  expect(warnings).toEqual([warningWith("TIME_ZONE_ASSUMED", 'no time zone for the partition column "at"')]);
});

it("skips no file whose statistics are cut, rounded, missing or invalid", async () => {
  const fields = [field("s", "string"), field("t", "timestamp"), field("x", "double"), field("m", "decimal(20,0)")];
  const select =
    "'ab😀' s, timestamptz '2026-01-05 10:00:00.000999Z' t, 'nan'::double x, 9007199254740993::decimal(20) m";
  const bounds = (s: string) => ({ s, t: "2026-01-05T10:00:00.000Z", x: 1, m: 2 ** 53 });
  const statistics = ["ab", "ab\ufffd"].map((max) => ({
    numRecords: 1,
    minValues: bounds("ab"),
    maxValues: bounds(max),
  }));
  const table = await writeTable(
    features(),
    fields,
    [...statistics, {}, "{x: NaN"].map((stats) => ({ select, stats })),
  );
  session.read.delta(table).createOrReplaceTempView("t");
  const condition = "s = 'ab😀' and t > '2026-01-05 10:00:00.0005Z' and x > 1000 and m = 9007199254740993";
  expect(await session.sql(`from t where ${condition}`).count()).toBe(4);
  expect(await session.sql("from t where s = $s", { s: "b" }).explain()).toContain("files: 2 of 4");
});
