/** Turns the definition of a DataFrame into one SQL query, and collects its parameters, functions and tables. */

import { VolleyError } from "volley";
import { type CallSite, containsKind, TypeInference, type ValueType, withCallSite } from "volley/extend";
import type { Parameters } from "../analysis/analyzer.js";
import { checkQuery } from "../analysis/check-query.js";
import { restoreCollations, withCollations } from "../analysis/collations.js";
import { instantParameters, withInstants } from "../analysis/instant-parameters.js";
import { optimize } from "../analysis/optimize.js";
import { duckdb } from "../base/duckdb.js";
import { GENERATED_PREFIX } from "../base/sql-text.js";
import { NameGenerator, TABLE_FUNCTION } from "../logical/builder.js";
import { type Expression, inputsOf, type LogicalNode, type LogicalPlan, namesOf } from "../logical/nodes.js";
import type { Action, Table, TableScan } from "../sources/table.js";
import type { UserFunction } from "../task/user-functions.js";
import { fromJs } from "../types/from-js.js";
import { sqlTypeOf } from "../types/from-value-type.js";
import { describeType, type Field, nativeType, type SqlType, type TableColumn } from "../types/sql-type.js";
import type { CompiledQuery } from "./stage-runner.js";
import type { FunctionDefinition } from "./user-function.js";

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

/** The definition of a DataFrame. */
export interface QueryNode {
  readonly site: CallSite;
  build(builder: QueryBuilder): Promise<Resolved>;
  /** Set while the DataFrame is cached. The function returns undefined if the query has to be computed instead. */
  cached?: ((builder: QueryBuilder) => Promise<Table | undefined>) | undefined;
}

const PARAMETER = new RegExp(`\\$(${GENERATED_PREFIX}p\\d+_)`, "g");
const GENERATED_NAME = new RegExp(`${GENERATED_PREFIX}(?:p|udf_)\\d+_(?:call)?`, "g");

export class QueryBuilder {
  readonly action: Action;
  readonly #resolved = new Map<QueryNode, Resolved>();
  readonly #inProgress = new Set<QueryNode>();
  readonly #parameters: Parameters = { values: {}, types: {} };
  readonly #definitions = new Set<FunctionDefinition>();
  readonly #tables = new Map<number, Table>();
  /** The user's names for generated ones. */
  readonly #labels = new Map<string, string>();
  readonly #names = new NameGenerator();
  /** The parameters that contain a Date and are bound as TIMESTAMP so far, by name. */
  readonly #dates = new Map<string, { type: SqlType; value: unknown }>();
  #parameterCount = 0;
  readonly #scans = new Map<string, TableScan>();

  constructor(action: Action) {
    this.action = action;
  }

  /** Returns the query of a DataFrame. Calls must not overlap. `useCache` is false to compute the rows to cache. */
  async resolve(node: QueryNode, useCache = true): Promise<Resolved> {
    const known = this.#resolved.get(node);
    if (known !== undefined) return known;
    try {
      if (this.#inProgress.has(node)) throw new VolleyError("SQL_ANALYSIS", "a view refers to itself");
      this.#inProgress.add(node);
      const table = useCache ? await node.cached?.(this) : undefined;
      const resolved = table === undefined ? await node.build(this) : await this.table(table);
      this.#resolved.set(node, resolved);
      return resolved;
    } catch (error) {
      throw withCallSite(error, node.site);
    } finally {
      this.#inProgress.delete(node);
    }
  }

  /** Returns the SQL that refers to a value. The value is bound, and never becomes part of the text. */
  parameter(value: unknown, label = "value"): string {
    const name = `${GENERATED_PREFIX}p${++this.#parameterCount}_`;
    const description = `the parameter $${label}`;
    const inferred = new TypeInference({ subject: description, integers: true }).addAll([value]).type();
    const type = sqlTypeOf(inferred, `$${label}`);
    this.#parameters.values[name] = fromJs(type, description)(value);
    this.#parameters.types[name] = value === null || value === undefined ? duckdb().SQLNULL : nativeType(type);
    this.#labels.set(name, label);
    if (this.action.settings.timeZone !== "UTC" && containsKind(inferred, "date"))
      this.#dates.set(name, { type, value });
    return `$${name}`;
  }

  /** Returns the name by which the query calls a user-defined function. */
  function(definition: FunctionDefinition, label = "udf"): string {
    this.#definitions.add(definition);
    this.#labels.set(definition.macro, label);
    return definition.macro;
  }

  async table(table: Table): Promise<Resolved> {
    const id = await this.action.analyzer.declareTable(table.columns, table.estimatedRows);
    this.#tables.set(id, table);
    const { columns } = table;
    return {
      sql: `SELECT ${restoreCollations(columns)} FROM ${TABLE_FUNCTION}(${id})`,
      names: namesOf(columns),
      declared: declaredTypes(columns),
    };
  }

  /** Returns the columns of a table that stores the result of a query. `columns` is the result of `describe`. */
  tableColumns(sql: string, columns: readonly Field[]): Promise<readonly TableColumn[]> {
    return withCollations(this.action.analyzer, { sql, parameters: this.#parametersOf(sql), columns });
  }

  /** Returns the estimated number of rows of the largest table so far. */
  largestTableRows(): number {
    return Math.max(1, ...[...this.#tables.values()].map(({ estimatedRows }) => estimatedRows));
  }

  /** Binds a query and returns its columns. An error points to the first DataFrame that does not bind. */
  async describe(sql: string): Promise<Field[]> {
    try {
      const columns = await this.#describe(sql);
      return (await this.#bindInstants(sql)) ? await this.#describe(sql) : columns;
    } catch (error) {
      for (const [node, resolved] of this.#resolved) {
        await this.#describe(resolved.sql).catch((first: unknown) => Promise.reject(withCallSite(first, node.site)));
      }
      throw error;
    }
  }

  /** Whether an expression is of type BOOLEAN. One that does not bind has no type. */
  async isBoolean(expression: string, from: string): Promise<boolean> {
    try {
      return (await this.#describe(`SELECT ${expression} FROM ${from}`))[0]?.type.id === "BOOLEAN";
    } catch (error) {
      if (VolleyError.is(error, "SQL_ANALYSIS")) return false;
      throw error;
    }
  }

  /** Like `describe`, but also returns the types that zod schemas gave the columns. */
  async columnsOf(query: Resolved): Promise<Field[]> {
    return (await this.describe(query.sql)).map((column) => ({ ...column, declared: declaredIn(query, column.name) }));
  }

  /** Returns the types of a query's columns as `DESCRIBE` writes them. */
  async typeNames(sql: string): Promise<string[]> {
    const rows = await this.action.analyzer.query(`DESCRIBE ${sql}`, this.#parametersOf(sql));
    return rows.map((row) => String(row[1]));
  }

  /** Returns the logical plan of a query that `describe` has accepted, and prepares its scans. */
  async logicalPlan(sql: string, width: number): Promise<LogicalPlan> {
    const columnsOfTable = (id: number) => namesOf((this.#tables.get(id) as Table).columns);
    const query = { sql, width, parameters: this.#parametersOf(sql), names: this.#names, columnsOfTable };
    const plan = await optimize(this.action.analyzer, query);
    await this.#prepareScans(plan.node, [], new Set());
    return plan;
  }

  async compile(sql: string, width: number): Promise<CompiledQuery> {
    const plan = await this.logicalPlan(sql, width);
    return { plan, scans: this.#scans, functions: await this.#declareFunctions() };
  }

  /** Replaces the generated names of parameters and functions with the user's. */
  restoreNames(text: string): string {
    return text.replace(GENERATED_NAME, (name) => this.#labels.get(name.replace(/call$/, "")) ?? name);
  }

  async #describe(sql: string): Promise<Field[]> {
    const { analyzer } = this.action;
    try {
      checkQuery(await analyzer.parse(sql), { generated: true });
      await this.#declareFunctions();
      const { values, types } = this.#parametersOf(sql);
      return await analyzer.withConnection(async (connection) => {
        // The types of a prepared statement are not final until its parameters are bound.
        const result = await connection.run(`SELECT * FROM (${sql}) LIMIT 0`, values, types);
        return result.columnNames().map((name, index) => ({ name, type: describeType(result.columnType(index)) }));
      });
    } catch (error) {
      if (!VolleyError.is(error)) throw error;
      // The text of a DataFrame's query is generated, so a position in it would not help.
      throw new VolleyError(error.code, this.restoreNames(error.message).replace(/ in line \d+ of the query: .*$/, ""));
    }
  }

  /** Binds the Dates that a query uses as instants to TIMESTAMPTZ, and returns whether there are any. */
  async #bindInstants(sql: string): Promise<boolean> {
    if (this.#dates.size === 0) return false;
    const parameters = this.#parametersOf(sql);
    const dates = new Map(
      [...this.#dates].flatMap(([name, { type }]) => (name in parameters.values ? [[name, type]] : [])),
    );
    if (dates.size === 0) return false;
    const columnsOfTable = (id: number) => this.#tables.get(id)!.columns;
    const names = await instantParameters(this.action.analyzer, { sql, parameters, dates, columnsOfTable });
    for (const name of names) {
      const type = withInstants(dates.get(name)!);
      this.#parameters.values[name] = fromJs(type, "a parameter")(this.#dates.get(name)!.value);
      this.#parameters.types[name] = nativeType(type);
      this.#dates.delete(name);
    }
    return names.length > 0;
  }

  #declareFunctions(): Promise<UserFunction[]> {
    return Promise.all([...this.#definitions].map((definition) => definition.declare(this.action.analyzer)));
  }

  #parametersOf(sql: string): Parameters {
    // A generated column name, which is quoted, can mention a parameter that the query itself does not use.
    const code = sql.replace(/'[^']*'|"[^"]*"/g, "");
    const names = new Set(Array.from(code.matchAll(PARAMETER), ([, name]) => name));
    const pick = <T>(all: Record<string, T>) =>
      Object.fromEntries(Object.entries(all).filter(([name]) => names.has(name)));
    return { values: pick(this.#parameters.values), types: pick(this.#parameters.types) };
  }

  async #prepareScans(node: LogicalNode, conditions: readonly Expression[], visited: Set<LogicalNode>): Promise<void> {
    if (visited.has(node)) return;
    visited.add(node);
    if (node.kind === "scan") {
      this.#scans.set(node.id, await (this.#tables.get(node.table) as Table).scan(node.bindings, conditions));
    }
    const own = node.kind === "filter" ? [...conditions, ...node.conditions] : [];
    for (const input of inputsOf(node))
      await this.#prepareScans(input, node.kind === "project" ? conditions : own, visited);
  }
}
