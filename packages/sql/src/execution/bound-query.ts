/** The steps that all actions share: resolve a DataFrame, run its stages, and create the RDD of its result. */

import type { SaveResult } from "volley";
import { type RDD, type SaveMode, VolleyError } from "volley";
import { declareFacts, mapBatchesAsync, postEvent, saveFiles, shuffleBlocks } from "volley/extend";
import { findExistingTable, refuseRoundedFiles } from "volley/formats";
import { declareListings, type InputListing, isConditionError } from "volley/internal";
import { MUST_DISTRIBUTE } from "../base/must-distribute.js";
import { GENERATED_PREFIX } from "../base/sql-text.js";
import { hasTrait } from "../expression/footprint.js";
import { literal, template } from "../expression/node.js";
import { itemsOf, requireDistinctNames } from "../frame/columns.js";
import { project, visible } from "../frame/merge.js";
import { type Frame, wholeFootprint } from "../frame/node.js";
import { mayVary } from "../frame/share.js";
import { type LogicalPlan, namesOf } from "../logical/nodes.js";
import type { QueryTree } from "../logical/syntax-tree.js";
import { describePlan, explainPlan } from "../planner/explain.js";
import { type Relation, taskCount } from "../planner/physical.js";
import { measuredTable } from "../sources/pieces-table.js";
import type { Action, Table } from "../sources/table.js";
import type { FileSettings, Output, WrittenFile } from "../task/outputs.js";
import { keepInPartition, type Piece } from "../task/pieces.js";
import { saveWrittenFiles } from "../task/save-files.js";
import { withScalars } from "../types/changed-values.js";
import { encode } from "../types/exchange-encoding.js";
import { type Field, type SqlType, scalarType, type TableColumn, toTransfer } from "../types/sql-type.js";
import { valueTypeOf } from "../types/value-types.js";
import { columnLabeler } from "./column-labels.js";
import { chooseDistribution, type Distribution, describeDistribution } from "./distribution.js";
import { QueryBuilder, type QueryNode } from "./query-builder.js";
import { describeStored, exactCast, isSameName, savedColumns, savedKeys } from "./saved-columns.js";
import { StageRunner } from "./stage-runner.js";
import { LARGE_TASKS, MEDIUM_TASKS, SMALL_TASKS, type TaskSize } from "./task-size.js";
import { bindWrittenColumns } from "./written-columns.js";

const NEEDS_PARTITIONS = "its result is read partition by partition";
const OUT_OF_MEMORY = "one DuckDB query ran out of memory";

const DERIVED = `${GENERATED_PREFIX}rows`;

let nextQueryId = 0;

function partitionColumnsOf(output: Output): readonly string[] {
  if (output.kind === "delta") return namesOf(output.layout.partitionColumns);
  return output.kind === "files" ? output.partitionBy : [];
}

/** A query that DuckDB has bound. */
export class BoundQuery {
  readonly columns: readonly Field[];
  readonly #builder: QueryBuilder;
  readonly frame: Frame;

  private constructor(builder: QueryBuilder, frame: Frame, columns: readonly Field[]) {
    this.#builder = builder;
    this.frame = frame;
    this.columns = columns;
  }

  /** Binds the result of a DataFrame. Its columns must have different names, unless the action only describes it. */
  static async of(node: QueryNode, action: Action): Promise<BoundQuery> {
    const bind = (builder: QueryBuilder) => BoundQuery.#ofNode(node, builder);
    return (await bindWrittenColumns(node, () => BoundQuery.builderFor(action), bind)).value;
  }

  static async #ofNode(node: QueryNode, builder: QueryBuilder): Promise<BoundQuery> {
    const { action } = builder;
    const frame = visible(await builder.resolve(node));
    const fields = await builder.columnsOf(frame);
    if (!action.isDryRun) requireDistinctNames(frame.columns);
    const columns = fields.map((field, index) => ({ ...field, name: frame.columns[index]?.name ?? field.name }));
    return new BoundQuery(builder, frame, columns);
  }

  /** Binds all columns of a frame, under their ids. */
  static async ofFrame(builder: QueryBuilder, frame: Frame): Promise<BoundQuery> {
    return new BoundQuery(builder, frame, await builder.columnsOf(frame));
  }

  static builderFor(action: Action): QueryBuilder {
    const builder: QueryBuilder = new QueryBuilder(action, async (frame) =>
      (await BoundQuery.ofFrame(builder, frame)).#store(),
    );
    return builder;
  }

  /** Returns a query of these rows. `write` receives them as a table with the columns `fragment.c0` and so on. */
  async derive(write: (fragment: string, builder: QueryBuilder) => Promise<string>): Promise<BoundQuery> {
    const names = this.columns.map((_, index) => `c${index}`);
    const sql = await write(`${DERIVED} AS fragment(${names.join(", ")})`, this.#builder);
    return BoundQuery.ofFrame(this.#builder, await this.#builder.text([{ name: DERIVED, frame: this.frame }], sql));
  }

  /** Whether it calls a function of the user. */
  get callsFunctions(): boolean {
    return this.#builder.callsFunctions;
  }

  async schema(): Promise<{ name: string; type: string }[]> {
    const types = await this.#builder.typeNames(this.frame);
    return this.columns.map(({ name }, index) => ({ name, type: types[index]! }));
  }

  /** Returns the columns of a table that stores the result. */
  tableColumns(): Promise<readonly TableColumn[]> {
    return this.#builder.tableColumns(this.frame, this.columns);
  }

  async explain(): Promise<string> {
    const distribution = this.#distribution(undefined);
    return this.#explain(distribution, (await this.#runner(distribution, this.#taskSize(undefined))).plan());
  }

  /** Returns the same query with decimals as text, and otherwise the default values, whatever a zod schema has declared. */
  withExactValues(): BoundQuery {
    return new BoundQuery(
      this.#builder,
      this.frame,
      this.columns.map(({ name, type }) => ({ name, type, declared: valueTypeOf(type) })),
    );
  }

  /** Returns the query to save. As in Spark, a sum of integers is a BIGINT there, and not DuckDB's 128-bit integer. */
  withBigintSums(): BoundQuery {
    const narrow = (type: SqlType) => (type.id === "HUGEINT" ? scalarType("BIGINT") : type);
    const columns = this.columns.map((column) => ({ ...column, type: withScalars(column.type, narrow) }));
    const isSame = columns.every(({ type }, index) => type.sql === this.columns[index]?.type.sql);
    if (isSame || !this.#builder.hasOnlySums(this.frame)) return this;
    const problem = 'a sum of integers is saved as BIGINT, unless you cast it to "decimal(38, 0)"';
    const items = itemsOf(this.frame).map((item, index) => {
      const [column, saved] = [this.columns[index], columns[index]] as [Field, Field];
      if (saved.type.sql === column.type.sql) return item;
      return { ...item, value: template([item.value], (sql) => exactCast(sql, column, saved, problem)) };
    });
    return new BoundQuery(this.#builder, project(this.frame, items), columns);
  }

  /** Returns the same rows, sorted by the column at `index`. */
  orderedBy(index: number): BoundQuery {
    const { frame } = this;
    const keys = [literal(String(index + 1))];
    return new BoundQuery(this.#builder, { kind: "sort", input: frame, keys, columns: frame.columns }, this.columns);
  }

  /** Passes an RDD of the rows, as JavaScript objects, to `use`. Its partitions outlive the call if `keepsRdd` is set. */
  rows<T, R>(
    bigints: boolean,
    use: (rdd: RDD<T>) => R | Promise<R>,
    { keepsRdd = false, keepsDigits = false, keepsVariants = true } = {},
  ): Promise<R> {
    const output = { kind: "rows", columns: this.columns, bigints, ...(keepsDigits && { keepsDigits }) } as const;
    const convert = (value: string, { type }: Field) => toTransfer(value, type, keepsVariants);
    return this.run(output, convert, keepsRdd ? NEEDS_PARTITIONS : undefined, use);
  }

  /** Returns the rows as compressed Parquet pieces. */
  pieces(): Promise<{ rdd: RDD<Piece>; partitions: number }> {
    const convert = (value: string, { type }: Field) => encode(value, type);
    return this.run({ kind: "cache" }, convert, NEEDS_PARTITIONS, (rdd: RDD<Piece>, partitions) => ({
      rdd,
      partitions,
    }));
  }

  /** Computes the rows once. Unlike a cache, a shuffle is released when the last RDD that reads it is. */
  async #store(): Promise<Table> {
    const columns = await this.tableColumns();
    const { rdd, partitions } = await this.pieces();
    return this.#keep(rdd, partitions, columns);
  }

  /**
   * Like `#store`, for columns that are computed from `fragment.c0` and so on. With `mayBeWhole`, neither this query nor
   * those of its result are distributed for that reason alone, which saves several jobs for each.
   */
  store(computed: readonly (Field & { readonly sql: string })[], { mayBeWhole = false } = {}): Promise<Table> {
    const items = computed.map(({ sql, type }, index) => `${encode(sql, type)} AS c${index}`);
    const columns = computed.map(({ name, type }) => ({ name, type }));
    return this.run(
      { kind: "cache" },
      items,
      mayBeWhole ? undefined : NEEDS_PARTITIONS,
      (rdd: RDD<Piece>, partitions) => this.#keep(rdd, partitions, columns, mayBeWhole && partitions === 1),
    );
  }

  #keep(pieces: RDD<Piece>, partitions: number, columns: readonly TableColumn[], isWhole = false): Promise<Table> {
    const { action } = this.#builder;
    const name = action.site.operator;
    const { rdd } = action.site.attribute(() =>
      shuffleBlocks(mapBatchesAsync(pieces, keepInPartition, { name }), partitions, { name }),
    );
    const distributedFor = isWhole ? undefined : "it calls repartition";
    return measuredTable({ label: "shared", distributedFor, rdd, partitions, columns }, action);
  }

  async save(
    settings: FileSettings,
    directory: string | URL,
    mode?: SaveMode,
    singleFile = false,
  ): Promise<SaveResult> {
    const { action } = this.#builder;
    const { context, site, signal } = action;
    const { format, partitionBy } = settings;
    const request = { method: site.operator, format, mode, partitionBy };
    const table = await site.attribute(() =>
      findExistingTable(context, directory, request, (files) => describeStored(files, settings, action)),
    );
    const output = { kind: "files", settings, partitionBy: table.keys.map(({ name }) => name), singleFile } as const;
    const options = { name: site.operator, mode, signal, singleFile };
    const { rows, files, bytes } = await this.run(
      output,
      savedColumns(this.columns, settings, table, action),
      table.keys.length > 0 ? this.reasonToKeepOrder() : undefined,
      (rdd: RDD<WrittenFile>) =>
        saveFiles(rdd, directory, saveWrittenFiles.bind(undefined, settings, savedKeys(this.columns, table)), {
          ...options,
          check: (_, replaced) => refuseRoundedFiles(rdd, site.operator, replaced),
        }),
    );
    return { rows, files, bytes };
  }

  /** Several threads do not keep the order of the rows that they write to partition directories. */
  reasonToKeepOrder(): string | undefined {
    return hasTrait(wholeFootprint(this.frame), "sort") ? "it writes sorted rows to partition directories" : undefined;
  }

  /** Whether the query may have other rows when it runs again. */
  mayVary(): Promise<boolean> {
    return mayVary(this.frame, this.#builder);
  }

  /** The tables that it reads, by their ids. */
  get tables(): ReadonlyMap<number, Table> {
    return this.#builder.tables;
  }

  /** See `QueryBuilder.stableDescription`. */
  stableDescription(numberOf: (table: Table) => number): Promise<unknown> {
    return this.#builder.stableDescription(this.frame, numberOf);
  }

  syntaxTree(): Promise<QueryTree> {
    return this.#builder.syntaxTree(this.frame);
  }

  optimizedPlan(): Promise<LogicalPlan> {
    return this.#builder.planner.optimizedPlan(this.frame);
  }

  /** Returns what the query's tables have read, once it has run. */
  listings(): InputListing[] {
    return this.#builder.listings();
  }

  #distribution(reason: string | undefined): Distribution {
    return chooseDistribution(this.#builder.action, this.#builder.reasonToDistribute(this.frame) ?? reason);
  }

  #taskSize(reason: string | undefined): TaskSize {
    return reason === NEEDS_PARTITIONS || this.callsFunctions ? MEDIUM_TASKS : LARGE_TASKS;
  }

  async #runner(distribution: Distribution, size: TaskSize): Promise<StageRunner> {
    const builder = this.#builder;
    const query = await ("slots" in distribution
      ? builder.planner.compileWhole(this.frame, distribution.slots)
      : builder.planner.compile(this.frame, size.mayEnlargeSplits));
    return new StageRunner(query, builder.action, size.broadcastShare);
  }

  #explain(distribution: Distribution, root: Relation): string {
    return `${describeDistribution(distribution)}\n${this.#builder.restoreNames(explainPlan(root))}`;
  }

  /** Returns a function that replaces the generated names in a text with those that the user knows. */
  #labeler(runner: StageRunner): (text: string) => string {
    const label = columnLabeler(runner.logicalPlan, namesOf(this.columns), (scan) =>
      this.#builder.planner.namesOfTable(scan),
    );
    return (text) => label(this.#builder.restoreNames(text));
  }

  /** Adds the plan to the event log, for the web UI. */
  #postPlan(
    id: string,
    distribution: Distribution,
    runner: StageRunner,
    root: Relation,
    hide: (text: string) => string,
  ): void {
    const { context, site } = this.#builder.action;
    const label = this.#labeler(runner);
    const readable = (text: string) => label(hide(text));
    const stages = describePlan(root, (stageId) => runner.metricsOf(stageId), readable);
    const plan = `${describeDistribution(distribution)}\n${explainPlan(root, readable)}`;
    const operators = runner.operators()?.map((operator) => ({ ...operator, details: operator.details.map(readable) }));
    postEvent(context, { kind: "queryPlan", library: "sql", id, site: String(site), plan, stages, operators });
  }

  /**
   * Runs the stages, and passes the RDD of the result to `use`. `select` is the select list, or converts each column.
   * `reason` is why the action needs a distributed plan.
   */
  async run<T, R>(
    output: Output,
    select: string[] | ((value: string, column: Field) => string),
    reason: string | undefined,
    use: (rdd: RDD<T>, partitions: number) => R | Promise<R>,
    size = this.#taskSize(reason),
  ): Promise<R> {
    const distribution = this.#distribution(reason);
    const runner = await this.#runner(distribution, size);
    runner.gathersResult = output.kind === "files" && output.singleFile === true;
    if (reason === undefined || reason === OUT_OF_MEMORY) {
      const keys = partitionColumnsOf(output);
      runner.groupsResultBy = keys.map((key) => this.columns.findIndex(({ name }) => isSameName(name, key)));
      runner.mergesSmallResult = output.kind === "files" && keys.length === 0;
    }
    const items =
      typeof select === "function"
        ? this.columns.map((column, index) => `${select(`fragment.c${index}`, column)} AS c${index}`)
        : select;
    try {
      return await this.#runPlan(runner, distribution, { items, output, keepsRdd: reason === NEEDS_PARTITIONS }, use);
    } catch (error) {
      // The error of a task cannot name its condition. If the condition is lowered, the query has failed all the same.
      if (VolleyError.is(error, "DEFAULT_IGNORED") && !isConditionError(error as unknown))
        this.#builder.warn("DEFAULT_IGNORED", error.message);
      // Partitions bound the memory of the operators that DuckDB cannot spill.
      if (VolleyError.is(error, MUST_DISTRIBUTE)) return this.run(output, select, OUT_OF_MEMORY, use);
      if (!VolleyError.is(error, "OUT_OF_MEMORY") || !runner.hasLargeTasks) throw error;
      const { context, site } = this.#builder.action;
      const message = `The query of ${site} ran out of memory, and runs again with smaller splits and without large broadcasts`;
      postEvent(context, { kind: "warning", code: "QUERY_OUT_OF_MEMORY", message });
      return this.run(output, select, reason, use, SMALL_TASKS);
    }
  }

  async #runPlan<T, R>(
    runner: StageRunner,
    distribution: Distribution,
    {
      items,
      output,
      keepsRdd,
    }: { readonly items: readonly string[]; readonly output: Output; readonly keepsRdd: boolean },
    use: (rdd: RDD<T>, partitions: number) => R | Promise<R>,
  ): Promise<R> {
    const id = String(nextQueryId++);
    const hide = this.#builder.parameters.hider(this.frame);
    const post = (root: Relation) => this.#postPlan(id, distribution, runner, root, hide);
    const { context, site } = this.#builder.action;
    const result = await runner.runStages(post, (message) =>
      postEvent(context, {
        kind: "advice",
        rule: "skewed-key",
        message: message(this.#labeler(runner)),
        site: String(site),
      }),
    );
    const rdd = runner.toRdd<T>(result.fragments, items, output);
    // The rows of a cache or of `rdd()` may reach a `foreach`.
    if (keepsRdd && this.reasonToKeepOrder() !== undefined) declareFacts(rdd, { order: "sortsAll" });
    declareListings(rdd, this.#builder.listings(), await this.#builder.definitionOf(this.frame));
    const value = await site.attribute(() => use(rdd, taskCount(result)));
    if (runner.metricsOf() !== undefined) post(result);
    return value;
  }
}
