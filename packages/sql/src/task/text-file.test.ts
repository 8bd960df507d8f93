import { expect, it } from "vitest";
import { firstBytes, linesOf, placeOf, readLinesInRange } from "./text-file.js";

const TEXT = "head\na\n\nbcdef\ngh";
const chunks = (from, size) =>
  Array.from({ length: Math.ceil((TEXT.length - from) / size) }, (_, at) =>
    Buffer.from(TEXT.slice(from + at * size, from + (at + 1) * size)),
  );

it("gives each line to the range in which it begins, for any cut and any chunks", () => {
  for (const size of [1, 3, 99]) {
    const read = (start, end) =>
      Buffer.concat([
        ...readLinesInRange((from) => chunks(from, size), { start, end, firstLine: 5 }, String),
      ]).toString();
    for (let cut = 1; cut < TEXT.length; cut++) {
      const next = [5, 7, 8, 14, 16].find((start) => start >= cut);
      expect([read(0, cut), read(cut, TEXT.length)]).toEqual([TEXT.slice(5, next), TEXT.slice(next)]);
    }
    expect([...linesOf(firstBytes(chunks(0, size), 10))]).toEqual(["head", "a", "", "bc"]);
  }
});

it("names a line", () => {
  expect(placeOf({ part: { file: { path: "/a" }, start: 0 }, linesAbove: 2 }, 1)).toEqual("/a, line 3");
});
