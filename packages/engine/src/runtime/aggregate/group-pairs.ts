/** The reduce side of groupByKey: collects the values of each key into an array. Spills by key if memory runs out. */

import type { BatchView, ClassRegistry } from "../../columnar/types.js";
import { KeyIndex } from "../../kernels/hash/key-index.js";
import { groupIdsOf, valuesOf } from "../../kernels/hash/pair-columns.js";
import { joinArrays } from "../../lib/join-arrays.js";
import { SpilledPairs } from "../spill/spilled-pairs.js";
import type { TaskIo } from "../task/task-io.js";
import { currentScan, type RowScan } from "../task/task-progress.js";
import { PairTable } from "./pair-table.js";

/** Keys, and the values of each. */
export interface Groups {
  readonly keys: readonly unknown[];
  readonly values: readonly unknown[][];
}

/** Groups are materialized in small chunks so that they are collected in the young generation. */
const CHUNK_GROUPS = 128;
const CHUNK_BYTES = 4 << 20;

/** Yields keys in first-seen order, unless the table spilled. The values of a key are always in input order. */
export function* groupPairs(
  io: TaskIo,
  classes: ClassRegistry,
  pairs: Iterable<BatchView>,
  site: number,
): Generator<Groups> {
  const table = new PairTable(io, site, true, true);
  const scan = currentScan();
  let spilled: SpilledPairs | undefined;
  const spill = (): void => {
    const { keys } = table;
    const target = (spilled ??= new SpilledPairs(io, classes));
    table.drain((values) =>
      target.add({
        count: keys.size,
        keyAt: (groupId) => keys.keyAt(groupId),
        valueAt: (groupId) => values.at(groupId),
        has: (groupId) => values.countOf(groupId) > 0,
        table: keys,
      }),
    );
    table.clear();
  };
  for (const batch of pairs) {
    table.add(batch);
    if (table.mustSpill()) spill();
  }
  if (spilled === undefined) {
    const groupsMax = Math.min(CHUNK_GROUPS, Math.ceil((CHUNK_BYTES * table.keys.size) / Math.max(1, table.bytes)));
    scan.expect(table.keys.size);
    yield* chunks(table.keys, groupsMax, table.valuesInOrder(classes));
  } else {
    spill();
    for (let bucket = 0; bucket < spilled.bucketCount; bucket++) {
      scan.reach((bucket + 1) / spilled.bucketCount);
      yield* mergeSpilledGroups(spilled.read(bucket), scan);
    }
  }
  table.clear();
}

/** Merges the partial groups that each spill wrote to a bucket. */
function* mergeSpilledGroups(batches: Iterable<BatchView>, scan: RowScan): Generator<Groups> {
  const index = new KeyIndex();
  const parts: unknown[][][] = [];
  for (const batch of batches) {
    const groupIds = groupIdsOf(index, batch);
    const values = valuesOf(batch);
    for (let i = 0; i < values.length; i++) {
      const part = values[i] as unknown[];
      const known = parts[groupIds[i]!];
      if (known === undefined) parts.push([part]);
      else known.push(part);
    }
  }
  scan.startBatch(index.size);
  // Concatenate the parts only at the end, because a growing array is copied repeatedly.
  yield* chunks(index, CHUNK_GROUPS, (groupId) => {
    const own = parts[groupId]!;
    parts[groupId] = [];
    return own.length === 1 ? own[0]! : joinArrays(own);
  });
}

/** Calls `valuesOfGroup` for each group id in ascending order. */
function* chunks(index: KeyIndex, groupsMax: number, valuesOfGroup: (groupId: number) => unknown[]): Generator<Groups> {
  for (let start = 0; start < index.size; start += groupsMax) {
    const keys: unknown[] = [];
    const values: unknown[][] = [];
    for (let groupId = start; groupId < Math.min(index.size, start + groupsMax); groupId++) {
      keys.push(index.keyAt(groupId));
      values.push(valuesOfGroup(groupId));
    }
    yield { keys, values };
  }
}
