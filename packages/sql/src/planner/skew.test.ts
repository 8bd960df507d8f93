import { expect, it } from "vitest";
import { slicesOf } from "./skew.js";

it.each([
  [40, [10, 10, 10, 10], ["0,1", "1,2", "2,3", "3,4"]],
  [20, [0, 10, 10, 0, 10, 10, 0], ["0,4", "4,7"]],
  [40, [0, 99, 0], [undefined]],
  [15, [10, 10], [undefined]],
])(
  "a partition of %i MiB, where the mean is 10, with the rows %j is read as the map tasks %j",
  (size, rows, ranges) => {
    const measurement = {
      partitionBytes: [size * 2 ** 20],
      tasks: rows.map((count) => ({ rows: count, largest: [[0, count]] })),
    };
    const slices = slicesOf(measurement, 0, 10 * 2 ** 20, { settings: { splitsSkew: true } });
    expect(slices.map(({ mapRange }) => mapRange?.join())).toEqual(ranges);
  },
);
