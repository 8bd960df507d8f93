/**
 * Chooses between a join in place, a broadcast join and a shuffle join.
 *
 * The side that is expected to be smaller is computed first, and its measured size decides. Until it has finished, the
 * plan above it is provisional (see `measuredStages`).
 */

import type { ShuffleSlice } from "volley/internal";
import type { JoinKey, JoinNode, LogicalNode } from "../../logical/nodes.js";
import { needsMorePartitions, type PlanContext, shufflePartitionsFor } from "../context.js";
import {
  afterStages,
  fallbackStep,
  gather,
  gatherStage,
  hashStage,
  REPEATABLE_BYTES,
  readStage,
  shuffleToFit,
  store,
} from "../exchanges.js";
import { dependenciesOf, type Relation, type Stage, taskCount } from "../physical.js";
import { inOneTask, isHashedBy, isSingle, wrap } from "../relations.js";
import { readSlices, shuffleMeasurement, slicesOf, storedInput } from "../skew.js";
import {
  describeSizes,
  estimatedSize,
  paysToBroadcast,
  type Receiver,
  sizeOfStage,
  tableBytes,
} from "./broadcast-cost.js";
import { dropUnmatched } from "./drop-unmatched.js";
import { joinRelations, keptByMatching, opposite, type Side, type Sides } from "./join-operator.js";
import { withKeyFilters } from "./key-filters.js";

/** The second side is measured only if it would be broadcast at this fraction of its estimate. */
const ESTIMATE_TOLERANCE = 8;
/** A side that is estimated at up to this size is computed without waiting for the estimate of the other side. */
const SMALL_SIDE_BYTES = 16 * 2 ** 20;
/** What one more stage costs, however small it is, counted as bytes of a shuffle. */
const STAGE_COST_BYTES = 16 * 2 ** 20;

export function planJoin(node: JoinNode, context: PlanContext): Relation {
  const sides = { left: context.plan(node.left), right: context.plan(node.right) };
  if (isSingle(sides.left) && isSingle(sides.right)) return joinInOneTask(node, sides);
  if (!canShuffle(node)) return joinWithoutShuffle(node, sides, context);
  if (areCoPartitioned(node, sides)) return joinRelations(node, sides, { name: "Join" });
  if (context.settings.autoBroadcastJoinThreshold === -1) return shuffleJoin(node, sides, context);
  return joinBySize(node, sides, node.buildSide, context);
}

/** A small table is scanned twice, so that its keys can skip parts of the other side. */
function joinInOneTask(node: JoinNode, sides: Sides): Relation {
  const small = sides[node.buildSide];
  const other = opposite(node.buildSide);
  const dropsUnmatched = node.type === "inner" || node.type === "semi";
  const isWorthIt = small.estimatedBytes <= REPEATABLE_BYTES && sides[other].estimatedBytes > REPEATABLE_BYTES;
  const large =
    dropsUnmatched && isWorthIt && isStable(node[node.buildSide])
      ? withKeyFilters(node, other, sides[other], small)
      : sides[other];
  const joined = joinRelations(node, { ...sides, [other]: large }, { name: "Join" });
  if (!isRepeatableJoin(node, sides)) return joined;
  const table = dropsUnmatched ? keptByMatching(sides[other], small).table : undefined;
  return { ...joined, table, repeatable: true };
}

/** Whether the join combines two tiny tables, such as countries and continents. */
function isRepeatableJoin(node: JoinNode, { left, right }: Sides): boolean {
  const areTables = isStable(node.left) && isStable(node.right) && left.repeatable && right.repeatable;
  if (left.table === undefined || right.table === undefined) return false;
  // Every row may match every other.
  const maxBytes = left.estimatedBytes * right.table.rows + right.estimatedBytes * left.table.rows;
  const hasOneResult = !node.asOf && !node.conditions.some(({ volatile }) => volatile);
  return areTables && maxBytes <= REPEATABLE_BYTES && hasOneResult;
}

/** Whether an operator only filters and projects a table or a constant, with the same result each time. */
function isStable(node: LogicalNode): boolean {
  if (node.kind === "filter") return !node.conditions.some(({ volatile }) => volatile) && isStable(node.input);
  if (node.kind === "project")
    return !node.computed.some(({ expression }) => expression.volatile) && isStable(node.input);
  return node.kind === "scan" || (node.kind === "opaque" && node.isStable === true);
}

/** A mark join returns NULL for a row without a match if any right key is NULL, which one partition cannot know. */
function canShuffle({ type, keys, conditions }: JoinNode): boolean {
  if (type === "mark" && (conditions.length > 0 || !keys.every(({ nullSafe }) => nullSafe))) return false;
  return keys.length > 0;
}

/** A side cannot be broadcast if the result has its unmatched rows, or has each of its rows at most once. */
function canBroadcast({ type, asOf }: JoinNode, side: Side): boolean {
  if (side === "right") return type !== "right" && type !== "full";
  return !asOf && (type === "inner" || type === "right");
}

function joinWithoutShuffle(node: JoinNode, sides: Sides, context: PlanContext): Relation {
  const side = [node.buildSide, opposite(node.buildSide)].find((candidate) => canBroadcast(node, candidate));
  if (side === undefined) {
    const gathered = { left: gather(sides.left, context), right: gather(sides.right, context) };
    const joined = joinRelations(node, gathered, { name: "Join" });
    return wrap(joined, fallbackStep(`a ${node.type} join without an equality`), (from) => `SELECT * FROM ${from}`);
  }
  const whole = repeated(sides[side], REPEATABLE_BYTES) ?? readStage(gatherStage(sides[side]), context, { all: true });
  return broadcastJoin(node, sides, side, whole);
}

function joinBySize(node: JoinNode, sides: Sides, side: Side, context: PlanContext): Relation {
  const other = opposite(side);
  const maxRepeated = Math.min(context.settings.autoBroadcastJoinThreshold ?? REPEATABLE_BYTES, REPEATABLE_BYTES);
  const tiny = canBroadcast(node, side) ? repeated(sides[side], maxRepeated) : undefined;
  if (tiny !== undefined) {
    const reason = describeSizes(estimatedSize(tiny.estimatedBytes), side, sides[other]);
    return broadcastJoin(node, sides, side, tiny, reason);
  }

  const { stage, relation } = measure(node, sides, side, context);
  const next = { ...sides, [side]: relation, [other]: afterStages(sides[other], [stage]) };
  const size = sizeOfStage(stage, context);
  const reason = describeSizes(size, side, sides[other]);
  if (canBroadcast(node, side) && paysToBroadcast(size, receiver(node, next, other), context)) {
    const whole = readStage(stage, context, { all: true, tableBytes: tableBytes(size) });
    return broadcastJoin(node, next, side, whole, reason);
  }

  const isPartitioned = partitionKeys(node, next[other], other) !== undefined;
  const reduced = isPartitioned ? next[other] : dropUnmatched(node, other, next[other], stage, context);
  const hoped = estimatedSize(next[other].estimatedBytes / (reduced === next[other] ? ESTIMATE_TOLERANCE : 1));
  const otherMayBeSmall = canBroadcast(node, other) && paysToBroadcast(hoped, receiver(node, next, side), context);
  if (side === node.buildSide && otherMayBeSmall) return joinBySize(node, next, other, context);
  return shuffleJoin(node, { ...next, [other]: reduced }, context, reason);
}

function receiver(node: JoinNode, sides: Sides, side: Side): Receiver {
  const relation = sides[side];
  const isPartitioned = partitionKeys(node, relation, side) !== undefined;
  return { relation, savedBytes: STAGE_COST_BYTES + (isPartitioned ? 0 : relation.estimatedBytes) };
}

/** Ends a side in a stage. A side that is likely to be shuffled is partitioned at once, so that it is written once. */
function measure(node: JoinNode, sides: Sides, side: Side, context: PlanContext): { stage: Stage; relation: Relation } {
  const { estimatedBytes, hashedBy } = sides[side];
  const stored = (relation: Relation) => {
    const stage = store(relation);
    return { stage, relation: readStage(stage, context, { hashedBy }) };
  };
  const smallBytes = context.settings.autoBroadcastJoinThreshold ?? SMALL_SIDE_BYTES;
  if (canBroadcast(node, side) && estimatedBytes <= smallBytes) return stored(sides[side]);
  if (partitionKeys(node, sides[side], side) !== undefined) return stored(sides[side]);

  // The rest depends on the estimate of the other side, and a stage must not change once it has started.
  const relation = afterStages(sides[side], dependenciesOf(sides[opposite(side)]));
  const large = receiver(node, sides, opposite(side));
  if (canBroadcast(node, side) && paysToBroadcast(estimatedSize(estimatedBytes), large, context))
    return stored(relation);
  const { keys, count } = choosePartitioning(node, sides, context);
  const columns = keys.map((key) => key[side]);
  const stage = hashStage(relation, columns, count, { spreadIfNull: spreadKeys(node, side, context) });
  return { stage, relation: readStage(stage, context, { hashedBy: columns.map((column) => [column]) }) };
}

/** Returns a relation that every task evaluates in full, if the side is repeatable and has at most `maxBytes`. */
function repeated(relation: Relation, maxBytes: number): Relation | undefined {
  return relation.repeatable && relation.estimatedBytes <= maxBytes ? inOneTask(relation) : undefined;
}

function broadcastJoin(node: JoinNode, sides: Sides, side: Side, whole: Relation, reason?: string): Relation {
  const other = opposite(side);
  const dropsUnmatched = node.type === "inner" || node.type === "semi";
  const large = dropsUnmatched ? keptByMatching(withKeyFilters(node, other, sides[other], whole), whole) : sides[other];
  const strategy = { name: "BroadcastJoin", broadcast: side, reason } as const;
  return joinRelations(node, { ...sides, [side]: whole, [other]: large }, strategy);
}

function shuffleJoin(node: JoinNode, sides: Sides, context: PlanContext, reason?: string): Relation {
  const { keys, count } = choosePartitioning(node, sides, context);
  const inputs = (["left", "right"] as const).map((side) => ({
    relation: sides[side],
    keys: keys.map((key) => key[side]),
    spreadIfNull: spreadKeys(node, side, context),
  }));
  const [left, right] = shuffleToFit(inputs, context, { count }) as [Relation, Relation];
  return joinRelations(node, splitSkewedPartitions(node, { left, right }, context), { name: "ShuffleJoin", reason });
}

/** Returns the columns in which a null means that the row has no match. */
function spreadKeys({ keys }: JoinNode, side: Side, { settings }: PlanContext): string[] {
  return settings.splitsSkew === true ? keys.flatMap((key) => (key.nullSafe ? [] : key[side])) : [];
}

/** Splits the larger side of each skewed partition, if the join allows it, and repeats the other. See skew.ts. */
function splitSkewedPartitions(node: JoinNode, sides: Sides, context: PlanContext): Sides {
  const measured = { left: shuffleMeasurement(sides.left, context), right: shuffleMeasurement(sides.right, context) };
  const count = taskCount(sides.left);
  const meanBytes = (sides.left.estimatedBytes + sides.right.estimatedBytes) / count;
  const slices: Record<Side, ShuffleSlice[]> = { left: [], right: [] };
  for (let partition = 0; partition < count; partition++) {
    const bytesOf = (side: Side) => measured[side]?.partitionBytes?.[partition] ?? 0;
    const side = bytesOf("left") >= bytesOf("right") ? "left" : "right";
    const maySplit = canBroadcast(node, opposite(side));
    for (const slice of slicesOf(maySplit ? measured[side] : undefined, partition, meanBytes, context)) {
      slices[side].push(slice);
      slices[opposite(side)].push({ partition });
    }
  }
  if (slices.left.length === count) return sides;
  const stored = (side: Relation) => (storedInput(side) === undefined ? readStage(store(side), context) : side);
  const step = `SplitSkewedPartitions from ${count} into ${slices.left.length} tasks`;
  return {
    left: readSlices(stored(sides.left), slices.left),
    right: readSlices(stored(sides.right), slices.right, step),
  };
}

/** Keeps the partitioning of a side if it is by join keys, preferring the larger side. */
function choosePartitioning(
  node: JoinNode,
  sides: Sides,
  context: PlanContext,
): { keys: readonly JoinKey[]; count: number } {
  const bytes = sides.left.estimatedBytes + sides.right.estimatedBytes;
  for (const side of [opposite(node.buildSide), node.buildSide]) {
    const keys = partitionKeys(node, sides[side], side);
    const count = taskCount(sides[side]);
    if (keys !== undefined && !needsMorePartitions(bytes, count, context)) return { keys, count };
  }
  return { keys: node.keys, count: shufflePartitionsFor(bytes, context) };
}

/** Returns the join keys by which a side is hash partitioned, in the order in which they were hashed. */
function partitionKeys(node: JoinNode, relation: Relation, side: Side): readonly JoinKey[] | undefined {
  const keys = relation.hashedBy?.map((equal) => node.keys.find((key) => equal.includes(key[side])));
  return keys?.every((key) => key !== undefined) ? keys : undefined;
}

function areCoPartitioned(node: JoinNode, { left, right }: Sides): boolean {
  const keys = partitionKeys(node, left, "left");
  if (keys === undefined || taskCount(left) !== taskCount(right)) return false;
  return isHashedBy(
    right,
    keys.map((key) => key.right),
  );
}
