/** Idle inputs, future and late rows, and draining. */

import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import {
  fileSink,
  foreachBatch,
  iterableSource,
  type LateRow,
  memorySink,
  memorySource,
  readStream,
} from "volley/streaming";
import { warningsOf } from "../kit/warnings.ts";
import { backedUpQuery } from "./backed-up-query.ts";
import { AVAILABLE_NOW, allRows, feed, gate, sharedContext, sorted, temporaryDirectories } from "./kit.ts";

const context = sharedContext();
const newDirectory = temporaryDirectories();

it("an idle input stops holding the watermark back", async () => {
  const [busy, silent] = [memorySource<number>(), memorySource<number>()];
  const sink = memorySink<number>();
  busy.addData([1, 25]);
  await using _query = await readStream(context(), busy)
    .withWatermark(Number, 0)
    .union(readStream(context(), silent).withWatermark(Number, 0, { idleTimeout: 100 }))
    .groupByKey(() => "all")
    .window(10)
    .count()
    .map(({ window }) => window.start)
    .writeStream({ sink });
  await vi.waitFor(() => expect(allRows(sink)).toEqual([0]), { timeout: 30_000 });
});

it("a time in microseconds is kept, but does not move the watermark", async () => {
  const warnings = warningsOf(context());
  const source = memorySource<number>();
  const sink = memorySink<number>();
  const now = Date.now();
  const rows = readStream(context(), source).withWatermark(Number, 0).dropDuplicatesWithinWatermark(Number);
  await using query = await rows.writeStream({ sink, queryName: "clicks" });
  await feed(query, source, [now, now * 1000], [now + 1]);
  expect(sorted(allRows(sink))).toEqual(sorted([now, now + 1, now * 1000]));
  expect(query.lastProgress?.watermark).toBe(now + 1);
  expect(query.recentProgress[0]?.numFutureRows).toBe(1);
  expect(warnings).toEqual([expect.stringMatching(/query clicks .*maxAhead/)]);
});

it("gives late rows to lateRowSink without computing them again", async () => {
  const calls = context().collectionAccumulator<number>();
  const source = memorySource<number>();
  const lateRowSink = memorySink<LateRow>();
  await using query = await readStream(context(), source)
    .map((time) => {
      calls.add(time);
      return time;
    })
    .withWatermark(Number, 0)
    .groupByKey(() => "all")
    .window(20, 10)
    .count()
    .writeStream({ sink: memorySink(), lateRowSink });
  await feed(query, source, [50], [5, 49, 50]);
  expect(sorted(allRows(lateRowSink))).toEqual([49, 5].map((row) => ({ operator: "window", eventTime: row, row })));
  expect(calls.value).toHaveLength(4);
});

it("rejects one directory for both the output and the late rows", async () => {
  const options = { sink: fileSink("out"), lateRowSink: fileSink("./out/") };
  await expect(readStream(context(), memorySource()).writeStream(options)).rejects.toThrow("different places");
});

it("draining commits the rows that were read, without waiting for the trigger", async () => {
  let read = 0;
  async function* numbers() {
    for (;;) yield read++;
  }
  const [entered, mayFinish] = [gate(), gate()];
  const written: number[] = [];
  const sink = foreachBatch<number>(async (rdd) => {
    entered.open();
    await mayFinish.opened;
    written.push(...(await rdd.collect()));
  });
  const stream = readStream(context(), iterableSource(numbers(), { maxRowsPerTrigger: 5 }));
  const query = await stream.writeStream({ sink, trigger: { processingTime: "1 hour" } });
  await entered.opened;
  const stopped = query.stop({ drain: true });
  mayFinish.open();
  await stopped;
  expect(read).toBe(10);
  expect(written).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
  expect(query.isActive).toBe(false);
});

it("each input keeps its watermark when the sides of a union are swapped", async () => {
  const [fast, slow] = [memorySource<number>(), memorySource<number>()];
  const a = readStream(context(), fast).name("fast").withWatermark(Number, 0);
  const b = readStream(context(), slow).name("slow").withWatermark(Number, 0);
  const options = { sink: memorySink<number>(), checkpointLocation: newDirectory(), trigger: AVAILABLE_NOW };
  fast.addData([1000]);
  slow.addData([10]);
  await (await a.union(b).dropDuplicatesWithinWatermark(Number).writeStream(options)).awaitTermination();
  fast.addData([1001]);
  const swapped = await b.union(a).dropDuplicatesWithinWatermark(Number).writeStream(options);
  await swapped.awaitTermination();
  expect(swapped.lastProgress?.watermark).toBe(10);
});

it.each([1, 2])("fileSink rejects a checkpoint that was restored to %i batches earlier", async (batches) => {
  const output = newDirectory();
  const { runOriginal, runBackup } = await backedUpQuery(context(), fileSink(output), String, newDirectory);
  for (let batch = 0; batch < batches; batch++) await runOriginal();
  // The second attempt finds the batch in the offset log, as it would after a crash.
  for (let attempt = 0; attempt < 2; attempt++)
    await expect(runBackup()).rejects.toThrow(/remove batch-00000001 and all later batches(?!.*skipBatch)/s);

  for (let batch = 1; batch <= batches; batch++) rmSync(join(output, `batch-0000000${batch}`), { recursive: true });
  await runBackup();
  const rows = await context().textFile(`${output}/batch-*`).map(Number).collect();
  expect(sorted(rows)).toEqual(Array.from({ length: batches + 4 }, (_, row) => row));
});

it.each([
  ["inner", ["ada-ada"]],
  ["left", ["ada-ada", "null-none", "undefined-none"]],
] as const)("rows without a key match nothing in a join of type %s", async (joinType, expected) => {
  type Event = { user: string | null | undefined; time: number };
  const [views, orders] = [memorySource<Event>(), memorySource<Event>()];
  const timed = (source: typeof views) => readStream(context(), source).withWatermark(({ time }) => time, 0);
  const key = ({ user }: Event) => user;
  const sink = memorySink<string>();
  for (const source of [views, orders]) source.addData(["ada", null, undefined].map((user) => ({ user, time: 1 })));
  await using query = await timed(views)
    .join(timed(orders), { leftKey: key, rightKey: key, before: 10, after: 10, joinType })
    .map(([view, order]) => `${view.user}-${order === undefined ? "none" : order.user}`)
    .writeStream({ sink });
  await query.processAllAvailable();
  views.addData([{ user: "late view", time: 100 }]);
  await feed(query, orders, [{ user: "late order", time: 100 }]);
  expect(sorted(allRows(sink))).toEqual(expected);
});

it("warns once if event times look like seconds", async () => {
  const [source, warnings] = [memorySource<number>(), warningsOf(context())];
  const aboutSeconds = () => warnings.filter((text) => text.includes("looks like seconds"));
  await using query = await readStream(context(), source).withWatermark(Number, 0).writeStream({ sink: memorySink() });
  await feed(query, source, [5], [1_700_000_000_000]);
  expect(aboutSeconds()).toEqual([]);
  await feed(query, source, [1_700_000_000], [1_700_000_001]);
  expect(aboutSeconds()).toEqual([expect.stringContaining("withWatermark at safeguards.test.ts")]);
});

it("a failed query sets the exit code until the program has received the failure", async () => {
  const source = memorySource<number>();
  const sink = foreachBatch(() => Promise.reject(new Error("the sink is broken")));
  const query = await readStream(context(), source).writeStream({ sink });
  source.addData([1]);
  await expect.poll(() => query.isActive, { timeout: 60_000 }).toBe(false);
  expect(process.exitCode).toBe(1);
  await expect(query.awaitTermination()).rejects.toThrow("the sink is broken");
  expect(process.exitCode).toBeUndefined();
});
