import type { OperatorEmitter } from "@volley/engine/compiler/emit/operator-emitter.js";
import type { EmitNext, ExchangeOperator, PartitionOperator } from "@volley/engine/compiler/operator.js";
import { PARTITION_FUNCTION_FACTS, ROW_FACTS, SHUFFLE_FACTS } from "@volley/engine/compiler/operator-facts.js";
import { defineOperator } from "@volley/engine/compiler/operator-registry.js";
import { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { LateHashPartitioner } from "@volley/engine/lineage/late-hash-partitioner.js";
import type { NodeFactory, RddNode } from "@volley/engine/lineage/node.js";
import { HashPartitioner } from "@volley/engine/lineage/partitioner.js";
import { count } from "@volley/engine/operators/actions/count.js";
import { preparePartitioning } from "@volley/engine/operators/shuffle/partitioning.js";
import { requirePartitions, requireRdd } from "@volley/engine/rdd/arguments.js";
import { hashPartitionerFor } from "@volley/engine/rdd/default-partitioner.js";
import type { BatchOptions } from "@volley/engine/rdd/map-batches.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import { baseOf, derive } from "@volley/engine/rdd/rdd-base.js";
import type { ActionOptions } from "@volley/engine/rdd/rdd-context.js";
import { checkPartition } from "./task/shuffle.js";

/** The result of `shuffleBlocks`. */
export interface BlockShuffle<T> {
  /**
   * The blocks of each reduce partition, ordered by map partition and then as they were written. Their typed arrays are
   * read-only views of the fetched data.
   */
  readonly rdd: RDD<T>;
  /**
   * Runs the map stage unless its output already exists, and resolves with the serialized size of each reduce partition
   * in bytes. The size is 0 exactly if the partition has no blocks. Later jobs on `rdd` reuse the map output.
   */
  runMapStage(options?: ActionOptions): Promise<number[]>;
  /** @internal Returns an RDD with one partition per slice. Several slices may read the same blocks. */
  slices(slices: readonly ShuffleSlice[]): RDD<T>;
}

/** @internal A reduce partition, or those of its blocks that the map partitions [from, until) have written. */
export interface ShuffleSlice {
  readonly partition: number;
  readonly mapRange?: readonly [from: number, until: number] | undefined;
}

interface Params {
  /** Only its number of partitions is used. */
  readonly partitioner: HashPartitioner;
}

const exchangeOperator = defineOperator<Params, ExchangeOperator<Params>>({
  kind: "extend.shuffleBlocks",
  label: "ShuffledRDD",
  shape: "exchange",
  facts: { ...SHUFFLE_FACTS, partitionCount: "default" },
  bindings: () => [checkPartition],
  lateBindings: (node) => [node.params.partitioner.numPartitions],
  prepare: preparePartitioning,
  codeParams: () => undefined,
  partitions: (node) => node.params.partitioner.numPartitions,
  emitWrite(e) {
    const writer = e.let("writer");
    e.w.line(`${writer} = t.shuffle.segmentWriter(${e.late(0)});`);
    return {
      row(row) {
        const [partition, block] = e.pair(row).map((part) => e.code(part));
        e.mark();
        e.w.line(`${writer}.push(${e.binding(0)}(${partition}, ${e.late(0)}), ${block});`);
      },
      end: () => `${writer}.finish()`,
    };
  },
  emitRead: (e, next) => emitBlocks(e, e.taskInput(), next),
});

function emitBlocks<P>(e: OperatorEmitter<P>, input: string, next: EmitNext): void {
  const batch = e.fresh("batch");
  e.w.block(`for (const ${batch} of t.shuffle.segments(${input}, true))`, () => e.iterate(`${batch}.rows()`, next));
}

interface SlicesParams {
  readonly slices: readonly ShuffleSlice[];
}

/** Its parent is the exchange, on which it depends without running that operator's code. */
const slicesOperator = defineOperator<SlicesParams, PartitionOperator<SlicesParams>>({
  kind: "extend.readSlices",
  label: "ShuffledRDD",
  shape: "partition",
  facts: { ...PARTITION_FUNCTION_FACTS, partitionsFrom: "mixed" },
  codeParams: () => undefined,
  partitions: ({ params }) => params.slices.length,
  inputs: ({ params }, index) => [[{ input: 0, partition: params.slices[index]!.partition }]],
  lateBindings: ({ params, inputs }) => [
    params.slices.map((slice) => ({ kind: "shuffle", shuffleId: inputs[0]!.id, ...slice })),
  ],
  emit(e, next) {
    e.input(0);
    emitBlocks(e, `${e.late(0)}[${e.partition()}]`, next);
  },
});

/** Separates the public RDD from the exchange, so that caching that RDD does not hide the shuffle from `runMapStage`. */
const readOperator = defineOperator<object>({
  kind: "extend.readBlocks",
  label: "MapPartitionsRDD",
  shape: "row",
  facts: ROW_FACTS,
  lower: (_, row) => row,
});

/** Depends on its parent without reading it, so a job on this node runs only the stages before it. */
const awaitOperator = defineOperator<object, PartitionOperator<object>>({
  kind: "extend.awaitMapStage",
  label: "MapPartitionsRDD",
  shape: "partition",
  facts: PARTITION_FUNCTION_FACTS,
  emit: (e) => void e.input(0),
});

/** Returns a node whose job runs only the map stages that `node` reads. */
export function awaitMapStage(make: NodeFactory, node: RddNode): RddNode {
  return make(awaitOperator.kind, [node], {});
}

/**
 * Sends each block to the partition that is paired with it, without hashing, sorting or combining. A block is any row,
 * typically a `Uint8Array` or an object of typed arrays. Lineage, checksums, spilling and retries work as in every
 * shuffle.
 *
 * @param numPartitions a number, or the result of `defaultHashPartitioner` if the number is not known yet
 * @throws INVALID_PARTITIONER from the action, for a partition outside 0 to `numPartitions - 1`
 * @example const sizes = await shuffleBlocks(vc.parallelize([[1, new Uint8Array(8)]]), 2).runMapStage()
 * @see Spark's SparkContext.submitMapStage
 */
export function shuffleBlocks<T>(
  blocks: RDD<readonly [partition: number, block: T]>,
  numPartitions: number | HashPartitioner,
  { name = "shuffleBlocks" }: Pick<BatchOptions, "name"> = {},
): BlockShuffle<T> {
  requireRdd(blocks, name);
  if (!(numPartitions instanceof HashPartitioner)) requirePartitions(numPartitions, name);
  const partitioner = typeof numPartitions === "number" ? new HashPartitioner(numPartitions) : numPartitions;
  const site = new CallSite(name);
  const shuffled = derive(blocks, site, (make, parent) => make(exchangeOperator.kind, [parent], { partitioner }));
  return {
    rdd: derive(shuffled, site, (make, parent) => make(readOperator.kind, [parent], {})),
    slices: (slices) => derive(shuffled, site, (make, parent) => make(slicesOperator.kind, [parent], { slices })),
    async runMapStage(options) {
      const { services, node: exchange } = baseOf(shuffled);
      const node = awaitMapStage(services.lineage.nodeFactoryAt(site), exchange);
      // An executor may be lost between the end of the job and the lookup, in which case the stage must run again.
      for (;;) {
        await services.jobs.runJob({
          node,
          sink: count(),
          partitions: [0],
          site,
          options,
          purpose: `writing shuffle ${exchange.id}`,
        });
        const sizes = services.plans.shuffleSizes(exchange.id, partitioner.numPartitions);
        if (sizes !== undefined) return sizes;
      }
    },
  };
}

/**
 * Returns a hash partitioner with as many partitions as `rdd`, and at least one. If `rdd` reads files, that number is
 * determined by the first job that shuffles with the partitioner. Tasks get it from `mapWithNumPartitions`.
 *
 * @example const partitioner = defaultHashPartitioner(lines); shuffleBlocks(blocks, partitioner)
 */
export function defaultHashPartitioner<T>(rdd: RDD<T>): HashPartitioner {
  requireRdd(rdd, "defaultHashPartitioner");
  const partitioner = hashPartitionerFor([baseOf(rdd)]);
  if (!(partitioner instanceof LateHashPartitioner)) return new HashPartitioner(Math.max(1, partitioner.numPartitions));
  partitioner.requireOnePartition();
  return partitioner;
}
