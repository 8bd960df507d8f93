import type { ActionOptions } from "volley";
import { CallSite, checkOptions } from "volley/extend";
import { type Merge, type MergeResult, mergeRows } from "../delta/merge.js";
import type { MergeClause } from "../delta/merge-clauses.js";
import type { Columns } from "./argument-types.js";
import type { Column, Condition } from "./column.js";
import type { Row } from "./row-types.js";
import type { SessionState } from "./session-state.js";
import { clauseOf } from "./table-expressions.js";

/**
 * The condition of a clause. `Sides` are the arguments of a callback: the columns of the tables that the clause can read.
 *
 * @experimental
 */
export interface ClauseOptions<Sides extends unknown[]> {
  /** Spark's SQL, or a callback. Without it, the clause applies to all rows that reach it. */
  readonly condition?: string | Condition | ((...sides: Sides) => Condition) | undefined;
}

/**
 * New values by the name of their column, as Spark's SQL or as callbacks. They are converted as by Spark's CAST.
 *
 * @experimental
 */
export type Assignments<Sides extends unknown[]> = Readonly<
  Record<string, string | Column<unknown> | ((...sides: Sides) => Column<unknown>)>
>;

/**
 * The rows to update, and their new values.
 *
 * @experimental
 */
export interface UpdateOptions<Sides extends unknown[]> extends ClauseOptions<Sides> {
  /** All values see the old row. The other columns keep theirs. */
  readonly set: Assignments<Sides>;
}

/**
 * The rows to insert, and their values.
 *
 * @experimental
 */
export interface InsertOptions<Sides extends unknown[]> extends ClauseOptions<Sides> {
  /** The other columns are null. */
  readonly values: Assignments<Sides>;
}

interface Definition extends Merge {
  readonly session: SessionState;
  readonly path: string;
  readonly parameters: Readonly<Record<string, unknown>>;
}

/**
 * The clauses of `DeltaTable.merge`, for a table with rows `T` and a source with rows `S`. Each method returns a new builder. Of
 * the clauses of one kind, the first whose condition is true applies, and only the last may lack a condition.
 *
 * @see docs/guide/warehouse.md, and the class of the same name in Delta Lake for Spark
 * @experimental
 */
export class DeltaMergeBuilder<T = Row, S = Row> {
  readonly #merge: Definition;

  /** @internal */
  constructor(merge: Definition) {
    this.#merge = merge;
  }

  /** Updates some columns of the rows that have a match. */
  whenMatchedUpdate(options: UpdateOptions<[target: Columns<T>, source: Columns<S>]>): DeltaMergeBuilder<T, S> {
    return this.#with("whenMatchedUpdate", "matched", "set", options);
  }

  /** Sets each column of the rows that have a match to the source's column of the same name. */
  whenMatchedUpdateAll(options: ClauseOptions<[target: Columns<T>, source: Columns<S>]> = {}): DeltaMergeBuilder<T, S> {
    return this.#with("whenMatchedUpdateAll", "matched", "all", options);
  }

  /** Deletes the rows that have a match. */
  whenMatchedDelete(options: ClauseOptions<[target: Columns<T>, source: Columns<S>]> = {}): DeltaMergeBuilder<T, S> {
    return this.#with("whenMatchedDelete", "matched", "delete", options);
  }

  /** Inserts a row for each row of the source that has no match. */
  whenNotMatchedInsert(options: InsertOptions<[source: Columns<S>]>): DeltaMergeBuilder<T, S> {
    return this.#with("whenNotMatchedInsert", "notMatched", "values", options);
  }

  /** Inserts the rows of the source that have no match, by the names of their columns. */
  whenNotMatchedInsertAll(options: ClauseOptions<[source: Columns<S>]> = {}): DeltaMergeBuilder<T, S> {
    return this.#with("whenNotMatchedInsertAll", "notMatched", "all", options);
  }

  /** Updates the rows of the table that have no match. The merge then searches all files. */
  whenNotMatchedBySourceUpdate(options: UpdateOptions<[target: Columns<T>]>): DeltaMergeBuilder<T, S> {
    return this.#with("whenNotMatchedBySourceUpdate", "notMatchedBySource", "set", options);
  }

  /** Deletes the rows of the table that have no match. The merge then searches all files. */
  whenNotMatchedBySourceDelete(options: ClauseOptions<[target: Columns<T>]> = {}): DeltaMergeBuilder<T, S> {
    return this.#with("whenNotMatchedBySourceDelete", "notMatchedBySource", "delete", options);
  }

  /** Adds the assigned columns of the source that the table lacks, and lets the source lack columns of the table. */
  withSchemaEvolution(): DeltaMergeBuilder<T, S> {
    return new DeltaMergeBuilder({ ...this.#merge, evolvesSchema: true });
  }

  /**
   * Runs the merge, in at most one commit. After a conflict it searches the table again, unless the source reads the table or
   * a value calls a JavaScript function.
   *
   * @throws INVALID_DATA if two rows of the source match one row, unless the merge only inserts or deletes every match
   * @throws SQL_UNSUPPORTED for a subquery in a clause, a condition that may vary, or an assignment to a nested field
   */
  async execute(options: ActionOptions = {}): Promise<MergeResult> {
    checkOptions(options, "execute", ["signal"]);
    const { session, path } = this.#merge;
    const call = { context: session.context, path, site: new CallSite("merge"), signal: options.signal };
    return session.perform("DeltaTable.merge(…)", call, (action) => mergeRows(action, call, this.#merge));
  }

  #with(
    method: string,
    when: MergeClause["when"],
    effect: "delete" | "all" | "set" | "values",
    options: object,
  ): DeltaMergeBuilder<T, S> {
    const { clauses, parameters } = this.#merge;
    return new DeltaMergeBuilder({
      ...this.#merge,
      clauses: [...clauses, clauseOf({ method, when, parameters }, effect, options)],
    });
  }
}
