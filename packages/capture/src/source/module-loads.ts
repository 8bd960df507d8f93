/** Recognizes the syntax that loads a module, as it is written and as the common compilers rewrite it. */

import { calleeOf, literalKey, nameOf } from "@volley/engine/analysis/member-names.js";
import { identifierName, isNode } from "@volley/engine/analysis/syntax.js";
import type { AnyNode, CallExpression } from "acorn";
import { externalModuleOf, isTypeOnly, type SyntaxTree } from "./syntax-tree.js";

export const VITE_IMPORT = "__vite_ssr_import__";
export const VITE_DYNAMIC_IMPORT = "__vite_ssr_dynamic_import__";
/** Compilers add underscores or a number, and programs a word, as in `ownRequire`. */
const LIKE_REQUIRE = /require\$?\d*$/i;

export interface Load {
  /** "import" is a declaration, and "dynamic" is `import()`. */
  readonly kind: "import" | "dynamic" | "require";
  readonly argument: AnyNode;
  /** Undefined if the program computes it. */
  readonly specifier: string | undefined;
}

/** Returns undefined unless the node is a declaration or a call that loads a module. */
export function loadAt(node: AnyNode, tree: SyntaxTree): Load | undefined {
  switch (node.type) {
    case "ImportDeclaration":
    case "ExportAllDeclaration":
    case "ExportNamedDeclaration":
      return isTypeOnly(node) ? undefined : load("import", node.source);
    case "ImportExpression":
      return load("dynamic", node.source);
    case "CallExpression":
      return loadByCall(node, tree);
    default:
      return load("require", externalModuleOf(node));
  }
}

/** Returns the specifier in `require.resolve("x")` or `import.meta.resolve("x")`. */
export function resolvedAt(node: AnyNode, tree: SyntaxTree): string | undefined {
  if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression") return undefined;
  const { object } = node.callee;
  const isLoader = object.type === "MetaProperty" || LIKE_REQUIRE.test(nameOf(object)) || isRequire(object, tree);
  return isLoader && nameOf(node.callee) === "resolve" ? stringOf(node.arguments[0]) : undefined;
}

export function stringOf(node: AnyNode | undefined): string | undefined {
  const value = literalKey(node);
  return typeof value === "string" ? value : undefined;
}

function load(kind: Load["kind"], argument: AnyNode | null | undefined): Load | undefined {
  return argument ? { kind, argument, specifier: stringOf(argument) } : undefined;
}

function loadByCall(call: CallExpression, tree: SyntaxTree): Load | undefined {
  const callee = calleeOf(call);
  const name = nameOf(callee);
  const [argument] = call.arguments;
  if (name === VITE_IMPORT) return load("import", argument);
  if (name === VITE_DYNAMIC_IMPORT) return load("dynamic", argument);
  // With any other argument, such a function is more often a helper, as `interopRequire(exports)` is.
  const isLikeRequire = LIKE_REQUIRE.test(name) && name !== "createRequire" && stringOf(argument) !== undefined;
  return isLikeRequire || isRequire(callee, tree) ? load("require", argument) : undefined;
}

function isRequire(node: AnyNode, tree: SyntaxTree): boolean {
  return identifierName(node) === "require" || createsRequire(node) || createdRequires(tree).has(node);
}

function createsRequire(node: unknown): boolean {
  return isNode(node) && node.type === "CallExpression" && nameOf(calleeOf(node)) === "createRequire";
}

const treeToRequires = new WeakMap<SyntaxTree, ReadonlySet<unknown>>();

/** Returns the identifiers that refer to a result of `createRequire`, under any name. */
function createdRequires(tree: SyntaxTree): ReadonlySet<unknown> {
  let found = treeToRequires.get(tree);
  if (found === undefined) {
    const variables = tree.text.includes("createRequire") ? tree.scopes.scopes.flatMap((scope) => scope.variables) : [];
    const created = variables.filter(({ references }) => references.some(({ writeExpr }) => createsRequire(writeExpr)));
    found = new Set(created.flatMap(({ references }) => references.map(({ identifier }) => identifier)));
    treeToRequires.set(tree, found);
  }
  return found;
}
