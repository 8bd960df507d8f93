/** Spark's functions that number the rows of a window, or read its other rows. */

import { checkOptions } from "volley/extend";
import { requireInteger } from "volley/internal";
import type { ColumnOrName } from "../column.js";
import { type Column, type Comparable, sparkFunction } from "../column.js";
import type { Row } from "../row-types.js";
import { flag, lit, ofValues } from "./general.js";

/**
 * Gives each row another BIGINT, from 0 and increasing with the order of the rows. All rows pass through one task. Every
 * action over unchanged input gives the same ids. Rows from a file or a sort keep their order, and those from `distinct`,
 * `groupBy`, a join or a window are sorted first.
 *
 * @example orders.withColumn("key", () => monotonicallyIncreasingId())
 */
export function monotonicallyIncreasingId(): Column<number> {
  return sparkFunction("monotonically_increasing_id", []);
}

/** Numbers the rows of a window partition from 1. Call `over` on the result. */
export function rowNumber(): Column<number> {
  return sparkFunction("row_number", []);
}

/** Ranks the rows of a window partition from 1, with gaps after ties. Call `over` on the result. */
export function rank(): Column<number> {
  return sparkFunction("rank", []);
}

/** Ranks the rows of a window partition from 1, without gaps. Call `over` on the result. */
export function denseRank(): Column<number> {
  return sparkFunction("dense_rank", []);
}

/** Returns the value `offset` rows earlier in the window partition, or else `fallback`. Call `over` on the result. */
export function lag<T = Row[string]>(column: ColumnOrName<T>, offset = 1, fallback?: Comparable<T>): Column<T | null> {
  return ofValues("lag", [column, offset, fallback]);
}

/** Returns the value `offset` rows later in the window partition, or else `fallback`. Call `over` on the result. */
export function lead<T = Row[string]>(column: ColumnOrName<T>, offset = 1, fallback?: Comparable<T>): Column<T | null> {
  return ofValues("lead", [column, offset, fallback]);
}

/**
 * Divides a window partition into `buckets` groups of nearly equal size, and numbers them from 1.
 *
 * @example ntile(4).over(Window.partitionBy(c.country).orderBy(c.total))
 */
export function ntile(buckets: number): Column<number> {
  requireInteger(buckets, "ntile", "the number of buckets", 1);
  return sparkFunction("ntile", [lit(buckets)]);
}

/**
 * Returns the fraction of the rows of a window partition that sort before the row or equal to it.
 *
 * @example cumeDist().over(Window.partitionBy(c.country).orderBy(c.total))
 */
export function cumeDist(): Column<number> {
  return sparkFunction("cume_dist", []);
}

/**
 * Returns `(rank - 1) / (rows - 1)` within a window partition, and 0 for its only row.
 *
 * @example percentRank().over(Window.partitionBy(c.country).orderBy(c.total))
 */
export function percentRank(): Column<number> {
  return sparkFunction("percent_rank", []);
}

/**
 * Returns the value at a position from 1 in the frame of a window, or null if the frame is shorter.
 *
 * @example nthValue(c.total, 2).over(Window.partitionBy(c.country).orderBy(c.total))
 */
export function nthValue<T = Row[string]>(
  column: ColumnOrName<T>,
  position: number,
  options: { readonly ignoreNulls?: boolean | undefined } = {},
): Column<T | null> {
  checkOptions(options, "nthValue", ["ignoreNulls"]);
  requireInteger(position, "nthValue", "the position", 1);
  return ofValues("nth_value", [column, position, flag(options.ignoreNulls ?? false, "nthValue", "ignoreNulls")]);
}
