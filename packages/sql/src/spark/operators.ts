/** Gives the operators in translated text Spark's meaning, in the syntax tree, and then writes the functions. */

import type { Analyzer } from "../analysis/analyzer.js";
import { GENERATED_PREFIX } from "../base/sql-text.js";
import {
  columnReference,
  type ExpressionTree,
  findAll,
  isExpression,
  isSelect,
  type OrderTree,
  type QueryTree,
  rewrite,
  rewriteChildren,
  selectTree,
} from "../logical/syntax-tree.js";
import { sparkCast } from "./casts.js";
import { withSparkClauses } from "./clauses.js";
import { SPARK_FUNCTIONS, type SparkFunctionName } from "./function-table.js";
import type { SparkFunction } from "./functions/entry.js";
import { itemAt } from "./functions/nested.js";
import {
  CALL,
  cutAtCalls,
  INTERPOLATED,
  type Pieces,
  replaceCalls,
  SPARK_TEXT,
  TYPED,
  typed,
  unquoted,
} from "./placeholders.js";
import type { OperationName } from "./typed-operations.js";

const OPERATORS: readonly OperationName[] = ["+", "-", "*", "/", "%", "//", "||"];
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

/** Returns the SQL of a translated query. It has typed operations, but no other placeholders. */
export async function printSparkQuery(tree: QueryTree, analyzer: Analyzer): Promise<string> {
  const framed = rewrite(await withColumnNames(tree, analyzer), withFrameOffsets);
  const [sql = ""] = await analyzer.print([rewrite(framed, asTypedOperation)]);
  return replaceCalls(sql, CALL, (name, ...operands) => writeCall(unquoted(name), operands));
}

/** Does the same for each `sparkExpr` in a query. `known` holds the results so far, by their text. */
export async function withSparkExpressions(
  sql: string,
  analyzer: Analyzer,
  known: Map<string, string>,
): Promise<string> {
  if (!sql.includes(SPARK_TEXT)) return sql;
  const resolve = async (pieces: Pieces): Promise<string> => {
    const strings: string[] = [];
    for (const piece of pieces) {
      if (typeof piece === "string") {
        strings.push(piece);
        continue;
      }
      const operands: string[] = [];
      for (const operand of piece.operands) operands.push(await resolve(operand));
      const text = `SELECT (${operands.join(", ")}\n) AS value`;
      const printed =
        known.get(text) ??
        (await printSparkQuery(await withSparkClauses(await analyzer.parse(text), analyzer.functions), analyzer));
      known.set(text, printed);
      const expression = printed.replace(/^SELECT | AS "?value"?$/g, "");
      strings.push(`(${replaceCalls(expression, INTERPOLATED, (column) => `(${column})`)})`);
    }
    return strings.join("");
  };
  return resolve(cutAtCalls(sql, SPARK_TEXT));
}

/** The offsets of a window's frame may be intervals, whose hours Spark counts differently. */
function withFrameOffsets(node: object): object | undefined {
  if (isExpression(node) && node.function_name === INTERPOLATED) return node;
  if (!("start_expr" in node && "end_expr" in node)) return undefined;
  const copy = rewriteChildren(node, withFrameOffsets);
  const offset = (bound: unknown) => bound && typedCall("frame_offset", [bound as ExpressionTree]);
  return { ...copy, start_expr: offset(copy.start_expr), end_expr: offset(copy.end_expr) };
}

function writeCall(name: string, operands: readonly string[]): string {
  const [value = "", second = ""] = operands;
  if (name === "cast") return sparkCast(value, unquoted(second), { instead: "try_cast" });
  if (name === "try_cast") return sparkCast(value, unquoted(second), "null");
  if (name === "field" || name === "element") return typed(name, value, second);
  if (name === "item") return itemAt(value, second);
  const entry: SparkFunction = SPARK_FUNCTIONS[name as SparkFunctionName];
  return entry.sql(...operands);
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
  if (name === INTERPOLATED) return node;
  if (node.class === "CONJUNCTION" || node.type === "OPERATOR_NOT")
    return { ...node, children: node.children?.map(asCondition) };
  if (name === "sum" || name === "avg") return typedCall(name, [{ ...withTypedParts(node), alias: "" }], alias);
  if (name === "min" || name === "max") return typedCall("min_or_max", [{ ...withTypedParts(node), alias: "" }], alias);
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
  const constant = { class: "CONSTANT", type: "VALUE_CONSTANT", literal: { kind: "STRING", text: name } };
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
    arguments: [constant, ...operands].map((expression) => ({ expression })),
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
    const [value, second = ""] = operands;
    if (name.endsWith("cast")) return `${name}(${value} as ${unquoted(second)})`;
    if (name === "field") return `${value}.${unquoted(second)}`;
    return name === "item" || name === "element" ? `${value}[${second}]` : `${name}(${operands.join(", ")})`;
  };
  return replaceCalls(replaceCalls(query.slice("SELECT ".length), CALL, asWritten), TYPED, (_, first = "") => first);
}
