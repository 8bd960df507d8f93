/** All values of each key of a reduce partition in one array: what groupByKey reads. Spills, by key, what memory does not hold. */

import { KeyIndex } from "../columnar/key-index.js";
import { slotsOf, valuesOf } from "../columnar/pair-columns.js";
import type { BatchView, ClassRegistry } from "../columnar/types.js";
import { joinArrays } from "../lib/join-arrays.js";
import { PairTable } from "./pair-table.js";
import { SpilledPairs } from "./spilled-pairs.js";
import type { TaskIo } from "./task-io.js";

/** Keys, and the values of each. */
export interface Groups {
  readonly keys: readonly unknown[];
  readonly values: readonly unknown[][];
}

/** Groups that are made at once: they die young. */
const CHUNK_GROUPS = 128;

/** Keys come in the order in which they are first seen, unless they were spilled; the values of a key in the order of the pairs. */
export function* groupPairs(
  io: TaskIo,
  classes: ClassRegistry,
  pairs: Iterable<BatchView>,
  site: number,
): Generator<Groups> {
  const table = new PairTable(io, site, true, true);
  let spilled: SpilledPairs | undefined;
  const spill = (): void => {
    table.close();
    const { keys, values } = table;
    spilled ??= new SpilledPairs(io, classes);
    spilled.add({
      count: keys.size,
      keyAt: (slot) => keys.keyAt(slot),
      valueAt: (slot) => values.at(slot),
      table: keys,
    });
    table.clear();
  };
  for (const batch of pairs) {
    table.add(batch);
    if (table.mustSpill()) spill();
  }
  if (spilled === undefined) {
    yield* chunks(table.keys, table.valuesInOrder(classes));
  } else {
    spill();
    for (let bucket = 0; bucket < spilled.bucketCount; bucket++) yield* merged(spilled.read(bucket));
  }
  table.clear();
}

/** The groups of a bucket, of which each spill has a part. */
function* merged(batches: Iterable<BatchView>): Generator<Groups> {
  const index = new KeyIndex();
  const parts: unknown[][][] = [];
  for (const batch of batches) {
    const slots = slotsOf(index, batch);
    const values = valuesOf(batch);
    for (let i = 0; i < values.length; i++) {
      const part = values[i] as unknown[];
      const known = parts[slots[i] as number];
      if (known === undefined) parts.push([part]);
      else known.push(part);
    }
  }
  // Joined once all are there: an array that grows is copied again and again.
  yield* chunks(index, (slot) => {
    const own = parts[slot] as unknown[][];
    parts[slot] = [];
    return own.length === 1 ? (own[0] as unknown[]) : joinArrays(own);
  });
}

/** `valuesOfSlot` is asked about one slot after the other. */
function* chunks(index: KeyIndex, valuesOfSlot: (slot: number) => unknown[]): Generator<Groups> {
  for (let start = 0; start < index.size; start += CHUNK_GROUPS) {
    const keys: unknown[] = [];
    const values: unknown[][] = [];
    for (let slot = start; slot < Math.min(index.size, start + CHUNK_GROUPS); slot++) {
      keys.push(index.keyAt(slot));
      values.push(valuesOfSlot(slot));
    }
    yield { keys, values };
  }
}
