import * as fc from "fast-check";
import { expect, test } from "vitest";
import { SeqWindow } from "./seq-window.js";

test("reports each number as new exactly once, in any order and with duplicates", async () => {
  const numbers = fc.array(fc.nat(30), { maxLength: 200 });
  await fc.assert(
    fc.property(numbers, (all) => {
      const window = new SeqWindow();
      const seen = new Set<number>();
      for (const seq of all) {
        expect(window.has(seq)).toBe(seen.has(seq));
        expect(window.markSeen(seq)).toBe(!seen.has(seq));
        seen.add(seq);
      }
    }),
    { seed: 12 },
  );
});
