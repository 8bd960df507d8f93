/**
 * What an operator declares about itself. Work stealing, kept rows, the order of `foreach`, column types, small saves and
 * `durable` read only these facts, and never an operator's name.
 */

import { isHttpUrl } from "../lib/files/locations.js";
import type { RddNode } from "../lineage/node.js";

/** The facts of one step of a lineage. */
export interface OperatorFacts {
  /**
   * How it reads its input. Idle slots compute rows ahead of time only for a step that reads all of them.
   * - `serializes`: it reads all rows, and only encodes them.
   * - `observes`: it reads all rows, and a function may receive them.
   * - `forwards`: it passes on the rows that its own consumer asks for.
   * - `lazily`: it may stop at any row, or may depend on when each row is computed.
   */
  readonly reads: "serializes" | "observes" | "forwards" | "lazily";
  /**
   * Whether its rows may be read ahead and copied to another slot.
   * - `newRows`: they may, whatever its input is.
   * - `inputRows`: they may if the rows of its input may.
   * - `sharedObjects`: two rows may have an object in common, which a copy would separate.
   * - `borrowedRows`: a row may be valid only until the next is asked for, as with a generator that holds a resource.
   */
  readonly yields: "newRows" | "inputRows" | "sharedObjects" | "borrowedRows";
  /**
   * Whether its rows are sorted, in which case `foreach` gets them in order: within each partition after `sorts`, and across
   * all partitions after `sortsAll`.
   */
  readonly order: "sorts" | "sortsAll" | "keeps" | "loses";
  /** Where its number of partitions comes from. One that the user has `chosen` limits the concurrency of later functions. */
  readonly partitionCount: "chosen" | "default" | "inherited" | "ofFirstInput";
  /** Returns the sentence that tells the user how to get `count` partitions here. By default, its input is asked. */
  readonly morePartitions?: ((count: number, site: string) => string) | undefined;
  /** @internal Whether its stage must run no more functions at a time than it has tasks. */
  readonly isSerial: boolean;
  /**
   * @internal Which partitions of its parents a partition is computed from.
   * - `same`: those with the same index.
   * - `regrouped`: others, but each of them goes into exactly one.
   * - `mixed`: any.
   */
  readonly partitionsFrom: "same" | "regrouped" | "mixed";
  /**
   * @internal What evaluating it again costs.
   * - `functions`: the time of the functions that it binds.
   * - `program`: the time of another program.
   * - `asyncCalls`: calls that may cost money, whose results are therefore always kept.
   * - `asyncBatches`: reading a library's input, which the inference of columns repeats rather than keeps.
   */
  readonly cost: "functions" | "program" | "asyncCalls" | "asyncBatches";
  /** @internal Where its rows have been unchanged before, and so have their column types from. */
  readonly rowsFrom: RowOrigin;
  /** @internal Where the rows that it makes contain those of its inputs, if it only groups or pairs them. */
  readonly layout?: RowLayout | undefined;
  /** @internal Whether it keeps later calls from overlapping, so that `morePartitions` also helps calls that only wait. */
  readonly ordersCalls?: boolean | undefined;
  /** @internal Whether it gives the same rows again without side effects, or fails. By default its functions are analyzed, and a source does not. */
  readonly isRepeatable?: boolean | undefined;
  /**
   * @internal Whether each partition has the rows of one partition of a parent, and is the same whatever its index and the
   * other partitions are. That holds for every operator with `lower`.
   */
  readonly ignoresIndex?: boolean | undefined;
  /** @internal Whether an extra job samples the input of this shuffle, and may keep those rows. */
  readonly samplesInput?: boolean | undefined;
  /** @internal Whether the partition to which this shuffle sends a row depends on the order of its input. */
  readonly placesByOrder?: boolean | undefined;
}

/** A tuple, a list of any length, or a row of an input. `part` selects the key or the value of that row. */
export type RowLayout =
  readonly RowLayout[] | { readonly each: RowLayout } | { readonly input: number; readonly part?: 0 | 1 };

export const KEY_OF_INPUT: RowLayout = { input: 0, part: 0 };
export const ROWS_OF_TWO_INPUTS: RowLayout = [{ input: 0 }, { input: 1 }];
export const LIST_OF_ROWS: RowLayout = { each: { input: 0 } };

/**
 * - `nowhere`: it makes them.
 * - `inputs`, `firstInput` or a node: they are rows of those.
 * - `inputKeys`, `inputValues`: they are that part of its first input's pairs.
 * - `inputAsKeys`, `inputAsValues`: they are pairs, and that part of them is a row of its input.
 */
export type RowOrigin =
  "nowhere" | "inputs" | "firstInput" | "inputKeys" | "inputValues" | "inputAsKeys" | "inputAsValues" | RddNode;

/** The facts of a function that gets a partition as an iterator. They are safe for any operator that keeps its partitions. */
export const PARTITION_FUNCTION_FACTS: OperatorFacts = {
  reads: "lazily",
  yields: "borrowedRows",
  order: "keeps",
  partitionCount: "inherited",
  isSerial: false,
  partitionsFrom: "same",
  cost: "functions",
  rowsFrom: "nowhere",
};

/** The facts of an operator that turns each row into at most one row, such as `map`. */
export const ROW_FACTS: OperatorFacts = { ...PARTITION_FUNCTION_FACTS, reads: "observes", yields: "inputRows" };

/** The facts of an operator that passes on some or all of its input's rows, such as `filter`. */
export const SUBSET_FACTS: OperatorFacts = { ...ROW_FACTS, rowsFrom: "inputs" };

/** The facts of an operator that groups the rows of a partition by key, in a hash table. */
export const GROUPING_FACTS: OperatorFacts = { ...ROW_FACTS, order: "loses" };

/** The facts of an operator that puts whole partitions of its parents together, such as `union`. */
export const REGROUPING_FACTS: OperatorFacts = { ...SUBSET_FACTS, reads: "forwards", partitionsFrom: "regrouped" };

export const SOURCE_FACTS: OperatorFacts = {
  ...PARTITION_FUNCTION_FACTS,
  yields: "newRows",
  order: "loses",
  partitionCount: "default",
};

/** The facts of a source whose rows are computed, are held by the driver, or come from files that are checked for changes. */
export const REPEATABLE_SOURCE_FACTS: OperatorFacts = { ...SOURCE_FACTS, isRepeatable: true };

/** A web server may make a new answer for each request without a version to check, and a signed URL expires. */
export function areRepeatableFiles(paths: readonly string[]): boolean {
  return !paths.some(isHttpUrl);
}

export function fileSourceFacts({ params }: { readonly params: { readonly paths: readonly string[] } }): OperatorFacts {
  return { ...SOURCE_FACTS, isRepeatable: areRepeatableFiles(params.paths), morePartitions: adviseMinPartitions };
}

export const SHUFFLE_FACTS: OperatorFacts = {
  ...GROUPING_FACTS,
  yields: "newRows",
  partitionsFrom: "mixed",
};

/** Returns the facts of a source or a shuffle whose number of partitions the user may have given. */
export function withChosenCount(facts: OperatorFacts, isChosen: boolean): OperatorFacts {
  return isChosen ? { ...facts, partitionCount: "chosen", morePartitions: adviseHigherCount } : facts;
}

function adviseHigherCount(count: number, site: string): string {
  return `Ask ${site} for ${count} partitions, unless its functions must not run at the same time.`;
}

export function adviseMinPartitions(count: number, site: string): string {
  return `Pass minPartitions: ${count} to ${site}. If its files cannot be split, as with gzip, ${repartitionAdvice(count)}`;
}

/** Returns the end of a sentence. It is the remedy that works for any RDD. */
export function repartitionAdvice(count: number): string {
  return `add .repartition(${count}) before the slow functions, while the rows are plain data. That loses the order of the rows.`;
}
