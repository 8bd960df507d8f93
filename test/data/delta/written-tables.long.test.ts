// Needs Java.
/** deltalake and Spark read the tables that Volley has written or changed, and give the same answers to filters. */

import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { DeltaTable, SqlSession } from "volley/sql";
import { z } from "zod";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { startFixture } from "../formats/kit.ts";
import { actionsOf, plainRows, unpackSparkTables, writeCommit } from "./kit.ts";
import { askOracle, type TableQuery } from "./oracles.ts";

const { vc, newPath } = await startFixture();
const session = await SqlSession.create(vc, { timeZone: "America/New_York" });
const read = async (table: string) => plainRows(await vc.deltaTable(table).collect());

const Row = z.object({
  id: z.int32(),
  part: z.string().nullable(),
  text: z.string().nullable(),
  big: z.bigint(),
  small: z.number().meta({ stored: "int8" }),
  price: z.string().meta({ decimal: { precision: 20, scale: 2 } }),
  day: z.date().meta({ stored: "date" }),
  moment: z.date(),
  flag: z.boolean(),
  bytes: z.instanceof(Uint8Array),
  nested: z.object({ n: z.int32(), tags: z.array(z.string()) }).nullable(),
  counts: z.map(z.string(), z.int32()),
});
const PARTS = ["a b/c=%é*,[x]:+#?", null, "NULL", "__HIVE_DEFAULT_PARTITION__", "..", "2026-01-05 10:00", "😀"];
const rows = PARTS.map((part, id) => ({
  id,
  part,
  text: id === 1 ? null : `${"é".repeat(id * 40)}z`,
  big: 2n ** 53n + BigInt(id),
  small: -id,
  price: id === 6 ? "123456789012345678.91" : `${id}.05`,
  day: new Date(Date.UTC(1969, 11, 29 + id)),
  moment: new Date(Date.UTC(2026, 0, 5, 10, 0, 0, id)),
  flag: id % 2 === 0,
  bytes: new Uint8Array([id, 255]),
  nested: id === 2 ? null : { n: id, tags: ["a"] },
  counts: new Map([["k", id]]),
}));
const FILTERS = [
  "big = 9007199254740993 or text is null",
  "text > 'é' and price > 3.05",
  "day < date '1970-01-01' and nested.n >= 1",
  "part is null or part = 'NULL'",
];

const queries: TableQuery[] = [];
const expected: string[][] = [];
const sparkTables = unpackSparkTables(newPath());
const changed = ["deletion-vectors", "mapping-by-name", "mapping-by-id", "v2-checkpoint"].map((name) =>
  join(sparkTables, name),
);
const timed = newPath();

function ask(query: TableQuery, answer: readonly unknown[]): void {
  queries.push(query);
  expected.push(plainRows(answer));
}

/** Commits until there is a new checkpoint, and removes the commits before it. */
async function keepOnlyCheckpoint(table: string, commit: () => Promise<{ version: number }>): Promise<void> {
  let version: number;
  do ({ version } = await commit());
  while (!existsSync(join(table, "_delta_log", `${String(version).padStart(20, "0")}.checkpoint.parquet`)));
  for (const name of readdirSync(join(table, "_delta_log")))
    if (Number.parseInt(name, 10) < version) rmSync(join(table, "_delta_log", name));
}

beforeAll(async () => {
  const [fromRows, fromSql, byTypes, numbers] = [newPath(), newPath(), newPath(), newPath()];
  await vc.parallelize(rows, 2).saveAsDeltaTable(fromRows, { schema: Row, partitionBy: ["part"] });
  await session.read.delta(fromRows).write.delta(fromSql, { partitionBy: "part" });
  await session.read.delta(fromRows).write.delta(byTypes, { partitionBy: ["day", "moment", "flag", "big", "price"] });
  await DeltaTable.forPath(session, fromSql).upsert(vc.parallelize([{ id: 3, small: 9 }]), { key: "id" });
  const updated = rows.map((row) => (row.id === 3 ? { ...row, small: 9 } : row));
  const replaceWhere = { part: PARTS.slice(0, 2) };
  await keepOnlyCheckpoint(fromRows, () =>
    vc.parallelize(rows.slice(0, 2), 1).saveAsDeltaTable(fromRows, { mode: "overwrite", replaceWhere }),
  );
  for (const [table, all] of [
    [fromRows, rows],
    [fromSql, updated],
    [byTypes, rows],
  ] as const) {
    expect(await read(table)).toEqual(plainRows(all));
    ask({ table }, all);
  }
  const answers = [[1], [4, 5, 6], [1], [1, 2]];
  for (const table of [fromRows, fromSql])
    for (const [index, where] of FILTERS.entries())
      ask(
        { table, where },
        answers[index]!.map((id) => ({ id })),
      );

  await vc
    .parallelize(
      [
        { id: 1, x: Number.NaN },
        { id: 2, x: 1 },
      ],
      1,
    )
    .saveAsDeltaTable(numbers);
  await session.sql`select * from (values (3, 'nan'::double), (4, 1)) t(id, x), (select timestamptz '2026-01-05 10:00:00.000500Z' as a_time)`.write.delta(
    numbers,
    { mode: "append", mergeSchema: true },
  );
  ask({ table: numbers, where: "x > 1000" }, [{ id: 1 }, { id: 3 }]);
  ask({ table: numbers, where: "a_time > timestamp '2026-01-05T10:00:00.000400Z'" }, [{ id: 3 }, { id: 4 }]);

  const late = newPath();
  const days = [
    { id: 1, metadata: {}, address: { city: "Oslo", zip: null }, discount: null },
    { id: 2, metadata: { a: [1] }, address: { city: "Lima", zip: 7 }, discount: 5 },
  ];
  for (const row of days) await vc.parallelize([row], 1).saveAsDeltaTable(late, { mode: "append", mergeSchema: true });
  ask(
    { table: late },
    days.map((row) => ({ ...row, metadata: JSON.stringify(row.metadata) })),
  );
  ask({ table: late, where: "discount is null" }, [{ id: 1 }]);
}, INSTALL_TIMEOUT_MS);

it("deltalake reads the tables", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  expect(await askOracle("deltalake", queries, newPath())).toEqual(expected);
});

it("Spark reads the tables, and its own after Volley has changed them", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const own: TableQuery[] = [];
  const ownRows: string[][] = [];
  for (const table of changed) {
    const delta = DeltaTable.forPath(session, table);
    // The table with deletion vectors has many rows.
    if (table.endsWith("vectors")) await delta.delete("id > 200");
    const before = await vc.deltaTable(table).collect();
    const one = before[0]!;
    const [key] = Object.keys(one) as [string];
    await delta.upsert(vc.parallelize([one]), { key });
    await session.read
      .delta(table)
      .limit(0)
      .withColumn("added", (c) => c[key]!)
      .write.delta(table, { mode: "append", mergeSchema: true });
    const all: object[] = before.map((row) => ({ ...row, added: null }));
    await keepOnlyCheckpoint(table, () => {
      all.push({ ...one, added: one[key] });
      return vc.parallelize(all.slice(-1), 1).saveAsDeltaTable(table, { mode: "append" });
    });
    await delta.vacuum({ retainHours: 0, force: true });
    own.push({ table });
    ownRows.push(plainRows(all));
  }

  const save = (id: number) => vc.parallelize([{ id }], 1).saveAsDeltaTable(timed, { mode: "append" });
  await save(0);
  const { metaData } = actionsOf(timed, 0).find((action) => action.metaData)!;
  const inFutureMs = Date.now() + 1_000_000;
  writeCommit(timed, 0, [
    { commitInfo: { inCommitTimestamp: inFutureMs } },
    { protocol: { minReaderVersion: 1, minWriterVersion: 7, writerFeatures: ["inCommitTimestamp", "domainMetadata"] } },
    {
      metaData: {
        ...metaData,
        configuration: { "delta.enableInCommitTimestamps": "true", "delta.checkpointInterval": "2" },
      },
    },
    { domainMetadata: { domain: "shop", configuration: "{}", removed: false } },
  ]);
  for (const id of [1, 2]) await save(id);
  expect(actionsOf(timed, 2)[0]!.commitInfo!.inCommitTimestamp).toBe(inFutureMs + 2);
  const checkpoint = vc.parquetFile(join(timed, "_delta_log", `${"2".padStart(20, "0")}.checkpoint.parquet`));
  expect((await checkpoint.collect()).flatMap((action) => action.domainMetadata ?? [])).toHaveLength(1);
  own.push({ table: timed, statements: ["update {t} set id = 3 where id = 1"] });
  ownRows.push(plainRows([{ id: 2 }, { id: 3 }]));

  expect(await askOracle("spark", [...queries, ...own], newPath())).toEqual([...expected, ...ownRows]);
  expect(await read(timed)).toEqual(ownRows.at(-1));
});
