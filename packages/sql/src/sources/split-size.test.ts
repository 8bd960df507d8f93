import { expect, it } from "vitest";
import type { InputFile } from "volley/extend";
import type { FileDescription } from "./file-format.js";
import { enlargedSplitBytes } from "./split-size.js";
import type { Action } from "./table.js";

const MIB = 2 ** 20;
const columnShares = new Map([
  ["flag", 0.001],
  ["id", 0.25],
  ["text", 0.749],
]);

/** Returns the number of enlarged splits of one file, or undefined if the scan keeps the default splits. */
function splitCount(size: number, columns: string[], slots: number, maxPartitionBytes?: number): number | undefined {
  const action = { context: { defaultParallelism: slots }, settings: { maxPartitionBytes } } as Action;
  const bytes = enlargedSplitBytes(
    [{ size } as InputFile],
    columns,
    { columnShares } as unknown as FileDescription,
    action,
  );
  return bytes && Math.ceil(size / bytes);
}

it("gives a split the default bytes of the columns that it reads, and each slot the same number of splits", () => {
  expect(splitCount(8192 * MIB, ["id"], 2)).toBe(16);
  expect(splitCount(8192 * MIB, ["id"], 5)).toBe(20);
  expect(splitCount(8192 * MIB, ["id", "text"], 2)).toBeUndefined();
});

it("bounds the rows of a split, and leaves no slot without one", () => {
  expect(splitCount(8192 * MIB, ["flag"], 2)).toBe(8);
  expect(splitCount(8192 * MIB, [], 2)).toBe(8);
  expect(splitCount(8192 * MIB, ["flag"], 32)).toBe(32);
  expect(splitCount(8192 * MIB, ["flag"], 200)).toBeUndefined();
  expect(splitCount(500 * MIB, ["flag"], 1)).toBe(2);
});

it("keeps the user's limit, and the default for a column of unknown size", () => {
  expect(splitCount(8192 * MIB, ["id"], 2, 128 * MIB)).toBeUndefined();
  expect(splitCount(8192 * MIB, ["added"], 2)).toBeUndefined();
});
