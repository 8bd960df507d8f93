import type { UsedParts } from "@volley/engine/columnar/used-parts.js";
import type { PieceLayout } from "@volley/engine/compiler/file-pieces.js";
import type { SourceOperator } from "@volley/engine/compiler/operator.js";
import { REPEATABLE_SOURCE_FACTS } from "@volley/engine/compiler/operator-facts.js";
import { declareFactsOf, defineOperator } from "@volley/engine/compiler/operator-registry.js";
import { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import type { Parallelism } from "@volley/engine/lib/files/default-splits.js";
import { mapBatchesOperator } from "@volley/engine/operators/narrow/map-batches.js";
import { requireAnyFunction, throwInvalid } from "@volley/engine/rdd/arguments.js";
import { applyToBatches, type BatchOptions, mapBatchesAsync } from "@volley/engine/rdd/map-batches.js";
import { RDD } from "@volley/engine/rdd/rdd.js";
import { baseOf } from "@volley/engine/rdd/rdd-base.js";
import type { ActionOptions, ContextOfRdds } from "@volley/engine/rdd/rdd-context.js";
import { declareFacts } from "./declare-facts.js";
import { type Planner, plannerOf } from "./planner.js";
import { servicesOf } from "./services-of.js";
import { readSplit, readSplitAsync } from "./task/splits.js";

/**
 * The descriptions of a source's partitions, such as byte ranges or key ranges. They are serialized like rows. A
 * function is called on the driver when an action first needs the splits, and its result is retained.
 */
export type Splits<S> = readonly S[] | ((planner: Planner) => readonly S[] | PromiseLike<readonly S[]>);

const READER_FACTS = { yields: "newRows" } as const;

/** @internal */
export interface SplitsOfFiles<S> extends PieceLayout<S> {
  /** Scans the files of some splits, and returns the splits that can be read. */
  readonly align?: ((planner: Planner, splits: readonly S[]) => Promise<readonly S[]>) | undefined;
}

interface Params {
  readonly splits: readonly unknown[] | ((planner: Planner, parallelism: Parallelism) => unknown);
  readonly files: SplitsOfFiles<unknown> | undefined;
  readonly parallelism: Parallelism;
}

/** A source with one split per partition, so that each task fetches only its own. */
const splitsOperator = defineOperator<Params, SourceOperator<Params>>({
  kind: "extend.splits",
  label: "SplitsRDD",
  shape: "source",
  facts: REPEATABLE_SOURCE_FACTS,
  countsAtRunTime: true,
  codeParams: () => undefined,
  async prepare(node, tools) {
    const { splits, files, parallelism } = node.params;
    const given = typeof splits === "function" ? await splits(plannerOf(tools), parallelism) : splits;
    if (!Array.isArray(given)) throwInvalid(`${node.site}: the splits must be an array`);
    const list = (await files?.align?.(plannerOf(tools), given)) ?? given;
    tools.putSource(
      node,
      list.map((split) => [split]),
    );
    return [...list];
  },
  partitions: (node, metadata) => metadata.prepared<unknown[]>(node).length,
  withParallelism: (params, parallelism) => params.files && { ...params, parallelism },
  pieceReader(params) {
    if (params.files === undefined) return undefined;
    const { align, ...files } = params.files;
    const scan = align && {
      without: { ...params, files },
      of: (splits: readonly unknown[]) => ({ ...params, splits }),
    };
    return { ...files, scan, withSplits: (splits) => ({ ...params, files, splits }) };
  },
  givenSplits: ({ splits }) => (typeof splits === "function" ? undefined : splits),
  input: (node, partition) => ({ kind: "block", block: { kind: "source", rddId: node.id, partition } }),
  emit: (e) => e.scanBatches(`t.blocks.splitBatches(${e.taskInput()})`),
});

/**
 * Creates an RDD with one partition per split, whose rows a task produces by calling `read`. A retry calls `read`
 * again, so it should return the same rows for the same split. Rows may be read ahead, so `read` must not reuse or close them.
 *
 * With `prunesFields`, `read` also receives the names of the only fields of the rows that the job reads, if they are
 * known. It may then leave out the other fields. `parts` describes the same for nested objects and lists.
 *
 * @example createSource(vc, [[0, 10], [10, 20]], function* ([from, to]) { for (let i = from; i < to; i++) yield i; })
 */
export function createSource<S, T>(
  context: ContextOfRdds,
  splits: Splits<S>,
  read: (split: S, partition: number, fields?: readonly string[], parts?: UsedParts) => Iterable<T>,
  {
    name = "createSource",
    prunesFields,
    ...internal
  }: Pick<BatchOptions, "name"> & {
    readonly prunesFields?: boolean | undefined;
    /**
     * The splits name the files and ranges that they read, so `durable` can compare them between applications. The
     * function that returns them gets the `Parallelism` to split them for, as a second argument.
     *
     * @internal
     */
    readonly files?: SplitsOfFiles<S>;
    /**
     * Reading a split again has no side effects, and gives the same rows or fails.
     *
     * @internal
     */
    readonly isRepeatable?: boolean;
  } = {},
): RDD<T> {
  requireAnyFunction(read, name);
  const f = (readSplit<S, Iterable<T>>).bind(undefined, read);
  const source = splitsRdd(context, splits, name, internal.files as Params["files"]);
  const rows: RDD<T> = applyToBatches(mapBatchesOperator.kind, source, { f, prunesFields }, name, {});
  const ignoresIndex = internal.files !== undefined;
  declareFactsOf(baseOf(rows).node, { ...READER_FACTS, isRepeatable: internal.isRepeatable, ignoresIndex });
  return rows;
}

/**
 * Like `createSource`, for a reader that returns an async iterable or a promise of an iterable.
 *
 * @example createSourceAsync(vc, () => listPages(), async (url) => (await fetch(url)).json())
 */
export function createSourceAsync<S, T>(
  context: ContextOfRdds,
  splits: Splits<S>,
  read: (split: S, partition: number) => AsyncIterable<T> | PromiseLike<Iterable<T>>,
  { name = "createSourceAsync" }: Pick<BatchOptions, "name"> = {},
): RDD<T> {
  requireAnyFunction(read, name);
  const f = (readSplitAsync<S, unknown>).bind(undefined, read);
  return declareFacts(mapBatchesAsync(splitsRdd(context, splits, name), f as never, { name }), READER_FACTS);
}

/**
 * Returns the splits of the source that `rdd` is computed from without a shuffle, with one entry for each partition.
 *
 * @internal
 */
export async function splitsOfRdd(rdd: RDD<unknown>, options?: ActionOptions): Promise<readonly unknown[]> {
  const { services, node } = baseOf(rdd);
  let source = node;
  for (let [input] = source.inputs; input !== undefined; [input] = source.inputs) source = input;
  await services.plans.numPartitions(source, options);
  return services.plans.splitsOf(source);
}

function splitsRdd(
  context: ContextOfRdds,
  splits: Params["splits"],
  name: string,
  files?: Params["files"],
): RDD<unknown> {
  if (typeof splits !== "function" && !Array.isArray(splits))
    throwInvalid(`${name}: the splits must be an array or a function that returns one`);
  const services = servicesOf(context, name);
  services.assertRunning();
  const { parallelism } = services;
  const params: Params = { splits: typeof splits === "function" ? splits : [...splits], files, parallelism };
  return new RDD(services, services.lineage.nodeFactoryAt(new CallSite(name))(splitsOperator.kind, [], params));
}
