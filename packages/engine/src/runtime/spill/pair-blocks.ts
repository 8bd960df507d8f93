import { BlockWriter } from "../../columnar/block-writer.js";
import type { ClassRegistry } from "../../columnar/types.js";

/** The size at which a spilled block is complete. A reader holds one block of each run or bucket in memory. */
export const SPILL_BLOCK_BYTES = 1 << 20;

export interface IndexedPairs {
  readonly count: number;
  readonly keyAt: (index: number) => unknown;
  readonly valueAt: (index: number) => unknown;
}

/** Encodes pairs, in order, as blocks of about `SPILL_BLOCK_BYTES` and at most `rowsMax` rows. */
export function* pairBlocks(
  { count, keyAt, valueAt }: IndexedPairs,
  classes: ClassRegistry,
  rowsMax = Number.POSITIVE_INFINITY,
): Generator<Uint8Array> {
  for (let index = 0; index < count;) {
    const writer = new BlockWriter(classes);
    const until = Math.min(count, index + rowsMax);
    for (; index < until && writer.encodedBytes < SPILL_BLOCK_BYTES; index++)
      writer.pushPair(keyAt(index), valueAt(index));
    yield writer.finish();
  }
}
