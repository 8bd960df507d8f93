import { type ActionOptions, type DeltaCommit, type DeltaHistoryEntry, RDD, VolleyError } from "volley";
import { CallSite, checkOptions } from "volley/extend";
import {
  type DeltaCall,
  type DeltaOperation,
  deltaHistory,
  deltaTransaction,
  vacuumDelta,
  withEncodedDeltaRows,
} from "volley/formats";
import {
  type Change,
  compactFiles,
  deleteRows,
  encodedRows,
  otherNames,
  type QueryOf,
  upsertRows,
} from "../execution/delta-changes.js";
import type { QueryNode } from "../execution/query-builder.js";
import { isSameName } from "../execution/saved-columns.js";
import { invalidArgument, requireNames, tablePath } from "./arguments.js";
import { DataFrame, nodeOf } from "./data-frame.js";
import { fromText, SqlSession, textNode } from "./session.js";
import type { SessionState } from "./session-state.js";

/** The options of `DeltaTable.upsert`. */
export interface UpsertOptions extends ActionOptions {
  /** The columns that identify a row. Among the given rows, their values must not be null or repeated. */
  readonly key: string | readonly string[];
  /**
   * A SQL condition on the given rows, such as `"op = 'D'"`. A row that passes it deletes its key from the table. The
   * fields that it uses need not be columns of the table.
   */
  readonly deleteWhere?: string | undefined;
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

const FLAG = [(value: unknown) => typeof value === "boolean", "true or false"] as const;
const isCondition = (value: unknown) => typeof value === "string" && value.trim() !== "";

/**
 * Changes and maintains a Delta Lake table, on disk or in S3. Each call starts from the latest version, and makes at most one
 * commit. After an error, the table is unchanged. Calls fail with `FILE_NOT_FOUND` if there is no table, with
 * `FILE_UNSUPPORTED` if it uses a writer feature that Volley does not have, and with `TABLE_CONFLICT` if another writer has
 * meanwhile changed what they read or replace. They can then be repeated.
 *
 * @example await DeltaTable.forPath(session, "warehouse/orders").delete("day < $day", { day: 3 })
 * @see docs/guide/delta-lake.md, and the class of the same name in Delta Lake for Spark
 */
export class DeltaTable {
  readonly #session: SessionState;
  readonly #path: string;

  private constructor(session: SessionState, path: string) {
    this.#session = session;
    this.#path = path;
  }

  /** Returns the table in a directory. Nothing is read until a method is called. */
  static forPath(session: SqlSession, path: string | URL): DeltaTable {
    if (!(session instanceof SqlSession)) throw invalidArgument("DeltaTable.forPath", "a SqlSession", session);
    return new DeltaTable(SqlSession.stateOf(session), tablePath(path, "DeltaTable.forPath"));
  }

  /**
   * Updates the rows whose key is among the given ones, and inserts the others. A column that a given row lacks keeps its
   * value, or is null in a new row. Only the files that have one of the keys are rewritten.
   *
   * @throws INVALID_DATA for a null or repeated key, a field without a column, or a value that does not fit exactly
   * @see MERGE with UPDATE SET * and INSERT *
   */
  async upsert<T extends object>(rows: RDD<T> | DataFrame<T>, options: UpsertOptions): Promise<DeltaCommit> {
    const method = "upsert";
    checkOptions(options, method, {
      key: undefined,
      deleteWhere: [isCondition, "a condition in SQL"],
      signal: undefined,
    });
    const { deleteWhere } = options;
    const names: unknown[] = [options.key ?? []].flat();
    requireNames(names, `${method}: key`, 1);
    if (!(rows instanceof RDD || rows instanceof DataFrame))
      throw invalidArgument(method, "an RDD or a DataFrame", rows);
    const node = rows instanceof DataFrame ? nodeOf(rows, this.#session, method) : undefined;
    const call = this.#call(method, options);
    const queryOf = this.#queryOf(call, {});
    const parameters = { key: JSON.stringify(names), ...(deleteWhere && { deleteWhere }) };
    return this.#change(call, { name: "MERGE", parameters }, async (change) => {
      const { columns } = change.snapshot;
      const keys = names.map((name) => {
        const column = columns.find((each) => isSameName(each.name, name));
        if (column !== undefined) return column;
        const known = columns.map((each) => each.name).join(", ");
        throw new VolleyError(
          "INVALID_ARGUMENT",
          `${method}: the key "${name}" is not a column. The table has ${known}`,
        );
      });
      const others = await otherNames(change, deleteWhere);
      const upsert = (given: QueryNode) =>
        upsertRows(change, { rows: given, keys: [...new Set(keys)], deleteWhere, otherNames: others }, queryOf);
      if (node !== undefined) return upsert(node);
      return withEncodedDeltaRows(call, { rdd: rows as RDD<unknown>, columns, otherNames: others }, (encoded) =>
        upsert(encodedRows(change, encoded, others)),
      );
    });
  }

  /**
   * Deletes the rows for which a SQL condition is true. It can have `$name` parameters, and subqueries on the session's
   * views. Only the files that have such a row are rewritten. Earlier versions keep the rows until `vacuum` runs.
   */
  async delete(
    condition: string,
    parameters: Readonly<Record<string, unknown>> = {},
    options: ActionOptions = {},
  ): Promise<DeltaCommit> {
    if (!isCondition(condition)) throw invalidArgument("delete", 'a condition in SQL, such as "id = $id"', condition);
    checkOptions(options, "delete", ["signal"]);
    const call = this.#call("delete", options);
    const queryOf = this.#queryOf(call, fromText(condition, parameters).parameters);
    const operation = { name: "DELETE", parameters: { predicate: JSON.stringify([condition]) } } as const;
    return this.#change(call, operation, (change) => deleteRows(change, condition, queryOf));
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
  async history(options: ActionOptions = {}): Promise<DeltaHistoryEntry[]> {
    checkOptions(options, "history", ["signal"]);
    const call = this.#call("history", options);
    return this.#perform(call, () => deltaHistory(call));
  }

  #call(method: string, { signal }: ActionOptions): DeltaCall {
    return { context: this.#session.context, path: this.#path, site: new CallSite(method), signal };
  }

  #perform<R>(call: DeltaCall, body: (action: Change["action"]) => Promise<R>): Promise<R> {
    return this.#session.perform(`DeltaTable.${call.site.operator}(…)`, call, body);
  }

  #change(call: DeltaCall, operation: DeltaOperation, body: (change: Change) => Promise<DeltaCommit>) {
    return this.#perform(call, async (action) => {
      const transaction = deltaTransaction(call, operation);
      return body({ action, transaction, snapshot: await transaction.snapshot() });
    });
  }

  #queryOf({ site }: DeltaCall, parameters: Readonly<Record<string, unknown>>): QueryOf {
    return (text, name, rows) =>
      textNode(this.#session, { text, parameters, subqueries: new Map([[name, rows]]) }, site);
  }
}
