/** Lets a source give a DataFrame the digits that the values of its rows cannot hold. */

import type { RDD } from "volley";
import { nodeOf } from "volley/internal";

const nodeToExactRows = new WeakMap<object, RDD<unknown>>();

/**
 * `exact` has the same rows and row type as `rdd`, except that a timestamp with digits below a millisecond is ISO 8601 text
 * instead of a rounded Date.
 */
export function declareExactRows(rdd: RDD<unknown>, exact: RDD<unknown>): void {
  nodeToExactRows.set(nodeOf(rdd), exact);
}

/** Returns `rdd` itself if its source has no exact rows, or if the program has asked to store the usual ones. */
export function exactRowsOf<T>(rdd: RDD<T>): RDD<T> {
  const isStored = rdd.getStorageLevel().name !== "NONE" || rdd.isCheckpointed;
  return (isStored ? undefined : (nodeToExactRows.get(nodeOf(rdd)) as RDD<T> | undefined)) ?? rdd;
}
