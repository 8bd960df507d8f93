/** Scope analysis of JavaScript source, by eslint-scope. Only the driver imports this module. */

import type { Node, Program } from "acorn";
import { analyze, type ScopeManager, type Variable } from "eslint-scope";

/** eslint-scope does not visit the second argument of `import()` unless it is told to. */
const CHILD_KEYS = { ImportExpression: ["source", "options"] };

/**
 * Resolves every identifier in a program, function or class, which must have been parsed with `ranges: true`.
 *
 * A function or class is analyzed as the only expression of a script, so `globalScope.through` holds the references
 * to its free variables and `acquire(root, true)` returns its own scope.
 *
 * References are always resolved lexically. Three constructs can bind a name differently at run time, and a caller
 * that needs certainty must check for them: a direct `eval` (`scope.directCallToEvalScope`), a scope of type `with`,
 * and a function declared in a block of non-strict code (see `blockFunctionsOf`).
 */
export function analyzeScopes(root: Node): ScopeManager {
  if (root.range === undefined) throw new TypeError("analyzeScopes needs a tree that was parsed with `ranges: true`");
  const program = root.type === "Program" ? (root as Program) : scriptOf(root);
  return analyze(program as unknown as Parameters<typeof analyze>[0], {
    // eslint-scope only distinguishes ES5 from later versions.
    ecmaVersion: 2022,
    sourceType: program.sourceType,
    optimistic: true,
    childVisitorKeys: CHILD_KEYS,
  });
}

function scriptOf(expression: Node): Program {
  const { start, end } = expression;
  const statement = { type: "ExpressionStatement", expression, start, end };
  return { type: "Program", sourceType: "script", body: [statement], start, end } as Program;
}

/** The functions declared directly in a block. Non-strict code also sees them in the whole enclosing function. */
export function blockFunctionsOf({ scopes }: ScopeManager): Variable[] {
  return scopes
    .filter(({ type }) => type === "block" || type === "switch")
    .flatMap(({ variables }) => variables.filter(({ defs }) => defs.some(({ type }) => type === "FunctionName")));
}
