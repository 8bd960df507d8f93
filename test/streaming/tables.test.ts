/** Joins with tables that change. */

import { readFileSync, rmSync } from "node:fs";
import { Prng } from "@volley/engine/lib/math/prng.js";
import { expect, it } from "vitest";
import {
  type CustomSource,
  type DataStream,
  fileSource,
  foreachBatch,
  iterableSink,
  iterableSource,
  memorySink,
  memorySource,
  readStream,
  type TableChange,
  tableOf,
} from "volley/streaming";
import { expectRefusal, warningsOf, warningWith } from "../kit/warnings.ts";
import { AVAILABLE_NOW, addFile, allRows, feed, sharedContext, sorted, temporaryDirectories } from "./kit.ts";

const context = sharedContext({ maxTaskAttempts: 1 });
const newDirectory = temporaryDirectories();

type Change = [key: number | null, value: { n: number } | null];
const tableFrom = (source: ReturnType<typeof memorySource<Change>>) =>
  readStream(context(), source)
    .name("table")
    .toTable(
      ([key]) => key,
      ([, value]) => value,
    );

it.each(["inner", "left"] as const)("a join of type %s equals lookups in a Map, across restarts", async (joinType) => {
  const random = new Prng(55);
  const [changes, rows] = [memorySource<Change>(), memorySource<number | null>()];
  const joined = readStream(context(), rows)
    .name("rows")
    .join(tableFrom(changes), { key: (key) => key, joinType });
  const checkpointLocation = newDirectory();
  const map = new Map<number | null, object | null>();
  const someKeys = () => Array.from({ length: 12 }, () => random.nextInt(8) || null);
  for (let round = 0; round < 5; round++) {
    const batch = someKeys().map((key): Change => [key, random.nextInt(3) === 0 ? null : { n: random.nextInt(1000) }]);
    for (const [key, value] of batch) if (key !== null) map.set(key, value);
    const keys = someKeys();
    changes.addData(batch);
    rows.addData(keys);
    const sink = memorySink<unknown>();
    const query = await joined.writeStream({ sink, checkpointLocation, trigger: AVAILABLE_NOW });
    await query.awaitTermination();
    const expected = keys
      .map((key) => [key, map.get(key) ?? undefined])
      .filter(([, value]) => value || joinType !== "inner");
    expect(sorted(allRows(sink))).toEqual(sorted(expected));
    expect(query.lastProgress?.numStateRows).toBe([...map.values()].filter(Boolean).length);
  }
});

it("a new query loads the whole table first, also after a crash, and keeps event time", async () => {
  const [files, checkpointLocation] = [newDirectory(), newDirectory()];
  for (const key of [1, 2, 3]) addFile(files, String(key), [key]);
  const table = readStream(context(), fileSource(files, { maxFilesPerTrigger: 1 })).toTable(Number, String);
  const rows = memorySource<number>();
  rows.addData([3, 13, 22]);
  const counts = readStream(context(), rows)
    .withWatermark(Number, 0)
    .join(table, { key: (time) => time % 10 })
    .groupByKey(([, name]) => name)
    .window(20)
    .count();
  const crashing = foreachBatch((_rdd, batchId) => batchId === 1 && Promise.reject(new Error("crash")));
  await expect((await counts.writeStream({ sink: crashing, checkpointLocation })).awaitTermination()).rejects.toThrow(
    "crash",
  );
  const sink = memorySink<unknown>();
  await using query = await counts.writeStream({ sink, checkpointLocation });
  await query.processAllAvailable();
  expect(allRows(sink)).toEqual([{ key: "3", window: { start: 0, end: 20 }, value: 2 }]);
});

it("a new query reads a table from a custom source to its end before it joins", async () => {
  const keys: CustomSource<number, number> = {
    latestOffset: (start = 0) => Math.min(start + 2, 5),
    getBatch: (vc, start, end) => vc.range(start ?? 0, end),
  };
  const [table, sink] = [readStream(context(), keys).toTable(Number, String), memorySink<unknown>()];
  await using query = await rowsOf(4).join(table, { key: Number }).writeStream({ sink });
  await query.processAllAvailable();
  expect(allRows(sink)).toEqual([[4, "4"]]);
});

it("a batch that is retried loads its tableOf again", async () => {
  let version = 0;
  const table = tableOf(() => context().parallelize([{ id: 1, version: ++version }]), { key: ({ id }) => id });
  const sink = memorySink<unknown>();
  const joined = rowsOf(1)
    .join(table, { key: Number })
    .transform((rdd) => (version === 1 ? Promise.reject(new Error("crash")) : rdd));
  await (await joined.writeStream({ sink, trigger: AVAILABLE_NOW, retry: { minDelayMs: 1 } })).awaitTermination();
  expect(allRows(sink)).toEqual([[1, { id: 1, version: 2 }]]);
});

it("the end of a table's iterable does not end the query", async () => {
  const table = readStream(context(), iterableSource([1, 2, 3], { maxRowsPerTrigger: 1 })).toTable(Number, String);
  const [rows, sink] = [memorySource<number>(), memorySink<unknown>()];
  await using query = await readStream(context(), rows).join(table, { key: Number }).writeStream({ sink });
  await feed(query, rows, [3], [1]);
  expect(allRows(sink)).toEqual([
    [3, "3"],
    [1, "1"],
  ]);
});

it("a table writes the last change of each key", async () => {
  const [changes, sink] = [memorySource<Change>(), memorySink<TableChange<number, { n: number }>>()];
  await using query = await tableFrom(changes).writeStream({ sink });
  await feed(query, changes, [
    [1, { n: 1 }],
    [2, { n: 2 }],
    [1, null],
    [2, { n: 3 }],
  ]);
  expect(sorted(allRows(sink))).toEqual([
    { key: 1, value: null },
    { key: 2, value: { n: 3 } },
  ]);
});

it("tableOf gets new files, and keeps its rows if a refresh fails", async () => {
  const [files, warnings] = [newDirectory(), warningsOf(context())];
  addFile(files, "monday", ["ada,Oslo"]);
  const customers = tableOf(
    () =>
      context()
        .textFile(files)
        .map((line) => line.split(",")),
    { key: ([name]) => name, refresh: 1, keep: "last" },
  );
  const [orders, sink] = [memorySource<string | null>(), memorySink<string>()];
  const query = await readStream(context(), orders)
    .join(customers, { key: (name) => name, joinType: "left" })
    .transform((rdd) => rdd.map(([name, customer]) => `${name} ${customer?.[1]}`))
    .writeStream({ sink });
  await feed(query, orders, ["ada", "grace", null]);
  addFile(files, "tuesday", ["grace,Lima", "ada,Rome"]);
  await feed(query, orders, ["ada", "grace"]);
  rmSync(files, { recursive: true });
  await feed(query, orders, ["grace"]);
  await query.stop();
  expect(sink.batches.map(({ rows }) => sorted(rows))).toEqual([
    ["ada Oslo", "grace undefined", "null undefined"],
    ["ada Rome", "grace Lima"],
    ["grace Lima"],
  ]);
  expect(warnings).toEqual([expect.stringContaining("keeps the old rows")]);
  expect(context().getPersistentRDDs().size).toBe(0);
});

it("warns from the first batch if transform uses files that are listed only once", async () => {
  const [files, warnings] = [newDirectory(), warningsOf(context())];
  addFile(files, "monday", ["ada"]);
  const outside = context().textFile(files);
  for (const rddOf of [() => context().textFile(files), () => outside]) {
    expect(warnings).toEqual([]);
    const lines = readStream(context(), fileSource(files)).transform((rdd) => rdd.union(rddOf()));
    await (await lines.writeStream({ sink: memorySink(), trigger: AVAILABLE_NOW })).awaitTermination();
  }
  expect(warnings).toEqual([warningWith("STREAM_TABLE_INCOMPLETE", /listed only once.*tableOf/)]);
});

const rowsOf = <T>(...rows: T[]) => {
  const source = memorySource<T>();
  source.addData(rows);
  return readStream(context(), source);
};

it.each<[unknown, unknown, string | undefined]>([
  ["a", Buffer.from("a"), "type string with keys of the type bytes"],
  [1, 1n, "type number with keys of the type bigint"],
  [{ id: [1] }, { id: [1n] }, "type { id: [number] } with keys of the type { id: [bigint] }"],
  [{ a: 1, b: "x" }, { b: "y", a: 2 }, undefined],
  [[1, null], [1, "x"], undefined],
])("joins of the keys %o and %o fail if their types differ", async (left, right, message) => {
  const warnings = warningsOf(context());
  const key = (row: unknown) => row;
  const timed = (row: unknown) => rowsOf(row).withWatermark(() => 0, 0);
  const joins = [
    rowsOf(left).join(rowsOf(right).toTable(key, key), { key }),
    rowsOf(left).join(
      tableOf(() => context().parallelize([right]), { key }),
      { key },
    ),
    timed(left).join(timed(right), { leftKey: key, rightKey: key, before: 1, after: 1 }),
  ];
  for (const join of joins) {
    const ended = (await join.writeStream({ sink: memorySink(), trigger: AVAILABLE_NOW })).awaitTermination();
    await (message === undefined ? ended : expectRefusal("TYPES_DIFFER", ended, message));
  }
  expect(warnings).toEqual([]);
});

it("warns if skipBatch leaves a table incomplete, and fails if an added join does", async () => {
  const [warnings, checkpointLocation] = [warningsOf(context()), newDirectory()];
  const changes = memorySource<Change>();
  changes.addData([[1, { n: 1 }]]);
  const table = tableFrom(changes);
  const joined = rowsOf(1).name("rows").join(table, { key: Number }).name("first");
  const options = { sink: memorySink<unknown>(), checkpointLocation, trigger: AVAILABLE_NOW };
  const crashing = await joined.writeStream({
    ...options,
    sink: foreachBatch(() => Promise.reject(new Error("crash"))),
  });
  await expect(crashing.awaitTermination()).rejects.toThrow("crash");
  await (await joined.writeStream({ ...options, skipBatch: 0 })).awaitTermination();
  expect(warnings.splice(0).at(-1)).toContain('also skips changes of the table from its memorySource named "table"');
  const twice = joined.join(table, { key: ([row]) => row }).name("second");
  const query = await twice.writeStream({ ...options, allowChanges: ["operators"] });
  await expect(query.awaitTermination()).rejects.toThrow("lacks the keys that were read before");
});

it("names the line of toTable for an invalid key", async () => {
  const table = rowsOf(1).toTable((row) => new Set([row]), Number);
  const query = await table.writeStream({ sink: memorySink() });
  const line = Number(
    /tables\.test\.ts:(\d+)/.exec(await query.awaitTermination().catch((error) => error.message))![1],
  );
  expect(readFileSync(new URL(import.meta.url), "utf8").split("\n")[line - 1]).toContain("new Set([row])");
});

it.each(["files", "a limited source", "a source that always has a later end"])(
  "a table from %s that never stops changing does not starve the stream",
  async (kind) => {
    const files = newDirectory();
    let count = 0;
    const change = () => addFile(files, String(count).padStart(4, "0"), [count++]);
    const custom: CustomSource<number, number> = {
      latestOffset: (start = 0) => (kind === "a limited source" ? Math.min(start + 1, count) : ++count),
      getBatch: (vc, start, end) => vc.range(start ?? 0, end),
    };
    const source = kind === "files" ? fileSource(files, { maxFilesPerTrigger: 1 }) : custom;
    for (let key = 0; key < 3; key++) change();
    const table = readStream<unknown, number>(context(), source).toTable(Number, String);
    const sink = iterableSink<unknown>();
    await rowsOf(2).join(table, { key: Number }).writeStream({ sink });
    for await (const { batchId, rows } of sink) {
      change();
      change();
      if (rows.length === 0 && batchId < 2) continue;
      expect(rows).toEqual([[2, "2"]]);
      break;
    }
  },
);

it("a table that is itself joined waits for that table", async () => {
  const upTo = (last: number): CustomSource<number, number> => ({
    latestOffset: (start = 0) => Math.min(start + 1, last + 1),
    getBatch: (vc, start, end) => vc.range(start ?? 0, end),
  });
  const inner = readStream(context(), upTo(2)).toTable(Number, String);
  const outer = readStream(context(), upTo(1))
    .join(inner, { key: () => 2 })
    .toTable(([key]) => key, String);
  const sink = memorySink<unknown>();
  await using query = await rowsOf(0, 1).join(outer, { key: Number }).writeStream({ sink });
  await query.processAllAvailable();
  expect(allRows(sink)).toEqual([0, 1].map((key) => [key, `${key},2`]));
});

it("toTable refuses rows that have no order, unless they are sorted", async () => {
  const run = async (rows: DataStream<unknown>) => {
    const sink = memorySink<unknown>();
    const query = await rows.toTable(() => "key", JSON.stringify).writeStream({ sink, trigger: AVAILABLE_NOW });
    await query.awaitTermination();
    return allRows(sink);
  };
  const rows = rowsOf(1, 3, 3, 2);
  const timed = rows.withWatermark(Number, 0);
  const shuffled = rows.transform((rdd) => rdd.repartition(2));
  for (const unordered of [
    shuffled,
    rows.union(rows.filter(Boolean)),
    timed.join(timed, { leftKey: Number, rightKey: Number, before: 0, after: 0 }),
    rows.groupByKey(Number).flatMapGroupsWithState((_key, own) => own),
    rows.groupByKey(Number).count(),
  ])
    await expect(run(unordered)).rejects.toThrow(/toTable.*no order/);
  expect(await run(shuffled.transform((rdd) => rdd.sortBy(Number)))).toEqual([{ key: "key", value: "3" }]);
  expect(await run(rows.transform((rdd) => rdd.map(Number)))).toEqual([{ key: "key", value: "2" }]);
});

it("a table whose iterable always outruns the query does not starve the stream", async () => {
  let written = 0;
  function* versions() {
    for (;;) yield ++written;
  }
  const source = iterableSource(versions(), { maxRowsPerTrigger: 2, catchUpTimeout: 1 });
  const table = readStream(context(), source).toTable(() => "key", Number);
  const [rows, sink, warnings] = [memorySource<number>(), memorySink<[number, number]>(), warningsOf(context())];
  await using _query = await readStream(context(), rows)
    .join(table, { key: () => "key" })
    .writeStream({ sink, numPartitions: 1 });
  for (const count of [1, 2]) {
    rows.addData([written]);
    await expect.poll(() => allRows(sink), { timeout: 20_000 }).toHaveLength(count);
  }
  for (const [writtenBefore, seen] of allRows(sink)) expect(seen).toBeGreaterThanOrEqual(writtenBefore);
  expect(warnings).toEqual([expect.stringContaining("catchUpTimeout")]);
});
