/** Copies selected rows of a batch column by column, without materializing them. */

import { ColumnBatch } from "../column-batch.js";
import { type ColumnType, isImmutable } from "../column-type.js";
import type { EncodedColumns } from "../encode/encode-column.js";
import type { RowSource } from "../types.js";
import { canGather, columnGather } from "./gather-columns.js";

/** Not worthwhile for fewer rows, because whole columns are scanned and each batch has a fixed cost. */
const PICKED_MIN = 128;

export interface PickedColumns {
  readonly type: ColumnType;
  /** Returns undefined if `type` can hold the values but uses a different representation. */
  copyAs(type: ColumnType): EncodedColumns | undefined;
}

/** Returns undefined if the rows must be materialized. */
export function pickedColumns(batch: RowSource, picked: readonly number[]): PickedColumns | undefined {
  if (!(batch instanceof ColumnBatch) || picked.length < PICKED_MIN || picked.length > batch.rowCount) return undefined;
  const { location, rowCount, decoder } = batch;
  if (![...decoder.decoded.keys()].every(({ type }) => isImmutable(type))) return undefined;
  return {
    type: location.type,
    copyAs(type) {
      if (!canGather(location.type, type)) return undefined;
      const columns: EncodedColumns = { nodes: [], buffers: [] };
      columnGather([{ parts: decoder.parts, location, count: rowCount }], type)(new Uint32Array(picked), columns, 0);
      return columns;
    },
  };
}
