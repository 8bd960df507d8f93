/** Bad input gets a specific error, and leaves the checkpoint usable. */

import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  type DataStream,
  fileSource,
  foreachBatch,
  memorySink,
  memorySource,
  readStream,
  type WriteStreamOptions,
} from "volley/streaming";
import { AVAILABLE_NOW, allRows, feed, sharedContext, temporaryDirectories } from "./kit.ts";

const context = sharedContext();
const newDirectory = temporaryDirectories();

type Numbers = DataStream<number>;
type Options = Partial<WriteStreamOptions<unknown>>;

const error = (code: string, message: string) => ({ code, message: expect.stringContaining(message) });
const timed = (numbers: Numbers) => numbers.withWatermark((time) => time, 0);
const keyed = (numbers: Numbers) => numbers.groupByKey(() => "key");
const BOUNDS = { leftKey: String, rightKey: String, before: 0, after: 0 };

async function runToEnd<T>(stream: DataStream<T>, options: Options = {}): Promise<void> {
  await (await stream.writeStream({ sink: memorySink(), trigger: AVAILABLE_NOW, ...options })).awaitTermination();
}

it.each(["10 parsecs", "", "5", "-1 second", "1 month", -1, Number.NaN, Number.POSITIVE_INFINITY])(
  "rejects the duration %j at once",
  (duration) => {
    expect(() => readStream(context(), memorySource()).withWatermark(Number, duration)).toThrow(
      expect.objectContaining(error("INVALID_ARGUMENT", String(duration))),
    );
  },
);

it.each<[string, (numbers: Numbers) => DataStream<never> | unknown, Options]>([
  ["withWatermark", (numbers) => keyed(numbers).window(5).count(), {}],
  ["withWatermark", (numbers) => numbers.dropDuplicatesWithinWatermark(String), {}],
  ["withWatermark", (numbers) => timed(numbers).join(numbers, BOUNDS), {}],
  ["withWatermark", (numbers) => keyed(timed(numbers).union(numbers)).window(5).count(), {}],
  ["never final", (numbers) => keyed(timed(numbers)).count(), {}],
  ['Use outputMode "append"', (numbers) => keyed(timed(numbers)).sessionWindow(5).count(), { outputMode: "update" }],
  ['Use outputMode "append"', (numbers) => timed(numbers).join(timed(numbers), BOUNDS), { outputMode: "update" }],
  ["needs count", (numbers) => numbers, { outputMode: "complete" }],
  ["cannot follow", (numbers) => keyed(numbers).count().dropDuplicates(String), { outputMode: "update" }],
  ["cannot follow a window", (numbers) => keyed(timed(numbers)).window(5).count().withWatermark(Number, 0), {}],
  [
    "cannot follow a window",
    (numbers) => {
      const totals = keyed(timed(numbers)).sessionWindow(5).count();
      return totals.join(timed(numbers), BOUNDS).withWatermark(Number, 0);
    },
    {},
  ],
  ["needs a sink", (numbers) => numbers, { sink: undefined as never }],
  ["trigger must be", (numbers) => numbers, { trigger: {} as never }],
  ['no option "mode"', (numbers) => numbers, { mode: "update" } as Options],
])("writeStream rejects an invalid query (%#): %s", async (message, build, options) => {
  const stream = build(readStream(context(), memorySource<number>())) as Numbers;
  await expect(runToEnd(stream, options)).rejects.toMatchObject(error("INVALID_ARGUMENT", message));
});

it.each<[number, (row: number) => unknown, object]>([
  [1.7e18, String, error("INVALID_DATA", "too large")],
  [1, () => JSON.parse("{"), error("USER_FUNCTION_FAILED", "groupByKey")],
])("windows report a row that they cannot assign (%#)", async (time, key, expected) => {
  const source = memorySource<number>();
  source.addData([time]);
  const totals = timed(readStream(context(), source)).groupByKey(key).window(10).count();
  await expect(runToEnd(totals)).rejects.toMatchObject(expected);
});

it("writeStream rejects a directory that does not exist", async () => {
  const lines = readStream(context(), fileSource(join(newDirectory(), "typo")));
  await expect(runToEnd(lines)).rejects.toMatchObject(error("FILE_NOT_FOUND", "typo"));
});

it("an invalid event time fails the query, and a corrected query repeats the batch", async () => {
  const source = memorySource<unknown>();
  source.addData([1, "yesterday"]);
  const rows = readStream(context(), source);
  const options = { checkpointLocation: newDirectory(), sink: memorySink() };
  await expect(runToEnd(timed(rows as Numbers), options)).rejects.toMatchObject(error("INVALID_DATA", '"yesterday"'));
  await runToEnd(timed(rows.filter((row) => typeof row === "number")), options);
  expect(options.sink.batches).toEqual([{ batchId: 0, rows: [1] }]);
});

it("a sink's error rejects every waiting call, and a restart does not count the batch twice", async () => {
  const source = memorySource<number>();
  const counts = keyed(readStream(context(), source)).count();
  const cause = new Error("database is down");
  const options = { checkpointLocation: newDirectory(), outputMode: "update" } as const;
  const query = await counts.writeStream({ ...options, sink: foreachBatch(() => Promise.reject(cause)) });
  const failure = { code: "USER_FUNCTION_FAILED", cause };
  await expect(feed(query, source, [1, 2])).rejects.toMatchObject(failure);
  await expect(query.awaitTermination()).rejects.toMatchObject(failure);
  expect(context().getPersistentRDDs().size).toBe(0);

  const sink = memorySink();
  await runToEnd(counts, { ...options, sink });
  expect(allRows(sink)).toEqual([{ key: "key", value: 2 }]);
});

it.each<[string, string, Parameters<ReturnType<typeof keyed>["flatMapGroupsWithState"]>[0]]>([
  ["USER_FUNCTION_FAILED", "flatMapGroupsWithState", () => JSON.parse("{")],
  ["NOT_ITERABLE", "returned undefined", () => undefined as never],
  ["PROMISE_IN_SYNC_FUNCTION", "mapAsync", () => Promise.reject(new Error("later")) as never],
  ["INVALID_ARGUMENT", "withWatermark", (_key, _rows, state) => [state.setTimeoutTimestamp(1)]],
  ["ROW_NOT_TRANSFERABLE", "function", (_key, _rows, state) => [state.update(() => 1)]],
])("a faulty state function fails with %s", async (code, message, f) => {
  const source = memorySource<number>();
  source.addData([1]);
  const stream = keyed(readStream(context(), source)).flatMapGroupsWithState(f);
  await expect(runToEnd(stream)).rejects.toMatchObject(error(code, message));
});

describe("a checkpoint", () => {
  async function writtenCheckpoint() {
    const source = memorySource<number>();
    source.addData([1]);
    const numbers = timed(readStream(context(), source));
    const options = { checkpointLocation: newDirectory(), sink: memorySink() };
    const stream = keyed(numbers).window(10).count();
    await runToEnd(stream, options);
    source.addData([2, 100]);
    const expectUsable = async () => {
      await runToEnd(stream, options);
      expect(allRows(options.sink)).toEqual([{ key: "key", window: { start: 0, end: 10 }, value: 2 }]);
    };
    return { numbers, stream, options, expectUsable };
  }

  it("is used by one query at a time", async () => {
    const { stream, options, expectUsable } = await writtenCheckpoint();
    const query = await stream.writeStream(options);
    await expect(stream.writeStream(options)).rejects.toMatchObject({ code: "CHECKPOINT_IN_USE" });
    await query.processAllAvailable();
    await query.stop();
    await expectUsable();
  });

  it("rejects another query", async () => {
    const { numbers, stream, options, expectUsable } = await writtenCheckpoint();
    const mismatch = (message: string) => error("CHECKPOINT_MISMATCH", message);
    await expect(runToEnd(keyed(numbers).window(20).count(), options)).rejects.toMatchObject(mismatch("window(20"));
    await expect(runToEnd(numbers, options)).rejects.toMatchObject(mismatch("stateful operators"));
    await expect(runToEnd(stream, { ...options, numPartitions: 5 })).rejects.toMatchObject(mismatch("numPartitions"));
    await expectUsable();
  });

  it.each(["metadata", "offsets/1", "commits/1", "state/1-0/0-1"])("reports damage to %s", async (name) => {
    const { stream, options, expectUsable } = await writtenCheckpoint();
    const path = join(options.checkpointLocation, name);
    const bytes = readFileSync(path);
    writeFileSync(path, bytes.with(bytes.length >> 1, bytes.readUInt8(bytes.length >> 1) ^ 1));
    await expect(runToEnd(stream, options)).rejects.toMatchObject(error("FILE_DAMAGED", path));
    if (name !== "commits/1") {
      rmSync(path);
      await expect(runToEnd(stream, options)).rejects.toMatchObject(error("FILE_DAMAGED", path));
    }
    writeFileSync(path, bytes);
    await expectUsable();
  });
});
