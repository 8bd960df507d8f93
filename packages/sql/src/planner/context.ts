import type { LogicalNode } from "../logical/nodes.js";
import type { Measurement, Relation, ScanSource, Stage } from "./physical.js";

export interface PlannerSettings {
  /** In bytes, or -1 to broadcast only where a join cannot be shuffled. Without it, the cost decides. */
  readonly autoBroadcastJoinThreshold: number | undefined;
  /** The share of `slotMemory` that the hash tables of the broadcasts in one task may take. */
  readonly broadcastShare: number;
  /** Set if the user has limited the bytes of a split. */
  readonly maxPartitionBytes: number | undefined;
  readonly shufflePartitions: number | undefined;
  /** The number of tasks that can run at the same time. */
  readonly slots: number;
  /** The memory limit of DuckDB in a slot, in bytes, once an executor has reported it. */
  readonly slotMemory?: number | undefined;
  /** Whether the optimization `skewJoin` is on. */
  readonly splitsSkew?: boolean;
}

/** Everything that a plan depends on, other than the query. */
export interface PlannerInput {
  readonly settings: PlannerSettings;
  /** By the id of the scan node. */
  readonly sources: ReadonlyMap<string, ScanSource>;
  /** By the id of the stage. Stages that have not finished are planned with estimates. */
  readonly measurements: ReadonlyMap<string, Measurement>;
  /** The aggregate calls, by column, whose states DuckDB turned out not to export for their argument types. */
  readonly withoutState?: ReadonlySet<string>;
  /** The sums, by column, of decimals so wide that a task's partial sum could overflow although the total does not. */
  readonly wideSums?: ReadonlySet<string>;
}

export interface PlanContext extends PlannerInput {
  /** Applies the rule for an operator. */
  plan(node: LogicalNode): Relation;
}

/** Each further slot starts a thread and a DuckDB, which fewer bytes do not pay for. */
const BYTES_PER_SLOT = 4 * 2 ** 20;
const MAX_BYTES_PER_PARTITION = 64 * 2 ** 20;
/** Partitions up to this size fit every slot that DuckDB can run in. */
export const MIN_BYTES_PER_PARTITION = 2 * 2 ** 20;
/** A hash table, with the buffers for reading and writing Parquet, takes several times the size of its plain values. */
export const MEMORY_PER_BYTE = 8;
/** Rows are shuffled a second time only if their partitions exceed the intended size by this factor. */
const OVERSIZE_TOLERANCE = 2;
const MAX_SHUFFLE_PARTITIONS = 2000;

/** Returns the measured size of a stage's output, or the estimate if it has not finished. */
export function sizeOf(stage: Stage, context: PlannerInput): number {
  return context.measurements.get(stage.id)?.bytes ?? stage.estimatedBytes;
}

/** Returns `bytes`, or the user's limit on a partition if that is lower. */
export function withinPartitionLimit(bytes: number, { settings }: PlannerInput): number {
  return Math.min(bytes, settings.maxPartitionBytes ?? bytes);
}

export function shufflePartitionsFor(bytes: number, input: PlannerInput): number {
  const { settings } = input;
  const byMemory = Math.max(
    MIN_BYTES_PER_PARTITION,
    (settings.slotMemory ?? Number.POSITIVE_INFINITY) / MEMORY_PER_BYTE,
  );
  const bySize = Math.min(Math.ceil(bytes / Math.min(byMemory, MAX_BYTES_PER_PARTITION)), MAX_SHUFFLE_PARTITIONS);
  // A single task would do without the further shuffles that bound its memory.
  const worthwhile = Math.max(2, Math.ceil(bytes / withinPartitionLimit(BYTES_PER_SLOT, input)));
  return settings.shufflePartitions ?? Math.max(Math.min(settings.slots, worthwhile), bySize);
}

/** Whether `bytes` need many more partitions than `count`. A number that the user has chosen is never too small. */
export function needsMorePartitions(bytes: number, count: number, { settings, ...context }: PlannerInput): boolean {
  if (settings.shufflePartitions !== undefined) return false;
  return shufflePartitionsFor(bytes, { ...context, settings: { ...settings, slots: 1 } }) > count * OVERSIZE_TOLERANCE;
}
