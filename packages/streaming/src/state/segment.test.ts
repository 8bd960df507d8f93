import { expect, it } from "vitest";
import { ABSENT, createEntry } from "./entry.js";
import { decodeChunk, SegmentWriter } from "./segment.js";

it("returns the entries of a segment, and sorts their timers", () => {
  const entries = Array.from({ length: 40 }, (_, at) => createEntry(at, `k${at}`, at === 33 ? ABSENT : at));
  Object.assign(entries[1], { batchId: 2, eventTimer: 9, expiresAt: 4 });
  Object.assign(entries[35], { eventTimer: 8, clockTimer: 5, expiresAt: 6 });
  const writer = new SegmentWriter();
  for (const entry of entries) writer.add(entry);
  const [page] = writer.finish();
  expect([0, 1].flatMap((chunk) => decodeChunk(page, chunk))).toEqual(entries);
  expect([page.eventTimers, page.clockTimers].map(({ times, hashes }) => `${times} of ${hashes}`)).toEqual([
    "8,9 of 35,1",
    "4,5 of 1,35",
  ]);
});
