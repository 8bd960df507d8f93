/** The physical plan: stages of SQL fragments, connected by exchanges. */

import type { ShuffleSlice } from "volley/internal";
import type { ColumnBinding, LogicalPlan, RangeOperand } from "../logical/nodes.js";

/** A table that a fragment reads by name. */
export type Input = ScanInput | ExchangeInput;

interface InputBase {
  readonly name: string;
  readonly bindings: readonly ColumnBinding[];
  /** Whether every task reads all partitions. Otherwise task i reads partition i. */
  readonly all: boolean;
  /** For a broadcast that was chosen by its size, the memory of its hash table. */
  readonly tableBytes?: number | undefined;
}

export interface ScanInput extends InputBase {
  readonly kind: "scan";
  /** The id of the scan node. */
  readonly scan: string;
  readonly keyFilters?: readonly KeyFilter[];
}

/** A join keeps only the rows of a scan whose `operand` is among the keys that the query `keys` returns. */
export interface KeyFilter {
  readonly operand: RangeOperand;
  /** Has the column `key`, and reads only inputs of the same fragment that have no filters themselves. */
  readonly keys: string;
}

export interface ExchangeInput extends InputBase {
  readonly kind: "exchange";
  readonly stage: Stage;
  /** Set if task i reads slice i instead of partition i. */
  readonly slices?: readonly ShuffleSlice[];
}

/** One SQL query, which `tasks` tasks run over their partitions of the inputs. */
export interface Fragment {
  readonly sql: string;
  readonly inputs: readonly Input[];
  readonly tasks: number;
  /** Set if the tasks read only the partitions from this one on. */
  readonly firstPartition?: number;
  /** The operators in the query, from the bottom up, for `explain()`. */
  readonly steps: readonly string[];
}

export interface TableShare {
  /** The rows of the whole table. */
  readonly rows: number;
  /** The part of them that is left, from 0 to 1. */
  readonly share: number;
}

/** Rows that have not been exchanged yet. Rules add operators to a relation until it has to become a stage. */
export interface Relation {
  /** More than one after `UNION ALL`. The partitions of the relation are the tasks of all fragments, in order. */
  readonly fragments: readonly Fragment[];
  readonly columns: readonly string[];
  /**
   * Set if the rows are hash partitioned. Each element is one key, listed with all columns that are known to equal it.
   * Rows that are sorted need no mark, because every exchange keeps the order of partitions.
   */
  readonly hashedBy: readonly (readonly string[])[] | undefined;
  /** Whether `hashedBy` does not hold for the rows with a null key. Only the inputs of a join can have such rows. */
  readonly hasSpreadRows?: boolean | undefined;
  readonly estimatedBytes: number;
  /** Set if the rows are some of those of one table, to which joins may have added columns. */
  readonly table?: TableShare | undefined;
  /**
   * Whether a task can cheaply evaluate the whole relation over all partitions of its inputs, and gets the same rows
   * each time. Such a relation has one fragment, and needs no stage of its own to be gathered or broadcast.
   */
  readonly repeatable: boolean;
  /** The stages whose measurements were used to plan the relation. */
  readonly measuredStages: readonly Stage[];
}

export type StageOutput =
  /** Task i writes partition i. */
  | { readonly kind: "store" }
  /** All tasks write the one partition. */
  | { readonly kind: "gather" }
  /**
   * Each row goes to the partition that the SQL expression `partition` returns. The value `count` stands for a partition
   * that depends only on the task. `keys` are the columns that are hashed, if any.
   */
  | {
      readonly kind: "shuffle";
      readonly partition: string;
      readonly count: number;
      readonly label: string;
      readonly keys?: readonly string[];
      /** Whether `partition` can return `count`. */
      readonly spreadsNulls?: boolean;
    }
  /** The rows, a sort key and a weight each, are returned to the planner. */
  | { readonly kind: "sample" };

/** The columns of a stage that hold partial aggregates. */
export interface AggregateStates {
  readonly calls: readonly {
    readonly column: string;
    readonly function: string;
    /** For each argument, its SQL if it is a constant, such as the position of a quantile. */
    readonly constants: readonly (string | undefined)[];
  }[];
  /** Selects the arguments of all calls in order. DuckDB needs their types to read a state back. */
  readonly arguments: Fragment;
  /** The columns that are plain partial sums, and a fragment that selects their arguments. See `PlannerInput.wideSums`. */
  readonly sums: { readonly columns: readonly string[]; readonly arguments: Fragment };
}

export interface Stage {
  /** A digest of the stage's definition, which identifies the stage when the query is planned again. */
  readonly id: string;
  readonly fragments: readonly Fragment[];
  readonly columns: readonly string[];
  readonly output: StageOutput;
  readonly states: AggregateStates | undefined;
  readonly estimatedBytes: number;
  readonly table: TableShare | undefined;
  /** The stages that must finish first: the inputs, and the stages whose measurements may still change this one. */
  readonly dependencies: readonly Stage[];
}

export interface KeySample {
  /** A sort key in hexadecimal. */
  readonly key: string;
  /** The number of rows that the key represents. */
  readonly weight: number;
}

/** The information about a finished stage that planning uses. */
export interface Measurement {
  /** The uncompressed size of the output. */
  readonly bytes: number;
  readonly rows?: number;
  readonly samples?: readonly KeySample[];
  /** The rest describes a shuffle. */
  readonly partitionBytes?: readonly number[];
  /** By task. An element is missing if the task has not reported. */
  readonly tasks?: readonly (ShuffledRows | undefined)[];
}

/** What one task has written to a shuffle. */
export interface ShuffledRows {
  readonly rows: number;
  /** The rows that were not sent by their key. */
  readonly spreadRows: number;
  /** The few partitions that got the most rows. */
  readonly largest: readonly (readonly [partition: number, rows: number])[];
}

/** The source of a scan, as far as planning is concerned. */
export type ScanSource = ScanOrigin & {
  /** Select items that replace columns of the source, which the plan expects in another type. */
  readonly replaced?: readonly string[];
};

type ScanOrigin =
  | {
      readonly kind: "partitions";
      readonly label: string;
      readonly count: number;
      readonly bytes: number;
      readonly rows?: number;
      readonly cheap: boolean;
      /** Whether a split covers more of the files than by default, because the scan reads only some of their columns. */
      readonly hasLargeSplits?: boolean;
    }
  /** The result of `DataFrame.repartition`. `keys` are positions in the plan's outputs. */
  | {
      readonly kind: "repartition";
      readonly plan: LogicalPlan;
      readonly count: number;
      readonly keys: readonly number[];
      /** Whether neighboring partitions are joined, which keeps the order of the rows. */
      readonly coalesces?: boolean;
    };

export function taskCount({ fragments }: { readonly fragments: readonly Fragment[] }): number {
  return fragments.reduce((sum, { tasks }) => sum + tasks, 0);
}

export function partitionCount(stage: Stage): number {
  if (stage.output.kind === "gather") return 1;
  return stage.output.kind === "shuffle" ? stage.output.count : taskCount(stage);
}

/** Returns the stages that must finish before the relation can run. */
export function dependenciesOf(relation: Relation): Stage[] {
  const inputs = relation.fragments.flatMap((fragment) => fragment.inputs);
  const stages = [
    ...inputs.flatMap((input) => (input.kind === "exchange" ? [input.stage] : [])),
    ...relation.measuredStages,
  ];
  return [...new Map(stages.map((stage) => [stage.id, stage])).values()];
}

/** Returns all stages of a plan, each after its dependencies. */
export function stagesOf(root: Relation): Stage[] {
  const stages = new Map<string, Stage>();
  const visit = (stage: Stage) => {
    if (stages.has(stage.id)) return;
    stage.dependencies.forEach(visit);
    stages.set(stage.id, stage);
  };
  dependenciesOf(root).forEach(visit);
  return [...stages.values()];
}
