import { expect, it } from "vitest";
import { mergeRanges } from "./merged-ranges.js";

it("fetches near ranges together, and returns the bytes of each", () => {
  const file = Uint8Array.from({ length: 100_000 }, (_, at) => at % 251);
  const ranges = [20, 4, 90_000, 8].map((start) => ({ start, length: start === 4 ? 30 : 5 }));
  const requests = [];
  const read = mergeRanges(ranges, (start, length) => {
    requests.push(`${start}+${length}`);
    return file.subarray(start, start + length);
  });
  for (const { start, length } of [...ranges, { start: 1, length: 2 }])
    expect(read(start, length)).toEqual(file.subarray(start, start + length));
  expect(requests).toEqual(["4+30", "90000+5", "1+2"]);
});
