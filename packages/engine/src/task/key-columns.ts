/** A table's keys as columns of batches, and what belongs to them beside each. */

import { BATCH_ROWS } from "../columnar/block-writer.js";
import type { ColumnPlan } from "../columnar/column-plan.js";
import type { KeyIndex } from "../columnar/key-index.js";
import { keyPlans } from "../columnar/key-plan.js";

/**
 * Calls `push` for batches of about `batchBytes` of the keys with these slots, in their order. `valuesAt`: what belongs to the keys of some
 * slots. The keys have columns.
 */
export function pushKeyColumns<Values>(
  keys: KeyIndex,
  slots: Uint32Array,
  batchBytes: number,
  valuesAt: ((slots: Uint32Array) => Values) | undefined,
  push: (column: ColumnPlan, values: Values | undefined) => void,
): void {
  let from = 0;
  for (const column of keyPlans(keys, slots, BATCH_ROWS, batchBytes)) {
    const until = from + column.count;
    push(column, valuesAt?.(slots.subarray(from, until)));
    from = until;
  }
}
