/** State that spans several segments, compared with arrays: timers, compaction, expiry, repartitioning and reading. */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { partitionOfKey } from "volley/extend";
import { foreachBatch, memorySink, memorySource, readState, readStream } from "volley/streaming";
import { AVAILABLE_NOW, allRows, feed, sharedContext, sorted, temporaryDirectories } from "./kit.ts";

const context = sharedContext();
const newDirectory = temporaryDirectories();
const range = (length: number) => Array.from({ length }, (_, index) => index);

function countBy<T>(rows: readonly T[], key: (row: T) => string): [string, number][] {
  const counts = new Map<string, number>();
  for (const row of rows) counts.set(key(row), (counts.get(key(row)) ?? 0) + 1);
  return sorted([...counts]);
}

it("keeps totals through merges and a change of partitions, and reads them from the checkpoint", async () => {
  const source = memorySource<number>();
  const stream = readStream(context(), source).groupByKey(String).count().name("counts");
  const batches = range(10).map((batch) =>
    range([9000, 3, 800, 900, 5][batch % 5]!).map((index) => (batch * 700 + index * 3) % 20_000),
  );
  const checkpointLocation = newDirectory();
  const options = { sink: foreachBatch(() => {}), outputMode: "update", checkpointLocation } as const;
  const first = await stream.writeStream(options);
  await feed(first, source, ...batches.slice(0, -2));
  await first.stop();
  const [snapshot, delta] = first.recentProgress;
  expect(delta!.stateBytesWritten).toBeLessThan(snapshot!.stateBytesWritten / 100);
  const state = await readState<string, number>(context(), checkpointLocation, { operator: "counts" });
  const stored = await state.map(({ key, value }) => [key, value]).collect();
  expect(sorted(stored)).toEqual(countBy(batches.slice(0, -2).flat(), String));
  await expect(readState(context(), checkpointLocation, { operator: "sums" })).rejects.toThrow('named "counts"');

  const sink = memorySink<{ key: string; value: number }>();
  const changed = { sink, outputMode: "complete", checkpointLocation, numPartitions: 3 } as const;
  await expect(stream.writeStream(changed)).rejects.toThrow("allowChanges");
  const second = await stream.writeStream({ ...changed, allowChanges: ["numPartitions"] });
  await feed(second, source, ...batches.slice(-2));
  await second.stop();
  const expected = countBy(batches.flat(), String);
  expect(sorted(sink.batches[1]!.rows.map(({ key, value }) => [key, value]))).toEqual(expected);
  expect(second.lastProgress?.numStateRows).toBe(expected.length);
  expect(readdirSync(join(checkpointLocation, "state", "9-1"))).toHaveLength(3);
  expect(context().getPersistentRDDs().size).toBe(0);
});

/** The first batch covers all times, so that later ones change and close the entries of an old segment. */
const timedBatches = [
  range(6000).map((n) => ({ key: n % 997, at: n })),
  ...range(6).map((batch) =>
    range(150).map((n) => ({ key: (n * 7) % 997, at: 6000 + batch * 600 + n * 4 - (n % 3) * 1500 })),
  ),
  [{ key: -1, at: 100_000 }],
];
type Row = (typeof timedBatches)[number][number];

it("closes each window of an old segment once", async () => {
  const source = memorySource<Row>();
  const sink = memorySink<[string, number]>();
  await using query = await readStream(context(), source)
    .withWatermark((row) => row.at, 5000)
    .groupByKey((row) => row.key)
    .window(500)
    .count()
    .map(({ key, window, value }): [string, number] => [`${key} ${window.start}`, value])
    .writeStream({ sink });
  await feed(query, source, ...timedBatches);
  const rows = timedBatches.slice(0, -1).flat();
  expect(sorted(allRows(sink))).toEqual(countBy(rows, ({ key, at }) => `${key} ${at - (at % 500)}`));
  expect(query.lastProgress).toMatchObject({
    numStateRows: 1,
    stateBytes: expect.toSatisfy((bytes) => bytes < 200_000),
  });
});

it("an outer join appends rows, and matches and expires those of old segments", async () => {
  const source = memorySource<Row>();
  const rows = readStream(context(), source).withWatermark((row) => row.at, 5000);
  const key = (row: Row) => row.key % 3;
  const isRight = (row: Row) => row.at % 28 === 0;
  const sink = memorySink<string>();
  const checkpointLocation = newDirectory();
  await using query = await rows
    .filter((row) => !isRight(row))
    .join(rows.filter(isRight), { leftKey: key, rightKey: key, before: 10, after: 30, joinType: "left" })
    .map(([left, right]) => `${left.key} ${left.at} ${right?.at}`)
    .writeStream({ sink, checkpointLocation });
  await feed(query, source, timedBatches[0]!, [{ key: 1, at: 5001 }]);
  expect(query.lastProgress!.stateBytesWritten).toBeLessThan(query.lastProgress!.stateBytes / 4);
  await feed(query, source, ...timedBatches.slice(1));

  const all = [...timedBatches.slice(0, -1).flat(), { key: 1, at: 5001 }];
  const rights = all.filter(isRight);
  const expected = all
    .filter((row) => !isRight(row))
    .flatMap((left) => {
      const matches = rights.filter(
        (right) => key(right) === key(left) && right.at >= left.at - 10 && right.at <= left.at + 30,
      );
      return (matches.length > 0 ? matches : [undefined]).map((right) => `${left.key} ${left.at} ${right?.at}`);
    });
  expect(allRows(sink).sort()).toEqual(expected.sort());
  const state = await readState(context(), checkpointLocation);
  expect(await state.collect()).toEqual([{ key: -1, side: "left", value: { key: -1, at: 100_000 } }]);
});

it("an outer join does not pad a row that matches in the batch that expires it", async () => {
  // Odd times are on the right side. The first batch moves the watermark to 100, which the second one applies.
  const batches = [[10, 20, 100, 101], [13]];
  const rows = readStream(context(), {
    latestOffset: (start: number = 0) => Math.min(start + 1, batches.length),
    getBatch: (vc, _start, end: number) => vc.parallelize(batches[end - 1]!),
  }).withWatermark(Number, 0);
  const side = (parity: number) => rows.filter((time) => time % 2 === parity);
  const joined = side(0).join(side(1), {
    leftKey: () => 1,
    rightKey: () => 1,
    before: 0,
    after: 5,
    joinType: "left",
  });
  const sink = memorySink<unknown>();
  await (await joined.writeStream({ sink, trigger: AVAILABLE_NOW })).awaitTermination();
  expect(sorted(allRows(sink))).toEqual([
    [10, 13],
    [100, 101],
    [20, undefined],
  ]);
});

it("keeps the totals of two keys with the same hash apart", async () => {
  const hashToKey = new Map<number, string>();
  const hashOf = (key: string) => partitionOfKey(key, 2 ** 28);
  let second = "key 0";
  for (let index = 1; !hashToKey.has(hashOf(second)); second = `key ${index++}`) hashToKey.set(hashOf(second), second);
  const first = hashToKey.get(hashOf(second))!;
  const [source, sink] = [memorySource<string>(), memorySink<{ key: string; value: number }>()];
  const counts = readStream(context(), source).groupByKey(String).count();
  await using query = await counts.writeStream({ sink, outputMode: "update" });
  await feed(query, source, [first, first], [second], [second, first], [second]);
  expect(sink.batches.map(({ rows }) => Object.fromEntries(rows.map(({ key, value }) => [key, value])))).toEqual([
    { [first]: 2 },
    { [second]: 1 },
    { [first]: 3, [second]: 2 },
    { [second]: 3 },
  ]);
});

it("forgets the keys whose time to live has passed, including those from before it was set", async () => {
  const source = memorySource<string>();
  const checkpointLocation = newDirectory();
  const run = async (hours: number, rows: string[], timeToLive?: string) => {
    const clock = vi
      .spyOn(Date, "now")
      .mockImplementation(() => Math.floor(performance.timeOrigin + performance.now()) + hours * 3_600_000);
    try {
      source.addData(rows);
      const sink = memorySink<{ key: string; value: number }>();
      const counts = readStream(context(), source).groupByKey(String, { timeToLive }).count();
      const query = await counts.writeStream({
        sink,
        checkpointLocation,
        outputMode: "complete",
        trigger: AVAILABLE_NOW,
      });
      await query.awaitTermination();
      return allRows(sink)
        .map(({ key, value }) => key + value)
        .sort();
    } finally {
      clock.mockRestore();
    }
  };
  await run(0, ["a", "b", "c"]);
  expect(await run(10, ["a"], "3 hours")).toEqual(["a2", "b1", "c1"]);
  expect(await run(12, ["a"], "3 hours")).toEqual(["a3", "b1", "c1"]);
  expect(await run(14, ["b"], "3 hours")).toEqual(["a3", "b1"]);
  expect(await run(16, [], "3 hours")).toEqual(["b1"]);
});
