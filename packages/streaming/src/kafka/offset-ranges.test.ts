import * as fc from "fast-check";
import { expect, it } from "vitest";
import { limitOffsets, rangesBetween } from "./offset-ranges.js";

it("a batch takes as many offsets as the limit allows, and none beyond a partition's end", async () => {
  const partitions = fc.array(fc.tuple(fc.nat(50), fc.nat(1000)), { minLength: 1 });
  await fc.assert(
    fc.property(partitions, fc.integer({ min: 1, max: 3000 }), (pairs, limit) => {
      const start = { topic: pairs.map(([offset]) => offset) };
      const latest = { topic: pairs.map(([offset, backlog]) => offset + backlog) };
      const end = limitOffsets(start, latest, limit);
      const taken = rangesBetween(start, end).reduce((sum, range) => sum + range.end - range.start, 0);
      const backlog = pairs.reduce((sum, pair) => sum + pair[1], 0);
      expect(taken).toBe(Math.min(limit, backlog));
      expect([...rangesBetween(latest, end), ...rangesBetween(end, start)]).toEqual([]);
    }),
    { seed: 31 },
  );
});

it("a new partition is read from its beginning, even next to a much larger backlog", () => {
  expect(limitOffsets({ topic: [5] }, { topic: [1_000_005, 3] }, 10)).toEqual({ topic: [14, 1] });
});
