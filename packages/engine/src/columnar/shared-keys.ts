/**
 * The `sharedSortKeys` optimization: `sortBy` shuffles a key only once if it is the row or one of the row's fields. The
 * pair `[key, row]` is then stored as the object `{ "=url": row }`, or `{ "": row }` if the row is its own key. The name
 * of the field is part of the schema, so it costs nothing per row.
 *
 * Precondition: in the whole batch, the keys are strings that equal the values of that column. The columns are compared
 * as they are written, so the key function is not analyzed, and is still called once per row.
 */

import { ColumnBatch, childOf } from "./column-batch.js";
import type { ColumnType, StructType } from "./column-type.js";
import { type ColumnPlan, planStruct } from "./encode/column-plan.js";
import { PairsBatch } from "./pairs-batch.js";
import type { BatchView } from "./types.js";

/** Returns the name under which rows are stored whose key is their field `name`. */
export function sharedKeyName(name: string): string {
  return `=${name}`;
}

export function pairType(key: ColumnType, value: ColumnType): StructType {
  const fields = [key, value].map((type, index) => ({ name: String(index), type }));
  return { kind: "struct", form: "tuple", classId: 0, fields, nulls: "none" };
}

/** Returns a plan of pairs without their keys, if the values have them too. */
export function withSharedKeys(pairs: ColumnPlan): ColumnPlan {
  const [keys, rows] = pairs.children;
  if (keys?.type.kind !== "utf8" || keys.nullCount > 0 || rows?.nullCount !== 0) return pairs;
  const { count } = pairs;
  const hasKeys = (column: ColumnPlan) => {
    if (column.type.kind !== "utf8" || column.offsets?.[count] !== keys.offsets?.[count]) return false;
    const own = column.values;
    const expected = keys.values;
    for (let at = 0; at < count; at++) {
      if (own[at] !== expected[at]) return false;
    }
    return true;
  };
  if (hasKeys(rows)) return planStruct([""], [rows], count);
  const field = rows.type.kind === "struct" ? rows.type.fields[rows.children.findIndex(hasKeys)] : undefined;
  return field === undefined ? pairs : planStruct([sharedKeyName(field.name)], [rows], count);
}

/** Returns a batch as pairs. Where possible, its key column is a view of the column of the rows that has the keys. */
export function restoreKeys(batch: BatchView): BatchView {
  const { shape } = batch;
  if (shape.kind === "tuple") return batch;
  if (batch instanceof ColumnBatch && shape.kind === "object" && shape.fields.length === 1) {
    const name = shape.fields[0]!;
    const rows = batch.location.children[0]!;
    const rowShape = batch.shapeOf([name]);
    const field = rowShape.kind === "tuple" ? Number(name.slice(1)) : name.slice(1);
    const keys = name === "" ? rows : childOf(rowShape, rows, field);
    if (keys !== undefined) {
      const location = { ...batch.location, type: pairType(keys.type, rows.type), children: [keys, rows] };
      return new ColumnBatch(batch.rowCount, { kind: "tuple", width: 2 }, location, batch.decoder);
    }
  }
  const pairs = batch.rows().map((stored) => {
    if (Array.isArray(stored)) return stored as unknown[];
    const [name, row] = Object.entries(stored as object)[0] as [string, Record<string, unknown>];
    return [name === "" ? row : row[name.slice(1)], row];
  });
  const keys = pairs.map(([key]) => key);
  const rows = pairs.map(([, row]) => row);
  return new PairsBatch(keys, rows, batch.byteLength);
}
