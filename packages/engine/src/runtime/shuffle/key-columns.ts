/** Writes a table's keys, with their values, as columnar batches. */

import { BATCH_ROWS } from "../../columnar/block-writer.js";
import type { ColumnPlan } from "../../columnar/encode/column-plan.js";
import type { KeyIndex } from "../../kernels/hash/key-index.js";
import { keyPlans } from "../../kernels/hash/key-plan.js";
import { estimateSize } from "../../lib/memory/size-estimate.js";

/** The estimated memory of the values of a batch, which a reader decodes at once. */
const VALUE_BYTES_MAX = 4 << 20;

/**
 * Calls `push` with the keys of `slots`, in order, in batches of about `batchBytes`. `valuesAt` returns the values for
 * a batch's slots. The keys must have a columnar representation.
 */
export function pushKeyColumns<Values extends ArrayLike<unknown> & { slice(from: number, until: number): Values }>(
  keys: KeyIndex,
  slots: Uint32Array,
  batchBytes: number,
  valuesAt: ((slots: Uint32Array) => Values) | undefined,
  push: (column: ColumnPlan, values: Values | undefined) => void,
): void {
  let from = 0;
  for (const column of keyPlans(keys, slots, BATCH_ROWS, batchBytes)) {
    const own = slots.subarray(from, from + column.count);
    from += column.count;
    const values = valuesAt?.(own);
    const rowsMax = Math.ceil((VALUE_BYTES_MAX * own.length) / estimateSize(values));
    if (own.length <= rowsMax) {
      push(column, values);
      continue;
    }
    let at = 0;
    for (const part of keyPlans(keys, own, rowsMax, batchBytes)) {
      push(part, values?.slice(at, at + part.count));
      at += part.count;
    }
  }
}
