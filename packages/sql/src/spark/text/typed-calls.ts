/** Gives the operators in translated text Spark's meaning. It replaces them by placeholders, in the syntax tree. */

import type { Analyzer } from "../../analysis/analyzer.js";
import { GENERATED_PREFIX } from "../../base/sql-text.js";
import {
  columnReference,
  type ExpressionTree,
  findAll,
  isExpression,
  isSelect,
  NULL,
  type OrderTree,
  type QueryTree,
  rewrite,
  rewriteChildren,
  selectTree,
  stringConstant,
} from "../../logical/syntax-tree.js";
import { type OperationName, SPARK_FUNCTIONS } from "../function-table.js";
import { operationIn, replaceCalls, TYPED, unquoted } from "./placeholders.js";

const OPERATORS: readonly OperationName[] = ["+", "-", "*", "/", "%", "//", "||"];
const DIVISIONS: readonly OperationName[] = ["/", "%", "//", "div", "mod", "pmod"];
const IGNORES_NULLS = /^(sum|avg|min|max|count|median|stddev(_pop|_samp)?|variance|var_pop|var_samp)$/;
const COMPARISONS: Readonly<Record<string, OperationName>> = {
  COMPARE_EQUAL: "=",
  COMPARE_NOTEQUAL: "<>",
  COMPARE_LESSTHAN: "<",
  COMPARE_LESSTHANOREQUALTO: "<=",
  COMPARE_GREATERTHAN: ">",
  COMPARE_GREATERTHANOREQUALTO: ">=",
  COMPARE_DISTINCT_FROM: "IS DISTINCT FROM",
  COMPARE_NOT_DISTINCT_FROM: "IS NOT DISTINCT FROM",
  COMPARE_IN: "IN",
  COMPARE_BETWEEN: "BETWEEN",
};

/** Returns the SQL of a translated query, with placeholders for its operators. */
export async function printSparkQuery(tree: QueryTree, analyzer: Analyzer): Promise<string> {
  const framed = rewrite(rewrite(await withColumnNames(tree, analyzer), withFilteredOperand), withFrameOffsets);
  return (await analyzer.print([rewrite(rewrite(framed, asTypedOperation), withProtectedDivisions)])).join();
}

function divides(part: unknown): boolean {
  const isDivision = (node: ExpressionTree) =>
    DIVISIONS.some((name) => name === (operationIn(node) ?? node.function_name));
  return findAll(part, isExpression).some(isDivision);
}

/** DuckDB computes the operand of an aggregate also for the rows that its FILTER leaves out. */
function withFilteredOperand(node: object): object | undefined {
  if (!isExpression(node) || !node.filter || !IGNORES_NULLS.test(node.function_name ?? "") || !divides(node.arguments))
    return undefined;
  const { filter, ...call } = rewriteChildren(node, withFilteredOperand);
  const operands = call.arguments?.map((argument) => {
    const checks = [{ when_expr: filter, then_expr: argument.expression }];
    return { ...argument, expression: { class: "CASE", type: "CASE_EXPR", case_checks: checks, else_expr: NULL } };
  });
  return { ...call, arguments: operands };
}

/** Keeps AND and OR from computing a division whose result they do not need. */
function withProtectedDivisions(node: object): object | undefined {
  if (!isSelect(node)) return undefined;
  const select = rewriteChildren(node, withProtectedDivisions);
  return {
    ...select,
    select_list: rewrite(select.select_list, protectedValue),
    from_table: rewrite(select.from_table, protectedJoin),
    where_clause: rewrite(select.where_clause, protectedFilter),
    group_expressions: rewrite(select.group_expressions, protectedValue),
    // HAVING may repeat a key of GROUP BY, so it must get the same form.
    having: rewrite(select.having, protectedValue),
    modifiers: rewrite(select.modifiers, protectedValue),
  };
}

function protectedValue(part: object): object | undefined {
  if (isSelect(part)) return part;
  if (!isExpression(part) || part.class !== "CONJUNCTION" || !divides(part.children?.slice(1))) return undefined;
  const operator = part.type === "CONJUNCTION_AND" ? "AND" : "OR";
  const operands = rewrite(part.children ?? [], protectedValue);
  return { ...operands.reduce((left, right) => typedCall(operator, [left, right])), alias: part.alias };
}

/** The outermost AND and OR of a filter stop at the first decisive operand by themselves, and the planner must see them. */
function protectedFilter(part: object): object {
  return rewriteChildren(part, isExpression(part) && part.class === "CONJUNCTION" ? protectedFilter : protectedValue);
}

function protectedJoin(table: object): object | undefined {
  if (isSelect(table) || isExpression(table)) return table;
  if (!("condition" in table)) return undefined;
  return { ...rewriteChildren(table, protectedJoin), condition: rewrite(table.condition, protectedFilter) };
}

/** The offsets of a window's frame may be intervals, whose hours Spark counts differently. */
function withFrameOffsets(node: object): object | undefined {
  if (!("start_expr" in node && "end_expr" in node)) return undefined;
  const copy = rewriteChildren(node, withFrameOffsets);
  const offset = (bound: unknown) => bound && typedCall("frame_offset", [bound as ExpressionTree]);
  return { ...copy, start_expr: offset(copy.start_expr), end_expr: offset(copy.end_expr) };
}

/** Returns the operation of a node, and its operands. */
function operationOf(node: ExpressionTree): [OperationName, (ExpressionTree | undefined)[]] | undefined {
  const comparison = COMPARISONS[node.type];
  if (comparison === "BETWEEN") return [comparison, [node.input, node.lower, node.upper]];
  if (comparison !== undefined) return [comparison, [...(node.children ?? [node.left, node.right])]];
  if (node.case_checks !== undefined)
    return ["CASE", [...node.case_checks.flatMap((check) => [check.when_expr, check.then_expr]), node.else_expr]];
  const operator = OPERATORS.find((name) => name === node.function_name);
  if (operator === undefined || node.arguments?.length !== 2) return undefined;
  return [operator, node.arguments.map(({ expression }) => expression)];
}

function fieldsOf(node: ExpressionTree | undefined): ExpressionTree[] | undefined {
  return node?.function_name === "row" ? node.arguments?.map(({ expression }) => expression) : undefined;
}

const isConstant = (value: ExpressionTree) => value.literal?.kind === "STRING" || value.class === "PARAMETER";

/** Gives a value the type in which Spark compares it with `others`. DuckDB must stay free to convert text. */
function searched(value: ExpressionTree, others: readonly ExpressionTree[]): ExpressionTree {
  const [column] = others;
  if (column?.class === "SUBQUERY" && isConstant(value) && /^\s*\d{4}-.*\d:\d/.test(value.literal?.text ?? ""))
    return typedCall("searched_time", [value, column]);
  return isConstant(value) || others.length === 0 ? value : typedCall("searched", [value, ...others]);
}

/** Does the same for each field of a row. */
function searchedRow(row: ExpressionTree, othersAt: (index: number) => ExpressionTree[]): ExpressionTree {
  const fields = row.arguments ?? [];
  return {
    ...row,
    arguments: fields.map((field, index) => ({ ...field, expression: searched(field.expression, othersAt(index)) })),
  };
}

/** Converts the left side of `IN (subquery)`. */
function withSearchedValue(node: ExpressionTree): object {
  const { child, subquery } = node;
  if (child === undefined || subquery === undefined) return node;
  const scalar = (query: QueryTree) => {
    const parts = { subquery_type: "SCALAR", child: null, comparison_type: "INVALID" };
    return [{ ...node, ...parts, alias: "", subquery: { ...subquery, node: query } } as object as ExpressionTree];
  };
  const names = fieldsOf(child)?.map((_, index) => `${GENERATED_PREFIX}field${index}`);
  if (names === undefined) return { ...node, child: searched(child, scalar(subquery.node)) };
  const table = {
    type: "SUBQUERY",
    alias: `${GENERATED_PREFIX}found`,
    sample: null,
    subquery,
    column_name_alias: names,
  };
  return {
    ...node,
    child: searchedRow(child, (index) => scalar(selectTree(columnReference(names[index] ?? ""), table))),
  };
}

/** A row has no type of its own: DuckDB compares its fields one by one. */
function withSearchedRows(node: ExpressionTree): ExpressionTree {
  const [first, ...others] = node.children ?? [node.left, node.right];
  if (first === undefined || fieldsOf(first) === undefined) return node;
  const row = searchedRow(first, (index) => others.flatMap((other) => fieldsOf(other)?.[index] ?? []));
  // A constant in the first row is not converted, so the other rows are checked against it.
  const constantsAt = (index: number) => (fieldsOf(first) ?? []).slice(index, index + 1).filter(isConstant);
  const checked = others.map((other) => (other && fieldsOf(other) ? searchedRow(other, constantsAt) : other));
  if (node.children === undefined) return { ...node, left: row, right: checked[0] as ExpressionTree };
  return { ...node, children: [row, ...(checked as ExpressionTree[])] };
}

function asTypedOperation(node: object): object | undefined {
  if (!isExpression(node)) return undefined;
  if (node.subquery_type === "ANY") return withSearchedValue(rewriteChildren(node, asTypedOperation));
  const { function_name: name, alias } = node;
  if (node.class === "CONJUNCTION" || node.type === "OPERATOR_NOT")
    return { ...node, children: node.children?.map(asCondition) };
  if (name === "sum" || name === "avg")
    return typedCall(`${name}_call`, [{ ...withTypedParts(node), alias: "" }], alias);
  if (name === "min" || name === "max")
    return typedCall("extreme_call", [{ ...withTypedParts(node), alias: "" }], alias);
  if (node.class === "WINDOW" || node.order_bys?.orders.length) return withTypedParts(node);
  const [operation, operands = []] = operationOf(node) ?? [];
  if (operation === undefined) return undefined;
  const hasRow = operands.some((operand) => operand?.function_name === "row");
  if (hasRow && !/^([<>]=?|BETWEEN)$/.test(operation))
    return node.type in COMPARISONS ? withSearchedRows(rewriteChildren(node, asTypedOperation)) : undefined;
  return typedCall(operation, rewrite(operands, asTypedOperation), alias);
}

function asCondition(operand: ExpressionTree): ExpressionTree {
  const value = rewrite(operand, asTypedOperation);
  const isArithmetic = OPERATORS.some((name) => name === operand.function_name);
  return isArithmetic || /^(COLUMN_REF|CONSTANT)$/.test(operand.class) ? typedCall("condition", [value]) : value;
}

/** Rewrites the operands of a call, and the sort keys of its window or of WITHIN GROUP. */
function withTypedParts(call: ExpressionTree): ExpressionTree {
  const copy = rewriteChildren(call, asTypedOperation);
  const sorted = (keys: readonly OrderTree[]) =>
    keys.map((key) => ({ ...key, expression: typedCall("sort_key", [key.expression]) }));
  if (copy.orders !== undefined) return { ...copy, orders: sorted(copy.orders) };
  // With DISTINCT, the key must be the aggregated value itself, which listagg refuses if it is nested.
  if (copy.order_bys === undefined || copy.distinct) return copy;
  return { ...copy, order_bys: { ...copy.order_bys, orders: sorted(copy.order_bys.orders) } };
}

export function typedCall(
  name: OperationName,
  operands: readonly (ExpressionTree | undefined)[],
  alias = "",
): ExpressionTree {
  const call = {
    class: "FUNCTION",
    type: "FUNCTION",
    alias,
    function_name: TYPED,
    qualified_name: { path: [TYPED] },
    order_bys: { type: "ORDER_MODIFIER", orders: [] },
    distinct: false,
    is_operator: false,
    export_state: false,
    arguments: [stringConstant(name), ...operands].map((expression) => ({ expression })),
  };
  return call as ExpressionTree;
}

/** DuckDB names a column without an alias after its SQL, which is of no use if that is generated. */
export async function withColumnNames(
  tree: QueryTree,
  analyzer: Analyzer,
  isGenerated = (_: ExpressionTree) => true,
): Promise<QueryTree> {
  const isUnnamed = (item: ExpressionTree) => !item.alias && !/^(COLUMN_REF|STAR|CONSTANT|PARAMETER)$/.test(item.class);
  const items = findAll(tree, isSelect).flatMap(({ select_list }) => select_list.filter(isUnnamed).filter(isGenerated));
  if (items.length === 0) return tree;
  const strings = await analyzer.print(items.map((item) => selectTree(item)));
  const itemToName = new Map<object, string>(items.map((item, index) => [item, readable(strings[index] ?? "")]));
  const name = (node: object): object | undefined => {
    const alias = itemToName.get(node);
    return alias === undefined ? undefined : { ...rewriteChildren(node, name), alias };
  };
  return rewrite(tree, name);
}

function readable(query: string): string {
  const asWritten = (quoted: string, ...operands: string[]) => {
    const name = unquoted(quoted);
    const [value = "", second = ""] = operands;
    if (name === "cast" || name === "try_cast") return `${name}(${value} as ${unquoted(second)})`;
    if (name === "field") return `${value}.${unquoted(second)}`;
    if (name === "item" || name === "element") return `${value}[${second}]`;
    // All other entries are conversions that the user has not written.
    return Object.hasOwn(SPARK_FUNCTIONS, name) ? `${name}(${operands.join(", ")})` : value;
  };
  return replaceCalls(query.slice("SELECT ".length), TYPED, asWritten).replaceAll("count_star()", "count(1)");
}
