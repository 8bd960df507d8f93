/** Saves, upserts, deletes and maintenance of Delta tables. The long tests check the same files with other engines. */

import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import type { SaveDeltaOptions } from "volley";
import { DeltaTable, SqlSession } from "volley/sql";
import { deltaSink, memorySource, readStream } from "volley/streaming";
import { z } from "zod";
import { warningsOf } from "../../kit/warnings.ts";
import { openDuckDb } from "../../sql/oracle.ts";
import { failureOf, startFixture } from "../formats/kit.ts";
import { actionsOf, plainRows, unpackSparkTables, writeCommit } from "./kit.ts";

const { vc, newPath } = await startFixture();
const session = await SqlSession.create(vc);
const Row = z.object({ id: z.int32(), day: z.string(), n: z.number() });
const row = (id: number, day = "a", n = 0) => ({ id, day, n });
const save = (path: string, rows: object[], options: SaveDeltaOptions = {}) =>
  vc.parallelize(rows, 1).saveAsDeltaTable(path, options);
const saveFrame = (path: string, rows: object[], options: SaveDeltaOptions = {}) =>
  session.createDataFrame(rows).write.delta(path, options as never);
const read = async (path: string) => plainRows(await vc.deltaTable(path).collect());
const entries = (path: string) => readdirSync(path, { recursive: true }).sort();
const tableAt = (path: string) => DeltaTable.forPath(session, path);

async function newTable(partitionBy = ["day"]): Promise<string> {
  const path = newPath();
  await save(path, [row(1), row(2), row(3, "b")], { schema: Row, partitionBy });
  return path;
}

async function expectRejected(path: string, code: string, message: RegExp, action: () => Promise<unknown>) {
  const before = entries(path);
  const error = await failureOf(action());
  expect([error.code, error.message]).toEqual([code, expect.stringMatching(message)]);
  expect(entries(path)).toEqual(before);
}

/** Commits a change of the table's protocol or metadata, as another engine would. */
function alter(path: string, version: number, change: { protocol?: object; configuration?: object; field?: object }) {
  const { metaData } = actionsOf(path, 0).find((action) => action.metaData)!;
  const schema = JSON.parse(metaData!.schemaString as string);
  Object.assign(schema.fields[2], change.field);
  const metadata = { ...metaData, schemaString: JSON.stringify(schema), configuration: change.configuration ?? {} };
  writeCommit(path, version, [...(change.protocol ? [{ protocol: change.protocol }] : []), { metaData: metadata }]);
}

describe.each([
  ["saveAsDeltaTable", save],
  ["write.delta", saveFrame],
])("%s", (_, write) => {
  it("has all modes", async () => {
    const path = await newTable();
    await expectRejected(path, "OUTPUT_EXISTS", /already exists/, () => write(path, [row(9)]));
    expect(await write(path, [row(9)], { mode: "ignore" })).toEqual({ version: 0, rows: 0, files: 0, bytes: 0 });
    expect(await write(path, [row(4, "c")], { mode: "append" })).toMatchObject({ version: 1, rows: 1, files: 1 });
    await write(path, [row(5)], { mode: "overwritePartitions" });
    expect(await read(path)).toEqual(plainRows([row(5), row(3, "b"), row(4, "c")]));
    await write(path, [row(6, "b")], { mode: "overwrite", replaceWhere: { day: ["b", "c"] } });
    expect(await read(path)).toEqual(plainRows([row(5), row(6, "b")]));
    expect(await vc.deltaTable(path, { partitions: { day: ["b"] } }).collect()).toEqual([row(6, "b")]);
    await write(path, [{ id: 7, day: "d", note: { text: "x" } }], { mode: "overwrite", mergeSchema: true });
    await write(path, [{ ...row(8), note: { seen: true } }], { mode: "append", mergeSchema: true });
    expect(await read(path)).toEqual(
      plainRows([
        { id: 7, day: "d", n: null, note: { text: "x", seen: null } },
        { ...row(8), note: { text: null, seen: true } },
      ]),
    );
  });

  it("rejects bad input, and leaves the table unchanged", async () => {
    const path = await newTable();
    const append = { mode: "append" } as const;
    const cases: [string, RegExp, object, SaveDeltaOptions][] = [
      ["INVALID_DATA", /no column "extra".*mergeSchema/, { ...row(4), extra: 1 }, append],
      ["INVALID_DATA", /id.*1\.5/, row(1.5), append],
      ["INVALID_DATA", /empty string/, row(4, ""), append],
      ["INVALID_DATA", /replaceWhere/, row(4, "b"), { mode: "overwrite", replaceWhere: { day: "a" } }],
      ["INVALID_ARGUMENT", /partition columns/, row(4), { mode: "overwrite", replaceWhere: { id: 4 } }],
      ["INVALID_ARGUMENT", /replaceWhere must be/, row(4), { mode: "overwrite", replaceWhere: {} }],
      ["INVALID_ARGUMENT", /needs the mode/, row(4), { ...append, replaceWhere: { day: "a" } }],
      ["INVALID_ARGUMENT", /partitionBy/, row(4), { ...append, partitionBy: ["id"] }],
    ];
    for (const [code, message, bad, options] of cases)
      await expectRejected(path, code, message, () => write(path, [bad], options));
    alter(path, 1, { field: { nullable: false } });
    await expectRejected(path, "INVALID_DATA", /NOT NULL/, () => write(path, [{ id: 4, day: "a" }], append));
    await expectRejected(path, "OUTPUT_EXISTS", /Delta Lake table/, () => write(join(path, "day=z"), [row(4)]));
    rmSync(join(path, "_delta_log"), { recursive: true });
    await expectRejected(path, "OUTPUT_EXISTS", /no log/, () => write(path, [row(4)], { mode: "overwrite" }));
  });
});

describe.each([
  ["saveAsDeltaTable", (path: string, rows: object[]) => save(path, rows, { mode: "append" })],
  ["write.delta", (path: string, rows: object[]) => saveFrame(path, rows, { mode: "append" })],
])("%s, in arrays and maps,", (_, append) => {
  const item = { type: "struct", fields: [{ name: "a", type: "double", nullable: true, metadata: {} }] };
  const TYPES = {
    array: { type: "array", elementType: item, containsNull: false },
    map: { type: "map", keyType: "string", valueType: item, valueContainsNull: false },
  };

  it.each([
    ["array", (value: unknown) => [{ a: 1 }, value]],
    ["map", (value: unknown) => new Map(Object.entries({ x: { a: 1 }, y: value }))],
  ] as const)("rejects nulls and unknown fields that the %s cannot have", async (kind, containing) => {
    const path = newPath();
    await save(path, [], { schema: Row });
    alter(path, 1, { field: { type: TYPES[kind] } });
    const rows = (value: unknown) => [{ id: 1, day: "a", n: containing(value) }];
    await expectRejected(path, "INVALID_DATA", /NOT NULL/, () => append(path, rows(null)));
    await expectRejected(path, "INVALID_DATA", /no column "n\[\].*extra"/, () =>
      append(path, rows({ a: 2, extra: 3 })),
    );
    await append(path, rows({ a: 2 }));
    expect(await read(path)).toEqual(plainRows(rows({ a: 2 })));
  });
});

it("names the fields if partitionBy has another name, and the columns if a key has", async () => {
  const error = await failureOf(save(newPath(), [row(1)], { partitionBy: ["month"] }));
  expect([error.code, error.message]).toEqual(["INVALID_ARGUMENT", expect.stringMatching(/"month".*id, day, n/)]);
  const path = await newTable();
  await expectRejected(path, "INVALID_ARGUMENT", /"month" is not a column.*id, day, n/, () =>
    tableAt(path).upsert(vc.parallelize([row(1)]), { key: "month" }),
  );
});

it("warns if overwritePartitions keeps a partition whose rows a filter has removed", async () => {
  const [path, warnings] = [await newTable(), warningsOf(vc)];
  const kept = vc.deltaTable<{ id: number }>(path).filter(({ id }) => id === 1);
  await kept.saveAsDeltaTable(path, { mode: "overwritePartitions" });
  expect(await read(path)).toEqual(plainRows([row(1), row(3, "b")]));
  expect(warnings).toEqual([expect.stringContaining("kept the old rows of day=b")]);
});

it("writes statistics only for the columns that the table names, over all row groups", async () => {
  const path = await newTable([]);
  alter(path, 1, { configuration: { "delta.dataSkippingStatsColumns": "`ID`, day" } });
  // Row groups are limited in bytes, so the rows must be wide.
  const rows = vc.range(0, 300_000, 1, 1).map((index) => {
    const id = (index + 200_000) % 300_000;
    return { id, day: `${String(id).padStart(6, "0")}`, n: 0, body: String(id).padEnd(300, "x") };
  });
  await rows.saveAsDeltaTable(path, { mode: "append", mergeSchema: true });
  const file = actionsOf(path, 2).at(-1)!.add!;
  const duckDb = await openDuckDb();
  onTestFinished(() => duckDb.closeSync());
  const footer = `select num_row_groups from parquet_file_metadata('${join(path, file.path as string)}')`;
  expect((await duckDb.runAndReadAll(footer)).getRows()[0]![0]).toBeGreaterThan(1);
  expect(JSON.parse(file.stats as string)).toEqual({
    numRecords: 300_000,
    minValues: { id: 0, day: "000000" },
    maxValues: { id: 299_999, day: "299999" },
    nullCount: { id: 0, day: 0 },
  });
});

it("upserts by a timestamp in a session with a time zone", async () => {
  const [path, zoned] = [newPath(), await SqlSession.create(vc, { timeZone: "Asia/Tokyo" })];
  const at = (hour: number, n: number) => ({ at: new Date(Date.UTC(2026, 0, 5, hour)), n });
  for (const hour of [1, 10]) await save(path, [at(hour, 0)], { mode: "append" });
  await DeltaTable.forPath(zoned, path).upsert(vc.parallelize([at(10, 1)]), { key: "at" });
  expect(await read(path)).toEqual(plainRows([at(1, 0), at(10, 1)]));
  expect(actionsOf(path, 2).filter(({ remove }) => remove)).toHaveLength(1);
});

it("rejects a name in deleteWhere that no given row has, unless there are no rows", async () => {
  const path = await newTable();
  const changes = [{ ...row(1), op: "gone" }];
  for (const rows of [vc.parallelize(changes), session.createDataFrame(changes)])
    for (const [deleteWhere, name] of [
      ["op = `gone`", /gone/],
      ['op = "day"', /is a string/],
      ["op = 'gone' or kind is null", /kind/],
    ] as const) {
      await expect(tableAt(path).upsert(rows, { key: "id", deleteWhere })).rejects.toThrow(name);
    }
  expect(await tableAt(path).upsert(vc.emptyRDD<object>(), { key: "id", deleteWhere: "op = 'D'" })).toEqual({
    version: 0,
  });
});

it("rejects the types that Delta lacks", async () => {
  const schema = z.object({ n: z.number().meta({ stored: "uint8" }) });
  expect((await failureOf(save(newPath(), [{ n: 1 }], { schema }))).code).toBe("INVALID_ARGUMENT");
  for (const value of ["[1::ubigint]", "time '10:00'", "'2026-01-05'::timestamp_ns"])
    expect((await failureOf(session.sql(`select ${value} as x`).write.delta(newPath()))).code).toBe("INVALID_ARGUMENT");
});

it("writes statistics with all digits, and counts rows from them", async () => {
  const [fromRows, fromSql] = [newPath(), newPath()];
  const schema = z.object({ id: z.bigint(), at: z.iso.datetime(), x: z.number() });
  await save(fromRows, [{ id: 2n ** 53n + 1n, at: "2026-01-05T10:00:00.123456Z", x: 1 }], { schema });
  await session.read.delta(fromRows).write.delta(fromSql);
  for (const path of [fromRows, fromSql]) {
    const { add } = actionsOf(path, 0).at(-1)!;
    expect(add!.stats).toBe(
      '{"numRecords":1,"minValues":{"id":9007199254740993,"at":"2026-01-05T10:00:00.123Z","x":1},' +
        '"maxValues":{"id":9007199254740993,"at":"2026-01-05T10:00:00.124Z","x":1},"nullCount":{"id":0,"at":0,"x":0}}',
    );
  }
  const path = await newTable();
  writeFileSync(join(path, actionsOf(path, 0).at(-1)!.add!.path as string), "not Parquet");
  expect([await vc.deltaTable(path).count(), await session.read.delta(path).count()]).toEqual([3, 3]);
});

it("finds keys that statistics could hide", async () => {
  const path = newPath();
  const frame = session.sql`select * from (values ('a', 0), (chr(65279) || 'b', 0)) t(key, n)`;
  await frame.write.delta(path);
  await tableAt(path).upsert(vc.parallelize([{ key: "\ufeffb", n: 1 }], 1), { key: "key" });
  expect((await vc.deltaTable(path).collect()).map(({ n }) => n).sort()).toEqual([0, 1]);
});

describe("concurrent writers", () => {
  it("create one table together, and checkpoint it", async () => {
    const path = newPath();
    const rows = Array.from({ length: 12 }, (_, id) => row(id));
    const commits = await Promise.all(rows.map((one) => save(path, [one], { mode: "append", schema: Row })));
    expect(new Set(commits.map(({ version }) => version)).size).toBe(12);
    for (let version = 0; version < 10; version++)
      rmSync(join(path, "_delta_log", `${String(version).padStart(20, "0")}.json`));
    expect(await read(path)).toEqual(plainRows(rows));
  });

  it("a save starts from the version that it has read, and conflicts only with changes to what it read", async () => {
    const path = await newTable();
    const [all, ofA] = [vc.deltaTable(path), vc.deltaTable(path, { partitions: { day: "a" } })];
    const frame = session.sql`from ${session.read.delta(path)} where day = 'b'`.cache();
    await Promise.all([all.count(), ofA.count(), frame.count()]);
    await save(path, [row(4, "c")], { mode: "append" });
    await expectRejected(path, "TABLE_CONFLICT", /version 1 \(WRITE\)/, () =>
      all.saveAsDeltaTable(path, { mode: "overwrite" }),
    );
    await expectRejected(path, "TABLE_CONFLICT", /replaces/, () => ofA.saveAsDeltaTable(path, { mode: "overwrite" }));
    for (const _ of [1, 2]) await ofA.saveAsDeltaTable(path, { mode: "overwritePartitions" });
    await frame.write.delta(path, { mode: "overwrite", replaceWhere: { day: "b" } });
    await tableAt(path).delete("id = 3");
    await expectRejected(path, "TABLE_CONFLICT", /DELETE/, () =>
      frame.write.delta(path, { mode: "overwritePartitions" }),
    );
    expect(await read(path)).toEqual(plainRows([row(1), row(2), row(4, "c")]));
  });

  it("a save conflicts with a change of the table's schema", async () => {
    const path = await newTable();
    const ofA = vc.deltaTable(path, { partitions: { day: "a" } });
    await ofA.count();
    alter(path, 1, { field: { nullable: false } });
    await expectRejected(path, "TABLE_CONFLICT", /version 1/, () =>
      ofA.saveAsDeltaTable(path, { mode: "overwritePartitions" }),
    );
  });

  it("two upserts of one new key never both insert it, and optimize ignores appends", async () => {
    const path = await newTable([]);
    const upsert = (n: number) => tableAt(path).upsert(vc.parallelize([row(9, "a", n)], 1), { key: ["id"] });
    for (const result of await Promise.allSettled([upsert(1), upsert(2)]))
      if (result.status === "rejected") expect(result.reason.code).toBe("TABLE_CONFLICT");
    await Promise.all([tableAt(path).optimize(), save(path, [row(10)], { mode: "append" })]);
    expect((await vc.deltaTable<{ id: number }>(path).collect()).map(({ id }) => id).sort()).toEqual([1, 10, 2, 3, 9]);
  });
});

describe("DeltaTable", () => {
  it("upserts and deletes, and rewrites only the files with a match", async () => {
    const path = await newTable();
    const table = tableAt(path);
    const changes = [{ id: 1, n: 5 }, { id: 2, op: "D" }, { id: 8, op: "D" }, row(4, "c")];
    expect(await table.upsert(vc.parallelize(changes, 2), { key: ["id"], deleteWhere: "op = 'D'" })).toEqual({
      version: 1,
    });
    await table.upsert(session.sql("select 3 as id, 'c' as day"), { key: "id" });
    expect(await read(path)).toEqual(plainRows([row(1, "a", 5), row(3, "c"), row(4, "c")]));
    await table.optimize();
    expect(await table.delete("id = $id", { id: 7 })).toEqual({ version: 3 });
    await table.delete("id = $id or n > 1", { id: 3 });
    expect(await read(path)).toEqual(plainRows([row(4, "c")]));
    expect((await table.history()).map((entry) => [entry.operation, entry.operationMetrics.numRemovedFiles])).toEqual([
      ["DELETE", "2"],
      ["OPTIMIZE", "2"],
      ["MERGE", "1"],
      ["MERGE", "1"],
      ["WRITE", "0"],
    ]);
    const upsert = (rows: object[]) => () => table.upsert(vc.parallelize(rows, 2), { key: ["id"] });
    await expectRejected(path, "INVALID_DATA", /repeated/, upsert([row(1), row(1)]));
    await expectRejected(path, "INVALID_DATA", /null key/, upsert([{ id: null }]));
    await expectRejected(path, "INVALID_DATA", /no column "op"/, upsert([{ id: 1, op: "D" }]));
  });

  it("deletes by one result of a condition that varies", async () => {
    const path = newPath();
    const files = [[row(1, "a")], [row(2, "a"), row(3, "b")], [row(4, "b"), row(5, "c")], [row(6, "d")]];
    for (const rows of files) await save(path, rows, { schema: Row, mode: "append" });
    // Each result keeps one row of each day, but the first keeps other rows than the later ones.
    const marker = newPath();
    const chosen = vc.parallelize([marker], 1).flatMap((file) => {
      const ids = existsSync(file) ? [1, 3, 5, 6] : [2, 4, 5, 6];
      writeFileSync(file, "");
      return ids.map((id) => ({ id }));
    });
    session.createDataFrame(chosen, { id: "integer" }).createOrReplaceTempView("chosen");
    await tableAt(path).delete("id not in (select id from chosen)");
    expect(await read(path)).toEqual(plainRows([row(1, "a"), row(3, "b"), row(5, "c"), row(6, "d")]));
    expect(actionsOf(path, 4).filter(({ remove }) => remove)).toHaveLength(2);
    await tableAt(path).delete("id in (select id from chosen) and day > 'c'");
    expect(await read(path)).toEqual(plainRows([row(1, "a"), row(3, "b"), row(5, "c")]));
    await expectRejected(path, "SQL_UNSUPPORTED", /columns/, () => tableAt(path).delete("columns(*) is null"));
  });

  it("refuses plain saves that would put files into a table or its log", async () => {
    const path = await newTable();
    const rows = vc.parallelize([row(9)]);
    for (const name of ["new.json", "day=a/new.json", "_delta_log/00000000000000000001.json"])
      await expectRejected(path, "OUTPUT_EXISTS", /is a Delta Lake table/, () =>
        rows.saveAsJsonFile(join(path, name), { singleFile: true }),
      );
    for (const name of ["_delta_log", "_delta_log/00000000000000000001.json"])
      await expectRejected(path, "OUTPUT_EXISTS", /is a Delta Lake table/, () =>
        rows.saveAsJsonFile(join(path, name), { mode: "append" }),
      );
  });

  it("refuses by name what it does not honor", async () => {
    const features = (...writerFeatures: string[]) => ({
      protocol: { minReaderVersion: 1, minWriterVersion: 7, writerFeatures },
    });
    const path = await newTable();
    const changes = {
      rowTracking: features("rowTracking"),
      symlinkFormatManifest: {
        ...features(),
        configuration: { "delta.compatibility.symlinkFormatManifest.enabled": "true" },
      },
      generatedColumns: { field: { metadata: { "delta.generationExpression": "id" } } },
      variantType: { field: { type: "variant" } },
      appendOnly: { configuration: { "delta.appendOnly": "true" } },
    };
    for (const [index, [name, change]] of Object.entries(changes).entries()) {
      alter(path, index + 1, change);
      await expectRejected(path, "FILE_UNSUPPORTED", new RegExp(name), () => tableAt(path).delete("id = 1"));
    }
    expect(await save(path, [row(4)], { mode: "append" })).toMatchObject({ version: 6, rows: 1 });
  });

  it("keeps the rows of Spark's tables through a vacuum, a compaction and another vacuum", async () => {
    const root = unpackSparkTables(newPath());
    const tables = readdirSync(root).filter((name) => /vector|mapp|mapping/.test(name) && !name.endsWith(".json"));
    expect(tables.length).toBeGreaterThan(1);
    for (const name of tables) {
      const path = join(root, name);
      const before = await read(path);
      await tableAt(path).vacuum({ retainHours: 0, force: true });
      await tableAt(path).optimize();
      await tableAt(path).vacuum({ retainHours: 0, force: true });
      expect(await read(path), name).toEqual(before);
    }
  });

  it("vacuums only the table's own expired files", async () => {
    const path = await newTable();
    const table = tableAt(path);
    const outside = newPath(".parquet");
    const longAgo = new Date(2001, 0);
    const put = (file: string, isOld = true) => {
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, "x");
      if (isOld) utimesSync(file, longAgo, longAgo);
    };
    const expired = ["_temporary/volley/append-dead/open", "day=a/orphan.parquet", "day=a/part-00000-dead.parquet"];
    const kept = ["notes.txt", "export/a.parquet", "_x/a.parquet", "day=n/_delta_log/0.json", "day=n/a.parquet"];
    for (const file of [outside, ...[...expired, ...kept].map((name) => join(path, name))]) put(file);
    for (const name of ["_temporary/volley/append-live/open", "day=a/part-00000-live.parquet"])
      put(join(path, name), false);
    symlinkSync(dirname(outside), join(path, "day=link"));
    const removed = actionsOf(path, 0).at(-1)!.add!.path as string;
    utimesSync(join(path, removed), longAgo, longAgo);
    await table.delete("day = 'b'");
    writeCommit(path, 2, [{ remove: { path: outside, deletionTimestamp: 1, dataChange: true } }]);

    expect((await failureOf(table.vacuum({ retainHours: 1 }))).code).toBe("INVALID_ARGUMENT");
    expect(await table.vacuum({ dryRun: true })).toEqual(expired);
    expect(await table.vacuum()).toEqual(expired);
    expect(await vc.deltaTable(path, { version: 0 }).collect()).toHaveLength(3);
    expect(await table.vacuum({ retainHours: 0, force: true })).toEqual([removed]);
    expect([await read(path), readFileSync(outside, "utf8")]).toEqual([plainRows([row(1), row(2)]), "x"]);
  });
});

it("deltaSink skips a batch that the log has, and detects a restored checkpoint", async () => {
  const path = newPath();
  const sink = deltaSink<object>(path, { mergeSchema: true });
  const source = memorySource<object>();
  const checkpointLocation = newPath();
  const written = new Set<number>();
  // Each batch fails once after its write, so that a restart passes it again. The last one returns with an older id.
  const start = () =>
    readStream(vc, source).writeStream({
      checkpointLocation,
      sink: {
        async addBatch(rdd, batchId, context) {
          if (written.has(batchId)) return sink.addBatch(rdd, Math.min(batchId, 1), context);
          await sink.addBatch(rdd, batchId, context);
          written.add(batchId);
          throw new Error("failed after the write");
        },
      },
    });
  const failure = async () => (await failureOf((await start()).awaitTermination())).message;
  for (const rows of [[{ id: 1 }], [{ id: 2 }, { id: 3, note: "x" }]]) {
    source.addData(rows);
    expect(await failure()).toContain("failed after the write");
    const restarted = await start();
    await restarted.processAllAvailable();
    await restarted.stop();
  }
  expect(await read(path)).toEqual(plainRows([1, 2, 3].map((id) => ({ id, note: id === 3 ? "x" : null }))));
  source.addData([{ id: 4 }]);
  expect(await failure()).toContain("failed after the write");
  expect(await failure()).toMatch(/restore/);
});

it("enforces NOT NULL inside a struct", async () => {
  const path = await newTable();
  const type = { type: "struct", fields: [{ name: "x", type: "double", nullable: false, metadata: {} }] };
  const { metaData } = actionsOf(path, 0).find((action) => action.metaData)!;
  const { fields } = JSON.parse(metaData!.schemaString as string);
  const schema = { type: "struct", fields: [...fields, { name: "point", type, nullable: true, metadata: {} }] };
  writeCommit(path, 1, [{ metaData: { ...metaData, schemaString: JSON.stringify(schema) } }]);
  const append = (point: object | null) => save(path, [{ ...row(4), point }], { mode: "append" });
  await expectRejected(path, "INVALID_DATA", /"point.x" is NOT NULL/, () => append({ x: null }));
  expect([await append({ x: 1 }), await append(null)]).toMatchObject([{ version: 2 }, { version: 3 }]);
});

it("write.delta converts the values of a map to the table's type", async () => {
  const path = newPath();
  await session.sql("select map {'a': 1::bigint} as counts").write.delta(path);
  await session.sql("select map {'b': 2::tinyint} as counts").write.delta(path, { mode: "append" });
  expect(await read(path)).toEqual(plainRows([{ counts: [["a", 1]] }, { counts: [["b", 2]] }]));
});

it("a save conflicts with a change of the protocol that is committed while it runs", async () => {
  const path = await newTable();
  const commit = join(path, "_delta_log", `${"1".padStart(20, "0")}.json`);
  const rows = vc.parallelize([row(4)], 1).map((each) => {
    writeFileSync(commit, JSON.stringify({ protocol: { minReaderVersion: 1, minWriterVersion: 3 } }));
    return each;
  });
  const { code, message } = await failureOf(rows.saveAsDeltaTable(path, { mode: "append", schema: Row }));
  expect([code, message]).toEqual(["TABLE_CONFLICT", expect.stringContaining("changed the table's protocol")]);
  expect(await read(path)).toEqual(plainRows([row(1), row(2), row(3, "b")]));
});
