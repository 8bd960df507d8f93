/** Ends a relation in a stage, and starts a new relation from the output of that stage. */

import { createHash } from "node:crypto";
import type { ColumnBinding } from "../logical/nodes.js";
import {
  needsMorePartitions,
  type PlannerInput,
  shufflePartitionsFor,
  sizeOf,
  withinPartitionLimit,
} from "./context.js";
import {
  type AggregateStates,
  dependenciesOf,
  partitionCount,
  type Relation,
  type Stage,
  type StageOutput,
  type TableShare,
  taskCount,
} from "./physical.js";
import { inOneTask, isGroupedBy, isHashedBy, isSingle, wrap } from "./relations.js";
import { splitSkewed } from "./skew.js";

/** Up to this size, evaluating an input again in every task is faster than running a stage to gather or broadcast it. */
export const REPEATABLE_BYTES = 2 ** 20;
/** Each block of a stage is a file for the task that reads it, however small it is. */
const REPEATABLE_BLOCKS = 64;
/** Writing this much takes a fraction of a second, so it does not justify a file for each slot. */
const SMALL_RESULT_BYTES = 4 * 2 ** 20;

export function createStage(relation: Relation, output: StageOutput, states?: AggregateStates): Stage {
  const { fragments, columns, estimatedBytes, table } = relation;
  const definition = fragments.map(({ sql, tasks, firstPartition, inputs }) => [
    sql,
    tasks,
    firstPartition,
    inputs.map((input) => [input.name, input.all, input.kind === "exchange" && input.slices]),
  ]);
  const sources = fragments.flatMap(({ inputs }) => inputs.map((input) => input.kind === "exchange" && input.stage.id));
  const id = createHash("sha256")
    .update(JSON.stringify([definition, sources, output]))
    .digest("hex")
    .slice(0, 16);
  return { id, fragments, columns, output, states, estimatedBytes, table, dependencies: dependenciesOf(relation) };
}

/** Returns a stage that keeps the partitions of the relation as they are. */
export function store(relation: Relation): Stage {
  return createStage(relation, { kind: "store" });
}

/** Returns a stage that is only ever read as a whole. */
export function gatherStage(relation: Relation, states?: AggregateStates): Stage {
  return createStage(relation, { kind: "gather" }, states);
}

interface HashOptions {
  readonly states?: AggregateStates | undefined;
  /** A row in which one of these columns is null may go to any partition, because a join cannot match it. */
  readonly spreadIfNull?: readonly string[] | undefined;
}

/** Returns a stage that partitions the rows by a hash of `keys`. */
export function hashStage(
  relation: Relation,
  keys: readonly string[],
  count: number,
  { states, spreadIfNull = [] }: HashOptions = {},
): Stage {
  // Hashing twice keeps the partition number independent of the bits that DuckDB's own hash tables use.
  const hash = `hash(hash(${keys.join(", ")})) % ${count}`;
  const isSpread = spreadIfNull.map((key) => `${key} IS NULL`).join(" OR ");
  const partition = isSpread === "" ? hash : `CASE WHEN ${isSpread} THEN ${count} ELSE ${hash} END`;
  return createStage(
    relation,
    { kind: "shuffle", partition, count, keys, spreadsNulls: isSpread !== "", label: `hash of ${keys.join(", ")}` },
    states,
  );
}

interface ReadOptions {
  /** Reads all partitions in one task, in order. */
  readonly all?: boolean;
  /** See `Input.tableBytes`. */
  readonly tableBytes?: number;
  readonly hashedBy?: Relation["hashedBy"];
  /** Reads some columns under new names. The reader then needs a `name` of its own. */
  readonly renamed?: { readonly name: string; readonly bindings: readonly ColumnBinding[] };
}

export function readStage(stage: Stage, context: PlannerInput, options: ReadOptions = {}): Relation {
  const { all = false, tableBytes, hashedBy, renamed } = options;
  const name = renamed?.name ?? `${all ? "all" : "stage"}_${stage.id}`;
  const bindings = renamed?.bindings ?? stage.columns.map((column, index) => ({ name: column, index }));
  const inputs = [{ kind: "exchange", name, stage, bindings, all, tableBytes } as const];
  return {
    fragments: [{ sql: `SELECT * FROM ${name}`, inputs, tasks: all ? 1 : partitionCount(stage), steps: [] }],
    columns: bindings.map((binding) => binding.name),
    hashedBy,
    hasSpreadRows: hasSpreadRows(stage, context),
    estimatedBytes: (sizeOf(stage, context) * Math.max(1, bindings.length)) / Math.max(1, stage.columns.length),
    table: measuredShare(stage, context),
    repeatable: isCheapToRead(stage, context),
    measuredStages: [],
  };
}

function measuredShare({ id, table }: Stage, { measurements }: PlannerInput): TableShare | undefined {
  const rows = measurements.get(id)?.rows;
  if (table === undefined || rows === undefined) return table;
  return { rows: table.rows, share: Math.min(1, rows / Math.max(1, table.rows)) };
}

function isCheapToRead(stage: Stage, context: PlannerInput): boolean {
  const bytes = context.measurements.get(stage.id)?.bytes;
  const blocks = taskCount(stage) * (stage.output.kind === "shuffle" ? stage.output.count : 1);
  return bytes !== undefined && bytes <= withinPartitionLimit(REPEATABLE_BYTES, context) && blocks <= REPEATABLE_BLOCKS;
}

/** Until the stage has finished, the plan above it is provisional, and assumes that there are none. */
function hasSpreadRows({ id, output }: Stage, { measurements }: PlannerInput): boolean {
  if (output.kind !== "shuffle" || output.spreadsNulls !== true) return false;
  return measurements.get(id)?.tasks?.some((task) => task?.spreadRows !== 0) === true;
}

/** Brings all rows into one task, in the order of their partitions. */
export function gather(relation: Relation, context: PlannerInput): Relation {
  if (isSingle(relation)) return relation;
  return relation.repeatable ? inOneTask(relation) : readStage(gatherStage(relation), context, { all: true });
}

/** Gathers the input of an operator that cannot be distributed, and says so in `explain()`. */
export function gatherForFallback(relation: Relation, reason: string, context: PlannerInput): Relation {
  if (isSingle(relation)) return relation;
  return wrap(gather(relation, context), fallbackStep(reason), (from) => `SELECT * FROM ${from}`);
}

export function fallbackStep(reason: string): string {
  return `Fallback: ${reason} runs in a single task`;
}

export function isFallbackStep(step: string): boolean {
  return step.startsWith("Fallback: ");
}

function shuffle(
  relation: Relation,
  keys: readonly string[],
  count: number,
  context: PlannerInput,
  options: HashOptions,
): Relation {
  return readStage(hashStage(relation, keys, count, options), context, { hashedBy: keys.map((key) => [key]) });
}

/**
 * Shuffles relations, each by its keys, into the same number of partitions. That number comes from estimates. If the
 * measured partitions turn out too large for a slot, they are shuffled again into more.
 */
export function shuffleToFit(
  inputs: readonly {
    readonly relation: Relation;
    readonly keys: readonly string[];
    readonly spreadIfNull?: readonly string[];
  }[],
  context: PlannerInput,
  { count, states }: { readonly count?: number; readonly states?: AggregateStates } = {},
): Relation[] {
  const totalBytes = (relations: readonly Relation[]) => relations.reduce((sum, item) => sum + item.estimatedBytes, 0);
  const partition = (
    relations: readonly Relation[],
    partitions = shufflePartitionsFor(totalBytes(relations), context),
  ) => {
    const upstream = relations.flatMap(dependenciesOf);
    return relations.map((relation, index) => {
      const { keys, spreadIfNull } = inputs[index]!;
      if (isHashedBy(relation, keys) && taskCount(relation) === partitions) return relation;
      return shuffle(afterStages(splitSkewed(relation, context), upstream), keys, partitions, context, {
        states,
        spreadIfNull,
      });
    });
  };
  const first = partition(
    inputs.map(({ relation }) => relation),
    count,
  );
  return needsMorePartitions(totalBytes(first), taskCount(first[0]!), context) ? partition(first) : first;
}

/** Brings rows with equal `keys` into the same partition, unless they are there already. */
export function groupBy(relation: Relation, keys: readonly string[], context: PlannerInput): Relation {
  if (isGroupedBy(relation, keys)) return relation;
  return shuffleToFit([{ relation, keys }], context)[0]!;
}

/** Shuffling this much takes about a second. */
const SMALL_TABLE_BYTES = 64 * 2 ** 20;

/**
 * Brings the rows of each output directory together if they are few, or if a shuffle has spread them, because every task would
 * otherwise write a file to every directory. `positions` are those of the partition columns. A user's `repartition` is kept.
 */
export function groupForWrite(result: Relation, positions: readonly number[], context: PlannerInput): Relation {
  const keys = positions.flatMap((position) => result.columns[position] ?? []);
  const isSmall =
    result.estimatedBytes <= withinPartitionLimit(SMALL_TABLE_BYTES, context) && !isRepartitioned(result, context);
  if (keys.length === 0 || !(isSmall || isSpreadByPlanner(result, context))) return result;
  return splitSkewed(groupBy(result, keys, context), context);
}

/**
 * Lets one task write a small result that a shuffle has spread over the slots. The rows are still computed in parallel, and
 * are measured first, because a join can make far more of them than its estimate.
 */
export function mergeForWrite(result: Relation, context: PlannerInput): Relation {
  const smallBytes = withinPartitionLimit(SMALL_RESULT_BYTES, context);
  const isChosen = context.settings.shufflePartitions !== undefined || !isSpreadByPlanner(result, context);
  if (isChosen || isSingle(result) || result.estimatedBytes > smallBytes) return result;
  const stage = store(result);
  return readStage(stage, context, { all: sizeOf(stage, context) <= smallBytes });
}

function isSpreadByPlanner(relation: Relation, context: PlannerInput): boolean {
  const inputs = relation.fragments.flatMap((fragment) => fragment.inputs);
  return !isRepartitioned(relation, context) && inputs.some((input) => input.kind === "exchange" && !input.all);
}

function isRepartitioned({ fragments }: Relation, { sources }: PlannerInput): boolean {
  return fragments.some(({ inputs }) => inputs.some(({ name }) => sources.get(name)?.kind === "repartition"));
}

/** Delays the stages that are built from a relation until the stages whose sizes chose their plan have finished. */
export function afterStages(relation: Relation, stages: readonly Stage[]): Relation {
  return { ...relation, measuredStages: [...new Set([...relation.measuredStages, ...stages])] };
}
