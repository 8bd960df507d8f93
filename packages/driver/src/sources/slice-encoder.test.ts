import { encodeRows } from "@volley/engine/columnar/block-writer.js";
import type { ClassRegistry } from "@volley/engine/columnar/types.js";
import { expect, test } from "vitest";
import { SliceEncoder } from "./slice-encoder.js";

const classes: ClassRegistry = {
  idOf: () => undefined,
  byId: () => {
    throw new Error("no classes");
  },
};

test("a block matches encodeRows and is not overwritten by later blocks", () => {
  const encoder = new SliceEncoder();
  const slices = [
    Array.from({ length: 60_000 }, (_, i) => ({ id: i, name: `name ${i}`, price: i / 8, at: new Date(i) })),
    // Several row types, and one batch larger than a slab.
    [...Array.from({ length: 20_000 }, (_, i) => (i < 10_000 ? i : `text ${i}`)), "x".repeat(5 << 20), { last: true }],
    [],
    Array.from({ length: 50_000 }, (_, i) => [i, [i, "y"]]),
  ];
  const blocks = slices.map((rows) => encoder.encode(rows, classes));
  expect(blocks.map((block, index) => Buffer.compare(block, encodeRows(slices[index] as unknown[], classes)))).toEqual([
    0, 0, 0, 0,
  ]);
});
