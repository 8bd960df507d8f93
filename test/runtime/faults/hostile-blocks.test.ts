/** Each malformed block must produce an error or rows, the slot must survive, and the next job must work. */

import { expect, it } from "vitest";
import {
  block,
  dictionaryBlock,
  FLIPS,
  flippedBlocks,
  hostile,
  read,
  stillWorks,
  stringBlock,
} from "./hostile-blocks.ts";

it.each(hostile)("%s: fails, and the slot survives", async (_, make) => {
  const { outcome } = await read(make());
  expect(outcome).toBe("BLOCK_CORRUPT");
  await stillWorks();
});

it("the unmodified blocks are readable", async () => {
  expect(await read(block)).toMatchObject({ outcome: "rows" });
  expect(await read(stringBlock)).toMatchObject({ outcome: "rows" });
  expect(await read(dictionaryBlock)).toMatchObject({ outcome: "rows" });
});

it(`each of ${FLIPS} blocks with flipped bits produces an error or rows`, async () => {
  const blocks = flippedBlocks().values();
  const outcomes = new Set<string>();
  const work = async () => {
    for (const bytes of blocks) outcomes.add((await read(bytes)).outcome);
  };
  await Promise.all([work(), work(), work(), work()]);
  expect([...outcomes].sort()).toEqual(["BLOCK_CORRUPT", "rows"]);
  await stillWorks();
});
