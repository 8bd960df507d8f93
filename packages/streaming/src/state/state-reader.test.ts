import { expect, it } from "vitest";
import { ABSENT, createEntry } from "./entry.js";
import { SegmentWriter } from "./segment.js";
import { StateReader } from "./state-reader.js";

function segmentOf(entries) {
  const writer = new SegmentWriter();
  for (const entry of entries) writer.add(entry);
  return writer.finish();
}

it("a newer segment replaces and removes entries, across chunks", () => {
  const all = Array.from({ length: 100 }, (_, key) => createEntry(key >> 1, key, "old"));
  const changes = [createEntry(15, 31, "new"), createEntry(16, 32, ABSENT)];
  const reader = () => new StateReader([segmentOf(all), segmentOf(changes)]);
  const live = [...reader().liveEntries()].sort((a, b) => a.key - b.key);
  expect(live).toEqual(all.toSpliced(31, 2, changes[0]));
  expect([reader().read(16), reader().read(50)]).toEqual([[all[33]], []]);
});

it("reads a range of times with both of its ends, and sorts the timers", () => {
  const entries = [0, 1].flatMap((side) => [1, 2, 3, 4].map((time) => ({ ...createEntry(7, "k", 0), side, time })));
  expect(new StateReader([segmentOf(entries)]).read(7, { side: 1, from: 2, to: 3 })).toEqual(entries.slice(5, 7));
  const timers = [
    { eventTimer: 10, clockTimer: 8, expiresAt: 6 },
    { eventTimer: 9, clockTimer: 5 },
  ];
  const [{ eventTimers, clockTimers }] = segmentOf(
    timers.map((timer, hash) => ({ ...createEntry(hash, hash, 0), ...timer })),
  );
  expect([eventTimers.times, eventTimers.hashes, clockTimers.times].map(String)).toEqual(["9,10", "1,0", "5,6"]);
});
