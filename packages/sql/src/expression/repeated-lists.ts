/** `posexplode` evaluates its list once for the positions and once for the elements, so both must give the same list. */

import { VolleyError } from "volley";
import { GENERATED_PREFIX } from "../base/sql-text.js";
import {
  columnReference,
  type ExpressionTree,
  type FunctionCatalog,
  findAll,
  groupsByAll,
  isExpression,
  isSelect,
  type QueryTree,
  rewrite,
  rewriteChildren,
  selectTree,
} from "../logical/syntax-tree.js";
import { isJoin, STAR } from "../spark/text/clauses.js";
import { operationIn } from "../spark/text/placeholders.js";
import { type Footprint, footprintOfText, hasTrait } from "./footprint.js";
import type { Expression } from "./node.js";

/** The column of the input that holds a list which may differ. */
export const LIST_COLUMN = `${GENERATED_PREFIX}list`;

/** Returns the lists of the calls of `posexplode` in an expression. */
export function repeatedListsIn(root: Expression): readonly Expression[] {
  const lists: Expression[] = [];
  // This runs before the depth of the expression is checked, so it must not recurse.
  const pending = [root];
  for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
    if (node.kind === "call" && node.name === "repeated_list") lists.push(...node.operands);
    else if ("operands" in node) pending.push(...node.operands.toReversed());
  }
  return lists;
}

/** Returns an expression with `replacement` for each use of the node `old`. */
export function replaceNode(node: Expression, old: Expression | undefined, replacement: Expression): Expression {
  if (node === old) return replacement;
  if (!("operands" in node)) return node;
  return { ...node, operands: node.operands.map((operand) => replaceNode(operand, old, replacement)) };
}

/** Whether a list could differ the second time. Only the user knows whether a JavaScript function is random. */
export function mayDiffer(footprint: Footprint): boolean {
  return hasTrait(footprint, "udf", "random", "draw");
}

/**
 * Checks a list that has not become a column of the input.
 *
 * @throws SQL_UNSUPPORTED
 */
export function checkRepeatedList(footprint: Footprint): void {
  if (!mayDiffer(footprint)) return;
  throw new VolleyError(
    "SQL_UNSUPPORTED",
    "posexplode cannot take a random list, or one from a JavaScript function, in this place. Make it a column first",
  );
}

/** Checks each such list in the syntax tree of Spark's SQL. */
export function checkRepeatedLists(tree: object, functions: FunctionCatalog): void {
  checkRepeatedList(footprintOfText(findAll(tree, isExpression).filter(isRepeatedList), functions, true));
}

const isRepeatedList = (node: ExpressionTree) => operationIn(node) === "repeated_list";

/**
 * Makes each list that may differ a column of a subquery, in the syntax tree of Spark's SQL. That subquery would hide the
 * tables of a join, and the column would be in no group, so those queries stay as they are.
 */
export function withProjectedLists(tree: QueryTree, functions: FunctionCatalog): QueryTree {
  const replace = (node: object): object | undefined => {
    if (!isSelect(node)) return undefined;
    const select = rewriteChildren(node, replace);
    const { select_list: items, from_table: from, where_clause } = select;
    const at = items.findIndex((item) => findAll(item, isExpression).some(isRepeatedList));
    const list = findAll(items[at], isExpression).find(isRepeatedList)?.arguments?.[1]?.expression;
    if (list === undefined || !mayDiffer(footprintOfText(list, functions, true))) return select;
    const footprint = footprintOfText(items, functions, true);
    const isGrouped = select.group_expressions.length > 0 || groupsByAll(select) || hasTrait(footprint, "aggregate");
    if (isGrouped || isJoin(from) || items[at]?.function_name !== "unnest") return select;

    const shape = shapeOf(list);
    const useColumn = (part: object) =>
      isExpression(part) && shapeOf(part) === shape ? columnReference(LIST_COLUMN) : undefined;
    const outer = items.map((item, index) => {
      if (item.class === "STAR") return { ...item, exclude_list: [...(item.exclude_list ?? []), LIST_COLUMN] };
      // The positions and the elements are two items in a row.
      return index === at || index === at + 1 ? rewrite(item, useColumn) : item;
    });
    const inner = [...(from.type === "EMPTY" ? [] : [STAR]), { ...list, alias: LIST_COLUMN }];
    const subquery = { node: { ...selectTree(STAR, from), select_list: inner, where_clause } };
    const table = { type: "SUBQUERY", alias: from.alias || from.table_name || "", sample: null, subquery };
    return { ...select, select_list: outer, from_table: table, where_clause: null };
  };
  return rewrite(tree, replace);
}

function shapeOf(node: ExpressionTree): string {
  return JSON.stringify(node, (key, value) => (key.startsWith("query_location") ? undefined : value));
}
