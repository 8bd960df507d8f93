/** Parses JavaScript, TypeScript and JSX. Acorn has no types for the nodes of TypeScript, so only this file reads those. */

import { tsPlugin } from "@sveltejs/acorn-typescript";
import { analyzeScopes } from "@volley/engine/analysis/scopes.js";
import { isNode } from "@volley/engine/analysis/syntax.js";
import { type AnyNode, type Options, Parser } from "acorn";
import type { ScopeManager } from "eslint-scope";

const JAVASCRIPT = {
  ecmaVersion: "latest",
  ranges: true,
  allowHashBang: true,
  allowReturnOutsideFunction: true,
  checkPrivateFields: false,
} as const;
const TYPESCRIPT: Options = { ecmaVersion: "latest", sourceType: "module", ranges: true, locations: true };

export class SyntaxTree {
  /** A program, a function or a class. */
  readonly root: AnyNode;
  readonly text: string;
  /** In TypeScript and JSX, `scopes` lacks the references in types, decorators and elements. */
  readonly isJavaScript: boolean;
  #scopes: ScopeManager | undefined;

  constructor(root: AnyNode, text: string, isJavaScript = true) {
    this.root = root;
    this.text = text;
    this.isJavaScript = isJavaScript;
  }

  get scopes(): ScopeManager {
    this.#scopes ??= analyzeScopes(this.root);
    return this.#scopes;
  }
}

/** Returns undefined for any other language. */
export function parseModule(text: string): SyntaxTree | undefined {
  for (const sourceType of ["module", "script"] as const) {
    const program = tryParse(Parser, text, { ...JAVASCRIPT, sourceType });
    if (program !== undefined) return new SyntaxTree(program, text);
  }
  // `<T>value` is a cast in one dialect, and an element in the other.
  for (const jsx of [false, true]) {
    const program = tryParse(Parser.extend(tsPlugin({ jsx })), text, TYPESCRIPT);
    if (program !== undefined) return new SyntaxTree(program, text, false);
  }
  return undefined;
}

function tryParse(parser: typeof Parser, text: string, options: Options): AnyNode | undefined {
  try {
    return parser.parse(text, options);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/** These wrap an expression without changing its value. */
const WRAPPERS = new Set([
  "ChainExpression",
  "TSAsExpression",
  "TSNonNullExpression",
  "TSSatisfiesExpression",
  "TSTypeAssertion",
]);

/** Returns the expression in `x as T`, `x!` or an optional chain, the parameter in `private x`, or else the node itself. */
export function unwrapped(node: AnyNode): AnyNode {
  if ("parameter" in node && isNode(node.parameter)) return node.parameter;
  return WRAPPERS.has(node.type) && "expression" in node && isNode(node.expression) ? unwrapped(node.expression) : node;
}

/** Returns the expressions after the `@` signs of a class or a member. */
export function decoratorsOf(node: AnyNode): AnyNode[] {
  const { decorators = [] } = node as { decorators?: readonly { expression: AnyNode }[] };
  return decorators.map(({ expression }) => expression);
}

/** Whether a declaration is `import type` or `export type`, which loads nothing. */
export function isTypeOnly(node: AnyNode): boolean {
  return ("importKind" in node && node.importKind === "type") || ("exportKind" in node && node.exportKind === "type");
}

/** Returns the string in `import name = require("specifier")`, given the node on its right side. */
export function externalModuleOf(node: AnyNode): AnyNode | undefined {
  const { type, expression } = node as { type: string; expression?: AnyNode };
  return type === "TSExternalModuleReference" ? expression : undefined;
}
