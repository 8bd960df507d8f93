/** `t.batches` in generated code: reads the columns of a batch. */

import { elementRows } from "../../columnar/decode/element-rows.js";
import { VectorBuffers } from "../../columnar/decode/flat-vectors.js";
import { canProject, holdsPlainData } from "../../columnar/decode/projection.js";
import { PairsBatch } from "../../columnar/pairs-batch.js";
import type { BatchView, RowSource } from "../../columnar/types.js";
import { hasPairs, keysOf, valuesOf } from "../../kernels/hash/pair-columns.js";
import { VectorPacker } from "../rows/vector-packer.js";

export class TaskBatches {
  readonly canProject = canProject;
  readonly holdsPlainData = holdsPlainData;
  readonly hasPairs = hasPairs;

  vectorPacker(): VectorPacker {
    return new VectorPacker();
  }

  vectorBuffers(): VectorBuffers {
    return new VectorBuffers();
  }

  /** One row of a batch, for an error message. */
  rowOf(batch: BatchView | undefined, index: number): unknown {
    return batch?.rows()[index];
  }

  /** Returns a row source for one element of a batch's rows, for when that element is passed on as the row. */
  elementRows(batch: BatchView, element: number): RowSource {
    return elementRows(batch, element);
  }

  /** Keys of a batch of pairs that a keyed exchange wrote. */
  keysOf(batch: BatchView): ArrayLike<unknown> {
    return keysOf(batch);
  }

  valuesOf(batch: BatchView): ArrayLike<unknown> {
    return valuesOf(batch);
  }

  /** The key of a pair that a keyed exchange wrote, for an error message. */
  keyOf(batch: BatchView | undefined, index: number): unknown {
    return batch === undefined ? undefined : keysOf(batch)[index];
  }

  /** Keys and values as a batch of pairs. */
  pairs(keys: readonly unknown[], values: readonly unknown[]): BatchView {
    return new PairsBatch(keys, values);
  }
}
