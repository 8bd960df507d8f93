import { VolleyError } from "volley";
import type { Batch } from "volley/extend";

/** Packs a partition's vectors into blocks of up to 4,096. `toVector` is the user's function. */
export function* pack<T>(toVector: (row: T) => number[], width: number, rows: Iterable<T>) {
  let values: number[] = [];
  for (const row of rows) {
    const vector = toVector(row);
    if (vector.length !== width)
      throw new VolleyError("VECTOR_LENGTH", `expected ${width} elements, but found ${vector.length}`);
    if (values.push(...vector) < 4096 * width) continue;
    yield { values: Float64Array.from(values) };
    values = [];
  }
  if (values.length > 0) yield { values: Float64Array.from(values) };
}

/** Sums the vectors of a partition. `values` is a view of the cached block. */
export function sum(width: number, batches: Iterable<Batch<{ values: Float64Array }>>) {
  const sums = new Array<number>(width).fill(0);
  let count = 0;
  for (const batch of batches) {
    for (const { values } of batch.rows()) {
      for (let i = 0; i < values.length; i++) sums[i % width]! += values[i]!;
      count += values.length / width;
    }
  }
  return [{ sums, count }];
}

export function subtract(mean: readonly number[], vector: readonly number[]): number[] {
  return vector.map((value, i) => value - mean[i]!);
}
