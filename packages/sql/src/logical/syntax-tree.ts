/** The parts of DuckDB's syntax tree (`json_serialize_sql`) that Volley reads. All other fields are passed through. */

export interface ExpressionTree {
  readonly class: string;
  readonly type: string;
  readonly alias?: string;
  readonly column_names?: readonly string[];
  readonly function_name?: string;
  readonly arguments?: readonly { readonly expression: ExpressionTree }[];
  readonly distinct?: boolean;
  /** The condition of an aggregate's FILTER. */
  readonly filter?: ExpressionTree | null;
  readonly order_bys?: { readonly orders: readonly OrderTree[] };
  readonly orders?: readonly OrderTree[];
  readonly partitions?: readonly ExpressionTree[];
  readonly children?: readonly ExpressionTree[];
  readonly child?: ExpressionTree;
  readonly left?: ExpressionTree;
  readonly right?: ExpressionTree;
  readonly input?: ExpressionTree;
  readonly lower?: ExpressionTree;
  readonly upper?: ExpressionTree;
  readonly try_cast?: boolean;
  readonly literal?: { readonly kind: string; readonly text: string };
  readonly type_expr?: { readonly type_name: string };
  /** The name of a type, or of a part of one. */
  readonly type_name?: string;
  readonly identifier?: string;
  readonly collation?: string;
  readonly case_checks?: readonly { readonly when_expr: ExpressionTree; readonly then_expr: ExpressionTree }[];
  readonly else_expr?: ExpressionTree;
  readonly subquery_type?: string;
  readonly subquery?: { readonly node: QueryTree };
  readonly relation_name?: string;
  readonly exclude_list?: readonly string[];
  /** Whether a star is written as `COLUMNS(...)`. */
  readonly columns?: boolean;
  /** The variables of a lambda. */
  readonly lhs?: ExpressionTree;
  /** The bounds of a window's frame, such as `CURRENT_ROW_ROWS`. */
  readonly start?: string;
  readonly end?: string;
}

export interface OrderTree {
  readonly type: string;
  readonly null_order: string;
  readonly expression: ExpressionTree;
}

export interface ModifierTree {
  readonly type: string;
  readonly distinct_on_targets?: readonly ExpressionTree[];
  readonly orders?: readonly OrderTree[];
  readonly limit?: ExpressionTree | null;
  readonly offset?: ExpressionTree | null;
  readonly limit_type?: string;
}

interface QueryBase {
  readonly modifiers: readonly ModifierTree[];
  readonly cte_map: { readonly map: readonly CommonTableTree[] };
}

export interface CommonTableTree {
  readonly key: string;
  readonly value: { readonly aliases: readonly string[]; readonly query_node: QueryTree };
}

export interface SelectTree extends QueryBase {
  readonly type: "SELECT_NODE";
  readonly select_list: readonly ExpressionTree[];
  readonly from_table: TableTree;
  readonly where_clause: ExpressionTree | null;
  readonly group_expressions: readonly ExpressionTree[];
  readonly group_sets: readonly (readonly number[])[];
  readonly aggregate_handling: string;
  readonly having: ExpressionTree | null;
  readonly qualify: ExpressionTree | null;
  readonly sample: object | null;
}

export interface SetOperationTree extends QueryBase {
  readonly type: "SET_OPERATION_NODE";
  readonly setop_type: string;
  readonly setop_all: boolean;
  readonly children: readonly QueryTree[];
}

export type QueryTree = SelectTree | SetOperationTree | (QueryBase & { readonly type: "RECURSIVE_CTE_NODE" });

export interface TableTree {
  readonly type: string;
  readonly alias: string;
  readonly sample: object | null;
  readonly column_name_alias?: readonly string[];
  readonly table_name?: string;
  readonly schema_name?: string;
  readonly qualified_name?: { readonly path: readonly string[] };
  readonly at_clause?: AtClause | null;
  readonly function?: ExpressionTree;
  /** The rows of VALUES. */
  readonly values?: readonly (readonly ExpressionTree[])[];
  readonly subquery?: { readonly node: QueryTree };
}

/** Selects an earlier version of a table. The unit is "VERSION" or "TIMESTAMP". */
export interface AtClause {
  readonly unit: string;
  readonly expr: ExpressionTree;
}

export interface JoinTree extends TableTree {
  readonly left: TableTree;
  readonly right: TableTree;
  readonly condition: ExpressionTree | null;
  readonly join_type: string;
  readonly ref_type: string;
  readonly using_columns?: readonly string[];
}

/** The functions of DuckDB whose kind the syntax tree does not show. */
export interface FunctionCatalog {
  readonly aggregates: ReadonlySet<string>;
  readonly volatile: ReadonlySet<string>;
}

export function isExpression(node: object): node is ExpressionTree {
  return "class" in node;
}

export function isSelect(node: object): node is SelectTree {
  return "select_list" in node;
}

export const groupsByAll = (select: SelectTree) => select.aggregate_handling === "FORCE_AGGREGATES";

export function isTable(node: object): node is TableTree {
  return "sample" in node && "alias" in node && !("class" in node);
}

/** DuckDB does not mark these as volatile, because they are constant during one query. */
const CLOCK_FUNCTIONS =
  /^(now|today|ago|(get_)?current_(date|(local)?time(stamp)?)|transaction_timestamp|txid_current|pg_\w+_time|pg_timezone_names)$/;
const CLOCK_KEYWORDS = /^(current_(date|time|timestamp)|localtime(stamp)?)$/i;

/** Whether this node itself, apart from its operands, depends on the time at which the query runs. */
export function readsClock({ function_name, column_names: path, arguments: given }: ExpressionTree): boolean {
  if (path?.length === 1) return CLOCK_KEYWORDS.test(path.join());
  const name = function_name?.toLowerCase() ?? "";
  // With one argument, `age` measures from today.
  if (name === "age") return given?.length !== 2;
  return CLOCK_FUNCTIONS.test(name);
}

/** Copies a tree from the top down. A node for which `replace` returns a value is replaced and not entered. */
export function rewrite<T>(tree: T, replace: (node: object) => object | undefined): T {
  if (typeof tree !== "object" || tree === null) return tree;
  if (Array.isArray(tree)) return tree.map((item) => rewrite(item, replace)) as T;
  return (replace(tree) ?? rewriteChildren(tree, replace)) as T;
}

export function rewriteChildren<T extends object>(node: T, replace: (node: object) => object | undefined): T {
  const copy: Record<string, unknown> = {};
  for (const key in node) copy[key] = rewrite(node[key], replace);
  return copy as T;
}

/** Returns every node of a tree that passes the test. */
export function findAll<T extends object>(tree: unknown, test: (node: object) => node is T, found: T[] = []): T[] {
  if (typeof tree !== "object" || tree === null) return found;
  if (test(tree)) found.push(tree);
  if (Array.isArray(tree)) {
    for (const item of tree) findAll(item, test, found);
  } else {
    // Trees are large and are searched often, so this allocates no list of a node's values.
    for (const key in tree) findAll(tree[key as keyof object], test, found);
  }
  return found;
}

/** Returns the expressions of a SELECT, without those of the queries inside it. */
export function ownExpressions(select: SelectTree): ExpressionTree[] {
  const found: ExpressionTree[] = [];
  rewriteChildren(select, (node) => {
    if (isExpression(node)) found.push(node);
    return isSelect(node) ? node : undefined;
  });
  return found;
}

/** Returns the generated column that a resolved tree refers to, if it is nothing but such a reference. */
export function columnOf(tree: ExpressionTree): string | undefined {
  const name = tree.column_names?.[0];
  return name !== undefined && /^_\d+$/.test(name) ? name : undefined;
}

export function columnReference(name: string): ExpressionTree {
  return { class: "COLUMN_REF", type: "COLUMN_REF", alias: "", column_names: [name] };
}

const CONSTANT = { class: "CONSTANT", type: "VALUE_CONSTANT", alias: "" };
export const ONE: ExpressionTree = { ...CONSTANT, literal: { kind: "INTEGER", text: "1" } };
export const NULL: ExpressionTree = { ...CONSTANT, literal: { kind: "NULL_LITERAL", text: "" } };

export function stringConstant(text: string): ExpressionTree {
  return { class: "CONSTANT", type: "VALUE_CONSTANT", literal: { kind: "STRING", text } };
}

/** Returns a reference to the table `name` that keeps the aliases and the sample clause of `replaced`. */
export function tableReference(name: string, replaced: TableTree, columns = replaced.column_name_alias): TableTree {
  const table = { type: "BASE_TABLE", table_name: name, qualified_name: { path: [name] } };
  return { ...table, alias: replaced.alias || name, sample: replaced.sample, column_name_alias: columns ?? [] };
}

/** Returns `SELECT item FROM table`, or `SELECT item` without a table. */
export function selectTree(item: ExpressionTree, table?: TableTree): SelectTree {
  return {
    type: "SELECT_NODE",
    modifiers: [],
    cte_map: { map: [] },
    select_list: [item],
    from_table: table ?? { type: "EMPTY", alias: "", sample: null },
    where_clause: null,
    group_expressions: [],
    group_sets: [],
    aggregate_handling: "STANDARD_HANDLING",
    having: null,
    qualify: null,
    sample: null,
  };
}

/** Returns `(SELECT item)`, with the alias of the item. */
export function scalarSubquery(item: ExpressionTree): ExpressionTree {
  const subquery = { node: selectTree(item), named_param_map: [] };
  const parts = { subquery_type: "SCALAR", subquery, comparison_type: "INVALID" };
  return { class: "SUBQUERY", type: "SUBQUERY", alias: item.alias ?? "", ...parts };
}

/** Returns the value of an integer constant, which may be wrapped in a cast. */
export function integerConstant(tree: ExpressionTree): number | undefined {
  const { literal } = tree.class === "CAST" && tree.child !== undefined ? tree.child : tree;
  return literal?.kind === "INTEGER" ? Number(literal.text) : undefined;
}

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?(?:\d[\d.eE+-]*|nan|inf(?:inity)?)/gi;

/**
 * Parses DuckDB's JSON. Source positions are dropped, so that equal expressions have equal trees. Numbers that
 * JavaScript would print differently, such as `1.0`, are kept as text, because DuckDB checks their JSON type.
 */
export function parseTree(json: string): unknown {
  const lossless = json
    .replace(/,"query_location(?:_length)?":\d+/g, "")
    .replace(STRING_OR_NUMBER, (token) =>
      token.startsWith('"') || /^-?\d{1,15}$/.test(token) ? token : `{"$number":"${token}"}`,
    );
  return JSON.parse(lossless);
}

/** Returns the input of `json_deserialize_sql` for one query. */
export function stringifyTree(node: QueryTree): string {
  const json = JSON.stringify({ error: false, statements: [{ node, named_param_map: [] }] });
  return json.replace(/\{"\$number":"([^"]+)"\}/g, "$1");
}
