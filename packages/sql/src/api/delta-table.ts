import { type ActionOptions, type DeltaCommit, type DeltaHistoryEntry, RDD } from "volley";
import { CallSite, checkOptions } from "volley/extend";
import {
  checkFormatOptions,
  type DataFile,
  type DeltaCall,
  type DeltaOperation,
  deltaHistory,
  type EncodedUpsert,
  openDelta,
  plannedSnapshot,
  planTable,
  restoreDelta,
  setDeltaProperties,
  upsertOperation,
  vacuumDelta,
} from "volley/formats";
import { isRecord } from "volley/schema";
import { type Change, compactFiles, deleteRows, ROWS, repeatOnConflict } from "../delta/changes.js";
import { type RefreshResult, refreshTable } from "../delta/refresh.js";
import type { Qualifiers } from "../delta/row-expressions.js";
import { updateRows } from "../delta/update.js";
import { type Upsert, upsertEncoded, upsertRows } from "../delta/upsert.js";
import type { Columns } from "./argument-types.js";
import { invalidArgument, requireNames, tablePath } from "./arguments.js";
import { nodeOf } from "./base-data-frame.js";
import { hasTable } from "./catalog.js";
import type { Condition } from "./column.js";
import { DataFrame } from "./data-frame.js";
import { DeltaMergeBuilder, type UpdateOptions } from "./merge-builder.js";
import type { Row } from "./row-types.js";
import type { SqlSession } from "./session.js";
import { type SessionState, stateOf } from "./session-state.js";
import { clauseOf, expressionOf, rowFilter, withoutDatabase } from "./table-expressions.js";
import { nameParts } from "./table-names.js";
import { fromText } from "./text-query.js";

/** The options of `DeltaTable.upsert`. */
export interface UpsertOptions extends ActionOptions {
  /** The columns that identify a row. Among the given rows, their values must not be null, nor repeated without `sequenceBy`. */
  readonly key: string | readonly string[];
  /**
   * A condition in Spark's SQL on the given rows, such as `"op = 'D'"`. A row that passes it deletes its key from the table. The
   * fields that it uses need not be columns of the table, and do not become columns. Each must be declared, or in some given row.
   */
  readonly deleteWhere?: string | undefined;
  /**
   * A column that orders the changes of a key, such as a time. The given rows are applied in that order, except those that
   * are older than the stored row. A deleted key leaves no trace, so a later upsert of an older row inserts it.
   */
  readonly sequenceBy?: string | undefined;
  /** Whether fields that the table lacks become new nullable columns, or fields of its structs. The default is false. */
  readonly mergeSchema?: boolean | undefined;
}

/**
 * The options of `DeltaTable.refresh`.
 *
 * @experimental
 */
export interface RefreshOptions extends ActionOptions {
  /**
   * A column of the result, which need not be unique. Only the rows of those of its values that a change affects are
   * computed again. It affects the cost, and never the rows. Without it, every change computes all rows.
   */
  readonly by?: string | undefined;
  /** The partition columns of the table. */
  readonly partitionBy?: string | readonly string[] | undefined;
  /** Identifies the code of the query's JavaScript functions. Change it whenever they change. */
  readonly revision?: string | undefined;
  /** Computes all rows, and may replace a table that no refresh has written. The default is false. */
  readonly full?: boolean | undefined;
}

/** The options of `DeltaTable.restore`. Exactly one of `version` and `timestamp` is required. */
export interface RestoreOptions extends ActionOptions {
  /** The number of the commit to return to. */
  readonly version?: number | undefined;
  /** A Date or text in ISO 8601. It selects the last version that was committed at or before it. */
  readonly timestamp?: Date | string | undefined;
}

/** The options of `DeltaTable.history`. */
export interface HistoryOptions extends ActionOptions {
  /** Returns only this many of the latest commits. The default is all that the log has. */
  readonly limit?: number | undefined;
}

/** The options of `DeltaTable.vacuum`. */
export interface VacuumOptions extends ActionOptions {
  /** Keeps the files of the versions of this many hours. The default is the table's retention, which is normally 168. */
  readonly retainHours?: number | undefined;
  /** Only returns the files, without deleting them. The default is false. */
  readonly dryRun?: boolean | undefined;
  /** Allows a `retainHours` below the table's retention. It can break running readers, and the writers of other engines. */
  readonly force?: boolean | undefined;
}

type WrittenUpsert = Omit<Upsert, "deleteWhere"> & Pick<UpsertOptions, "deleteWhere">;

const FLAG = [(value: unknown) => typeof value === "boolean", "true or false"] as const;
const isText = (value: unknown) => typeof value === "string" && value.trim() !== "";

/**
 * Changes and maintains a Delta Lake table, on disk or in a cloud store. Each call starts from the latest version, and makes at most one
 * commit. After an error, the table is unchanged. Calls fail with `FILE_NOT_FOUND` if there is no table, with
 * `FILE_UNSUPPORTED` if it uses a writer feature that Volley does not have, and with `TABLE_CONFLICT` if another writer has
 * meanwhile changed what they read or replace. They can then be repeated, which most upserts and deletes do by themselves.
 *
 * @example await DeltaTable.forPath(session, "warehouse/orders").delete("day < :day", { day: 3 })
 * @see docs/guide/delta-lake.md, and the class of the same name in Delta Lake for Spark
 */
export class DeltaTable<Stored = Row> {
  readonly #session: SessionState;
  readonly #path: string;
  readonly #qualifiers: Qualifiers;

  private constructor(session: SessionState, path: string, qualifiers: Qualifiers) {
    this.#session = session;
    this.#path = path;
    this.#qualifiers = qualifiers;
  }

  /** Returns the table in a directory. Nothing is read until a method is called. The type of its rows is not checked. */
  static forPath<Stored = Row>(session: SqlSession, path: string | URL): DeltaTable<Stored> {
    const method = "DeltaTable.forPath";
    return new DeltaTable(stateOf(session, method), tablePath(path, method), []);
  }

  /**
   * Like `forPath`, for a table with a name such as "shop.orders".
   *
   * @throws SQL_ANALYSIS if no option of the session gives the name a path, or if it is that of a view
   * @see docs/guide/warehouse.md
   * @experimental
   */
  static forName<Stored = Row>(session: SqlSession, name: string): DeltaTable<Stored> {
    const method = "DeltaTable.forName";
    return DeltaTable.named(stateOf(session, method), nameParts(name, method), undefined);
  }

  /**
   * Whether a directory has the log of a Delta table. It resolves with false for a path that does not exist.
   *
   * @example if (await DeltaTable.isDeltaTable(session, "warehouse/orders")) console.log("loaded before")
   * @see the method of the same name in Delta Lake for Spark
   * @experimental
   */
  static async isDeltaTable(session: SqlSession, path: string | URL): Promise<boolean> {
    const method = "DeltaTable.isDeltaTable";
    return hasTable(stateOf(session, method), tablePath(path, method));
  }

  /** @internal */
  static named<Stored = Row>(
    session: SessionState,
    parts: readonly string[],
    alias: string | undefined,
  ): DeltaTable<Stored> {
    const table = session.tableToChange(parts);
    return new DeltaTable(session, table.path, qualifiersOf(table.parts, alias));
  }

  /**
   * Returns the same table, with the name by which SQL text qualifies its columns, as in `t.id`.
   *
   * @experimental
   */
  alias(name: string): DeltaTable<Stored> {
    requireNames([name], "alias");
    return new DeltaTable(this.#session, this.#path, [[name]]);
  }

  /**
   * Begins a merge of the rows of `source`, which match the rows of the table for which `condition` is true. `parameters` has
   * the values of `:name` in all of its text. The source is computed once, and only files with a changed row are rewritten.
   *
   * @example DeltaTable.forPath(session, "ids").alias("t").merge(session.range(3).alias("s"), "t.id = s.id").whenMatchedDelete()
   * @see docs/guide/warehouse.md
   * @experimental
   */
  merge<S, Q>(
    source: DataFrame<S, Q>,
    condition: string | Condition | ((target: Columns<Stored>, source: Columns<S & Q>) => Condition),
    parameters: Readonly<Record<string, unknown>> = {},
  ): DeltaMergeBuilder<Stored, S & Q> {
    const method = "merge";
    return new DeltaMergeBuilder({
      session: this.#session,
      path: this.#path,
      parameters: fromText("", parameters).parameters,
      source: nodeOf(source, this.#session, method),
      targetQualifiers: this.#qualifiers,
      on: expressionOf(condition, { method, when: "matched", parameters }, "condition"),
      clauses: [],
      evolvesSchema: false,
    });
  }

  /**
   * Sets columns of the rows for which the condition is true, or of all rows. Only the files with such a row are rewritten.
   * A value in SQL may have scalar subqueries on the session's views and tables.
   *
   * @throws SQL_UNSUPPORTED for a condition that has a subquery or may vary, or an assignment to a nested field
   * @example await table.update({ condition: "day < :day", set: { day: "day + 1" } }, { day: 3 })
   * @see UPDATE in Delta Lake for Spark
   * @experimental
   */
  async update(
    update: UpdateOptions<[row: Columns<Stored>]>,
    parameters: Readonly<Record<string, unknown>> = {},
    options: ActionOptions = {},
  ): Promise<DeltaCommit> {
    const method = "update";
    checkOptions(options, method, ["signal"]);
    const call = this.#call(method, options);
    const [name = []] = this.#qualifiers;
    const asQuery = (text: string) => rowFilter(this.#session, withoutDatabase(text, name), parameters, call.site);
    const clause = clauseOf({ method, when: "notMatchedBySource", parameters, asQuery }, "set", update);
    return this.#repeatChange(call, { name: "UPDATE", parameters: {} }, (change, stopRepeating) =>
      updateRows(change, this.#qualifiers, clause, stopRepeating),
    );
  }

  /**
   * Updates the rows whose key is among the given ones, and inserts the others. A column that a given row lacks keeps its
   * value, or is null in a new row. Only the files with a changed row are rewritten. A missing table is created.
   *
   * @throws INVALID_DATA for a null or repeated key, a field without a column, or a value that does not fit exactly
   * @see MERGE with UPDATE SET * and INSERT *
   */
  async upsert<T extends object>(rows: RDD<T> | DataFrame<T>, options: UpsertOptions): Promise<DeltaCommit> {
    const method = "upsert";
    checkOptions(options, method, {
      key: undefined,
      deleteWhere: [isText, "a condition in SQL"],
      sequenceBy: [isText, "the name of a column"],
      mergeSchema: FLAG,
      signal: undefined,
    });
    const { deleteWhere, sequenceBy, mergeSchema } = options;
    const key: unknown[] = [options.key ?? []].flat();
    requireNames(key, `${method}: key`, 1);
    if (!(rows instanceof RDD || rows instanceof DataFrame))
      throw invalidArgument(method, "an RDD or a DataFrame", rows);
    const given = rows instanceof DataFrame ? nodeOf(rows, this.#session, method) : (rows as RDD<unknown>);
    const call = this.#call(method, options);
    const upsert = { key, deleteWhere, sequenceBy };
    return this.#perform(call, async (action) =>
      upsertRows(
        action,
        this.#translate(call, upsert),
        await openDelta(call, upsertOperation(upsert, { mergeSchema })),
        given,
      ),
    );
  }

  /**
   * Makes the table have exactly the rows of a query, over one version of each Delta table that it reads. If possible, it
   * computes only the values of `by` that the new commits of those tables affect. Otherwise it replaces all rows and the
   * schema, and returns the reason. A missing table is created.
   *
   * @throws INVALID_ARGUMENT if `by` is not a column, or the query reads this table
   * @throws OUTPUT_EXISTS if no refresh has written the table, unless `full` is set
   * @example await DeltaTable.forPath(session, "gold").refresh(silver.groupBy("day").count(), { by: "day" })
   * @see docs/guide/delta-pipelines.md, and REFRESH MATERIALIZED VIEW
   * @experimental
   */
  async refresh<T>(query: DataFrame<T>, options: RefreshOptions = {}): Promise<RefreshResult> {
    const method = "refresh";
    checkFormatOptions("save", "delta", options, method, {
      without: ["schema", "mode", "replaceWhere", "mergeSchema", "overwriteSchema", "idempotencyKey"],
      own: { by: [isText, "the name of one column"], revision: [isText, "a non-empty string"], full: FLAG },
    });
    const node = nodeOf(query, this.#session, method);
    const { by, revision, full = false } = options;
    const partitionBy = [options.partitionBy ?? []].flat();
    requireNames(partitionBy, `${method}: partitionBy`);
    const call = this.#call(method, options);
    const overwrite = { mode: "overwrite", overwriteSchema: true, partitionBy } as const;
    const operation = { name: "REFRESH", parameters: {}, txns: [], options: overwrite } as const;
    const attempt = () =>
      this.#perform(call, async (action) =>
        refreshTable(action, await openDelta(call, operation), node, { by, partitionBy, revision, full }),
      );
    return repeatOnConflict(attempt, () => true);
  }

  /** @internal Upserts a batch of a streaming query. */
  static upsertBatch(table: DeltaTable, upsert: WrittenUpsert, rows: EncodedUpsert): Promise<DeltaCommit> {
    const { call } = rows.plan.target;
    return table.#perform(call, (action) => upsertEncoded(action, table.#translate(call, upsert), rows));
  }

  /** @internal Like `optimize`, for some of the files. */
  static compact(table: DeltaTable, call: DeltaCall, isChosen: (file: DataFile) => boolean): Promise<DeltaCommit> {
    const operation = { name: "OPTIMIZE", parameters: { auto: "true" } } as const;
    return table.#change(call, operation, (change) => compactFiles(change, isChosen));
  }

  /**
   * Deletes the rows for which a condition in Spark's SQL is true. It can have `:name` parameters, and subqueries on the session's
   * views. Only the files that have such a row are rewritten. Earlier versions keep the rows until `vacuum` runs.
   * Rows that are appended while it runs are not deleted, unless the table's `delta.isolationLevel` is "Serializable".
   */
  async delete(
    condition: string,
    parameters: Readonly<Record<string, unknown>> = {},
    options: ActionOptions = {},
  ): Promise<DeltaCommit> {
    if (!isText(condition)) throw invalidArgument("delete", 'a condition in SQL, such as "id = :id"', condition);
    checkOptions(options, "delete", ["signal"]);
    const call = this.#call("delete", options);
    const filter = rowFilter(this.#session, this.#qualifiers.reduce(withoutDatabase, condition), parameters, call.site);
    const operation = { name: "DELETE", parameters: { predicate: JSON.stringify([condition]) } } as const;
    const alias = this.#qualifiers[0]?.at(-1) ?? ROWS;
    return this.#repeatChange(call, operation, (change, stopRepeating) =>
      deleteRows(change, filter, alias, stopRepeating),
    );
  }

  /**
   * Merges the small files of each partition into files of up to 128 MiB, and rewrites those that have a deletion vector.
   * The rows do not change, and appends can run at the same time.
   */
  async optimize(options: ActionOptions = {}): Promise<DeltaCommit> {
    checkOptions(options, "optimize", ["signal"]);
    return this.#change(this.#call("optimize", options), { name: "OPTIMIZE", parameters: {} }, compactFiles);
  }

  /**
   * Deletes the data files that no version within the retention needs, and those that failed saves have left. Returns their
   * sorted paths, relative to the table. Older versions can no longer be read. It makes no commit.
   *
   * @throws INVALID_ARGUMENT if `retainHours` is below the table's retention, unless `force` is set
   */
  async vacuum(options: VacuumOptions = {}): Promise<string[]> {
    checkOptions(options, "vacuum", {
      retainHours: [(value) => Number.isFinite(value) && (value as number) >= 0, "a number of at least 0"],
      dryRun: FLAG,
      force: FLAG,
      signal: undefined,
    });
    const { retainHours, dryRun = false, force = false } = options;
    const call = this.#call("vacuum", options);
    return this.#perform(call, () => vacuumDelta(call, { retainHours, dryRun, force }));
  }

  /** Returns the commits that the log still has, the latest first. It works for every table, whatever its features. */
  async history(options: HistoryOptions = {}): Promise<DeltaHistoryEntry[]> {
    checkOptions(options, "history", {
      limit: [(value) => Number.isSafeInteger(value) && (value as number) > 0, "a positive integer"],
      signal: undefined,
    });
    const call = this.#call("history", options);
    return this.#perform(call, () => deltaHistory(call, options.limit));
  }

  /**
   * Returns the table to the rows and the schema of an earlier version, in a new commit. It copies no data. The table keeps
   * its properties, and a streaming query does not write its undone batches again.
   *
   * @throws FILE_NOT_FOUND if the log no longer has the version, or `vacuum` has deleted one of its files
   * @example await table.restore({ version: 41 })
   * @see RESTORE in Delta Lake for Spark
   */
  async restore(options: RestoreOptions): Promise<DeltaCommit> {
    const without = ["schema", "badRecords", "minPartitions", "columns", "partitions", "allowedRoots"];
    checkFormatOptions("read", "delta", options, "restore", { without, own: { signal: undefined } });
    const { version, timestamp } = options;
    if (version === undefined && timestamp === undefined)
      throw invalidArgument("restore", "a version or a timestamp, as in { version: 3 }", options);
    const call = this.#call("restore", options);
    return this.#perform(call, () => restoreDelta(call, { version, timestamp }));
  }

  /**
   * Sets properties of the table, and keeps its others. The values are strings.
   *
   * @throws INVALID_ARGUMENT for a property of Delta's that is unknown, has an invalid value, or needs a new protocol
   * @example await table.setProperties({ "delta.logRetentionDuration": "interval 2 days" })
   * @see ALTER TABLE SET TBLPROPERTIES
   */
  async setProperties(properties: Readonly<Record<string, string>>, options: ActionOptions = {}): Promise<DeltaCommit> {
    if (!isRecord(properties) || !Object.values(properties).every((value) => typeof value === "string"))
      throw invalidArgument("setProperties", "an object whose values are strings", properties);
    checkOptions(options, "setProperties", ["signal"]);
    const call = this.#call("setProperties", options);
    return this.#perform(call, () => setDeltaProperties(call, properties));
  }

  #call(method: string, { signal }: ActionOptions): DeltaCall {
    return { context: this.#session.context, path: this.#path, site: new CallSite(method), signal };
  }

  #perform<R>(call: DeltaCall, body: (action: Change["action"]) => Promise<R>): Promise<R> {
    return this.#session.perform(`DeltaTable.${call.site.operator}(…)`, call, body);
  }

  #change(call: DeltaCall, operation: DeltaOperation, body: (change: Change) => Promise<DeltaCommit>) {
    return this.#perform(call, async (action) => {
      const plan = planTable(await openDelta(call, operation), []);
      return body({ action, plan, snapshot: plannedSnapshot(plan) });
    });
  }

  /** Repeats a change after a conflict. One that may have called the user's functions must not call them again. */
  #repeatChange(
    call: DeltaCall,
    operation: DeltaOperation,
    body: (change: Change, stopRepeating: () => void) => Promise<DeltaCommit>,
  ) {
    let mayRepeat = true;
    const stopRepeating = () => {
      mayRepeat = false;
    };
    const attempt = () => this.#change(call, operation, (change) => body(change, stopRepeating));
    return repeatOnConflict(attempt, () => mayRepeat);
  }

  #translate({ site }: DeltaCall, { deleteWhere: text, ...upsert }: WrittenUpsert): Upsert {
    return { ...upsert, deleteWhere: text === undefined ? undefined : rowFilter(this.#session, text, {}, site) };
  }
}

/** @internal An alias hides the name. Otherwise `shop.orders` can be written in full, or as `orders`. */
export function qualifiersOf(name: readonly string[], alias: string | undefined): Qualifiers {
  return alias === undefined ? name.map((_, index) => name.slice(index)) : [[alias]];
}
