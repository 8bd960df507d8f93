import { expect, it } from "vitest";
import { keptSegments } from "./compaction.js";

it("keeps few segments, and takes a snapshot once the log is as large as the state", () => {
  const stateBytes = 16_000_000;
  const changeBytes = 200;
  const batches = 100_000;
  let segments = [{ name: "", bytes: stateBytes }];
  const snapshots: number[] = [];
  let mostSegments = 0;
  let written = 0;
  for (let batch = 0; batch < batches; batch++) {
    const kept = keptSegments({ segments, numRows: 1, snapshotRows: 1 });
    const bytes = Math.min(
      stateBytes,
      segments.slice(kept).reduce((sum, { bytes }) => sum + bytes, changeBytes),
    );
    segments = [...segments.slice(0, kept), { name: "", bytes }];
    if (kept === 0) snapshots.push(batch);
    mostSegments = Math.max(mostSegments, segments.length);
    written += bytes;
  }
  expect(snapshots).toEqual([stateBytes / changeBytes]);
  expect(mostSegments).toBeLessThan(16);
  expect(written / batches).toBeLessThan(5000);
});

it("takes a snapshot when most of the state has been removed", () => {
  const segments = [1e9, 1e6].map((bytes) => ({ name: "", bytes }));
  expect([600, 400].map((numRows) => keptSegments({ segments, numRows, snapshotRows: 1000 }))).toEqual([2, 0]);
});
