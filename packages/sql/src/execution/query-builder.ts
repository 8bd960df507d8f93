/** Turns the definition of a DataFrame into one SQL query, and collects its parameters, functions and tables. */

import { VolleyError } from "volley";
import { type CallSite, postEvent, withCallSite } from "volley/extend";
import type { DeltaSnapshot } from "volley/formats";
import { type InputListing, separatorHint, type WarningCode } from "volley/internal";
import { containsKind, TypeInference, type ValueType } from "volley/schema";
import { boundPlan, constantsOf } from "../analysis/bound-plan.js";
import { checkParameters } from "../analysis/check-parameters.js";
import { checkQuery } from "../analysis/check-query.js";
import { restoreTypes, withCollations } from "../analysis/collations.js";
import { instantParameters, withInstants, withoutInstants } from "../analysis/instant-parameters.js";
import { optimize } from "../analysis/optimize.js";
import { isUnordered, type OrderContext, withStableOrder } from "../analysis/stable-order.js";
import { refuseIgnoredZone, refuseInstantsAsText } from "../analysis/zone-casts.js";
import { GENERATED_PREFIX, quoteName } from "../base/sql-text.js";
import { NameGenerator, TABLE_FUNCTION } from "../logical/builder.js";
import { type LogicalPlan, namesOf, type OpaqueNode, type ScanNode } from "../logical/nodes.js";
import { scanRequests } from "../logical/scan-requests.js";
import type { Action, RegisteredFunction, Table, TableScan, WholeTable } from "../sources/table.js";
import { withSparkExpressions } from "../spark/operators.js";
import { containsMap } from "../spark/ordering.js";
import { ROW_POSITION, replaceCalls } from "../spark/placeholders.js";
import { nextRowPosition } from "../task/row-positions.js";
import type { UserFunction } from "../task/user-functions.js";
import { containsVariant, encode } from "../types/exchange-encoding.js";
import { bindParameters, type Parameters, type QueryParameter } from "../types/parameters.js";
import { containsType, describeType, type Field, isZoned, type SqlType, type TableColumn } from "../types/sql-type.js";
import { MS_PER_DAY } from "../types/to-js.js";
import { sqlTypeOf } from "../types/value-types.js";
import { constantsHider, scalarsOf } from "./hidden-parameters.js";
import { checkRepeatedLists } from "./repeated-lists.js";
import { mayVary, type Reuse, reusedNodes } from "./shared-frames.js";
import type { CompiledQuery } from "./stage-runner.js";
import { StepResolver } from "./step-resolver.js";
import { FunctionDefinition, withCastArguments } from "./user-function.js";
import { variesBetweenRuns } from "./varying-queries.js";

/** A query, and the names of its columns. */
export interface Resolved {
  readonly sql: string;
  readonly names: readonly string[];
  /** The types that zod schemas gave the columns, by name in lower case. */
  readonly declared?: DeclaredTypes | undefined;
}

export type DeclaredTypes = ReadonlyMap<string, ValueType>;

export function declaredTypes(columns: readonly Pick<Field, "name" | "declared">[]): DeclaredTypes {
  return new Map(columns.flatMap(({ name, declared }) => (declared ? [[name.toLowerCase(), declared] as const] : [])));
}

export function declaredIn(query: Resolved, name: string): ValueType | undefined {
  return query.declared?.get(name.toLowerCase());
}

/** With the wrong separator, a CSV file has one column that is named like its whole header. */
export function wrongSeparatorHint(names: readonly string[]): string {
  return names.length === 1 ? separatorHint(names[0]!, "\0") : "";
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
  build(builder: QueryBuilder): Promise<Resolved>;
  /** Returns the number of rows, if it is known without a query. */
  readonly count?: ((action: Action) => Promise<number | undefined>) | undefined;
  /** Set while the DataFrame is cached. The function returns undefined if the query has to be computed instead. */
  cached?: ((builder: QueryBuilder) => Promise<Table | undefined>) | undefined;
}

const PARAMETER = new RegExp(`\\$(${GENERATED_PREFIX}p\\d+_)`, "g");
const TABLE_ID = new RegExp(`${TABLE_FUNCTION}\\((\\d+)\\)`, "g");
const GENERATED_NAME = new RegExp(`${GENERATED_PREFIX}(?:p|udf_)\\d+_(?:call)?`, "g");

/** Matches DuckDB's errors for a map in `explode` and its variants. */
const MAP_AS_LIST = /UNNEST\(\) can only .* not MAP|'len\(MAP/;
const EXPLODE_HINT =
  "\nTo explode a map, write explode(mapEntries(map)), or map_entries in SQL text. Each entry has the fields key and value.";

const ROW_POSITIONS = new FunctionDefinition(nextRowPosition, ["integer"], "bigint", false, { isSerial: true });

export class QueryBuilder {
  readonly action: Action;
  /** The queries that are read instead of these versions of Delta tables. */
  replacedSnapshots: ReadonlyMap<DeltaSnapshot, QueryNode> | undefined;
  readonly #resolved = new Map<QueryNode, Resolved>();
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
  /** The columns of the queries that have been bound, by their text. */
  readonly #described = new Map<string, Field[]>();
  /** The results of `#executable`, by the text with placeholders. */
  readonly #executables = new Map<string, string>();
  readonly #sparkExpressions = new Map<string, string>();
  readonly #warnings = new Set<string>();
  #readsCache = false;
  /** Whether a query that has been bound depends on the current time. */
  #variesBetweenRuns = false;
  #reused: Reuse | undefined;
  /** The queries that are computed once for all of their uses, by name. Each may read the earlier ones. */
  readonly #shared = new Map<string, string>();
  readonly #scans = new Map<string, TableScan>();

  readonly #steps: StepResolver;
  readonly #store: (query: Resolved) => Promise<Table>;

  /** `store` runs a query of this builder, and returns a table of its result. */
  constructor(action: Action, store: (query: Resolved) => Promise<Table>) {
    this.action = action;
    this.#store = store;
    this.#steps = new StepResolver({
      action,
      expand: (sql) => this.#expand(sql),
      withShared: (sql) => this.withShared(sql),
      parametersIn: (sql) => this.#usedIn(sql),
      columnsOfTable: (id) => this.#tables.get(id)?.columns ?? [],
      bind: (sql) => this.#bind(sql),
    });
  }

  /** Returns the query of a DataFrame. Calls must not overlap. `useCache` is false to compute the rows to cache. */
  async resolve(node: QueryNode, useCache = true): Promise<Resolved> {
    const known = this.#resolved.get(node);
    if (known !== undefined) return known;
    try {
      if (this.#inProgress.has(node)) throw new VolleyError("SQL_ANALYSIS", "a view refers to itself");
      this.#inProgress.add(node);
      this.#reused ??= await reusedNodes(node, this);
      const { cached } = this.#reused.copies.get(node) ?? node;
      this.#readsCache ||= useCache && cached !== undefined;
      const table = useCache ? await cached?.(this) : undefined;
      let resolved = table === undefined ? await node.build(this) : await this.table(table);
      if (this.#reused.nodes.has(node)) resolved = await this.#share(resolved, this.#reused.plannedApart.has(node));
      this.#resolved.set(node, resolved);
      this.#steps.addInput(resolved.sql);
      node.names = resolved.names;
      return resolved;
    } catch (error) {
      throw withCallSite(error, node.site);
    } finally {
      this.#inProgress.delete(node);
    }
  }

  /** A query that always has the same rows is repeated instead, so that each use can skip columns and row groups. */
  async #share(query: Resolved, isPlannedApart: boolean): Promise<Resolved> {
    await this.describe(query.sql);
    if (!(await this.mayVary(query.sql))) return query;
    if (isPlannedApart && !this.action.isDryRun) {
      const stored = { ...(await this.#store(query)), isUnordered: () => this.isUnordered(query.sql) };
      return { ...query, sql: (await this.table(stored)).sql };
    }
    const name = `${GENERATED_PREFIX}shared_${this.#shared.size}_`;
    this.#shared.set(name, query.sql);
    const reader = `SELECT * FROM ${name}`;
    this.#steps.addShared(reader, query.sql);
    return { ...query, sql: reader };
  }

  /** Whether a query may have other rows when it runs again. */
  async mayVary(sql: string): Promise<boolean> {
    const readsVarying = [...this.#tables].some(([id, table]) => table.mayVary && sql.includes(tableQuery(id, table)));
    return readsVarying || mayVary(sql, this.action.analyzer);
  }

  /** Whether the rows of a query may come in another order when it runs again. */
  isUnordered(sql: string): Promise<boolean> {
    return isUnordered(this.withShared(sql), this.#orderContext());
  }

  #orderContext(): OrderContext {
    return {
      analyzer: this.action.analyzer,
      positionFunction: ROW_POSITIONS.macro,
      isUnordered: async (id) => (await this.#tables.get(id)?.isUnordered?.()) === true,
      onUnstableDraws: () =>
        this.warn(
          "SQL_UNSTABLE_DRAWS",
          "rand and randn with a seed may give a row another value in each action, because their SELECT also has a join, " +
            "a grouping, a window or a subquery. Call them in a withColumn or a SELECT of their own.",
        ),
    };
  }

  /** Adds the definitions of the shared queries that a query reads. */
  withShared(sql: string): string {
    const definitions: string[] = [];
    for (const [name, query] of [...this.#shared].reverse()) {
      if ([sql, ...definitions].some((text) => text.includes(name)))
        definitions.unshift(`${name} AS MATERIALIZED (${query})`);
    }
    return definitions.length === 0 ? sql : `WITH ${definitions.join(", ")} SELECT * FROM (${sql})`;
  }

  /** Returns the SQL that refers to a value. The value is bound, and never becomes part of the text. */
  parameter(value: unknown, label = "value"): string {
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
    return `$${name}`;
  }

  /** Like `parameter`, for a value in the user's own SQL. Binding fails if it is used in a way that has no effect. */
  checkedParameter(value: unknown): string {
    const sql = this.parameter(value);
    this.#checked.set(sql.slice(1), value);
    return sql;
  }

  /** Returns the name by which the query calls a user-defined function. */
  function(definition: RegisteredFunction, label = "udf"): string {
    this.#definitions.add(definition);
    this.#labels.set(definition.macro, label);
    return definition.macro;
  }

  async table(table: Table): Promise<Resolved> {
    const replacement = table.delta && this.replacedSnapshots?.get(table.delta.snapshot);
    if (replacement !== undefined) return this.resolve(replacement);
    const id = await this.action.analyzer.declareTable(table.columns, table.estimatedRows);
    this.#tables.set(id, table);
    const { columns } = table;
    return {
      sql: tableQuery(id, table),
      names: namesOf(columns),
      declared: declaredTypes(columns),
    };
  }

  /** Returns the columns of a table that stores the result of a query. `columns` is the result of `describe`. */
  async tableColumns(query: string, fields: readonly Field[]): Promise<readonly TableColumn[]> {
    const sql = await this.#executable(query);
    const hasOnlySums = this.hasOnlySums(query);
    const columns = fields.map((field) => ({ ...field, hasOnlySums }));
    return withCollations(this.action.analyzer, { sql, parameters: this.#parametersOf(sql), columns });
  }

  /** Whether a query neither reads nor names a 128-bit integer, so that it has one only as a sum of smaller integers. */
  hasOnlySums(query: string): boolean {
    const columns = [...this.#tables.values()].flatMap((table) =>
      table.columns.filter((column) => !column.hasOnlySums),
    );
    const types = [...columns, ...this.#parameters.values()].map(({ type }) => type.sql);
    const named = [...this.#definitions].flatMap(({ typeNames }) => typeNames);
    return ![this.withShared(query), ...types, ...named].some((text) => /\bu?(hugeint|int128)\b/i.test(text));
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
    this.#warnings.add(message);
    postEvent(this.action.context, { kind: "warning", code, message });
  }

  /** Returns the whole text of a query, with its tables by id and the types and values of its parameters. */
  async parts(query: string) {
    const sql = await this.#executable(query);
    const parameters = this.#usedIn(sql).map(({ type, value }) => [type.sql, value]);
    return { sql, parameters, tables: this.#tables as ReadonlyMap<number, Table> };
  }

  /** Returns the listings of the files that the tables read. */
  listings(): InputListing[] {
    return [...this.#tables.values()].flatMap((table) => table.listings?.() ?? []);
  }

  /** Returns the estimated number of rows of the largest table so far. */
  largestTableRows(): number {
    return Math.max(1, ...[...this.#tables.values()].map(({ estimatedRows }) => estimatedRows));
  }

  /** Binds a query and returns its columns. An error points to the first DataFrame that does not bind. */
  async describe(sql: string): Promise<Field[]> {
    const known = this.#described.get(sql);
    if (known !== undefined) return known;
    try {
      let columns = await this.#describe(sql);
      if (await this.#bindInstants(await this.#executable(sql))) {
        this.#steps.reset();
        this.#executables.clear();
        this.#described.clear();
        columns = await this.#describe(sql);
      }
      await this.#checkInstants(await this.#executable(sql));
      this.#described.set(sql, columns);
      return columns;
    } catch (error) {
      for (const [node, resolved] of this.#resolved) {
        await this.#describe(resolved.sql).catch((first: unknown) => Promise.reject(withCallSite(first, node.site)));
      }
      throw error;
    }
  }

  /** Like `describe`, but returns undefined for a query that does not bind. */
  async describeIfValid(sql: string): Promise<Field[] | undefined> {
    try {
      return await this.#describe(sql);
    } catch (error) {
      if (VolleyError.is(error, "SQL_ANALYSIS")) return undefined;
      throw error;
    }
  }

  /** Like `describe`, but also returns the types that zod schemas gave the columns. */
  async columnsOf(query: Resolved): Promise<Field[]> {
    return (await this.describe(query.sql)).map((column) => ({ ...column, declared: declaredIn(query, column.name) }));
  }

  /** Returns the types of a query's columns as `DESCRIBE` writes them. */
  async typeNames(query: string): Promise<string[]> {
    const sql = await this.#executable(query);
    const rows = await this.action.analyzer.query(`DESCRIBE ${sql}`, this.#parametersOf(sql));
    return rows.map((row) => String(row[1]));
  }

  /** Returns the logical plan of a query that `describe` has accepted, and prepares its scans. */
  async logicalPlan(sql: string, width: number, mayEnlargeSplits = false): Promise<LogicalPlan> {
    const plan = await this.optimizedPlan(sql, width);
    for (const [node, request] of scanRequests(plan)) {
      const table = this.#tables.get(node.table)!;
      const { source, ...scan } = await table.scan(request, mayEnlargeSplits);
      const replaced = node.bindings.flatMap(({ name, index }) => {
        const { type } = table.columns[index]!;
        return containsVariant(type) ? `${encode(name, type)} AS ${name}` : [];
      });
      this.#scans.set(node.id, { ...scan, source: { ...source, replaced } });
    }
    return plan;
  }

  /** Like `logicalPlan`, but prepares no scans. */
  async optimizedPlan(sql: string, width: number): Promise<LogicalPlan> {
    return this.#optimize(await this.#executable(sql), width);
  }

  async compile(sql: string, width: number, mayEnlargeSplits: boolean): Promise<CompiledQuery> {
    const plan = await this.logicalPlan(sql, width, mayEnlargeSplits);
    return { plan, scans: this.#scans, functions: await this.#declareFunctions() };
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
  async compileWhole(body: string, width: number, slots: number): Promise<CompiledQuery> {
    const sql = await this.#executable(body);
    const tables = [...this.#tables].filter(([id, table]) => sql.includes(tableQuery(id, table)));
    const needsRequests = tables.some(([, { whole }]) => (whole as WholeTable).needsRequests);
    const requests = needsRequests ? [...scanRequests(await this.#optimize(sql, width))] : undefined;
    const scans = new Map<string, TableScan>();
    const inputs: OpaqueNode["inputs"][number][] = [];
    let text = sql;
    for (const [id, table] of tables) {
      const bindings = table.columns.map((_, index) => ({ name: this.#names.next(), index }));
      const node = { kind: "scan", id: this.#names.next("scan_"), table: id, bindings } as const;
      const own = requests?.filter(([scan]) => scan.table === id).map(([, request]) => request);
      scans.set(node.id, await (table.whole as WholeTable).scan(bindings, own));
      const name = this.#names.next(`${GENERATED_PREFIX}input_`);
      inputs.push({ name, plan: { node, outputs: namesOf(bindings) } });
      const aliases = namesOf(table.columns).map(quoteName).join(", ");
      text = text.replaceAll(tableQuery(id, table), () => `SELECT * FROM ${name} AS ${name}(${aliases})`);
    }
    const columns = Array.from({ length: width }, () => this.#names.next());
    const node = { kind: "opaque", query: { sql: text }, columns, inputs, reason: "", step: "Query" } as const;
    return { plan: { node, outputs: columns }, scans, functions: [], whole: { slots, parameters: this.#usedIn(sql) } };
  }

  /** Returns the names of the columns of the table that a scan reads. */
  namesOfTable({ table }: ScanNode): string[] {
    return namesOf(this.#tables.get(table)!.columns);
  }

  /** Returns what decides the rows of a planned query, without the ids that depend on earlier queries. */
  definitionOf(sql: string) {
    const ids = [...this.#tables.keys()];
    const tables = [...this.#tables.values()];
    const text = this.withShared(sql).replace(TABLE_ID, (_, id) => `table ${ids.indexOf(Number(id))}`);
    const definition = [
      this.restoreNames(text),
      this.action.settings.timeZone,
      Array.from(this.#parameters.values(), ({ value }) => value),
      Array.from(this.#definitions, ({ f, typeNames, passNulls }) => [f, typeNames, passNulls]),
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
  parametersHider(sql: string): (plan: string) => string {
    const values = Array.from(this.#parameters.values(), ({ value }) => value);
    return constantsHider(this.withShared(sql), values);
  }

  /** Replaces the generated names of parameters and functions with the user's. */
  restoreNames(text: string): string {
    return text.replace(GENERATED_NAME, (name) => this.#labels.get(name.replace(/call$/, "")) ?? name);
  }

  /** Returns the whole text of a query as DuckDB runs it, with the shared queries and without placeholders. */
  async #executable(query: string): Promise<string> {
    const known = this.#executables.get(query);
    if (known !== undefined) return known;
    const { macro } = ROW_POSITIONS;
    let sites = 0;
    const ordered = await withStableOrder((await this.#steps.resolve(query)).sql, this.#orderContext());
    const sql = replaceCalls(ordered, macro, () => `${macro}(${sites++})`);
    this.#executables.set(query, sql);
    return sql;
  }

  /** Replaces all placeholders but the typed operations. */
  async #expand(sql: string): Promise<string> {
    const { analyzer } = this.action;
    const written = await withSparkExpressions(sql, analyzer, this.#sparkExpressions);
    const checked = await checkRepeatedLists(written, analyzer, (message) => this.warn("SQL_FUNCTION_CALLS", message));
    const typed = (await this.#declareFunctions()).reduce(withCastArguments, checked);
    // The calls get their numbers once the steps have been put together.
    const positioned = replaceCalls(typed, ROW_POSITION, () => `${this.function(ROW_POSITIONS, "rand")}(0)`);
    await this.#declareFunctions();
    return positioned;
  }

  async #bind(sql: string): Promise<{ columns: Field[]; varies: boolean }> {
    const { analyzer } = this.action;
    const tree = await analyzer.parse(sql);
    checkQuery(tree, { generated: true });
    const varies = variesBetweenRuns(tree, analyzer.functions.volatile);
    if (this.#checked.size > 0) checkParameters(tree, (node) => this.#checked.get(node?.identifier ?? ""));
    const { values, types } = this.#parametersOf(sql);
    return analyzer.withConnection(async (connection) => {
      // The types of a prepared statement are not final until its parameters are bound.
      const result = await connection.run(`SELECT * FROM (${sql}) LIMIT 0`, values, types);
      const columns = result
        .columnNames()
        .map((name, index) => ({ name, type: describeType(result.columnType(index)) }));
      return { columns, varies };
    });
  }

  async #describe(query: string): Promise<Field[]> {
    try {
      const { columns, varies } = await this.#steps.resolve(query);
      this.#variesBetweenRuns ||= varies;
      return columns;
    } catch (error) {
      if (!VolleyError.is(error)) throw error;
      // The text of a DataFrame's query is generated, so a position in it would not help.
      const message = this.restoreNames(error.message).replace(/ in line \d+ of the query: .*$/, "");
      const hints = [...this.#tables.values()].map(({ columns }) => wrongSeparatorHint(namesOf(columns)));
      if (MAP_AS_LIST.test(message)) hints.push(EXPLODE_HINT);
      throw new VolleyError(error.code, message + (hints.find((hint) => hint !== "") ?? ""));
    }
  }

  async #checkInstants(sql: string): Promise<void> {
    const { analyzer, settings } = this.action;
    const isUtc = settings.timeZone === "UTC";
    const hasInstants = ({ columns }: Table) => columns.some(({ type }) => containsType(type, isZoned));
    if (isUtc && ![...this.#tables.values()].some(hasInstants)) return;
    const constants = await constantsOf(analyzer, this.#parametersOf(sql));
    const columnsOfTable = (id: number) => this.#tables.get(id)?.columns ?? [];
    const plan = await boundPlan(analyzer, sql, { constants, columnsOfTable });
    refuseInstantsAsText(plan);
    if (!isUtc && /\b(IN|ANY|ALL|SOME)\b/i.test(sql)) refuseIgnoredZone(plan);
  }

  /** Binds the Dates that a query uses as instants to TIMESTAMPTZ, and returns whether a type has changed. */
  async #bindInstants(sql: string): Promise<boolean> {
    if (this.#dates.size === 0) return false;
    const parameters = this.#parametersOf(sql);
    const dates = new Map([...this.#dates].filter(([name]) => name in parameters.values));
    if (dates.size === 0) return false;
    const columnsOfTable = (id: number) => this.#tables.get(id)!.columns;
    const isDay = (value: unknown) => !(value instanceof Date) || value.getTime() % MS_PER_DAY === 0;
    const days = new Set([...dates.keys()].filter((name) => isDay(this.#parameters.get(name)?.value)));
    const names = await instantParameters(this.action.analyzer, { sql, parameters, dates, days, columnsOfTable });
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

  #declareFunctions(): Promise<UserFunction[]> {
    return Promise.all([...this.#definitions].map((definition) => definition.declare(this.action.analyzer)));
  }

  #optimize(sql: string, width: number): Promise<LogicalPlan> {
    const columnsOfTable = (id: number) => namesOf(this.#tables.get(id)!.columns);
    const query = { sql, width, parameters: this.#parametersOf(sql), names: this.#names, columnsOfTable };
    return optimize(this.action.analyzer, {
      ...query,
      positionFunction: ROW_POSITIONS.macro,
      warn: (message) => this.warn("SQL_FUNCTION_CALLS", message),
    });
  }

  #parametersOf(sql: string): Parameters {
    return bindParameters(this.#usedIn(sql));
  }

  #usedIn(sql: string): QueryParameter[] {
    // A generated column name, which is quoted, can mention a parameter that the query itself does not use.
    const code = sql.replace(/'[^']*'|"[^"]*"/g, "");
    const names = new Set(Array.from(code.matchAll(PARAMETER), ([, name]) => name!));
    return [...names].flatMap((name) => this.#parameters.get(name) ?? []);
  }
}

function tableQuery(id: number, { columns }: Table): string {
  return `SELECT ${restoreTypes(columns)} FROM ${TABLE_FUNCTION}(${id})`;
}
