/** Stateful operators after a join must see every row that the join emits. The oracle is a join of arrays. */

import { Prng } from "@volley/engine/lib/math/prng.js";
import { expect, it } from "vitest";
import { type DataStream, memorySink, memorySource, readStream } from "volley/streaming";
import { allRows, sharedContext, sorted } from "./kit.ts";

const context = sharedContext({ defaultParallelism: 1 });

interface Event {
  readonly id: number;
  readonly at: number;
}

const [BEFORE, AFTER, WINDOW, STEP, STEPS] = [5, 30, 10, 10, 8];
const JOIN = { leftKey: (row: Event) => row.id, rightKey: (row: Event) => row.id, before: BEFORE, after: AFTER };

function leftOuterJoin(left: Event[], right: Event[]): [Event, Event | undefined][] {
  return left.flatMap((a): [Event, Event | undefined][] => {
    const matches = right.filter((b) => b.id === a.id && b.at >= a.at - BEFORE && b.at <= a.at + AFTER);
    return matches.length === 0 ? [[a, undefined]] : matches.map((b) => [a, b]);
  });
}

/** Feeds random events in order of time, and then matching ones that are late enough to close all earlier windows. */
async function runOnEvents<T>(seed: number, build: (inputs: DataStream<Event>[]) => DataStream<T>) {
  const random = new Prng(seed);
  const sources = [0, 1, 2].map(() => memorySource<Event>());
  const events = sources.map((): Event[] => []);
  const inputs = sources.map((source) => readStream(context(), source).withWatermark((row) => row.at, 1));
  const sink = memorySink<T>();
  await using query = await build(inputs).writeStream({ sink });
  for (let step = 0; step <= STEPS; step++) {
    for (const [index, source] of sources.entries()) {
      const rows = [0, 1].map(() => ({ id: random.nextInt(8), at: step * STEP + random.nextInt(STEP) }));
      if (step < STEPS) events[index]!.push(...rows);
      source.addData(step < STEPS ? rows : [{ id: -1, at: 1000 }]);
    }
    await query.processAllAvailable();
  }
  expect(query.recentProgress.filter((batch) => batch.numRowsDroppedByWatermark > 0)).toEqual([]);
  return { events: events as [Event[], Event[], Event[]], rows: allRows(sink) };
}

it("a window after an outer join counts matched and unmatched rows", async () => {
  const { events, rows } = await runOnEvents(1, ([left, right]) =>
    left!
      .join(right!, { ...JOIN, joinType: "left" })
      .withWatermark(([row]) => row.at, 0)
      .groupByKey(([, match]) => match !== undefined)
      .window(WINDOW)
      .count(),
  );
  const got = rows.flatMap(({ key, window, value }) => Array.from({ length: value }, () => [key, window.start]));
  const expected = leftOuterJoin(events[0], events[1]).map(([a, b]) => [b !== undefined, a.at - (a.at % WINDOW)]);
  expect(sorted(got)).toEqual(sorted(expected));
});

it("a second join matches the rows that the first one emits late", async () => {
  const { events, rows } = await runOnEvents(2, ([a, b, c]) =>
    a!
      .join(b!, { ...JOIN, joinType: "left" })
      .map(([row]) => row)
      .withWatermark((row) => row.at, 0)
      .join(c!, { ...JOIN, joinType: "left" }),
  );
  const first = leftOuterJoin(events[0], events[1]).map(([row]) => row);
  expect(sorted(rows.filter(([row]) => row.id >= 0))).toEqual(sorted(leftOuterJoin(first, events[2])));
});
