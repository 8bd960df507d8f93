/** Functions that process the rows of a partition in batches. `volley/extend` exports them too. */

import { CallSite } from "../lib/call-sites/call-site.js";
import { type MapBatchesParams, mapBatchesAsyncOperator, mapBatchesOperator } from "../operators/narrow/map-batches.js";
import type { Batch } from "../runtime/partitions/batch-functions.js";
import { requireAnyFunction, requireRdd, requireSameContext } from "./arguments.js";
import type { RDD } from "./rdd.js";
import { baseOf, derive } from "./rdd-base.js";

type Parents = RDD<unknown> | readonly [RDD<unknown>, ...RDD<unknown>[]];

/** The leading parameters of a batch function: one iterable of batches per parent. */
export type BatchesOf<P, IsAsync extends boolean = false> = P extends readonly unknown[]
  ? { -readonly [K in keyof P]: BatchesOf<P[K], IsAsync>[0] }
  : P extends RDD<infer T>
    ? [batches: IsAsync extends true ? AsyncIterable<Batch<T>> : Iterable<Batch<T>>]
    : never;

/** The options of `mapBatches`, `mapBatchesAsync` and sources. */
export interface BatchOptions {
  /** The name that errors, plans and the web UI show for this step. Use the library method that the user called. */
  readonly name?: string | undefined;
  /** Keeps the first parent's partitioner. Set it only if every key stays in its partition. */
  readonly preservesPartitioning?: boolean | undefined;
  /** @internal See `MapBatchesParams`. */
  readonly rowFunctions?: MapBatchesParams["rowFunctions"];
}

/**
 * Like `mapPartitions`, or `zipPartitions` for an array of parents, but `f` receives batches of rows. The typed arrays
 * in the rows of a cached parent are read-only views of the cached block instead of copies.
 *
 * @param f receives one iterable of batches per parent, then the partition index, and returns an iterable of rows
 * @throws UNEQUAL_PARTITIONS from the action, if the parents differ in their number of partitions
 * @example mapBatches(numbers, function* (batches) { for (const batch of batches) yield batch.rowCount; })
 */
export function mapBatches<const P extends Parents, U>(
  parents: P,
  f: (...parameters: [...BatchesOf<P>, partition: number]) => Iterable<U>,
  options: BatchOptions = {},
): RDD<U> {
  return applyToBatches(mapBatchesOperator.kind, parents, { f }, options.name ?? "mapBatches", options);
}

/**
 * Like `mapBatches`, for a function that reads its batches with `for await` and returns an async iterable or a promise
 * of an iterable.
 *
 * @example mapBatchesAsync(rows, async function* (batches) { for await (const batch of batches) yield batch.rowCount; })
 */
export function mapBatchesAsync<const P extends Parents, U>(
  parents: P,
  f: (...parameters: [...BatchesOf<P, true>, partition: number]) => AsyncIterable<U> | PromiseLike<Iterable<U>>,
  options: BatchOptions = {},
): RDD<U> {
  return applyToBatches(
    mapBatchesAsyncOperator.kind,
    parents,
    { f, rowFunctions: options.rowFunctions },
    options.name ?? "mapBatchesAsync",
    options,
  );
}

export function applyToBatches<U>(
  kind: string,
  parents: Parents,
  params: MapBatchesParams,
  name: string,
  options: BatchOptions,
): RDD<U> {
  const list = [parents].flat();
  const [first] = list;
  for (const parent of [first, ...list]) requireRdd(parent, name);
  requireSameContext(list, name);
  requireAnyFunction(params.f, name);
  const nodes = list.map((parent) => baseOf(parent).node);
  return derive(first, new CallSite(name), (make, { partitioner }) =>
    make(kind, nodes, params, options.preservesPartitioning === true ? { partitioner } : {}),
  );
}
