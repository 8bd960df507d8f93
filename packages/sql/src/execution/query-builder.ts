/** Turns the definition of a DataFrame into a frame, and collects its parameters, functions and tables. */

import { VolleyError } from "volley";
import { type CallSite, postEvent, withCallSite } from "volley/extend";
import type { DeltaSnapshot } from "volley/formats";
import type { InputListing, WarningCode } from "volley/internal";
import { checkQuery } from "../analysis/check-query.js";
import { withCollations } from "../analysis/collations.js";
import { GENERATED_PREFIX, ROW_POSITION } from "../base/sql-text.js";
import { bind } from "../expression/bind.js";
import { type Footprint, footprintOf, footprintOfText, hasTrait } from "../expression/footprint.js";
import type { Bound, Expression } from "../expression/node.js";
import { keyOf, memoryOf } from "../expression/session-memory.js";
import { type Scope, visibleColumns, withIds } from "../frame/columns.js";
import {
  type Frame,
  type FrameColumn,
  framesIn,
  type NamedFrame,
  type ScanFrame,
  wholeFootprint,
} from "../frame/node.js";
import { withOrigin } from "../frame/origins.js";
import { namedScan, type PrintContext, Printer, type WriteScan } from "../frame/print.js";
import { isCostlyToRepeat, mayVary } from "../frame/share.js";
import type { QueryTree } from "../logical/syntax-tree.js";
import type { Action, RegisteredFunction, Table } from "../sources/table.js";
import { containsMap } from "../spark/ordering.js";
import { specialize } from "../spark/text/specialize.js";
import { nextRowPosition } from "../task/row-positions.js";
import type { UserFunction } from "../task/user-functions.js";
import { bindParameters, type QueryParameter } from "../types/parameters.js";
import type { Field, SqlType, TableColumn } from "../types/sql-type.js";
import { describeCalls } from "./described-calls.js";
import { FramePlanner } from "./frame-planner.js";
import { QueryParameters } from "./query-parameters.js";
import { type Reuse, reusedNodes } from "./reused-nodes.js";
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
  /** Set once `df.col` has named one of its columns. See frame/origins.ts. */
  qualifier?: string;
  build(builder: QueryBuilder): Promise<Frame>;
  /** Returns the number of rows, if it is known without a query. */
  readonly count?: ((action: Action) => Promise<number | undefined>) | undefined;
  /** Set while the DataFrame is cached. The function returns undefined if the query has to be computed instead. */
  cached?: ((builder: QueryBuilder) => Promise<StoredFrame | undefined>) | undefined;
}

/** In one query, each source is a common table, which counts twice toward DuckDB's limit of nesting. */
const WHOLE_SOURCES_MAX = 200;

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
  readonly parameters: QueryParameters;
  readonly planner = new FramePlanner(this);
  /** The queries that are read instead of these versions of Delta tables. */
  replacedSnapshots: ReadonlyMap<DeltaSnapshot, QueryNode> | undefined;
  readonly #resolved = new Map<QueryNode, Frame>();
  /** The DataFrames that were resolved for their own sake, and not as an input. */
  readonly #roots = new Set<QueryNode>();
  readonly #inProgress = new Set<QueryNode>();
  readonly #definitions = new Set<RegisteredFunction>();
  readonly #tables = new Map<number, Table>();
  /** The user's names for the macros of functions. */
  readonly #labels = new Map<string, string>();
  readonly #warnings = new Set<string>();
  #readsCache = false;
  /** Whether a query that has been bound depends on the current time. */
  #variesBetweenRuns = false;
  #reused: Reuse | undefined;
  #sharedCount = 0;
  #printer: Printer;
  readonly #store: (frame: Frame) => Promise<Table>;

  /** `store` runs a frame of this builder, and returns a table of its result. */
  constructor(action: Action, store: (frame: Frame) => Promise<Table>) {
    this.action = action;
    this.parameters = new QueryParameters(action);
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
      if (node.qualifier !== undefined) frame = withOrigin(frame, node.qualifier);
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
    const readsClockTwice = isPlannedApart && hasTrait(wholeFootprint(frame), "clock");
    if (!readsClockTwice && !isCostlyToRepeat(frame) && !(await mayVary(frame, this))) return frame;
    if (!isPlannedApart || this.action.isDryRun)
      return { kind: "shared", input: frame, name: `${GENERATED_PREFIX}shared_${this.#sharedCount++}_`, columns };
    return this.storedFrame({
      table: { ...(await this.#store(frame)), rows: () => this.planner.rowsOf(frame), input: frame },
      columns,
    });
  }

  async bind(expression: Expression, scope: Scope): Promise<Bound> {
    const bound = await bind(expression, scope, this);
    await this.addDraws(footprintOf(bound));
    return bound;
  }

  /** Adds the function that `rand(seed)` calls, if the footprint needs it. */
  async addDraws(footprint: Footprint): Promise<void> {
    if (hasTrait(footprint, "draw")) await this.function(ROW_POSITIONS, "rand");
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
    const footprint = footprintOfText(tree, analyzer.functions, isSpark);
    await this.addDraws(footprint);
    const frame = { kind: "text", inputs, sql, footprint, columns: [] } as const;
    return { ...frame, columns: withIds(await this.describe(frame)) };
  }

  /** Returns the columns of such a query, which was printed from `tree`, or undefined if it does not bind. */
  describeIfValid(inputs: readonly NamedFrame[], sql: string, tree: QueryTree): Promise<Field[] | undefined> {
    const footprint = footprintOfText(tree, this.action.analyzer.functions, true);
    return ifValid(() => this.fields({ kind: "text", inputs, sql, footprint, columns: [] }));
  }

  /** Returns the columns of a table that stores the result of a frame. `fields` is the result of `columnsOf`. */
  async tableColumns(frame: Frame, fields: readonly Field[]): Promise<readonly TableColumn[]> {
    const hasOnlySums = this.hasOnlySums(frame);
    const columns = fields.map((field) => ({ ...field, hasOnlySums }));
    if (!hasTrait(wholeFootprint(frame), "collation")) return columns;
    const sql = await this.#printer.print(frame);
    return withCollations(this.action.analyzer, { sql, parameters: this.parameters.valuesOf(frame), columns });
  }

  /** Whether a frame neither reads nor names a 128-bit integer, so that it has one only as a sum of smaller integers. */
  hasOnlySums(frame: Frame): boolean {
    const columns = [...this.#tables.values()].flatMap((table) =>
      table.columns.filter((column) => !column.hasOnlySums),
    );
    const types = [...columns, ...this.parameters.all].map(({ type }) => type.sql);
    const named = [...this.#definitions].flatMap(({ typeNames }) => typeNames);
    const isHuge = (name: string) => /\bu?(hugeint|int128)\b/i.test(name);
    return !hasTrait(wholeFootprint(frame), "hugeint") && ![...types, ...named].some(isHuge);
  }

  /** Whether a map may come from a table, a parameter or a function. Only those of Spark's functions are sorted by key. */
  get hasStoredMaps(): boolean {
    const hasMap = ({ type }: { readonly type: SqlType }) => containsMap(type);
    const named = [...this.#definitions].flatMap(({ typeNames }) => typeNames);
    const isTyped = this.#sources.some(({ columns }) => columns.some(hasMap)) || this.parameters.all.some(hasMap);
    return isTyped || named.some((name) => /\bmap\b/i.test(name));
  }

  /** Logs a warning, once for this query. */
  warn(code: WarningCode, message: string): void {
    if (this.#warnings.has(message)) return;
    postEvent(this.action.context, { kind: "warning", code, message });
    this.#warnings.add(message);
  }

  /** It is replaced when the type of a parameter changes. */
  get printer(): Printer {
    return this.#printer;
  }

  /** The tables that the frames read, by their ids. */
  get tables(): ReadonlyMap<number, Table> {
    return this.#tables;
  }

  /** The tables that the user has named. */
  get #sources(): Table[] {
    return [...this.#tables.values()].filter(({ isUnited }) => !isUnited);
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
    const query = calls ?? [await this.#stableText(frame, numberOf), this.parameters.all.map(({ value }) => value)];
    return [query, functions, this.#sources.map(numberOf)];
  }

  /** Returns the text and the parameters of a query that has no recorded calls. */
  async #stableText(frame: Frame, numberOf: (table: Table) => number) {
    const sql = await this.#printer.print(frame, (scan) => namedScan(`input${numberOf(this.tableOf(scan))}`, scan));
    const parameters = this.parameters.of(frame).map(({ type, value }) => [type.sql, value]);
    if (!hasTrait(wholeFootprint(frame), "udf")) return { sql, parameters };
    // The name of a function depends on how many the process has defined, and a column may be named after its call.
    const macros = Array.from(this.#definitions, ({ macro }) => macro);
    const numbered = (name: string) =>
      macros.reduce((rest, macro, index) => rest.replaceAll(macro, `udf${index}`), name);
    const tree = await this.action.analyzer.parse(sql);
    return { sql: JSON.stringify(tree, (_, part) => (typeof part === "string" ? numbered(part) : part)), parameters };
  }

  /** Returns the text and the columns of a frame that is made of the nodes of one that `describe` has accepted. */
  async print(frame: Frame, writeScan?: WriteScan): Promise<{ sql: string; fields: Field[] }> {
    return { sql: await this.#printer.print(frame, writeScan), fields: await this.fields(frame) };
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
      await this.fields(frame);
      if (await this.parameters.bindInstants(frame, this.#printer)) this.#printer = new Printer(this.#printContext());
      return await this.fields(frame);
    } catch (error) {
      if (VolleyError.is(error, "SQL_ANALYSIS") && this.parameters.switchNanosecondTypes()) {
        this.#printer = new Printer(this.#printContext());
        return this.describe(frame);
      }
      for (const [node, resolved] of this.#resolved)
        await this.fields(resolved).catch((first: unknown) => Promise.reject(withCallSite(first, node.site)));
      throw error;
    }
  }

  /** Like `describe`, for a frame that is going to run. It also returns the types that zod schemas gave the columns. */
  async columnsOf(frame: Frame): Promise<Field[]> {
    const fields = await this.describe(frame);
    await this.parameters.checkInstants(frame, this.#printer, this.#tables.values());
    this.#variesBetweenRuns ||= hasTrait(wholeFootprint(frame), "clock", "random");
    return fields.map((field, index) => ({ ...field, declared: frame.columns[index]?.declared }));
  }

  /** Returns the types of a frame's columns as `DESCRIBE` writes them. */
  async typeNames(frame: Frame): Promise<string[]> {
    const sql = await this.#printer.print(frame);
    const rows = await this.action.analyzer.query(`DESCRIBE ${sql}`, this.parameters.valuesOf(frame));
    return rows.map((row) => String(row[1]));
  }

  get callsFunctions(): boolean {
    return this.#definitions.size > 0;
  }

  /** Returns why a query cannot run as one DuckDB query, if it cannot. */
  reasonToDistribute(frame: Frame): string | undefined {
    if (this.callsFunctions) return "it calls a JavaScript function";
    if (this.#readsCache) return "it reads a cache";
    const scans = framesIn(frame).filter(({ kind }) => kind === "scan");
    if (scans.length > WHOLE_SOURCES_MAX) return `it reads more than ${WHOLE_SOURCES_MAX} sources`;
    return [...this.#tables.values()].map(({ whole }) => whole).find((whole) => typeof whole === "string");
  }

  /** Returns what decides the rows of a planned query, without the ids that depend on earlier queries. */
  async definitionOf(frame: Frame) {
    const tables = this.#sources;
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

  /** Replaces the generated names of parameters and functions with the user's. */
  restoreNames(text: string): string {
    return text.replace(GENERATED_NAME, (generated) => {
      const name = generated.replace(/call$/, "");
      return this.parameters.named(name)?.label ?? this.#labels.get(name) ?? generated;
    });
  }

  #printContext(): PrintContext {
    const { analyzer, settings } = this.action;
    const { timeZone } = settings;
    const memory = memoryOf(settings);
    const describe: PrintContext["describe"] = (sql, parameters) => analyzer.describe(sql, bindParameters(parameters));
    return {
      timeZone,
      types: memory.types,
      parameter: (name) => this.parameters.named(name) as QueryParameter,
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
    this.parameters.checkUses(tree);
  }

  /** Like `describe`, for a frame whose Dates have been bound. */
  async fields(frame: Frame): Promise<Field[]> {
    try {
      return await this.#printer.fields(frame);
    } catch (error) {
      if (!VolleyError.is(error)) throw error;
      // The text of a DataFrame's query is generated, so a position in it would not help.
      const message = this.restoreNames(error.message).replace(/ in line \d+ of the query: .*$/, "");
      throw new VolleyError(error.code, message + (MAP_AS_LIST.test(message) ? EXPLODE_HINT : ""));
    }
  }

  /** Returns the user-defined functions of all frames. */
  declareFunctions(): Promise<UserFunction[]> {
    return Promise.all([...this.#definitions].map((definition) => definition.declare(this.action.analyzer)));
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
