/** Turns the definition of a DataFrame into a frame, and collects its parameters, functions and tables. It then plans the frame. */

import { VolleyError } from "volley";
import { type CallSite, postEvent, withCallSite } from "volley/extend";
import type { DeltaSnapshot } from "volley/formats";
import type { InputListing, WarningCode } from "volley/internal";
import { containsKind, TypeInference } from "volley/schema";
import { boundPlan, constantsOf } from "../analysis/bound-plan.js";
import { checkParameters } from "../analysis/check-parameters.js";
import { checkQuery } from "../analysis/check-query.js";
import { withCollations } from "../analysis/collations.js";
import { instantParameters, withInstants, withoutInstants } from "../analysis/instant-parameters.js";
import { optimize } from "../analysis/optimize.js";
import { refuseIgnoredZone, refuseInstantsAsText } from "../analysis/zone-casts.js";
import { GENERATED_PREFIX, ROW_POSITION } from "../base/sql-text.js";
import { bind } from "../expression/bind.js";
import { type Facts, factsOf, factsOfText, hasTrait } from "../expression/facts.js";
import type { Bound, Expression, ParameterNode } from "../expression/node.js";
import { keyOf, memoryOf } from "../expression/session-memory.js";
import { type Scope, visibleColumns, withIds } from "../frame/columns.js";
import { allFacts, type Frame, type FrameColumn, framesIn, type NamedFrame, type ScanFrame } from "../frame/node.js";
import { type OrderContext, rowsOf, withStableOrder } from "../frame/order.js";
import { namedScan, nullScan, type PrintContext, Printer, type WriteScan } from "../frame/print.js";
import { mayVary } from "../frame/share.js";
import { NameGenerator } from "../logical/builder.js";
import { type LogicalPlan, namesOf, type OpaqueNode, type ScanNode } from "../logical/nodes.js";
import { scanRequests } from "../logical/scan-requests.js";
import type { QueryTree } from "../logical/syntax-tree.js";
import type { Action, RegisteredFunction, StoredRows, Table, TableScan, WholeTable } from "../sources/table.js";
import { containsMap } from "../spark/ordering.js";
import { specialize } from "../spark/text/specialize.js";
import { nextRowPosition } from "../task/row-positions.js";
import type { UserFunction } from "../task/user-functions.js";
import { containsVariant, encode } from "../types/exchange-encoding.js";
import { bindParameters, type Parameters, type QueryParameter } from "../types/parameters.js";
import { containsType, type Field, isZoned, type SqlType, type TableColumn } from "../types/sql-type.js";
import { MS_PER_DAY } from "../types/to-js.js";
import { sqlTypeOf } from "../types/value-types.js";
import { describeCalls } from "./described-calls.js";
import { constantsHider, scalarsOf } from "./hidden-parameters.js";
import { type ResultColumn, withReturnedColumns } from "./returned-columns.js";
import { type Reuse, reusedNodes } from "./reused-nodes.js";
import type { CompiledQuery } from "./stage-runner.js";
import { FunctionDefinition } from "./user-function.js";

/** A table that holds the rows of a frame, under the ids of its columns. */
export interface StoredFrame {
  readonly table: Table;
  readonly columns: readonly FrameColumn[];
}

/** The definition of a DataFrame. */
export interface QueryNode {
  readonly site: CallSite;
  /** The names of the columns, if they follow from the definition or an action has found them. Only for display. */
  names?: readonly string[] | undefined;
  /** The SQL text or the path that defines it, or else the DataFrame that it transforms. Only for display. */
  readonly origin?: string | QueryNode | undefined;
  /** Returns the DataFrames that `build` reads, once for each use. */
  inputs?(builder: QueryBuilder): readonly QueryNode[] | Promise<readonly QueryNode[]>;
  /** Whether the inputs get a plan of their own, which cannot read the common tables of the query around it. */
  readonly plansInputsApart?: boolean;
  /** Whether every action reads the files or the table as they are then. */
  readonly readsStorage?: boolean;
  /** Set if this is a cached copy of another DataFrame. A query that uses both reads the copy, unless it can be stale. */
  copyOf?: QueryNode;
  build(builder: QueryBuilder): Promise<Frame>;
  /** Returns the number of rows, if it is known without a query. */
  readonly count?: ((action: Action) => Promise<number | undefined>) | undefined;
  /** Set while the DataFrame is cached. The function returns undefined if the query has to be computed instead. */
  cached?: ((builder: QueryBuilder) => Promise<StoredFrame | undefined>) | undefined;
}

const GENERATED_NAME = new RegExp(`${GENERATED_PREFIX}(?:p|udf_)\\d+_(?:call)?`, "g");

/** Matches DuckDB's errors for a map in `explode` and its variants. */
const MAP_AS_LIST = /UNNEST\(\) can only .* not MAP|'len\(MAP/;
const EXPLODE_HINT =
  "\nTo explode a map, write explode(mapEntries(map)), or map_entries in SQL text. Each entry has the fields key and value.";

const ROW_POSITIONS = new FunctionDefinition(nextRowPosition, ["integer"], "bigint", false, {
  isSerial: true,
  macro: ROW_POSITION,
});

export class QueryBuilder {
  readonly action: Action;
  /** The queries that are read instead of these versions of Delta tables. */
  replacedSnapshots: ReadonlyMap<DeltaSnapshot, QueryNode> | undefined;
  readonly #resolved = new Map<QueryNode, Frame>();
  /** The DataFrames that were resolved for their own sake, and not as an input. */
  readonly #roots = new Set<QueryNode>();
  readonly #inProgress = new Set<QueryNode>();
  readonly #parameters = new Map<string, QueryParameter>();
  readonly #checked = new Map<string, unknown>();
  readonly #definitions = new Set<RegisteredFunction>();
  readonly #tables = new Map<number, Table>();
  /** The user's names for generated ones. */
  readonly #labels = new Map<string, string>();
  readonly #names = new NameGenerator();
  /** The types of the parameters that contain a Date, with TIMESTAMP for it, by name. */
  readonly #dates = new Map<string, SqlType>();
  readonly #warnings = new Set<string>();
  #readsCache = false;
  /** Whether a query that has been bound depends on the current time. */
  #variesBetweenRuns = false;
  #reused: Reuse | undefined;
  #sharedCount = 0;
  readonly #scans = new Map<string, TableScan>();
  /** The frames that are planned apart, and whose order a later step follows. */
  readonly #followed = new Set<Frame>();
  #printer: Printer;
  /** The columns of the frame that is being compiled. The input of `repartition` is planned during that. */
  #result: readonly ResultColumn[] = [];
  readonly #store: (frame: Frame) => Promise<Table>;

  /** `store` runs a frame of this builder, and returns a table of its result. */
  constructor(action: Action, store: (frame: Frame) => Promise<Table>) {
    this.action = action;
    this.#store = store;
    this.#printer = new Printer(this.#printContext());
  }

  /** Returns the frame of a DataFrame. Calls must not overlap. `useCache` is false to compute the rows to cache. */
  async resolve(node: QueryNode, useCache = true): Promise<Frame> {
    const known = this.#resolved.get(node);
    if (known !== undefined) return known;
    try {
      if (this.#inProgress.has(node)) throw new VolleyError("SQL_ANALYSIS", "a view refers to itself");
      if (this.#inProgress.size === 0) this.#roots.add(node);
      this.#inProgress.add(node);
      this.#reused ??= await reusedNodes(node, this);
      const { cached } = this.#reused.copies.get(node) ?? node;
      this.#readsCache ||= useCache && cached !== undefined;
      const stored = useCache ? await cached?.(this) : undefined;
      let frame = stored === undefined ? await node.build(this) : await this.storedFrame(stored);
      if (this.#reused.nodes.has(node)) frame = await this.#share(frame, this.#reused.plannedApart.has(node));
      this.#resolved.set(node, frame);
      node.names = visibleColumns(frame).map(({ name }) => name);
      return frame;
    } catch (error) {
      throw withCallSite(error, node.site);
    } finally {
      this.#inProgress.delete(node);
    }
  }

  /** A frame that always has the same rows is repeated instead, so that each use can skip columns and row groups. */
  async #share(frame: Frame, isPlannedApart: boolean): Promise<Frame> {
    const { columns } = frame;
    // Each plan reads the clock once.
    const readsClockTwice = isPlannedApart && hasTrait(allFacts(frame), "clock");
    if (!readsClockTwice && !(await mayVary(frame, this))) return frame;
    if (!isPlannedApart || this.action.isDryRun)
      return { kind: "shared", input: frame, name: `${GENERATED_PREFIX}shared_${this.#sharedCount++}_`, columns };
    return this.storedFrame({ table: { ...(await this.#store(frame)), rows: () => this.rowsOf(frame) }, columns });
  }

  /** Describes the order and the columns of a frame's rows, for a later step that follows that order. */
  async rowsOf(frame: Frame): Promise<StoredRows> {
    this.#followed.add(frame);
    return rowsOf(await this.#printer.print(frame), await this.#orderContext(frame));
  }

  async #orderContext(root: Frame, tableNames?: ReadonlyMap<number, string>): Promise<OrderContext> {
    const tables = new Map<number | string, StoredRows>();
    for (const scan of framesIn(root).filter((frame) => frame.kind === "scan")) {
      const columns = scan.stored.map(({ name }) => ({ name, variation: "fixed" as const }));
      tables.set(
        tableNames?.get(scan.table) ?? scan.table,
        (await this.tableOf(scan).rows?.()) ?? { isUnordered: false, columns },
      );
    }
    return {
      analyzer: this.action.analyzer,
      tables,
      onUnstableDraws: () =>
        this.warn(
          "SQL_FUNCTION_CALLS",
          "rand and randn with a seed may give a row another value in each action, because their SELECT also has a join, " +
            "a grouping, a window or a subquery. Call them in a withColumn or a SELECT of their own.",
        ),
    };
  }

  async bind(expression: Expression, scope: Scope): Promise<Bound> {
    const bound = await bind(expression, scope, this);
    await this.addDraws(factsOf(bound));
    return bound;
  }

  /** Adds the function that `rand(seed)` calls, if the facts need it. */
  async addDraws(facts: Facts): Promise<void> {
    if (hasTrait(facts, "draw")) await this.function(ROW_POSITIONS, "rand");
  }

  /** Returns the SQL of an expression over the inputs of a scope. */
  async sqlOf(expression: Bound, scope: Scope): Promise<string> {
    return (await this.#printer.resolver(scope.inputs)).sql(expression);
  }

  /** Returns the type of an expression, or undefined if it does not bind. */
  async typeIfValid(expression: Expression, scope: Scope): Promise<SqlType | undefined> {
    return ifValid(async () => {
      const resolver = await this.#printer.resolver(scope.inputs);
      return (await resolver.operand(await this.bind(expression, scope))).type;
    });
  }

  /** Returns the SQL that refers to a value. The value is bound, and never becomes part of the text. */
  parameter(value: unknown, label = "value"): string {
    return `$${this.parameterNode(value, { label }).name}`;
  }

  /** With `isChecked`, for a value in the user's own SQL, binding fails if it is used in a way that has no effect. */
  parameterNode(value: unknown, { label = "value", isChecked = false } = {}): ParameterNode {
    const name = `${GENERATED_PREFIX}p${this.#parameters.size + 1}_`;
    const description = `the parameter $${label}`;
    const inferred = new TypeInference({ subject: description, integers: true }).addAll([value]).type();
    const type = withoutInstants(sqlTypeOf(inferred, `$${label}`));
    const parameter = { name, label, type, value };
    // Binding checks the value now, while the error can still name the DataFrame.
    bindParameters([parameter]);
    postEvent(this.action.context, { kind: "secrets", values: scalarsOf(value).map(String) });
    this.#parameters.set(name, parameter);
    this.#labels.set(name, label);
    if (this.action.settings.timeZone !== "UTC" && containsKind(inferred, "date")) this.#dates.set(name, type);
    if (isChecked) this.#checked.set(name, value);
    return { kind: "parameter", name };
  }

  /** Adds a user-defined function to the query, which calls it by the name of its macro. */
  function(definition: RegisteredFunction, label = "udf"): Promise<UserFunction> {
    this.#definitions.add(definition);
    this.#labels.set(definition.macro, label);
    return definition.declare(this.action.analyzer);
  }

  async table(table: Table): Promise<Frame> {
    const replacement = table.delta && this.replacedSnapshots?.get(table.delta.snapshot);
    if (replacement !== undefined) return this.resolve(replacement);
    const id = await this.action.analyzer.declareTable(table.columns, table.estimatedRows);
    this.#tables.set(id, table);
    const columns = table.columns.map(({ name, declared }) => ({ name, id: name, declared }));
    return { kind: "scan", table: id, stored: table.columns, columns };
  }

  async storedFrame({ table, columns }: StoredFrame): Promise<Frame> {
    return { ...(await this.table(table)), columns };
  }

  tableOf({ table }: ScanFrame): Table {
    return this.#tables.get(table) as Table;
  }

  /**
   * Returns the frame of a query in SQL, which reads `inputs` by their names, and their columns by their ids. `parsed` is
   * the tree from which the user's text was printed.
   */
  async text(
    inputs: readonly NamedFrame[],
    sql: string,
    parsed?: { tree: QueryTree; isSpark: boolean },
  ): Promise<Frame> {
    const { analyzer } = this.action;
    const { tree, isSpark } = parsed ?? { tree: await analyzer.parse(sql), isSpark: false };
    this.#checkText(tree);
    const facts = factsOfText(tree, analyzer.functions, isSpark);
    await this.addDraws(facts);
    const frame = { kind: "text", inputs, sql, facts, columns: [] } as const;
    return { ...frame, columns: withIds(await this.describe(frame)) };
  }

  /** Returns the columns of such a query, which was printed from `tree`, or undefined if it does not bind. */
  describeIfValid(inputs: readonly NamedFrame[], sql: string, tree: QueryTree): Promise<Field[] | undefined> {
    const facts = factsOfText(tree, this.action.analyzer.functions, true);
    return ifValid(() => this.#fields({ kind: "text", inputs, sql, facts, columns: [] }));
  }

  /** Returns the columns of a table that stores the result of a frame. `fields` is the result of `columnsOf`. */
  async tableColumns(frame: Frame, fields: readonly Field[]): Promise<readonly TableColumn[]> {
    const hasOnlySums = this.hasOnlySums(frame);
    const columns = fields.map((field) => ({ ...field, hasOnlySums }));
    if (!hasTrait(allFacts(frame), "collation")) return columns;
    const sql = await this.#printer.print(frame);
    return withCollations(this.action.analyzer, { sql, parameters: this.#valuesOf(frame), columns });
  }

  /** Whether a frame neither reads nor names a 128-bit integer, so that it has one only as a sum of smaller integers. */
  hasOnlySums(frame: Frame): boolean {
    const columns = [...this.#tables.values()].flatMap((table) =>
      table.columns.filter((column) => !column.hasOnlySums),
    );
    const types = [...columns, ...this.#parameters.values()].map(({ type }) => type.sql);
    const named = [...this.#definitions].flatMap(({ typeNames }) => typeNames);
    const isHuge = (name: string) => /\bu?(hugeint|int128)\b/i.test(name);
    return !hasTrait(allFacts(frame), "hugeint") && ![...types, ...named].some(isHuge);
  }

  /** Whether a map may come from a table, a parameter or a function. Only those of Spark's functions are sorted by key. */
  get hasStoredMaps(): boolean {
    const columns = [...this.#tables.values()].flatMap((table) => table.columns);
    const named = [...this.#definitions].flatMap(({ typeNames }) => typeNames);
    const isTyped = [...columns, ...this.#parameters.values()].some(({ type }) => containsMap(type));
    return isTyped || named.some((name) => /\bmap\b/i.test(name));
  }

  /** Logs a warning, once for this query. */
  warn(code: WarningCode, message: string): void {
    if (this.#warnings.has(message)) return;
    postEvent(this.action.context, { kind: "warning", code, message });
    this.#warnings.add(message);
  }

  /** The tables that the frames read, by their ids. */
  get tables(): ReadonlyMap<number, Table> {
    return this.#tables;
  }

  /**
   * Describes a query by values that are the same in every process, and in later versions. `numberOf` identifies a table,
   * whose own id depends on earlier queries.
   */
  async stableDescription(frame: Frame, numberOf: (table: Table) => number): Promise<unknown[]> {
    const calls = await describeCalls(this.#roots, {
      inputsOf: async (node) => (await node.inputs?.(this)) ?? [],
      namesOf: (node) => this.#resolved.get(node)?.columns.map(({ name }) => this.restoreNames(name)),
    });
    const functions = Array.from(this.#definitions, ({ macro, typeNames, passNulls }) => [
      this.#labels.get(macro),
      typeNames,
      passNulls,
    ]);
    const query = calls ?? [await this.#stableText(frame, numberOf), this.parameters.map(({ value }) => value)];
    return [query, functions, Array.from(this.#tables.values(), numberOf)];
  }

  /** Returns the text and the parameters of a query that has no recorded calls. */
  async #stableText(frame: Frame, numberOf: (table: Table) => number) {
    const sql = await this.#printer.print(frame, (scan) => namedScan(`input${numberOf(this.tableOf(scan))}`, scan));
    const parameters = this.#parametersOf(frame).map(({ type, value }) => [type.sql, value]);
    if (!hasTrait(allFacts(frame), "udf")) return { sql, parameters };
    // The name of a function depends on how many the process has defined, and a column may be named after its call.
    const macros = Array.from(this.#definitions, ({ macro }) => macro);
    const numbered = (name: string) =>
      macros.reduce((rest, macro, index) => rest.replaceAll(macro, `udf${index}`), name);
    const tree = await this.action.analyzer.parse(sql);
    return { sql: JSON.stringify(tree, (_, part) => (typeof part === "string" ? numbered(part) : part)), parameters };
  }

  /** Returns the text and the columns of a frame that is made of the nodes of one that `describe` has accepted. */
  async print(frame: Frame, writeScan?: WriteScan): Promise<{ sql: string; fields: Field[] }> {
    return { sql: await this.#printer.print(frame, writeScan), fields: await this.#fields(frame) };
  }

  /** The parameters of all frames. */
  get parameters(): QueryParameter[] {
    return [...this.#parameters.values()];
  }

  /** Returns DuckDB's syntax tree of a whole query. */
  async syntaxTree(frame: Frame): Promise<QueryTree> {
    return this.action.analyzer.parse(await this.#printer.print(frame));
  }

  /** Returns the listings of the files that the tables read. */
  listings(): InputListing[] {
    return [...this.#tables.values()].flatMap((table) => table.listings?.() ?? []);
  }

  /** Returns the estimated number of rows of the largest table so far. */
  largestTableRows(): number {
    return Math.max(1, ...[...this.#tables.values()].map(({ estimatedRows }) => estimatedRows));
  }

  /** Binds a frame and returns its columns, by their ids. An error points to the first DataFrame that does not bind. */
  async describe(frame: Frame): Promise<Field[]> {
    try {
      await this.#fields(frame);
      if (await this.#bindInstants(frame)) this.#printer = new Printer(this.#printContext());
      return await this.#fields(frame);
    } catch (error) {
      for (const [node, resolved] of this.#resolved)
        await this.#fields(resolved).catch((first: unknown) => Promise.reject(withCallSite(first, node.site)));
      throw error;
    }
  }

  /** Like `describe`, for a frame that is going to run. It also returns the types that zod schemas gave the columns. */
  async columnsOf(frame: Frame): Promise<Field[]> {
    const fields = await this.describe(frame);
    await this.#checkInstants(frame);
    this.#variesBetweenRuns ||= hasTrait(allFacts(frame), "clock", "random");
    return fields.map((field, index) => ({ ...field, declared: frame.columns[index]?.declared }));
  }

  /** Returns the types of a frame's columns as `DESCRIBE` writes them. */
  async typeNames(frame: Frame): Promise<string[]> {
    const sql = await this.#printer.print(frame);
    const rows = await this.action.analyzer.query(`DESCRIBE ${sql}`, this.#valuesOf(frame));
    return rows.map((row) => String(row[1]));
  }

  /** Returns the logical plan of a frame that `describe` has accepted, and prepares its scans. */
  async logicalPlan(frame: Frame, mayEnlargeSplits = false): Promise<LogicalPlan> {
    const plan = await this.#optimize(frame, await this.#executable(frame));
    for (const [node, request] of scanRequests(plan)) {
      const table = this.#tables.get(node.table)!;
      const { source, ...scan } = withReturnedColumns(await table.scan(request, mayEnlargeSplits), table, this.#result);
      const replaced = node.bindings.flatMap(({ name, index }) => {
        const { type } = table.columns[index]!;
        return containsVariant(type) ? `${encode(name, type)} AS ${name}` : [];
      });
      this.#scans.set(node.id, { ...scan, source: { ...source, replaced } });
    }
    return plan;
  }

  /** Like `logicalPlan`, but only to be read: it prepares no scans, and does not fix the order of the rows. */
  async optimizedPlan(frame: Frame): Promise<LogicalPlan> {
    return this.#optimize(frame, await this.#printer.print(frame));
  }

  async compile(frame: Frame, mayEnlargeSplits: boolean): Promise<CompiledQuery> {
    this.#result = await this.#resultOf(frame);
    const plan = await this.logicalPlan(frame, mayEnlargeSplits);
    return { plan, scans: this.#scans, functions: await this.declareFunctions() };
  }

  get callsFunctions(): boolean {
    return this.#definitions.size > 0;
  }

  /** Returns why a query cannot run as one DuckDB query, if it cannot. */
  reasonToDistribute(): string | undefined {
    if (this.callsFunctions) return "it calls a JavaScript function";
    if (this.#readsCache) return "it reads a cache";
    return [...this.#tables.values()].map(({ whole }) => whole).find((whole) => typeof whole === "string");
  }

  /** Returns the plan that runs a query unchanged in one task. There must be no `reasonToDistribute`. */
  async compileWhole(frame: Frame, slots: number): Promise<CompiledQuery> {
    this.#result = await this.#resultOf(frame);
    const width = frame.columns.length;
    const read = new Set(framesIn(frame).flatMap((each) => (each.kind === "scan" ? each.table : [])));
    const tables = [...this.#tables].filter(([id]) => read.has(id));
    const needsRequests = tables.some(([, { whole }]) => (whole as WholeTable).needsRequests);
    const requests = needsRequests
      ? [...scanRequests(await this.#optimize(frame, await this.#executable(frame)))]
      : undefined;
    const scans = new Map<string, TableScan>();
    const inputs: OpaqueNode["inputs"][number][] = [];
    const tableNames = new Map<number, string>();
    for (const [id, table] of tables) {
      const bindings = table.columns.map((_, index) => ({ name: this.#names.next(), index }));
      const node = { kind: "scan", id: this.#names.next("scan_"), table: id, bindings } as const;
      const own = requests?.filter(([scan]) => scan.table === id).map(([, request]) => request);
      scans.set(
        node.id,
        withReturnedColumns(await (table.whole as WholeTable).scan(bindings, own), table, this.#result),
      );
      const name = this.#names.next(`${GENERATED_PREFIX}input_`);
      inputs.push({ name, plan: { node, outputs: namesOf(bindings) } });
      tableNames.set(id, name);
    }
    const sql = await this.#executable(frame, tableNames);
    const columns = Array.from({ length: width }, () => this.#names.next());
    const node = { kind: "opaque", query: { sql }, columns, inputs, reason: "", step: "Query" } as const;
    return {
      plan: { node, outputs: columns },
      scans,
      functions: [],
      whole: { slots, parameters: this.#parametersOf(frame) },
    };
  }

  /** Returns the names of the columns of the table that a scan reads. */
  namesOfTable({ table }: ScanNode): string[] {
    return namesOf(this.#tables.get(table)!.columns);
  }

  /** Returns what decides the rows of a planned query, without the ids that depend on earlier queries. */
  async definitionOf(frame: Frame) {
    const tables = [...this.#tables.values()];
    const definition = [
      await this.stableDescription(frame, (table) => tables.indexOf(table)),
      this.action.settings.timeZone,
      Array.from(this.#definitions, ({ f }) => f),
      tables.map((table) => [table.columns.map(({ name, type }) => [name, type.sql]), table.definition]),
    ];
    const inputs = tables.flatMap(({ origin }) => origin ?? []);
    return {
      definition,
      files: [...this.action.scannedFiles.values()],
      inputs,
      variesBetweenRuns: this.#variesBetweenRuns,
    };
  }

  /** Returns a function that hides the values of parameters in the plan of a query. */
  parametersHider(frame: Frame): (plan: string) => string {
    const values = Array.from(this.#parameters.values(), ({ value }) => value);
    return constantsHider(allFacts(frame).strings, values);
  }

  /** Replaces the generated names of parameters and functions with the user's. */
  restoreNames(text: string): string {
    return text.replace(GENERATED_NAME, (name) => this.#labels.get(name.replace(/call$/, "")) ?? name);
  }

  async #resultOf(frame: Frame): Promise<ResultColumn[]> {
    const fields = await this.#fields(frame);
    return frame.columns.map((column, index) => ({ ...column, type: (fields[index] as Field).type }));
  }

  /** Returns the whole text of a frame as DuckDB runs it. In a task, the tables have `tableNames`, by their ids. */
  async #executable(frame: Frame, tableNames?: ReadonlyMap<number, string>): Promise<string> {
    const writeScan = tableNames && ((scan: ScanFrame) => namedScan(tableNames.get(scan.table) as string, scan));
    const sql = await this.#printer.print(frame, writeScan);
    const isFollowed = this.#followed.has(frame);
    if (!isFollowed && !hasTrait(allFacts(frame), "ordered")) return sql;
    return withStableOrder(sql, await this.#orderContext(frame, tableNames), isFollowed);
  }

  #printContext(): PrintContext {
    const { analyzer, settings } = this.action;
    const { timeZone } = settings;
    const memory = memoryOf(settings);
    const describe: PrintContext["describe"] = (sql, parameters) => analyzer.describe(sql, bindParameters(parameters));
    return {
      timeZone,
      types: memory.types,
      parameter: (name) => this.#parameters.get(name) as QueryParameter,
      describe,
      describeStep: (sql, parameters, hasText) =>
        memory.columns.getOrCompute(`${hasText} ${keyOf(sql, parameters)}`, async () => {
          if (hasText) this.#checkText(await analyzer.parse(sql));
          return describe(sql, parameters);
        }),
      specialize: (sql, enclose, parameters) => {
        const query = { sql, enclose, timeZone, parameters, bind: (written: string) => describe(written, parameters) };
        return memory.specialized.getOrCompute(keyOf(enclose(sql), parameters), () => specialize(analyzer, query));
      },
    };
  }

  #checkText(tree: QueryTree): void {
    checkQuery(tree, { generated: true });
    if (this.#checked.size > 0) checkParameters(tree, (node) => this.#checked.get(node?.identifier ?? ""));
  }

  async #fields(frame: Frame): Promise<Field[]> {
    try {
      return await this.#printer.fields(frame);
    } catch (error) {
      if (!VolleyError.is(error)) throw error;
      // The text of a DataFrame's query is generated, so a position in it would not help.
      const message = this.restoreNames(error.message).replace(/ in line \d+ of the query: .*$/, "");
      throw new VolleyError(error.code, message + (MAP_AS_LIST.test(message) ? EXPLODE_HINT : ""));
    }
  }

  async #checkInstants(frame: Frame): Promise<void> {
    const { analyzer, settings } = this.action;
    const isUtc = settings.timeZone === "UTC";
    const hasInstants = ({ columns }: Table) => columns.some(({ type }) => containsType(type, isZoned));
    // Outside SQL text, the operators check the types of their operands.
    const facts = allFacts(frame);
    if (!hasTrait(facts, "text") || (isUtc && ![...this.#tables.values()].some(hasInstants))) return;
    const constants = await constantsOf(analyzer, this.#valuesOf(frame));
    const plan = await boundPlan(analyzer, await this.#printer.print(frame, nullScan), constants);
    refuseInstantsAsText(plan);
    if (!isUtc && hasTrait(facts, "subquery")) refuseIgnoredZone(plan);
  }

  /** Binds the Dates that a query uses as instants to TIMESTAMPTZ, and returns whether a type has changed. */
  async #bindInstants(frame: Frame): Promise<boolean> {
    if (this.#dates.size === 0) return false;
    const parameters = this.#valuesOf(frame);
    const dates = new Map([...this.#dates].filter(([name]) => name in parameters.values));
    if (dates.size === 0) return false;
    const sql = await this.#printer.print(frame, nullScan);
    const isDay = (value: unknown) => !(value instanceof Date) || value.getTime() % MS_PER_DAY === 0;
    const days = new Set([...dates.keys()].filter((name) => isDay(this.#parameters.get(name)?.value)));
    const names = await instantParameters(this.action.analyzer, { sql, parameters, dates, days });
    let hasChanged = false;
    // A query around an earlier one decides again, because it may use the same Date in further places.
    for (const [name, plain] of dates) {
      const parameter = this.#parameters.get(name)!;
      const type = names.includes(name) ? withInstants(plain) : plain;
      hasChanged ||= type.sql !== parameter.type.sql;
      this.#parameters.set(name, { ...parameter, type });
    }
    return hasChanged;
  }

  /** Returns the user-defined functions of all frames. */
  declareFunctions(): Promise<UserFunction[]> {
    return Promise.all([...this.#definitions].map((definition) => definition.declare(this.action.analyzer)));
  }

  #optimize(frame: Frame, sql: string): Promise<LogicalPlan> {
    const facts = allFacts(frame);
    const columnsOfTable = (id: number) => namesOf(this.#tables.get(id)!.columns);
    const query = {
      sql,
      width: frame.columns.length,
      parameters: this.#valuesOf(frame),
      names: this.#names,
      columnsOfTable,
    };
    return optimize(this.action.analyzer, {
      ...query,
      callsFunctions: hasTrait(facts, "udf", "draw"),
      draws: hasTrait(facts, "draw"),
    });
  }

  #parametersOf(frame: Frame): QueryParameter[] {
    return [...allFacts(frame).parameters].flatMap((name) => this.#parameters.get(name) ?? []);
  }

  #valuesOf(frame: Frame): Parameters {
    return bindParameters(this.#parametersOf(frame));
  }
}

/** Returns undefined if a query does not bind. */
async function ifValid<T>(describe: () => Promise<T>): Promise<T | undefined> {
  try {
    return await describe();
  } catch (error) {
    if (VolleyError.is(error, "SQL_ANALYSIS")) return undefined;
    throw error;
  }
}
