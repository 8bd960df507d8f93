/** A stream whose output would be wrong fails with default options, and a restart with the remedy loses nothing. */

import { appendFileSync, renameSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { postgresSink } from "volley/postgres";
import { DeltaTable, SqlSession } from "volley/sql";
import {
  type DataStream,
  deltaSink,
  deltaSource,
  fileSink,
  fileSource,
  foreachBatch,
  iterableSource,
  kafkaSink,
  kafkaSource,
  memorySink,
  memorySource,
  readStream,
  type Source,
  tableOf,
  type WriteStreamOptions,
} from "volley/streaming";
import { z } from "zod";
import { expectRefusal, warningsOf, warningWith } from "../../kit/warnings.ts";
import {
  AVAILABLE_NOW,
  addFile,
  allRows,
  feed,
  gate,
  savedLines,
  sharedContext,
  sorted,
  temporaryDirectories,
} from "../../streaming/kit.ts";

const context = sharedContext();
const newDirectory = temporaryDirectories();
const read = <T>(source: Source<T>) => readStream(context(), source);
const hour = (n: number) => Date.UTC(2026, 0, 5, n);
/** The queries that name these are refused before they connect. */
const POSTGRES = { url: "postgres://127.0.0.1:1/unused", table: "totals" };
const KAFKA = { bootstrapServers: "127.0.0.1:1" };

/** Runs a query on what its sources hold, and returns the rows that a memory sink has received. */
async function run<T>(
  stream: Pick<DataStream<T>, "writeStream">,
  options: Partial<WriteStreamOptions<T>> = {},
): Promise<T[]> {
  const sink = memorySink<T>();
  await (await stream.writeStream({ sink, trigger: AVAILABLE_NOW, ...options })).awaitTermination();
  return allRows(sink);
}

function sourceOf<T>(...rows: T[]) {
  const source = memorySource<T>();
  source.addData(rows);
  return source;
}

describe("a sink that appends", () => {
  it("needs a checkpoint if each run would read the same rows", async () => {
    const [inbox, table] = [newDirectory(), newDirectory()];
    addFile(inbox, "monday", ["ada"]);
    const rows = read(fileSource(inbox)).map((name) => ({ name }));
    for (const sink of [
      deltaSink(table),
      fileSink(table),
      postgresSink(POSTGRES),
      kafkaSink({ ...KAFKA, topic: "t", transactionalId: "t" }),
    ])
      await expectRefusal("CHECKPOINT_REQUIRED", run(rows, { sink: sink as never }), 'checkpointLocation: "state"');
    const options = { sink: deltaSink(table), checkpointLocation: newDirectory() };
    await run(rows, options);
    await run(rows, options);
    expect(await context().deltaTable(table).collect()).toEqual([{ name: "ada" }]);
    const earliest = kafkaSource({ ...KAFKA, subscribe: "t", startingOffsets: "earliest" });
    for (const source of [deltaSource(table), earliest])
      await expectRefusal("CHECKPOINT_REQUIRED", run(read<unknown>(source), { sink: fileSink(newDirectory()) }));
  });

  it("needs none if the files feed a table, or if the sink replaces rows", async () => {
    const [inbox, out] = [newDirectory(), newDirectory()];
    addFile(inbox, "monday", ["ada"]);
    const names = read(fileSource(inbox));
    const known = names.toTable(String, () => 1);
    await run(read(sourceOf("ada")).join(known, { key: String }), { sink: fileSink(out) });
    expect(savedLines(out)).toHaveLength(1);
    await run(known, { sink: fileSink(newDirectory()) });
    await run(names.groupByKey(String).count(), { sink: deltaSink(newDirectory()), outputMode: "complete" });
    await run(
      names.map((name) => ({ name })),
      { sink: deltaSink(newDirectory(), { key: "name" }) },
    );
  });

  it("takes totals only as a changelog", async () => {
    const out = newDirectory();
    const totals = read(sourceOf("ada")).groupByKey(String).count();
    const refusal = { code: "INVALID_ARGUMENT", message: expect.stringContaining("changelog: true") };
    for (const outputMode of ["update", "complete"] as const) {
      for (const sink of [fileSink(out), postgresSink(POSTGRES)])
        await expect(run(totals, { sink, outputMode })).rejects.toMatchObject(refusal);
    }
    const overwriting = postgresSink({ ...POSTGRES, mode: "overwrite" });
    await expect(run(totals, { sink: overwriting, outputMode: "update" })).rejects.toThrow("keep only those");
    await run(totals, { sink: fileSink(out, { changelog: true }), outputMode: "update" });
    expect(savedLines(out)).toEqual(['{"key":"ada","value":1}']);
    const none = read(memorySource<string>()).groupByKey(String).count();
    for (const sink of [
      overwriting,
      postgresSink({ ...POSTGRES, changelog: true }),
      postgresSink({ ...POSTGRES, key: "key" }),
      kafkaSink({ ...KAFKA, topic: "t", transactionalId: "t" }),
    ])
      await run(none, { sink: sink as never, outputMode: "complete" });
  });

  it("needs the time of the first batch, if it is PostgreSQL", async () => {
    const inner = postgresSink(POSTGRES);
    const sink = foreachBatch<object>((rdd, id) =>
      inner.addBatch(rdd, id, { queryId: "q", signal: new AbortController().signal }),
    );
    // test/data/postgres/postgres.long.test.ts runs the remedy.
    await expectRefusal("BATCH_ALREADY_WRITTEN", run(read(sourceOf({})), { sink }), "addBatch(rdd, batchId, query)");
  });
});

it("complete mode deletes only its own groups that are gone from a Delta table with a key", async () => {
  const session = await SqlSession.create(context());
  const [table, checkpointLocation, votes] = [newDirectory(), newDirectory(), memorySource<{ name: string }>()];
  const exact = ["date'2024-03-01' day", "timestamp'2024-03-01 10:00:00.123456' at"];
  await session
    .sql("select 'other' as name")
    .selectExpr("name", ...exact)
    .write.delta(table);
  const singles = read(votes)
    .toDF(session, "name string")
    .groupBy("name")
    .count()
    .where((c) => c.count.eq(1))
    .selectExpr("name", ...exact);
  const sink = deltaSink(table, { key: ["name", "day"] });
  await using query = await singles.writeStream({ sink, outputMode: "complete", checkpointLocation });
  const after = async (...names: string[]) => {
    await feed(
      query,
      votes,
      names.map((name) => ({ name })),
    );
    const rows =
      await session.sql`select name from ${session.read.delta(table)} where microsecond("at") = 123456 order by 1`.collect();
    return rows.map(({ name }) => name);
  };
  expect(await after("ada", "bo")).toEqual(["ada", "bo", "other"]);
  expect(await after("ada", "cy")).toEqual(["bo", "cy", "other"]);
  expect(await after("bo", "cy")).toEqual(["other"]);
});

describe("a file that has grown", () => {
  function growing(name: string, options: object = {}) {
    const [inbox, checkpointLocation] = [newDirectory(), newDirectory()];
    const path = join(inbox, name);
    const next = (more: object = {}, write: object = {}) =>
      run(read(fileSource(inbox, { ...options, ...more })), { checkpointLocation, ...write });
    const append = (bytes: string | Buffer) => {
      appendFileSync(path, bytes);
      return next();
    };
    return { inbox, path, next, append };
  }

  it("gives each line once", async () => {
    const warnings = warningsOf(context());
    const { inbox, path, next, append } = growing("app.log");
    expect(await append("\n")).toEqual([""]);
    expect(await append("one\r")).toEqual(["one"]);
    expect(await append("\nt\n\nwo")).toEqual(["t", "", "wo"]);
    expect(await append("\r\n")).toEqual([]);
    writeFileSync(join(inbox, "old.gz"), gzipSync("zipped\n"));
    expect(sorted(await append("three\nfour\n"))).toEqual(["four", "three", "zipped"]);
    utimesSync(path, 1, 1);
    expect([await next(), warnings]).toEqual([[], []]);
    writeFileSync(path, "a rotated log, which is longer than the old one\n");
    expect([await next(), warnings]).toEqual([
      [expect.stringContaining("rotated")],
      [warningWith("STREAM_FILE_CHANGED", "from its start")],
    ]);
  });

  it("gives each record of CSV and JSON once", async () => {
    const csv = growing("a.csv", { format: "csv" });
    await csv.append("id,note\n0,old\n");
    const rows = ["1", "2", "3"].map((id) => ({ id, note: "two\nlines" }));
    expect(await csv.append(rows.map(({ id, note }) => `${id},"${note}"\n`).join(""))).toEqual(rows);
    const json = growing("a.json", { format: "json" });
    await json.append('{"id":0}\n');
    expect(await json.append('{"id":1}\n{"id":2}\n')).toEqual([{ id: 1 }, { id: 2 }]);
  });

  it("is continued or read again if it changes again during an unfinished batch", async () => {
    const { path, next, append } = growing("app.log");
    const failing = { sink: foreachBatch(() => Promise.reject(new Error("down"))) };
    await append("one\n");
    appendFileSync(path, "two\n");
    await expect(next({}, failing)).rejects.toThrow("down");
    expect(await append("three\n")).toEqual(["two", "three"]);
    appendFileSync(path, "four\n");
    await expect(next({}, failing)).rejects.toThrow("down");
    writeFileSync(path, "a rotated log, which is longer\n");
    expect(await next()).toEqual(["a rotated log, which is longer"]);
  });

  /** Like a database that stores each batch once, by its id. */
  function storeByBatchId() {
    const idToRows = new Map<number, unknown[]>();
    const sink = (after = () => {}) =>
      foreachBatch(async (batch, id) => {
        if (!idToRows.has(id)) idToRows.set(id, await batch.collect());
        after();
      });
    const failing = sink(() => {
      throw new Error("down");
    });
    return { sink: sink(), failing, batches: () => [...idToRows.values()] };
  }

  it.each([
    ["a.log", {}, "", String],
    ["a.csv", { format: "csv" }, "n\n", (n: number) => ({ n: String(n) })],
    ["a.json", { format: "json" }, "", (n: number) => ({ n })],
  ])("repeats a batch of %s with the same rows", async (name, options, header, rowOf) => {
    const { path, next } = growing(name, options);
    const { sink, failing, batches } = storeByBatchId();
    const add = (n: number) => appendFileSync(path, name === "a.json" ? `{"n":${n}}\n` : `${n}\n`);
    writeFileSync(path, header);
    for (const n of [1, 3]) {
      add(n);
      await expect(next({}, { sink: failing })).rejects.toThrow("down");
      add(n + 1);
      await next({}, { sink });
    }
    expect(batches()).toEqual([1, 2, 3, 4].map((n) => [rowOf(n)]));
  });

  it("completes a record that has failed its batch", async () => {
    const { append } = growing("a.csv", { format: "csv" });
    await expect(append('id,note\n1,"two\n')).rejects.toMatchObject({ code: "INVALID_DATA" });
    expect(await append('lines"\n')).toEqual([{ id: "1", note: "two\nlines" }]);
    const json = growing("a.json", { format: "json" });
    await expect(json.append('{"id":')).rejects.toMatchObject({ code: "INVALID_DATA" });
    expect(await json.append("1}\n")).toEqual([{ id: 1 }]);
  });

  it.each([{}, { format: "json" }])("may grow while its tasks read it, with the options %j", async (options) => {
    const [inbox, checkpointLocation] = [newDirectory(), newDirectory()];
    const path = join(inbox, "app.log");
    // The lines fill several chunks, so the first one is appended to between two reads of one task.
    const lines = (first: number) => [0, 1, 2].map((n) => `{"n":${first + n},"x":"${"x".repeat(1 << 20)}"}\n`).join("");
    const numbers = read<unknown>(fileSource(inbox, options as object)).map((row) => {
      const { n } = typeof row === "string" ? JSON.parse(row) : row;
      if (n % 10 === 0) appendFileSync(path, `{"n":${n + 5}}\n`);
      return n;
    });
    const next = () => run(numbers, { checkpointLocation, numPartitions: 1 });
    appendFileSync(path, lines(0));
    expect(await next()).toEqual([0, 1, 2]);
    appendFileSync(path, lines(10));
    expect(await next()).toEqual([5, 10, 11, 12]);
    expect(await next()).toEqual([15]);
  });

  it("is recognized after each rotation", async () => {
    const warnings = warningsOf(context());
    const { path, next, append } = growing("app.log");
    await append("1\n");
    appendFileSync(path, "2\n");
    renameSync(path, `${path}.1`);
    writeFileSync(path, "3\n");
    utimesSync(path, 1, 1);
    expect(await next({ maxFilesPerTrigger: 1 })).toEqual(["3", "2"]);
    renameSync(`${path}.1`, `${path}.2`);
    renameSync(path, `${path}.1`);
    expect(await next()).toEqual([]);
    expect(await append("4\n")).toEqual(["4"]);
    expect([await next(), warnings]).toEqual([[], []]);
    writeFileSync(`${path}.copy`, "4\n");
    expect(await next()).toEqual(["4"]);
  });

  it("is recognized if one listing has missed its new name", async () => {
    const { inbox, path, next, append } = growing("app.log");
    await append("1\n");
    renameSync(path, join(inbox, ".moving"));
    expect(await append("2\n")).toEqual(["2"]);
    renameSync(join(inbox, ".moving"), `${path}.1`);
    appendFileSync(`${path}.1`, "3\n");
    expect([await next(), await next()]).toEqual([["3"], []]);
  });

  it("may be rotated during an unfinished batch", async () => {
    const { path, next } = growing("app.log");
    const { sink, failing, batches } = storeByBatchId();
    writeFileSync(path, "1\n");
    await expect(next({}, { sink: failing })).rejects.toThrow("down");
    appendFileSync(path, "2\n");
    renameSync(path, `${path}.1`);
    writeFileSync(path, "3\n");
    await next({}, { sink });
    await next({}, { sink });
    expect(batches().map((rows) => sorted(rows))).toEqual([["1"], ["2", "3"]]);
  });

  it.each([
    ["a.log", {}, "on", "e\n", ["one"]],
    ["a.gz", {}, Buffer.concat([gzipSync("one\n")]), gzipSync("two\n"), ["one", "two"]],
    ["a.json", { format: "json", multiLine: true }, '{"id":1}\n', "\n \n", [{ id: 1 }]],
  ])("fails the query if %s cannot be continued", async (name, options, first, rest, all) => {
    const { next, append } = growing(name, options);
    await append(first);
    await expectRefusal("STREAM_FILE_GROWN", append(rest), name, 'grownFiles: "reread"', 'grownFiles: "ignore"');
    expect(await next({ grownFiles: "ignore" })).toEqual([]);
    expect(await next({ grownFiles: "reread" })).toEqual(all);
    expect(await next()).toEqual([]);
  });
});

describe("a changed query", () => {
  it.each([
    ["append", "complete"],
    ["complete", "update"],
  ] as const)("cannot take windows from %s to %s mode", async (before, after) => {
    const [times, checkpointLocation] = [sourceOf(hour(0), hour(1)), newDirectory()];
    const counts = read(times)
      .withWatermark(Number, 0)
      .groupByKey(() => "all")
      .window("1 hour")
      .count();
    await run(counts, { checkpointLocation, outputMode: before });
    times.addData([hour(1), hour(2)]);
    await expect(run(counts, { checkpointLocation, outputMode: after })).rejects.toMatchObject({
      code: "CHECKPOINT_MISMATCH",
    });
    expect(await run(counts, { checkpointLocation, outputMode: before })).toContainEqual({
      key: "all",
      window: { start: hour(1), end: hour(2) },
      value: 2,
    });
  });

  it("cannot reorder like operators until they have names", async () => {
    const numbers = sourceOf(1, 2, 3);
    const options = { checkpointLocation: newDirectory(), outputMode: "update" } as const;
    const odd = read(numbers)
      .filter((n) => n % 2 === 1)
      .groupByKey(() => "n")
      .count();
    const even = read(numbers)
      .filter((n) => n % 2 === 0)
      .groupByKey(() => "n")
      .count();
    const values = async (stream: typeof odd) => (await run(stream, options)).map(({ value }) => value);
    expect(await values(odd.union(even))).toEqual([2, 1]);
    numbers.addData([4, 5]);
    await expect(values(even.union(odd))).rejects.toMatchObject({
      code: "CHECKPOINT_MISMATCH",
      message: expect.stringContaining(".name("),
    });
    expect(await values(even.name("even").union(odd.name("odd")))).toEqual([2, 3]);
  });

  it("cannot change the type of its keys", async () => {
    const ids = sourceOf(7);
    const options = { checkpointLocation: newDirectory(), outputMode: "update" } as const;
    await run(read(ids).groupByKey(Number).count(), options);
    ids.addData([7]);
    await expectRefusal(
      "STATE_INCOMPATIBLE",
      run(read(ids).groupByKey(String).count(), options),
      "Convert the keys",
      "stateType",
    );
    expect(await run(read(ids).groupByKey(Number).count(), options)).toEqual([{ key: 7, value: 2 }]);
  });

  it.each([
    ["a stored key", (shop: unknown) => ({ shop }), "unknown"],
    ["a new key", (shop: unknown) => shop, "closed"],
  ])("may have keys of two types, and begin with %s of the rare one", async (_, keyOf, rare) => {
    const shops = sourceOf<unknown>("unknown", ...Array(2000).keys());
    const options = { checkpointLocation: newDirectory(), outputMode: "update" } as const;
    const counts = read(shops).groupByKey(keyOf).count();
    await run(counts, options);
    shops.addData([rare]);
    expect(await run(counts, options)).toEqual([{ key: keyOf(rare), value: rare === "unknown" ? 2 : 1 }]);
  });

  it("cannot turn a stored value into NaN, but its data can", async () => {
    type Total = { n: number; sum?: number };
    const rows = sourceOf<Total>({ n: 1 });
    const options = { checkpointLocation: newDirectory(), outputMode: "update" } as const;
    const reduce = async (f: (a: Total, b: Total) => Total) =>
      (
        await run(
          read(rows)
            .groupByKey(() => "all")
            .reduce(f),
          options,
        )
      )[0]?.value;
    await reduce((a, b) => ({ n: a.n + b.n }));
    rows.addData([{ n: 1, sum: 5 }]);
    await expectRefusal(
      "STATE_INCOMPATIBLE",
      reduce((a, b) => ({ n: a.n + b.n, sum: a.sum! + b.sum! })),
      "value.sum",
      "?? 0",
    );
    const careful = (a: Total, b: Total) => ({ n: a.n + b.n, sum: (a.sum ?? 0) + b.sum! });
    expect(await reduce(careful)).toEqual({ n: 2, sum: 5 });
    rows.addData([{ n: 1, sum: Number.NaN }]);
    expect(await reduce(careful)).toEqual({ n: 3, sum: Number.NaN });
  });

  it("cannot add a join with a source that it has already read", async () => {
    const [customers, orders, checkpointLocation] = [newDirectory(), memorySource<string>(), newDirectory()];
    addFile(customers, "all", ["ada"]);
    const old = read(fileSource(customers)).name("customers");
    await run(read(orders).union(old), { checkpointLocation });
    orders.addData(["ada"]);
    const joined = (table: typeof old) =>
      run(
        read(orders)
          .join(
            table.toTable(String, () => 1),
            { key: String },
          )
          .name("known"),
        { checkpointLocation, allowChanges: ["operators", "sources"] },
      );
    await expectRefusal("STREAM_TABLE_STARTS_LATE", joined(old), "a new name");
    expect(await joined(read(fileSource(customers)).name("customers again"))).toEqual([["ada", 1]]);
  });
});

it("a join of keys of different types fails before its first commit", async () => {
  const [orders, checkpointLocation] = [read(sourceOf(7)), newDirectory()];
  const customers = tableOf(() => context().parallelize(["7"]), { key: (id): unknown => id });
  const joined = (key: (id: number) => unknown) => run(orders.join(customers, { key }), { checkpointLocation });
  await expectRefusal("TYPES_DIFFER", joined(Number), "Convert the keys of one side");
  expect(await joined(String)).toEqual([[7, "7"]]);
});

it("an empty list that a table would store as null waits for a sink with a schema", async () => {
  const [orders, table, checkpointLocation] = [read(sourceOf({ id: 1, tags: [] })), newDirectory(), newDirectory()];
  const save = (options: object) =>
    run(orders, { sink: deltaSink(table, { mergeSchema: true, ...options }), checkpointLocation });
  await expectRefusal("VALUE_BECOMES_NULL", save({}), "has a schema");
  await save({ schema: z.object({ id: z.number(), tags: z.array(z.string()) }) });
  expect(await context().deltaTable(table).collect()).toEqual([{ id: 1, tags: [] }]);
});

describe("tableOf", () => {
  const key = (row: string) => row[0];

  it("refuses different rows with one key", async () => {
    const [orders, checkpointLocation] = [read(sourceOf("a")), newDirectory()];
    const joined = (rows: string[], keep?: "last") =>
      orders.join(
        tableOf(() => context().parallelize(rows), { key, keep }),
        { key },
      );
    await expectRefusal("STREAM_TABLE_KEY_REPEATED", run(joined(["a1", "a2"]), { checkpointLocation }), 'keep: "last"');
    expect(await run(joined(["a1", "a2"], "last"), { checkpointLocation })).toEqual([["a", "a2"]]);
    expect(await run(joined(["a1", "a1"]))).toEqual([["a", "a1"]]);
    const days = tableOf(() => context().parallelize([1, 2].map((day) => new Temporal.PlainDate(2026, 1, day))), {
      key: () => "a",
    });
    await expectRefusal("STREAM_TABLE_KEY_REPEATED", run(orders.join(days, { key })));
  });

  it("refuses to refresh the same RDD", async () => {
    const [inbox, checkpointLocation] = [newDirectory(), newDirectory()];
    for (const name of ["a1", "a2"]) addFile(inbox, name, [name]);
    const rows = context().parallelize(["a"]);
    const joined = (load: () => typeof rows) =>
      run(read(fileSource(inbox, { maxFilesPerTrigger: 1 })).join(tableOf(load, { key, refresh: 1 }), { key }), {
        checkpointLocation,
      });
    await expectRefusal(
      "STREAM_TABLE_NOT_REFRESHED",
      joined(() => rows),
      "inside the function",
    );
    expect(await joined(() => context().parallelize(["a"]))).toEqual([["a2", "a"]]);
  });
});

describe("event time", () => {
  const hourly = (stream: DataStream<number>, factor = 1) =>
    stream
      .withWatermark((time) => time * factor, 0)
      .groupByKey(() => "all")
      .window("1 hour")
      .count()
      .map(({ value }) => value);

  it("must not be seconds, until the checkpoint has seen milliseconds", async () => {
    const warnings = warningsOf(context());
    const [times, checkpointLocation] = [sourceOf(hour(0) / 1000, hour(1) / 1000), newDirectory()];
    await expectRefusal(
      "EVENT_TIME_INVALID",
      run(hourly(read(times)), { checkpointLocation }),
      "multiply seconds by 1000",
    );
    expect(await run(hourly(read(times), 1000), { checkpointLocation })).toEqual([1]);
    times.addData([hour(1) / 1e6]);
    await run(hourly(read(times), 1000), { checkpointLocation });
    expect(warnings).toContainEqual(warningWith("EVENT_TIME_IMPLAUSIBLE", "seconds"));
  });

  it("must not be null in all of the first 100 rows", async () => {
    const session = await SqlSession.create(context());
    const rows = Array.from({ length: 100 }, () => ({ at: null, time: new Date(hour(0)) as Date | null }));
    const [source, sink, checkpointLocation] = [sourceOf(...rows), memorySink(), newDirectory()];
    const start = (column: string) =>
      read(source)
        .toDF(session, "at timestamp, time timestamp")
        .withWatermark(column, 0)
        .writeStream({ sink, checkpointLocation });
    await expectRefusal(
      "EVENT_TIME_INVALID",
      (await start("at")).processAllAvailable(),
      "the field that the time comes from",
    );
    await using query = await start("time");
    await query.processAllAvailable();
    await feed(
      query,
      source,
      rows.map(() => ({ at: null, time: null })),
    );
    expect(allRows(sink)).toHaveLength(200);
  });

  it("must not mix the partitions of a new query", async () => {
    /** A mock of a topic. test/streaming/kafka.test.ts runs the same check on a broker. */
    function topic(partitions: number) {
      const source = sourceOf(hour(0), hour(1));
      const open = (source as unknown as { open(query: unknown): object }).open.bind(source);
      const partitionsOf = () => ["0", "1"];
      return Object.assign(source, {
        hasOrderedPartitions: true,
        countPartitions: () => partitions,
        open: (query: unknown) => Object.assign(open(query), { partitionsOf }),
      });
    }
    const mixed = (stream: DataStream<number>) => stream.transform((rdd) => rdd);
    const [times, checkpointLocation] = [read(topic(2)), newDirectory()];
    await expectRefusal(
      "WATERMARK_MIXES_PARTITIONS",
      run(hourly(mixed(times)), { checkpointLocation }),
      "Also call withWatermark",
    );
    const updates = { checkpointLocation, outputMode: "update" } as const;
    expect(await run(hourly(mixed(times.withWatermark(Number, 0))), updates)).toEqual([1, 1]);
    // A query that has run, a single partition, and operators that drop no rows.
    await run(hourly(mixed(times)), updates);
    await run(hourly(mixed(read(topic(1)))));
    await run(hourly(mixed(times)), { outputMode: "complete" });
    await run(mixed(times).withWatermark(Number, 0).dropDuplicates(Number));
  });
});

describe("an iterable", () => {
  /** Yields its numbers, and then waits forever. */
  async function* numbers(from: number, until: number, onRead = () => {}) {
    for (let n = from; n < until; n++) yield n;
    onRead();
    await new Promise(() => {});
  }

  it("loses no row to stop()", async () => {
    const [isRead, sink] = [gate(), memorySink()];
    const query = await read(iterableSource(numbers(0, 4, isRead.open), { maxRowsPerTrigger: 3 })).writeStream({
      sink,
    });
    await isRead.opened;
    await query.stop();
    expect(allRows(sink)).toEqual([0, 1, 2, 3]);
  });

  it("leaves its rows to the next run, once, if a second stop() ends the wait", async () => {
    const [isCalled, resumes, checkpointLocation] = [gate(), gate(), newDirectory()];
    const sink = foreachBatch(() => {
      isCalled.open();
      return resumes.opened.then(() => Promise.reject(new Error("down")));
    });
    const query = await read(iterableSource(numbers(0, 4), { maxRowsPerTrigger: 3 })).writeStream({
      sink,
      checkpointLocation,
    });
    await isCalled.opened;
    const stopped = Promise.all([query.stop(), query.stop()]);
    resumes.open();
    await stopped;
    await query.awaitTermination();
    expect(await run(read(iterableSource([4])), { checkpointLocation })).toEqual([0, 1, 2, 3, 4]);
    expect(await run(read(iterableSource([5])), { checkpointLocation })).toEqual([5]);
  });

  it("leaves the rows of a batch that failed before it was logged", async () => {
    const [isRead, checkpointLocation] = [gate(), newDirectory()];
    const withOther = (rows: Source<number>, latestOffset: () => Promise<undefined>) =>
      read(rows).union(read<number>({ latestOffset, getBatch: (vc) => vc.emptyRDD() }));
    const failLater = async () => {
      await isRead.opened;
      await setImmediate();
      throw new Error("down");
    };
    const first = withOther(iterableSource(numbers(0, 4, isRead.open), { maxRowsPerTrigger: 3 }), failLater);
    await expect(
      first.writeStream({ sink: memorySink(), checkpointLocation }).then((query) => query.awaitTermination()),
    ).rejects.toThrow("down");
    const second = withOther(iterableSource([4]), async () => undefined);
    expect(await run(second, { checkpointLocation })).toEqual([0, 1, 2, 3, 4]);
  });
});

it("a stream of a Delta table refuses a commit that only removes files, unless it reads changes", async () => {
  const [table, checkpointLocation] = [newDirectory(), newDirectory()];
  await context()
    .parallelize([{ name: "ada" }], 1)
    .saveAsDeltaTable(table);
  expect(await run(read(deltaSource(table)), { checkpointLocation })).toEqual([{ name: "ada" }]);
  await DeltaTable.forPath(await SqlSession.create(context()), table).delete("name = 'ada'");
  await expect(run(read(deltaSource(table)), { checkpointLocation })).rejects.toThrow(/removes rows.*changes: true/);
  expect(await run(read(deltaSource(table, { changes: true })), { checkpointLocation })).toMatchObject([
    { name: "ada", _change_type: "delete" },
  ]);
});

describe("a streaming DataFrame", () => {
  it("reads a static side again if it can vary or reads the clock", async () => {
    const session = await SqlSession.create(context());
    const list = join(newDirectory(), "blocked.txt");
    writeFileSync(list, "a\n");
    const [requests, sink] = [memorySource<{ value: string }>(), memorySink<Record<string, unknown>>()];
    const clock = session.sql("select 'c' as value, epoch_us(now()) as micros");
    await using query = await read(requests)
      .toDF(session, "value string")
      .join(session.read.text(list), "value", "anti")
      .join(clock, "value", "left")
      .writeStream({ sink });
    await feed(query, requests, [{ value: "a" }, { value: "c" }]);
    appendFileSync(list, "b\n");
    await feed(query, requests, [{ value: "b" }, { value: "c" }]);
    const [first, second] = allRows(sink);
    expect(allRows(sink).map(({ value }) => value)).toEqual(["c", "c"]);
    expect(second?.micros).toBeGreaterThan(first?.micros as number);
  });

  it("has its own views, besides those of the session", async () => {
    const session = await SqlSession.create(context());
    session.sql("select 'session' as id").createOrReplaceTempView("updates");
    session.sql("select 1 as n").createOrReplaceTempView("shared");
    const gates = [gate(), gate()];
    const seen: unknown[] = [];
    const queries = gates.map(async ({ open }, id) => {
      const query = await read(sourceOf({ id }))
        .toDF(session, "id int")
        .writeStream({
          trigger: AVAILABLE_NOW,
          async foreachBatch(batch) {
            batch.createOrReplaceTempView("updates");
            open();
            await Promise.all(gates.map(({ opened }) => opened));
            seen[id] = [await session.sql("from updates, shared").first(), await session.table("updates").first()];
            session.catalog.dropTempView("updates");
          },
        });
      await query.awaitTermination();
    });
    await Promise.all(queries);
    expect(seen).toEqual([0, 1].map((id) => [{ id, n: 1 }, { id }]));
    expect(await session.table("updates").collect()).toEqual([{ id: "session" }]);
  });

  it("writes days and local times as write.json does", async () => {
    const session = await SqlSession.create(context());
    const local = (time: string) => `cast('2024-03-01 ${time}' as timestamp_ntz)`;
    const columns = [
      "date'2024-03-01' d",
      `array(${["10:00:00", "10:00:00.120", "10:00:00.123450"].map(local)}, null) l`,
      "named_struct('d', date'2024-03-01', 't', timestamp'2024-03-01 10:00:00') s",
    ];
    const [batch, stream] = [join(newDirectory(), "batch"), newDirectory()];
    await session
      .sql("select 1")
      .selectExpr(...columns)
      .write.json(batch);
    await run<unknown>(
      read(sourceOf({ n: 1 }))
        .toDF(session, "n int")
        .selectExpr(...columns) as never,
      { sink: fileSink(stream, { format: "json" }) },
    );
    expect(await context().textFile(stream).collect()).toEqual(await context().textFile(batch).collect());
    const days = read(sourceOf({ n: 1 }))
      .toDF(session, "n int")
      .selectExpr("map(date'2024-03-01', date'2024-03-02') m");
    const lines = newDirectory();
    await run<unknown>(days as never, { sink: fileSink(lines) });
    expect(savedLines(lines)).toEqual([expect.stringMatching(/"2024-03-01".*"2024-03-02"/)]);
  });
});
