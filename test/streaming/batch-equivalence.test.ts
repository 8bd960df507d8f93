/** A finished stream without late rows has the same answer as a batch computation, however it is divided into batches. */

import fc from "fast-check";
import { expect, it } from "vitest";
import { type DataStream, memorySink, memorySource, readStream } from "volley/streaming";
import { type Event, randomEvents } from "./events.ts";
import { allRows, feed, sharedContext, sorted } from "./kit.ts";

const context = sharedContext();
const LAG_SECONDS = 6;
/** Moves the watermark past every other event. */
const END: Event = { id: -1, key: "end", side: "left", time: 1e9 };

interface Law {
  readonly stream: (events: DataStream<Event>) => DataStream<unknown[]>;
  readonly expected: (events: readonly Event[]) => unknown[][];
}

const ascending = (a: number, b: number) => a - b;

const LAWS: Record<string, Law> = {
  "sliding windows, with a reduce function that modifies its argument": {
    stream: (events) =>
      events
        .map((event) => ({ key: event.key, ids: [event.id] }))
        .groupByKey((row) => row.key)
        .window(5000, 2000)
        .reduce((a, b) => {
          a.ids.push(...b.ids);
          return a;
        })
        .map(({ key, window, value }) => [key, window.start, value.ids.toSorted(ascending)]),
    expected(events) {
      const starts = Array.from({ length: 200 }, (_, index) => 900_000 + index * 2000);
      return [..."abcd"].flatMap((key) =>
        starts.flatMap((start) => {
          const inside = events.filter(
            (event) => event.key === key && event.time >= start && event.time < start + 5000,
          );
          return inside.length === 0 ? [] : [[key, start, inside.map((event) => event.id)]];
        }),
      );
    },
  },
  sessions: {
    stream: (events) =>
      events
        .groupByKey((event) => event.key)
        .sessionWindow(3000)
        .aggregate<number[]>(
          [],
          (ids, event) => {
            ids.push(event.id);
            return ids;
          },
          (a, b) => [...a, ...b],
        )
        .map(({ key, window, value }) => [key, window.start, window.end, value.toSorted(ascending)]),
    expected: (events) =>
      [..."abcd"].flatMap((key) => {
        const own = events.filter((event) => event.key === key);
        const times = [...new Set(own.map((event) => event.time))].sort(ascending);
        const firsts = times.filter((time) => !times.some((other) => other < time && other + 3000 >= time));
        const lasts = times.filter((time) => !times.some((other) => other > time && other - 3000 <= time));
        return firsts.map((first, index) => {
          const last = lasts[index]!;
          return [key, first, last + 3000, own.filter(({ time }) => time >= first && time <= last).map(({ id }) => id)];
        });
      }),
  },
  "a left outer self-join": {
    stream: (events) =>
      events
        .filter((event) => event.side === "left")
        .join(
          events.filter((event) => event.side === "right"),
          {
            leftKey: (row) => [row.key],
            rightKey: (row) => [row.key],
            before: 1000,
            after: 3000,
            joinType: "left",
          },
        )
        .map(([left, right]) => [left.id, right?.id]),
    expected: (events) =>
      events
        .filter((event) => event.side === "left")
        .flatMap((left) => {
          const matches = events.filter(
            ({ side, key, time }) =>
              side === "right" && key === left.key && time >= left.time - 1000 && time <= left.time + 3000,
          );
          return matches.length === 0 ? [[left.id, undefined]] : matches.map((right) => [left.id, right.id]);
        }),
  },
  "deduplication, then windows": {
    stream: (events) =>
      events
        .flatMap((event) => [event, event])
        .mapAsync(async (event) => event)
        .dropDuplicates((event) => event.id)
        .groupByKey(() => null)
        .window("10 seconds")
        .count()
        .map(({ window, value }) => [window.start, value]),
    expected(events) {
      const starts = events.map(({ time }) => time - (time % 10_000));
      return [...new Set(starts)].map((start) => [start, starts.filter((other) => other === start).length]);
    },
  },
};

it.each(Object.entries(LAWS))("%s", { timeout: 180_000 }, async (_name, { stream, expected }) => {
  const cuts = fc.uniqueArray(fc.integer({ min: 1, max: 60 }), { maxLength: 7 });
  const property = fc.asyncProperty(fc.nat(), cuts, fc.integer({ min: 1, max: 3 }), async (seed, at, numPartitions) => {
    const events = randomEvents(seed, 10, LAG_SECONDS).flat();
    const batches = [0, ...at.toSorted(ascending)].map((from, index, all) => events.slice(from, all[index + 1]));
    const source = memorySource<Event>();
    const sink = memorySink<unknown[]>();
    const timed = readStream(context(), source).withWatermark((event) => event.time, LAG_SECONDS * 1000 + 1);
    const query = await stream(timed).writeStream({ sink, numPartitions });
    await feed(query, source, ...batches, [END]);
    await query.stop();
    expect(sorted(allRows(sink))).toEqual(sorted(expected(events)));
  });
  await fc.assert(property, { numRuns: 3, seed: 31, endOnFailure: true });
});
