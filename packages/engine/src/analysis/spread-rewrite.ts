/**
 * The `spreadRewrite` optimization: turns `(row) => ({ ...row, total })` into `(row) => ({__proto__:0, ...row, total })`.
 *
 * When a literal starts with a spread and then adds a property, V8 gives every resulting object its own hidden class,
 * which makes creating and reading the objects slow. A primitive `__proto__` value has no effect in the language, but
 * it keeps V8 off that path.
 *
 * Precondition: the literal is the whole body of an arrow function and begins on its first line, and the parameters are
 * names or patterns without expressions. Moving the function's start column then keeps the positions in the body exact.
 * Only the TypeError of a pattern that does not fit its argument is reported 12 columns too far to the left.
 *
 * Gain: 5.5x on adding a field to a million cached records (`npm run bench passes`).
 */

import type { AnyNode, Function as FunctionNode } from "acorn";

export const SPREAD_PREFIX = "__proto__:0,";

/** Returns the distance from the start of a function to the place for `SPREAD_PREFIX`, if the function qualifies. */
export function spreadRewriteOffset(fn: FunctionNode | undefined, source: string): number | undefined {
  if (fn?.type !== "ArrowFunctionExpression" || !fn.params.every(onlyBinds)) return undefined;
  const literal = fn.body as AnyNode;
  if (literal.type !== "ObjectExpression") return undefined;
  if (literal.properties.length < 2 || literal.properties[0]?.type !== "SpreadElement") return undefined;
  const offset = literal.start + 1 - fn.start;
  // A second `__proto__` would be a syntax error.
  return /[\n\r\u2028\u2029]/.test(source.slice(0, offset)) || /__proto__|\\/.test(source) ? undefined : offset;
}

/** Whether a parameter has neither default values nor computed keys. */
function onlyBinds(node: AnyNode | null): boolean {
  if (node === null || node.type === "Identifier") return true;
  if (node.type === "ArrayPattern") return node.elements.every(onlyBinds);
  if (node.type === "ObjectPattern") return node.properties.every(onlyBinds);
  if (node.type === "RestElement") return onlyBinds(node.argument);
  return node.type === "Property" && !node.computed && onlyBinds(node.value);
}
