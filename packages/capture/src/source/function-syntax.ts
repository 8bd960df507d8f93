/** Describes a function's source without its layout. */

import { literalKey } from "@volley/engine/analysis/member-names.js";
import { parseFunctionSource } from "@volley/engine/analysis/parse-function.js";
import { identifierName, isNode } from "@volley/engine/analysis/syntax.js";
import type { AnyNode } from "acorn";

/** The fields of a syntax tree that depend on the layout of the source. */
const LAYOUT_FIELDS: ReadonlySet<string> = new Set(["start", "end", "loc", "range", "raw", "shorthand"]);
/** The helper with which tsx keeps the names of functions. */
export const NAME_HELPER = "__name";

/** Returns a text that is the same for a function under every loader, although they change its layout and comments. */
export function syntaxOf(source: string): string {
  const tree = parseFunctionSource(source)?.node;
  if (tree === undefined) return source;
  return JSON.stringify(tree, (key, value: unknown) => {
    if (LAYOUT_FIELDS.has(key)) return undefined;
    if (Array.isArray(value)) return value.filter((item) => !isAddedByLoader(item));
    if (typeof value === "bigint") return String(value);
    if (!isNode(value)) return value;
    if (value.type === "UnaryExpression" && value.operator === "void" && literalKey(value.argument) === 0)
      return "undefined";
    return value.type === "Identifier" ? value.name : (namedFunction(value) ?? value);
  });
}

/** Returns `f` for the expression `__name(f, "f")`. */
function namedFunction(node: AnyNode): AnyNode | undefined {
  return node.type === "CallExpression" && identifierName(node.callee) === NAME_HELPER ? node.arguments[0] : undefined;
}

/**
 * Removing a type may leave an empty statement, and tsx adds one that names each declared function. The helper that it
 * calls is also a parameter of the function's factory.
 */
function isAddedByLoader(node: unknown): boolean {
  if (!isNode(node)) return false;
  if (node.type === "Identifier") return node.name === NAME_HELPER;
  return (
    node.type === "EmptyStatement" ||
    (node.type === "ExpressionStatement" && namedFunction(node.expression) !== undefined)
  );
}
