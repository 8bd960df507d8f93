/** Writes a table's keys, with their values, as columnar batches. */

import { BATCH_ROWS } from "../../columnar/block-writer.js";
import type { ColumnPlan } from "../../columnar/encode/column-plan.js";
import type { KeyIndex } from "../../kernels/hash/key-index.js";
import { keyPlans } from "../../kernels/hash/key-plan.js";
import { estimateSize } from "../../lib/size-estimate.js";

/** The estimated memory of the values of a batch, which a reader decodes at once. */
const VALUE_BYTES_MAX = 4 << 20;
const SAMPLES = 8;

/**
 * Calls `push` with the keys of `slots`, in order, in batches of about `batchBytes`. `valuesAt` returns the values for
 * a batch's slots. The keys must have a columnar representation.
 */
export function pushKeyColumns<Values>(
  keys: KeyIndex,
  slots: Uint32Array,
  batchBytes: number,
  valuesAt: ((slots: Uint32Array) => Values) | undefined,
  push: (column: ColumnPlan, values: Values | undefined) => void,
): void {
  let from = 0;
  for (const column of keyPlans(keys, slots, rowsPerBatch(slots, valuesAt), batchBytes)) {
    const until = from + column.count;
    push(column, valuesAt?.(slots.subarray(from, until)));
    from = until;
  }
}

function rowsPerBatch(slots: Uint32Array, valuesAt: ((slots: Uint32Array) => unknown) | undefined): number {
  if (valuesAt === undefined || slots.length <= SAMPLES) return BATCH_ROWS;
  const sample = new Uint32Array(SAMPLES).map((_, at) => slots[Math.floor((at * slots.length) / SAMPLES)]!);
  return Math.min(BATCH_ROWS, Math.ceil((VALUE_BYTES_MAX * SAMPLES) / estimateSize(valuesAt(sample))));
}
