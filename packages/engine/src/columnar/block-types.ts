/** The types that the rows of a block have: one, as a rule. */

import { type ColumnType, mergeTypes, ownType, widenNulls } from "./column-type.js";

/** Row types of one block; rows of more kinds than this are written as kind any. */
const TYPES_MAX = 8;

export class BlockTypes {
  readonly all: ColumnType[] = [];

  /** Whether it is one of the block's row types, or may become one. */
  takes(type: ColumnType): boolean {
    if (!hasEncodableNames(type)) return false;
    return this.all.length < TYPES_MAX || this.all.some((one) => one.kind !== "any" && mergeTypes(one, type) === one);
  }

  /** The index of the row type to write a batch as: one that can hold it, else a wider one than a present one, else its own. */
  indexFor(type: ColumnType): number {
    let wider: ColumnType | undefined;
    for (const [index, one] of this.all.entries()) {
      if (one.kind === "any" && type.kind !== "any") continue; // that would be a loss of columns
      const merged = mergeTypes(one, type);
      if (merged === one) {
        widenNulls(one, type);
        return index;
      }
      wider ??= merged === undefined || merged.kind === "any" ? undefined : merged;
    }
    const own = ownType(wider ?? type);
    // What a wider type has of the present one knows that one's nulls only.
    widenNulls(own, type);
    this.all.push(own);
    return this.all.length - 1;
  }
}

const LONE_SURROGATE = /\p{Surrogate}/u;

/** Arrow stores the names of fields as UTF-8, which has no lone surrogates. */
function hasEncodableNames(type: ColumnType): boolean {
  if (type.kind === "list") return hasEncodableNames(type.item);
  if (type.kind !== "struct") return true;
  return type.fields.every((field) => !LONE_SURROGATE.test(field.name) && hasEncodableNames(field.type));
}
