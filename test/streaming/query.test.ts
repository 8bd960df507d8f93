/** Keyed state, triggers, progress reports and the end of a query. */

import { expect, it, vi } from "vitest";
import { VolleyContext } from "volley";
import { foreachBatch, memorySink, memorySource, readStream } from "volley/streaming";
import { AVAILABLE_NOW, allRows, feed, gate, sharedContext, sorted, temporaryDirectories } from "./kit.ts";

const context = sharedContext();
const newDirectory = temporaryDirectories();
const PATIENTLY = { timeout: 30_000, interval: 50 };

it("fires an event-time timeout once the watermark is past it, also after a restart", async () => {
  const source = memorySource<[string, number]>();
  const sink = memorySink<string>();
  const stream = readStream(context(), source)
    .withWatermark(([, time]) => new Date(time), 0)
    .groupByKey(([key]) => key)
    .flatMapGroupsWithState<number, string>(function* (key, rows, state) {
      if (state.hasTimedOut) {
        yield `${key} ended with ${state.value} rows`;
        state.remove();
        return;
      }
      state.update((state.value ?? 0) + rows.length);
      if (key !== "clock") state.setTimeoutTimestamp(Math.max(...rows.map(([, time]) => time)) + 10);
    });
  const options = { sink, checkpointLocation: newDirectory() };
  const first = await stream.writeStream(options);
  await feed(first, source, [["a", 100]], [["a", 105]], [["clock", 115]]);
  await first.stop();
  expect(allRows(sink)).toEqual([]);

  const second = await stream.writeStream(options);
  await feed(second, source, [
    ["a", 115],
    ["clock", 116],
  ]);
  await second.stop();
  expect(allRows(sink)).toEqual(["a ended with 2 rows"]);
  expect(second.recentProgress).toMatchObject([
    { batchId: 6, numInputRows: 2, numRowsDroppedByWatermark: 1, numStateRows: 2, watermark: 115 },
    { batchId: 7, numInputRows: 0, numRowsDroppedByWatermark: 0, numStateRows: 1, watermark: 116 },
  ]);
});

it("fires a timeout that is already before the watermark in the same batch", async () => {
  const source = memorySource<number>();
  const sink = memorySink<string>();
  await using query = await readStream(context(), source)
    .withWatermark((time) => time, 0)
    .groupByKey((time) => time)
    .flatMapGroupsWithState<never, string>((key, _rows, state) => {
      if (key === 200 && !state.hasTimedOut) state.setTimeoutTimestamp(99);
      return [`${key} ${state.hasTimedOut}`];
    })
    .writeStream({ sink });
  await feed(query, source, [100], [200]);
  expect(sink.batches.map(({ rows }) => rows)).toEqual([["100 false"], [], ["200 false", "200 true"], []]);
});

it("runs a batch without input for a processing-time timeout, and clears a timeout with each call", async () => {
  const source = memorySource<string>();
  const sink = memorySink<string>();
  const query = await readStream(context(), source)
    .groupByKey((key) => key)
    .flatMapGroupsWithState<boolean, string>((key, _rows, state) => {
      if (state.hasTimedOut) return [key];
      if (state.value === undefined) state.setTimeoutDuration(key === "short" ? 50 : 1);
      // The second row of "cleared" is in the batch in which its timeout would fire.
      state.update(true);
      return [];
    })
    .writeStream({
      sink: {
        async addBatch(rdd, batchId, info) {
          if (batchId === 0) source.addData(["cleared"]);
          await sink.addBatch(rdd, batchId, info);
        },
      },
    });
  source.addData(["short", "cleared"]);
  await vi.waitFor(() => expect(allRows(sink)).toEqual(["short"]), PATIENTLY);
  await query.processAllAvailable();
  await query.stop();
  expect(allRows(sink)).toEqual(["short"]);
});

it("does not share state between keys that were given the same object", async () => {
  const source = memorySource<string>();
  const sink = memorySink<string[]>();
  const empty: string[] = [];
  const query = await readStream(context(), source)
    .groupByKey((key) => key)
    .flatMapGroupsWithState<string[], string[]>((key, _rows, state) => {
      if (state.value === undefined) state.update(empty);
      else state.value.push(key);
      return [state.value as string[]];
    })
    .writeStream({ sink, numPartitions: 1 });
  await feed(query, source, ["a", "b"], ["a", "b"]);
  await query.stop();
  expect(sorted(sink.batches[1]?.rows ?? [])).toEqual([["a"], ["b"]]);
});

it("joins each batch with a table, counts input once, and posts its progress as events", async () => {
  const vc = context();
  const metrics: unknown[] = [];
  vc.addListener({ onEvent: (event) => event.kind === "libraryProgress" && metrics.push(event.metrics) });
  const names = vc.parallelize<[number, string]>([[1, "one"]]);
  const source = memorySource<number>();
  const sink = memorySink<string>();
  source.addData([1, 2, 1]);
  const query = await readStream(vc, source)
    .transform((rdd) => rdd.sortBy((id) => id).keyBy((id) => id))
    .transform((rdd) => rdd.join(names).map(([, [, name]]) => name))
    .writeStream({ sink, trigger: AVAILABLE_NOW });
  await query.awaitTermination();
  expect(sink.batches).toEqual([{ batchId: 0, rows: ["one", "one"] }]);
  expect(query.lastProgress).toMatchObject({ numInputRows: 3, watermark: Number.NEGATIVE_INFINITY });
  expect(metrics).toMatchObject([{ batchId: 0, numInputRows: 3 }]);
});

it("waits for the trigger interval, but reports at once that it has caught up", async () => {
  const source = memorySource<number>();
  const sink = memorySink<number>();
  source.addData([1]);
  const query = await readStream(context(), source).writeStream({ sink, trigger: { processingTime: "1 hour" } });
  await query.processAllAvailable();
  source.addData([2]);
  const waiting = query.processAllAvailable();
  await context().range(10).count();
  await query.stop();
  await waiting;
  expect(sink.batches).toEqual([{ batchId: 0, rows: [1] }]);
});

it("stop cancels the running job, and a restart repeats the batch", async () => {
  const vc = context();
  const source = memorySource<number>();
  source.addData([1, 2]);
  const checkpointLocation = newDirectory();
  const started = gate();
  const hanging = foreachBatch<number>(async (rdd) => {
    const job = rdd.foreachAsync(() => new Promise(() => {}));
    started.open();
    await job;
  });
  const first = await readStream(vc, source).writeStream({ sink: hanging, checkpointLocation });
  await started.opened;
  await first.stop();
  await first.awaitTermination();
  expect([first.isActive, first.lastProgress, vc.getPersistentRDDs().size]).toEqual([false, undefined, 0]);
  expect(vc.getJobTags().size).toBe(0);

  source.addData([3]);
  const sink = memorySink<number>();
  const second = await readStream(vc, source).writeStream({ sink, checkpointLocation, trigger: AVAILABLE_NOW });
  await second.awaitTermination();
  expect(sink.batches.map((batch) => batch.rows)).toEqual([[1, 2], [3]]);
});

it("a sink can stop its own query, and its batch is committed", async () => {
  const source = memorySource<number>();
  const query = await readStream(context(), source).writeStream({ sink: foreachBatch((): unknown => query.stop()) });
  source.addData([1]);
  await query.awaitTermination();
  expect(query.lastProgress?.batchId).toBe(0);
});

it("stopping the context ends an idle query", async () => {
  const vc = await VolleyContext.create({ master: "local[1]" });
  const query = await readStream(vc, memorySource()).writeStream({ sink: memorySink() });
  await vc.stop();
  await expect(query.awaitTermination()).rejects.toMatchObject({ code: "CONTEXT_STOPPED" });
});

it("a window's total is not late for later operators if the watermark has stopped at its last millisecond", async () => {
  const source = memorySource<number>();
  const sink = memorySink<unknown>();
  const query = await readStream(context(), source)
    .withWatermark((time) => time, 0)
    .groupByKey(() => "key")
    .window(10)
    .count()
    .map(({ value }) => value)
    .dropDuplicatesWithinWatermark((count) => count)
    .groupByKey(() => "key")
    .flatMapGroupsWithState((_key, counts) => counts)
    .writeStream({ sink });
  await feed(query, source, [1, 9], [25]);
  await query.stop();
  expect(allRows(sink)).toEqual([2]);
});
