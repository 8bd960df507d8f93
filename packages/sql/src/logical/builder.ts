/** The state that is shared while one syntax tree is converted to a logical plan. */

import { GENERATED_PREFIX } from "../base/sql-text.js";
import { columnsOf, type Expression, type LogicalNode, type LogicalPlan, type NamedExpression } from "./nodes.js";
import { fieldsOf, operandOf, rangeTestOf } from "./range-tests.js";
import {
  columnOf,
  columnReference,
  type ExpressionTree,
  type FunctionCatalog,
  findAll,
  integerConstant,
  isExpression,
  type QueryTree,
  rewrite,
  selectTree,
  type TableTree,
} from "./syntax-tree.js";

/** The table function that represents a table while DuckDB plans a query. Its argument is the table's id. */
export const TABLE_FUNCTION = `${GENERATED_PREFIX}table`;

/** The name by which DuckDB's SQL refers to the result of a mark join. */
export const MARKER = "__mark_join_marker";

/** Thrown for syntax that has no logical operator. The enclosing query then becomes an opaque node. */
export class NoOperator extends Error {}

/** Maps `alias.column`, as written in the syntax tree, to the generated name of the column. */
export type ColumnAliases = ReadonlyMap<string, string>;

export type CommonTables = ReadonlyMap<string, LogicalPlan>;

/** Converts a query with `width` output columns. It is passed to the parts that convert subqueries. */
export type BuildQuery = (tree: QueryTree, width: number, commonTables: CommonTables) => LogicalPlan;

/** Generates the column names and operator ids of one query. */
export class NameGenerator {
  #count = 0;

  next(prefix = "_"): string {
    return `${prefix}${++this.#count}`;
  }
}

export class PlanBuilder {
  readonly names: NameGenerator;
  readonly functions: FunctionCatalog;
  readonly #unprinted: { tree: QueryTree; target: { sql: string }; skip: number }[] = [];

  constructor(names: NameGenerator, functions: FunctionCatalog) {
    this.names = names;
    this.functions = functions;
  }

  newColumns(count: number): string[] {
    return Array.from({ length: count }, () => this.names.next());
  }

  /** Wraps a tree whose columns are resolved. Its `sql` is empty until `printAll` has run. */
  expression(tree: ExpressionTree, isCondition = false): Expression {
    const nodes = findAll(tree, isExpression);
    const calls = nodes.flatMap((node) => node.function_name ?? []);
    const volatile = this.isVolatile(tree);
    const expression = {
      sql: "",
      columns: [...new Set(nodes.flatMap((node) => columnOf(node) ?? []))],
      fields: fieldsOf(tree),
      operand: operandOf(tree),
      range: isCondition && !volatile ? rangeTestOf(tree, (constant) => this.expression(constant)) : undefined,
      volatile,
      unnests: calls.includes("unnest"),
    };
    this.#unprinted.push({ tree: selectTree(tree), target: expression, skip: "SELECT ".length });
    return expression;
  }

  /** Whether a tree calls a function such as `random()`, or a user-defined function. */
  isVolatile(tree: object): boolean {
    return findAll(tree, isExpression).some(
      ({ function_name: name = "" }) => this.functions.volatile.has(name) || name.startsWith(GENERATED_PREFIX),
    );
  }

  /** Wraps a whole query. Its `sql` is empty until `printAll` has run. */
  query(tree: QueryTree): { readonly sql: string } {
    const target = { sql: "" };
    this.#unprinted.push({ tree, target, skip: 0 });
    return target;
  }

  /** Fills in the text of all expressions and queries, with one call to DuckDB. */
  async printAll(print: (trees: readonly QueryTree[]) => Promise<readonly string[]>): Promise<void> {
    const statements = await print(this.#unprinted.map(({ tree }) => tree));
    for (const [index, { target, skip }] of this.#unprinted.entries()) {
      target.sql = statements[index]!.slice(skip);
    }
  }
}

/** Collects expressions that have to become columns, and adds the projection that computes them. */
export class Projection {
  readonly #builder: PlanBuilder;
  readonly #computed: NamedExpression[] = [];

  constructor(builder: PlanBuilder) {
    this.#builder = builder;
  }

  /** Returns the column that holds the value of `tree`. A column reference needs no new column. */
  column(tree: ExpressionTree): string {
    return columnOf(tree) ?? this.newColumn(tree);
  }

  newColumn(tree: ExpressionTree): string {
    const name = this.#builder.names.next();
    this.#computed.push({ name, expression: this.#builder.expression(tree) });
    return name;
  }

  over(input: LogicalNode): LogicalNode {
    if (this.#computed.length === 0) return input;
    return { kind: "project", input, kept: columnsOf(input), computed: this.#computed };
  }
}

/** Replaces the column references of an expression with generated names. */
export function resolve(tree: ExpressionTree, scope: ColumnAliases): ExpressionTree {
  const resolved = rewrite(tree, (node) => {
    if (!isExpression(node)) return undefined;
    if (node.class === "SUBQUERY" || node.class === "STAR") throw new NoOperator("a subquery that is not a join");
    if (node.column_names === undefined) return undefined;
    const name = scope.get(node.column_names.join("."));
    if (name !== undefined) return { ...columnReference(name), alias: node.alias };
    // DuckDB qualifies every column, so a name without a table is the parameter of a lambda.
    if (node.column_names.length === 1 && node.column_names[0] !== MARKER) return node;
    throw new NoOperator("a lateral reference");
  });
  return { ...resolved, alias: "" };
}

/** Splits a condition at its top-level ANDs. */
export function conjunctsOf(tree: ExpressionTree): ExpressionTree[] {
  return tree.type === "CONJUNCTION_AND" ? (tree.children ?? []).flatMap(conjunctsOf) : [tree];
}

/** Returns the id of the table that a table reference scans, if it scans one. */
export function scannedTable(table: TableTree): number | undefined {
  const argument = table.function?.function_name === TABLE_FUNCTION ? table.function.arguments?.[0] : undefined;
  return argument && integerConstant(argument.expression);
}
