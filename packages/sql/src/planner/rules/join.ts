/**
 * Chooses between a join in place, a broadcast join and a shuffle join.
 *
 * The side that is expected to be smaller is computed first, and its measured size decides. Until it has finished, the
 * plan above it is provisional (see `measuredStages`).
 */

import type { ShuffleSlice } from "volley/extend";
import type { JoinKey, JoinNode, LogicalNode } from "../../logical/nodes.js";
import { needsMorePartitions, type PlanContext, shufflePartitionsFor, sizeOf } from "../context.js";
import {
  afterStages,
  fallbackStep,
  gather,
  gatherStage,
  hashStage,
  readStage,
  shuffleToFit,
  store,
} from "../exchanges.js";
import { dependenciesOf, type Relation, type Stage, taskCount } from "../physical.js";
import { combine, isHashedBy, isSingle, onlyFragment, wrap } from "../relations.js";
import { readSlices, shuffleMeasurement, slicesOf, storedInput } from "../skew.js";
import { joinRelations, keyEqualities, opposite, type Side, type Sides } from "./join-operator.js";
import { withKeyFilters } from "./key-filters.js";

/** Up to this size, scanning a table again in every task is faster than running a stage to broadcast it. */
const RESCAN_BYTES = 2 ** 20;

/** A side is measured only if its estimate is within this factor of the broadcast threshold. */
const ESTIMATE_TOLERANCE = 8;

export function planJoin(node: JoinNode, context: PlanContext): Relation {
  const sides = { left: context.plan(node.left), right: context.plan(node.right) };
  if (isSingle(sides.left) && isSingle(sides.right)) return joinInOneTask(node, sides);
  if (!canShuffle(node)) return joinWithoutShuffle(node, sides, context);
  if (areCoPartitioned(node, sides)) return joinRelations(node, sides, "Join");
  if (context.settings.autoBroadcastJoinThreshold < 0) return shuffleJoin(node, sides, context);
  return joinBySize(node, sides, node.buildSide, context);
}

/** A small table is scanned twice, so that its keys can skip parts of the other side. */
function joinInOneTask(node: JoinNode, sides: Sides): Relation {
  const small = sides[node.buildSide];
  const other = opposite(node.buildSide);
  const dropsUnmatched = node.type === "inner" || node.type === "semi";
  const isWorthIt = small.estimatedBytes <= RESCAN_BYTES && sides[other].estimatedBytes > RESCAN_BYTES;
  const large =
    dropsUnmatched && isWorthIt && isStable(node[node.buildSide])
      ? withKeyFilters(node, other, sides[other], small)
      : sides[other];
  return joinRelations(node, { ...sides, [other]: large }, "Join");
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
    const joined = joinRelations(node, gathered, "Join");
    return wrap(joined, fallbackStep(`a ${node.type} join without an equality`), (from) => `SELECT * FROM ${from}`);
  }
  const whole = rescanned(sides[side], RESCAN_BYTES) ?? readStage(gatherStage(sides[side]), context, { all: true });
  return broadcastJoin(node, sides, side, whole);
}

function joinBySize(node: JoinNode, sides: Sides, side: Side, context: PlanContext): Relation {
  const threshold = context.settings.autoBroadcastJoinThreshold;
  const other = opposite(side);
  const tiny = canBroadcast(node, side) ? rescanned(sides[side], Math.min(threshold, RESCAN_BYTES)) : undefined;
  if (tiny !== undefined) return broadcastJoin(node, sides, side, tiny);

  const measured = measure(node, sides, side, context);
  const next = { ...sides, [side]: measured.relation, [other]: afterStages(sides[other], [measured.stage]) };
  const bytes = sizeOf(measured.stage, context);
  const whole = readStage(measured.stage, context, { all: true });
  if (bytes <= threshold && canBroadcast(node, side)) return broadcastJoin(node, next, side, whole);

  const otherMayBeSmall = sides[other].estimatedBytes <= threshold * (bytes > threshold ? ESTIMATE_TOLERANCE : 1);
  if (side === node.buildSide && canBroadcast(node, other) && otherMayBeSmall) {
    return joinBySize(node, next, other, context);
  }
  if (bytes > threshold || node.type === "full") return shuffleJoin(node, next, context);
  return shuffleJoin(
    node,
    { ...next, [other]: dropUnmatched(node, withKeyFilters(node, other, next[other], whole), whole) },
    context,
  );
}

/** Ends a side in a stage. A side that is likely to be shuffled is partitioned at once, so that it is written once. */
function measure(node: JoinNode, sides: Sides, side: Side, context: PlanContext): { stage: Stage; relation: Relation } {
  const relation = sides[side];
  const mayBeSmall = relation.estimatedBytes <= context.settings.autoBroadcastJoinThreshold;
  if ((mayBeSmall && canBroadcast(node, side)) || partitionKeys(node, relation, side) !== undefined) {
    const stage = store(relation);
    return { stage, relation: readStage(stage, context, { hashedBy: relation.hashedBy }) };
  }
  const { keys, count } = choosePartitioning(node, sides, context);
  const columns = keys.map((key) => key[side]);
  const stage = hashStage(afterStages(relation, dependenciesOf(sides[opposite(side)])), columns, count, {
    spreadIfNull: spreadKeys(node, side, context),
  });
  return { stage, relation: readStage(stage, context, { hashedBy: columns.map((column) => [column]) }) };
}

/** Returns a relation that every task evaluates in full, if the side is a table of at most `maxBytes`. */
function rescanned(relation: Relation, maxBytes: number): Relation | undefined {
  if (!relation.repeatable || !isSingle(relation) || relation.estimatedBytes > maxBytes) return undefined;
  const fragment = onlyFragment(relation);
  return {
    ...relation,
    fragments: [{ ...fragment, inputs: fragment.inputs.map((input) => ({ ...input, all: true })) }],
  };
}

function broadcastJoin(node: JoinNode, sides: Sides, side: Side, whole: Relation): Relation {
  const other = opposite(side);
  const dropsUnmatched = node.type === "inner" || node.type === "semi";
  const large = dropsUnmatched ? withKeyFilters(node, other, sides[other], whole) : sides[other];
  return joinRelations(node, { ...sides, [side]: whole, [other]: large }, "BroadcastJoin", side);
}

/** Drops the rows whose keys are not in the small side, before they are shuffled. */
function dropUnmatched(node: JoinNode, large: Relation, small: Relation): Relation {
  const keys = onlyFragment(small);
  const condition = keyEqualities(node)
    .map((sql) => `(${sql})`)
    .join(" AND ");
  const fragments = large.fragments.map((fragment) =>
    combine(
      [fragment, keys],
      `DropUnmatched on ${condition}`,
      `SELECT * FROM (${fragment.sql}) AS l SEMI JOIN (${keys.sql}) AS r ON ${condition}`,
    ),
  );
  return { ...large, fragments, repeatable: false };
}

function shuffleJoin(node: JoinNode, sides: Sides, context: PlanContext): Relation {
  const { keys, count } = choosePartitioning(node, sides, context);
  const inputs = (["left", "right"] as const).map((side) => ({
    relation: sides[side],
    keys: keys.map((key) => key[side]),
    spreadIfNull: spreadKeys(node, side, context),
  }));
  const [left, right] = shuffleToFit(inputs, context, { count }) as [Relation, Relation];
  return joinRelations(node, splitSkewedPartitions(node, { left, right }, context), "ShuffleJoin");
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
