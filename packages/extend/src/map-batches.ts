import type { OperatorEmitter } from "@volley/engine/compiler/emit/operator-emitter.js";
import type { PartitionOperator } from "@volley/engine/compiler/operator.js";
import { defineOperator } from "@volley/engine/compiler/operator-registry.js";
import { CallSite } from "@volley/engine/lib/call-site.js";
import { sharedPartitions } from "@volley/engine/operators/narrow/zip-partitions.js";
import { requireAnyFunction, requireRdd, requireSameContext } from "@volley/engine/rdd/arguments.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import { baseOf, derive } from "@volley/engine/rdd/rdd-base.js";
import { type Batch, runBatches, runBatchesAsync, runBuffered } from "./task/batches.js";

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
}

interface Params {
  readonly f: unknown;
}

const COMMON = {
  label: "MapPartitionsRDD",
  shape: "partition",
  partitions: sharedPartitions,
  inputs: (node, partition) => node.inputs.map((_, input) => [{ input, partition }]),
} satisfies Partial<PartitionOperator<Params>>;

const syncOperator = defineOperator<Params, PartitionOperator<Params>>({
  ...COMMON,
  kind: "extend.mapBatches",
  bindings: ({ f }) => [f, runBatches, runBuffered],
  emit: (e, next) => e.iterate(callCode(e, e.binding(e.isAsync ? 2 : 1)), next),
});

const asyncOperator = defineOperator<Params, PartitionOperator<Params>>({
  ...COMMON,
  kind: "extend.mapBatchesAsync",
  async: true,
  bindings: ({ f }) => [f, runBatchesAsync],
  emit: (e, next) => e.iterate(callCode(e, e.binding(1)), next),
});

function callCode(e: OperatorEmitter<Params>, runner: string): string {
  const parents = e.node.inputs.map((_, input) => e.blockInput(input));
  return `${runner}(t, ${e.binding(0)}, [${parents.join(", ")}], ${e.partition()})`;
}

/**
 * Like `mapPartitions`, or `zipPartitions` for an array of parents, but `f` receives batches of rows. The typed arrays
 * in the rows of a cached parent are read-only views of the cached block instead of copies.
 *
 * @param f receives one iterable of batches per parent, then the partition index, and returns an iterable of rows
 * @throws UNEQUAL_PARTITIONS from the action, if the parents differ in their number of partitions
 * @example mapBatches(blocks, function* (batches) { for (const batch of batches) yield batch.rowCount; })
 */
export function mapBatches<const P extends Parents, U>(
  parents: P,
  f: (...parameters: [...BatchesOf<P>, partition: number]) => Iterable<U>,
  options: BatchOptions = {},
): RDD<U> {
  return apply(syncOperator.kind, parents, f, options.name ?? "mapBatches", options);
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
  return apply(asyncOperator.kind, parents, f, options.name ?? "mapBatchesAsync", options);
}

function apply<U>(kind: string, parents: Parents, f: unknown, name: string, options: BatchOptions): RDD<U> {
  const list = [parents].flat();
  const [first] = list;
  for (const parent of [first, ...list]) requireRdd(parent, name);
  requireSameContext(list, name);
  requireAnyFunction(f, name);
  const nodes = list.map((parent) => baseOf(parent).node);
  return derive(first, new CallSite(name), (make, { partitioner }) =>
    make(kind, nodes, { f }, options.preservesPartitioning === true ? { partitioner } : {}),
  );
}
