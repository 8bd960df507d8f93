/** Tracks the row types of a block. There is usually only one. */

import { type ColumnType, cloneType, mergeTypes, widenNulls } from "../column-type.js";
import { isSparse } from "./cell-budget.js";

/** Maximum number of row types per block. Rows of further types are written as kind `any`. */
const TYPES_MAX = 8;

export class BlockTypes {
  readonly all: ColumnType[] = [];

  /** Whether `type` is one of the block's row types or can be added as one. */
  takes(type: ColumnType): boolean {
    if (!hasEncodableNames(type)) return false;
    return this.all.length < TYPES_MAX || this.all.some((one) => one.kind !== "any" && mergeDensely(one, type) === one);
  }

  /**
   * Returns the index of the row type to write a batch as. Prefers an existing type that can hold the batch, then a
   * widened copy of an existing type, then the batch's own type.
   */
  indexFor(type: ColumnType): number {
    let wider: ColumnType | undefined;
    for (const [index, one] of this.all.entries()) {
      if (one.kind === "any" && type.kind !== "any") continue; // would lose the columnar layout
      const merged = mergeDensely(one, type);
      if (merged === one) {
        widenNulls(one, type);
        return index;
      }
      wider ??= merged === undefined || merged.kind === "any" ? undefined : merged;
    }
    const own = cloneType(wider ?? type);
    // Parts of a widened type that come from the existing type have only that type's nullability.
    widenNulls(own, type);
    this.all.push(own);
    return this.all.length - 1;
  }
}

/** Like `mergeTypes`, but does not write a column of nulls as a wide struct or vector, whose cells would all be empty. */
function mergeDensely(known: ColumnType, type: ColumnType): ColumnType | undefined {
  const merged = mergeTypes(known, type);
  return merged === undefined || isSparse(cellsPerRow(merged), cellsPerRow(type)) ? undefined : merged;
}

function cellsPerRow(type: ColumnType): number {
  if (type.kind === "struct") return type.fields.reduce((cells, field) => cells + cellsPerRow(field.type), 1);
  return type.kind === "vector" ? (type.width ?? 1) : 1;
}

const LONE_SURROGATE = /\p{Surrogate}/u;

/** Arrow stores the names of fields as UTF-8, which has no lone surrogates. */
function hasEncodableNames(type: ColumnType): boolean {
  if (type.kind === "list") return hasEncodableNames(type.item);
  if (type.kind !== "struct") return true;
  return type.fields.every((field) => !LONE_SURROGATE.test(field.name) && hasEncodableNames(field.type));
}
