/** The task of a save that has one partition and no complete type. It infers the type itself, so the rows are computed once. */

import type { Batch, TaskOutput } from "volley/extend";
import type { StructType } from "volley/schema";
import { HeldBatches } from "../write/held-batches.js";
import { type SaveTarget, saveLayout } from "./save-layout.js";
import { type SaveLayout, type SaveSettings, sampleType, writePartition } from "./save-task.js";

/** Takes the place of the layout. `known` is what the schema or the source tells of the rows. */
export interface PendingLayout {
  readonly known: StructType;
  readonly target: SaveTarget;
}

export async function inferAndWritePartition(
  settings: SaveSettings,
  batches: AsyncIterable<Batch<unknown>>,
  output: TaskOutput,
  layout: SaveLayout | PendingLayout,
): Promise<void> {
  if (!("known" in layout)) return writePartition(settings, batches, output, layout);
  const iterator = batches[Symbol.asyncIterator]();
  // Without `return`, leaving a loop does not close the input.
  const rest = { [Symbol.asyncIterator]: () => ({ next: () => iterator.next() }) };
  const held = new HeldBatches();
  const type = await sampleType(settings, layout.known, rest, (rows) => held.add(rows));
  const rowType = { type: type ?? layout.known, isComplete: type !== undefined };
  return writePartition(settings, rest, output, saveLayout(rowType, layout.target, settings), held.take());
}
