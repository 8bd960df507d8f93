import { expect, it } from "vitest";
import { decompressLz4Frame } from "./lz4-frame.js";

// After the magic number come the flags, the block size and a checksum, and then the blocks with their lengths.
it.each([
  ["an overlapping match", "40 40 00 07000000 22 6162 0200 10 63", "ababababc"],
  ["a long match", "40 40 00 08000000 1f 61 0100 ff01 10 62", `${"a".repeat(276)}b`],
  [
    "a match in a stored block, with checksums and a size",
    "58 40 0700000000000000 00 02000080 6162 00000000 05000000 00 0200 10 63 00000000",
    "abababc",
  ],
])("decodes %s", (_, hex, text) => {
  const frame = Buffer.from(`04224d18 ${hex} 00000000`.replaceAll(" ", ""), "hex");
  expect(Buffer.from(decompressLz4Frame(frame)).toString()).toBe(text);
});
