import type { RDD } from "volley";
import { defineErrors, mapBatches } from "volley/extend";
import { ERROR_CODES } from "./error-codes.js";
// The declarations keep only this form of import, and need it for the library's members of `ErrorCode`.
import "./error-codes.js";
import { pack, subtract, sum } from "./tasks.js";

defineErrors(ERROR_CODES);

/** Computes the mean vector, and returns a function that subtracts it. */
export async function fitCenter<T>(rdd: RDD<T>, width: number, toVector: (row: T) => number[]) {
  const blocks = rdd.mapPartitions((rows) => pack(toVector, width, rows)).cache();
  try {
    const parts = await mapBatches(blocks, sum.bind(undefined, width), { name: "fitCenter" }).collect();
    const count = parts.reduce((total, part) => total + part.count, 0);
    const mean = Array.from(
      { length: width },
      (_, i) => parts.reduce((total, part) => total + part.sums[i]!, 0) / count,
    );
    return subtract.bind(undefined, mean);
  } finally {
    await blocks.unpersist();
  }
}
