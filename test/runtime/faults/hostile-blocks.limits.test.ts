import { expect, it } from "vitest";
import { flippedBlocks, hostile, read } from "./hostile-blocks.ts";

it.each(hostile)("%s: fails within a second", async (_, make) => {
  expect((await read(make())).cpuMs).toBeLessThan(1_000);
});

it("each block with flipped bits is read or rejected within a second", async () => {
  for (const bytes of flippedBlocks()) expect((await read(bytes)).cpuMs).toBeLessThan(1_000);
});
