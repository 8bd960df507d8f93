/**
 * Finds the variables of a script that are never reassigned. A value that one capture has read from such a variable is
 * still current at the next capture, which therefore does not need to inspect it again.
 */

import type { Span } from "@volley/engine/analysis/name-use.js";
import { blockFunctionsOf } from "@volley/engine/analysis/scopes.js";
import { childrenOf, isLoop } from "@volley/engine/analysis/syntax.js";
import type { AnyNode } from "acorn";
import type { Reference, Scope, Variable } from "eslint-scope";
import type { SyntaxTree } from "./syntax-tree.js";

export class ScriptVariables {
  readonly #scopes: readonly Scope[] = [];
  readonly #references = new Map<string, Reference[]>();
  /** In non-strict code, each of these also assigns to a variable of the enclosing function. */
  readonly #hoisted: readonly Variable[] = [];
  readonly #isDynamic: boolean;

  constructor(tree: SyntaxTree | undefined) {
    if (tree !== undefined) {
      const manager = tree.scopes;
      this.#scopes = manager.scopes;
      this.#hoisted = blockFunctionsOf(manager).filter(({ scope }) => !scope.isStrict);
    }
    this.#isDynamic = this.#scopes.some((scope) => scope.directCallToEvalScope || scope.type === "with");
    for (const reference of this.#scopes.flatMap((scope) => scope.references)) {
      const list = this.#references.get(reference.identifier.name);
      if (list === undefined) this.#references.set(reference.identifier.name, [reference]);
      else list.push(reference);
    }
  }

  /**
   * Whether a free variable of the function at `span` already has its final value when the function is created.
   * `isEmpty` says that its current value is undefined, in which case it may not have been initialized yet.
   */
  isEffectivelyFinal(name: string, span: Span, isEmpty: boolean): boolean {
    const use = this.#references
      .get(name)
      ?.find(
        ({ identifier, resolved }) => contains(span, identifier) && !(resolved && contains(span, resolved.scope.block)),
      );
    const variable = use?.resolved;
    if (this.#isDynamic || use === undefined || !variable || isLiveImport(variable)) return false;
    if (this.#hoisted.some((other) => other.name === name && other !== variable)) return false;
    if (isEmpty && !variable.defs.every(({ type }) => type === "Parameter")) return false;
    return variable.references.every(
      (write) => !write.isWrite() || initializes(write, variable) || runsBefore(write, use, variable, span),
    );
  }

  /** Returns the variable that a name means around the function at `span`, if nothing but its declaration assigns to it. */
  constantAround(name: string, span: Span): Variable | undefined {
    const encloses = ({ block }: Scope) => contains(nodeOf(block), span) && !contains(span, block);
    const variable = this.#scopes.findLast((scope) => scope.set.has(name) && encloses(scope))?.set.get(name);
    return variable?.references.every((use) => !use.isWrite() || use.init === true) ? variable : undefined;
  }

  /** Whether the name refers to an import everywhere in the script, so that only another module can assign to it. */
  isImported(name: string): boolean {
    const variables = this.#scopes.flatMap((scope) => scope.set.get(name) ?? []);
    return variables.length > 0 && variables.every(isLiveImport);
  }
}

function isLiveImport({ defs }: Variable): boolean {
  return defs.some(({ type, node }) => type === "ImportBinding" && node.type !== "ImportNamespaceSpecifier");
}

/** Each iteration of a loop has its own `let` and `const` variables, but all iterations share a `var`. */
function initializes(write: Reference, { defs, scope }: Variable): boolean {
  if (write.init !== true || defs.length !== 1) return false;
  const isVar = defs[0]?.type === "Variable" && defs[0].parent.kind === "var";
  return !isVar || !isInLoop(write, scope);
}

/** Whether the assignment has finished for good by the time the function at `span` is created. */
function runsBefore(write: Reference, use: Reference, variable: Variable, span: Span): boolean {
  const owner = variable.scope.variableScope;
  const end = Math.max(nodeOf(write.identifier).end, write.writeExpr ? nodeOf(write.writeExpr).end : 0);
  if (write.from.variableScope !== owner || end > span.start || isInLoop(write, owner)) return false;
  for (let scope: Scope | null = use.from; scope !== null && scope !== owner; scope = scope.upper) {
    // A declaration is hoisted, so it can be called before the assignment.
    if (scope.block.type === "FunctionDeclaration" && scope.upper?.variableScope === owner) return false;
  }
  return true;
}

function isInLoop({ identifier }: Reference, scope: Scope): boolean {
  let node: AnyNode | undefined = nodeOf(scope.block);
  while (node !== undefined && !isLoop(node)) node = childrenOf(node).find((child) => contains(child, identifier));
  return node !== undefined;
}

function contains(outer: Span, inner: object): boolean {
  return outer.start <= nodeOf(inner).start && nodeOf(inner).end <= outer.end;
}

/** eslint-scope returns acorn's nodes, but types them as ESTree nodes, which have no offsets. */
function nodeOf(node: object): AnyNode {
  return node as AnyNode;
}
