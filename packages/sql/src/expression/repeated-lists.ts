/** `posexplode` evaluates its list once for the positions and once for the elements, so both must give the same list. */

import { VolleyError } from "volley";
import { findAll, isExpression } from "../logical/syntax-tree.js";
import { operationIn } from "../spark/text/placeholders.js";
import type { Binder } from "./binder.js";
import { type Facts, factsOfText, hasTrait } from "./facts.js";
import type { Expression } from "./node.js";

/** Returns the lists of the calls of `posexplode` in an expression. */
export function repeatedListsIn(node: Expression): readonly Expression[] {
  if (!("operands" in node)) return [];
  return node.kind === "call" && node.name === "repeated_list" ? node.operands : node.operands.flatMap(repeatedListsIn);
}

/** Returns an expression with `replacement` for each use of the node `old`. */
export function replaceNode(node: Expression, old: Expression | undefined, replacement: Expression): Expression {
  if (node === old) return replacement;
  if (!("operands" in node)) return node;
  return { ...node, operands: node.operands.map((operand) => replaceNode(operand, old, replacement)) };
}

/**
 * Checks a list by its facts. Only the user knows whether a JavaScript function is random.
 *
 * @throws SQL_UNSUPPORTED
 */
export function checkRepeatedList(facts: Facts, builder: Binder): void {
  if (hasTrait(facts, "random", "draw"))
    throw new VolleyError("SQL_UNSUPPORTED", "posexplode cannot take a random list. Make it a column first");
  if (hasTrait(facts, "udf"))
    builder.warn(
      "SQL_FUNCTION_CALLS",
      "posexplode calls the JavaScript function in its list twice for each row, and its rows are wrong if the results differ. " +
        "Make the list a column first.",
    );
}

/** Checks each such list in the syntax tree of Spark's SQL. */
export function checkRepeatedLists(tree: object, builder: Binder): void {
  const lists = findAll(tree, isExpression).filter((node) => operationIn(node) === "repeated_list");
  checkRepeatedList(factsOfText(lists, builder.action.analyzer.functions, true), builder);
}
