import { discardAccumulatorUpdates } from "volley/internal";

/** Passes on the rows of a sample. The query computes them again, and only then adds to accumulators. */
export function uncounted<T>(rows: Iterable<T>): Iterable<T> {
  discardAccumulatorUpdates();
  return rows;
}
