import { expect, it } from "vitest";
import { committedBatches } from "./committed-batches.js";

// Each letter is a batch: a or b is in a transaction of that producer, a capital is its marker, and p is in none.
it.each([
  ["aaAp", [], [0, 1, 3]],
  ["aaAaA", [0], [3]],
  ["aAaAaA", [4, 0], [2]],
  ["abpaAbB", [0], [1, 2, 5]],
])("of the batches %s, with aborts from %j, keeps %j", (letters, aborts, kept) => {
  const batches = Array.from(letters, (letter, at) => ({
    firstOffset: BigInt(at),
    producerId: /b/i.test(letter) ? 2n : 1n,
    attributes: letter === "p" ? 0 : /[AB]/.test(letter) ? 0x30 : 0x10,
  }));
  const aborted = aborts.map((at) => ({ producerId: 1n, firstOffset: BigInt(at) }));
  expect(committedBatches(batches, aborted).map(({ firstOffset }) => Number(firstOffset))).toEqual(kept);
});
