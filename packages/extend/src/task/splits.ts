/** The task side of `createSource` and `createSourceAsync`. */

import type { UsedParts } from "@volley/engine/columnar/used-parts.js";
import type { Batch } from "@volley/engine/runtime/partitions/batch-functions.js";
import { runningTaskIo } from "@volley/engine/runtime/task/task-context.js";

type Reader<S, R> = (split: S, partition: number, fields?: readonly string[], parts?: UsedParts) => R;

/** Each partition of the parent holds exactly one row, its split. */
export function readSplit<S, R>(
  read: Reader<S, R>,
  [batch]: Iterable<Batch<S>>,
  partition: number,
  fields?: readonly string[],
  parts?: UsedParts,
): R {
  return countRows(read(batch!.rows()[0] as S, partition, fields, parts)) as R;
}

export async function readSplitAsync<S, R>(read: Reader<S, R>, batches: AsyncIterable<Batch<S>>, partition: number) {
  const all: Batch<S>[] = [];
  for await (const batch of batches) all.push(batch);
  return countRows(await read(all[0]!.rows()[0] as S, partition));
}

/** Adds the rows to the metric `rowsRead` as they are consumed. Other values are left for the caller to reject. */
function countRows(rows: unknown): unknown {
  const metrics = runningTaskIo()?.metrics;
  if (metrics === undefined || typeof rows !== "object" || rows === null) return rows;
  // Plain iterators cost less per row than another generator.
  if (Symbol.iterator in rows) {
    const iterator = (rows as Iterable<unknown>)[Symbol.iterator]();
    // V8 inlines this function into the loop of the stage, and then allocates no result.
    const next = () => {
      const result = iterator.next();
      if (!result.done) metrics.rowsRead++;
      return result;
    };
    return { [Symbol.iterator]: () => ({ next, return: iterator.return?.bind(iterator) }) };
  }
  if (!(Symbol.asyncIterator in rows)) return rows;
  const iterator = (rows as AsyncIterable<unknown>)[Symbol.asyncIterator]();
  const next = async () => {
    const result = await iterator.next();
    if (!result.done) metrics.rowsRead++;
    return result;
  };
  return { [Symbol.asyncIterator]: () => ({ next, return: iterator.return?.bind(iterator) }) };
}
