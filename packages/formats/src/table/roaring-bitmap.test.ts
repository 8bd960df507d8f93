import { expect, it } from "vitest";
import { roaringRuns } from "./roaring-bitmap.js";

// The bytes follow RoaringFormatSpec: the cookie, each container's key and count, the offsets, and the containers.
it.each([
  [
    "two arrays",
    "3a300000 02000000 0000 0100 0200 0000 18000000 1c000000 0300 ffff 0100",
    "3-4 65535-65536 131073-131074",
  ],
  ["runs and an array", "3b30 0100 01 0000 0500 0100 0000 0200 0a00 0400 1400 0000 0700", "10-15 20-21 65543-65544"],
  ["a bitmap", `3a300000 01000000 0000 0010 10000000 82${"00".repeat(8190)}80`, "1-2 7-8 65535-65536"],
])("decodes %s", (_, hex, runs) => {
  const bytes = Buffer.from(`0100000000000000 00000000 ${hex}`.replaceAll(" ", ""), "hex");
  expect(Array.from(roaringRuns(bytes), (run) => run.join("-")).join(" ")).toBe(runs);
});

it("4,096 values are still an array", () => {
  const values = Uint16Array.from({ length: 4096 }, (_, at) => 2 * at);
  const head = Buffer.from("0100000000000000000000003a300000010000000000ff0f10000000", "hex");
  expect(Array.from(roaringRuns(Buffer.concat([head, Buffer.from(values.buffer)])), ([start]) => start)).toEqual([
    ...values,
  ]);
});
