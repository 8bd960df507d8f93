/** Operators on streams that have event time, compared with arrays. */

import { expect, it } from "vitest";
import { type LateRow, memorySink, memorySource, readStream } from "volley/streaming";
import { allRows, feed, sharedContext, sorted } from "./kit.ts";

const context = sharedContext();

const ROWS = Array.from({ length: 60 }, (_, at) => ({ key: at % 3, at }));
type Row = (typeof ROWS)[number];
/** Moves the watermark past all of `ROWS`. */
const LAST = { key: 0, at: 10_000 };

function timedStream() {
  const source = memorySource<Row>();
  return { source, stream: readStream(context(), source).withWatermark((row) => row.at, 100) };
}

it("keeps a row's event time through filter, flatMap and mapAsync", async () => {
  const { source, stream } = timedStream();
  const sink = memorySink<[number, number]>();
  await using query = await stream
    .filter((row) => row.at % 7 !== 0)
    .flatMap((row) => new Array<number>(row.key).fill(row.key))
    .mapAsync(async (key) => key * 10)
    .groupByKey(() => "all")
    .window(20)
    .reduce((a, b) => a + b)
    .map(({ window, value }): [number, number] => [Number(window.start), value])
    .writeStream({ sink });
  await feed(query, source, ROWS, [LAST]);
  const totalFrom = (start: number) =>
    ROWS.slice(start, start + 20).reduce((sum, { key, at }) => sum + (at % 7 === 0 ? 0 : key * key * 10), 0);
  expect(sorted(allRows(sink))).toEqual([0, 20, 40].map((start) => [start, totalFrom(start)]));
});

it("drops duplicates within a batch and between batches", async () => {
  const { source, stream } = timedStream();
  const sink = memorySink<Row>();
  await using query = await stream.dropDuplicates((row) => row.at).writeStream({ sink });
  await feed(query, source, [...ROWS.slice(0, 40), ...ROWS.slice(0, 10)], ROWS.slice(30), [LAST]);
  expect(sorted(allRows(sink))).toEqual(sorted([...ROWS, LAST]));
});

it("merges the counts and the aggregates of a session whose rows arrive out of order", async () => {
  const batches = [ROWS.filter(({ at }) => at % 2 === 0), ROWS.filter(({ at }) => at % 2 === 1).reverse(), [LAST]];
  const [counted, collected] = [timedStream(), timedStream()];
  const sessionsOf = ({ stream }: typeof counted) => stream.groupByKey((row) => row.key).sessionWindow(4);
  const counts = memorySink<[number, number]>();
  await using counting = await sessionsOf(counted)
    .count()
    .map(({ key, value }): [number, number] => [key, value])
    .writeStream({ sink: counts });
  await feed(counting, counted.source, ...batches);
  expect(sorted(allRows(counts))).toEqual([0, 1, 2].map((key) => [key, ROWS.length / 3]));

  const times = memorySink<number[]>();
  await using collecting = await sessionsOf(collected)
    .aggregate(
      [] as number[],
      (list, row) => [...list, row.at],
      (a, b) => [...a, ...b],
    )
    .map(({ value }) => value.sort((a, b) => a - b))
    .writeStream({ sink: times });
  await feed(collecting, collected.source, ...batches);
  expect(sorted(allRows(times))).toEqual(
    [0, 1, 2].map((key) => ROWS.filter((row) => row.key === key).map((row) => row.at)),
  );
});

it("flatMap and mapAsync also work on rows without event time", async () => {
  const [source, sink] = [memorySource<number>(), memorySink<number>()];
  await using query = await readStream(context(), source)
    .flatMap((n) => [n, -n])
    .mapAsync(async (n) => n * 10)
    .writeStream({ sink });
  await feed(query, source, [1, 2]);
  expect(allRows(sink)).toEqual([10, -10, 20, -20]);
});

it("gives the rows that are too late for a session to lateRowSink", async () => {
  const [{ source, stream }, lateRowSink] = [timedStream(), memorySink<LateRow>()];
  const sessions = stream.groupByKey((row) => row.key).sessionWindow(4);
  await using query = await sessions.count().writeStream({ sink: memorySink(), lateRowSink });
  // The watermark is 9,900, and a row keeps its session open for 4 ms.
  await feed(
    query,
    source,
    [LAST],
    [9896, 9897].map((at) => ({ key: 1, at })),
  );
  expect(allRows(lateRowSink).map(({ eventTime }) => eventTime)).toEqual([9896]);
});
