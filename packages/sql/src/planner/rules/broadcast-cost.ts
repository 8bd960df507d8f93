/**
 * Decides whether every task of a join's large side should read all of its small side, or all of that side's keys.
 *
 * Costs are counted in bytes that pass through a shuffle. A broadcast is fetched and turned into a hash table once per
 * task, so it pays only if all those copies cost less than the shuffle that they avoid. Trino chooses in the same way.
 */

import type { PlannerInput } from "../context.js";
import { type Relation, type Stage, taskCount } from "../physical.js";

/** The measured or estimated size of some rows. */
export interface Size {
  readonly bytes: number;
  readonly rows: number;
  readonly isMeasured: boolean;
}

/** The other side of the join. */
export interface Receiver {
  readonly relation: Relation;
  /** The cost of the part of its shuffle that the broadcast avoids. */
  readonly savedBytes: number;
}

/** The cost of a byte in each copy. It is above 1 because the other side is an estimate, which is mostly too high. */
const COPY_COST = 2;
/** What it costs a task to write partitions at all, and others to fetch them. */
const TASK_COST_BYTES = 2 * 2 ** 20;
/** DuckDB's hash table keeps a hash, a pointer and up to two slots of its directory for each row. */
const TABLE_BYTES_PER_ROW = 32;
const ASSUMED_BYTES_PER_ROW = 16;

export function estimatedSize(bytes: number): Size {
  return { bytes, rows: bytes / ASSUMED_BYTES_PER_ROW, isMeasured: false };
}

export function sizeOfStage(stage: Stage, { measurements }: PlannerInput): Size {
  const measured = measurements.get(stage.id);
  if (measured === undefined) return estimatedSize(stage.estimatedBytes);
  return { bytes: measured.bytes, rows: measured.rows ?? measured.bytes / ASSUMED_BYTES_PER_ROW, isMeasured: true };
}

/** Returns the memory of the hash table of these rows. */
export function tableBytes({ bytes, rows }: Size): number {
  return bytes + rows * TABLE_BYTES_PER_ROW;
}

/** Returns the memory that the hash tables of broadcasts take in one task of a relation. */
export function broadcastMemory({ fragments }: Pick<Relation, "fragments">): number {
  const perFragment = fragments.map(({ inputs }) => inputs.reduce((sum, input) => sum + (input.tableBytes ?? 0), 0));
  return Math.max(0, ...perFragment);
}

/** A threshold that the user has set replaces both the comparison of costs and the limit on memory. */
export function paysToBroadcast(size: Size, { relation, savedBytes }: Receiver, { settings }: PlannerInput): boolean {
  const { autoBroadcastJoinThreshold, broadcastShare, slotMemory = Number.POSITIVE_INFINITY } = settings;
  if (broadcastShare === 0) return false;
  if (autoBroadcastJoinThreshold !== undefined) return size.bytes <= autoBroadcastJoinThreshold;
  if (broadcastMemory(relation) + tableBytes(size) > slotMemory * broadcastShare) return false;
  const tasks = taskCount(relation);
  const shuffleCost = size.bytes + savedBytes + tasks * TASK_COST_BYTES;
  return tasks * size.bytes * COPY_COST <= shuffleCost;
}

/** Returns the line of `explain()` that says from which sizes a join was chosen. */
export function describeSizes(small: Size, side: string, other: Relation): string {
  const own = `${side} side ${sizeText(small.bytes)} ${small.isMeasured ? "measured" : "estimated"}`;
  const tasks = taskCount(other);
  return `Sizes: ${own}, other side about ${sizeText(other.estimatedBytes)} in ${tasks} ${tasks === 1 ? "task" : "tasks"}`;
}

function sizeText(bytes: number): string {
  if (bytes < 2 ** 20) return `${Math.ceil(bytes / 2 ** 10)} KiB`;
  return `${(bytes / 2 ** 20).toLocaleString("en", { maximumFractionDigits: 1 })} MiB`;
}
